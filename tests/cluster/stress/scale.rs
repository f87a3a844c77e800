//! Many resources at once.

use crate::behaviour::commands::export_and_adopt;
use crate::behaviour::references::node;
use crate::fixture::stage::Stage;

#[tokio::test]
async fn a_graph_of_200_schemas_converges_in_random_order() {
    let stage = Stage::new("refs-graph").await;
    let mut random = fastrand::Rng::with_seed(1);
    let names: Vec<String> = (0..200).map(|at| format!("n{at}")).collect();
    let layers: Vec<_> = names.chunks(40).collect();
    let mut all = Vec::new();
    for (at, name) in names.iter().enumerate() {
        let below = (at / 40).checked_sub(1).map_or(&[][..], |depth| layers[depth]);
        all.push(node(&stage, name, &random.choose_multiple(below.iter().map(String::as_str), 2), 0, "Always"));
    }
    random.shuffle(&mut all);
    stage.apply_all(&all).await;
    for name in &names {
        stage.until_version(name, 1).await;
        assert_eq!(stage.registry.versions(&stage.subject(name)).await, [1]);
    }
    stage.end().await;
}

#[tokio::test]
#[ignore = "make test-long"]
async fn two_thousand_subjects_are_exported_and_adopted() {
    export_and_adopt(2000).await;
}
