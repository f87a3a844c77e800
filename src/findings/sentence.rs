//! Words for a person, which code can build but not read.

use std::cell::RefCell;
use std::fmt;
use std::ops::{Add, AddAssign};

use super::remedy::Remedy;
use super::term::{Field, Term};

/// A message, or a part of one. Its words are only known once it is rendered for a reader.
///
/// It can be neither compared nor searched:
///
/// ```compile_fail,E0369
/// # use schema_registrar::findings::Sentence;
/// Sentence::from("a") == Sentence::from("a");
/// ```
///
/// ```compile_fail,E0599
/// # use schema_registrar::findings::Sentence;
/// Sentence::from("a").to_string();
/// ```
#[derive(Clone, Debug, Default)]
pub struct Sentence {
    pub(super) parts: Vec<Part>,
}

#[derive(Clone, Debug)]
pub(super) enum Part {
    Words(String),
    Term(Term),
    Remedy(Box<Remedy>),
    Fitted(Box<Fitted>),
}

/// `start` in one line, cut so that `end` fits within `limit` bytes, but to no fewer than `least`.
#[derive(Clone, Debug)]
pub(super) struct Fitted {
    pub start: Sentence,
    pub end: Sentence,
    pub limit: usize,
    pub least: usize,
}

impl Sentence {
    /// Joins sentences with a separator.
    pub fn join(all: impl IntoIterator<Item = impl Phrase>, separator: &str) -> Sentence {
        let mut all = all.into_iter().map(|one| one.to_sentence());
        let first = all.next().unwrap_or_default();
        all.fold(first, |joined, next| joined + separator + next)
    }

    /// The same in one line of at most `limit` bytes.
    pub fn shortened(self, limit: usize) -> Sentence {
        self.cut_before(Sentence::default(), limit, 0)
    }

    /// Appends `end`, which is never cut. This sentence is cut to fit both into `limit` bytes, but keeps `least`.
    pub fn cut_before(self, end: Sentence, limit: usize, least: usize) -> Sentence {
        Sentence { parts: vec![Part::Fitted(Box::new(Fitted { start: self, end, limit, least }))] }
    }

    /// Whether nothing was put into it.
    pub fn is_empty(&self) -> bool {
        self.parts.is_empty()
    }

    /// About how many bytes it takes, for limits on memory.
    pub fn size(&self) -> usize {
        let size = |part: &Part| match part {
            Part::Words(words) => words.len(),
            Part::Term(_) => size_of::<Term>(),
            Part::Remedy(remedy) => remedy.size(),
            Part::Fitted(fitted) => fitted.start.size() + fitted.end.size(),
        };
        self.parts.iter().map(size).sum()
    }

    /// Whether it has a remedy that passes the test.
    pub fn advises(&self, is_wanted: &impl Fn(&Remedy) -> bool) -> bool {
        self.parts.iter().any(|part| match part {
            Part::Remedy(remedy) => is_wanted(remedy),
            Part::Fitted(fitted) => fitted.start.advises(is_wanted) || fitted.end.advises(is_wanted),
            Part::Words(_) | Part::Term(_) => false,
        })
    }

    fn push_words(&mut self, words: &str) {
        match self.parts.last_mut() {
            _ if words.is_empty() => {}
            Some(Part::Words(last)) => last.push_str(words),
            _ => self.parts.push(Part::Words(words.to_owned())),
        }
    }
}

/// What can stand in a sentence.
pub trait Phrase {
    /// A sentence that has only this.
    fn to_sentence(&self) -> Sentence;
}

impl<T: fmt::Display + ?Sized> Phrase for T {
    fn to_sentence(&self) -> Sentence {
        self.to_string().into()
    }
}

/// Implements [`Phrase`] for a type without `Display`, and for references to it.
macro_rules! phrases {
    ($($kind:ty => |$value:ident| $parts:expr;)+) => {$(
        impl Phrase for $kind {
            fn to_sentence(&self) -> Sentence {
                let $value = self;
                Sentence { parts: $parts }
            }
        }

        impl Phrase for &$kind {
            fn to_sentence(&self) -> Sentence {
                (**self).to_sentence()
            }
        }
    )+};
}

phrases! {
    Sentence => |sentence| sentence.parts.clone();
    Term => |term| vec![Part::Term(term.clone())];
    Field => |field| vec![Part::Term(Term::Field(*field))];
    Remedy => |remedy| vec![Part::Remedy(Box::new(remedy.clone()))];
}

impl From<String> for Sentence {
    fn from(words: String) -> Sentence {
        Sentence { parts: if words.is_empty() { Vec::new() } else { vec![Part::Words(words)] } }
    }
}

impl From<&str> for Sentence {
    fn from(words: &str) -> Sentence {
        words.to_owned().into()
    }
}

impl<T: Phrase> AddAssign<T> for Sentence {
    fn add_assign(&mut self, phrase: T) {
        self.parts.extend(phrase.to_sentence().parts);
    }
}

impl<T: Phrase> Add<T> for Sentence {
    type Output = Sentence;

    fn add(mut self, phrase: T) -> Sentence {
        self += phrase;
        self
    }
}

/// Like `format!`, for a [`Sentence`]. An argument may be any [`Phrase`].
///
/// The text can only capture what has `Display`. Name any other variable after it: `sentence!("{cause}; go on", cause)`.
/// A width or a precision applies only to what the text captures.
macro_rules! sentence {
    ($format:literal $(, $($arguments:tt)*)?) => {
        $crate::findings::sentence!(@ $format [] [] $($($arguments)*)?)
    };
    (@ $format:literal [$($unnamed:expr,)*] [$($name:ident = $value:expr,)*]) => {{
        let builder = $crate::findings::Builder::default();
        builder.write(format_args!($format $(, builder.slot(&$unnamed))* $(, $name = builder.slot(&$value))*));
        builder.finish()
    }};
    (@ $format:literal $unnamed:tt [$($named:tt)*] $name:ident = $value:expr $(, $($rest:tt)*)?) => {
        $crate::findings::sentence!(@ $format $unnamed [$($named)* $name = $value,] $($($rest)*)?)
    };
    (@ $format:literal $unnamed:tt [$($named:tt)*] $name:ident $(, $($rest:tt)*)?) => {
        $crate::findings::sentence!(@ $format $unnamed [$($named)* $name = $name,] $($($rest)*)?)
    };
    (@ $format:literal [$($unnamed:tt)*] $named:tt $value:expr $(, $($rest:tt)*)?) => {
        $crate::findings::sentence!(@ $format [$($unnamed)* $value,] $named $($($rest)*)?)
    };
}
pub(crate) use sentence;

/// Collects the text and the arguments of `sentence!`, in the order in which the formatter reaches them.
#[doc(hidden)]
#[derive(Default)]
pub struct Builder(RefCell<Sentence>);

#[doc(hidden)]
impl Builder {
    pub fn slot<'a>(&'a self, phrase: &'a (impl Phrase + ?Sized)) -> impl fmt::Display + 'a {
        fmt::from_fn(move |_| {
            let parts = phrase.to_sentence().parts;
            self.0.borrow_mut().parts.extend(parts);
            Ok(())
        })
    }

    pub fn write(mut self: &Self, text: fmt::Arguments<'_>) {
        // Neither this writer nor a slot can fail.
        _ = fmt::write(&mut self, text);
    }

    pub fn finish(self) -> Sentence {
        self.0.into_inner()
    }
}

impl fmt::Write for &Builder {
    fn write_str(&mut self, words: &str) -> fmt::Result {
        self.0.borrow_mut().push_words(words);
        Ok(())
    }
}
