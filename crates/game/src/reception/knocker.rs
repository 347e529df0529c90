//! A newcomer's side of the reception.

use alloc::string::String;
use core::time::Duration;

use seesaw_proof::key::Secret;
use seesaw_protocol::handshake;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::join_code::{self, Call, JoinCode, Reply};
use seesaw_protocol::name::Name;
use seesaw_protocol::signalling::{Envelope, Kind, Payload, TOO_MANY_CODES};
use seesaw_protocol::time::Instant;
use seesaw_protocol::transport::Record;
use seesaw_room::LinkId;

use super::connection::{Connection, text_of};
use super::{Action, Heard, Remark, Side};
use seesaw_room::transport::cipher::KeyPair;

/// The interval of the knocks. Two may be lost before the host forgets the newcomer.
const REPEAT: Duration = Duration::from_millis(2_500);

/// The time without a reply after which the newcomer is told so. A new host has taken the code over by then.
const REPLY_TIMEOUT: Duration = Duration::from_secs(15);

/// How long a newcomer goes on knocking without a reply. The host may be sending the code from a chat.
const KNOCK_TIMEOUT: Duration = Duration::from_mins(5);

/// What has become of a knock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// Nobody has replied yet.
    NotYet,
    /// The host has heard it, and has not decided.
    Heard,
    /// The host has sent the invitation, or this browser already has the invitation of the game with this code.
    Admitted(Invitation),
    /// The host says no.
    Refused,
    /// The host lets nobody new in.
    Closed,
    /// No game has this code.
    Unknown,
    /// Somebody holds the code, but does not reply. That page may be suspended, or may run another version.
    Unanswered,
    /// The server has had too many wrong codes from this address.
    TooManyGuesses,
    /// The server can't be reached.
    Unreachable,
}

/// What a knocker knows of the game.
#[derive(Clone, Copy, Debug)]
enum Errand {
    /// A person has typed a code. `former` is the invitation of the game that this browser has last played in.
    Typed { former: Option<Invitation> },
    /// The browser's player was removed from the game of `invitation`. `is_found` says whether the holder of the code
    /// has proved that it hosts that game: another game may have the first code.
    AfterRemoval { invitation: Invitation, is_found: bool },
}

/// Knocks until the answer is final. Without a reply it knocks for five minutes, so [`Answer::Unknown`],
/// [`Answer::Unanswered`] and [`Answer::Unreachable`] are final only once there is no [next wake](Side::next_wake). Our
/// server counts the repeated knocks as one guess.
#[derive(Debug)]
pub struct Knocker {
    code: JoinCode,
    name: Name,
    /// The name of the removed player, for [`Errand::AfterRemoval`].
    removed: Option<Name>,
    secret: Secret,
    pair: KeyPair,
    errand: Errand,
    connection: Connection,
    /// The knocker's own signalling id.
    id: String,
    answer: Answer,
    /// The keeper's remark on its last reply.
    remark: Option<Remark>,
    /// A remark whose reply has not arrived yet.
    next_remark: Option<Remark>,
    /// When the server last said that nobody holds the code.
    expired_at: Option<Instant>,
    has_given_up: bool,
    /// [`KNOCK_TIMEOUT`] after the host's last reply, or after the first knock.
    patient_until: Instant,
    next_knock: Instant,
    gives_up_at: Instant,
}

impl Knocker {
    /// Knocks under a name. `secret` is new for each knocker.
    ///
    /// `former` is the invitation of the game that this browser has last played in. If the code belongs to that game,
    /// the answer is `former`, even if the door is closed. The host need not decide, because its session recognises
    /// players by their keys.
    #[must_use]
    pub fn new(
        now: Instant,
        code: JoinCode,
        name: Name,
        former: Option<Invitation>,
        secret: Secret,
    ) -> Self {
        Self::start(now, code, name, None, Errand::Typed { former }, secret)
    }

