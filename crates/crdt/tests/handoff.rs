//! The handoff counter: whatever the network, the clients and the nodes do, a count is handed over
//! exactly once, and nothing of a client stays but a slot that can expire.

use delta_crdt::{Error, HandoffCounter, HandoffParts, HandoffView, Monoid};
use proptest::collection::vec;
use proptest::prelude::{
    ProptestConfig, Strategy, TestCaseError, any, prop_assert, prop_assert_eq, prop_oneof, proptest,
};
use proptest::sample::Index;
use std::collections::BTreeMap;

type Amount = (u64, u64);
type Counter = HandoffCounter<u32, Amount>;

/// The tier of each place: three nodes, a relay, and three clients of which one is below the relay.
const TIERS: [u32; 7] = [0, 0, 0, 1, 1, 1, 2];

#[derive(Clone, Debug)]
enum Event {
    Add {
        at: usize,
        amount: Amount,
    },
    /// The place saves its state, and sends a view of it.
    Send {
        from: usize,
        to: usize,
    },
    /// A message arrives, whether or not it arrived before.
    Receive {
        message: Index,
    },
    /// The place loses the state that it has not saved.
    Crash {
        at: usize,
    },
    /// A client that has handed everything over is closed, and another one comes with a new id.
    Replace {
        at: usize,
    },
}

fn events() -> impl Strategy<Value = Vec<Event>> {
    let place = || 0..TIERS.len();
    let amount = (0..4_u64, 0..4_u64);
    let event = prop_oneof![
        3 => (place(), amount).prop_map(|(at, amount)| Event::Add { at, amount }),
        6 => (place(), place()).prop_map(|(from, to)| Event::Send { from, to }),
        // Mostly one of the last messages, or else hardly any hand-off is completed.
        8 => any::<Index>().prop_map(|message| Event::Receive { message }),
        1 => place().prop_map(|at| Event::Crash { at }),
        1 => place().prop_map(|at| Event::Replace { at }),
    ];
    vec(event, 0..160)
}

/// A counter, and what the test knows about it. All of it is lost in a crash.
#[derive(Clone, Debug)]
struct Memory {
    counter: Counter,
    /// The amount that was added here.
    added: Amount,
    /// The amounts whose hand-over was acknowledged, by receiver.
    acknowledged: BTreeMap<u32, Amount>,
}

impl Memory {
    fn new(id: u32, tier: u32) -> Self {
        let counter = Counter::new(id, tier);
        Self { counter, added: (0, 0), acknowledged: BTreeMap::new() }
    }
}

struct Place {
    working: Memory,
    saved: Memory,
    /// The greatest amounts that were ever known to be handed over, by receiver.
    acknowledged: BTreeMap<u32, Amount>,
}

struct Message {
    to: usize,
    view: HandoffView<u32, Amount>,
}

struct World {
    places: Vec<Place>,
    messages: Vec<Message>,
    /// The amounts that closed clients had added, and those that they had handed over, by receiver.
    closed: Vec<(Amount, BTreeMap<u32, Amount>)>,
    next_id: u32,
}

fn plus(a: Amount, b: Amount) -> Amount {
    (a.0 + b.0, a.1 + b.1)
}

fn is_at_most(a: Amount, b: Amount) -> bool {
    a.0 <= b.0 && a.1 <= b.1
}

impl World {
    fn new() -> Self {
        let place = |(id, tier): (u32, &u32)| {
            let memory = Memory::new(id, *tier);
            Place { working: memory.clone(), saved: memory, acknowledged: BTreeMap::new() }
        };
        let places: Vec<_> = (0..).zip(&TIERS).map(place).collect();
        Self { places, messages: Vec::new(), closed: Vec::new(), next_id: 100 }
    }

    fn apply(&mut self, event: &Event) -> Result<(), TestCaseError> {
        match event {
            Event::Add { at, amount } => {
                let memory = &mut self.places[*at].working;
                memory.counter.add(amount)?;
                memory.added = plus(memory.added, *amount);
            }
            Event::Send { from, to } => {
                let message = self.send(*from, *to);
                self.messages.push(message);
            }
            Event::Receive { message } => {
                if let Some(at) = self.recent(message) {
                    let Message { to, view } = &self.messages[at];
                    self.places[*to].receive(view)?;
                }
            }
            Event::Crash { at } => {
                let place = &mut self.places[*at];
                place.working = place.saved.clone();
            }
            Event::Replace { at } => self.replace(*at),
        }
        self.check()
    }

