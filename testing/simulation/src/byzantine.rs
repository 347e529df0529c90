//! Byzantine (dishonest) players, and a signalling server that lies.
//!
//! Each such player joins with a real session, and hosts when its turn comes. It also sends messages that no honest
//! player would send, and damages or replaces some of its session's messages. These lies cover every message type, and
//! include plausible but false presses, seals and names of other players.
//!
//! Honest sessions can detect these lies, so every promise to honest players must still hold. Lies that nobody can
//! detect are omitted (ADR 0017), such as a removal or a stage from a partitioned group that never existed. So a push
//! is never damaged at random, since the result might be believed; it is replaced with a detectable lie.
//!
//! Two undetectable lies are told anyway. A member claims the next term, which any host but the incumbent accepts (ADR
//! 0003). And a new host tells a false time; the guests' clocks must agree again once that host is gone.

mod clock;
mod lies;

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};

use game::Writer;
use game::delta::{Delta, Digest, LiveCount, PlacedReplica, RoundDelta, Section};
use game::gesture::{Gesture, REACTIONS, Reaction};
use game::message::{self, Message, Verdict, Vote};
use game::stage::{RoundId, Stage, StageRecord};
use seesaw_proof::chain::Element;
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::{Address, PlayerId, Replica};
use seesaw_protocol::limits::MESSAGE_BYTES;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::peer::{Channel, Hello, Refusal};
use seesaw_protocol::signalling::{Description, Envelope, Kind, Payload};
use seesaw_protocol::term::Term;
use seesaw_protocol::time::RoomTime;
use seesaw_room::{Input, LinkId, SocketId};

use crate::event::Delivery;
use crate::ids::TabId;
use crate::scene::Scene;
use crate::tab::Tab;
use crate::workload::Workload;
use clock::FalseClock;
use lies::{
    alone, claim, contradiction, count, counts, encode, member, more_presses, next_number, profile,
    proved, push, removal, seal, seal_hash,
};
use practice::random::Rng;

const FIRST_ROUND: RoundId = RoundId { match_no: 1, round_no: 1 };

/// The next action of a byzantine player.
#[derive(Debug)]
pub(crate) enum Act {
    /// Its page disappears for the rest of the run.
    Disappear,
    Send(Forgery),
    /// The signalling server sends an honest player this.
    Signal(Box<Delivery>),
}

/// A message that no honest player sends.
#[derive(Debug)]
pub(crate) struct Forgery {
    /// The name under which reports count it.
    pub(crate) kind: &'static str,
    pub(crate) link: LinkId,
    pub(crate) channel: Channel,
    pub(crate) bytes: Vec<u8>,
    /// How many times it is sent at once.
    pub(crate) times: usize,
}

/// The behaviour of all byzantine players.
#[derive(Debug)]
pub(crate) struct ByzantinePlayers {
    rng: Rng,
    /// The players of whom each one has said, as a guest, that they were removed.
    removals: BTreeMap<TabId, Vec<TabId>>,
    /// The byzantine players who have hosted. Others believe their removals and refusals (ADR 0017).
    hosts: BTreeSet<TabId>,
    /// The clock of each of them, as a guest and as the host.
    clocks: BTreeMap<(TabId, bool), FalseClock>,
}

impl ByzantinePlayers {
    pub(crate) const fn new(rng: Rng) -> Self {
        Self { rng, removals: BTreeMap::new(), hosts: BTreeSet::new(), clocks: BTreeMap::new() }
    }

    /// Draws the time until a byzantine player acts again.
    pub(crate) fn pause(&mut self) -> Duration {
        self.rng.millis(100, 1_500)
    }

