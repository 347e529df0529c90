//! One real session among scripted peers. `simulation::shared` runs many real ones under faults.

mod backups;
mod crowd;
mod keeping;
mod links;
mod loading;
mod people;
mod pieces;
mod presence;
mod purges;
mod quiet;
mod released;
mod rewrites;
mod roster;
mod rules;
mod saves;
mod status;
mod stores;
mod time;
mod uploads;
mod versions;
mod years;

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec;

use delta_crdt::{Max, PnCounter, lattice};
use seesaw_protocol::handshake::Side;
use seesaw_protocol::id::Replica;
use seesaw_protocol::peer;
use seesaw_protocol::time::{Instant, RoomTime};
use serde::Deserialize;

use super::limits::{MERGED_BYTES, MESSAGE_BYTES, PART_BYTES, STATE_BYTES, WINDOW_BYTES};
use super::*;
use crate::testing::{self, MICRO, SECOND, Subject, config, hello, player, replica, term};
use crate::{Command, Config, Connection, Event, Input, Opening, Session};

lattice! {
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    struct Board {
        counter: PnCounter<Replica>,
        notes: BTreeMap<u8, Max<String>>,
    }
}

type Page = Session<Shared<Board, String>>;
type Script = testing::Script<Page>;

impl Subject for Page {
    type Message = Message;
    type Delta = RoomDelta;

    fn start(config: Config, now: Instant) -> Self {
        Self::open_as(config, testing::application(), &Setup::default(), now)
    }

    fn wrap(message: Message) -> (Channel, Message) {
        (message.channel().unwrap_or(Channel::Control), message)
    }

    fn unwrap(message: Message) -> Message {
        message
    }

    fn merge(&mut self, delta: &RoomDelta) {
        let (application, room) = self.parts_mut();
        room.merge(application, delta);
    }

    fn refusal(event: &Event) -> Option<RefusalReason> {
        if let Event::Refused { reason, .. } = event { Some(*reason) } else { None }
    }

    fn room(&self) -> &Room {
        self.room()
    }

    fn parts(&mut self) -> (&mut dyn Application, &mut Room) {
        let (shared, room) = self.parts_mut();
        (shared, room)
    }
}

/// The encoded message that carries these bytes of the application.
fn data(bytes: &[u8]) -> Vec<u8> {
    peer::encode(&Message::Data(bytes.into())).unwrap()
}

/// The application's bytes in an encoded message. They are leaked, because frames borrow from them.
fn data_in(message: &[u8]) -> Option<&'static [u8]> {
    let Ok(Message::Data(data)) = peer::decode(message) else { return None };
    Some(data.into_vec().leak())
}

fn part(is_last: bool, bytes: &[u8]) -> Frame<'_> {
    if is_last {
        Frame::LastPart { stamp: RoomTime::default(), bytes }
    } else {
        Frame::Part { bytes }
    }
}

fn note(key: u8, length: usize) -> Board {
    Board { notes: [(key, Max::new("x".repeat(length)))].into(), ..Board::default() }
}

fn count(index: u64, up: u64) -> Board {
    Board { counter: [(replica(index), up, 0)].into_iter().collect(), ..Board::default() }
}

impl Script {
    /// A host whose guests have subscribed with an empty state.
    fn room_of(players: u64) -> Self {
        let mut script = Self::host(players);
        for index in 1..players {
            script.subscribe(script.link(index), &Board::default());
        }
        script.clear();
        script
    }

    fn subscribe(&mut self, link: LinkId, state: &Board) {
        let mut value = Plain::default();
        value.merge(state, 0, usize::MAX).unwrap();
        self.frame(link, &Frame::Subscribe { hash: value.hash() });
    }

    fn frame(&mut self, link: LinkId, frame: &Frame<'_>) {
        let bytes = data(&frame::encode(frame));
        self.input(Input::Received { link, channel: frame.channel(), bytes });
    }

    fn delta(&mut self, link: LinkId, delta: &Board) {
        let bytes = frame::encode(delta);
        let last = bytes.len().div_ceil(PART_BYTES) - 1;
        for (index, bytes) in bytes.chunks(PART_BYTES).enumerate() {
            self.frame(link, &part(index == last, bytes));
        }
    }

    fn write(&mut self, delta: &Board) -> Result<(), Error> {
        let result = self.session.merge(self.now, delta);
        self.input(Input::Tick);
        result
    }