    /// Every message may come again, but one of the last ten comes more often.
    fn recent(&self, message: &Index) -> Option<usize> {
        let sent = self.messages.len();
        let among = if message.index(3) == 0 { sent } else { sent.min(10) };
        (sent > 0).then(|| sent - 1 - message.index(among))
    }

    fn send(&mut self, from: usize, to: usize) -> Message {
        self.places[from].saved = self.places[from].working.clone();
        let id = *self.counter(to).id();
        let tier = self.counter(to).tier();
        Message { to, view: self.counter(from).view(&id, tier) }
    }

    fn replace(&mut self, at: usize) {
        let place = &mut self.places[at];
        let tier = place.working.counter.tier();
        // Only a client, and only one that would have no slots of its own.
        if tier == 0
            || place.working.counter.needs_handoff()
            || TIERS[at..].iter().any(|t| *t > tier)
        {
            return;
        }
        let fresh = Memory::new(self.next_id, tier);
        self.next_id += 1;
        let old = std::mem::replace(&mut place.working, fresh.clone());
        self.closed.push((old.added, std::mem::take(&mut place.acknowledged)));
        place.saved = fresh;
        // Messages on their way to the old one do not reach the new one.
        self.messages.retain(|message| message.to != at);
    }

    fn counter(&self, at: usize) -> &Counter {
        &self.places[at].working.counter
    }

    fn made(&self) -> Amount {
        let open = self.places.iter().map(|place| place.working.added);
        open.chain(self.closed.iter().map(|(added, _)| *added)).fold((0, 0), plus)
    }

    /// A node's value is between what was acknowledged for it and what was made.
    fn check(&self) -> Result<(), TestCaseError> {
        let made = self.made();
        for place in &self.places {
            let counter = &place.working.counter;
            prop_assert!(is_at_most(*counter.value(), made), "{made:?} were made: {counter:?}");
            let id = counter.id();
            let open = self.places.iter().map(|place| &place.acknowledged);
            let handed = open.chain(self.closed.iter().map(|(_, handed)| handed));
            let handed = handed.filter_map(|handed| handed.get(id)).copied().fold((0, 0), plus);
            let min = plus(handed, place.working.added);
            if counter.tier() == 0 {
                prop_assert!(is_at_most(min, *counter.value()), "{min:?}: {counter:?}");
            }
        }
        Ok(())
    }

    /// Every place exchanges messages with every other until nothing changes.
    fn quiet_exchange(&mut self) -> Result<(), TestCaseError> {
        for _ in 0..20 {
            let mut changed = false;
            for from in 0..TIERS.len() {
                for to in 0..TIERS.len() {
                    let message = self.send(from, to);
                    changed |= self.places[to].receive(&message.view)?;
                    self.check()?;
                }
            }
            if !changed {
                return Ok(());
            }
        }
        Err(TestCaseError::fail("the exchange does not end"))
    }
}

