//! Downloads work without Maven.

use std::fs;
use std::process::Command;

use axum::Router;
use axum::routing::get;
use test_support::harness::{Output, Scratch, go, tools};
use tokio::net::TcpListener;

/// Covers the fallback for machines without mvn.
#[tokio::test]
async fn a_file_is_downloaded_from_a_maven_repository() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let repository = format!("http://{}/maven", listener.local_addr().unwrap());
    let files =
        Router::new().route("/maven/org/example/harness/1.0/harness-1.0-all.tar.gz", get(async || "an archive"));
    tokio::spawn(async { axum::serve(listener, files).await });

    let scratch = Scratch::new("harness-maven");
    let file = scratch.join("archive");
    let download = async |version: &str| -> Output {
        let mut command = Command::new(go::maven());
        command
            .env("MAVEN_REPOSITORY", &repository)
            .args(["org.example", "harness", version, "-all.tar.gz"])
            .arg(&file);
        tools::run("maven", command, "").await
    };
    download("1.0").await.ok();
    assert_eq!(fs::read_to_string(&file).unwrap(), "an archive");
    let rejection = download("2.0").await.rejected();
    assert!(rejection.contains("org.example:harness@2.0"), "{rejection}");
}