    /// Draws the next action of the byzantine player in `tab`.
    pub(crate) fn act(&mut self, scene: &Scene, tab: TabId) -> Option<Act> {
        let session = scene.tabs[tab].running()?;
        // A byzantine host's user calls nothing, so the others would wait for it.
        if session.is_host() && self.rng.percent(15) {
            return Some(Act::Disappear);
        }
        if self.rng.percent(5) {
            return self.lie_as_server(scene).map(Box::new).map(Act::Signal);
        }
        let links: Vec<_> = scene.tabs[tab].transport()?.links().map(|(link, _)| link).collect();
        if links.is_empty() {
            return None;
        }
        let link = self.rng.pick(&links);
        if self.rng.percent(10) {
            return Some(Act::Send(self.flood(&scene.tabs[tab], link)));
        }
        let stage = session.state().stage();
        let (kind, bytes) = if session.is_host() {
            let (kind, message) = match self.rng.below(11) {
                0 => self.name_host(scene, &scene.tabs[tab]),
                1 | 2 => ("byzantine: a host's live counts", self.live_counts(stage, 20)),
                3 | 4 => self.contradict(&scene.tabs[tab]),
                5 => ("byzantine: a host says goodbye, and stays", Message::Room(RoomMessage::Bye)),
                6 => {
                    let round = stage.map_or(FIRST_ROUND, |record| record.round);
                    let hash = seal_hash(round, session.replica());
                    if self.rng.percent(50) {
                        let reveal = Message::Reveal { round, hash: Some(hash) };
                        ("byzantine: a host's false hash of its seal", reveal)
                    } else {
                        let missing = vec![(round, session.replica().player)];
                        let verdict = Verdict { scores: hash, missing, complete: Vec::new() };
                        ("byzantine: a host's false hash of the scores", Message::Verdict(verdict))
                    }
                }
                _ => {
                    let delta = self.impossible(scene, tab, stage);
                    ("byzantine: a host's delta that can't be true", Message::Delta(delta))
                }
            };
            (kind, encode(&message))
        } else {
            self.forge(scene, tab, stage)
        };
        // On the wrong channel most messages end the link before anybody looks at them.
        let is_live = matches!(
            message::decode(&bytes),
            Ok(Message::Counts { .. }
                | Message::Broadcast { .. }
                | Message::Room(RoomMessage::Suspect(_))
                | Message::Gesture(_)
                | Message::Gestures(_))
        );
        let channel = if is_live != self.rng.percent(3) { Channel::Live } else { Channel::Control };
        Some(Act::Send(Forgery { kind, link, channel, bytes, times: 1 }))
    }

    /// Draws a player, and says that it hosts in the next term.
    fn name_host(&mut self, scene: &Scene, page: &Tab) -> (&'static str, Message) {
        let host = scene.tabs[TabId::new(self.rng.index(scene.tabs.len()))].replica();
        let term = Term { number: next_number(page), host };
        ("byzantine: a guest is said to host", Message::Room(RoomMessage::Claim(claim(page, term))))
    }

    /// Draws a message that is small to send and large to answer, many times.
    fn flood(&mut self, page: &Tab, link: LinkId) -> Forgery {
        let sections = vec![Section::Stage, Section::Members, Section::Profiles];
        let (kind, channel, message) = match self.rng.below(7) {
            0 => (
                "byzantine: flood of pings",
                Channel::Live,
                Message::Room(RoomMessage::Ping { nonce: 7, round_trip_ms: None }),
            ),
            1 => (
                "byzantine: flood of pulls",
                Channel::Control,
                Message::Pull { sections, everything: true },
            ),
            2 => (
                "byzantine: flood of digests",
                Channel::Control,
                Message::Digest(Digest { sections: vec![(Section::Stage, 1)] }),
            ),
            3 => {
                let vote = Message::Vote { pause: FIRST_ROUND, vote: Vote::Hold };
                ("byzantine: flood of votes", Channel::Control, vote)
            }
            4 => {
                let warm_up = Gesture::WarmUp { positive: u32::MAX, negative: 7 };
                ("byzantine: flood of warm-ups", Channel::Live, Message::Gesture(warm_up))
            }
            5 => {
                let react = Message::Gesture(self.reaction());
                ("byzantine: flood of reactions", Channel::Live, react)
            }
            _ => {
                let claim = Message::Room(RoomMessage::Claim(claim(
                    page,
                    Term { number: 0, host: page.replica() },
                )));
                ("byzantine: flood of claims", Channel::Control, claim)
            }
        };
        Forgery { kind, link, channel, bytes: encode(&message), times: 300 }
    }

    /// Draws a lie of the signalling server for an honest player that is in the game: its address is
    /// taken, somebody is absent, or there is an offer from somebody else.
    fn lie_as_server(&mut self, scene: &Scene) -> Option<Delivery> {
        let tab = TabId::new(self.rng.index(scene.tabs.len()));
        let page = &scene.tabs[tab];
        let session = page.running()?;
        if page.is_byzantine()
            || !scene.tabs.iter().any(|other| session.is_linked_with(other.replica()))
        {
            return None;
        }
        if page.workload().is_some_and(Workload::is_slow) {
            // A page without links rightly believes the server, and this one may have none left when it reads the lie.
            return None;
        }
        let sockets: Vec<SocketId> = scene.signalling.sockets(tab).collect();
        let socket = *sockets.get(self.rng.index(sockets.len().max(1)))?;
        let other = TabId::new(self.rng.index(scene.tabs.len()));
        let from = Address::Player { room: scene.game, player: scene.tabs[other].player() };
        let src = Some(from.to_peer_id());
        let envelope = match self.rng.below(3) {
            0 => Envelope::bare(Kind::IdTaken),
            1 => Envelope { src, ..Envelope::bare(Kind::Expire) },
            _ => {
                let sdp = Some(Description { kind: "offer".into(), sdp: "of nobody".into() });
                let connection_id = Some("0-1".into());
                let payload = Some(Payload { connection_id, sdp, ..Payload::default() });
                Envelope { src, payload, ..Envelope::bare(Kind::Offer) }
            }
        };
        Some(Delivery::new(tab, Input::Signalled { socket, envelope }))
    }