impl Place {
    fn receive(&mut self, view: &HandoffView<u32, Amount>) -> Result<bool, TestCaseError> {
        let Memory { counter, acknowledged, .. } = &mut self.working;
        let before = counter.clone();
        let changed = match counter.merge(view) {
            Err(refused @ (Error::SameTier | Error::SameId)) => {
                prop_assert_eq!(&*counter, &before);
                let is_same = *view.sender() == *counter.id();
                prop_assert_eq!(refused == Error::SameId, is_same);
                prop_assert!(is_same || (view.tier() == counter.tier() && view.tier() > 0));
                false
            }
            result => result?,
        };
        prop_assert_eq!(changed, *counter != before);
        let own_tokens = before.tokens().filter(|(from, ..)| *from == counter.id());
        for (_, to, amount) in own_tokens {
            let held = |(_, other, _): (_, &u32, _)| other == to;
            if !counter.tokens().filter(|(from, ..)| *from == counter.id()).any(held) {
                let handed = acknowledged.entry(*to).or_default();
                *handed = plus(*handed, *amount);
                // A crash may take the knowledge, but what it says stays true.
                let greatest = self.acknowledged.entry(*to).or_default();
                *greatest = (greatest.0.max(handed.0), greatest.1.max(handed.1));
            }
        }
        Ok(changed)
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 1_000, ..ProptestConfig::default() })]

    #[test]
    fn every_count_is_handed_over_exactly_once(events in events()) {
        let mut world = World::new();

        for event in &events {
            world.apply(event)?;
        }
        // The last ones to come back are clients, so that no late message makes another slot.
        world.quiet_exchange()?;

        let made = world.made();
        for place in &world.places {
            let counter = &place.working.counter;
            // Nobody learns that a closed client will not answer a slot, so that one must expire.
            let has_slot = |open: &Place| counter.slot(open.working.counter.id()).is_some();
            prop_assert!(!world.places.iter().any(has_slot), "slots of {:?}", counter);
            prop_assert_eq!(counter.tokens().count(), 0, "tokens of {:?}", counter);
            if counter.tier() == 0 {
                prop_assert_eq!(*counter.value(), made);
                let nodes: Vec<_> = counter.nodes().map(|(id, _)| *id).collect();
                prop_assert!(nodes.iter().all(|id| *id < 3), "a node remembers a client");
                prop_assert_eq!(nodes.len(), 2);
            } else {
                prop_assert!(!counter.needs_handoff());
            }
        }
    }
}

type Single = HandoffCounter<&'static str, u64>;

/// A node, and a client that has counted five.
fn node_and_client() -> (Single, Single) {
    let node = Single::new("node", 0);
    let mut client = Single::new("client", 1);
    client.add(&5).expect("five is not too much");
    (node, client)
}

/// One message.
fn send(from: &Single, to: &mut Single) {
    to.merge(&from.view(to.id(), to.tier())).expect("these two may merge");
}

/// All messages of a hand-off.
fn hand_over(client: &mut Single, node: &mut Single) {
    for _ in 0..2 {
        send(client, node);
        send(node, client);
    }
    assert!(!client.needs_handoff());
}

#[test]
fn a_slot_that_a_late_view_has_made_stays_until_a_newer_view_comes() {
    let (mut node, mut client) = node_and_client();
    let late = client.view(&"node", 0);
    hand_over(&mut client, &mut node);
    assert_eq!(node.tokens().count(), 0, "a node carries no token for itself");

    assert_eq!(node.merge(&late), Ok(true));
    assert_eq!(node.slots().count(), 1);

    assert_eq!(node.merge(&late), Ok(false));
    assert_eq!(node.slots().count(), 1);

    assert_eq!(node.merge(&client.view(&"node", 0)), Ok(true));
    assert_eq!(node.slots().count(), 0);
}

#[test]
fn the_slot_of_a_client_that_handed_over_elsewhere_and_left_expires_without_a_loss() {
    let (mut node, mut client) = node_and_client();
    let mut other = Single::new("other", 0);
    send(&client, &mut other);
    hand_over(&mut client, &mut node);
    send(&node, &mut other);

    assert_eq!(other.expire_slots(other.next_slot()), 1);
    assert_eq!(*other.value(), 5);
    assert_eq!(other.slots().count(), 0);
}

#[test]
fn a_merge_that_only_drops_a_token_is_a_change() {
    let (mut node, mut client) = node_and_client();
    send(&client, &mut node);
    send(&node, &mut client);
    node.expire_slots(node.next_slot());
    assert_eq!(client.merge(&node.view(&"client", 1)), Ok(true));
}

#[test]
fn nodes_pass_each_others_amounts_on_without_a_slot() {
    let [mut first, mut second, mut third] = ["a", "b", "c"].map(|id| Single::new(id, 0));
    first.add(&5).expect("five is not too much");

    send(&first, &mut second);
    send(&second, &mut third);

    assert_eq!(second.slots().count(), 0);
    assert_eq!(*third.value(), 5);
}

