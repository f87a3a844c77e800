//! Builds the image of the example service from its Dockerfile, without a container engine.

use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::{Value, json};

use crate::cluster::load_image;
use crate::{dist_file, images};

/// The operator's image and a shell stand for the base image and the static binary.
pub struct Builder {
    directory: tempfile::TempDir,
}

impl Builder {
    pub fn new() -> Builder {
        let builder = Builder { directory: tempfile::tempdir().expect("a temporary folder") };
        for (image, layer) in [(dist_file("-image.tar"), "binary.tar"), (images::shell(), "shell.tar")] {
            builder.run(r#"tar --extract --to-stdout --file "$1" layer.tar >"$2""#, &[&image, Path::new(layer)]);
        }
        builder
    }

    fn run(&self, script: &str, arguments: &[&Path]) -> String {
        let mut shell = Command::new("sh");
        shell.current_dir(self.directory.path()).args(["-ec", script, "sh"]).args(arguments);
        let output = shell.output().expect("sh can be started");
        assert!(output.status.success(), "{script}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    /// Builds the image from the files in `context`, and loads it into the cluster.
    pub async fn build(&self, context: &Path, name: &str) {
        let settings = self.follow_dockerfile(context);
        self.run("tar --create --file application.tar --mode=a+rX --directory root . && rm -r root", &[]);

        let layers = ["binary.tar", "shell.tar", "application.tar"];
        let digests = layers.map(|layer| format!("sha256:{:.64}", self.run(r#"sha256sum "$1""#, &[Path::new(layer)])));
        let config = json!({
            "architecture": if cfg!(target_arch = "aarch64") { "arm64" } else { "amd64" },
            "os": "linux",
            "config": settings,
            "rootfs": {"type": "layers", "diff_ids": digests},
        });
        let manifest = json!([{"Config": "config.json", "RepoTags": [name], "Layers": layers}]);
        for (file, content) in [("config.json", config), ("manifest.json", manifest)] {
            fs::write(self.directory.path().join(file), content.to_string()).expect(file);
        }
        self.run("tar --create --file image *.json *.tar", &[]);
        load_image(&self.directory.path().join("image")).await;
    }

    /// Copies the files into `root`, and returns the image's settings.
    fn follow_dockerfile(&self, context: &Path) -> Value {
        let dockerfile = fs::read_to_string(context.join("Dockerfile")).expect("a Dockerfile");
        let mut settings = json!({"Env": ["PATH=/usr/local/bin:/usr/bin:/bin"]});
        let mut working_directory = Path::new("root").to_owned();
        for instruction in dockerfile.lines().filter_map(|line| line.split_once(' ')) {
            match instruction {
                ("#" | "FROM", _) | ("COPY", "schema-registrar /usr/local/bin/") => {}
                ("WORKDIR", path) => {
                    settings["WorkingDir"] = json!(path);
                    working_directory.push(path.trim_start_matches('/'));
                    self.run(r#"mkdir -p "$1""#, &[&working_directory]);
                }
                ("COPY", paths) => {
                    let (from, to) = paths.split_once(' ').expect("two paths");
                    self.run(r#"cp -R "$1" "$2""#, &[&context.join(from), &working_directory.join(to)]);
                }
                ("USER", user) => settings["User"] = json!(user),
                ("CMD", command) => settings["Cmd"] = command.parse().expect("JSON"),
                other => panic!("this builder does not know {other:?}"),
            }
        }
        settings
    }
}
