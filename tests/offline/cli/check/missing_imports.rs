//! The error for a Protobuf import or an Avro name says which file it probably means, and a remedy that works.

use std::os::unix::fs::PermissionsExt;

use rstest::rstest;
use test_support::harness::tools;
use test_support::harness::workspace::{Workspace, record};

use crate::cli::repository::{avro, committed};

const ORDERS: &str = "proto/orders-value.proto";

fn importing(import: &str, money: &str) -> Workspace {
    let it = Workspace::new();
    it.write(ORDERS, format!("syntax = \"proto3\"; import {import:?}; message Order {{ Money total = 1; }}"));
    it.write(money, "syntax = \"proto3\"; message Money { int64 cents = 1; }");
    it
}

#[tokio::test]
async fn named_file_is_told_to_name_its_directory() {
    let it = importing("money.proto", "proto/money.proto");

    it.expect(&format!("check {ORDERS}"), 1, "proto/money.proto is not among the input; name the directory proto,")
        .await;

    it.expect("check proto", 0, "2 valid").await;
}

#[rstest]
#[case::go_module("example.com/shop/proto/money.proto", "proto/money.proto")]
#[case::dependencies("money.proto", "proto/deps/money.proto")]
#[tokio::test]
async fn printed_rule_provides_the_import(
    #[case] import: &str,
    #[case] money: &str,
    #[values("", "include: [proto]\n")] project: &str,
) {
    let it = importing(import, money);
    it.expect("init", 0, &format!("if it means {money}")).await;
    it.remove("registrar.yaml");
    if !project.is_empty() {
        it.write("registrar.yaml", project);
    }

    let output = it.expect("check", 1, &format!("if it means {money}")).await;

    let rule = output.split_once("in registrar.yaml: ").and_then(|(_, rest)| rest.lines().next()).expect(&output);
    it.write("registrar.yaml", format!("{project}rules:\n{rule}\n"));
    it.expect("check", 0, "2 valid").await;
}

#[tokio::test]
async fn too_many_imports_are_named_as_the_cause() {
    let it = Workspace::new();
    let mut imports = String::new();
    for number in 0..101 {
        it.write(&format!("m{number}.proto"), format!("syntax = \"proto3\"; message M{number} {{}}"));
        imports += &format!("import \"m{number}.proto\";");
    }
    it.write("orders-value.proto", format!("syntax = \"proto3\"; {imports} message Order {{}}"));

    let output = it.expect("check", 2, "it needs 101 references").await;

    assert!(!output.contains("a rule's"), "{output}");
}

#[tokio::test]
async fn unknown_avro_type_names_the_file_beside_it() {
    let (order, money) = (avro("total:Money"), record("Money", "cents:int"));
    let it = committed(&[("avro/orders-value.avsc", &order), ("avro/Money.avsc", &money)]);

    it.expect("check avro/orders-value.avsc", 1, "avro/Money.avsc defines it").await;

    it.expect("check avro", 0, "").await;
}

/// Appends each request for an object to a log.
const COUNTING_GIT: &str = r#"#!/bin/sh
PATH=${PATH#*:}
case "$*" in
*cat-file*) tee -a "$REQUESTS" | git "$@" ;;
*) exec git "$@" ;;
esac
"#;

#[tokio::test]
async fn files_that_lack_no_type_do_not_search_each_other() {
    let it = Workspace::with_history(40, 1, 1);
    it.write(".git/bin/git", COUNTING_GIT);
    std::fs::set_permissions(it.0.join(".git/bin/git"), PermissionsExt::from_mode(0o755)).unwrap();
    let mut command = it.command("check --against-git HEAD");
    let path = format!("{}:{}", it.0.join(".git/bin").display(), std::env::var("PATH").unwrap());
    command.env("PATH", path).env("REQUESTS", it.0.join(".git/requests"));

    assert_eq!(tools::run("check", command, "").await.code, 0);

    let requests = it.read(".git/requests").lines().count();
    assert!((40..200).contains(&requests), "{requests} requests for 40 files");
}
