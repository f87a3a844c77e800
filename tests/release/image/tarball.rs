//! The tarball that `make image` writes, read with crane as an independent implementation of the format.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Command;

use rstest::rstest;
use serde_json::Value;
use test_support::harness::{Output, Scratch, programs, tools};

use crate::image::source;

const BINARY: &str = env!("CARGO_BIN_EXE_schema-registrar");
const TAG: &str = "schema-registrar:test";

/// A validated and unpacked image.
pub struct Image {
    /// The file system.
    pub root: PathBuf,
    /// The runtime settings: `User`, `Entrypoint` and so on.
    pub config: Value,
    scratch: Scratch,
}

impl Image {
    /// Packs the binary under test. `None` if the test is skipped.
    pub async fn build() -> Option<Self> {
        require_linux()?;
        let crane = programs::optional("crane", "crane", "0.21.6")?;
        let scratch = Scratch::new("image");
        let tarball = scratch.join("image.tar");
        pack(BINARY, TAG, "", &tarball).await.ok();

        let mut validate = Command::new(&crane);
        validate.args(["validate", "--tarball"]).arg(&tarball);
        tools::run("crane", validate, "").await.ok();
        let mut export = Command::new(&crane);
        export.args(["export", "-"]).arg(scratch.join("root.tar")).stdin(File::open(tarball).expect("it was written"));
        assert!(export.status().expect("crane starts").success());
        tar(&scratch, &["xf", "root.tar", "--one-top-level=root"]).await;

        let json = async |name: &str| -> Value {
            serde_json::from_str(&tar(&scratch, &["xOf", "image.tar", name]).await).expect("crane validated it")
        };
        let manifest = json("manifest.json").await;
        let config = json(manifest[0]["Config"].as_str().expect("crane validated it")).await["config"].take();
        Some(Self { root: scratch.join("root"), config, scratch })
    }
}

fn require_linux() -> Option<()> {
    if !cfg!(target_os = "linux") {
        programs::skip("the image can only be packed on Linux");
        return None;
    }
    Some(())
}

async fn pack(binary: &str, tag: &str, ca_bundle: &str, output: &Path) -> Output {
    let mut command = Command::new(source("scripts/image.sh"));
    command.env("CA_BUNDLE", ca_bundle).args([binary, tag]).arg(output);
    tools::run("image.sh", command, "").await
}

async fn tar(scratch: &Scratch, arguments: &[&str]) -> String {
    let mut command = Command::new("tar");
    command.current_dir(scratch.path()).args(arguments);
    tools::run("tar", command, "").await.ok()
}

#[tokio::test]
async fn image_config_matches_the_dockerfile() {
    let Some(Image { config, .. }) = Image::build().await else { return };
    let labels = config["Labels"].as_object().unwrap().iter().map(|(name, value)| format!("LABEL {name}={value}"));
    let mut expected = vec![
        format!("USER {}", config["User"].as_str().unwrap()),
        format!("ENV {}", config["Env"][0].as_str().unwrap()),
        format!("ENV {}", config["Env"][1].as_str().unwrap()),
        format!("EXPOSE {}", config["ExposedPorts"].as_object().unwrap().keys().next().unwrap()),
        format!("ENTRYPOINT {}", config["Entrypoint"]),
        format!("CMD {}", config["Cmd"]),
    ];
    expected.extend(labels);
    let dockerfile = fs::read_to_string(source("Dockerfile")).unwrap();
    let (_, settings) = dockerfile.split_once("COPY --from=build /rootfs /\n").unwrap();
    assert_eq!(settings.lines().collect::<Vec<_>>(), expected);
}

#[tokio::test]
async fn image_has_the_licence_and_the_notices_of_the_dependencies() {
    let Some(image) = Image::build().await else { return };
    for name in ["LICENSE", "THIRD-PARTY-NOTICES.txt"] {
        let packed = fs::read(image.root.join("usr/share/doc/schema-registrar").join(name)).unwrap();
        assert!(packed == fs::read(source(name)).unwrap(), "{name} differs");
    }
}

/// The pod test cannot show this: in its user namespace, user 65532 owns the unpacked files.
#[tokio::test]
async fn any_user_reads_all_files_and_writes_only_in_tmp() {
    let Some(image) = Image::build().await else { return };
    let listing = tar(&image.scratch, &["tvf", "root.tar", "--numeric-owner"]).await;
    let (tmp, others): (Vec<_>, Vec<_>) =
        listing.lines().partition(|entry| entry.trim_end_matches('/').ends_with("tmp"));
    assert!(matches!(tmp[..], [entry] if entry.starts_with("drwxrwxrwt 0/0 ")), "{tmp:?}");
    for entry in others {
        let allowed = ["drwxr-xr-x 0/0 ", "-rwxr-xr-x 0/0 ", "-rw-r--r-- 0/0 "];
        assert!(allowed.iter().any(|prefix| entry.starts_with(prefix)), "{entry}");
    }
}

#[tokio::test]
async fn binary_of_another_architecture_is_not_packed() {
    let Some(()) = require_linux() else { return };
    let scratch = Scratch::new("image-foreign");
    let mut program = fs::read("/bin/sh").unwrap();
    // The header's field for the architecture. This value is RISC-V.
    program[18] = 243;
    let binary = scratch.join("binary");
    fs::write(&binary, program).unwrap();

    let error = pack(binary.to_str().unwrap(), TAG, "", &scratch.join("image.tar")).await.rejected();

    assert!(error.contains("for this machine's architecture"), "{error}");
}

#[rstest]
#[case::missing_binary("missing", TAG, "", "not a Linux executable")]
#[case::upper_case(BINARY, "ghcr.io/Acme-Corp/operator:1", "", "a repository in lower case")]
#[case::missing_tag(BINARY, "example.com:5000/operator", "", "not a valid REPOSITORY:TAG")]
#[case::empty_ca_bundle(BINARY, TAG, "/dev/null", "no certificates")]
#[tokio::test]
async fn image_script_rejects_bad_input(
    #[case] binary: &str,
    #[case] tag: &str,
    #[case] bundle: &str,
    #[case] message: &str,
) {
    let Some(()) = require_linux() else { return };
    let output = Scratch::new("image-rejected").join("image.tar");
    let error = pack(binary, tag, bundle, &output).await.rejected();
    assert!(error.contains(message), "{error}");
    assert!(!output.exists());
}
