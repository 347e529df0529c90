//! Compatibility with programs that were written against an earlier release.
//!
//! Their shells pass only [`Input`]s from a transport to a session, and a new variant of that enum would break them.
//! So for these shells, a change of path is encoded as a live message.

use alloc::vec::Vec;

use seesaw_protocol::peer::Channel;

use crate::input::{Input, LinkId};
use crate::transport::{Output, Report, Transport};

/// The former name of [`StallDetector`](crate::StallDetector).
pub use crate::stall::StallDetector as Deafness;

/// The first byte of [`Input::path_changed`]. No message of a peer begins with it.
const PATH_NOTICE: u8 = 0x7f;

impl Input {
    /// The input that tells a session that a link's peer is now heard through the server's relay, or directly again. A
    /// shell without a relay never needs this input.
    #[must_use]
    pub fn path_changed(link: LinkId, is_relayed: bool) -> Self {
        // A new variant of `Input` would break existing shells, so this is encoded as a live message.
        let bytes = Vec::from([PATH_NOTICE, is_relayed.into()]);
        Self::Received { link, channel: Channel::Live, bytes }
    }

    /// The arguments of [`Input::path_changed`], if that function has made this input.
    #[doc(hidden)]
    #[must_use]
    #[inline]
    pub fn as_path_change(&self) -> Option<(LinkId, bool)> {
        let Self::Received { link, channel: Channel::Live, bytes } = self else { return None };
        let [PATH_NOTICE, relayed @ (0 | 1)] = bytes[..] else { return None };
        Some((*link, relayed == 1))
    }
}

impl Transport {
    /// The next output, for a shell that has no [`Engine`](crate::engine::Engine). The shell calls this until it gets
    /// `None`, after every command and input.
    pub fn poll_output(&mut self) -> Option<Output> {
        Some(match self.poll_report()? {
            Report::Output(output) => output,
            Report::PathChanged { link, is_relayed } => {
                Output::Input(Input::path_changed(link, is_relayed))
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_change_of_path_is_read_as_one() {
        let link = LinkId(3);
        for is_relayed in [false, true] {
            let change = Input::path_changed(link, is_relayed).as_path_change();
            assert_eq!(change, Some((link, is_relayed)));
        }
        for (channel, bytes) in [(Channel::Control, [PATH_NOTICE, 1]), (Channel::Live, [0, 1])] {
            assert_eq!(
                Input::Received { link, channel, bytes: bytes.into() }.as_path_change(),
                None
            );
        }
    }
}
