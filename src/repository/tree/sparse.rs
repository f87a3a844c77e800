//! The files that a sparse checkout leaves out. They are not deleted, so they are read from git.

use std::path::Path;

use super::commit::Commit;
use super::git;
use super::unread::UnreadLog;
use crate::repository::error::CommandError;

/// Those files of HEAD that git keeps off the disk, in the repository that holds a path. None if there are none.
pub fn absent_files(path: &Path, unread: &UnreadLog) -> Result<Option<Commit>, CommandError> {
    let Some(top) = path.ancestors().find(|directory| directory.join(".git").exists()) else { return Ok(None) };
    if unread.answer(git::ask(top, &["config", "--bool", "core.sparseCheckout"])).flatten().as_deref() != Some("true") {
        return Ok(None);
    }
    let index = git::run(top, &["ls-files", "-t", "-z"])?;
    let skipped = index.split('\0').filter_map(|line| line.strip_prefix("S ")).map(|name| top.join(name));
    let absent = skipped.filter(|file| !file.exists()).collect();
    Ok(Some(Commit::open(top, Some("HEAD"), unread)?.with_only(&absent)))
}
