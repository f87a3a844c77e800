//! Random projects of plain files. Each file knows what should become of it.

use fastrand::Rng;
use serde_json::json;
use test_support::harness::workspace::{Workspace, record};

#[derive(Clone, Copy, PartialEq)]
pub enum Purpose {
    /// A producer writes it.
    Topic,
    /// It has a subject, because another file references it.
    Reference,
    /// It has no subject, because it is inlined.
    Part,
    /// No command reads a file with its name.
    Misnamed,
}

pub struct File {
    pub path: String,
    pub text: String,
    pub purpose: Purpose,
    /// A word that no other file has.
    pub marker: String,
    /// Whether it is written after `init`, and so gets no rule.
    pub is_added_later: bool,
    /// A topic's file and its shared types have the same number.
    group: usize,
}

impl File {
    /// The folder that its imports are relative to.
    pub fn folder(&self) -> &str {
        self.path.split('/').next().expect("a folder")
    }
}

pub struct Project {
    pub files: Vec<File>,
    random: Rng,
    group: usize,
    is_added_later: bool,
}

/// Each adds the files of one or two topics, in a package of their own.
const LAYOUTS: [fn(&mut Project, &str); 8] = [
    Project::add_avro,
    Project::add_twins,
    Project::add_same_file_name_in_two_modules,
    Project::add_union,
    Project::add_idl,
    Project::add_protobuf,
    Project::add_json,
    Project::add_misnamed,
];

impl Project {
    pub fn generate(seed: u64) -> Project {
        let mut project = Project { files: Vec::new(), random: Rng::with_seed(seed), group: 0, is_added_later: false };
        // `init` finds the folders by these.
        project.add_avro("first");
        project.add_same_file_name_in_two_modules("second");
        for (number, layout) in LAYOUTS.iter().chain(&LAYOUTS).enumerate() {
            project.is_added_later = number >= LAYOUTS.len();
            if project.random.u8(..3) > 0 {
                layout(&mut project, &format!("p{number}"));
            }
        }
        project
    }

    pub fn write(&self, workspace: &Workspace, is_selected: impl Fn(&File) -> bool) {
        workspace.write("pom.xml", "<project/>");
        self.files.iter().filter(|file| is_selected(file)).for_each(|file| workspace.write(&file.path, &file.text));
    }

    pub fn with_shared_types(&self, file: &File) -> impl Iterator<Item = &File> {
        self.files.iter().filter(|other| other.group == file.group)
    }

    /// `MARKER` in the text stands for the file's own word. A topic's file ends its group.
    fn add(&mut self, purpose: Purpose, path: String, text: &str) {
        let marker = format!("marker{}x", self.files.len());
        let text = text.replace("MARKER", &marker);
        self.files.push(File { path, text, purpose, marker, is_added_later: self.is_added_later, group: self.group });
        self.group += usize::from(matches!(purpose, Purpose::Topic | Purpose::Misnamed));
    }

    /// `folder` is followed by the file's name, and `name` is a full name.
    fn add_record(&mut self, purpose: Purpose, folder: &str, name: &str, fields: &str) {
        let (package, short) = name.split_once('.').expect("a package");
        let stem = if purpose == Purpose::Topic { self.stem(package, short) } else { short.to_owned() };
        let text = record(name, format!("MARKER:string {fields}").trim_end());
        self.add(purpose, format!("{folder}/{stem}.avsc"), &text);
    }

    /// A topic's file is named after its subject, or after its type.
    fn stem(&mut self, package: &str, type_name: &str) -> String {
        if self.random.bool() { format!("{package}-{}-value", self.group) } else { type_name.to_owned() }
    }

    fn add_avro(&mut self, package: &str) {
        let folder = format!("schemas/{package}");
        self.add_record(Purpose::Part, &folder, &format!("{package}.Unit"), "");
        self.add_record(Purpose::Part, &folder, &format!("{package}.Money"), "unit:Unit");
        self.add_record(Purpose::Topic, &folder, &format!("{package}.Order"), "total:Money tax:Money");
    }

    /// Two files define one type, and only the first is inlined.
    fn add_twins(&mut self, package: &str) {
        let (fee, call) = (format!("{package}.Fee"), format!("{package}.Call"));
        self.add_record(Purpose::Part, &format!("schemas/{package}/v1"), &fee, "");
        self.add_record(Purpose::Topic, &format!("schemas/{package}/v1"), &call, "fee:Fee");
        let twin = if self.random.bool() { fee } else { call };
        self.add_record(Purpose::Topic, &format!("schemas/{package}/v2"), &twin, "");
    }

    /// Both shared types would have the same default subject.
    fn add_same_file_name_in_two_modules(&mut self, package: &str) {
        for module in ["a", "b"] {
            let folder = format!("{module}/src/main/avro/{package}");
            self.add_record(Purpose::Part, &folder, &format!("{package}{module}.Address"), "");
            self.add_record(Purpose::Topic, &folder, &format!("{package}{module}.Parcel{module}"), "to:Address");
        }
    }

    fn add_union(&mut self, package: &str) {
        let folder = format!("schemas/{package}");
        self.add_record(Purpose::Reference, &folder, &format!("{package}.Money"), "");
        let events = ["Paid", "Refunded"].map(|event| format!("{package}.{event}"));
        events.iter().for_each(|event| self.add_record(Purpose::Reference, &folder, event, "total:Money"));
        let other = json!({"type": "enum", "name": "Other", "symbols": ["MARKER"]});
        let stem = self.stem(package, "Events");
        self.add(Purpose::Topic, format!("{folder}/{stem}.avsc"), &json!([events[0], events[1], other]).to_string());
    }

    fn add_idl(&mut self, package: &str) {
        let protocol = |name, body| format!("@namespace(\"{package}\") protocol {name} {{ {body} }}");
        let shared = protocol("Types", "record Money { long MARKER; }");
        self.add(Purpose::Part, format!("schemas/{package}/types.avdl"), &shared);
        let body = "import idl \"types.avdl\"; record Line { Money price; } record Cart { Line MARKER; }";
        let stem = self.stem(package, "carts");
        self.add(Purpose::Topic, format!("schemas/{package}/{stem}.avdl"), &protocol("Carts", body));
    }

    fn add_protobuf(&mut self, package: &str) {
        let header = format!("syntax = \"proto3\";\npackage {package};\n");
        let money = format!("{header}message Money {{\n  int64 MARKER = 1;\n}}\n");
        self.add(Purpose::Reference, format!("schemas/{package}/money.proto"), &money);
        let order = format!("{header}import \"{package}/money.proto\";\nmessage Order {{\n  Money MARKER = 1;\n}}\n");
        let stem = self.stem(package, "order");
        self.add(Purpose::Topic, format!("schemas/{package}/{stem}.proto"), &order);
    }

    fn add_json(&mut self, package: &str) {
        let object = |property| json!({"type": "object", "properties": {"MARKER": property}}).to_string();
        self.add(Purpose::Reference, format!("schemas/{package}/size.json"), &object(json!({"type": "integer"})));
        let stem = self.stem(package, "box");
        self.add(Purpose::Topic, format!("schemas/{package}/{stem}.json"), &object(json!({"$ref": "size.json"})));
    }

    fn add_misnamed(&mut self, package: &str) {
        let extension = self.random.choice(["avcs", "avro", "avsc.txt"]).expect("a choice");
        let stem = self.stem(package, "Lost");
        self.add(Purpose::Misnamed, format!("schemas/{package}/{stem}.{extension}"), &record("Lost", "MARKER:string"));
    }
}
