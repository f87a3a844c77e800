//! The ways in which a cluster can get its schema and its level.

use test_support::harness::workspace::Workspace;

use self::Mechanism::*;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Mechanism {
    Overlay,
    OverlayUnderAPreview,
    Component,
    SiblingConfig,
    SiblingRegistry,
    SiblingConsumer,
    PlainFolder,
    ValuesInChart,
    Dependency,
    FluxPatch,
    FluxComponent,
    FluxVariable,
    FluxPlainDirectory,
    FluxPatchedByParent,
    HelmRelease,
    HelmReleaseValuesFrom,
    ArgoParameter,
    ArgoValuesFile,
    ArgoDirectory,
    AppOfApps,
    ApplicationSet,
    Helmfile,
    Script,
    PublishedChart,
    HiddenChart,
    Jsonnet,
    SetOfAList,
    SetOfDirectories,
    SetOfFiles,
    SetOfClusters,
    SetWithUnknownLevel,
}

pub const UNDERSTOOD: [Mechanism; 24] = [
    Overlay,
    OverlayUnderAPreview,
    Component,
    SiblingConfig,
    SiblingRegistry,
    SiblingConsumer,
    PlainFolder,
    ValuesInChart,
    Dependency,
    FluxPatch,
    FluxComponent,
    FluxVariable,
    FluxPlainDirectory,
    FluxPatchedByParent,
    HelmRelease,
    HelmReleaseValuesFrom,
    ArgoParameter,
    ArgoValuesFile,
    ArgoDirectory,
    AppOfApps,
    SetOfAList,
    SetOfDirectories,
    SetOfFiles,
    SetOfClusters,
];

/// The names of the folders.
pub struct Names {
    pub base: &'static str,
    pub chart: &'static str,
    pub clusters: &'static str,
    pub application: &'static str,
    pub platform: &'static str,
    pub extra: &'static str,
}

#[derive(Debug)]
pub struct Cluster {
    pub name: &'static str,
    pub mechanism: Mechanism,
    pub level: Option<&'static str>,
}

