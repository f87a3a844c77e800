//! Splits Protobuf tokens into a tree of statements. Unlike the engine's parser, it keeps options and services.

use super::next_token;
use crate::schema::protobuf::scanner::Scanner;

/// The tokens up to `;` or `{`, and the statements in the block.
pub struct Statement<'a> {
    pub head: Vec<&'a str>,
    pub body: Option<Vec<Statement<'a>>>,
}

/// Parses tokens into statements, or returns `None` if they are malformed. The caller has already checked their depth.
pub fn parse(text: &str) -> Option<Vec<Statement<'_>>> {
    block(&mut Scanner::new(text), None)
}

fn block<'a>(scanner: &mut Scanner<'a>, end: Option<&str>) -> Option<Vec<Statement<'a>>> {
    let (mut statements, mut head, mut brackets) = (Vec::new(), Vec::new(), 0_usize);
    loop {
        let token = next_token(scanner).ok()?;
        if head.is_empty() && token == end {
            return Some(statements);
        }
        match token? {
            ";" if head.is_empty() => {}
            ";" if brackets == 0 => statements.push(Statement { head: std::mem::take(&mut head), body: None }),
            "{" if brackets == 0 && *head.first()? != "option" => {
                statements.push(Statement { head: std::mem::take(&mut head), body: Some(block(scanner, Some("}"))?) });
            }
            token => {
                brackets = (brackets + usize::from(matches!(token, "{" | "[")))
                    .checked_sub(usize::from(matches!(token, "}" | "]")))?;
                head.push(token);
            }
        }
    }
}
