//! Counts how often each text is parsed, so that tests can bound that without a clock.

#[cfg(test)]
thread_local! {
    /// None unless a test is counting.
    static COUNTS: std::cell::RefCell<Option<Counts>> = const { std::cell::RefCell::new(None) };
}

#[cfg(test)]
pub type Counts = std::collections::HashMap<String, usize>;

/// Does nothing outside tests.
#[cfg_attr(not(test), expect(unused_variables))]
pub fn count(text: &str) {
    #[cfg(test)]
    COUNTS.with_borrow_mut(|counts| {
        if let Some(counts) = counts {
            *counts.entry(text.to_owned()).or_default() += 1;
        }
    });
}

/// The result of `run`, and how often it parses each text on this thread.
#[cfg(test)]
pub fn of<T>(run: impl FnOnce() -> T) -> (T, Counts) {
    COUNTS.set(Some(Counts::new()));
    let result = run();
    (result, COUNTS.take().unwrap_or_default())
}
