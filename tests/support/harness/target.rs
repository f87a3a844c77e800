//! Finds Cargo's output from the running test, because Cargo tells only the product's own package where it is.

use std::path::PathBuf;

const BINARY: &str = "schema-registrar";

/// The product's binary, built with the same profile as the running test.
pub fn binary() -> PathBuf {
    let test = std::env::current_exe().expect("the test binary has a path");
    let found = test.ancestors().skip(1).map(|folder| folder.join(BINARY)).find(|file| file.is_file());
    found.unwrap_or_else(|| panic!("no folder above {} has the binary {BINARY}", test.display()))
}

/// The folder `tmp` in the target directory.
pub fn tmp() -> PathBuf {
    let folder = binary().ancestors().nth(2).expect("the binary is in target/PROFILE").join("tmp");
    std::fs::create_dir_all(&folder).unwrap_or_else(|error| panic!("cannot make {}: {error}", folder.display()));
    folder
}
