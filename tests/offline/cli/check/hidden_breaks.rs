//! One breaking edit among random moves, splits, reformatting, unrelated files and nested projects: `check` rejects
//! the change with it, and accepts the change without it.

use std::collections::BTreeMap;

use fastrand::Rng;
use rstest::rstest;
use serde_json::{Value, json};
use test_support::harness::workspace::{Workspace, manifest};

const CASES_PER_TEST: u64 = 20;

const UNRELATED: [(&str, &[u8]); 6] = [
    ("compose.yml", b"web:\n  image: a\n  image: b\n"),
    ("tsconfig.json", b"// strict\n{\"strict\": true,}"),
    ("example.json", br#"{"type": "placed", "id": 1}"#),
    ("de.json", b"{\"a\": \"gr\xfcn\"}"),
    ("pod.yaml", b"apiVersion: v1\nkind: Pod\nmetadata: {name: {{ .Release.Name }}}"),
    ("other.yaml", b"apiVersion: platform.confluent.io/v1beta1\nkind: Schema\nspec: {}"),
];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Format {
    Avro,
    Json,
    Protobuf,
}

/// Where a schema is stored in the repository.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Home {
    /// In the manifest with this number, which may hold others.
    Manifest(usize),
    /// As a plain file of the project with this number.
    Project(usize),
    /// As a plain file beside everything else.
    Loose,
}

#[derive(Clone, Debug)]
struct Schema {
    number: usize,
    format: Format,
    home: Home,
    folder: &'static str,
    /// Whether its file is named after a subject. Otherwise the subject follows the path.
    has_topic: bool,
    /// Whether its inner type has a file of its own.
    is_split: bool,
    /// Whether Avro is written as IDL, or JSON as YAML.
    is_translated: bool,
    is_indented: bool,
    has_crlf: bool,
    has_optional_field: bool,
    /// Whether the outer and the inner field have an incompatible type.
    breaks: [bool; 2],
}

#[derive(Clone, Debug)]
struct Repository {
    schemas: Vec<Schema>,
    /// The directory of each project. The second one is nested in the first one's sources.
    projects: [String; 3],
    manifests: [String; 3],
    unrelated: Vec<(String, usize)>,
}

fn pick<T: Copy>(rng: &mut Rng, all: &[T]) -> T {
    all[rng.usize(..all.len())]
}

fn folder(rng: &mut Rng) -> &'static str {
    pick(rng, &["", "a/", "b/", "a/deep/"])
}

fn manifest_path(rng: &mut Rng, number: usize) -> String {
    format!("{}/{}all{number}.{}", pick(rng, &["deploy", "k8s"]), folder(rng), pick(rng, &["yaml", "yml"]))
}

fn project_paths(rng: &mut Rng) -> [String; 3] {
    let outer = pick(rng, &["shop", "teams/shop"]);
    [outer.to_owned(), format!("{outer}/src/nested"), pick(rng, &["billing", "teams/billing"]).to_owned()]
}

impl Schema {
    fn random(rng: &mut Rng, number: usize) -> Schema {
        let homes =
            [Home::Manifest(rng.usize(..3)), Home::Project(rng.usize(..3)), Home::Project(rng.usize(..3)), Home::Loose];
        let (home, format) = (pick(rng, &homes), pick(rng, &[Format::Avro, Format::Json, Format::Protobuf]));
        let has_topic = matches!(home, Home::Manifest(_)) || rng.bool();
        let [is_split, is_translated, is_indented, has_crlf] = [(); 4].map(|()| rng.bool());
        Schema {
            number,
            format,
            home,
            folder: folder(rng),
            has_topic,
            is_split,
            is_translated,
            is_indented,
            has_crlf,
            has_optional_field: false,
            breaks: [false; 2],
        }
    }

    fn stem(&self) -> String {
        if self.has_topic { format!("topic{}-value", self.number) } else { format!("Event{}", self.number) }
    }

