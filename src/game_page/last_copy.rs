//! The confirmation of a button that copies a text.

use crate::browser::clipboard::Copied;
use crate::text::{self, Words};

/// The outcome of a button's last copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct LastCopy {
    pub(super) outcome: Copied,
    /// The number of copies so far, including this one.
    pub(super) count: u64,
}

impl LastCopy {
    /// The confirmation, which is `success` if the text is in the clipboard. From the second copy on it has the count,
    /// because neither the eye nor a screen reader notices a text that stays the same.
    pub(super) fn notice(self, words: &Words, success: &str) -> String {
        let notice = match self.outcome {
            Copied::Yes => success,
            Copied::OnlySelected => words.selected(),
        };
        if self.count == 1 {
            return notice.into();
        }
        text::fill_in("{0} ({1})", &[notice], &[self.count])
    }
}
