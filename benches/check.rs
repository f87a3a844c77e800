//! Times `check` offline, and compares it with `buf breaking` and with the rendering of its environments.

#[path = "common/timing.rs"]
mod timing;

use std::path::Path;
use std::process::Command;

use test_support::harness::programs;
use test_support::harness::workspace::{Workspace, manifest, record};
use timing::{medians, seconds};

const ENVIRONMENTS: usize = 10;

fn write_schema(workspace: &Workspace, directory: &str, number: usize, version: usize) {
    let fields: Vec<_> = (0..10 + version).map(|field| format!("field{field}:int=0")).collect();
    let text = manifest(&format!("s{number}"), "compatibility: FULL_TRANSITIVE", &record("R", &fields.join(" ")));
    workspace.write(&format!("{directory}/s{number}.yaml"), text);
}

fn time_check(workspace: &Workspace, base: &str, count: usize) -> f64 {
    let [median] =
        medians(5, [&|| seconds(workspace.command(&format!("check new {base}")), &format!("{count} changed"))]);
    println!("check {base}, {count} changed Schemas: {median:.2} s");
    median
}

fn manifests() {
    let workspace = Workspace::new();
    let [few, many] = [500, 5000].map(|count| {
        for number in 0..count {
            write_schema(&workspace, "old", number, 0);
            write_schema(&workspace, "new", number, 1);
        }
        time_check(&workspace, "--against old", count)
    });
    println!("ratio for 10 times the resources: {:.1}; next, the same change in git", many / few);
    (0..5000).for_each(|number| write_schema(&workspace, "new", number, 0));
    workspace.commit();
    (0..5000).for_each(|number| write_schema(&workspace, "new", number, 1));
    time_check(&workspace, "--against-git HEAD", 5000);
}

/// A policy with every rule, which the Schemas of `manifests` meet or have always violated.
fn policy(number: usize, subjects: &str) -> String {
    format!(
        "  - {{name: p{number}, subjects: ['{subjects}'], enforcement: Block, minimumLevel: FULL_TRANSITIVE, \
         schemaTypes: [AVRO], failOn: [RenameWithoutAlias], require: [EnumDefault, NullableDefault], \
         fieldNames: snake_case, fields: [event_id], tags: [{{fields: ['*email*'], tag: PII}}]}}\n"
    )
}

fn policies() {
    let of =
        |subjects: fn(usize) -> String| (0..100).map(|number| policy(number, &subjects(number))).collect::<String>();
    let workspaces = [String::new(), of(|number| format!("*{number:02}")), of(|_| "*".to_owned())].map(|policies| {
        let workspace = Workspace::new();
        for (directory, version) in [("old", 0), ("new", 1)] {
            (0..5000).for_each(|number| write_schema(&workspace, directory, number, version));
            workspace.write(&format!("{directory}/registrar.yaml"), format!("policies:\n{policies}"));
        }
        workspace
    });
    let check = |at: usize| seconds(workspaces[at].command("check new --against old"), "5000 changed");
    let [none, divided, overlapping] = medians(11, [&|| check(0), &|| check(1), &|| check(2)]);
    println!(
        "5000 changed Schemas: {none:.2} s; ratio with 100 policies that divide the subjects {:.2}, and that each cover all {:.2}",
        divided / none,
        overlapping / none
    );
}

fn history() {
    println!("next, 200 commits");
    let workspace = Workspace::new();
    for commit in 0..200 {
        write_schema(&workspace, "new", commit % 50, commit / 50);
        workspace.commit();
    }
    (0..50).for_each(|number| write_schema(&workspace, "new", number, 9));
    time_check(&workspace, "--against-git HEAD", 50);
}

/// A file of four messages. All but the first file import that one.
fn protobuf_file(number: usize, version: usize) -> String {
    let (import, shared) = if number > 0 { ("import \"shop/m0.proto\";\n", "  M0x0 common = 2;\n") } else { ("", "") };
    let message = |message: usize| {
        let count = if message == 0 { 10 + version } else { 10 };
        let fields: String = (0..count).map(|field| format!("  string field{field} = {};\n", field + 3)).collect();
        format!("message M{number}x{message} {{\n  google.protobuf.Timestamp time = 1;\n{shared}{fields}}}\n")
    };
    let messages: String = (0..4).map(message).collect();
    format!("syntax = \"proto3\";\npackage shop;\nimport \"google/protobuf/timestamp.proto\";\n{import}{messages}")
}

