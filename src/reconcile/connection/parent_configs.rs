//! Lets reconciles share one read of the config that their subjects inherit.
//!
//! A reconcile that needs the current settings uses only a read that began after the reconcile itself.

use std::collections::HashMap;

use tokio::sync::Mutex;
use tokio::time::Instant;

use crate::reconcile::Result;
use crate::registry::settings::Settings;

/// The last read of each context's config. The key None stands for the global config.
#[derive(Default)]
pub struct ParentConfigs(Mutex<HashMap<Option<String>, Read>>);

struct Read {
    began: Instant,
    /// The config is None if the account may not read it.
    result: Result<Option<Settings>>,
}

impl ParentConfigs {
    /// Returns the result of the last read if it began after `since`, and otherwise awaits `read`. With `since: None`,
    /// a successful read of any age is reused.
    pub async fn get(
        &self,
        context: Option<&str>,
        since: Option<Instant>,
        read: impl Future<Output = Result<Option<Settings>>>,
    ) -> Result<Option<Settings>> {
        let asked = Instant::now();
        let key = context.map(str::to_owned);
        // The lock is held during the read, so that other callers wait for its result.
        let mut reads = self.0.lock().await;
        if let Some(last) = reads.get(&key) {
            let is_recent = match last.result {
                Ok(_) => since.is_none_or(|since| last.began > since),
                // A failure is shared only with those who had asked before that read began. Others try again.
                Err(_) => last.began > asked,
            };
            if is_recent {
                return last.result.clone();
            }
        }
        let began = Instant::now();
        let result = read.await;
        reads.insert(key, Read { began, result: result.clone() });
        result
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::api::Level;
    use crate::reconcile::settings::only_level;

    #[tokio::test(start_paused = true)]
    async fn read_is_shared_only_with_reconciles_that_began_before_it() {
        let configs = ParentConfigs::default();
        let config = |level| Ok(Some(only_level(level)));
        let early = Some(Instant::now());
        tokio::time::advance(Duration::from_millis(1)).await;
        configs.get(None, early, async { config(Level::None) }).await.unwrap();

        let changed = async || config(Level::Full);
        assert_eq!(configs.get(None, early, changed()).await, config(Level::None));
        assert_eq!(configs.get(Some("eu"), early, changed()).await, config(Level::Full));
        assert_eq!(configs.get(None, Some(Instant::now()), changed()).await, config(Level::Full));
    }
}
