//! Runs deeply recursive work on a thread with a large stack.

/// Only the pages that are used take memory.
const STACK_BYTES: usize = 64 << 20;

/// Returns none if the thread cannot be started. A panic propagates to the caller.
pub fn on_large_stack<T: Send>(work: impl FnOnce() -> T + Send) -> Option<T> {
    let thread = std::thread::Builder::new().stack_size(STACK_BYTES);
    let joined = std::thread::scope(|scope| Some(thread.spawn_scoped(scope, work).ok()?.join()))?;
    Some(joined.unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
}
