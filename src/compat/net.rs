//! The [browser's network](seesaw_yew::shell::net) with the game's [`Input`], which includes presses and controls. This file only
//! converts types, for programs that drive a [`game::Session`] by themselves.

use std::rc::Rc;

use game::{Command, Input, LinkId, SocketId};
use seesaw_protocol::peer::Channel;
pub use seesaw_yew::shell::net::FrameSink;

/// The function that takes each [`Input`] of the network, as it happens.
pub type Sink = Rc<dyn Fn(Input)>;

/// All open sockets and links.
pub struct Network(seesaw_yew::shell::net::Network);

impl Network {
    /// A network with nothing open. It reports to `sink`.
    #[must_use]
    pub fn new(sink: Sink) -> Self {
        Self(seesaw_yew::shell::net::Network::new(Rc::new(move |input| sink(input.into()))))
    }

    /// Adds a sink for the relay's frames.
    #[must_use]
    pub fn with_frames(self, frames: FrameSink) -> Self {
        Self(self.0.with_frames(frames))
    }

    /// Sends a relay frame. A frame of the live channel is dropped if the socket's send buffer is too full.
    pub fn send_frame(&self, socket: SocketId, channel: Channel, bytes: &[u8]) {
        self.0.send_frame(socket, channel, bytes);
    }

    /// Carries out a command. A failure is reported as the closing of the link or socket.
    pub fn carry_out(&mut self, command: Command) {
        self.0.carry_out(command);
    }

    /// Whether a link goes through a TURN server. The answer dates from the previous call.
    #[must_use]
    pub fn is_relayed(&self, link: LinkId) -> bool {
        self.0.is_relayed(link)
    }

    /// Drops a link without waiting for its last messages.
    pub fn drop_link(&mut self, link: LinkId) {
        self.0.drop_link(link);
    }

    /// Drops a socket.
    pub fn drop_socket(&mut self, socket: SocketId) {
        self.0.drop_socket(socket);
    }

    /// Closes everything at once, while the page is unloaded. Returns the inputs that the session needs if the page is
    /// shown again.
    pub fn close_all(&mut self) -> Vec<Input> {
        self.0.close_all().into_iter().map(Input::from).collect()
    }
}