    /// Draws a delta of which nothing can be true, whoever says it.
    fn impossible(&mut self, scene: &Scene, tab: TabId, stage: Option<&StageRecord>) -> Delta {
        let page = &scene.tabs[tab];
        let me = page.replica();
        let victim = TabId::new(self.rng.index(scene.tabs.len()));
        let victim = scene.tabs[victim].replica();
        let nobody = PlayerId::from_random(self.rng.bits());
        let mut delta = Delta::default();
        match self.rng.below(10) {
            0 => delta.room.members.push(member(page, self.rng.pick(&[nobody, me.player]))),
            1 if victim.player == me.player => delta.room.removals.push(removal(page, nobody, me)),
            1 => delta.room.removals.push(removal(page, victim.player, victim)),
            2 => delta.room.profiles.push(profile(victim.player)),
            3 => delta.room.claim = Some(claim(page, Term { number: u32::MAX, host: me })),
            4 => delta.stage = stage.map(|record| self.impossible_stage(record, nobody)),
            5 => {
                let replica = Replica { player: nobody, incarnation: 0 };
                delta.rounds.extend(stage.map(|record| count(record.round, replica, 3)));
            }
            6 => delta.rounds.extend(stage.map(|record| count(record.round, victim, 5_000))),
            7 => delta.rounds.extend(stage.map(|record| seal(record.round, victim))),
            _ => {
                let more = u32::try_from(self.rng.between(1, 9)).unwrap_or(1);
                delta.rounds.extend(more_presses(scene, me, victim, more));
            }
        }
        delta
    }

    /// Draws a stage that no host can have called.
    fn impossible_stage(&mut self, record: &StageRecord, player: PlayerId) -> StageRecord {
        let mut lie = record.clone();
        let starts_at = RoomTime::from_micros(u64::MAX);
        match self.rng.below(4) {
            0 => lie.round.round_no = u8::MAX,
            1 => lie.round.match_no = u16::MAX,
            2 => lie.term.number = u32::MAX,
            _ => {
                lie.round.round_no = 1;
                lie.term.number = record.term.number.saturating_add(1);
                lie.stage = Stage::Round { starts_at, roster: vec![player] };
            }
        }
        lie
    }

    /// Damages some of the messages that a byzantine player's session sends, or replaces them by lies,
    /// and counts those.
    pub(crate) fn damage(&mut self, scene: &mut Scene, tab: TabId, mut bytes: Vec<u8>) -> Vec<u8> {
        let page = &scene.tabs[tab];
        if !page.is_byzantine() || bytes.is_empty() {
            return bytes;
        }
        // Others may follow it before it has taken over.
        let term = page.session().and_then(|session| session.state().host_term());
        let is_host = term.is_some_and(|term| term.host == page.replica());
        if is_host {
            self.hosts.insert(tab);
        }
        if self.hosts.contains(&tab) {
            // A host may remove anybody, and what this one said as a guest may arrive only now.
            for victim in self.removals.remove(&tab).unwrap_or_default() {
                scene.tabs[victim].order_removal();
            }
        }
        let message = message::decode(&bytes);
        if matches!(message, Ok(Message::Room(RoomMessage::Hello(_)) | Message::Push { .. })) {
            return self.lie(scene, tab, is_host, bytes);
        }
        if let Ok(Message::Room(RoomMessage::Pong { nonce, now })) = message {
            let clock = self.clocks.entry((tab, is_host));
            let told = clock.or_insert_with(|| FalseClock::new(&mut self.rng)).read(now);
            if told != now {
                scene.env.tally.fault("byzantine: pong with a false time");
            }
            return encode(&Message::Room(RoomMessage::Pong { nonce, now: told }));
        }
        if is_host || message.is_err() || !self.rng.per_million(2_000) {
            return bytes;
        }
        let at = self.rng.index(bytes.len());
        if self.rng.percent(40) {
            bytes.truncate(at);
            scene.env.tally.fault("byzantine: message cut short");
        } else {
            bytes[at] ^= 1 << self.rng.below(8);
            scene.env.tally.fault("byzantine: bit flipped");
        }
        // The damage may have turned it into a push.
        if matches!(message::decode(&bytes), Ok(Message::Push { .. })) {
            bytes.clear();
        }
        bytes
    }

