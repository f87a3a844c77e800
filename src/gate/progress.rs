//! Shows the progress of long work.

use indicatif::{ProgressBar, ProgressFinish, ProgressStyle};

/// A progress bar on standard error. Hidden unless that is a terminal.
pub fn progress_bar(label: &'static str, steps: usize) -> ProgressBar {
    let style = ProgressStyle::with_template("{prefix} {wide_bar} {pos}/{len}");
    let style = style.unwrap_or_else(|_| ProgressStyle::default_bar());
    ProgressBar::new(steps as u64).with_style(style).with_prefix(label).with_finish(ProgressFinish::AndClear)
}
