//! The session of one player, as the host or as a guest, sans-IO.
//!
//! [`Session::handle_input`] takes one input in, and then does everything that is due at its time, in
//! the order of [`Session::advance`]. The session coordinates; its state belongs to owners with
//! private fields, each in a file of its own:
//!
//! - [`replicated`]: the replicated state and its digest;
//! - [`links`]: the links by id; of a link its negotiation and its greeting, and of its peer the
//!   liveness, the queue of deltas and the anti-entropy;
//! - [`role`] and [`discovery`]: whether this player hosts, follows a host, or searches for one;
//! - [`presence`] and [`absences`]: the players who are connected, and since when others are away;
//! - [`pauses`] and [`gestures`]: who is ready to go on, and what players show each other meanwhile;
//! - [`writers`]: this replica's own entries of each round, with their hash chains;
//! - [`sealing`]: the hashes of the final counts of a round, and whether the counts are revealed;
//! - [`outbox`] and [`wake_timer`]: what the shell must do, and when to wake the session;
//! - [`buffers`]: the memory that every press needs;
//! - [`persistence`] and [`page_lifecycle`]: what a reload brings back, and whether the page sleeps.
//!
//! The other files say how the session acts on them. Their functions are named by what they react
//! to: `handle_…` for inputs, `receive_…` for messages of a peer, `advance_…` for what is due at a
//! time.
//!
//! - [`connect`]: from a dial at an address to open channels;
//! - [`ice_restart`]: a new path for a link whose path died;
//! - [`handshake`]: hellos and proofs, and whether a link may stay;
//! - [`signing`] and [`verification`]: this player's signatures, and those in the messages of a peer;
//! - [`messages`]: a peer's message, decoded and handed on; [`refusals`]: one that is refused;
//! - [`merging`]: a delta, from the state to the queues of the peers;
//! - [`synchronisation`]: deltas, digests, pulls and pushes; [`live_counts`]: counts while a round runs;
//!   [`broadcast`]: those of a game with many players;
//! - [`start_over`]: a guest whose state is ahead of its host's gives it up;
//! - [`keep_alive`]: pings, and the end of links that fell silent; [`suspicion`]: a host that did;
//! - [`leadership`]: how a player becomes the host, and what happens when the host is lost;
//! - [`terms`]: which host a player follows; [`incumbency`]: when it keeps the one that it has;
//!   [`host_search`]: how it finds the host;
//! - [`removals`]: how the host removes a player, and how the others learn of it;
//! - [`rounds`]: presses, and the stages that the host calls; [`stages`]: which one may follow;
//! - [`scores`]: the scores of the match so far; [`rhythm`]: whether a program presses the keys;
//! - [`snapshot`] and [`statistics`]: what there is to show.

mod absences;
mod broadcast;
mod buffers;
mod connect;
mod discovery;
mod gestures;
mod handshake;
mod host_search;
mod ice_restart;
mod incumbency;
mod keep_alive;
mod leadership;
mod links;
mod live_counts;
mod merging;
mod messages;
mod outbox;
mod page_lifecycle;
mod pauses;
mod persistence;
mod presence;
mod refusals;
mod removals;
mod replicated;
mod rhythm;
mod role;
mod rounds;
mod scores;
mod sealing;
mod signing;
mod snapshot;
mod stages;
mod start_over;
mod statistics;
mod suspicion;
mod synchronisation;
mod terms;
#[cfg(test)]
mod tests;
mod verification;
mod wake_timer;
mod writers;

use alloc::vec::Vec;

use crdt::GSet;
use proof::key::{PublicKey, Secret, SignedBy};
use protocol::delta::{Profile, StampedProfile};
use protocol::id::{GameId, PlayerId, Replica};
use protocol::invitation::{Invitation, InviteCodes};
use protocol::membership::Member;
use protocol::peer::{Channel, Message, Vote};
use protocol::stage::{RoundId, Stage};
use protocol::time::{GameTime, Instant};

