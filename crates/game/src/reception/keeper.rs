//! The host's side of the reception.
//!
//! A game moves on to its next code only if another game holds the code before this game has ever held one. Once
//! granted, the code is settled: whenever the keeper loses it, the keeper registers it again. This matters when a
//! player wrongly believes it is the host and briefly takes the code over, which the server reports as a taken id.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use seesaw_proof::key::Secret;
use seesaw_protocol::handshake;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::join_code::{self, Call, JoinCode, Reply};
use seesaw_protocol::name::Name;
use seesaw_protocol::signalling::{Envelope, Kind, Payload};
use seesaw_protocol::time::Instant;
use seesaw_room::{Echoes, LinkId};

use super::connection::{Connection, text_of};
use super::{Action, Heard, Remark, Side};
use crate::admission::Admission;
use seesaw_room::transport::cipher::KeyPair;

/// The most knocks that are stored: enough for a school class. Further callers are told to wait, and knock again.
const KNOCKS: usize = 40;

/// A knock that is not repeated for this long is forgotten. Its sender has gone.
const KNOCK_LIFE: Duration = Duration::from_secs(8);

/// The most calls that are answered in a second. Others are dropped, and their senders repeat them.
const CALLS_PER_SECOND: u32 = 40;

/// The [limits](seesaw_room::ServerTraits::pause) of the delay before the socket is reopened.
const RETRY: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(5));

/// The pause between two probes, which the keeper sends to its own id. A socket can be dead and still seem open.
const PROBE_INTERVAL: Duration = Duration::from_secs(5);

/// How long a probe may take to come back, including the time to open the socket.
const PROBE_TIMEOUT: Duration = Duration::from_secs(10);

/// A step that is overdue by this much shows that the page has slept, possibly for longer than a knock lives.
const SLEEP: Duration = KNOCK_LIFE.saturating_sub(PROBE_INTERVAL);

/// Who can be asked about a newcomer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Decider {
    /// The person at the page that holds the code.
    Host,
    /// A display holds the code, and this player is away or about to take over.
    Awaited(Name),
    /// A display holds the code, and no player is connected or away.
    Nobody,
}

#[derive(Debug)]
struct Knock {
    number: u32,
    caller: String,
    key: [u8; 32],
    name: Name,
    /// The name of the removed player, if the caller's browser had one in this game.
    removed: Option<Name>,
    heard_at: Instant,
    /// [`Reply::Wait`] until it is decided.
    reply: Reply,
    is_approved_by_host: bool,
}

/// What the keeper does next with its socket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Open,
    Probe,
    /// The probe has not come back.
    TimeOut,
}

/// Holds a game's code on the signalling server, and answers calls to that code.
#[derive(Debug)]
pub struct Keeper {
    invitation: Invitation,
    secret: Secret,
    connection: Connection,
    /// The code that is held or asked for.
    code: JoinCode,
    is_settled: bool,
    next: (Instant, Step),
    admission: Admission,
    decider: Decider,
    is_in_round: bool,
    knocks: Vec<Knock>,
    last_number: u32,
    /// The rate limit's window: when the current second ends, and how many calls have arrived in it.
    calls: (Instant, u32),
}

impl Keeper {
    /// Asks the server for `known`, the code that the game had before, or else for the game's first code. `echoes`
    /// is the session's finding, and `secret` is new for each keeper.
    #[must_use]
    pub fn new(
        now: Instant,
        invitation: Invitation,
        known: Option<JoinCode>,
        echoes: Echoes,
        secret: Secret,
    ) -> Self {
        let mut keeper = Self {
            invitation,
            secret,
            connection: Connection::default(),
            code: known.unwrap_or_else(|| JoinCode::of(invitation, 0)),
            is_settled: known.is_some(),
            next: (now, Step::Open),
            admission: Admission::Ask,
            decider: Decider::Host,
            is_in_round: false,
            knocks: Vec::new(),
            last_number: 0,
            calls: (now, 0),
        };
        keeper.record_echoes(echoes);
        keeper.open(now);
        keeper
    }

    /// The code, once the server has granted it to this game. It does not change after that.
    #[must_use]
    pub fn code(&self) -> Option<JoinCode> {
        self.is_settled.then_some(self.code)
    }

    /// The newcomers who await the host's decision, earliest first, each with a number for [`Self::decide`].
    pub fn waiting(&self) -> impl Iterator<Item = (u32, &Name)> {
        let waiting = self.knocks.iter().filter(|knock| knock.reply == Reply::Wait);
        waiting.map(|knock| (knock.number, &knock.name))
    }

    /// The name of the removed player, if the knock `number` comes from a browser whose player was removed from this
    /// game.
    #[must_use]
    pub fn removed_name(&self, number: u32) -> Option<&Name> {
        self.knocks.iter().find(|knock| knock.number == number)?.removed.as_ref()
    }