    /// File names with their texts, the outer one first.
    fn files(&self) -> Vec<(String, String)> {
        let (n, stem, is_plain) = (self.number, self.stem(), !matches!(self.home, Home::Manifest(_)));
        let (is_split, is_translated) = (self.is_split && is_plain, self.is_translated && is_plain);
        let text = |it: &Value| if self.is_indented { format!("{it:#}\n") } else { it.to_string() };
        let types = |broken| self.breaks.map(|it| if it { broken } else { "string" });
        let mut files = match self.format {
            Format::Avro if is_translated && self.has_topic => {
                let ([outer, inner], more) =
                    (types("long"), if self.has_optional_field { "string note = \"\";" } else { "" });
                vec![(
                    format!("{stem}.avdl"),
                    format!(
                        "schema Event{n};\nrecord Part{n} {{ {inner} code; }}\nrecord Event{n} {{ {outer} id; Part{n} part; {more} }}\n"
                    ),
                )]
            }
            Format::Avro => {
                let [outer, inner] = types("long");
                let part =
                    json!({"type": "record", "name": format!("Part{n}"), "fields": [{"name": "code", "type": inner}]});
                let mut fields = vec![
                    json!({"name": "id", "type": outer}),
                    json!({"name": "part", "type": if is_split { &part["name"] } else { &part }}),
                ];
                fields
                    .extend(self.has_optional_field.then(|| json!({"name": "note", "type": "string", "default": ""})));
                let event = json!({"type": "record", "name": format!("Event{n}"), "fields": fields});
                vec![(format!("{stem}.avsc"), text(&event)), (format!("Part{n}.avsc"), text(&part))]
            }
            Format::Json => {
                let [outer, inner] = types("integer");
                let part =
                    json!({"title": format!("Part{n}"), "type": "object", "properties": {"code": {"type": inner}}});
                let used = if is_split { json!({"$ref": format!("part{n}.json")}) } else { part.clone() };
                let mut event = json!({"title": format!("Event{n}"), "type": "object", "additionalProperties": false, "properties": {"id": {"type": outer}, "part": used}});
                if self.has_optional_field {
                    event["properties"]["note"] = json!({"type": "string"});
                }
                if is_translated {
                    event["$schema"] = "http://json-schema.org/draft-07/schema#".into();
                }
                let outer = if is_translated {
                    (format!("{stem}.yaml"), serde_saphyr::to_string(&event).expect("YAML"))
                } else {
                    (format!("{stem}.json"), text(&event))
                };
                vec![outer, (format!("part{n}.json"), text(&part))]
            }
            // Moving a message to another file is a break, so these are never split.
            Format::Protobuf => {
                let ([outer, inner], more) =
                    (types("double"), if self.has_optional_field { "string note = 3;" } else { "" });
                let text = format!(
                    "syntax = \"proto3\"; message Event{n} {{ {outer} id = 1; Part{n} part = 2; {more} }} message Part{n} {{ {inner} code = 1; }}"
                );
                vec![(format!("{stem}.proto"), if self.is_indented { text.replace("; ", ";\n  ") } else { text })]
            }
        };
        files.truncate(if is_split { 2 } else { 1 });
        files
    }
}

impl Repository {
    fn random(rng: &mut Rng) -> Repository {
        let schemas = (0..rng.usize(3..8)).map(|it| Schema::random(rng, it)).collect();
        Repository {
            schemas,
            projects: project_paths(rng),
            manifests: [0, 1, 2].map(|it| manifest_path(rng, it)),
            unrelated: Vec::new(),
        }
    }

    /// A change that keeps every schema compatible.
    fn disturb(&mut self, rng: &mut Rng) {
        let (at, number) = (rng.usize(..self.schemas.len()), rng.usize(..3));
        let count = self.schemas.len();
        let schema = &mut self.schemas[at];
        match rng.usize(..11) {
            0 => schema.folder = folder(rng),
            1 => schema.is_split ^= true,
            2 => schema.is_translated ^= true,
            3 => (schema.is_indented, schema.has_crlf) = (!schema.is_indented, rng.bool()),
            4 => schema.has_optional_field = true,
            5 if schema.has_topic => schema.home = Home::Manifest(number),
            5 | 6 => schema.home = Home::Project(number),
            7 => self.projects = project_paths(rng),
            8 => self.manifests[number] = manifest_path(rng, number),
            9 => self.schemas.push(Schema::random(rng, count)),
            _ => self
                .unrelated
                .push((pick(rng, &["", "k8s/", "loose/", "shop/src/"]).to_owned(), rng.usize(..UNRELATED.len()))),
        }
    }