/// The first trap. Nobody can tell the restored client from one that has counted again, so the
/// client must save before it sends, or begin a new id.
#[test]
fn a_client_restored_from_a_state_saved_before_its_handoff_counts_twice() {
    let (mut node, mut client) = node_and_client();
    let saved_too_early = client.clone();
    hand_over(&mut client, &mut node);
    assert_eq!(*node.value(), 5);

    let mut restored = saved_too_early;
    hand_over(&mut restored, &mut node);
    assert_eq!(*node.value(), 10, "five were made");
}

#[test]
fn a_client_that_saves_before_it_sends_counts_once() {
    let (mut node, mut client) = node_and_client();

    for _ in 0..3 {
        // It stops after each message, whether sent or received, and starts from its saved state.
        let saved = client.clone();
        send(&client, &mut node);
        client = saved;
        let saved = client.clone();
        send(&node, &mut client);
        client = saved;
        send(&node, &mut client);
    }

    assert!(!client.needs_handoff());
    assert_eq!(*node.value(), 5);
}

#[test]
fn a_client_that_can_not_prove_its_last_state_begins_a_new_id() {
    let (mut node, mut client) = node_and_client();
    hand_over(&mut client, &mut node);
    let mut successor = Single::new("client, again", 1);
    successor.add(&2).unwrap();
    hand_over(&mut successor, &mut node);
    assert_eq!(*node.value(), 7);
}

/// The second trap. The authors' implementation merges here, and the last value is six for three.
#[test]
fn a_stale_state_of_another_client_is_refused() {
    let mut node = Single::new("node", 0);
    let mut other = Single::new("other", 1);
    let mut client = Single::new("client", 1);
    client.add(&3).unwrap();
    let stale = client.view(&"other", 1);
    hand_over(&mut client, &mut node);
    send(&node, &mut other);
    assert_eq!(*other.value(), 3);

    assert_eq!(other.merge(&stale), Err(Error::SameTier));
    assert_eq!(*other.value(), 3);
}

#[test]
fn a_view_of_the_own_id_is_refused() {
    let (mut node, client) = node_and_client();
    assert_eq!(node.merge(&node.view(&"node", 0)), Err(Error::SameId));
    assert_eq!(client.clone().merge(&client.view(&"node", 0)), Err(Error::SameId));
}

#[test]
fn a_node_restored_from_an_old_state_is_discovered() {
    let mut node = Single::new("node", 0);
    let mut peer = Single::new("peer", 0);
    let old = node.clone();
    node.add(&5).unwrap();
    send(&node, &mut peer);
    let mut restored = old;
    assert_eq!(restored.merge(&peer.view(&"node", 0)), Err(Error::Forgotten));
    restored.add(&5).unwrap();
    assert_eq!(restored.merge(&peer.view(&"node", 0)), Ok(true), "it can't be told apart now");
}

#[test]
fn a_node_carries_a_token_to_a_node_that_the_client_can_not_reach() {
    let mut near = Single::new("near", 0);
    let mut far = Single::new("far", 0);
    let mut client = Single::new("client", 1);
    client.add(&5).unwrap();
    send(&client, &mut far);
    send(&far, &mut client); // and then the far node is out of reach

    send(&client, &mut near);
    assert_eq!(*near.value(), 0);
    assert_eq!(near.tokens().count(), 1);

    send(&near, &mut far);
    assert_eq!(*far.value(), 5);
    assert_eq!(far.slots().count(), 0);

    send(&far, &mut near);
    assert_eq!(*near.value(), 5);
    assert_eq!(near.tokens().count(), 0);
}

/// The relay speaks first, and the node must not take that for a sign that the token has arrived.
#[test]
fn a_node_carries_a_token_to_a_relay() {
    let mut node = Single::new("node", 0);
    let mut relay = Single::new("relay", 1);
    let mut client = Single::new("client", 2);
    client.add(&5).unwrap();
    send(&client, &mut relay);
    send(&relay, &mut client); // and then the relay is out of the client's reach

    send(&client, &mut node);
    send(&relay, &mut node);
    assert_eq!(node.tokens().count(), 1);

    send(&node, &mut relay);
    assert_eq!(*relay.own(), 5);
    assert_eq!(relay.slots().count(), 0);
}