    /// Sets how waiting knocks and future ones are answered.
    pub fn set_admission(&mut self, admission: Admission) {
        self.admission = admission;
        self.answer_automatically();
    }

    /// Sets who can be asked. If nobody can, [`Admission::Ask`] lets a newcomer in, who then becomes the host.
    pub fn set_decider(&mut self, decider: Decider) {
        self.decider = decider;
        self.answer_automatically();
    }

    /// Sets whether the host is in a round. Those who wait learn it with their next knock.
    pub(super) const fn set_in_round(&mut self, is_in_round: bool) {
        self.is_in_round = is_in_round;
    }

    pub(super) fn record_echoes(&mut self, echoes: Echoes) {
        self.connection.server.record_echoes(echoes);
    }

    /// Admits or refuses the waiting knock `number`, as the host has chosen. An admitted newcomer receives the
    /// invitation.
    pub fn decide(&mut self, number: u32, admits: bool) {
        let waits = |knock: &Knock| knock.number == number && knock.reply == Reply::Wait;
        let Some(index) = self.knocks.iter().position(waits) else { return };
        self.knocks[index].is_approved_by_host = admits;
        self.answer(index, admits);
    }

    /// Answers the waiting knocks about which nobody needs to be asked.
    fn answer_automatically(&mut self) {
        for index in 0..self.knocks.len() {
            let knock = &self.knocks[index];
            if knock.reply == Reply::Wait
                && let Some(admits) = self.automatic_answer(knock)
            {
                self.answer(index, admits);
            }
        }
    }

    /// Whether a knock is admitted; `None` if a person must decide.
    fn automatic_answer(&self, knock: &Knock) -> Option<bool> {
        match self.admission {
            Admission::Closed => Some(false),
            // Only a host can take back what a host has decided.
            _ if knock.removed.is_some() => None,
            Admission::Open => Some(true),
            Admission::Ask if self.decider == Decider::Nobody => Some(true),
            Admission::Ask => None,
        }
    }

    fn answer(&mut self, index: usize, admits: bool) {
        let knock = &mut self.knocks[index];
        let encrypt_invitation = || {
            let pair = KeyPair::new(&self.secret, LinkId(knock.number));
            let mut cipher = pair.agree(handshake::Side::Answerer, knock.key)?;
            let record = cipher.seal(format!("{}", self.invitation).as_bytes())?;
            Some(Reply::Link { key: pair.public(), record })
        };
        // A newcomer whose key is unusable is refused too.
        knock.reply = if admits { encrypt_invitation().unwrap_or(Reply::No) } else { Reply::No };

        if self.admission == Admission::Closed {
            knock.reply = Reply::Closed;
            // Even after a new invitation, a former player knows the game's id, and the session admits that player.
            let proof = join_code::proof(Invitation::public(self.invitation.room), &knock.caller);
            self.connection.send(Kind::Answer, knock.caller.clone(), Reply::Here(proof).encode());
        }
        let caller = knock.caller.clone();
        self.send_reply(&caller);
    }

    /// Tells a caller how its knock stands. A caller whose knock is not stored is told to wait.
    fn send_reply(&mut self, caller: &str) {
        let knock = self.knocks.iter().find(|knock| knock.caller == caller);
        let reply = knock.map_or(&Reply::Wait, |knock| &knock.reply);
        let remark = match (reply, &self.decider) {
            (Reply::Wait, Decider::Awaited(name)) => Some(Remark::Awaiting(name.clone())),
            (Reply::Wait, Decider::Host) if self.is_in_round => Some(Remark::InRound),
            (Reply::Link { .. }, _) if knock.is_some_and(|knock| knock.is_approved_by_host) => {
                Some(Remark::ApprovedByHost)
            }
            _ => None,
        };
        if let Some(remark) = remark {
            self.connection.send(Kind::Answer, caller.into(), remark.encode());
        }
        self.connection.send(Kind::Answer, caller.into(), reply.encode());
    }

    fn open(&mut self, now: Instant) {
        self.connection.open(now, self.code.to_peer_id(), join_code::token(self.invitation));
        // PeerServer sends no `OPEN` to a new host that takes the id over, but it does forward a probe.
        self.probe(now, false);
    }

    fn probe(&mut self, now: Instant, is_open_late: bool) {
        if self.connection.server.should_probe(is_open_late) {
            self.connection.send(Kind::Answer, self.code.to_peer_id(), Reply::Wait.encode());
            self.next = (now + PROBE_TIMEOUT, Step::TimeOut);
        } else {
            // The steps go on without probes, because an overdue step reveals a sleep.
            self.next = (now + PROBE_INTERVAL, Step::Probe);
        }
    }

