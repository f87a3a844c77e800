//! Shows the progress of long work.

/// A progress bar on standard error. Hidden unless that is a terminal.
pub fn progress_bar(steps: usize) -> indicatif::ProgressBar {
    indicatif::ProgressBar::new(steps as u64).with_finish(indicatif::ProgressFinish::AndClear)
}
