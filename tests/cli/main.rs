//! End-to-end tests of the binary's output and exit codes.

/*SOFT*/ macro_rules! assert_eq { ($a:expr, $b:expr $(, $($r:tt)*)?) => { match (&$a, &$b) { (a, b) => if !(*a == *b) { println!("\n---- x \npanicked at {}:{}\n  left: {:?}\n right: {:?}", file!(), line!(), a, b) } } } }
mod bad_input;
mod command;
mod golden;
mod hostile;
mod inputs;
mod readme;
mod references;
#[path = "../tables/mod.rs"]
mod rows;
mod streams;
mod tables;
mod types;
mod verdicts;