use crate::clock::Clock;
use crate::config::{Config, Opening};
use crate::input::{Control, Input};
use crate::limits;
use crate::numbers::Numbers;
use crate::output::{Command, Output};
use crate::party::Fouls;
use crate::signalling::Signalling;
use crate::snapshot::Ending;
use crate::state::GameState;
use crate::token_bucket::TokenBucket;
use crate::writer::Writer;
use absences::Absences;
use buffers::Buffers;
use discovery::Discovery;
use gestures::Gestures;
use links::Links;
use live_counts::UnprovedCounts;
use outbox::Outbox;
use page_lifecycle::PageLifecycle;
use pauses::Votes;
use persistence::Persistence;
use presence::Presence;
use replicated::Replicated;
use rhythm::Rhythm;
use role::Role;
use sealing::Sealing;
pub use statistics::{Leadership, LeadershipRole, LinkStatistics, SessionStatistics};
use terms::LoneTerms;
use wake_timer::WakeTimer;
use writers::Writers;

/// A player's session in a game. See the [crate]'s example.
#[derive(Clone, Debug)]
pub struct Session {
    game: GameId,
    /// The code that new players must know, and former ones: that of the link with which this page was
    /// opened, or those of the latest stage that changed them.
    invite_codes: InviteCodes,
    me: Replica,
    key: PublicKey,
    secret: Secret,
    /// This player's request to join, once the shell has signed it.
    request: Option<SignedBy>,
    /// This player's profile. The state may lose it if a host fills the state with others.
    profile: StampedProfile,
    writers: Writers,
    /// The rhythm of this player's presses in the last round that it has played.
    rhythm: Rhythm,
    /// Its presses on red in that round.
    fouls: Fouls,
    sealing: Sealing,
    replicated: Replicated,
    clock: Clock,
    role: Role,
    presence: Presence,
    absences: Absences,
    /// The terms in which somebody has hosted alone while this host had guests.
    lone_terms: LoneTerms,
    /// The host that last took this player's place, and when.
    relieved_by: Option<(Replica, Instant)>,
    /// The players who have been the host of this session or of the saved one, and so may have removed its player.
    followed: GSet<PlayerId>,
    votes: Votes,
    gestures: Gestures,
    unproved_counts: UnprovedCounts,
    numbers: Numbers,
    links: Links,
    /// How many more offers of strangers are answered.
    strangers: TokenBucket,
    signalling: Signalling,
    outbox: Outbox,
    buffers: Buffers,
    wake: WakeTimer,
    persistence: Persistence,
    /// Whether this player was in the game with another version of the page, whose state this one can't read.
    /// It begins the game anew if it finds nobody.
    has_old_state: bool,
    page: PageLifecycle,
}

impl Session {
    /// A session that begins at `now`: it opens its address at the signalling server, and then
    /// hosts the game or looks for its host.
    #[must_use]
    pub fn new(config: Config, now: Instant) -> Self {
        let player = config.player();
        let Config { invitation, key, incarnation, token, profile, opening, .. } = config;
        let Config { saved, saved_age, seed, secret, .. } = config;
        let Invitation { game, code } = invitation;
        let mut session = Self {
            game,
            invite_codes: InviteCodes::new(code),
            me: Replica { player, incarnation },
            key,
            secret,
            request: None,
            profile: StampedProfile { stamp: 0, profile: profile.clone(), signed_by: None },
            writers: Writers::default(),
            rhythm: Rhythm::default(),
            fouls: Fouls::default(),
            sealing: Sealing::default(),
            replicated: Replicated::default(),
            clock: Clock::set(now, limits::FIRST_TIME),
            role: Role::Discovering(Discovery::new(now)),
            presence: Presence::new(Vec::new()),
            absences: Absences::new(),
            lone_terms: LoneTerms::default(),
            relieved_by: None,
            followed: GSet::new(),
            votes: Votes::new(now),
            gestures: Gestures::new(now),
            unproved_counts: UnprovedCounts::default(),
            numbers: Numbers::new(now),
            links: Links::new(),
            strangers: TokenBucket::new(limits::STRANGERS, now),
            // A xorshift generator with a seed of 0 would only ever give 0.
            signalling: Signalling::new(game, player, token, seed | 1, now),
            outbox: Outbox::new(),
            buffers: Buffers::default(),
            wake: WakeTimer::new(),
            persistence: Persistence::new(),
            has_old_state: false,
            page: PageLifecycle::new(now),
        };
        if let Some(bytes) = saved {
            session.restore(now, &bytes, saved_age);
        }
        session.outbox.command(Command::Sign { statement: Member::statement(player) });
        session.set_profile(profile);
        if session.hosts_at_once(opening) {
            session.claim(now);
        }
        session.advance(now);
        session
    }

