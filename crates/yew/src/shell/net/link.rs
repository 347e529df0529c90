//! A connection to a peer: two data channels, and the exchange of descriptions and candidates that
//! leads to them.
//!
//! Candidates are not buffered here, because the session orders them. It sends local candidates after the description,
//! and passes in remote candidates after [`Command::MakeAnswer`] or [`Command::TakeAnswer`]. Both commands call
//! `setRemoteDescription` before they return, so the browser runs any later `addIceCandidate` after it (the operations
//! chain of W3C WebRTC section 4.4.1.2).
//!
//! [`Command::MakeAnswer`]: seesaw_room::Command::MakeAnswer
//! [`Command::TakeAnswer`]: seesaw_room::Command::TakeAnswer

use core::cell::Cell;
use core::future::Future;
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use js_sys::{JSON, Promise};
use seesaw_protocol::peer::Channel;
use seesaw_protocol::signalling::{Candidate, Description};
use seesaw_room::{Input, LinkId};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    RtcOfferOptions, RtcPeerConnection, RtcPeerConnectionIceEvent, RtcPeerConnectionState,
    RtcSdpType, RtcSessionDescriptionInit,
};

use super::Sink;
use super::call::{self, promise};
use super::channel::{ChannelEvent, DataChannel, SendOutcome};
use super::ice;
use super::ice_log::{self, IceLog};
use crate::shell::web::{property, spawn};

/// How long a closing link may take to flush its messages. A message and its acknowledgement take one round trip, and a
/// peer that has not answered in a second is gone.
///
/// Closing the connection at once loses all but short messages. In Chromium 156, none of twenty messages of 16 kB
/// arrive that way, whereas all arrive if the channel is closed first.
const CLOSE_TIMEOUT_MS: u32 = 1_000;

/// A connection, or an attempt at one. Dropping it closes the connection and stops its events.
pub(super) struct Link {
    inner: Rc<Inner>,
    listeners: Vec<EventListener>,
}

/// A new peer connection with both channels.
pub(super) struct Connection {
    pub(super) peer: RtcPeerConnection,
    /// The connection's first offer, if it was created in advance.
    pub(super) offer: Option<Promise>,
    control: DataChannel,
    live: DataChannel,
}

impl Connection {
    /// A connection without ICE servers and without an offer.
    ///
    /// # Errors
    ///
    /// The browser's exception, if it refuses to create another connection.
    pub(super) fn new() -> Result<Self, JsValue> {
        let peer = ice::new_connection()?;
        let [control, live] = Channel::ALL.map(|which| DataChannel::new(&peer, which));
        Ok(Self { peer, offer: None, control: control?, live: live? })
    }
}

/// The state that a link shares with its event listeners and pending tasks.
struct Inner {
    id: LinkId,
    sink: Sink,
    connection: RtcPeerConnection,
    control: DataChannel,
    live: DataChannel,
    /// The offer that was created in advance, until it becomes the local description.
    prepared_offer: Cell<Option<Promise>>,
    /// Whether it was reported that both channels are open.
    has_reported_up: Cell<bool>,
    /// Whether it was reported that the link is down.
    has_reported_down: Cell<bool>,
    /// Whether the path led through a TURN server when [`Link::is_relayed`] last looked.
    relayed: Cell<bool>,
    ice_log: IceLog,
}

impl Link {
    pub(super) fn new(id: LinkId, connection: Connection, sink: &Sink) -> Self {
        let Connection { peer: connection, offer, control, live } = connection;
        let inner = Rc::new(Inner {
            id,
            sink: Rc::clone(sink),
            control,
            live,
            prepared_offer: Cell::new(offer),
            connection,
            has_reported_up: Cell::new(false),
            has_reported_down: Cell::new(false),
            relayed: Cell::new(false),
            ice_log: IceLog::default(),
        });
        let listeners = inner.listen();
        Self { inner, listeners }
    }

    /// Creates an offer, and reports it. On an existing link the offer restarts ICE, to find a new path.
    pub(super) fn make_offer(&self) {
        self.inner.clone().configure_and_describe(DescriptionKind::Offer);
    }

    /// Makes an answer to an offer, and reports it.
    pub(super) fn make_answer(&self, offer: &Description) {
        self.set_remote_description(DescriptionKind::Offer, &offer.sdp, |inner| {
            inner.configure_and_describe(DescriptionKind::Answer);
        });
    }

    pub(super) fn set_remote_answer(&self, answer: &Description) {
        self.set_remote_description(DescriptionKind::Answer, &answer.sdp, drop);
    }

    /// Adds an ICE candidate of the peer. The peer's offer or answer must have been passed to this link first.
    pub(super) fn add_remote_candidate(&self, candidate: &Candidate) {
        let json = serde_json::to_string(candidate).expect("a candidate is plain data");
        let candidate = JSON::parse(&json).unwrap_or_default();
        let added = promise(&self.inner.connection, "addIceCandidate", &[&candidate]);
        // The link may still come up by other candidates if the browser refuses this one.
        let added = JsFuture::from(added);
        spawn(async { drop(added.await) });
    }