fn program_in(workspace: &Workspace, program: &Path, arguments: &str) -> Command {
    let mut command = Command::new(program);
    command.current_dir(workspace.0.path()).args(arguments.split(' '));
    command
}

fn against_buf() {
    let Some(buf) = programs::optional("buf", "buf", "1.66.0") else { return };
    let workspace = Workspace::new();
    let write = |version| {
        (0..31)
            .for_each(|number| workspace.write(&format!("proto/shop/m{number}.proto"), protobuf_file(number, version)))
    };
    workspace.write("buf.yaml", "version: v2\nmodules: [{path: proto}]\nbreaking: {use: [WIRE]}\n");
    workspace.write("registrar.yaml", "include: [proto]\n");
    write(0);
    workspace.commit();
    write(1);
    let ours = || seconds(workspace.command("check --against-git HEAD"), "31 changed");
    let theirs = || seconds(program_in(&workspace, &buf, "breaking --against .git#ref=HEAD"), "");
    let [ours, theirs] = medians(21, [&ours, &theirs]);
    println!("31 changed Protobuf files: check {ours:.3} s, buf breaking {theirs:.3} s, ratio {:.1}", theirs / ours);
}

fn environments() {
    let (workspace, kubectl) = (Workspace::new(), programs::kubernetes().kubectl);
    let files: Vec<_> = (0..200).map(|number| format!("s{number}.yaml")).collect();
    workspace.write("base/kustomization.yaml", format!("resources: [{}]\n", files.join(", ")));
    for number in 0..ENVIRONMENTS {
        workspace.write(
            &format!("env{number}/kustomization.yaml"),
            format!("namespace: env{number}\nresources: [../base]\n"),
        );
    }
    (0..200).for_each(|number| write_schema(&workspace, "base", number, 0));
    workspace.commit();
    (0..200).for_each(|number| write_schema(&workspace, "base", number, 1));
    let check = |flags: &str| {
        let mut command = workspace.command(&format!("check --render --against-git HEAD{flags}"));
        let git = programs::on_path("git").expect("git is installed");
        let directories = [&kubectl, &git].map(|program| program.parent().expect("a directory"));
        command.env("PATH", std::env::join_paths(directories).expect("plain paths"));
        seconds(command, "200 changed")
    };
    // Each environment is rendered for the change and for the base.
    let render = |number| seconds(program_in(&workspace, &kubectl, &format!("kustomize env{}", number / 2)), "Schema");
    let [all, one, rendering] =
        medians(3, [&|| check(""), &|| check(" --environment env0"), &|| (0..2 * ENVIRONMENTS).map(render).sum()]);
    println!(
        "200 changed Schemas: {ENVIRONMENTS} environments {all:.2} s, one {one:.2} s, rendering alone {rendering:.2} s, ratio to rendering plus twice one {:.2}",
        all / (rendering + 2.0 * one)
    );
}

/// A hundred teams with a base and twelve overlays each. One of them has a Schema.
fn many_kustomizations() {
    let workspace = Workspace::new();
    let object = |kind: &str| format!("apiVersion: v1\nkind: {kind}\nmetadata:\n  name: web\n");
    for team in 0..100 {
        let own_schema = if team == 0 { ", s0.yaml" } else { "" };
        workspace.write(
            &format!("team{team}/base/kustomization.yaml"),
            format!("resources: [a.yaml, b.yaml, c.yaml{own_schema}]\n"),
        );
        for (file, kind) in [("a", "Service"), ("b", "ConfigMap"), ("c", "ServiceAccount")] {
            workspace.write(&format!("team{team}/base/{file}.yaml"), object(kind));
        }
        for cluster in 0..12 {
            let settings = "resources: [../base]\nimages: [{name: web, newTag: v1}]\npatches: [{path: patch.yaml}]\n";
            workspace.write(&format!("team{team}/cluster{cluster}/kustomization.yaml"), settings);
            workspace.write(&format!("team{team}/cluster{cluster}/patch.yaml"), object("Service"));
        }
    }
    write_schema(&workspace, "team0/base", 0, 0);
    workspace.commit();
    let file = "team7/cluster3/kustomization.yaml";
    workspace.write(file, workspace.read(file).replace("v1", "v2"));
    let [median] =
        medians(5, [&|| seconds(workspace.command("check --render --against-git HEAD"), "none was rendered")]);
    println!("1,300 kustomizations, and a change that touches no Schema: {median:.2} s");
}

fn main() {
    manifests();
    policies();
    history();
    against_buf();
    environments();
    many_kustomizations();
}