    /// Takes in what happened at `now`. Times must not fall from one call to the next.
    pub fn handle_input(&mut self, now: Instant, input: Input) {
        if self.role.is_ended() {
            return;
        }
        if self.page.record_call(now) {
            self.forgive_silence(now);
        }
        let is_late = self.wake.next().is_some_and(|at| at + limits::SLEEP_THRESHOLD < now);
        if is_late {
            self.signalling.forgive_silence();
            self.signalling.doubt_host_address(now);
        }
        if is_late || matches!(input, Input::Resumed) {
            self.discover_anew(now);
        }
        match input {
            Input::Tick => {}
            Input::Press { direction, at } => self.handle_press(now, direction, at),
            Input::Control(control) => self.handle_control(now, control),
            Input::Signalled { socket, envelope } => self.handle_signalling(now, socket, envelope),
            Input::SocketClosed { socket } => self.signalling.handle_closed(now, socket),
            Input::Described { link, description } => self.handle_described(link, description),
            Input::Gathered { link, candidate } => self.handle_gathered(link, candidate),
            Input::LinkUp { link } => self.handle_link_up(now, link),
            Input::LinkDown { link } => self.handle_link_down(now, link),
            Input::Received { link, channel, bytes } => {
                self.handle_received(now, link, channel, &bytes);
                if channel == Channel::Live && self.awaits_broadcast(now) {
                    return;
                }
            }
            Input::Signed { statement, signature } => self.handle_signed(now, statement, signature),
            Input::Verified { link, are_valid } => self.handle_verified(now, link, are_valid),
            Input::Congested { link } => self.set_congested(link, true),
            Input::Drained { link } => self.set_congested(link, false),
            Input::Unloading => self.handle_unloading(now),
            Input::Resumed => self.handle_resumed(now),
        }
        self.advance(now);
    }

    /// The next output: a command that the shell must carry out, or an event that it may show.
    /// `None` once there are no more. The shell calls it until then after [`Session::new`] and
    /// after every input.
    pub fn poll_output(&mut self) -> Option<Output> {
        self.outbox.poll()
    }

    /// When the session next wants an [`Input::Tick`] if nothing else happens; `None` once it has
    /// ended.
    #[must_use]
    pub fn next_wake(&self) -> Option<Instant> {
        self.wake.next()
    }

    /// The replicated state.
    #[must_use]
    pub fn state(&self) -> &GameState {
        self.replicated.state()
    }

    /// This replica: the player and its incarnation.
    #[must_use]
    pub fn replica(&self) -> Replica {
        self.me
    }

    /// This replica's own entries of a round, if it plays or has played it. They may have presses that the state
    /// still lacks ([`limits::HIDDEN_FINISH`]).
    #[must_use]
    pub fn writer(&self, round: RoundId) -> Option<&Writer> {
        self.writers.get(round)
    }

    /// The game's time, as this session estimates it.
    #[must_use]
    pub fn game_time(&self, now: Instant) -> GameTime {
        self.clock.game(now)
    }

