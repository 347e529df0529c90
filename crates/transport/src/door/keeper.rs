//! The host's side of the door.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use game::LinkId;
use proof::key::Secret;
use protocol::handshake;
use protocol::invitation::Invitation;
use protocol::join_code::{self, Call, JoinCode, Reply};
use protocol::name::Name;
use protocol::signalling::{Envelope, Kind, Payload};
use protocol::time::Instant;

use super::line::{Line, text_of};
use super::{ATTEMPTS, Action, Heard, Side};
use crate::cipher::KeyPair;

/// The most knocks that are remembered: those of a school class. A further one is told to wait, and repeats itself.
const KNOCKS: usize = 40;

/// A knock that is not repeated for this long is forgotten. Its sender has gone.
const KNOCK_LIFE: Duration = Duration::from_secs(8);

/// The most calls that are answered in a second. Others are dropped, and their senders repeat them.
const CALLS_PER_SECOND: u32 = 40;

/// The pauses before the socket is opened again: the first, and the longest of those that double.
const RETRY: [Duration; 2] = [Duration::from_secs(2), Duration::from_secs(60)];

/// What becomes of a knock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Policy {
    /// The host decides.
    Ask,
    /// It is admitted.
    Open,
    /// It is refused.
    Closed,
}

#[derive(Debug)]
struct Knock {
    number: u32,
    caller: String,
    key: [u8; 32],
    name: Name,
    heard_at: Instant,
    /// [`Reply::Wait`] until it is decided.
    reply: Reply,
}

/// Holds the code of a game, and answers those who call it.
#[derive(Debug)]
pub struct Keeper {
    invitation: Invitation,
    secret: Secret,
    line: Line,
    attempt: u8,
    is_held: bool,
    /// When the socket is opened again, and the pause after the next failure.
    retry: (Option<Instant>, Duration),
    policy: Policy,
    knocks: Vec<Knock>,
    last_number: u32,
    /// The end of the present second, and the calls in it.
    calls: (Instant, u32),
}

impl Keeper {
    /// Asks the server for the game's code. `secret` is new for each keeper.
    #[must_use]
    pub fn new(now: Instant, invitation: Invitation, secret: Secret) -> Self {
        let mut keeper = Self {
            invitation,
            secret,
            line: Line::default(),
            attempt: 0,
            is_held: false,
            retry: (None, RETRY[0]),
            policy: Policy::Ask,
            knocks: Vec::new(),
            last_number: 0,
            calls: (now, 0),
        };
        keeper.open(now);
        keeper
    }

    /// The code, while the server holds it for this game.
    #[must_use]
    pub fn code(&self) -> Option<JoinCode> {
        self.is_held.then(|| JoinCode::of(self.invitation, self.attempt))
    }

    /// Those who wait for the host's decision, the earliest first, each with a number for [`Self::decide`].
    pub fn waiting(&self) -> impl Iterator<Item = (u32, &Name)> {
        let waiting = self.knocks.iter().filter(|knock| knock.reply == Reply::Wait);
        waiting.map(|knock| (knock.number, &knock.name))
    }

    /// Applies a policy to those who wait, and to all who come.
    pub fn set_policy(&mut self, policy: Policy) {
        self.policy = policy;
        if policy != Policy::Ask {
            for number in self.waiting().map(|(number, _)| number).collect::<Vec<_>>() {
                self.decide(number, policy == Policy::Open);
            }
        }
    }

    /// Gives the link to one who waits, or refuses it.
    pub fn decide(&mut self, number: u32, admits: bool) {
        let waits = |knock: &&mut Knock| knock.number == number && knock.reply == Reply::Wait;
        let Some(knock) = self.knocks.iter_mut().find(waits) else { return };
        let link = || {
            let pair = KeyPair::new(&self.secret, LinkId(number));
            let mut cipher = pair.agree(handshake::Side::Answerer, knock.key)?;
            let record = cipher.seal(format!("{}", self.invitation).as_bytes())?;
            Some(Reply::Link { key: pair.public(), record })
        };
        knock.reply = admits.then(link).flatten().unwrap_or(Reply::No);
        self.line.send(Kind::Answer, knock.caller.clone(), knock.reply.encode());
    }

    fn id(&self) -> String {
        JoinCode::of(self.invitation, self.attempt).to_peer_id()
    }

    fn open(&mut self, now: Instant) {
        self.retry.0 = None;
        self.line.open(now, self.id(), join_code::token(self.invitation));
        // PeerServer sends no `OPEN` to a client that takes an id over, as a new host does. It passes this on.
        self.line.send(Kind::Answer, self.id(), Reply::Wait.encode());
    }

    fn lose_socket(&mut self, now: Instant) {
        self.is_held = false;
        self.line.close();
        let pause = self.retry.1;
        self.retry = (Some(now + pause), (pause * 2).min(RETRY[1]));
    }

    fn handle_signal(&mut self, now: Instant, envelope: &Envelope<Payload>) {
        match (envelope.kind, &envelope.src) {
            (Kind::IdTaken, _) if self.attempt + 1 < ATTEMPTS => {
                (self.attempt, self.is_held) = (self.attempt + 1, false);
                self.open(now);
            }
            (Kind::IdTaken, _) => {
                self.attempt = 0;
                self.lose_socket(now);
            }
            (Kind::Answer, Some(sender)) if *sender == self.id() => {
                (self.is_held, self.retry.1) = (true, RETRY[0]);
            }
            (Kind::Offer, Some(caller)) if self.has_time_for_call(now) => {
                match Call::decode(text_of(envelope)) {
                    Some(Call::Knock { key, name }) => self.handle_knock(now, caller, key, name),
                    Some(Call::Which) => {
                        let reply = Reply::Here(join_code::proof(self.invitation, caller));
                        self.line.send(Kind::Answer, caller.clone(), reply.encode());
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

    fn handle_knock(&mut self, now: Instant, caller: &str, key: [u8; 32], name: Name) {
        let mut reply = Reply::Wait;
        if let Some(knock) = self.knocks.iter_mut().find(|knock| knock.caller == caller) {
            knock.heard_at = now;
            reply = knock.reply.clone();
        } else if let Some(number) = self.last_number.checked_add(1)
            && self.knocks.len() < KNOCKS
        {
            self.last_number = number;
            let (caller, reply) = (caller.into(), Reply::Wait);
            self.knocks.push(Knock { number, caller, key, name, heard_at: now, reply });
            if self.policy != Policy::Ask {
                return self.decide(number, self.policy == Policy::Open);
            }
        }
        self.line.send(Kind::Answer, caller.into(), reply.encode());
    }
}

impl Side for Keeper {
    fn handle_input(&mut self, now: Instant, heard: Heard) {
        self.knocks.retain(|knock| now < knock.heard_at + KNOCK_LIFE);
        match heard {
            Heard::Signal(envelope) => self.handle_signal(now, &envelope),
            Heard::Closed if self.line.is_open() => self.lose_socket(now),
            Heard::Closed | Heard::Tick => {}
        }
        if self.retry.0.is_some_and(|due| due <= now) {
            self.open(now);
        }
        self.line.advance(now);
    }

    fn poll_output(&mut self) -> Option<Action> {
        self.line.poll_output()
    }

    fn next_wake(&self) -> Option<Instant> {
        let expiries = self.knocks.iter().map(|knock| knock.heard_at + KNOCK_LIFE);
        self.line.next_wake(expiries.chain(self.retry.0).min())
    }
}