#[test]
fn a_node_without_space_for_a_token_does_not_carry_it() {
    let near = Single::new("near", 0);
    let mut near = near.with_limits(8, 0);
    let mut far = Single::new("far", 0);
    let mut client = Single::new("client", 1);
    client.add(&5).unwrap();
    send(&client, &mut far);
    send(&far, &mut client);

    send(&client, &mut near);
    assert_eq!(near.tokens().count(), 0);

    send(&client, &mut far);
    assert_eq!(*far.value(), 5, "the client has kept it");
}

#[test]
fn an_expired_slot_loses_only_a_token_that_was_made_for_it() {
    let (mut node, mut client) = node_and_client();
    send(&client, &mut node);
    assert_eq!(node.expire_slots(node.next_slot()), 1);
    hand_over(&mut client, &mut node);
    assert_eq!(*node.value(), 5, "the client had not answered yet");

    client.add(&2).unwrap();
    send(&client, &mut node);
    send(&node, &mut client);
    let (_, number) = node.slots().next().expect("the client has a slot");
    assert_eq!(node.expire_slots(number), 0, "the slot is as new as that");
    assert!(node.slot(client.id()).is_some());
    assert_eq!(node.expire_slots(node.next_slot()), 1);
    hand_over(&mut client, &mut node);
    assert_eq!(*node.value(), 5, "the two were in the token");
}

#[test]
fn a_client_without_a_slot_comes_again() {
    let (node, mut client) = node_and_client();
    let mut node = node.with_limits(1, 1);
    let mut first = Single::new("first", 1);
    first.add(&1).unwrap();

    send(&first, &mut node);
    send(&client, &mut node);
    assert!(node.slots().map(|(id, _)| *id).eq(["first"]));
    send(&node, &mut client);
    assert_eq!(*client.own(), 5, "nothing was moved into a token");

    hand_over(&mut first, &mut node);
    hand_over(&mut client, &mut node);
    assert_eq!(*node.value(), 6);
}

#[test]
fn a_client_without_space_for_a_token_answers_no_slot() {
    let (mut node, client) = node_and_client();
    let mut client = client.with_limits(1, 1);
    let mut other = Single::new("other", 0);
    send(&client, &mut other);
    send(&other, &mut client);

    client.add(&2).unwrap();
    send(&client, &mut node);
    send(&node, &mut client);
    assert_eq!(*client.own(), 2);
    assert_eq!(client.tokens().count(), 1);

    send(&client, &mut other);
    hand_over(&mut client, &mut other);
    hand_over(&mut client, &mut node);
    send(&other, &mut node);
    assert_eq!(*node.value(), 7);
}

#[test]
fn an_overflow_is_reported_and_changes_nothing() {
    let (mut node, mut client) = node_and_client();
    send(&client, &mut node);
    send(&node, &mut client);
    node.add(&(u64::MAX - 4)).unwrap();
    let before = node.clone();
    assert_eq!(node.merge(&client.view(&"node", 0)), Err(Error::Overflow));
    assert_eq!(node.add(&5), Err(Error::Overflow));
    assert_eq!(node, before);
}

#[test]
fn the_view_for_a_client_does_not_grow_with_the_clients() {
    let mut node = Single::new("node", 0);
    let ids: Vec<&str> = (0..1_000).map(|index| &*format!("client {index}").leak()).collect();

    for id in &ids {
        let mut client = Single::new(*id, 1);
        client.add(&1).unwrap();
        send(&client, &mut node);
    }

    let size = |counter: &Single| {
        postcard::to_allocvec(&counter.view(&"client 7", 1)).expect("a vector has space").len()
    };
    assert!(size(&node) < 40, "{} bytes", size(&node));
    assert_eq!(node.slots().count(), 1_000);
}

