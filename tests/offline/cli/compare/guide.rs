//! The examples in docs/reference/cli.md match the real output.
//!
//! After an intended change, run `UPDATE_README=1 cargo test --test offline readme`.

use std::fs;
use std::path::Path;

use super::command::compare;

#[test]
fn the_readme_shows_the_real_output() {
    const START: &str = "```text\n$ schema-registrar compare ";
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/reference/cli.md");
    let readme = fs::read_to_string(&path).expect("docs/reference/cli.md is there");
    let mut blocks = readme.split(START);
    let mut wanted = blocks.next().unwrap_or_default().to_owned();
    let mut count = 0;
    for block in blocks {
        let (arguments, rest) = block.split_once('\n').expect("output follows the command");
        let (_, after) = rest.split_once("```").expect("the block ends");
        wanted += &format!("{START}{arguments}\n{}```{after}", compare(arguments).stdout);
        count += 1;
    }
    assert!(count > 0, "docs/reference/cli.md shows no output of compare");
    if std::env::var_os("UPDATE_README").is_some() {
        fs::write(&path, &wanted).expect("docs/reference/cli.md can be written");
    }
    let readme = fs::read_to_string(&path).expect("docs/reference/cli.md is there");
    let other = readme.lines().zip(wanted.lines()).find(|(found, wanted)| found != wanted);
    assert!(readme == wanted, "{other:?}; write the output anew: UPDATE_README=1 cargo test --test offline readme");
}
