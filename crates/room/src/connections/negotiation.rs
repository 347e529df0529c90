//! The exchange of descriptions and ICE candidates that makes a link (RFC 8829, RFC 8838).
//!
//! This is the one place that holds candidates back. A candidate of this side must not reach the peer
//! before this side's description, and a remote candidate must not be added before the remote
//! description is set; see [`Input::Gathered`](crate::Input::Gathered) and
//! [`Command::TakeCandidate`](crate::Command::TakeCandidate). An offer to an address that is probably empty holds its
//! candidates back until it is answered.

use alloc::vec::Vec;

use seesaw_protocol::signalling::Candidate;

use crate::limits;

/// The state of the exchange, and the candidates that wait for a description.
#[derive(Clone, Debug)]
pub(crate) struct Negotiation {
    /// Whether this side's description was sent.
    is_described: bool,
    /// Whether the remote description is known.
    is_answered: bool,
    /// Whether this side's candidates also wait for the remote description.
    is_speculative: bool,
    /// This side's candidates that may not be sent yet.
    own: Vec<Candidate>,
    /// Remote candidates that wait for the remote description.
    remote: Vec<Candidate>,
    /// How many remote candidates arrived.
    remote_count: usize,
}

/// The treatment of a remote candidate.
pub(crate) enum RemoteCandidate {
    /// Add it to the connection.
    Add(Candidate),
    /// Do nothing: the candidate waits for the remote description.
    Buffered,
    /// Drop the candidate: the peer has sent more than [`limits::CANDIDATES`].
    TooMany,
}

impl Negotiation {
    /// Starts an exchange. `is_answered` is `true` on the side that received the offer, which already has the remote
    /// description.
    pub(crate) const fn new(is_answered: bool) -> Self {
        Self {
            is_described: false,
            is_answered,
            is_speculative: false,
            own: Vec::new(),
            remote: Vec::new(),
            remote_count: 0,
        }
    }

    /// Starts an exchange with an address that is probably empty. At PeerJS's public server, each message to such an
    /// address delays the socket's later messages by about 0.4 s.
    pub(crate) fn speculative() -> Self {
        Self { is_speculative: true, ..Self::new(false) }
    }

    pub(crate) fn is_answered(&self) -> bool {
        self.is_answered
    }

    pub(crate) const fn record_description_sent(&mut self) {
        self.is_described = true;
    }

    pub(crate) fn queue_own_candidate(&mut self, candidate: Candidate) {
        self.own.push(candidate);
    }

    /// Takes the candidates of this side that may be sent now.
    pub(crate) fn take_own_candidates(&mut self) -> Vec<Candidate> {
        let awaits_answer = self.is_speculative && !self.is_answered;
        if !self.is_described || awaits_answer {
            return Vec::new();
        }
        core::mem::take(&mut self.own)
    }

    /// Records that the peer's answer has arrived. Returns the candidates that may be added after it.
    pub(crate) fn record_answer(&mut self) -> Vec<Candidate> {
        self.is_answered = true;
        core::mem::take(&mut self.remote)
    }

    /// Decides what to do with a remote candidate, and buffers it if the remote description is not known yet.
    pub(crate) fn handle_remote_candidate(&mut self, candidate: Candidate) -> RemoteCandidate {
        self.remote_count += 1;
        if self.remote_count > limits::CANDIDATES {
            RemoteCandidate::TooMany
        } else if self.is_answered {
            RemoteCandidate::Add(candidate)
        } else {
            self.remote.push(candidate);
            RemoteCandidate::Buffered
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Neither end can use a candidate before it has the description.
    #[test]
    fn candidates_wait_for_the_descriptions() {
        let candidate = |name: &str| Candidate {
            candidate: name.into(),
            sdp_mid: None,
            sdp_m_line_index: None,
            username_fragment: None,
        };
        let mut negotiation = Negotiation::new(false);

        negotiation.queue_own_candidate(candidate("own"));
        assert_eq!(negotiation.take_own_candidates(), []);
        negotiation.record_description_sent();
        assert_eq!(negotiation.take_own_candidates(), [candidate("own")]);
        negotiation.queue_own_candidate(candidate("late"));
        assert_eq!(negotiation.take_own_candidates(), [candidate("late")]);

        assert!(matches!(
            negotiation.handle_remote_candidate(candidate("theirs")),
            RemoteCandidate::Buffered
        ));
        assert_eq!(negotiation.record_answer(), [candidate("theirs")]);

        for _ in 1..limits::CANDIDATES {
            assert!(matches!(
                negotiation.handle_remote_candidate(candidate("")),
                RemoteCandidate::Add(_)
            ));
        }
        assert!(matches!(
            negotiation.handle_remote_candidate(candidate("")),
            RemoteCandidate::TooMany
        ));
    }
}
