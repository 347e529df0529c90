//! Starts a session with a shared state, and takes over what earlier pages of the tab have saved.

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use litemap::LiteMap;
use seesaw_proof::hash::{Purpose, hash, truncated};
use seesaw_proof::key::Secret;
use seesaw_protocol::application::ApplicationId;
use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_protocol::time::{Instant, RoomTime};

use super::directory::Directory;
use super::error::{Error, ErrorQueue};
use super::keeping::{Keep, Keeping, Store};
use super::loading::Loading;
use super::people::People;
use super::presence::Presence;
use super::stamps::Stamps;
use super::time::Time;
use super::value::{Author, State, Value};
use super::{EphemeralMessage, Shared, Source, frame};
use crate::config::{Config, Opening};
use crate::persistence::Saved;
use crate::session::Session;

/// Where this page's state has come from. An empty state alone does not tell a new room from one whose members are
/// away.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Origin {
    /// This page has created the room. That stays so until a reload, after which the origin is `Found`.
    Created,
    /// The page has an invitation, and still looks for the room's state.
    Searching,
    /// The state has come from a member, the browser's storage or the server.
    Found,
    /// Nobody is in the room, and the stores have answered that they have nothing of it. Its members may be asleep, or
    /// the invitation may be dead. The origin becomes `Found` when another member comes.
    Missing,
}

/// What a shell knows beyond the [`Config`].
#[derive(Clone, Debug, Default)]
pub struct Setup {
    /// When the page was loaded, in milliseconds since 1970.
    pub loaded_ms: u64,
    /// The wall clock when the session starts, in milliseconds since 1970.
    pub now_ms: u64,
    /// The [`Session::time_offset_ms`] of an earlier page on this device.
    pub time_offset_ms: Option<i64>,
    /// Whether this member has created the room on an earlier day.
    pub was_creator: bool,
    /// Where the room is kept.
    pub keep: Keep,
    /// Further saved sessions of this room, whose states are merged too.
    pub also_saved: Vec<Vec<u8>>,
    /// The version of the application, or 0 if it states none.
    pub version: u32,
    /// The person whose tab this member is.
    pub person: Option<PlayerId>,
    /// The [`Session::people`] of an earlier page of this tab.
    pub people: Vec<(PlayerId, PlayerId)>,
    /// A secret that every peer must prove in its handshake, besides the invite code.
    pub link_secret: Option<Secret>,
}

/// Whether a page of this room can decode all of a saved session. If not, the shell must not overwrite those bytes.
#[must_use]
pub fn is_readable<T: State>(saved: &[u8], room: RoomId) -> bool {
    decode_saved::<T>(saved, room).is_some()
}

/// What a saved session has for a page of its room, whoever its player was.
struct Restored<T> {
    /// An upper bound of the stamps in the state.
    stamp: RoomTime,
    /// Absent if it was left to the device's store.
    state: Option<T>,
}

/// Returns `None` if the bytes are unreadable or belong to another room.
fn decode_saved<T: State>(bytes: &[u8], room: RoomId) -> Option<Restored<T>> {
    let (_, player) = Saved::room_and_player(bytes)?;
    let Saved { format, now, data, .. } = Saved::decode(bytes, room, player)?;
    let (stamp, state) = match format {
        ..=15 => (now, &data[..]),
        16 => {
            // The name of a clock, its time, the time of the last change, and whether the clock had run since.
            let ((_, _, stamp, _), state) =
                postcard::take_from_bytes::<(u16, RoomTime, RoomTime, bool)>(&data).ok()?;
            (stamp, state)
        }
        _ => postcard::take_from_bytes(&data).ok()?,
    };
    let state = if state.is_empty() { None } else { Some(frame::decode(state).ok()?) };
    Some(Restored { stamp, state })
}

impl<T: State, M: EphemeralMessage> Session<Shared<T, M>> {
    /// As [`new`](Self::new), for a shared state. Pages with another `application` name are refused. Choose a new name
    /// whenever the encoding of `T` or `M` changes.
    ///
    /// The state in [`Config::saved`] is taken over even if another player of the room has saved it. If it can't be
    /// read, [`poll_error`](Self::poll_error) says so at once, and the shell should keep those bytes.
    #[must_use]
    pub fn shared(config: Config, application: &str, now: Instant) -> Self {
        Self::open(config, application, &Setup::default(), now)
    }
}

impl<T: State, M: EphemeralMessage, V: Value<Delta = T>> Session<Shared<T, M, V>> {
    /// As [`shared`](Session::shared), for either kind of state.
    #[doc(hidden)]
    #[must_use]
    pub fn open(config: Config, application: &str, setup: &Setup, now: Instant) -> Self {
        // A `#[derive(Shared)]` struct and a plain lattice can't decode each other's frames. The suffix gives them
        // different application ids, so that such pages refuse each other.
        let suffix = if V::HAS_SUMMARIES { "\0edited in place" } else { "" };
        Self::open_as(config, ApplicationId::named(&format!("{application}{suffix}")), setup, now)
    }