    fn time_out(&mut self, now: Instant) {
        self.record_failed_probe();
        if self.trusts_socket() {
            self.next = (now + PROBE_INTERVAL, Step::Probe);
        } else {
            self.lose_socket(now);
        }
    }

    fn record_failed_probe(&mut self) {
        if self.connection.is_registered() {
            self.record_echoes(Echoes::Missing);
        }
    }

    fn trusts_socket(&self) -> bool {
        self.connection.is_registered() && self.connection.server.trusts_open()
    }

    fn lose_socket(&mut self, now: Instant) {
        let pause = self.connection.lose(RETRY);
        self.next = (now + pause, Step::Open);
    }

    /// Moves on to the next candidate code, because another game holds this one.
    fn try_next_code(&mut self, now: Instant) {
        let next = JoinCode::candidates(self.invitation).skip_while(|&it| it != self.code).nth(1);
        self.code = next.unwrap_or_else(|| JoinCode::of(self.invitation, 0));
        if next.is_some() { self.open(now) } else { self.lose_socket(now) }
    }

    fn handle_signal(&mut self, now: Instant, envelope: &Envelope<Payload>) {
        match (envelope.kind, &envelope.src) {
            (Kind::Open, _) => self.is_settled = true,
            (Kind::IdTaken, _) if self.is_settled => self.lose_socket(now),
            (Kind::IdTaken, _) => self.try_next_code(now),
            (Kind::Answer, Some(sender)) if *sender == self.code.to_peer_id() => {
                self.is_settled = true;
                self.record_echoes(Echoes::Work);
                self.next = (now + PROBE_INTERVAL, Step::Probe);
            }
            (Kind::Offer, Some(caller)) if self.has_time_for_call(now) => {
                match Call::decode(text_of(envelope)) {
                    Some(Call::Knock { key, name, removed }) => {
                        self.handle_knock(now, caller, key, name, removed);
                    }
                    Some(Call::Which) => {
                        let reply = Reply::Here(join_code::proof(self.invitation, caller));
                        self.connection.send(Kind::Answer, caller.clone(), reply.encode());
                    }
                    None => {}
                }
            }
            _ => {}
        }
    }

    fn has_time_for_call(&mut self, now: Instant) -> bool {
        if self.calls.0 <= now {
            self.calls = (now + Duration::from_secs(1), 0);
        }
        self.calls.1 = self.calls.1.saturating_add(1);
        self.calls.1 <= CALLS_PER_SECOND
    }

    fn handle_knock(
        &mut self,
        now: Instant,
        caller: &str,
        key: [u8; 32],
        name: Name,
        removed: Option<Name>,
    ) {
        if let Some(knock) = self.knocks.iter_mut().find(|knock| knock.caller == caller) {
            knock.heard_at = now;
        } else if let Some(number) = self.last_number.checked_add(1)
            && self.knocks.len() < KNOCKS
        {
            self.last_number = number;
            let knock = Knock {
                number,
                caller: caller.into(),
                key,
                name,
                removed,
                heard_at: now,
                reply: Reply::Wait,
                is_approved_by_host: false,
            };
            let automatic_answer = self.automatic_answer(&knock);
            self.knocks.push(knock);
            if let Some(admits) = automatic_answer {
                self.answer(self.knocks.len() - 1, admits);
                return;
            }
        }
        self.send_reply(caller);
    }
}

impl Side for Keeper {
    fn handle_input(&mut self, now: Instant, heard: Heard) {
        self.knocks.retain(|knock| now < knock.heard_at + KNOCK_LIFE);
        let (step_due_at, _) = self.next;
        let has_slept = step_due_at + SLEEP < now;
        self.connection.record(&heard);
        match heard {
            _ if !self.connection.is_open() => {}
            // The socket holds the knocks of the whole sleep, also of callers who have gone. The others knock again.
            _ if has_slept => self.lose_socket(now),
            Heard::Signal(envelope) => self.handle_signal(now, &envelope),
            Heard::Closed => {
                self.record_failed_probe();
                self.lose_socket(now);
            }
            Heard::NetworkChanged if self.trusts_socket() => self.open(now),
            Heard::NetworkChanged | Heard::ForeignServer | Heard::Tick => {}
        }
        match self.next {
            (due, _) if now < due => {}
            (_, Step::Open) => self.open(now),
            (_, Step::Probe) => self.probe(now, !self.connection.is_registered()),
            (_, Step::TimeOut) => self.time_out(now),
        }
        self.connection.advance(now);
    }

    fn poll_output(&mut self) -> Option<Action> {
        self.connection.poll_output()
    }

    fn next_wake(&self) -> Option<Instant> {
        let expiries = self.knocks.iter().map(|knock| knock.heard_at + KNOCK_LIFE);
        self.connection.next_wake(expiries.chain([self.next.0]).min())
    }
}