    /// Knocks under `name` at a game from which this browser's player `removed` was removed. Such a knock is never
    /// admitted automatically.
    #[must_use]
    pub fn after_removal(
        now: Instant,
        invitation: Invitation,
        name: Name,
        removed: Name,
        secret: Secret,
    ) -> Self {
        let errand = Errand::AfterRemoval { invitation, is_found: false };
        Self::start(now, JoinCode::of(invitation, 0), name, Some(removed), errand, secret)
    }

    fn start(
        now: Instant,
        code: JoinCode,
        name: Name,
        removed: Option<Name>,
        errand: Errand,
        secret: Secret,
    ) -> Self {
        let mut knocker = Self {
            code,
            name,
            removed,
            pair: KeyPair::new(&secret, LinkId(0)),
            secret,
            errand,
            connection: Connection::default(),
            id: String::new(),
            answer: Answer::NotYet,
            remark: None,
            next_remark: None,
            expired_at: None,
            has_given_up: false,
            patient_until: now + KNOCK_TIMEOUT,
            next_knock: now,
            gives_up_at: now + REPLY_TIMEOUT,
        };
        knocker.knock(now);
        knocker
    }

    /// The answer so far.
    #[must_use]
    pub const fn answer(&self) -> Answer {
        self.answer
    }

    /// What the keeper has said about the answer, if anything.
    #[must_use]
    pub const fn remark(&self) -> Option<&Remark> {
        self.remark.as_ref()
    }

    /// The code at which this knocks.
    #[must_use]
    pub const fn code(&self) -> JoinCode {
        self.code
    }

    const fn waits(&self) -> bool {
        match self.answer {
            Answer::NotYet | Answer::Heard => true,
            Answer::Unknown | Answer::Unanswered | Answer::Unreachable => !self.has_given_up,
            _ => false,
        }
    }

    fn set_answer(&mut self, now: Instant, answer: Answer) {
        self.answer = answer;
        if answer == Answer::Heard {
            self.patient_until = now + KNOCK_TIMEOUT;
        }
        self.gives_up_at = if self.has_failed() { self.patient_until } else { now + REPLY_TIMEOUT };
    }

    const fn has_failed(&self) -> bool {
        matches!(self.answer, Answer::Unknown | Answer::Unanswered | Answer::Unreachable)
    }

    fn time_out(&mut self, now: Instant) {
        if self.has_failed() {
            self.has_given_up = true;
        } else if !self.connection.is_registered() {
            self.set_answer(now, Answer::Unreachable);
        } else if self.is_code_vacant(now) {
            self.set_answer(now, Answer::Unknown);
        } else {
            self.set_answer(now, Answer::Unanswered);
        }
    }

    fn is_code_vacant(&self, now: Instant) -> bool {
        self.expired_at.is_some_and(|at| now < at + REPLY_TIMEOUT)
    }

    /// Extends the timeouts by the time for which the page was suspended. It has not knocked in that time, so the
    /// silence says nothing about the host or the server.
    fn discount_sleep(&mut self, now: Instant) {
        let overdue = now.saturating_since(self.next_knock);
        if overdue > REPEAT {
            self.gives_up_at = self.gives_up_at + overdue;
            self.patient_until = self.patient_until + overdue;
            self.next_knock = now;
        }
    }

    fn knock(&mut self, now: Instant) {
        if !self.connection.is_open() {
            self.id = self.connection.open_as_caller(now, &self.secret);
        }
        let has_code = |invitation| JoinCode::candidates(invitation).any(|code| code == self.code);
        let call = match self.errand {
            Errand::Typed { former: Some(former) } if has_code(former) => Call::Which,
            Errand::AfterRemoval { is_found: false, .. } => Call::Which,
            _ => Call::Knock {
                key: self.pair.public(),
                name: self.name.clone(),
                removed: self.removed.clone(),
            },
        };
        self.connection.send(Kind::Offer, self.code.to_peer_id(), call.encode());
        self.next_knock = now + REPEAT;
    }