    /// Replaces some hellos and pushes by lies.
    fn lie(&mut self, scene: &mut Scene, tab: TabId, is_host: bool, bytes: Vec<u8>) -> Vec<u8> {
        if !self.rng.percent(20) {
            return bytes;
        }
        let me = scene.tabs[tab].replica();
        let stage = scene.tabs[tab].session().and_then(|session| session.state().stage()).cloned();
        let (kind, message) = match message::decode(&bytes) {
            Ok(Message::Room(RoomMessage::Hello(hello))) if !is_host => {
                let claim = Some(claim(&scene.tabs[tab], Term { number: u32::MAX, host: me }));
                (
                    "byzantine: hello that its sender has not signed",
                    Message::Room(RoomMessage::Hello(Hello { claim, ..hello })),
                )
            }
            Ok(Message::Push { last, .. }) if !is_host => {
                let delta = self.impossible(scene, tab, stage.as_ref());
                ("byzantine: push that can't be true", push(delta, last))
            }
            _ => return bytes,
        };
        scene.env.tally.fault(kind);
        encode(&message)
    }

    /// Draws a message that the player in `tab` must not send, and the name of its kind.
    fn forge(
        &mut self,
        scene: &Scene,
        tab: TabId,
        stage: Option<&StageRecord>,
    ) -> (&'static str, Vec<u8>) {
        let page = &scene.tabs[tab];
        let me = page.replica();
        let victims_tab = TabId::new(self.rng.index(scene.tabs.len()));
        let victim = scene.tabs[victims_tab].replica();
        let round = stage.map_or(FIRST_ROUND, |record| record.round);
        let high = u32::try_from(self.rng.between(1, 5_000)).unwrap_or(1);
        let (kind, message) = match self.rng.below(27) {
            0 => return ("byzantine: random bytes", self.random_bytes(200)),
            1 => return ("byzantine: message too long", vec![7; MESSAGE_BYTES + 1]),
            2 if victim.player != me.player => {
                ("byzantine: count of another player", counts(round, victim, high, high))
            }
            3 => {
                let rounds = vec![self.too_many_presses(page, round, high / 4)];
                let delta = Delta { rounds, ..Delta::default() };
                ("byzantine: more presses than humanly possible", Message::Delta(delta))
            }
            4 => {
                let other = RoundId { round_no: round.round_no.wrapping_add(1), ..round };
                ("byzantine: count of another round", counts(other, me, 3, 3))
            }
            5 => ("byzantine: stage", self.false_stage(page, stage, victim)),
            6 if victim.player != me.player && !self.hosts.contains(&tab) => {
                self.removals.entry(tab).or_default().push(victims_tab);
                let removals = vec![removal(page, victim.player, me)];
                let delta = Delta::from(RoomDelta { removals, ..RoomDelta::default() });
                ("byzantine: removal of another player", Message::Delta(delta))
            }
            7 if victim.player != me.player => {
                let profiles = vec![profile(victim.player)];
                let delta = Delta::from(RoomDelta { profiles, ..RoomDelta::default() });
                ("byzantine: profile of another player", Message::Delta(delta))
            }
            8 if victim.player != me.player => {
                let term = Term { number: high, host: victim };
                (
                    "byzantine: claim for another player",
                    Message::Room(RoomMessage::Claim(claim(page, term))),
                )
            }
            8 => self.claim_next_term(page),
            9 => ("byzantine: push without a pull", push(Delta::default(), false)),
            10 => ("byzantine: presence", alone(me.player)),
            11 if victim.player != me.player => {
                let delta = Delta { rounds: vec![seal(round, victim)], ..Delta::default() };
                ("byzantine: seal of another player", Message::Delta(delta))
            }
            12 if !self.hosts.contains(&tab) => {
                ("byzantine: refusal", Message::Room(RoomMessage::Refused(Refusal::Removed)))
            }
            13 | 14 => {
                let delta = self.impossible(scene, tab, stage);
                ("byzantine: delta that can't be true", Message::Delta(delta))
            }
            15 => self.claim_distant_term(page),
            16 => ("byzantine: digest", self.digest()),
            17 => {
                let gestures = Message::Gestures(vec![(victim.player, self.reaction())]);
                ("byzantine: gesture of another player", gestures)
            }
            18 => ("byzantine: hand-over by a guest", Message::Room(RoomMessage::HandOver)),
            19 => ("byzantine: live counts", self.live_counts(stage, high)),
            20 => {
                let term = stage.map_or(Term { number: 1, host: victim }, |record| record.term);
                ("byzantine: suspicion of the host", Message::Room(RoomMessage::Suspect(term)))
            }
            21..24 => self.contradict(page),
            24 => ("byzantine: a guest says goodbye, and stays", Message::Room(RoomMessage::Bye)),
            25 => {
                let closed = Message::CountClosed { round, hash: Some(seal_hash(round, me)) };
                ("byzantine: a guest's false hash of its seal", closed)
            }
            _ => return ("byzantine: empty message", Vec::new()),
        };
        (kind, encode(&message))
    }