    fn write(&self, it: &Workspace) {
        it.git("add --all");
        it.git("rm --quiet -r --force --ignore-unmatch .");
        let mut files: BTreeMap<String, String> = BTreeMap::new();
        for project in &self.projects {
            files.insert(format!("{project}/registrar.yaml"), "include: [src]\n".into());
            files.insert(format!("{project}/src/README"), String::new());
        }
        for schema in &self.schemas {
            let saved = |text: String| if schema.has_crlf { text.replace('\n', "\r\n") } else { text };
            let directory = match schema.home {
                Home::Manifest(number) => {
                    let kind = format!("schemaType: {}", format!("{:?}", schema.format).to_uppercase());
                    *files.entry(self.manifests[number].clone()).or_default() +=
                        &saved(format!("---\n{}", manifest(&schema.stem(), &kind, &schema.files()[0].1)));
                    continue;
                }
                Home::Project(number) => format!("{}/src", self.projects[number]),
                Home::Loose => "loose".to_owned(),
            };
            files.extend(
                schema
                    .files()
                    .into_iter()
                    .map(|(name, text)| (format!("{directory}/{}{name}", schema.folder), saved(text))),
            );
        }
        files.iter().for_each(|(name, text)| it.write(name, text));
        self.unrelated
            .iter()
            .for_each(|(directory, at)| it.write(&format!("{directory}{}", UNRELATED[*at].0), UNRELATED[*at].1));
    }

    /// The smallest directory that a team would name for a schema.
    fn directory_of(&self, schema: &Schema) -> &str {
        match schema.home {
            Home::Manifest(number) => self.manifests[number].split('/').next().unwrap_or_default(),
            Home::Project(number) => &self.projects[number],
            Home::Loose => "loose",
        }
    }
}

async fn try_seed(seed: u64) {
    let (mut rng, it) = (Rng::with_seed(seed), Workspace::new());
    let mut repository = Repository::random(&mut rng);
    for _ in 0..rng.usize(1..4) {
        repository.disturb(&mut rng);
        repository.write(&it);
        it.commit();
    }
    let (victim, level) = (rng.usize(..repository.schemas.len()), pick(&mut rng, &["BACKWARD", "BACKWARD_TRANSITIVE"]));
    (0..rng.usize(3..20)).for_each(|_| repository.disturb(&mut rng));
    let path = pick(&mut rng, &[".", repository.directory_of(&repository.schemas[victim])]).to_owned();
    for expected in [0, 1] {
        repository.schemas[victim].breaks[rng.usize(..2)] = expected == 1;
        repository.write(&it);
        let ran = it.pipe(&format!("check {path} --against-git HEAD --level {level}"), "").await;
        let place = it.0.path().display();
        // A move that changes a subject fails too, but is no break.
        let code = expected.max(i32::from(ran.stdout.contains("error[SubjectChanged]")));
        assert_eq!(
            (ran.code, ran.stdout.replace("error[SubjectChanged]", "").contains("error[")),
            (code, expected == 1),
            "seed {seed}, {path} in {place}, {:?}\n{}{}",
            repository.schemas[victim],
            ran.stdout,
            ran.stderr
        );
    }
}

/// PROPERTY_SEED overrides the fixed seed, and PROPERTY_TIMES multiplies the count.
#[rstest]
#[tokio::test]
async fn check_finds_one_breaking_edit_among_random_harmless_changes(#[values(0, 1, 2)] share: u64) {
    let number = |name| std::env::var(name).ok().and_then(|it| it.parse::<u64>().ok()).unwrap_or(1);
    for case in 0..CASES_PER_TEST * number("PROPERTY_TIMES") {
        try_seed((number("PROPERTY_SEED") << 24) + 3 * case + share).await;
    }
}
