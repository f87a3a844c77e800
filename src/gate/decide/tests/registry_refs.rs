//! An edit of `registryRef` passes only if it may be a correction, or the revert of one that was refused.

use super::{File, assert_rows, manifest, results, row, schema};

const MAIN: &str = "kind: ClusterSchemaRegistry, name: main";

#[test]
#[rustfmt::skip]
fn edit_passes_only_if_it_may_be_needed() {
    let shared = [manifest("ClusterSchemaRegistry", "main", "urls: ['http://a'], access: [{namespaceSelector: {}}]")];
    let own = [manifest("SchemaRegistry", "default, namespace: shop", "urls: ['http://a']")];
    let files = |spec: &str, others: &[File]| [&[schema("orders, namespace: shop", "int", spec)], others].concat();
    let with_ref = |fields: &str, others: &[File]| files(&format!("registryRef: {{{fields}}}"), others);
    let correct = |name, before, others: &[File], expected| row(name, &with_ref(before, others), &with_ref(MAIN, others), expected);
    let revert = |name, others: &[File], expected| row(name, &with_ref(MAIN, others), &files("", others), expected);
    let rows = [
        correct("forgotten", "", &[], "orders Unchanged warning[RegistryRefChanged]"),
        correct("without its kind", "name: main", &[], "orders Unchanged warning[RegistryRefChanged]"),
        correct("misspelt", "kind: ClusterSchemaRegistry, name: mian", &[], "orders Unchanged warning[RegistryRefChanged]"),
        correct("unknown name", "kind: ClusterSchemaRegistry, name: shared", &shared, "orders Unchanged warning[RegistryRefChanged]"),
        correct("own registry exists", "", &own, "orders Rejected error[InvalidSubject]").saying("immutable"),
        correct("from another shared one", "kind: ClusterSchemaRegistry, name: staging", &[], "orders Rejected error[InvalidSubject]").saying("only --cluster can show"),
        correct("from a named one", "name: staging", &[], "orders Rejected error[InvalidSubject]").saying("immutable"),

        // The API server has refused the correction if the forgotten registry resource exists after all.
        revert("may have been refused", &[], "orders Unchanged warning[RegistryRefChanged]"),
        revert("had no other registry", &shared, "orders Rejected error[InvalidSubject]").saying("immutable"),
    ];
    assert_rows(&rows, results);
}
