//! Images of the other programs that the tests run in pods. They are packed from this machine's files, and cached.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::json;
use test_support::harness::{Release, cache, java, programs, s3};

/// The images that servers.yaml names.
pub fn servers() -> [PathBuf; 2] {
    let apicurio = java::apicurio(Release::V3_3_3);
    let java = dunce::canonicalize(&apicurio.java).expect("Java exists");
    let jar = path_in_image(&apicurio.jar);
    let java_home = java.ancestors().nth(2).expect("Java is in HOME/bin");
    let application = apicurio.jar.parent().expect("the jar is in a directory");
    let registry = Image {
        name: "registry.test/apicurio:3.3.3-uncompressed",
        program: &java,
        arguments: &["-jar", jar.to_str().expect("the path is text")],
        contents: &[java_home, application, &java_home.join("lib/server/libjvm.so"), &java_home.join("lib/libzip.so")],
    };
    let rclone = s3::program().expect("rclone can be installed");
    let store = Image { name: "registry.test/rclone:1.73.3", program: &rclone, arguments: &[], contents: &[] };
    [registry.tarball(), store.tarball()]
}

/// A shell, as the base of an application's image.
pub fn shell() -> PathBuf {
    let sleep = programs::on_path("sleep").expect("sleep is installed");
    Image { name: "registry.test/shell:1", program: Path::new("/bin/sh"), arguments: &[], contents: &[&sleep] }
        .tarball()
}

/// Replacements for the public images that a cluster with a network would pull.
pub fn stand_ins() -> [PathBuf; 2] {
    let sleep = programs::on_path("sleep").expect("sleep is installed");
    let kubectl = programs::kubernetes().kubectl;
    [
        Image { name: "registry.k8s.io/pause:3.10", program: &sleep, arguments: &["infinity"], contents: &[] },
        Image { name: "registry.k8s.io/kubectl:v1.34.0", program: &kubectl, arguments: &[], contents: &[] },
    ]
    .map(|image| image.tarball())
}

/// The folder of this machine that becomes the image's root for a file, and the file's path in it.
///
/// The cache folder is left out of the path, so that an image is the same wherever that folder is.
fn split_at_root(file: &Path) -> (PathBuf, &Path) {
    let cache = cache::folder();
    let root = if file.starts_with(&cache) { cache } else { PathBuf::from("/") };
    let relative = file.strip_prefix(&root).expect("the path is absolute");
    (root, relative)
}

fn path_in_image(file: &Path) -> PathBuf {
    let (_, relative) = split_at_root(file);
    Path::new("/").join(relative)
}

struct Image<'a> {
    name: &'a str,
    program: &'a Path,
    arguments: &'a [&'a str],
    /// Further files and directories.
    contents: &'a [&'a Path],
}

impl Image<'_> {
    /// The image in the format of `docker save`.
    fn tarball(&self) -> PathBuf {
        let stem = format!("image-{}", self.name.replace(['/', ':'], "-"));
        let file = format!("{stem}.tar");
        cache::ensure(&stem, |directory| self.pack(directory, &file)).join(file)
    }

    fn pack(&self, directory: &Path, file: &str) {
        let run = |command: &mut Command| {
            let output = command.current_dir(directory).output().expect("the tool is installed");
            assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
            String::from_utf8_lossy(&output.stdout).into_owned()
        };
        let mut layer = Command::new("tar");
        layer.args(["--create", "--file=layer.tar", "--dereference", "--hard-dereference", "--mode=a+rX"]);
        // A JDK has links to parts that are not installed, and large parts that only a compiler needs.
        layer.args(["--ignore-failed-read", "--exclude=jmods", "--exclude=src.zip"]);
        for file in self.files() {
            let (root, relative) = split_at_root(&file);
            layer.arg("--directory").arg(root).arg(relative);
        }
        run(&mut layer);

        let digest = run(Command::new("sha256sum").arg("layer.tar"));
        let program = path_in_image(self.program);
        let entrypoint = [&[program.to_str().expect("the path is text")], self.arguments].concat();
        let config = json!({
            "architecture": if cfg!(target_arch = "aarch64") { "arm64" } else { "amd64" },
            "os": "linux",
            "config": {"Entrypoint": entrypoint},
            "rootfs": {"type": "layers", "diff_ids": [format!("sha256:{}", &digest[..64])]},
        });
        let manifest = json!([{"Config": "config.json", "RepoTags": [self.name], "Layers": ["layer.tar"]}]);
        fs::write(directory.join("config.json"), config.to_string()).expect("the cache is writable");
        fs::write(directory.join("manifest.json"), manifest.to_string()).expect("the cache is writable");
        let parts = ["manifest.json", "config.json", "layer.tar"];
        run(Command::new("tar").args(["--create", "--remove-files", "--file", file]).args(parts));
    }

    /// The program, the contents, and the shared libraries of both.
    fn files(&self) -> BTreeSet<PathBuf> {
        let own: Vec<&Path> = [&[self.program], self.contents].concat();
        // The shell brings the loader, which kubectl needs although ldd calls it static.
        let linked = Command::new("ldd").arg("/bin/sh").args(&own).output().expect("ldd is installed");
        let linked = String::from_utf8_lossy(&linked.stdout).into_owned();
        let libraries = linked.split_whitespace().filter(|word| word.starts_with('/') && !word.ends_with(':'));
        let all: Vec<&Path> = libraries.map(Path::new).chain(own).collect();
        let is_covered = |file: &Path| all.iter().any(|other| *other != file && file.starts_with(other));
        all.iter().filter(|file| !is_covered(file)).map(|file| file.to_path_buf()).collect()
    }
}
