//! The facts that a command has gathered are all that its verdicts need.

use std::rc::Rc;

use rstest::rstest;
use test_support::fake::{Fake, Flavour};

use super::parse_count_tests::{Format, Repository};
use crate::cli::output::render::{self, render_report};
use crate::gate::decide::unit::decide;
use crate::gate::facts::unit::Command;
use crate::gate::gather::sources::Sources;
use crate::gate::gather::unit;
use crate::gate::input::read::read_input;
use crate::gate::input::revisions::Checkout;
use crate::gate::report::Report;

#[rstest]
fn verdicts_stay_the_same_once_the_repository_and_the_registry_are_gone(#[values(false, true)] is_live: bool) {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let registry = runtime.block_on(Fake::start(Flavour::Confluent));
    let connection = format!("--registry {} --timeout 120", registry.url());
    let repository = Repository::new(Format::Protobuf, "compatibility: FULL_TRANSITIVE", 3);
    repository.run("apply", &connection);
    let text = r#"syntax = "proto3"; import "money.proto"; message Order { Money m = 1; string f0 = 2; }"#;
    repository.write("Order-value.proto", text);

    let arguments =
        repository.arguments("check", &format!("--against-git HEAD {}", if is_live { &connection } else { "" }));
    let (options, connect) = (arguments.options(Command::Check), arguments.connection.for_dry_runs(Default::default()));
    let checkout = Checkout::open(&options).unwrap();
    let input = read_input(&options, Rc::default(), &checkout).unwrap();
    let sources = Sources { options: &options, connect: &connect, disk: &checkout.files, input: &input };
    // Two sets, so that the first decision cannot leave anything behind for the second.
    let [first, second] = [(); 2].map(|()| unit::facts(&sources, &input.units[0]).unwrap());
    let json = |facts| {
        render_report(&Report::of(vec![decide(facts)], Vec::new(), Default::default(), true), render::Format::Json)
            .unwrap()
    };

    let with_sources = json(&first);
    drop((repository, registry, runtime));

    assert!(with_sources.contains("FIELD_SCALAR_KIND_CHANGED"), "{with_sources}");
    assert_eq!(json(&second), with_sources);
}
