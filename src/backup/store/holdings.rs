//! The ids that a backup holds, which decide what is pruned, overwritten and restored. Pure.

use std::collections::{BTreeMap, HashMap, HashSet};

use crate::backup::file::{self, FileError};
use crate::registry::archive::model::{context_scope, digest, id_space};

#[derive(Clone, Debug, Default)]
pub struct Holdings {
    /// Digests of each id with its context, and of the schema that it stands for.
    pub ids: HashSet<(u128, u128)>,
    pub highest_ids: BTreeMap<String, i64>,
    pub is_partial: bool,
}

impl Holdings {
    pub fn of(bytes: &[u8]) -> Result<Holdings, FileError> {
        let mut all = Vec::new();
        let (summary, _) = file::scan(bytes, |version| {
            let schema = digest(&(version.schema_type, &version.schema, &version.references));
            all.push((context_scope(&version.subject).to_owned(), version.id, schema));
        })?;
        let held = |(context, id, schema): (String, i64, u128)| {
            (digest(&(id_space(&context, summary.has_contexts), id)), schema)
        };
        let ids = all.into_iter().map(held).collect();
        Ok(Holdings { ids, highest_ids: summary.highest_ids, is_partial: summary.only.is_some() })
    }

    /// The number of ids that `earlier` holds, and that are missing here or stand for another schema.
    pub fn lacks_of(&self, earlier: &Holdings) -> usize {
        earlier.ids.difference(&self.ids).count()
    }

    /// Whether the registry lost data since `earlier`. Permanently deleting a few subjects is not such a loss.
    pub fn shows_loss_since(&self, earlier: &Holdings) -> bool {
        let schemas: HashMap<_, _> = self.ids.iter().copied().collect();
        let is_reissued = earlier.ids.difference(&self.ids).any(|(id, _)| schemas.contains_key(id));
        // A context whose versions were all deleted has no highest id any more.
        let went_back = |(context, id): (&String, &i64)| self.highest_ids.get(context).is_some_and(|now| now < id);
        let has_shrunk = 2 * self.lacks_of(earlier) > earlier.ids.len() && earlier.lacks_of(self) == 0;
        let is_replaced = self.lacks_of(earlier) == earlier.ids.len() && self.ids.len() < earlier.ids.len();
        is_reissued || has_shrunk || is_replaced || earlier.highest_ids.iter().any(went_back)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each letter is a schema, and its position is the id. A dash is a permanently deleted id.
    fn holdings(schemas: &str) -> Holdings {
        let ids = (1..).zip(schemas.bytes()).filter(|(_, schema)| *schema != b'-');
        let highest_ids = BTreeMap::from([(String::new(), schemas.len() as i64)]);
        Holdings { ids: ids.map(|(id, schema)| (id, schema.into())).collect(), highest_ids, is_partial: false }
    }

    #[rstest::rstest]
    #[case::unchanged("abcd", false)]
    #[case::grown("abcde", false)]
    #[case::one_subject_deleted("a-cd", false)]
    #[case::highest_id_deleted("abc-", false)]
    #[case::most_deleted_and_one_added("---de", false)]
    #[case::wiped_with_its_counter_intact("----e", true)]
    #[case::wiped("", true)]
    #[case::storage_rolled_back("abc", true)]
    #[case::wiped_and_refilled("bacde", true)]
    #[case::only_a_few_are_left("---d", true)]
    fn a_loss_is_told_from_a_delete(#[case] later: &str, #[case] is_loss: bool) {
        assert_eq!(holdings(later).shows_loss_since(&holdings("abcd")), is_loss);
    }
}