/// Bytes of each part, which stores and messages contain.
#[test]
fn postcard_bytes_do_not_change() {
    let mut node = HandoffCounter::<u8, (u64, u64)>::new(1, 0);
    let mut client = HandoffCounter::<u8, (u64, u64)>::new(9, 1).with_limits(4, 2);
    node.add(&(7, 8)).unwrap();
    client.add(&(300, 4)).unwrap();
    node.merge(&client.view(&1, 0)).unwrap();
    client.merge(&node.view(&9, 1)).unwrap();
    let limits = [0x80, 8, 0x80, 8];

    let bytes = postcard::to_allocvec(&node).unwrap();
    let expected = [&[1, 0, 7, 8, 0, 0, 7, 8, 0, 0, 1, 1, 9, 0, 0, 0][..], &limits].concat();
    assert_eq!(bytes, expected);
    assert_eq!(postcard::from_bytes(&bytes), Ok(node));

    let view = client.view(&1, 0);
    let bytes = postcard::to_allocvec(&view).unwrap();
    let value = [0xb3, 2, 12, 7, 8, 0, 0];
    let token = [1, 9, 1, 0, 0, 0xac, 2, 4];
    let expected = [&[9, 1][..], &value, &[0, 1, 0, 0], &token, &limits].concat();
    assert_eq!(bytes, expected);
    assert_eq!(postcard::from_bytes(&bytes), Ok(view));
}

proptest! {
    #[test]
    fn bytes_from_outside_decode_to_a_view_that_can_be_merged_or_are_refused(
        bytes in vec(prop_oneof![0..3_u8, any::<u8>()], 0..40),
    ) {
        if let Ok(view) = postcard::from_bytes::<HandoffView<u8, u64>>(&bytes) {
            let mut node = HandoffCounter::new(1_u8, 0);
            let before = node.clone();
            match node.merge(&view) {
                Ok(changed) => prop_assert_eq!(changed, node != before),
                Err(_) => prop_assert_eq!(node, before),
            }
        }
    }
}

#[test]
fn a_client_needs_a_handoff_until_its_token_is_acknowledged() {
    let (mut node, mut client) = node_and_client();
    assert!(client.needs_handoff(), "it has a count");

    send(&client, &mut node);
    send(&node, &mut client);
    assert_eq!(*client.own(), 0, "it has a token");
    assert!(client.needs_handoff(), "it has a token");
}

#[test]
fn a_view_is_the_same_after_it_was_taken_apart() {
    let (mut node, mut client) = node_and_client();
    send(&client, &mut node);
    send(&node, &mut client);
    let to_client = node.view(&"client", 1);
    let to_node = client.view(&"node", 0);

    assert_eq!(to_client.tier(), 0);
    assert_eq!(to_node.tier(), 1);
    assert_eq!(client.tier(), 1);
    for view in [to_client, to_node] {
        assert_eq!(HandoffView::from(HandoffParts::from(view.clone())), view);
    }
}

/// The client counts five, and puts them into a token for the node `far`.
fn make_token(far: &mut Single, client: &mut Single) {
    client.add(&5).expect("five is not too much");
    send(client, far);
    send(far, client);
}

#[test]
fn only_a_node_carries_tokens_and_it_shows_them_only_to_their_destination() {
    let mut far = Single::new("far", 0);
    let mut client = Single::new("client", 2);
    make_token(&mut far, &mut client);
    let mut near = Single::new("near", 0);
    let mut relay = Single::new("relay", 1);

    send(&client, &mut near);
    send(&client, &mut relay);

    assert_eq!(near.tokens().count(), 1);
    assert_eq!(relay.tokens().count(), 0);
    assert_eq!(near.view(&"third", 0).tokens().count(), 0);
}

#[test]
fn a_node_carries_the_newest_token_of_a_client() {
    let mut near = Single::new("near", 0);
    let mut far = Single::new("far", 0);
    let mut client = Single::new("client", 1);
    make_token(&mut far, &mut client);
    let first = client.view(&"near", 0);
    client.add(&2).unwrap();
    send(&client, &mut far);
    send(&far, &mut client);
    let second = client.view(&"near", 0);

    let changes = [&first, &first, &second, &first].map(|view| near.merge(view).unwrap());

    assert_eq!(changes, [true, false, true, false]);
    assert!(near.tokens().eq([(&"client", &"far", &2)]));
}

#[test]
fn amounts_of_32_bits_are_added_and_joined() {
    assert_eq!(Monoid::checked_add(&2_u32, &3), Some(5));
    assert_eq!(Monoid::checked_add(&u32::MAX, &1), None);
    assert_eq!(2_u32.join(&3), 3);
}