    /// Does everything that is due, and finds out when more is.
    fn advance(&mut self, now: Instant) {
        self.wake.clear();
        if self.state().is_removed(self.me.player) {
            self.end(Ending::Removed);
        } else if !matches!(self.role, Role::Unloaded) {
            self.close_lost_offers(now);
            self.advance_links(now);
            self.advance_ice_restarts(now);
            self.advance_deferred_claims(now);
            self.advance_role(now);
            self.writers.expire(now, self.replicated.state(), self.me);
            self.advance_round(now);
            self.refuse_outdated(now);
            self.advance_gestures(now);
            self.advance_departures(now);
        }
        if self.role.is_ended() {
            self.wake.clear();
            // The player may come back, and nobody else may have its last presses.
            if self.next_save(now).is_some() {
                self.save(now);
            }
        } else {
            self.flush(now);
            self.advance_saving(now);
            if let Some(at) = self.signalling.advance(now) {
                self.wake.wake_at(at);
            }
        }
        self.outbox.commands(self.signalling.take_commands());
    }

    /// Whether a new session hosts without looking for a host: its player makes the game, or returns to a
    /// game in which it was alone.
    fn hosts_at_once(&self, opening: Opening) -> bool {
        let (state, me) = (self.state(), self.me.player);
        // A player that never got into the game does not return to it, nor does one that was loaded
        // again before it knew who is in it.
        let knows_host = state.host_term().is_some_and(|term| state.remembers(term.host.player));
        let is_returning = state.is_member(me) && knows_host;
        // The others may have gone on with the new version of the page.
        let is_founder = opening == Opening::Create && !self.has_old_state;
        // The player who replaced the link may be there.
        let has_new_link = self.invite_codes != self.known_invite_codes();
        (is_founder || is_returning) && self.presence.is_alone(me) && !has_new_link
    }
}

/// Controls of the player, and the life of the page.
impl Session {
    fn handle_control(&mut self, now: Instant, control: Control) {
        match control {
            Control::Start => self.handle_next(now, &Stage::Lobby),
            Control::Next => self.handle_next(now, &Stage::Result),
            Control::Rematch(settings) => self.handle_rematch(now, settings),
            Control::ToLobby => self.handle_to_lobby(),
            Control::EndMatch => self.handle_end_match(),
            Control::Ready(true) => self.handle_vote(now, Vote::Ready),
            Control::Ready(false) => self.handle_vote(now, Vote::NotReady),
            Control::Hold => self.handle_vote(now, Vote::Hold),
            Control::HandOver(player) => self.ask_to_host(player),
            Control::CloseDoor(door_closed) => self.handle_door(door_closed),
            Control::ReplaceLink => self.handle_replace_link(),
            Control::React(reaction) => self.handle_react(now, reaction),
            Control::Settings(settings) => self.handle_settings(settings),
            Control::Remove(player) => self.handle_remove(player),
            Control::Profile(profile) => {
                let mechanical_in = self.profile.profile.mechanical_in;
                self.set_profile(Profile { mechanical_in, ..profile });
            }
            Control::Leave => self.end(Ending::Left),
        }
    }

    /// The page is closed or hidden, and may come back.
    fn handle_unloading(&mut self, now: Instant) {
        self.say_goodbye();
        if self.state().is_member(self.me.player) {
            self.save(now);
        }
        self.role = Role::Unloaded;
    }

    /// The page is shown again, or there is another reason to check everything.
    fn handle_resumed(&mut self, now: Instant) {
        self.forgive_silence(now);
        self.signalling.retry(now);
        if matches!(self.role, Role::Unloaded) {
            self.resume_role(now);
        }
    }

    /// Ends the session.
    fn end(&mut self, ending: Ending) {
        self.say_goodbye();
        self.role = Role::Ended(ending);
    }

    /// Sends what waits and a goodbye on every link, and then closes all links and sockets.
    fn say_goodbye(&mut self) {
        self.reveal_except(None);
        for id in self.links.established() {
            self.flush_reliably(id);
            self.outbox.send(id, Message::Bye);
        }
        for id in self.links.take_all() {
            self.outbox.close(id);
        }
        self.signalling.close();
    }
}
