//! Adapts the operator's remedies to `apply`, which keeps no status. No IO.

use crate::api::Reason;
use crate::reconcile::interface::{Prediction, Predictions};

const FOR_JAVA_VARIANT: &str =
    "to add this text after it, set adoption: IfAdditive, and give that producer auto.register.schemas=false";

/// Replaces the operator's remedies, which name `spec.adoption` and new resources, with those of the command line.
pub fn reword_adoption_problems(predictions: &mut Predictions, remedy: impl Fn(Reason) -> String) {
    for Prediction { verdict, adoption_problem, .. } in predictions.values_mut() {
        if let Some(problem) = adoption_problem {
            let remedy = match verdict.reason {
                Reason::NotAdopted if problem.is_java_variant => FOR_JAVA_VARIANT.to_owned(),
                reason => remedy(reason),
            };
            verdict.message = format!("{}; {remedy}{}", problem.cause, problem.command);
        }
    }
}
