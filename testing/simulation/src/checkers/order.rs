//! A session gets the control messages of an honest peer once each and in their order, whichever paths they take.
//! Only the last ones of a link may be missing.

use std::collections::{BTreeMap, VecDeque};

use seesaw_room::LinkId;

use crate::ids::TabId;
use crate::tab::Tab;
use crate::violation::Violation;

/// One end of a link: its tab, the number of the page, and the page's id for the link.
type End = (TabId, u16, LinkId);

/// One direction of a link is known by its first message, a hello with a nonce of its own.
#[derive(Debug, Default)]
pub(super) struct OrderChecker {
    /// The messages that each end has sent and that have not arrived.
    on_their_way: BTreeMap<End, VecDeque<Vec<u8>>>,
    /// The ends whose first message has not arrived.
    hellos: BTreeMap<Vec<u8>, End>,
    /// The other end of each that has received a message; `None` for a byzantine player's.
    senders: BTreeMap<End, Option<End>>,
}

impl OrderChecker {
    /// An honest session sends a control message.
    pub(super) fn note_sent(&mut self, page: &Tab, link: LinkId, bytes: &[u8]) {
        let end = (page.id(), page.lives(), link);
        let waiting = self.on_their_way.entry(end).or_insert_with(|| {
            self.hellos.insert(bytes.to_vec(), end);
            VecDeque::new()
        });
        waiting.push_back(bytes.to_vec());
    }

    /// A session gets a control message.
    pub(super) fn check(
        &mut self,
        page: &Tab,
        link: LinkId,
        bytes: &[u8],
    ) -> Result<(), Violation> {
        let end = (page.id(), page.lives(), link);
        let sender = *self.senders.entry(end).or_insert_with(|| self.hellos.remove(bytes));
        let Some(sender) = sender else { return Ok(()) };
        let next = self.on_their_way.get_mut(&sender).and_then(VecDeque::pop_front);
        if next.as_deref() == Some(bytes) {
            Ok(())
        } else {
            Err(Violation::OutOfOrder { tab: page.id(), from: sender.0 })
        }
    }
}
