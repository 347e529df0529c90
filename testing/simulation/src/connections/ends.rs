//! The ends of connections, and the state of each end.

use core::ops::{Index, IndexMut};

use seesaw_protocol::signalling::Description;
use seesaw_room::LinkId;

use crate::ids::{EndId, TabId};
use crate::pipe::Pipe;
use crate::time::Moment;

/// One end of a connection.
#[derive(Debug)]
pub(super) struct End {
    pub(super) tab: TabId,
    pub(super) link: LinkId,
    /// The other end, once its description arrived.
    pub(super) remote: Option<EndId>,
    pub(super) offered: bool,
    /// How many of the other end's candidates arrived.
    pub(super) candidates: u32,
    pub(super) state: State,
    pub(super) closed_at: Option<Moment>,
    /// Whether its path is gone for good.
    pub(super) is_severed: bool,
    /// Control messages on their way to this end.
    pub(super) inbound: Pipe<Vec<u8>>,
}

/// How far an end is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum State {
    Describing,
    Connecting,
    Open,
    Closed,
}

#[derive(Debug, Default)]
pub(super) struct Ends(Vec<End>);

impl Index<EndId> for Ends {
    type Output = End;

    fn index(&self, end: EndId) -> &End {
        &self.0[end.index()]
    }
}

impl IndexMut<EndId> for Ends {
    fn index_mut(&mut self, end: EndId) -> &mut End {
        &mut self.0[end.index()]
    }
}

impl Ends {
    /// Adds an end that has no description yet.
    pub(super) fn add(
        &mut self,
        tab: TabId,
        link: LinkId,
        remote: Option<EndId>,
        offered: bool,
    ) -> EndId {
        let end = EndId::new(self.0.len());
        self.0.push(End {
            tab,
            link,
            remote,
            offered,
            candidates: 0,
            state: State::Describing,
            closed_at: None,
            is_severed: false,
            inbound: Pipe::default(),
        });
        end
    }

    pub(super) fn iter(&self) -> core::slice::Iter<'_, End> {
        self.0.iter()
    }

    pub(super) fn ids(&self) -> impl Iterator<Item = EndId> + use<> {
        (0..self.0.len()).map(EndId::new)
    }

    /// The end that a description belongs to.
    pub(super) fn described_by(&self, description: &Description) -> Option<EndId> {
        let index: usize = description.sdp.strip_prefix("v=0 ")?.lines().next()?.parse().ok()?;
        (index < self.0.len()).then(|| EndId::new(index))
    }

    pub(super) fn close(&mut self, end: EndId, now: Moment) {
        let end = &mut self[end];
        end.state = State::Closed;
        end.closed_at = Some(now);
        end.inbound.clear();
    }
}
