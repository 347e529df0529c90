//! The state that all parts of a transport share: the queue of outputs, the logs, and whether WebRTC works.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use crate::input::{Input, LinkId, SocketId};
use crate::logging::Log;
use crate::output::Command;
use seesaw_protocol::peer::Channel;
use seesaw_protocol::time::Instant;

use super::io::{Output, WebRtc};

/// Ids from here on name sockets and peer connections that the transport opens itself. A session counts from 1.
const FIRST_TRANSPORT_ID: u32 = 1 << 31;

/// Queues a transport's commands for the shell and its inputs for the session. It does no I/O itself. It also allocates
/// ids for the transport's own sockets and peer connections, and records whether WebRTC works.
#[derive(Debug)]
pub(super) struct Outbox {
    /// The outputs of one call to the transport. The engine drains the queue after each call.
    outputs: VecDeque<Output>,
    next_id: u32,
    pub(super) webrtc: WebRtc,
    /// Whether the session is a host whose messages reach most guests late.
    pub(super) is_behind: bool,
    pub(super) path_log: Log,
    pub(super) socket_log: Log,
}

impl Outbox {
    pub(super) const fn new(webrtc: WebRtc) -> Self {
        Self {
            outputs: VecDeque::new(),
            next_id: FIRST_TRANSPORT_ID,
            webrtc,
            is_behind: false,
            path_log: Log::new("seesaw_room::transport::paths"),
            socket_log: Log::new("seesaw_room::transport::socket"),
        }
    }

    /// Records that WebRTC has not produced a description in time.
    pub(super) fn mark_webrtc_silent(&mut self, now: Instant) {
        if self.webrtc != WebRtc::Silent {
            let causes = "it is blocked, or its configuration is slow to load";
            self.path_log.warn(now, format_args!("WebRTC has made no offer in time: {causes}"));
        }
        self.webrtc = WebRtc::Silent;
    }

    /// Whether the transport, rather than the session, chose this id of a socket or peer connection.
    pub(super) const fn is_transport_id(id: u32) -> bool {
        id >= FIRST_TRANSPORT_ID
    }

    pub(super) fn new_socket_id(&mut self) -> SocketId {
        SocketId(self.new_id())
    }

    pub(super) fn new_connection_id(&mut self) -> LinkId {
        LinkId(self.new_id())
    }

    /// Queues a command for the shell.
    pub(super) fn command(&mut self, command: Command) {
        self.outputs.push_back(Output::Command(command));
    }

    /// Queues an input for the session.
    pub(super) fn notify_session(&mut self, input: Input) {
        self.outputs.push_back(Output::Input(input));
    }

    pub(super) fn report_path(&mut self, link: LinkId, is_relayed: bool) {
        self.notify_session(Input::PathChanged { link, is_relayed });
    }

    /// Queues a binary message for the shell to send on `socket`.
    pub(super) fn send_frame(&mut self, socket: SocketId, channel: Channel, bytes: Vec<u8>) {
        self.outputs.push_back(Output::Frame { socket, channel, bytes });
    }

    pub(super) fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    fn new_id(&mut self) -> u32 {
        self.next_id += 1;
        self.next_id
    }
}
