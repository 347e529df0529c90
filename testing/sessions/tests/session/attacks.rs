//! Attacks by dishonest players: messages forged against real sessions. Each test is
//! named for what the attacker wants.
//!
//! A *stranger* knows only the game's invitation. A *guest* is a member, connected or away. What only
//! signatures can prevent is not here; ADR 0017 lists it.

mod catch_up;
mod counts;
mod false_messages;
mod floods;
mod host;
mod invitation;
mod keys;
mod keys_ed25519;
mod last_presses;
mod membership;
mod seals;
mod signalling;
mod takeover;
mod terms;

use std::time::Duration;

use game::commitment::Commitment;
use game::delta::{Count, Delta, Digest, Section};
use game::message::Message;
use game::{GameEvent, GameState};
use seesaw_proof::ideal;
use seesaw_proof::key::{PublicKey, SignedBy};
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::limits::PROTOCOL_VERSION;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::peer::{Channel, Hello, Nonce, Refusal};
use seesaw_protocol::term::Term;
use seesaw_room::{Event, Opening, RefusalReason};
use sessions::clients::{GAME, config};
use sessions::entries::counts;
use sessions::{Clients, entries};

use crate::{ROUND, playing, replica};

fn state(clients: &Clients, client: usize) -> GameState {
    clients.session(client).state().clone()
}

fn term(clients: &Clients) -> Term {
    clients.session(0).state().host_term().expect("the game has a host")
}

/// The hello of a player who says that it knows this term.
fn hello(key: PublicKey, incarnation: u16, host_term: Option<Term>) -> Hello {
    let profile = seesaw_room::profile("Mallory", 3).expect("letters are a name");
    Hello {
        version: PROTOCOL_VERSION,
        room: GAME,
        application: game::application_id(),
        key,
        nonce: Nonce::default(),
        incarnation,
        request: entries::member(PlayerId::of(GAME, key), 0).request,
        profile: entries::profile(PlayerId::of(GAME, key), 0, profile).1,
        claim: host_term.map(entries::claim),
        has_guests: true,
    }
}

/// A page that has this player's key connects with the host and says what it likes: it knows the host's term, as
/// somebody does who was here before. Returns its client.
fn impostor(clients: &mut Clients, player: usize, incarnation: u16) -> usize {
    let mut config = config(player, Opening::Join);
    config.incarnation = incarnation;
    let client = clients.join_mute(config.clone());
    let host_term = Some(term(clients));
    clients.greet(client, 0, &hello(config.key, incarnation, host_term));
    client
}

/// Player 2's page vanishes, and a forged one returns in its place.
fn returning_guest(clients: &mut Clients) -> usize {
    clients.vanish(2);
    clients.pass(Duration::from_secs(3));
    impostor(clients, 2, 1)
}

/// The page says that every section differs, and answers the pull with this.
fn bring(clients: &mut Clients, client: usize, delta: Delta) {
    let rounds = delta.rounds.iter().map(|round| Section::Counts(round.round));
    let fixed = [Section::Stage, Section::Members, Section::Profiles];
    let sections = fixed.into_iter().chain(rounds).map(|section| (section, 0xbad)).collect();
    send_digest(clients, client, term(clients), sections);
    let delta = entries::committed(delta);
    try_forge(clients, client, Channel::Control, &Message::Push { delta, last: true });
}

/// A client tells the host its term and the hashes of its state.
fn send_digest(clients: &mut Clients, client: usize, term: Term, sections: Vec<(Section, u64)>) {
    let term = Message::Room(RoomMessage::Digest(Some(entries::claim(term))));
    for message in [term, Message::Digest(Digest { sections })] {
        try_forge(clients, client, Channel::Control, &message);
    }
}

/// A client sends the host a message, unless the host has closed its link.
fn try_forge(clients: &mut Clients, client: usize, channel: Channel, message: &Message) {
    if clients.link(0, client).is_some() {
        clients.forge(client, 0, channel, message);
    }
}

/// A count of the first round, which its player can prove.
fn count(replica: Replica, positive: u32, negative: u32) -> Count {
    entries::count(ROUND, replica, positive, negative)
}

/// Players who are not in the game, with keys, and with lower ids than this one. Where a bound is reached, the
/// state keeps their entries and drops those of this player.
fn nobodies_below(player: PlayerId) -> impl Iterator<Item = (PlayerId, PublicKey)> {
    let keys = (1_000..).map(ideal::key).map(|key| (PlayerId::of(GAME, key), key));
    keys.filter(move |&(id, _)| id < player)
}

/// The signed commitment of a player to chains that nobody knows, in the first round.
fn commitment(key: PublicKey, incarnation: u16, max_presses: u32) -> Commitment {
    let replica = Replica { player: PlayerId::of(GAME, key), incarnation };
    let unsigned = Commitment { replica, max_presses, roots: Default::default(), signed_by: None };
    let signature = ideal::sign(key, unsigned.statement(ROUND));
    Commitment { signed_by: Some(SignedBy { key, signature }), ..unsigned }
}

/// The presses of a player in the first round, as a client's session holds them.
fn presses(clients: &Clients, client: usize, player: PlayerId) -> u64 {
    let tallies = clients.session(client).state().tallies(ROUND);
    tallies.get(&player).map_or(0, |tally| tally.positive + tally.negative)
}

/// The reasons for which a client refused messages since the last [`Clients::forget`].
fn refusals(clients: &Clients, client: usize) -> Vec<RefusalReason> {
    let reason = |event: &GameEvent| match event {
        GameEvent::Room(Event::Refused { reason, .. }) => Some(*reason),
        _ => None,
    };
    clients.events(client).iter().filter_map(reason).collect()
}

/// The refusals with which a client has closed links since the last [`Clients::forget`].
fn told(clients: &Clients, client: usize) -> Vec<Refusal> {
    let told = |sent: &sessions::clients::Sent| match sent.message {
        Message::Room(RoomMessage::Refused(refusal)) => Some(refusal),
        _ => None,
    };
    clients.sent(client).iter().filter_map(told).collect()
}