    /// The answer that a message implies, if any.
    fn read(&mut self, now: Instant, envelope: &Envelope<Payload>) -> Option<Answer> {
        if envelope.kind == Kind::Error {
            let reason = envelope.payload.as_ref()?.msg.as_deref()?;
            return (reason == TOO_MANY_CODES).then_some(Answer::TooManyGuesses);
        }
        let is_from_keeper =
            envelope.src.as_ref().is_some_and(|sender| *sender == self.code.to_peer_id());
        if !is_from_keeper {
            return None;
        }

        match (envelope.kind, Reply::decode(text_of(envelope))) {
            (Kind::Expire, _) => {
                self.expired_at = Some(now);
                // Soon after a reply, the code may only be passing to a new host.
                (self.answer != Answer::Heard).then_some(Answer::Unknown)
            }
            (Kind::Answer, Some(Reply::Wait)) => {
                self.remark = self.next_remark.take();
                Some(Answer::Heard)
            }
            (Kind::Answer, None) => {
                self.next_remark = Remark::decode(text_of(envelope));
                None
            }
            (Kind::Answer, Some(Reply::No)) => Some(Answer::Refused),
            (Kind::Answer, Some(Reply::Closed)) => Some(Answer::Closed),
            (Kind::Answer, Some(Reply::Here(proof))) => self.read_proof(now, proof),
            (Kind::Answer, Some(Reply::Link { key, record })) => {
                self.remark = self.next_remark.take();
                let mut cipher = self.pair.agree(handshake::Side::Offerer, key)?;
                let invitation = cipher.open(&Record::decode(&record)?)?;
                core::str::from_utf8(&invitation).ok()?.parse().ok().map(Answer::Admitted)
            }
            _ => None,
        }
    }

    /// Learns from its proof which game the holder of the code hosts.
    fn read_proof(&mut self, now: Instant, proof: [u8; 16]) -> Option<Answer> {
        let proves = |invitation| join_code::proof(invitation, &self.id) == proof;
        match &mut self.errand {
            // If the proof belongs to another game, `former` is dropped and the next knock is an ordinary one.
            Errand::Typed { former } => {
                let former = former.take()?;
                let is_same_game = proves(former) || proves(Invitation::public(former.room));
                is_same_game.then_some(Answer::Admitted(former))
            }
            Errand::AfterRemoval { is_found: true, .. } => None,
            Errand::AfterRemoval { invitation, is_found } => {
                if proves(*invitation) {
                    *is_found = true;
                } else {
                    let mut later =
                        JoinCode::candidates(*invitation).skip_while(|&it| it != self.code);
                    self.code = later.nth(1)?;
                }
                self.knock(now);
                None
            }
        }
    }
}

impl Side for Knocker {
    fn handle_input(&mut self, now: Instant, heard: Heard) {
        if !self.waits() {
            return;
        }
        self.discount_sleep(now);
        self.connection.record(&heard);
        match heard {
            Heard::Signal(envelope) => {
                if self.answer == Answer::Unreachable {
                    // Any message shows that the server is back.
                    self.set_answer(now, Answer::NotYet);
                }
                if let Some(answer) = self.read(now, &envelope) {
                    self.set_answer(now, answer);
                }
            }
            Heard::Closed => {
                self.next_knock = self.next_knock.max(self.connection.lose_as_caller(REPEAT));
                if self.answer == Answer::NotYet {
                    self.set_answer(now, Answer::Unreachable);
                }
            }
            Heard::NetworkChanged => {
                self.connection.close();
                self.knock(now);
            }
            Heard::Tick if self.gives_up_at <= now => self.time_out(now),
            Heard::Tick if self.next_knock <= now => self.knock(now),
            Heard::Tick | Heard::ForeignServer => {}
        }
        if self.waits() { self.connection.advance(now) } else { self.connection.close() }
    }

    fn poll_output(&mut self) -> Option<Action> {
        self.connection.poll_output()
    }

    fn next_wake(&self) -> Option<Instant> {
        let due = self.waits().then(|| self.next_knock.min(self.gives_up_at));
        self.connection.next_wake(due)
    }
}
