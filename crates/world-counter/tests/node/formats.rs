//! The bytes of the bus and of the store, and the JSON of hand-offs. They change only together with a
//! version.

use world_counter::bulk::{self, Bulk, Range};
use world_counter::wire::{self, Message};
use world_counter::{
    ClientId, ClientView, CounterName, DecodeError, Incarnation, NodeView, Slot, SoftwareVersion,
    Token, Value, limits,
};

fn world() -> CounterName {
    "world".parse().expect("a valid name")
}

fn view() -> ClientView {
    let slot = Slot { clock: 3, number: 300 };
    let token = Token { node: Incarnation(1), slot, amount: Value { p: 5, n: 2 } };
    ClientView { client: ClientId(7), clock: 4, amount: Value { p: 1, n: 0 }, tokens: vec![token] }
}

/// An id in 16 bytes.
fn id(last: u8) -> Vec<u8> {
    [vec![0; 15], vec![last]].concat()
}

#[test]
fn messages_between_nodes_keep_their_bytes() {
    let to = Incarnation(2);
    let counter = world();
    let entries = vec![(Incarnation(1), Value { p: 300, n: 2 })];
    let name = b"\x05world".to_vec();
    let entry = [vec![1], id(1), vec![0xac, 2, 2]].concat();
    let version = SoftwareVersion::new("1.0");
    let client = [id(7), vec![4, 1, 0, 1], id(1), vec![3, 0xac, 2, 5, 2]].concat();
    let messages = [
        (
            Message::Heartbeat { version, digests: vec![(counter.clone(), 1)] },
            [b"\x00\x031.0\x01".to_vec(), name.clone(), vec![1]].concat(),
        ),
        (
            Message::Delta { counter: counter.clone(), entries: entries.clone() },
            [vec![1], name.clone(), entry.clone()].concat(),
        ),
        (
            Message::Pull { to, counter: counter.clone(), known: entries.clone() },
            [vec![2], id(2), name.clone(), entry.clone()].concat(),
        ),
        (
            Message::Push { to, counter: counter.clone(), entries },
            [vec![3], id(2), name.clone(), entry].concat(),
        ),
        (Message::HandOff { to, counter, view: view() }, [vec![4], id(2), name, client].concat()),
    ];
    for (message, body) in messages {
        let bytes = wire::encode(Incarnation(9), message.clone());
        assert_eq!(bytes, [vec![1], id(9), body].concat(), "{message:?}");
        assert_eq!(wire::decode(&bytes).unwrap().message, message);
        let longer = [bytes.clone(), vec![0]].concat();
        assert_eq!(wire::decode(&longer), Err(DecodeError::Malformed));
        for end in 1..bytes.len() {
            assert_eq!(wire::decode(&bytes[..end]), Err(DecodeError::Malformed));
        }
    }
}

#[test]
fn messages_about_many_counters_keep_their_bytes() {
    let to = Incarnation(2);
    let request = 7;
    let counts = vec![(world(), vec![(Incarnation(1), Value { p: 300, n: 2 })])];
    let ranges = vec![(Range { digits: 16, first: 3 }, 4)];
    let parts = vec![None, Some([5; 16])];
    for (message, body) in [
        (Bulk::Summary { digest: 300 }, vec![0, 0xac, 2]),
        (
            Bulk::Counts(counts),
            [b"\x01\x01\x05world\x01".to_vec(), id(1), vec![0xac, 2, 2]].concat(),
        ),
        (Bulk::Ask { to, request, ranges }, [vec![2], id(2), vec![7, 1, 16, 3, 4]].concat()),
        (
            Bulk::Answer { to, request, parts },
            [vec![3], id(2), vec![7, 2, 0, 1], vec![5; 16]].concat(),
        ),
    ] {
        let bytes = bulk::encode(Incarnation(9), &message);
        assert_eq!(bytes, [vec![2], id(9), body].concat(), "{message:?}");
        assert_eq!(bulk::decode(&bytes), Ok((Incarnation(9), message)));
        assert_eq!(wire::decode(&bytes), Err(DecodeError::Version(2)));
    }
    let parts = vec![Some([u64::MAX; 16]); limits::ASKED_RANGES];
    assert!(bulk::decode(&bulk::encode(to, &Bulk::Answer { to, request, parts })).is_ok());
}

#[test]
fn the_longest_messages_fit() {
    let max = Value { p: u64::MAX, n: u64::MAX };
    let known = (0..limits::INCARNATIONS as u128).map(|id| (Incarnation(u128::MAX - id), max));
    let counter = "x".repeat(limits::NAME_BYTES).parse::<CounterName>().unwrap();
    let pull =
        Message::Pull { to: Incarnation(1), counter: counter.clone(), known: known.collect() };
    let digests = vec![(counter, u64::MAX); limits::COUNTERS];
    let version = SoftwareVersion::new(&"9".repeat(limits::VERSION_BYTES));
    for message in [pull, Message::Heartbeat { version, digests }] {
        let bytes = wire::encode(Incarnation(9), message);
        assert!(bytes.len() <= limits::MESSAGE_BYTES, "{} bytes", bytes.len());
        assert!(wire::decode(&bytes).is_ok());
    }
    let long = vec![1; limits::MESSAGE_BYTES + 1];
    assert_eq!(wire::decode(&long), Err(DecodeError::TooLong(long.len())));
}

#[test]
fn clients_and_nodes_speak_json() {
    let json = r#"{"client":"00000000000000000000000000000007","clock":4,"amount":{"p":"1","n":"0"},"tokens":[{"node":"00000000000000000000000000000001","slot":{"clock":3,"number":300},"amount":{"p":"5","n":"2"}}]}"#;
    assert_eq!(serde_json::to_string(&view()).unwrap(), json);
    assert_eq!(serde_json::from_str::<ClientView>(json).unwrap(), view());

    let slot = Some(Slot { clock: 4, number: 301 });
    let answer = NodeView { node: Incarnation(1), next_slot: 302, slot };
    let json = r#"{"node":"00000000000000000000000000000001","next_slot":302,"slot":{"clock":4,"number":301}}"#;
    assert_eq!(serde_json::to_string(&answer).unwrap(), json);
    assert_eq!(serde_json::from_str::<NodeView>(json).unwrap(), answer);
    assert!(
        serde_json::from_str::<NodeView>(r#"{"node":"+1","next_slot":0,"slot":null}"#).is_err()
    );
}