/// The files of one cluster. `@word@` stands for a name, the level or the text.
type Files = Vec<(&'static str, String)>;

const SOURCE: &str = "sourceRef: {kind: GitRepository, name: own}";
const LEVEL_PATCH: &str =
    "patches: [{target: {kind: Schema}, patch: '- {op: add, path: /spec/compatibility, value: @level@}'}]";
const OVERLAY: &str = "@clusters@/@cluster@/@application@/kustomization.yaml";
const OWN_MANIFEST: &str = "@clusters@/@cluster@/@application@/schema.yaml";
const DEPLOYER: &str = "@clusters@/@cluster@/deploy.yaml";

fn resource(kind: &str, spec: &str) -> String {
    let name = if kind == "SchemaRegistry" { "default" } else { "parcels-value" };
    format!("apiVersion: schemaregistrar.dev/v1alpha1\nkind: {kind}\nmetadata:\n  name: {name}\nspec:\n  {spec}\n")
}

fn schema(level: &str) -> String {
    resource("Schema", &format!("compatibility: {level}\n  schema: |\n    @text@"))
}

fn object(version: &str, kind: &str, name: &str, spec: &str) -> String {
    format!("apiVersion: {version}\nkind: {kind}\nmetadata:\n  name: {name}\nspec: {{{spec}}}\n")
}

fn flux(name: &str, spec: &str) -> String {
    object("kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, &format!("{SOURCE}, {spec}"))
}

fn helm_release(chart: &str, spec: &str) -> String {
    object("helm.toolkit.fluxcd.io/v2", "HelmRelease", "parcels", &format!("chart: {{spec: {{{chart}}}}}, {spec}"))
}

fn application(source: &str) -> String {
    let spec = format!("source: {{repoURL: 'https://git.example.test/own', {source}}}");
    object("argoproj.io/v1alpha1", "Application", "parcels", &spec)
}

fn application_set(generator: &str, helm: &str) -> String {
    let template = format!("metadata: {{name: parcels}}, spec: {{source: {{path: @chart@, helm: {{{helm}}}}}}}");
    let spec = format!("generators: [{{{generator}}}], template: {{{template}}}");
    object("argoproj.io/v1alpha1", "ApplicationSet", "parcels-@cluster@", &spec)
}

fn base() -> Files {
    let manifest = resource("Schema", "schema: |\n    @text@");
    vec![("@base@/kustomization.yaml", "resources: [schema.yaml]\n".into()), ("@base@/schema.yaml", manifest)]
}

fn chart_at(paths: [&'static str; 3]) -> Files {
    let template = resource("Schema", "compatibility: {{ .Values.strictness }}\n  schema: {{ .Values.text | toJson }}");
    let metadata = "apiVersion: v2\nname: parcels\nversion: 1.0.0\n";
    paths.into_iter().zip([metadata.into(), "strictness: BACKWARD\ntext: '@text@'\n".into(), template]).collect()
}

fn chart() -> Files {
    chart_at(["@chart@/Chart.yaml", "@chart@/values.yaml", "@chart@/templates/schema.yaml"])
}

fn component() -> (&'static str, String) {
    let text = format!("apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\n{LEVEL_PATCH}\n");
    ("@extra@/@cluster@/kustomization.yaml", text)
}

fn with_sibling(manifest: String) -> Files {
    let own = vec![
        (OVERLAY, "resources: [../../../@base@]\n".into()),
        ("@clusters@/@cluster@/@platform@/kustomization.yaml", "resources: [resource.yaml]\n".into()),
        ("@clusters@/@cluster@/@platform@/resource.yaml", manifest),
    ];
    [base(), own].concat()
}

impl Cluster {
    pub fn write_files(&self, workspace: &Workspace, names: &Names, text: &str) {
        for (path, content) in self.files() {
            workspace.write(&self.fill(path, names), self.fill(&content, names).replace("@text@", text));
        }
    }

    /// Of the files with the text, the last one wins.
    pub fn file_with_text(&self, names: &Names) -> String {
        let has_schema = |content: &str| content.contains("@text@") && !content.contains("SchemaConsumer");
        let (path, _) = self.files().into_iter().rfind(|(_, content)| has_schema(content)).expect("a text");
        self.fill(path, names)
    }

    fn fill(&self, text: &str, names: &Names) -> String {
        let values = [
            ("@base@", names.base),
            ("@chart@", names.chart),
            ("@clusters@", names.clusters),
            ("@application@", names.application),
            ("@platform@", names.platform),
            ("@extra@", names.extra),
            ("@cluster@", self.name),
            ("@level@", self.level.unwrap_or("BACKWARD")),
        ];
        values.iter().fold(text.to_owned(), |text, (word, value)| text.replace(word, value))
    }

    /// A cluster without a level leaves out the setting wherever it can.
    fn if_level(&self, setting: &str) -> String {
        self.level.map_or(String::new(), |_| setting.to_owned())
    }

    fn files(&self) -> Files {
        let with = |shared: Files, own: &[(&'static str, String)]| [&shared[..], own].concat();
        let overlay = (OVERLAY, format!("resources: [../../../@base@]\n{}\n", self.if_level(LEVEL_PATCH)));
        let values = format!("other: 1\n{}\n", self.if_level("strictness: @level@"));
        let own_chart = format!("chart: ./@chart@, {SOURCE}");
        match self.mechanism {
            Overlay => with(base(), &[overlay]),
            OverlayUnderAPreview => {
                let preview = format!(
                    "resources: [../../@clusters@/@cluster@/@application@]\n{}\n",
                    LEVEL_PATCH.replace("@level@", "NONE")
                );
                with(base(), &[overlay, ("@extra@/@cluster@/kustomization.yaml", preview)])
            }
            Component => with(
                base(),
                &[
                    (OVERLAY, "resources: [../../../@base@]\ncomponents: [../../../@extra@/@cluster@]\n".into()),
                    component(),
                ],
            ),
            SiblingConfig => with_sibling(resource("SubjectConfig", "compatibility: @level@")),
            SiblingRegistry => with_sibling(resource(
                "SchemaRegistry",
                "urls: ['http://@cluster@.test']\n  global: {compatibility: @level@}",
            )),
            SiblingConsumer => with_sibling(resource(
                "SchemaConsumer",
                "subject: parcels-value\n  enforcement: Block\n  schema: '@text@'",
            )),
            PlainFolder => vec![(OWN_MANIFEST, schema("@level@"))],
            ValuesInChart => with(chart(), &[("@chart@/@cluster@.values.yaml", values)]),
            Dependency => {
                let metadata = "apiVersion: v2\nname: all\nversion: 1.0.0\n\
                    dependencies: [{name: parcels, version: 1.0.0, repository: 'file://../../@chart@'}]\n";
                let values = "parcels: {strictness: @level@}\n";
                with(
                    chart(),
                    &[
                        ("@extra@/@cluster@/Chart.yaml", metadata.into()),
                        ("@extra@/@cluster@/values.yaml", values.into()),
                    ],
                )
            }
            FluxPatch => {
                with(base(), &[(DEPLOYER, flux("parcels", &format!("path: ./@base@, {}", self.if_level(LEVEL_PATCH))))])
            }
            FluxComponent => with(
                base(),
                &[(DEPLOYER, flux("parcels", "path: ./@base@, components: [../@extra@/@cluster@]")), component()],
            ),
            FluxVariable => {
                let spec =
                    "path: ./@extra@/@cluster@, postBuild: {substituteFrom: [{kind: ConfigMap, name: settings}]}";
                let settings =
                    "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {STRICTNESS: @level@}\n";
                vec![
                    (DEPLOYER, flux("parcels", spec)),
                    ("@clusters@/@cluster@/settings.yaml", settings.into()),
                    ("@extra@/@cluster@/schema.yaml", schema("${STRICTNESS}")),
                ]
            }
            FluxPlainDirectory => vec![
                (DEPLOYER, flux("parcels", &format!("path: ./@clusters@/@cluster@/@application@, {LEVEL_PATCH}"))),
                (OWN_MANIFEST, schema("NONE")),
            ],
            FluxPatchedByParent => {
                let patch = "'- {op: add, path: /spec/components, value: [../@extra@/@cluster@]}'";
                let spec =
                    format!("path: ./@platform@, patches: [{{target: {{kind: Kustomization}}, patch: {patch}}}]");
                with(
                    base(),
                    &[
                        (DEPLOYER, flux("all", &spec)),
                        ("@platform@/parcels.yaml", flux("parcels", "path: ./@base@")),
                        component(),
                    ],
                )
            }
            HelmRelease => {
                with(chart(), &[(DEPLOYER, helm_release(&own_chart, "values: {strictness: @level@, text: '@text@'}"))])
            }
            HelmReleaseValuesFrom => {
                let release = helm_release(&own_chart, "valuesFrom: [{kind: ConfigMap, name: settings}]");
                let generator = "resources: [release.yaml]\ngeneratorOptions: {disableNameSuffixHash: true}\n\
                    configMapGenerator: [{name: settings, files: [values.yaml]}]\n";
                let files = [
                    (OVERLAY, generator.into()),
                    ("@clusters@/@cluster@/@application@/release.yaml", release),
                    ("@clusters@/@cluster@/@application@/values.yaml", values),
                ];
                with(chart(), &files)
            }
            ArgoParameter => with(
                chart(),
                &[(DEPLOYER, application("path: @chart@, helm: {parameters: [{name: strictness, value: @level@}]}"))],
            ),
            ArgoValuesFile => {
                let source = "path: @chart@, helm: {valueFiles: [../@extra@/@cluster@.yaml]}";
                with(
                    chart(),
                    &[(DEPLOYER, application(source)), ("@extra@/@cluster@.yaml", values + "text: '@text@'\n")],
                )
            }
            ArgoDirectory => {
                vec![
                    (DEPLOYER, application("path: @clusters@/@cluster@/@application@")),
                    (OWN_MANIFEST, schema("@level@")),
                ]
            }
            AppOfApps => {
                let files = [
                    ("@application@/Chart.yaml", "apiVersion: v2\nname: all\nversion: 1.0.0\n".into()),
                    (
                        "@application@/templates/parcels.yaml",
                        application(
                            "path: @chart@, helm: {valueFiles: ['../@extra@/{{ required \"\" .Values.cluster }}.yaml']}",
                        ),
                    ),
                    ("@application@/values-@cluster@.yaml", "cluster: @cluster@\n".into()),
                    ("@extra@/@cluster@.yaml", values),
                ];
                with(chart(), &files)
            }
            ApplicationSet => {
                let template = format!(
                    "template: {{spec: {{source: {{path: @chart@, helm: {{valuesObject: {{{}}}}}}}}}}}",
                    self.if_level("strictness: @level@")
                );
                with(chart(), &[(DEPLOYER, object("argoproj.io/v1alpha1", "ApplicationSet", "parcels", &template))])
            }
            SetOfAList => {
                let set = application_set("list: {elements: [{level: @level@}]}", "values: 'strictness: {{level}}'");
                with(chart(), &[(DEPLOYER, set)])
            }
            SetOfDirectories => {
                let set = application_set("git: {directories: [{path: 'sets/*'}]}", "valueFiles: ['/{{path}}/a.yaml']");
                with(chart(), &[("sets/all.yaml", set), ("sets/@cluster@/a.yaml", values + "text: '@text@'\n")])
            }
            SetOfFiles => {
                let set = application_set("git: {files: [{path: '*/config.json'}]}", "values: 'strictness: {{level}}'");
                with(
                    chart(),
                    &[("files.yaml", set), ("@clusters@/@cluster@/config.json", r#"{"level": "@level@"}"#.into())],
                )
            }
            SetOfClusters => {
                let set = application_set("clusters: {}", "valueFiles: ['for-{{name}}.yaml']");
                with(chart(), &[("clusters.yaml", set), ("@chart@/for-@cluster@.yaml", values)])
            }
            SetWithUnknownLevel => with(
                chart(),
                &[(DEPLOYER, application_set("clusters: {}", "values: 'strictness: {{metadata.labels.level}}'"))],
            ),
            Helmfile => {
                let releases = "releases: [{name: parcels, chart: ../../@chart@, values: [parcels.yaml.gotmpl]}]\n";
                let files = [
                    ("@clusters@/@cluster@/helmfile.yaml", releases.into()),
                    ("@clusters@/@cluster@/parcels.yaml.gotmpl", format!("name: {{{{ .Release.Name }}}}\n{values}")),
                ];
                with(chart(), &files)
            }
            Script => {
                let command =
                    format!("helm upgrade --install parcels ./@chart@ {}\n", self.if_level("--set strictness=@level@"));
                with(chart(), &[("@clusters@/@cluster@/deploy.sh", command)])
            }
            PublishedChart => {
                let source = "chart: parcels, version: 1.0.0, sourceRef: {kind: HelmRepository, name: charts}";
                vec![(DEPLOYER, helm_release(source, "values: {strictness: @level@, text: '@text@'}"))]
            }
            HiddenChart => {
                let chart = chart_at([".helm/Chart.yaml", ".helm/values.yaml", ".helm/templates/schema.yaml"]);
                with(chart, &[(".helm/values-@cluster@.yaml", values)])
            }
            Jsonnet => {
                let object = "{apiVersion: 'schemaregistrar.dev/v1alpha1', kind: 'Schema', spec: {compatibility: '@level@', schema: '@text@'}}\n";
                vec![("@clusters@/@cluster@/main.jsonnet", object.into())]
            }
        }
    }
}
