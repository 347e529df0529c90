//! One WebRTC connection, sans-IO: [`str0m`] with the two data channels of a link, and with the
//! session's inputs as its events.
//!
//! After every change, `str0m` requires calls to [`Peer::poll`] until it returns a time to wait for.

use std::net::SocketAddr;
use std::time::Instant;

use seesaw_protocol::peer::Channel;
use seesaw_protocol::signalling;
use seesaw_protocol::transport::PACKET_BYTES;
use seesaw_room::{Input, LinkId};
use str0m::change::{SdpAnswer, SdpOffer, SdpPendingOffer};
use str0m::channel::{ChannelConfig, ChannelId, Reliability};
use str0m::net::{Protocol, Receive, Transmit};
use str0m::{Candidate, Event, Output, Rtc, RtcError};

/// The high and low water marks of the live channel's buffer, as in the app. Deltas are held back above the first, and
/// sent again once the buffer has shrunk to the second.
const CONGESTED_BYTES: usize = 4 * 1024;
const DRAINED_BYTES: usize = 1024;

/// The bytes that may wait on both channels: as many as in Chromium. A host answers a newcomer with
/// the whole state of a game at once.
const WAITING_BYTES: usize = 16 * 1024 * 1024;

/// Why a connection can't go on.
#[derive(Debug, thiserror::Error)]
pub(crate) enum PeerError {
    /// A description of the other side can't be read.
    #[error("a session description that can't be read")]
    Description,
    /// An answer came without an offer.
    #[error("an answer without an offer")]
    NoOffer,
    /// The connection takes no more messages, or is closed.
    #[error("the connection is closed")]
    Closed,
    #[error(transparent)]
    Rtc(#[from] RtcError),
}

/// The next thing to do for a connection.
pub(crate) enum Polled {
    /// Send this packet.
    Packet(Transmit),
    /// Hand this to the session.
    Input(Input),
    /// Wait for a packet, for a command, or until this time.
    Wait(Instant),
}

/// A connection, or an attempt at one.
pub(crate) struct Peer {
    link: LinkId,
    local: SocketAddr,
    rtc: Rtc,
    /// The control channel and the live one, once there is an offer.
    channels: Option<[ChannelId; 2]>,
    /// How many of them are open.
    open: usize,
    is_congested: bool,
    /// The offer that waits for its answer.
    offer: Option<SdpPendingOffer>,
}

impl Peer {
    /// A connection from this local address. Nothing happens before an offer.
    pub(crate) fn new(link: LinkId, local: SocketAddr) -> Result<Self, PeerError> {
        let builder = Rtc::builder().clear_codecs().set_sctp_max_buffered_amount(WAITING_BYTES);
        let mut rtc = builder.build(Instant::now());
        let candidate = Candidate::host(local, Protocol::Udp).map_err(RtcError::from)?;
        rtc.add_local_candidate(candidate);
        Ok(Self { link, local, rtc, channels: None, open: 0, is_congested: false, offer: None })
    }

    /// Makes an offer. On a connection that has its channels, it restarts ICE.
    pub(crate) fn make_offer(&mut self) -> Result<Input, PeerError> {
        let mut changes = self.rtc.sdp_api();
        if self.channels.is_some() {
            changes.ice_restart(true);
        } else {
            let channels = configs().map(|config| changes.add_channel_with_config(config));
            self.channels = Some(channels);
        }
        let (offer, pending) = changes.apply().ok_or(PeerError::NoOffer)?;
        self.offer = Some(pending);
        Ok(self.described("offer", offer.to_sdp_string()))
    }

    /// Makes an answer to an offer of the other side.
    pub(crate) fn make_answer(&mut self, offer: &str) -> Result<Input, PeerError> {
        let offer = SdpOffer::from_sdp_string(offer).map_err(|_| PeerError::Description)?;
        let answer = self.rtc.sdp_api().accept_offer(offer)?;
        if self.channels.is_none() {
            let mut direct = self.rtc.direct_api();
            self.channels = Some(configs().map(|config| direct.create_data_channel(config)));
        }
        Ok(self.described("answer", answer.to_sdp_string()))
    }

    /// Takes the answer to the offer.
    pub(crate) fn take_answer(&mut self, answer: &str) -> Result<(), PeerError> {
        let answer = SdpAnswer::from_sdp_string(answer).map_err(|_| PeerError::Description)?;
        let offer = self.offer.take().ok_or(PeerError::NoOffer)?;
        Ok(self.rtc.sdp_api().accept_answer(offer, answer)?)
    }

    /// Adds a remote candidate. Browsers hide their addresses behind names that only the local network resolves. Such
    /// candidates are ignored, because the browser reaches this side by itself.
    pub(crate) fn take_candidate(&mut self, candidate: &str) {
        if let Ok(candidate) = Candidate::from_sdp_string(candidate) {
            self.rtc.add_remote_candidate(candidate);
        }
    }