    /// Sends a message. Tells the session if the live channel becomes congested, or if the control channel fails.
    pub(super) fn send(&self, channel: Channel, bytes: &[u8]) {
        let inner = &self.inner;
        match (channel, inner.channel(channel).send(bytes)) {
            (Channel::Live, SendOutcome::BecameCongested) => {
                inner.report(Input::Congested { link: inner.id });
            }
            // The control channel is closed or too full to use. A failure on the live channel is just a lost message.
            (Channel::Control, SendOutcome::Failed) => inner.report_down(),
            _ => {}
        }
    }

    /// Whether the path goes through a TURN server. The browser's statistics are asynchronous, so this returns the
    /// result of the last finished query, and starts a new query.
    pub(super) fn is_relayed(&self) -> bool {
        let inner = Rc::clone(&self.inner);
        spawn(async move {
            let relayed = ice::is_relayed(&inner.connection).await;
            inner.relayed.set(relayed.unwrap_or_default());
        });
        self.inner.relayed.get()
    }

    /// Closes the link once its sent messages are flushed. The link reports no more events.
    pub(super) fn close(mut self) -> ClosingLink {
        self.listeners.clear();
        ClosingLink::new(&self.inner)
    }

    /// Calls `setRemoteDescription` before it returns, and calls `then` once that has succeeded.
    fn set_remote_description(&self, kind: DescriptionKind, sdp: &str, then: fn(Rc<Inner>)) {
        let description = RtcSessionDescriptionInit::new(kind.sdp_type());
        description.set_sdp(sdp);
        let done = promise(&self.inner.connection, "setRemoteDescription", &[&description]);
        self.inner.when_done(
            "accept the other page's description",
            JsFuture::from(done),
            move |inner, _| then(inner),
        );
    }
}

impl Drop for Link {
    fn drop(&mut self) {
        // If nobody has answered, no ICE server is to blame.
        let has_peer = property(&self.inner.connection, "remoteDescription").is_object();
        if has_peer && !self.inner.has_reported_up.get() {
            self.inner.ice_log.log_server_problems();
        }

        // Only `Link::close` clears the listeners. In that case the connection must stay open until its `ClosingLink`
        // has flushed the last messages.
        if !self.listeners.is_empty() {
            call::close(&self.inner.connection);
        }
    }
}

impl Inner {
    fn channel(&self, which: Channel) -> &DataChannel {
        match which {
            Channel::Control => &self.control,
            Channel::Live => &self.live,
        }
    }

    /// Subscribes to the events of both channels and of the peer connection.
    fn listen(self: &Rc<Self>) -> Vec<EventListener> {
        let mut listeners = Vec::new();
        for which in Channel::ALL {
            let inner = Rc::clone(self);
            let on_event = move |event| inner.handle_channel_event(which, event);
            listeners.extend(self.channel(which).listen(on_event));
        }

        let inner = Rc::clone(self);
        listeners.push(EventListener::new(&self.connection, "icecandidate", move |event| {
            let event = event.dyn_ref::<RtcPeerConnectionIceEvent>();
            // The candidate of the last event is `null`. That event is ignored, because the end of the candidates is
            // also marked by a candidate whose string is empty.
            if let Some(candidate) = event.and_then(RtcPeerConnectionIceEvent::candidate)
                && let Some(json) =
                    JSON::stringify(&candidate).ok().and_then(|json| json.as_string())
                && let Ok(candidate) = serde_json::from_str::<Candidate>(&json)
            {
                inner.ice_log.record_candidate(&candidate.candidate);
                inner.report(Input::Gathered { link: inner.id, candidate });
            }
        }));

        let inner = Rc::clone(self);
        listeners.push(EventListener::new(&self.connection, "icecandidateerror", move |event| {
            inner.ice_log.record_error(event);
        }));

        // Firefox has this event only from version 113 on. The session does not depend on it, because an attempt has a
        // timeout, and an open path must answer pings.
        let inner = Rc::clone(self);
        listeners.push(EventListener::new(&self.connection, "connectionstatechange", move |_| {
            // `Disconnected` is not final: the connection may recover.
            match inner.connection.connection_state() {
                RtcPeerConnectionState::Failed | RtcPeerConnectionState::Closed => {
                    inner.report_down();
                }
                _ => {}
            }
        }));
        listeners
    }

    fn handle_channel_event(&self, channel: Channel, event: ChannelEvent) {
        let link = self.id;
        match event {
            ChannelEvent::Opened => {
                let are_both_open = self.control.is_open() && self.live.is_open();
                if are_both_open && !self.has_reported_up.get() {
                    self.has_reported_up.set(true);
                    self.report(Input::LinkUp { link });
                }
            }
            ChannelEvent::Received(bytes) => {
                self.report(Input::Received { link, channel, bytes });
            }
            ChannelEvent::Drained => {
                let was_congested = self.channel(channel).take_congested();
                // Only the live channel's congestion is reported to the session.
                if was_congested && channel == Channel::Live {
                    self.report(Input::Drained { link });
                }
            }
            ChannelEvent::Closed => self.report_down(),
        }
    }

