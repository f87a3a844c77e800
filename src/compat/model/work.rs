//! Adds up the work that the engine charges to its limits, so that tests can bound it without a clock.

#[cfg(test)]
thread_local! {
    static CHARGED: std::cell::Cell<usize> = const { std::cell::Cell::new(0) };
}

/// Does nothing outside tests.
#[cfg_attr(not(test), expect(unused_variables))]
pub fn count(units: usize) {
    #[cfg(test)]
    CHARGED.set(CHARGED.get().saturating_add(units));
}

/// The result of `run`, and the work that it charges on this thread.
#[cfg(test)]
pub fn of<T>(run: impl FnOnce() -> T) -> (T, usize) {
    CHARGED.set(0);
    let result = run();
    (result, CHARGED.get())
}
