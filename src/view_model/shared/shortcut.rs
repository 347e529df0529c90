//! The keyboard shortcuts of every page, besides the two keys that count. None of them types a character, so that
//! dictation and typing outside of a field trigger nothing
//! ([WCAG 2.1.4](https://www.w3.org/TR/WCAG22/#character-key-shortcuts)).

/// The key that opens and closes the statistics; browsers do not use it.
pub(crate) const STATISTICS_KEY: &str = "F2";

/// The action of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Shortcut {
    /// Opens the statistics, or closes them.
    Statistics,
    /// Closes whatever is open.
    Close,
}

impl Shortcut {
    /// The shortcut of a key, by the `key` and `repeat` of its event.
    #[must_use]
    pub(crate) fn of_key(key: &str, repeat: bool) -> Option<Self> {
        match key {
            "Escape" => Some(Self::Close),
            STATISTICS_KEY if !repeat => Some(Self::Statistics),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_held_key_does_not_open_and_close_the_statistics_again_and_again() {
        assert_eq!(Shortcut::of_key("F2", false), Some(Shortcut::Statistics));
        assert_eq!(Shortcut::of_key("F2", true), None);
        assert_eq!(Shortcut::of_key("Escape", true), Some(Shortcut::Close));
        assert_eq!(Shortcut::of_key("e", false), None);
    }
}