    fn report(&self, input: Input) {
        (self.sink)(input);
    }

    /// Reports that the link is down. Only the first call has an effect.
    fn report_down(&self) {
        let was_down = self.has_reported_down.replace(true);
        if !was_down {
            self.report(Input::LinkDown { link: self.id });
        }
    }

    /// Fetches and applies the ICE configuration, and then creates this side's offer or answer. Meanwhile, messages
    /// travel through the server's relay. A new link goes down if it can't be configured, because its candidates could
    /// reveal addresses that the site's policy hides.
    fn configure_and_describe(self: Rc<Self>, kind: DescriptionKind) {
        let connection = self.connection.clone();
        let is_restart = self.has_reported_up.get();
        let configured = async move {
            match ice::configure(&connection).await {
                // This is an ICE restart. The connection still has the policy from its first configuration, so it is
                // safe to go on.
                Err(_) if is_restart => Ok(()),
                result => result,
            }
        };
        self.when_done(
            "load its configuration from the site's file `ice`",
            configured,
            move |inner, ()| inner.create_local_description(kind),
        );
    }

    /// Creates this side's offer or answer, sets it as the local description, and reports it to the session.
    fn create_local_description(self: &Rc<Self>, kind: DescriptionKind) {
        let connection = self.connection.clone();
        let prepared_offer = self.prepared_offer.take();
        let described = async move {
            let made = match (kind, prepared_offer) {
                (DescriptionKind::Offer, Some(offer)) => offer,
                // On an established connection, the offer must restart ICE. A new connection ignores that option.
                (DescriptionKind::Offer, None) => {
                    let options = RtcOfferOptions::new();
                    options.set_ice_restart(true);
                    promise(&connection, "createOffer", &[&options])
                }
                (DescriptionKind::Answer, _) => promise(&connection, "createAnswer", &[]),
            };
            let description = JsFuture::from(made).await?;
            JsFuture::from(promise(&connection, "setLocalDescription", &[&description])).await?;
            property(&description, "sdp").as_string().ok_or(description)
        };
        self.when_done("create an offer or answer", described, move |inner, sdp| {
            inner.ice_log.record_gathering(&inner.connection);
            let description = Description { kind: kind.name().into(), sdp };
            inner.report(Input::Described { link: inner.id, description });
        });
    }

    /// Calls `then` when `work` is done, if the link still exists. An error takes the link down, and is
    /// logged as a failure to do `step`.
    fn when_done<T: 'static>(
        self: &Rc<Self>,
        step: &'static str,
        work: impl Future<Output = Result<T, JsValue>> + 'static,
        then: impl FnOnce(Rc<Self>, T) + 'static,
    ) {
        let inner = Rc::downgrade(self);
        spawn(async move {
            let outcome = work.await;
            let Some(inner) = inner.upgrade() else { return };
            match outcome {
                Ok(value) => then(inner, value),
                Err(error) => {
                    ice_log::log_failure(step, &error);
                    inner.report_down();
                }
            }
        });
    }
}

/// The two kinds of description.
#[derive(Clone, Copy)]
enum DescriptionKind {
    Offer,
    Answer,
}

impl DescriptionKind {
    fn name(self) -> &'static str {
        match self {
            Self::Offer => "offer",
            Self::Answer => "answer",
        }
    }

    fn sdp_type(self) -> RtcSdpType {
        match self {
            Self::Offer => RtcSdpType::Offer,
            Self::Answer => RtcSdpType::Answer,
        }
    }
}

/// A link that closes as soon as its last messages have left, or after [`CLOSE_TIMEOUT_MS`]. Dropping it
/// closes it at once.
pub(super) struct ClosingLink {
    connection: RtcPeerConnection,
    closed: Rc<Cell<bool>>,
    /// The listeners and the timeout that close the connection, whichever fires first.
    _triggers: Option<([EventListener; 4], Timeout)>,
}

impl ClosingLink {
    /// Closes the control channel, which flushes its messages, and then the connection.
    fn new(link: &Inner) -> Self {
        let connection = link.connection.clone();
        let closed = Rc::new(Cell::new(false));
        let close = {
            let connection = connection.clone();
            let closed = Rc::clone(&closed);
            move || {
                closed.set(true);
                call::close(&connection);
            }
        };
        if !link.control.is_open() {
            // There is nothing to flush.
            close();
            return Self { connection, closed, _triggers: None };
        }

        link.control.close();
        let on_closed = close.clone();
        let listeners = link.control.listen(move |event| {
            if matches!(event, ChannelEvent::Closed) {
                on_closed();
            }
        });
        let timeout = Timeout::new(CLOSE_TIMEOUT_MS, close);
        Self { connection, closed, _triggers: Some((listeners, timeout)) }
    }

    pub(super) fn is_closed(&self) -> bool {
        self.closed.get()
    }
}

impl Drop for ClosingLink {
    fn drop(&mut self) {
        call::close(&self.connection);
    }
}
