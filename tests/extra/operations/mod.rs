//! Running in production: replicas, the webhook, API server faults, restarts, monitoring and GitOps tools.

mod advice;
// Tests start in the order of their names, and these wait for minutes.
mod alert_routes;
mod api_faults;
mod gitops;
mod install;
mod leader;
mod monitoring;
mod namespaces;
mod prometheus;
mod site;
mod webhook;
