//! Runs the image as the chart's Deployment specifies, with bubblewrap in place of a kubelet.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::{EnvVar, PodSpec};
use kube::Api;
use serde_json::Value;
use test_support::harness::chart::{self, NAME};
use test_support::harness::{self, ApiServer, Pki, Process, Registry, Security, TIMEOUT, free_port, programs, until};

use crate::image::source;
use crate::image::tarball::Image;

const USER: &str = "65532";

#[tokio::test]
async fn the_image_registers_a_schema_read_only_as_a_non_root_user() {
    let Some(image) = Image::build().await else { return };
    let Some(bwrap) = bubblewrap() else { return };
    let pki = Pki::new();
    let server = ApiServer::start("image-cluster").await;
    let registry = Registry::start_secured("image-registry", Security { tls: Some(&pki), ..Security::default() }).await;
    chart::install(&server).await;
    let deployment = Api::<Deployment>::namespaced(server.client().await, NAME).get(NAME).await.unwrap();
    let pod = deployment.spec.unwrap().template.spec.unwrap();
    // The chart names no user, so the kubelet takes the image's. It must be numeric to pass runAsNonRoot.
    let security = pod.security_context.as_ref().unwrap();
    assert_eq!((security.run_as_user, security.run_as_non_root), (None, Some(true)));
    assert_eq!(image.config["User"], format!("{USER}:{USER}"));

    // The registry is trusted only through the image's CA bundle, which proves that the operator finds it.
    let bundle = image.root.join("etc/ssl/certs/ca-certificates.crt");
    fs::write(&bundle, fs::read_to_string(&bundle).unwrap() + "\n" + pki.ca()).unwrap();
    write_kubelet_files(&image.root, &server, &pod).await;
    let address = format!("127.0.0.1:{}", free_port());
    let command = container_command(&bwrap, &image, &server, &pod, &address);
    let mut container = Process::start("the container", command, &server.folder().join("container.log"));

    let http = harness::http();
    for probe in [&pod.containers[0].liveness_probe, &pod.containers[0].readiness_probe] {
        let path = probe.clone().unwrap().http_get.unwrap().path.unwrap();
        until(&path, TIMEOUT, async || {
            container.assert_running();
            http.get(format!("http://{address}{path}")).send().await.and_then(reqwest::Response::error_for_status)
        })
        .await;
    }

    // A host name exercises the image's resolver.
    let url = registry.url().replace("127.0.0.1", "localhost");
    let resource = serde_json::json!({
        "apiVersion": "schemaregistrar.dev/v1alpha1",
        "kind": "SchemaRegistry",
        "metadata": {"name": "default"},
        "spec": {"urls": [url]},
    });
    for manifest in [resource.to_string(), fs::read_to_string(source("examples/orders-value.yaml")).unwrap()] {
        server.kubectl(&["apply", "-f", "-"], &manifest).await.ok();
    }
    let ready = server.kubectl(&["wait", "--for=condition=Ready", "schema/orders-value", "--timeout=150s"], "").await;
    assert_eq!(ready.code, 0, "{}\n{}", ready.stderr, container.log_tail());
    let versions = registry.http().get(url + "/subjects/orders-value/versions").send().await.unwrap();
    assert_eq!(versions.text().await.unwrap(), "[1]");
    assert!(!server.audit_of(chart::USER).is_empty(), "the operator used the chart's ServiceAccount");
}

/// `None` if the test is skipped. Some systems forbid unprivileged user namespaces.
fn bubblewrap() -> Option<PathBuf> {
    let bwrap = programs::optional("bwrap", "bubblewrap", "0.11.1")?;
    let trial = sandbox(&bwrap, Path::new("/")).arg("true").output().expect("bwrap starts");
    if !trial.status.success() {
        programs::skip(String::from_utf8_lossy(&trial.stderr).trim());
        return None;
    }
    Some(bwrap)
}

fn sandbox(bwrap: &Path, root: &Path) -> Command {
    let mut command = Command::new(bwrap);
    command.args(["--unshare-user", "--uid", USER, "--gid", USER, "--cap-drop", "ALL", "--die-with-parent"]);
    command.arg("--ro-bind").arg(root).args(["/", "--chdir", "/"]);
    command
}

/// Adds the files that a kubelet mounts into every container.
async fn write_kubelet_files(root: &Path, server: &ApiServer, pod: &PodSpec) {
    let account = pod.service_account_name.as_deref().expect("the pod has a ServiceAccount");
    let token = server.kubectl(&["create", "token", account, "--namespace", NAME], "").await.ok();
    let ca = fs::read_to_string(server.folder().join("certificates/apiserver.crt")).expect("the API server wrote it");
    let directory = root.join("var/run/secrets/kubernetes.io/serviceaccount");
    fs::create_dir_all(&directory).expect("the scratch directory is writable");
    for (name, content) in [("token", token.trim()), ("ca.crt", &ca), ("namespace", NAME)] {
        fs::write(directory.join(name), content).expect("the scratch directory is writable");
    }
    fs::write(root.join("etc/hosts"), "127.0.0.1 localhost\n").expect("the scratch directory is writable");
}

fn container_command(bwrap: &Path, image: &Image, server: &ApiServer, pod: &PodSpec, address: &str) -> Command {
    let container = &pod.containers[0];
    assert_eq!(container.command, None, "the Deployment uses the image's entrypoint");
    let url = server.url();
    let (_, port) = url.rsplit_once(':').expect("the URL has a port");
    let mut command = sandbox(bwrap, &image.root);
    command.env_clear().envs([("KUBERNETES_SERVICE_HOST", "127.0.0.1"), ("KUBERNETES_SERVICE_PORT", port)]);
    command.envs(strings(&image.config["Env"]).filter_map(|variable| variable.split_once('=')));
    for variable in container.env.iter().flatten() {
        command.env(&variable.name, value(variable).expect("the test supports the variable's source"));
    }

    // The sandbox shares the host's network, so it must not listen on every interface.
    let mut arguments = container.args.clone().unwrap_or_default();
    let listen = arguments.iter_mut().find(|argument| argument.starts_with("--listen="));
    *listen.expect("the Deployment sets --listen") = format!("--listen={address}");
    command.args(strings(&image.config["Entrypoint"])).args(arguments);
    command
}

fn value(variable: &EnvVar) -> Option<&str> {
    let Some(source) = &variable.value_from else { return Some(variable.value.as_deref().unwrap_or_default()) };
    match source.field_ref.as_ref()?.field_path.as_str() {
        "metadata.name" => Some("schema-registrar-0"),
        "metadata.namespace" => Some(NAME),
        _ => None,
    }
}

fn strings(array: &Value) -> impl Iterator<Item = &str> {
    array.as_array().into_iter().flatten().filter_map(Value::as_str)
}
