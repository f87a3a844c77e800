//! Large and pathological schemas stay within the budget of pairs.

use super::notation::*;
use crate::compat::model::finding::{Failure, Finding};
use crate::schema::avro::Schema;

fn compare_all(reader: &Schema, writer: &Schema) -> Result<Vec<Finding>, Failure> {
    differences(reader, writer, &rules())
}

/// Builds a record with `fields` fields of type `kind`.
fn wide(fields: usize, kind: &str) -> String {
    let fields: Vec<String> = (0..fields).map(|at| format!("field{at}: {kind}")).collect();
    record("R", &fields.iter().map(String::as_str).collect::<Vec<_>>())
}

/// Builds a union of `branches` records. With `recursive`, each record also refers to itself.
fn records(branches: usize, tag: &str, recursive: bool) -> String {
    let branch = |at: usize| {
        let next = format!(r#"next: ["null","{tag}{at}"]"#);
        let fields = ["id: long", "name: string", &next];
        record(&format!("{tag}{at}"), if recursive { &fields } else { &fields[..2] })
    };
    let branches: Vec<String> = (0..branches).map(branch).collect();
    union(&branches.iter().map(String::as_str).collect::<Vec<_>>())
}

#[test]
fn record_with_10_000_fields_is_compared_completely() {
    let (ints, texts) = (schema(&wide(10_000, "int")), schema(&wide(10_000, "string")));
    assert_eq!(compare_all(&ints, &ints).unwrap(), []);
    assert_eq!(compare_all(&ints, &texts).unwrap().len(), 10_000);
}

#[test]
fn union_of_4000_records_is_compared_completely() {
    let (old, new) = (schema(&records(4_000, "A", false)), schema(&records(4_000, "B", false)));
    assert_eq!(compare_all(&old, &old).unwrap(), []);
    assert_eq!(compare_all(&new, &old).unwrap().len(), 4_000);
}

#[test]
fn large_union_of_recursive_records_is_compared_until_the_budget_ends() {
    let (old, new) = (schema(&records(2_000, "A", true)), schema(&records(2_000, "B", true)));
    assert_eq!(compare_all(&old, &old).unwrap(), []);
    assert!(matches!(compare_all(&new, &old), Err(Failure::Unsupported(_))));
    let (old, new) = (schema(&records(200, "A", true)), schema(&records(200, "B", true)));
    assert_eq!(compare_all(&new, &old).unwrap().len(), 200);
}

/// Builds records that each contain the previous one twice, so the number of findings doubles with each level.
fn doubling(levels: usize, innermost: &str) -> String {
    let mut fields = vec![format!("f0: {}", record("N0", &[&format!("x: {innermost}")]))];
    for level in 1..levels {
        let before = format!("N{}", level - 1);
        fields.push(format!(
            "f{level}: {}",
            record(&format!("N{level}"), &[&format!("a: {before}"), &format!("b: {before}")])
        ));
    }
    record("R", &fields.iter().map(String::as_str).collect::<Vec<_>>())
}

#[test]
fn exponentially_many_repeats_are_counted_up_to_10_000_and_not_described() {
    let (old, new) = (schema(&doubling(200, "string")), schema(&doubling(200, "int")));
    let findings = compare_all(&new, &old).unwrap();
    assert_eq!((findings.len(), findings[0].places), (257, 10_000));
}

/// Builds a chain of records that refer to each other by name. The outermost comes first, so the comparison has to
/// descend the whole chain.
fn chain(links: usize, innermost: &str) -> String {
    let link = |at: usize| {
        let inner = if at == 0 { format!("a: {innermost}") } else { format!("a: N{}", at - 1) };
        format!("f{at}: {}", record(&format!("N{at}"), &[&inner]))
    };
    let fields: Vec<String> = (0..links).rev().map(link).collect();
    record("R", &fields.iter().map(String::as_str).collect::<Vec<_>>())
}

#[test]
fn a_deep_chain_does_not_exhaust_the_stack() {
    // The stack size of an operator thread.
    let thread = std::thread::Builder::new().stack_size(2 << 20);
    let compare_chains = || {
        let (old, new) = (schema(&chain(5_000, "string")), schema(&chain(5_000, "int")));
        assert_eq!(compare_all(&old, &old).unwrap(), []);
        assert!(matches!(compare_all(&new, &old), Err(Failure::Unsupported(_))));
        let (old, new) = (schema(&chain(450, "string")), schema(&chain(450, "int")));
        assert_eq!(compare_all(&new, &old).unwrap().len(), 257);
    };
    thread.spawn(compare_chains).unwrap().join().unwrap();
}

/// Builds a chain of records that each contain the previous one inside a union.
fn chain_of_unions(links: usize, innermost: &str) -> String {
    let link = |at: usize| {
        let inner =
            if at == 0 { format!("x: {innermost}") } else { format!("u: {}", union(&[&format!("R{}", at - 1)])) };
        format!("a{at}: {}", record(&format!("R{at}"), &[&inner]))
    };
    let fields: Vec<String> = (0..links).map(link).collect();
    record("T", &fields.iter().map(String::as_str).collect::<Vec<_>>())
}

#[test]
fn long_chain_of_causes_keeps_only_the_root_cause() {
    let thread = std::thread::Builder::new().stack_size(512 << 10);
    let compare_chains = || {
        let (old, new) = (schema(&chain_of_unions(600, "int")), schema(&chain_of_unions(600, "boolean")));
        let found = compare_all(&new, &old).unwrap();
        assert_eq!(
            (found.len(), found[0].rule.name(), &*found[0].path),
            (257, "TYPE_MISMATCH", "/fields/0/type/fields/0/type")
        );
        let last = &found[256];
        assert_eq!((last.rule.name(), &*last.path), ("MISSING_UNION_BRANCH", "/fields/256/type/fields/0/type/0"));
        let reason = last.because.as_ref().unwrap();
        assert_eq!(
            (reason.rule.name(), &*reason.facts.subject.to_string(), &reason.because),
            ("TYPE_MISMATCH", r#"field "R0.x""#, &None)
        );
    };
    thread.spawn(compare_chains).unwrap().join().unwrap();
}
