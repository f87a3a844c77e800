//! Checks a chart or an overlay as it is, if an ApplicationSet's Application for it has never rendered.
//!
//! Such an Application may lack values that only the cluster has, or may stand for a cluster that does not exist.
//! That must not fail every change to its chart.

use super::environments::{EarlierRevision, EnvironmentSearch, Environments, RenderPurpose, RenderedEnvironment};
use super::unrendered::for_affected_schemas;
use crate::gate::facts::unchecked::UncheckedPart;
use crate::repository::environments::render::Rendering;
use crate::repository::error::CommandError;
use crate::repository::renderers::definition::Environment;

impl EnvironmentSearch<'_> {
    /// Adds the plain chart or overlay, and a warning. Returns false if `error` has to be reported instead.
    pub(super) fn add_without_deployer(
        &self,
        failed: &Environment,
        error: &CommandError,
        before: Option<&EarlierRevision<'_>>,
        result: &mut Environments,
    ) -> bool {
        let Some(deployer) = failed.deployer.as_ref().filter(|deployer| deployer.is_generated) else { return false };
        let earlier =
            before.and_then(|before| self.reader.render_earlier(&[failed], before.files, &before.found).pop());
        if self.is_live || matches!(earlier, Some(Rendering::Complete(_))) {
            return false;
        }

        let Environment { name, chart, kustomize, directory, .. } = failed.clone();
        let environment = Environment { name, chart, kustomize, directory, ..Environment::default() };
        let Some(Rendering::Complete(head)) =
            self.reader.render(&[&environment], self.head, /* is_earlier */ false).pop()
        else {
            return false;
        };
        result.rendered.push(RenderedEnvironment { environment, purpose: RenderPurpose::Judged, head, base: None });

        let part = UncheckedPart::file(&deployer.file, format!("this deployer's settings are not checked; {error}"));
        match earlier {
            Some(Rendering::Failed(_)) => {
                result.conditional_parts.extend(for_affected_schemas(part, failed, self.head))
            }
            _ => result.unchecked_parts.push(part),
        }
        true
    }
}
