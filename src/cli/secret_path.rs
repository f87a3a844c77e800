//! Checks a value that must name a file with credentials. It may be the credentials themselves, so no error shows it.

use std::io::ErrorKind;
use std::path::Path;

use crate::repository::error::CommandError;
use crate::repository::formats::source::is_standard_input;

/// Returns the path if something exists there. `setting` is the flag, variable or property that it comes from.
pub fn existing<'a>(setting: &str, path: &'a Path) -> Result<&'a Path, CommandError> {
    match path.symlink_metadata() {
        Err(error) if error.kind() != ErrorKind::PermissionDenied && !is_standard_input(path) => {
            Err(CommandError::Usage(format!(
                "{setting} must be a path, but its value names no file; correct the path, or write the content to a \
                 file and pass the path of that"
            )))
        }
        _ => Ok(path),
    }
}
