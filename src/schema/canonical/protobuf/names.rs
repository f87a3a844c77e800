//! Finds the full name of a Protobuf type or extension, among the declarations of a file and of its references.

use std::collections::HashSet;

use super::statements::{Statement, parse};
use super::tokens;
use crate::schema::protobuf::{Scalar, is_well_known};

/// The limit on a scope's length, because every type name in the scope repeats it.
const MAX_SCOPE_BYTES: usize = 512;
const MAX_SCOPE_DEPTH: usize = 32;

/// The names that one file declares. Each is stored in full, with a leading dot.
#[derive(Default)]
pub(crate) struct DeclaredNames {
    types: HashSet<String>,
    extensions: HashSet<String>,
}

impl DeclaredNames {
    /// A text that does not parse declares none.
    pub(crate) fn of_text(text: &str) -> DeclaredNames {
        let mut names = DeclaredNames::default();
        if let Ok(tokens) = tokens(text)
            && let Some(file) = parse(&tokens)
        {
            names.declare(&package_scope(&file), &file);
        }
        names
    }

    fn declare(&mut self, scope: &str, statements: &[Statement]) -> Option<()> {
        if scope.len() > MAX_SCOPE_BYTES || enclosing(scope).count() > MAX_SCOPE_DEPTH {
            return None;
        }
        for statement in statements {
            match (&statement.head[..], &statement.body) {
                (["message" | "enum", name] | [_, "group", name, ..], Some(body)) => {
                    self.declare(&format!("{scope}.{name}"), body)?;
                    self.types.insert(format!("{scope}.{name}"));
                }
                (["extend", _], Some(fields)) => {
                    let names = fields.iter().filter_map(|field| field.head.split(|it| *it == "=").next()?.last());
                    self.extensions.extend(names.map(|name| format!("{scope}.{name}")));
                }
                _ => {}
            }
        }
        Some(())
    }
}

/// The names that a file can use.
pub(super) struct Names<'a> {
    /// The file's package as a scope: empty, or with a leading dot.
    root: String,
    own: DeclaredNames,
    imported: &'a [&'a DeclaredNames],
    /// Whether nothing is known about the file's references.
    must_guess: bool,
}

impl<'a> Names<'a> {
    /// Returns `None` if the file nests too deeply.
    pub fn of(file: &[Statement], imported: Option<&'a [&'a DeclaredNames]>) -> Option<Names<'a>> {
        let root = package_scope(file);
        let must_guess = imported.is_none();
        let mut own = DeclaredNames::default();
        own.declare(&root, file)?;
        if must_guess {
            own.types.extend(enclosing(&root).map(str::to_owned));
        }
        Some(Names { root, own, imported: imported.unwrap_or_default(), must_guess })
    }

    fn files(&self) -> impl Iterator<Item = &DeclaredNames> {
        [&self.own].into_iter().chain(self.imported.iter().copied())
    }

    pub fn root(&self) -> &str {
        &self.root
    }

    /// The full name of a type that is used in `scope`. A name that nothing declares is guessed, or left as written.
    pub fn qualified(&self, scope: &str, name: &str) -> String {
        if name.is_empty() || name.starts_with('.') || Scalar::named(name).is_some() {
            return name.to_owned();
        }
        if self.must_guess {
            return self.guessed(scope, name);
        }
        let is_declared =
            |full: &String| self.files().any(|file| file.types.contains(full)) || is_well_known(&full[1..]);
        enclosing(scope).map(|outer| format!("{outer}.{name}")).find(is_declared).unwrap_or_else(|| name.to_owned())
    }

    /// Assumes that an unknown `Name` is in this package, and `a.Name` in package `a`.
    fn guessed(&self, scope: &str, name: &str) -> String {
        let first = name.split('.').next().unwrap_or_default();
        let has_package = first != name && first.starts_with(char::is_lowercase);
        let found = enclosing(scope).find(|outer| self.own.types.contains(&format!("{outer}.{first}")));
        format!("{}.{name}", found.unwrap_or(if has_package { "" } else { &self.root }))
    }

    /// Normalizes an option's name, such as `(extension).field`. Extensions get their full name, except in the file's
    /// own package.
    pub fn option(&self, written: &str) -> String {
        let extension = written.strip_prefix('(').and_then(|rest| rest.split_once(')')).filter(|_| !self.must_guess);
        let resolved = extension.and_then(|(name, rest)| {
            let mut candidates = enclosing(&self.root).map(|outer| format!("{outer}.{name}"));
            Some(format!(
                "({}){rest}",
                candidates.find(|full| self.files().any(|file| file.extensions.contains(full)))?
            ))
        });
        let package = self.root.strip_prefix('.').unwrap_or_default();
        resolved.as_deref().unwrap_or(written).replace("(.", "(").replace(&format!("({package}."), "(")
    }
}

fn package_scope(file: &[Statement]) -> String {
    let package = file.iter().find_map(|it| it.head.strip_prefix(&["package"])?.first().copied());
    package.map(|package| format!(".{package}")).unwrap_or_default()
}

/// The scopes to search, innermost first: `.a.b`, `.a` and the empty scope.
fn enclosing(scope: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(Some(scope), |scope| Some(scope.rsplit_once('.')?.0))
}
