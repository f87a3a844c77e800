//! Every breaking difference has a source location in one of the two texts, unless it may be in a reference.

use schema_registrar::compat::{CONFLUENT_8_4, Direction, Engine, Finding, SchemaText, locate_findings};
use schema_registrar::schema::Reading;

use crate::conformance::vectors;

#[test]
fn every_breaking_finding_has_a_source_location() {
    let (mut reported, mut missed) = (0, Vec::new());
    let engine = Engine::new(&CONFLUENT_8_4);
    let cases = ["AVRO", "JSON", "PROTOBUF"].map(|format| vectors::pairs(format).0).into_iter().flatten();
    for case in cases.filter(|case| case.old_references.is_empty() && case.new_references.is_empty()) {
        let schema_type = case.format.parse().expect("the case is of a schema type");
        let old_text = SchemaText::new(schema_type, &case.old);
        let new_text = SchemaText::new(schema_type, &case.new);
        let Ok(old) = engine.parse(old_text, Reading::Stored) else { continue };
        let Ok(new) = engine.parse(new_text, Reading::New) else { continue };
        for direction in [Direction::Backward, Direction::Forward] {
            let Ok(diff) = engine.diff(&old, &new, direction) else { continue };
            let breaking: Vec<Finding> = diff.findings.into_iter().filter(Finding::is_breaking).collect();
            reported += breaking.len();
            let places = locate_findings(&breaking, old_text, new_text);
            let lost = breaking.iter().zip(places).filter(|(_, place)| place.is_none());
            missed.extend(lost.map(|(finding, _)| format!("{}: {} {}", case.id, finding.rule(), finding.path())));
        }
    }
    println!("{reported} differences that break, {} of them not found", missed.len());
    assert!(reported > 0, "nothing breaks");
    assert!(missed.is_empty(), "{}", missed.join("\n"));
}
