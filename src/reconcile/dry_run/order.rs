//! Orders Schemas so that each is reconciled after those that it references, and so only once.

use std::collections::HashMap;

use crate::api::Schema;
use crate::reconcile::schema::observe::referents::dependencies;
use crate::reconcile::{Env, key_of};

/// Splits `items` into layers, each of which references only earlier ones, unless it is the last and has a cycle.
pub fn in_layers<T>(items: Vec<T>, schema_of: impl Fn(&T) -> &Schema, env: &Env) -> Vec<Vec<T>> {
    let schemas: Vec<_> = items.iter().map(schema_of).collect();
    let positions: HashMap<_, _> = schemas.iter().enumerate().map(|(at, schema)| (key_of(*schema), at)).collect();
    let targets_of = |schema: &&Schema| {
        let key = key_of(*schema);
        dependencies(schema, env).iter().filter_map(|name| positions.get(&key.sibling(name)).copied()).collect()
    };
    let layers = layers(&schemas.iter().map(targets_of).collect::<Vec<_>>());

    let mut items: Vec<_> = items.into_iter().map(Some).collect();
    layers.iter().map(|layer| layer.iter().filter_map(|at| items[*at].take()).collect()).collect()
}

/// `targets` has, for each position, the positions that it references.
fn layers(targets: &[Vec<usize>]) -> Vec<Vec<usize>> {
    let mut is_placed = vec![false; targets.len()];
    let mut rest: Vec<_> = (0..targets.len()).collect();
    let mut layers = Vec::new();
    while !rest.is_empty() {
        let mut layer: Vec<_> =
            rest.extract_if(.., |at| targets[*at].iter().all(|target| is_placed[*target])).collect();
        if layer.is_empty() {
            layer = std::mem::take(&mut rest);
        }
        for at in &layer {
            is_placed[*at] = true;
        }
        layers.push(layer);
    }
    layers
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    #[rstest]
    #[case::no_references(&[&[][..], &[]], &[&[0, 1][..]])]
    #[case::chain(&[&[1][..], &[2], &[]], &[&[2][..], &[1], &[0]])]
    #[case::longest_path_counts(&[&[1, 2][..], &[2], &[]], &[&[2][..], &[1], &[0]])]
    #[case::cycle_and_its_user_come_last(&[&[1][..], &[0], &[], &[0]], &[&[2][..], &[0, 1, 3]])]
    fn layer_references_only_earlier_ones(#[case] targets: &[&[usize]], #[case] expected: &[&[usize]]) {
        let targets: Vec<_> = targets.iter().map(|own| own.to_vec()).collect();
        assert_eq!(super::layers(&targets), expected);
    }
}