    /// Draws a term that is out of reach, and claims it.
    fn claim_distant_term(&mut self, page: &Tab) -> (&'static str, Message) {
        let number = self.rng.pick(&[u32::MAX, u32::MAX / 2, 1_000_000]);
        let term = Term { number, host: page.replica() };
        (
            "byzantine: claim of a term out of reach",
            Message::Room(RoomMessage::Claim(claim(page, term))),
        )
    }

    /// Claims the next term, which a host accepts unless it is the incumbent.
    fn claim_next_term(&mut self, page: &Tab) -> (&'static str, Message) {
        self.hosts.insert(page.id());
        let term = Term { number: next_number(page), host: page.replica() };
        ("byzantine: claim of the next term", Message::Room(RoomMessage::Claim(claim(page, term))))
    }

    /// Draws one of the player's incarnations, and proves as many presses of each key as a round of a minute
    /// allows. If the incarnation has no other commitment in this round, only the number is wrong.
    fn too_many_presses(&mut self, page: &Tab, round: RoundId, each: u32) -> RoundDelta {
        let incarnation = self.rng.below(page.lives().into());
        let incarnation = u16::try_from(incarnation).unwrap_or_default();
        let replica = Replica { incarnation, ..page.replica() };
        let writer = Writer::new(round, replica, page.secret(), Duration::from_secs(60));
        proved(page, &writer, each, each)
    }

    /// Draws presses of the player itself in a round that it has sealed.
    fn contradict(&mut self, page: &Tab) -> (&'static str, Message) {
        let rounds = contradiction(page, self.rng.percent(50)).into_iter().collect();
        let delta = Delta { rounds, ..Delta::default() };
        ("byzantine: presses after its own seal", Message::Delta(delta))
    }

    /// Draws live counts of anybody, with false proofs or none.
    fn live_counts(&mut self, stage: Option<&StageRecord>, count: u32) -> Message {
        let stage = stage.map(StageRecord::tag).unwrap_or_default();
        let counts = (0..5).map(|place| LiveCount {
            replica: PlacedReplica::at(place, 0),
            positive: count,
            negative: count / 2,
        });
        let proved = counts.clone().map(|count| (count, [Element::from([3; 8]); 2]));
        if self.rng.percent(50) {
            Message::Counts { stage, counts: proved.collect() }
        } else {
            Message::Broadcast {
                stage,
                proved: proved.take(2).collect(),
                unproved: counts.collect(),
            }
        }
    }

    /// Draws a digest of a state that nobody has.
    fn digest(&mut self) -> Message {
        let round = Section::Counts(RoundId { match_no: u16::MAX, round_no: 7 });
        let sections = vec![(Section::Members, self.rng.bits()), (round, self.rng.bits())];
        Message::Digest(Digest { sections })
    }

    fn reaction(&mut self) -> Gesture {
        let index = self.rng.below(REACTIONS.into());
        let index = u8::try_from(index).unwrap_or_default();
        Gesture::React(Reaction::try_from(index).expect("below the bound"))
    }

    fn random_bytes(&mut self, len_limit: u64) -> Vec<u8> {
        let len = self.rng.below(len_limit);
        (0..len).map(|_| u8::try_from(self.rng.below(256)).unwrap_or(0)).collect()
    }

    fn false_stage(&mut self, page: &Tab, stage: Option<&StageRecord>, host: Replica) -> Message {
        let mut delta = Delta::default();
        let number = u32::try_from(self.rng.between(1, 50)).unwrap_or(1);
        if let Some(record) = stage {
            let term = Term { number, host };
            delta.stage =
                Some(StageRecord { term, stage: Stage::Podium { last: 1 }, ..record.clone() });
        }
        if self.rng.percent(50) {
            delta.room.claim = Some(claim(page, Term { number, host }));
        }
        Message::Delta(delta)
    }
}
