//! `compare --batch`: JSON lines in and out, in order. A malformed line gets the verdict `unsupported` with a reason.

use std::io::{self, BufRead, BufReader, BufWriter, Write};

use super::pair;
use crate::compat::model::profile::Profile;

/// Room for two schemas of the maximum size.
const MAX_LINE: usize = 16 << 20;

const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";

/// Answers every line of standard input.
pub fn run(profile: &Profile) -> io::Result<()> {
    let mut input = BufReader::new(io::stdin().lock());
    let mut output = BufWriter::new(io::stdout().lock());
    let mut line = Vec::new();
    while read_line(&mut input, &mut line)? {
        let line = line.strip_prefix(BYTE_ORDER_MARK).unwrap_or(&line);
        let answer = if line.len() > MAX_LINE {
            pair::malformed_line_output(None, format!("the line is longer than {MAX_LINE} bytes"))
        } else {
            pair::compare_input_line(line, profile)
        };
        serde_json::to_writer(&mut output, &answer)?;
        output.write_all(b"\n")?;
        // Flush when the input is drained, so that an interactive caller gets its answer.
        if !input.buffer().contains(&b'\n') {
            output.flush()?;
        }
    }
    output.flush()
}

/// Reads the next non-blank line without its newline. Skips the excess of an overlong line.
fn read_line(input: &mut impl BufRead, line: &mut Vec<u8>) -> io::Result<bool> {
    loop {
        line.clear();
        let read = io::Read::take(&mut *input, MAX_LINE as u64 + 2).read_until(b'\n', line)?;
        if read == 0 {
            return Ok(false);
        }
        if line.len() > MAX_LINE && !line.ends_with(b"\n") {
            input.skip_until(b'\n')?;
        }
        if line.ends_with(b"\n") {
            line.pop();
        }
        if !line.trim_ascii().is_empty() {
            return Ok(true);
        }
    }
}
