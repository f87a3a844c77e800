//! Reads the policies of registrar.yaml. The CRD validates them, so that both places accept the same.

use std::cell::RefCell;
use std::sync::Arc;

use serde::de::Error;
use serde::{Deserialize, Deserializer};
use serde_json::{Value, json};

use crate::api::SchemaPolicy;
use crate::repository::formats::validate::{API_VERSION, Validator, remove_null_fields};

thread_local! {
    /// Compiling a CRD is slow, and a search of git history reads the file once for each commit.
    static VALIDATOR: RefCell<Validator> = RefCell::new(Validator::new());
}

pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Arc<[SchemaPolicy]>, D::Error> {
    let spec = json!({"urls": ["http://registry"], "policies": Value::deserialize(deserializer)?});
    let mut registry =
        json!({"apiVersion": API_VERSION, "kind": "SchemaRegistry", "metadata": {"name": "default"}, "spec": spec});
    remove_null_fields(&mut registry);
    if let Some((pointer, why)) = VALIDATOR.with_borrow_mut(|validator| validator.validate(&registry)).first() {
        return Err(D::Error::custom(format!("{}: {why}", pointer.trim_start_matches("/spec/").replace('/', "."))));
    }
    let policies = Option::<Vec<_>>::deserialize(&registry["spec"]["policies"]).map_err(D::Error::custom)?;
    Ok(policies.unwrap_or_default().into())
}

/// Makes the schema for editors as strict as the validation. A CRD may not say that itself.
#[cfg(test)]
pub fn forbid_unknown_fields(schema: &mut schemars::Schema) {
    schema.remove("x-kubernetes-validations");
    if schema.get("properties").is_some() {
        schema.insert("additionalProperties".to_owned(), false.into());
    }
    schemars::transform::transform_subschemas(&mut forbid_unknown_fields, schema);
}