    fn frames(&self, on: LinkId) -> Vec<Frame<'_>> {
        let sent = self.commands.iter().filter_map(|command| match command {
            Command::Send { link, bytes, .. } if *link == on => data_in(bytes),
            _ => None,
        });
        sent.map(|bytes| Frame::decode(bytes).unwrap()).collect()
    }

    /// Closes the page, and returns what it has saved last.
    fn unload(&mut self) -> Option<Vec<u8>> {
        self.input(Input::Unloading);
        self.commands.iter().rev().find_map(|command| match command {
            Command::Save(bytes) => Some(bytes.clone()),
            _ => None,
        })
    }

    /// The bytes of all parts that were sent on a link.
    fn stream(&self, link: LinkId) -> Vec<u8> {
        let parts = self.frames(link).into_iter().filter_map(|frame| match frame {
            Frame::Part { bytes } | Frame::LastPart { bytes, .. } => Some(bytes),
            _ => None,
        });
        parts.flatten().copied().collect()
    }
}

#[test]
fn a_newcomer_gets_a_large_state_in_parts_and_no_faster_than_it_acknowledges() {
    let mut script = Script::host(2);
    let link = script.link(1);
    let state = note(0, 300_000);
    script.write(&state).unwrap();

    script.subscribe(link, &Board::default());
    for acknowledged in 0..15 {
        script.pass(SECOND / 10);
        assert_eq!(script.stream(link).len(), WINDOW_BYTES + acknowledged * PART_BYTES);
        script.frame(link, &Frame::Acknowledge);
    }

    assert_eq!(frame::decode(&script.stream(link)), Ok(state));
}

#[test]
fn a_peer_with_the_same_state_gets_only_deltas_whose_size_does_not_depend_on_the_state() {
    for length in [1, STATE_BYTES - 100] {
        let mut script = Script::host(2);
        let link = script.link(1);
        script.write(&note(0, length)).unwrap();

        script.subscribe(link, &note(0, length));
        assert_eq!(script.stream(link), frame::encode(&Board::default()));

        script.clear();
        let up = |state: &mut Board, me| {
            Ok(Board { counter: state.counter.increment_delta(me, 1)?, ..Board::default() })
        };
        script.session.change(script.now, up).unwrap();
        script.input(Input::Tick);
        assert_eq!(script.stream(link), frame::encode(&count(0, 1)));
    }
}

#[test]
fn a_guest_is_not_connected_until_the_whole_state_has_arrived() {
    let mut script = Script::guest(1, 2);
    for (is_last, connection) in
        [(false, Connection::CatchingUp), (true, Connection::Connected { server: true })]
    {
        script.frame(script.link(0), &part(is_last, &[0]));
        assert_eq!(script.session.connection(), connection);
    }
}

#[test]
fn a_host_forwards_news_once_and_not_to_its_sender() {
    let mut script = Script::room_of(3);
    let ben = script.link(1);
    let cat = script.link(2);

    script.delta(ben, &count(1, 5));
    script.delta(ben, &count(1, 4));

    assert_eq!(script.session.state(), &count(1, 5));
    assert_eq!(script.stream(ben), b"");
    assert_eq!(script.stream(cat), frame::encode(&count(1, 5)));
}

#[test]
fn a_busy_page_joins_its_deltas_and_never_floods() {
    let mut script = Script::room_of(2);
    let link = script.link(1);

    for up in 1..=5_000 {
        script.write(&count(0, up)).unwrap();
        script.pass(MICRO * 200);
    }
    script.pass(SECOND / 10);

    let frames = script.frames(link);
    assert!((100..130).contains(&frames.len()), "{}", frames.len());
    let last = frame::encode(&count(0, 5_000));
    assert!(matches!(frames.last(), Some(Frame::LastPart { bytes, .. }) if *bytes == last));
}

#[test]
fn a_change_beyond_the_limit_is_refused_and_the_room_goes_on() {
    let mut script = Script::room_of(2);
    assert_eq!(script.write(&note(0, STATE_BYTES)), Err(Error::StateTooLarge));
    assert_eq!(script.session.state(), &Board::default());
    assert_eq!(script.write(&count(0, 1)), Ok(()));
    assert_eq!(script.stream(script.link(1)), frame::encode(&count(0, 1)));

    // Others have made the state larger than this page may. A change that needs no space still works.
    script.delta(script.link(1), &note(1, STATE_BYTES));
    assert_eq!(script.write(&note(2, 1)), Err(Error::StateTooLarge));
    assert_eq!(script.write(&count(0, 2)), Ok(()));
}

#[test]
fn of_two_pages_whose_states_are_too_large_together_the_guest_goes() {
    let mut host = Script::room_of(3);
    let ben = host.link(1);
    let cat = host.link(2);
    let half = MERGED_BYTES / 2;

    host.delta(ben, &note(1, half));
    host.delta(cat, &note(2, half));
    assert!(host.is_open(ben));
    assert!(!host.is_open(cat));
    assert_eq!(host.refusals(), [RefusalReason::Full]);
    assert_eq!(host.session.state(), &note(1, half));

    let mut guest = Script::guest(1, 2);
    for key in [1, 2] {
        guest.delta(guest.link(0), &note(key, half));
    }
    assert_eq!(guest.ending(), Some(Ending::Full));
    assert_eq!(guest.write(&count(1, 1)), Err(Error::Ended));
}

