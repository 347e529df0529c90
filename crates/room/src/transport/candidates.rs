//! Records which kinds of ICE candidate the two ends of a peer connection have, so that the log can explain why no
//! direct path has opened. The candidates' addresses are not kept.

use core::fmt;

/// The candidate types of RFC 8839 section 5.1, and how the log names them. Peer-reflexive ones are never signalled.
const KINDS: [(&str, &str); 3] =
    [(" typ host", "local"), (" typ srflx", "STUN"), (" typ relay", "TURN")];

/// The kinds of candidate of both ends.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Candidates {
    pub(super) own: Kinds,
    pub(super) peer: Kinds,
}

impl Candidates {
    /// Whether each end has a candidate. A page has none if the site or its invitation forbids direct paths.
    pub(super) fn are_on_both_ends(self) -> bool {
        !self.own.is_empty() && !self.peer.is_empty()
    }
}

/// For each of the [`KINDS`], whether one end has such a candidate.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Kinds([bool; KINDS.len()]);

impl Kinds {
    fn is_empty(self) -> bool {
        !self.0.contains(&true)
    }

    /// Records the kind of a candidate, or of all candidates in a session description.
    pub(super) fn record(&mut self, sdp: &str) {
        for (is_present, (marker, _)) in self.0.iter_mut().zip(KINDS) {
            *is_present |= sdp.contains(marker);
        }
    }
}

impl fmt::Display for Candidates {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ICE candidates of this page: {}; of the other page: {}", self.own, self.peer)
    }
}

impl fmt::Display for Kinds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_empty() {
            return f.write_str("none");
        }
        let mut separator = "";
        for (is_present, (_, name)) in self.0.into_iter().zip(KINDS) {
            if is_present {
                write!(f, "{separator}{name}")?;
                separator = ", ";
            }
        }
        Ok(())
    }
}