    /// Sends a message. Returns an input if the live channel is congested from now on.
    pub(crate) fn send(
        &mut self,
        which: Channel,
        bytes: &[u8],
    ) -> Result<Option<Input>, PeerError> {
        let Some(mut channel) = self.id(which).and_then(|id| self.rtc.channel(id)) else {
            return if which == Channel::Live { Ok(None) } else { Err(PeerError::Closed) };
        };
        let is_taken = channel.write(true, bytes)?;
        let waiting = channel.buffered_amount();
        match which {
            Channel::Control if !is_taken => Err(PeerError::Closed),
            Channel::Live if waiting > CONGESTED_BYTES && !self.is_congested => {
                self.is_congested = true;
                Ok(Some(Input::Congested { link: self.link }))
            }
            _ => Ok(None),
        }
    }

    /// Whether everything that was sent on the control channel has arrived.
    pub(crate) fn is_flushed(&mut self) -> bool {
        let channel = self.id(Channel::Control).and_then(|id| self.rtc.channel(id));
        channel.is_none_or(|mut channel| channel.buffered_amount() == 0)
    }

    /// Says goodbye to the other side.
    pub(crate) fn close(&mut self) -> Result<(), PeerError> {
        Ok(self.rtc.close()?)
    }

    /// Takes a packet.
    pub(crate) fn receive(&mut self, source: SocketAddr, packet: &[u8]) -> Result<(), PeerError> {
        // A packet of another protocol is not ours.
        if let Ok(packet) = Receive::new(Protocol::Udp, source, self.local, packet) {
            self.rtc.handle_input(str0m::Input::Receive(Instant::now(), packet))?;
        }
        Ok(())
    }

    /// To be called at the time that [`Polled::Wait`] has named.
    pub(crate) fn tick(&mut self) -> Result<(), PeerError> {
        Ok(self.rtc.handle_input(str0m::Input::Timeout(Instant::now()))?)
    }

    /// The next thing to do.
    pub(crate) fn poll(&mut self) -> Result<Polled, PeerError> {
        loop {
            match self.rtc.poll_output()? {
                Output::Transmit(packet) => return Ok(Polled::Packet(packet)),
                Output::Event(event) => {
                    if let Some(input) = self.input(event)? {
                        return Ok(Polled::Input(input));
                    }
                }
                Output::Timeout(_) if !self.rtc.is_alive() => return Err(PeerError::Closed),
                Output::Timeout(at) => return Ok(Polled::Wait(at)),
            }
        }
    }

    fn input(&mut self, event: Event) -> Result<Option<Input>, PeerError> {
        let link = self.link;
        Ok(match event {
            Event::ChannelOpen(id, _) => {
                if Some(id) == self.id(Channel::Live)
                    && let Some(mut channel) = self.rtc.channel(id)
                {
                    channel.set_buffered_amount_low_threshold(DRAINED_BYTES);
                }
                self.open += 1;
                let are_all_open = self.open == Channel::ALL.len();
                are_all_open.then_some(Input::LinkUp { link })
            }
            Event::ChannelData(mut data) => {
                let is_live = Some(data.id) == self.id(Channel::Live);
                let channel = if is_live { Channel::Live } else { Channel::Control };
                // The session refuses a longer message by its length.
                data.data.truncate(PACKET_BYTES + 1);
                Some(Input::Received { link, channel, bytes: data.data })
            }
            Event::ChannelBufferedAmountLow(_) if self.is_congested => {
                self.is_congested = false;
                Some(Input::Drained { link })
            }
            Event::ChannelClose(_) => return Err(PeerError::Closed),
            _ => None,
        })
    }

    fn id(&self, channel: Channel) -> Option<ChannelId> {
        let [control, live] = self.channels?;
        Some(if channel == Channel::Live { live } else { control })
    }

    fn described(&self, kind: &str, sdp: String) -> Input {
        let description = signalling::Description { kind: kind.to_owned(), sdp };
        Input::Described { link: self.link, description }
    }
}

/// The control channel and the live channel. As in the app, they are negotiated: each side creates both itself.
fn configs() -> [ChannelConfig; 2] {
    [Channel::Control, Channel::Live].map(|channel| {
        let is_live = channel == Channel::Live;
        ChannelConfig {
            label: channel.label().to_owned(),
            ordered: !is_live,
            reliability: if is_live {
                Reliability::MaxRetransmits { retransmits: 0 }
            } else {
                Reliability::Reliable
            },
            negotiated: Some(channel.id()),
            protocol: String::new(),
        }
    })
}
