//! Running in production: replicas, the webhook, API server faults, restarts, monitoring and GitOps tools.

mod advice;
mod api_faults;
mod gitops;
mod install;
mod leader;
mod monitoring;
mod namespaces;
mod prometheus;
mod routing;
mod site;
mod webhook;
