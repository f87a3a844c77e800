//! Each write of a restore in turn fails, lands late or is followed by SIGKILL, and a second run ends in the same state.

use std::collections::BTreeMap;

use futures::{StreamExt, stream};
use serde_json::json;
use test_support::fake::{Answer, Deployment, Fake, Fault, Flavour, Logged, Store};
use test_support::harness::Process;
use test_support::harness::workspace::Workspace;

use crate::backup::spares::{backup_of_lost_ids, take_the_numbers};
use crate::backup::support::*;
use crate::fixture::plain::{Plain, encoded};

#[derive(Clone, Copy, Debug)]
enum Interruption {
    Fails,
    LandsLate,
    Sigkill,
}

struct Scenario {
    workspace: Workspace,
    flavour: Flavour,
    before: Store,
    flags: &'static str,
}

impl Scenario {
    async fn target(&self) -> (Fake, String) {
        let fake = Fake::start(self.flavour).await;
        fake.restore(self.before.clone());
        let line = restore(&fake.url(), self.flags);
        (fake, line)
    }

    /// Interrupts the write that has `earlier` predecessors on its route, and runs the restore again.
    async fn interrupt(&self, route: &str, earlier: usize, how: Interruption) -> Fake {
        let (fake, line) = self.target().await;
        fake.fail(route, earlier, Fault::Delay(Default::default()));
        match how {
            Interruption::Sigkill => {
                fake.fail(route, 1, Fault::DoneNeverAnswer);
                let mut process =
                    Process::start("restore", self.workspace.command(&line), &self.workspace.0.join("killed.log"));
                fake.until_count(route, earlier + 1).await;
                process.kill();
            }
            Interruption::Fails | Interruption::LandsLate => {
                fake.fail(route, 1, Fault::Reply(Answer::error(500, 50002, "timed out")));
                self.workspace.expect(&line, 2, "the restore is not finished").await;
            }
        }
        let failed = fake.log().into_iter().filter(|logged| logged.route == route).nth(earlier).expect("it was sent");
        let is_late = matches!(how, Interruption::LandsLate);
        // A late write lands after the second run has read the versions, and before it has read the settings.
        let reads = fake.count("GET /mode/{}");
        fake.fail("GET /mode/{}", usize::from(is_late), Fault::Hold);
        let land = async {
            if is_late {
                fake.until_count("GET /mode/{}", reads + 1).await;
                replay(&fake, &failed);
                fake.release();
            }
        };
        tokio::join!(self.workspace.expect(&line, 0, ""), land);
        fake
    }

    async fn run(&self) {
        let (baseline, line) = self.target().await;
        self.workspace.expect(&line, 0, "Restored").await;
        let mut routes = BTreeMap::<_, usize>::new();
        for logged in baseline.log().into_iter().filter(|logged| logged.request.is_write()) {
            *routes.entry(logged.route).or_default() += 1;
        }
        assert!(routes.len() >= 3, "{routes:?}");
        let expected = state(&baseline).await;
        let writes = routes.iter().flat_map(|(route, count)| (0..*count).map(move |earlier| (route, earlier)));
        let cases = writes.flat_map(|write| {
            [Interruption::Fails, Interruption::LandsLate, Interruption::Sigkill].map(|how| (write, how))
        });
        let check = async |((route, earlier), how): ((&String, usize), Interruption)| {
            let fake = self.interrupt(route, earlier, how).await;
            assert_same(&state(&fake).await, &expected, &format!("{how:?} at {route} after {earlier} others"));
        };
        stream::iter(cases).for_each_concurrent(2, check).await;
    }
}

fn replay(fake: &Fake, Logged { request, .. }: &Logged) {
    let path: String = request.path.iter().map(|segment| format!("/{}", encoded(segment))).collect();
    let query: Vec<_> = request.query.iter().map(|(name, value)| format!("{name}={value}")).collect();
    fake.behind(&request.method, &format!("{path}?{}", query.join("&")), request.json().unwrap_or_default());
}

/// What clients see, and also the placeholders and the modes that no list shows.
async fn state(fake: &Fake) -> BTreeMap<String, serde_json::Value> {
    let (mut all, store) = (dump(&Plain::new(&fake.url())).await, fake.backup());
    let versions: Vec<_> =
        store.everything().map(|(subject, entry)| (subject, entry.version, entry.id, entry.deleted)).collect();
    all.insert("store".to_owned(), json!({"versions": versions, "modes": store.modes, "next": store.next_id}));
    all
}

#[rstest::rstest]
#[case::confluent(Flavour::Confluent, [8, 3, 1])]
#[case::karapace(Flavour::Karapace, [6, 2, 4])]
#[ignore = "too slow for CI; make test-long runs it"]
#[case::redpanda(Flavour::Redpanda, [26, 2, 0])]
#[tokio::test]
async fn into_an_empty_registry(#[case] flavour: Flavour, #[case] release: [u32; 3]) {
    let ((_fake, source), target) = (started(Flavour::Confluent).await, Fake::start(flavour).await);
    match flavour {
        Flavour::Confluent => _ = fill_confluent(&source).await,
        _ => fill_portable(&source).await,
    }
    target.deploy(Deployment::of_release(release));
    let workspace = back_up(source.url()).await;
    Scenario { workspace, flavour, before: target.backup(), flags: "--apply --accept-loss" }.run().await;
}

#[rstest::rstest]
#[case::whole("--apply")]
#[case::part("--apply --subject users")]
#[tokio::test]
async fn into_an_older_copy_with_modes_of_its_own(#[case] flags: &'static str) {
    let (fake, registry) = started(Flavour::Confluent).await;
    add(&registry, "users", "User", "mail:string").await;
    let mut before = fake.backup();
    before
        .modes
        .extend([("", "READONLY"), ("users", "READONLY")].map(|(scope, mode)| (scope.to_owned(), mode.to_owned())));
    for (version, fields) in [(1, "mail:string age:int=0"), (2, "mail:string name:int=0")] {
        add(&registry, "users", "User", fields).await;
        soft_delete(&registry, "users", version).await;
    }
    registry.set_level("users", "FULL").await;
    let workspace = back_up(registry.url()).await;
    Scenario { workspace, flavour: Flavour::Confluent, before, flags }.run().await;
}

#[rstest::rstest]
#[case::whole("--apply")]
#[case::part("--apply --id 7002")]
#[tokio::test]
async fn into_a_registry_whose_version_numbers_are_taken(#[case] flags: &'static str) {
    let (fake, target) = started(Flavour::Confluent).await;
    take_the_numbers(&target).await;
    let workspace = backup_of_lost_ids().await;
    Scenario { workspace, flavour: Flavour::Confluent, before: fake.backup(), flags }.run().await;
}