#[test]
fn a_peer_that_breaks_the_rules_loses_its_link_and_changes_nothing() {
    let ephemeral = |bytes, times| {
        Frame::Ephemeral((0..times).map(|_| Ephemeral { sender: player(1), bytes }).collect())
    };
    let long = frame::encode(&"x".repeat(MESSAGE_BYTES));
    let endless = Frame::Part { bytes: &[0; PART_BYTES] };

    for (frame, times) in [
        (Frame::LastPart { stamp: RoomTime::default(), bytes: &[0xff; 3] }, 1),
        (endless, MERGED_BYTES / PART_BYTES + 1),
        (Frame::LastPart { stamp: RoomTime::default(), bytes: &[0, 0] }, 2_000),
        (Frame::Subscribe { hash: 0 }, 1),
        (Frame::Acknowledge, 1),
        (ephemeral(&[1, 0xff], 1), 1),
        (ephemeral(&long, 1), 1),
        (ephemeral(&[0], limits::WAITING_MESSAGES + 1), 1),
        (ephemeral(&[0], 1), 2_000),
    ] {
        let mut script = Script::room_of(3);
        let ben = script.link(1);
        let cat = script.link(2);

        for _ in 0..times {
            script.frame(ben, &frame);
        }

        assert!(!script.is_open(ben), "{frame:.9?}");
        assert!(script.is_open(cat), "{frame:.9?}");
        assert_eq!(script.session.state(), &Board::default());
    }

    let mut script = Script::room_of(2);
    let link = script.link(1);
    script.input(Input::Received { link, channel: Channel::Control, bytes: data(&[1]) });
    assert!(!script.is_open(link));
}

#[test]
fn a_frame_on_the_wrong_channel_is_refused() {
    let mut script = Script::room_of(2);
    let part = Frame::LastPart { stamp: RoomTime::default(), bytes: &frame::encode(&count(1, 1)) };
    let bytes = data(&frame::encode(&part));
    script.input(Input::Received { link: script.link(1), channel: Channel::Live, bytes });
    assert_eq!(script.refusals(), [RefusalReason::OutOfPlace]);
}

#[test]
fn a_page_acknowledges_by_the_bytes_that_have_arrived_however_they_were_cut() {
    let mut script = Script::room_of(2);
    let link = script.link(1);
    let bytes = &[0; PART_BYTES * 5 / 8];
    for acknowledgements in [0, 1, 1, 2, 3] {
        script.frame(link, &Frame::Part { bytes });
        assert_eq!(crate::count!(script.frames(link), Frame::Acknowledge), acknowledgements);
    }
}

#[test]
fn the_version_rises_exactly_when_the_state_changes() {
    let mut script = Script::room_of(2);
    for (up, rises) in [(1, true), (1, false), (2, true)] {
        let before = script.session.version();
        script.delta(script.link(1), &count(1, up));
        assert_eq!(script.session.version() > before, rises);
    }
}

#[test]
fn a_page_that_closes_sends_its_last_change_first() {
    let mut script = Script::room_of(2);
    let link = script.link(1);
    for up in 1..=100 {
        script.write(&count(0, up)).unwrap();
    }
    let last = frame::encode(&count(0, 100));
    assert!(!script.stream(link).ends_with(&last), "the pace holds it back");

    script.input(Input::Unloading);
    assert!(script.stream(link).ends_with(&last));
}

#[test]
fn a_change_that_the_pace_held_back_leaves_after_one_interval_which_is_longer_in_a_crowd() {
    for (players, interval) in [(2, limits::STATE_INTERVAL), (20, limits::INTERVAL_PER_PLAYER * 20)]
    {
        let mut script = Script::room_of(players);
        let link = script.link(1);
        script.pass(SECOND);

        for up in (0..4).map(|burst| burst * 100) {
            for more in 1..=100 {
                script.write(&count(0, up + more)).unwrap();
            }
            script.clear();
            script.pass(interval);
            assert_eq!(script.stream(link), frame::encode(&count(0, up + 100)));
        }

        script.clear();
        for up in 1_000..2_000 {
            script.write(&count(0, up)).unwrap();
            script.pass(interval / 10);
        }
        assert_eq!(script.frames(link).len(), 100);
    }
}

#[test]
fn a_reloaded_page_has_the_state_and_the_members_that_it_saved() {
    let mut script = Script::room_of(2);
    script.write(&note(0, 3)).unwrap();
    let saved = script.unload();
    let reloaded = Script::new(Config { saved, incarnation: 1, ..config(0, Opening::Join) }, true);
    assert_eq!(reloaded.session.state(), &note(0, 3));
    assert!(reloaded.session.application().directory.is_member(player(1)));
}

