//! How PeerJS's public server differs from ours, as far as a session can tell: it opens sockets slowly, has no queue for
//! absent ids, is slow to report them, and may not return a page's messages to itself. Its takeovers look like ours.
//!
//! The real server also closes a socket whose JSON is not shaped like PeerJS's. The simulation has no JSON, so the
//! end-to-end tests check that.

use core::time::Duration;
use std::collections::VecDeque;

use seesaw_protocol::signalling::{Envelope, Kind, Payload};

use super::{FromServer, Signalling, approximate_bytes, broker_id};
use crate::environment::Environment;
use crate::event::Event;
use crate::ids::SocketNo;
use crate::plan::OwnMessages;
use crate::time::Moment;

/// How long a message to an absent id holds up the later messages of its socket.
const MISS: Duration = Duration::from_millis(400);

/// How much longer than ours the server takes to register a socket, in milliseconds.
pub(super) const OPENING_MS: (u64, u64) = (500, 700);

/// The messages of one socket that the server has received, and has not finished with.
#[derive(Debug, Default)]
pub(super) struct Backlog {
    messages: VecDeque<Envelope<Payload>>,
    /// The absent id that holds the socket up, and until when.
    miss: Option<(String, Moment)>,
}

impl Backlog {
    /// The latest time at which the server is done with these messages.
    pub(super) fn done_at(&self) -> Option<Moment> {
        let &(_, until) = self.miss.as_ref()?;
        Some(until + MISS * u32::try_from(self.messages.len()).expect("a page sends few"))
    }
}

impl Signalling {
    pub(super) fn receive_at_public_server(
        &mut self,
        env: &mut Environment,
        socket: SocketNo,
        message: Envelope<Payload>,
    ) {
        self.sockets[socket].backlog.messages.push_back(message);
        self.work_off_backlog(env, socket);
    }

    /// The server reports the absent id that has held a socket up, and goes on with that socket's messages.
    pub(crate) fn end_miss(&mut self, env: &mut Environment, socket: SocketNo) {
        let src = self.sockets[socket].backlog.miss.take().map(|(absent, _)| absent);
        self.reply(env, broker_id(socket), Envelope { src, ..Envelope::bare(Kind::Expire) });
        self.work_off_backlog(env, socket);
    }

    fn work_off_backlog(&mut self, env: &mut Environment, socket: SocketNo) {
        let id = broker_id(socket);
        while self.sockets[socket].backlog.miss.is_none() && self.server.sockets.contains_key(&id) {
            let Some(message) = self.sockets[socket].backlog.messages.pop_front() else { return };
            let receiver = message.dst.as_ref().map(|dst| (dst, self.server.broker.socket_of(dst)));
            match (receiver, self.public) {
                (Some((absent, None)), _) => {
                    self.sockets[socket].backlog.miss = Some((absent.clone(), env.now() + MISS));
                    env.queue.after(MISS, Event::MissEnds { socket });
                }
                (Some((_, Some(to))), Some(OwnMessages::Dropped)) if to == id => {}
                (Some((_, Some(to))), Some(OwnMessages::CloseSocket)) if to == id => {
                    self.transmit(env, id, FromServer::Closed);
                    self.gone(env, socket);
                }
                _ => {
                    let bytes = approximate_bytes(&message);
                    self.pass_to_broker(
                        env,
                        broker::Input::Received { socket: id, message, bytes },
                    );
                }
            }
        }
    }
}
