//! Runs the tutorial's commands in the sandbox, and compares their output with the page.
//!
//! Each `sh` block runs in a new shell. A `text` block directly after it is its output; without one, it must print nothing.

use std::fs;
use std::time::Instant;

use regex::Regex;

use super::documented::{self, HOW_TO_UPDATE};
use super::sandbox::Sandbox;
use super::screen::Screen;
use super::shell::Failure;

const FILE: &str = "docs/tutorial/README.md";

/// Marks a block that does not run inside the sandbox, such as `make sandbox` itself.
const SKIP: &str = "<!-- not run by the test -->\n";

/// A block of commands, and its output if it has any.
const BLOCK: &str = r"(?ms)^```sh\n(?<script>.*?)^```\n(?:\n```text\n(?<output>.*?)^```\n)?";

/// Fails at the first block that fails or prints something else. With UPDATE_README set, it rewrites the output instead.
pub async fn check(sandbox: &Sandbox, screen: &Screen) -> Result<(), Failure> {
    let start = Instant::now();
    let path = documented::path(FILE);
    let page = fs::read_to_string(&path)?;
    let pattern = Regex::new(BLOCK).expect("a valid pattern");
    let blocks: Vec<_> =
        pattern.captures_iter(&page).filter(|block| !page[..block.get_match().start()].ends_with(SKIP)).collect();
    if blocks.is_empty() {
        return Err(Failure::new(format!("{FILE} has no `sh` block to run")));
    }

    let mut updates = Vec::new();
    for block in &blocks {
        let (range, script) = (block.get_match().range(), &block["script"]);
        let location = format!("{FILE}:{}", page[..range.start].lines().count() + 1);
        let result = sandbox.run(script).await;
        let actual: String = result.stdout.lines().map(|line| format!("{}\n", line.trim_end())).collect();
        if result.code != 0 {
            return Err(Failure::new(format!("{location}: a command exited with {}:\n{actual}", result.code)));
        }
        let expected = block.name("output").map_or("", |output| output.as_str());
        if documented::matches(expected, &actual) {
            continue;
        }
        if !documented::should_update() {
            let difference = format!("the page shows:\n{expected}\nthe commands printed:\n{actual}");
            return Err(Failure::new(format!("{location}: the output differs; {HOW_TO_UPDATE}\n\n{difference}")));
        }
        updates.push((range, markdown(script, &actual)));
    }
    if !updates.is_empty() {
        let mut updated = page.clone();
        // From the end, so that the earlier ranges stay valid.
        updates.into_iter().rev().for_each(|(range, text)| updated.replace_range(range, &text));
        fs::write(path, updated)?;
    }
    let seconds = start.elapsed().as_secs_f64();
    screen.title(&format!("The tutorial's {} blocks of commands passed in {seconds:.0} s", blocks.len()));
    Ok(())
}

fn markdown(script: &str, output: &str) -> String {
    let commands = format!("```sh\n{script}```\n");
    if output.is_empty() { commands } else { format!("{commands}\n```text\n{output}```\n") }
}
