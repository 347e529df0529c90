//! The macro that declares strings, and what its expansion needs.

/// An entry that consists of a heading and a sentence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Passage {
    /// The first of its two lines in a catalogue.
    pub heading: &'static str,
    /// The second line.
    pub sentence: &'static str,
}

/// The form of an entry: one line, a list of lines, or a [`Passage`].
pub trait Text<'a> {
    /// Builds the entry from its lines.
    fn of(lines: &'a [&'static str]) -> Self;
}

impl Text<'_> for &'static str {
    #[inline]
    fn of(lines: &[&'static str]) -> Self {
        lines[0]
    }
}

impl<'a> Text<'a> for &'a [&'static str] {
    #[inline]
    fn of(lines: &'a [&'static str]) -> Self {
        lines
    }
}

impl Text<'_> for Passage {
    #[inline]
    fn of(lines: &[&'static str]) -> Self {
        Self { heading: lines[0], sentence: lines[1] }
    }
}

/// Takes the strings from the lines of a catalogue, after this many others.
#[must_use]
pub fn read<const LINES: usize>(catalogue: &'static str, others: usize) -> [&'static str; LINES] {
    let mut lines = catalogue.lines().skip(others);
    let mut text = || Some(lines.next()?.split_once('=')?.1);
    core::array::from_fn(|_| text().unwrap_or_default())
}

/// Declares a type that holds the strings of one language, with a method for each entry. An entry is a string, a list
/// `["…", "…"]`, or a [`Passage`] `{"heading", "sentence"}`.
///
/// The strings are grouped in parts, and a part is read when it is first used. So a program that is downloaded in
/// pieces has in each piece only the English strings that it uses. A part is an array, because a struct with a field
/// for each entry would take 5 kB of code to fill.
#[macro_export]
macro_rules! catalogue {
    ($(#[$about:meta])* $Words:ident $($part:ident { $($(#[$doc:meta])* $name:ident: $text:tt,)* })+) => {
        $(#[$about])*
        #[derive(Debug, PartialEq)]
        pub(crate) struct $Words {
            /// The file with the strings; `None` for English.
            translation: Option<&'static str>,
            $($part: core::cell::OnceCell<[&'static str; $part::LINES]>,)+
        }

        $crate::catalogue!(@begins $($part: $part::LINES,)+);
        $(mod $part {
            $crate::catalogue!(@begins $($name: $crate::catalogue!(@count $text),)*);
            pub(super) const ENGLISH: &str = concat!($($crate::catalogue!(@lines "", $text)),*);
        })+

        impl $Words {
            /// The English strings in the form of a translation.
            #[cfg(test)]
            pub(crate) const CATALOGUE: &str =
                concat!($($($crate::catalogue!(@lines stringify!($name), $text),)*)+);

            pub(crate) fn english() -> Self {
                Self { translation: None, $($part: Default::default(),)+ }
            }

            /// The strings of a translation. `None` if the file has another number of lines, as when it belongs to
            /// another version of the program, or is the page of a network that wants a login.
            pub(crate) fn translated(file: &'static str) -> Option<Self> {
                (file.lines().count() == LINES).then(|| Self { translation: Some(file), ..Self::english() })
            }

            $(
                #[inline(never)]
                fn $part(&self) -> &[&'static str; $part::LINES] {
                    self.$part.get_or_init(|| match self.translation {
                        Some(file) => $crate::read(file, BEGINS.$part),
                        None => $crate::read($part::ENGLISH, 0),
                    })
                }

                $(
                    $(#[$doc])*
                    pub(crate) fn $name(&self) -> $crate::catalogue!(@type $text) {
                        let begin = $part::BEGINS.$name;
                        $crate::Text::of(&self.$part()[begin..begin + $crate::catalogue!(@count $text)])
                    }
                )*
            )+
        }
    };
    // For things with these numbers of lines: the line at which each begins, and the number of all lines.
    (@begins $($name:ident: $count:expr,)*) => {
        pub(crate) struct Begins {
            $(pub(crate) $name: usize,)*
        }

        pub(crate) const LINES: usize = 0 $(+ $count)*;
        pub(crate) const BEGINS: Begins = {
            let mut end = 0;
            Begins { $($name: { end += $count; end - $count },)* }
        };
    };
    (@type [$($text:literal),* $(,)?]) => { &[&'static str] };
    (@type {$heading:literal, $sentence:literal}) => { $crate::Passage };
    (@type $text:literal) => { &'static str };
    (@lines $name:expr, [$($text:literal),* $(,)?]) => { concat!($($name, "=", $text, "\n"),*) };
    (@lines $name:expr, {$($text:literal),*}) => { $crate::catalogue!(@lines $name, [$($text),*]) };
    (@lines $name:expr, $text:literal) => { $crate::catalogue!(@lines $name, [$text]) };
    (@count [$($text:literal),* $(,)?]) => { [$($text),*].len() };
    (@count {$heading:literal, $sentence:literal}) => { 2 };
    (@count $text:literal) => { 1 };
}