#[test]
fn a_lost_link_leaves_nothing_behind() {
    let mut script = Script::room_of(3);
    script.lose(1);
    assert!(script.session.application().links.keys().eq([&script.link(2)]));
}

#[test]
fn a_guest_exchanges_no_state_with_anybody_but_its_host() {
    let mut script = Script::guest(1, 3);
    script.write(&count(1, 1)).unwrap();
    let other = script.connect(Side::Answerer, &hello(2, Some(term(1, 0))));

    script.subscribe(other, &Board::default());
    assert_eq!(script.frames(other), []);

    script.delta(other, &count(2, 1));
    assert!(!script.is_open(other));
    assert_eq!(script.session.state(), &count(1, 1));
}

#[test]
fn a_host_passes_a_message_on_under_the_name_of_its_sender_only() {
    let mut script = Script::room_of(3);
    let ben = script.link(1);
    let cat = script.link(2);
    let bytes = &frame::encode(&"hello");
    let from = |index| Frame::Ephemeral(vec![Ephemeral { sender: player(index), bytes }]);

    script.frame(ben, &from(2));
    script.frame(ben, &from(1));

    assert_eq!(script.frames(ben), []);
    assert_eq!(script.frames(cat), [from(1)]);
    assert_eq!(script.session.poll_message(), Some((player(1), "hello".into())));
    assert_eq!(script.session.poll_message(), None);
}

#[test]
fn a_guest_does_not_get_its_own_message_back() {
    let mut script = Script::guest(1, 3);
    let bytes = &frame::encode(&"hello");
    let messages = [1, 2].map(|index| Ephemeral { sender: player(index), bytes });
    script.frame(script.link(0), &Frame::Ephemeral(messages.into()));
    assert_eq!(script.session.poll_message(), Some((player(2), "hello".into())));
}

#[test]
fn a_congested_link_gets_the_newest_messages_once_it_is_free() {
    let mut script = Script::room_of(2);
    let link = script.link(1);
    script.input(Input::Congested { link });

    let strings = ["1", "2", "3", "4", "5", "6"].map(String::from);
    for text in &strings {
        script.session.send(script.now, text).unwrap();
    }
    let too_long = script.session.send(script.now, &"x".repeat(MESSAGE_BYTES));
    assert_eq!(too_long, Err(Error::MessageTooLarge));

    script.input(Input::Drained { link });
    let encoded = strings.map(|text| frame::encode(&text));
    let newest = encoded[2..].iter().map(|bytes| Ephemeral { sender: player(0), bytes });
    assert_eq!(script.frames(link), [Frame::Ephemeral(newest.collect())]);
}

#[test]
fn messages_of_the_largest_size_are_spread_over_as_few_frames_as_they_need() {
    let mut script = Script::room_of(6);
    let link = script.link(1);
    let text = "x".repeat(MESSAGE_BYTES - 2);
    let bytes = &frame::encode(&text);
    assert_eq!(bytes.len(), MESSAGE_BYTES);

    script.input(Input::Congested { link });
    script.session.send(script.now, &text).unwrap();
    for index in 2..6 {
        let messages = [(); 4].map(|()| Ephemeral { sender: player(index), bytes });
        script.frame(script.link(index), &Frame::Ephemeral(messages.into()));
    }
    script.input(Input::Drained { link });

    let lengths = script.frames(link).into_iter().map(|frame| match frame {
        Frame::Ephemeral(messages) => messages.len(),
        _ => 0,
    });
    assert_eq!(Vec::from_iter(lengths), [15, 2]);
}

#[test]
fn a_page_that_takes_no_messages_keeps_only_the_newest() {
    let mut script = Script::guest(1, 2);
    let strings = Vec::from_iter((0..limits::INBOX + 6).map(|number| alloc::format!("{number}")));
    for strings in strings.chunks(100) {
        let encoded = Vec::from_iter(strings.iter().map(frame::encode));
        let messages = encoded.iter().map(|bytes| Ephemeral { sender: player(0), bytes });
        script.frame(script.link(0), &Frame::Ephemeral(messages.collect()));
    }
    let kept = core::iter::from_fn(|| script.session.poll_message()).map(|(_, text)| text);
    assert_eq!(Vec::from_iter(kept), strings[6..]);
}

#[test]
fn a_value_that_others_could_not_decode_is_refused_where_it_is_made() {
    #[derive(Serialize, Deserialize)]
    #[serde(untagged)]
    enum Untagged {
        Number(u8),
    }
    let now = Instant::default();
    let mut page = Session::<Shared<Board, _>>::shared(config(0, Opening::Create), "test", now);
    assert_eq!(page.send(now, &Untagged::Number(1)), Err(Error::Encoding));
}