    /// Starts a session of the application `id`, with the merged states of all saved sessions of the room.
    pub(super) fn open_as(
        mut config: Config,
        id: ApplicationId,
        setup: &Setup,
        now: Instant,
    ) -> Self {
        let room_id = config.invitation.room;
        let mut shared = Shared::<T, M, V>::new(&config, setup, now);
        shared.value.set_room_hash(room_hash(&config, id, setup));
        if setup.version == 0 {
            // Nothing proves that this page is the newest: a cache may have supplied yesterday's code.
            shared.value.guard_unknown_data();
        }

        let saved_for = config.saved.as_deref().and_then(Saved::room_and_player);
        let has_new_key = saved_for
            .is_some_and(|(saved_room, player)| saved_room == room_id && player != config.player());
        if has_new_key {
            // The tab was in this room with another key pair, and so as another player. The room therefore exists, and
            // the new player must join it instead of creating it.
            config.opening = Opening::Join;
        }

        // A session of another room is ignored, while an unreadable one is reported.
        let is_other_room = saved_for.is_some_and(|(saved_room, _)| saved_room != room_id);
        let saved = if is_other_room { None } else { config.saved.as_ref() };
        for bytes in setup.also_saved.iter().chain(saved).filter(|bytes| !bytes.is_empty()) {
            if let Err(error) = shared.restore(now, bytes, room_id) {
                shared.errors.report(error);
            }
        }

        let mut session = Self::new(config, id, now, |saved| {
            shared.directory = Directory::new(saved);
            shared
        });
        let (_, room) = session.parts_mut();
        room.set_link_secret(setup.link_secret.clone());
        session
    }

    /// Where the state has come from.
    #[must_use]
    pub fn origin(&self) -> Origin {
        let Shared { origin, keeping, .. } = self.application();
        let have_all_answered =
            keeping.has_answered(Store::Device) && keeping.has_answered(Store::Server);
        match origin {
            // This page hosts, and neither a peer nor a store has supplied a state.
            Origin::Searching if self.room().role().is_host() && have_all_answered => {
                Origin::Missing
            }
            origin => *origin,
        }
    }
}

impl<T: State, M: EphemeralMessage, V: Value<Delta = T>> Shared<T, M, V> {
    fn new(config: &Config, setup: &Setup, now: Instant) -> Self {
        let writer = writer_id(config);
        Self {
            directory: Directory::default(),
            value: V::default(),
            version: 0,
            is_unsaved: false,
            author: Author { writer, loaded_ms: setup.loaded_ms, version: setup.version },
            wall_clock: (now, setup.now_ms),
            people: People::new(config.player(), setup.person, &setup.people),
            origin: match (config.opening, config.incarnation) {
                (Opening::Create, 0) => Origin::Created,
                // The creator has reloaded its page.
                (Opening::Create, _) => Origin::Found,
                (Opening::Join, _) if setup.was_creator => Origin::Found,
                (Opening::Join, _) => Origin::Searching,
            },
            time: Time::new(now, setup.now_ms, setup.time_offset_ms),
            stamps: Stamps::default(),
            keeping: Keeping::new(setup.keep.clone(), &config.secret, now),
            loading: Loading::default(),
            errors: ErrorQueue::default(),
            links: LiteMap::new(),
            inbox: VecDeque::new(),
            presence: Presence::default(),
        }
    }

    /// Merges the state of a saved session.
    fn restore(&mut self, now: Instant, saved: &[u8], room: RoomId) -> Result<(), Error> {
        let Restored { stamp, state } = decode_saved(saved, room).ok_or(Error::Unreadable)?;
        self.stamps.observe(stamp);
        let Some(state) = state else { return Ok(()) };
        self.merge_incoming(now, &state, saved.len(), Source::Tab)
    }
}

/// What a backup says of its room. Backups are stored, so the hash of a room must never change. It gives no access,
/// and it needs the room's secrets, so the server can't tell which room a backup belongs to.
fn room_hash(config: &Config, application: ApplicationId, setup: &Setup) -> [u8; 16] {
    let invitation = config.invitation.to_string();
    let secret = setup.link_secret.as_ref().map_or(&[][..], |secret| &secret.0);
    truncated(hash(Purpose::Backup, &[&frame::encode(&application), invitation.as_bytes(), secret]))
}

/// The id under which this page writes: 32 bits of the player's id, the incarnation, and 16 random bits.
///
/// The state lists every writer for ever, and encodes similar ids compactly, so all page loads of a player share a
/// prefix. The random bits keep the id unique when a browser restores a tab with an old incarnation.
fn writer_id(config: &Config) -> u64 {
    let random =
        u16::from_be_bytes(truncated(hash(Purpose::Nonce, &[b"writer", &config.secret.0])));
    config.player().to_bits() << 32 | u64::from(config.incarnation) << 16 | u64::from(random)
}
