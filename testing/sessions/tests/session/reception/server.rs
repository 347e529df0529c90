//! A signalling server in memory. It fails the test at any message for which PeerJS's public server closes a socket.

use std::collections::BTreeMap;
use std::time::Duration;

use game::reception::{Action, Heard, Side};
use seesaw_protocol::signalling::{Envelope, Kind, Payload};
use seesaw_protocol::time::Instant;

/// What the server does with a side's message to itself.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum OwnMessages {
    #[default]
    Delivered,
    Dropped,
    CloseSocket,
}

#[derive(Default)]
pub(super) struct Server {
    pub(super) own_messages: OwnMessages,
    /// Whether the server is at another site than the pages.
    pub(super) is_foreign: bool,
    /// Whether each new socket is closed at once.
    pub(super) is_refusing: bool,
    /// The token and the place of the side that holds each id.
    pub(super) ids: BTreeMap<String, (String, usize)>,
    /// Everything that was passed on.
    pub(super) seen: String,
    /// How many sockets the sides have asked for.
    pub(super) opened: usize,
    pub(super) elapsed: Duration,
}

impl Server {
    pub(super) fn now(&self) -> Instant {
        Instant::default() + self.elapsed
    }

    /// Lets the sides talk for some seconds. Each keeps its place in the list.
    pub(super) fn run(&mut self, secs: u64, sides: &mut [&mut dyn Side]) {
        for _ in 0..secs * 10 {
            for at in 0..sides.len() {
                if sides[at].next_wake().is_some_and(|due| due <= self.now()) {
                    sides[at].handle_input(self.now(), Heard::Tick);
                }
                while let Some(action) = sides[at].poll_output() {
                    for (to, heard) in self.carry_out(at, action) {
                        if let Some(side) = sides.get_mut(to) {
                            side.handle_input(self.now(), heard);
                        }
                    }
                }
            }
            self.elapsed += Duration::from_millis(100);
        }
    }

    /// Returns what the sides hear as a result, each with the place of its side.
    pub(super) fn carry_out(&mut self, side: usize, action: Action) -> Vec<(usize, Heard)> {
        match action {
            Action::Open { id, token } => self.open(side, id, token),
            Action::Close => {
                self.close(side);
                Vec::new()
            }
            Action::Send(envelope) => self.forward(side, envelope).into_iter().collect(),
        }
    }

    fn open(&mut self, side: usize, id: String, token: String) -> Vec<(usize, Heard)> {
        self.close(side);
        self.opened += 1;
        let signal = |kind| Heard::Signal(Envelope::bare(kind));
        let mut heard = Vec::new();
        if self.is_foreign {
            heard.push((side, Heard::ForeignServer));
        }
        if self.is_refusing {
            heard.push((side, Heard::Closed));
        } else if self.ids.get(&id).is_some_and(|(holders, _)| *holders != token) {
            heard.push((side, signal(Kind::IdTaken)));
        } else {
            self.ids.insert(id, (token, side));
            heard.push((side, signal(Kind::Open)));
        }
        heard
    }

    fn close(&mut self, side: usize) {
        self.ids.retain(|_, (_, holder)| *holder != side);
    }

    fn forward(&mut self, side: usize, envelope: Envelope<Payload>) -> Option<(usize, Heard)> {
        assert_shape_of_peerjs(&envelope);
        self.seen += &format!("{envelope:?}");
        let (src, _) = self.ids.iter().find(|(_, (_, holder))| *holder == side)?;
        let src = Some(src.clone());
        let dst = envelope.dst.clone()?;
        match self.ids.get(&dst) {
            Some(&(_, to)) if to == side && self.own_messages == OwnMessages::Dropped => None,
            Some(&(_, to)) if to == side && self.own_messages == OwnMessages::CloseSocket => {
                self.close(side);
                Some((side, Heard::Closed))
            }
            Some(&(_, to)) => Some((to, Heard::Signal(Envelope { src, ..envelope }))),
            None => {
                let expired = Envelope { src: Some(dst), ..Envelope::bare(Kind::Expire) };
                Some((side, Heard::Signal(expired)))
            }
        }
    }
}

fn assert_shape_of_peerjs(envelope: &Envelope<Payload>) {
    if *envelope == Envelope::bare(Kind::Heartbeat) {
        return;
    }
    assert!(matches!(envelope.kind, Kind::Offer | Kind::Answer), "{envelope:?}");
    let payload = envelope.payload.as_ref().expect("an offer or answer has a payload");
    assert_eq!(payload.connection_type.as_deref(), Some("data"));
    assert!(payload.connection_id.is_some());
    assert!(payload.sdp.as_ref().is_some_and(|it| it.sdp.starts_with("v=0")), "{envelope:?}");
}
