//! The broker answers as the official server does: replays transcripts of `peer` from npm.
//! `tests/golden/record.mjs` records them.

use core::time::Duration;
use std::collections::BTreeMap;

use crate::support::source;
use broker::{Broker, Command, Config, ConnectParams, Input, Output, SocketId};
use seesaw_protocol::signalling::{Envelope, Payload};
use seesaw_protocol::time::Instant;
use serde_json::value::RawValue;

const TRANSCRIPTS: &str = include_str!("../golden/transcripts.txt");

/// How long the recording waited for messages to expire.
const EXPIRE_WAIT: Duration = Duration::from_secs(7);

/// The broker, and the sockets of the clients of one transcript.
struct Replay {
    broker: Broker<Box<RawValue>>,
    now: Instant,
    sockets: BTreeMap<String, SocketId>,
    /// The messages that clients received since the last comparison, as lines of a transcript.
    received: Vec<String>,
}

impl Replay {
    fn new() -> Self {
        let config = Config { max_clients: 3, ..Config::default() };
        let now = Instant::from_micros(1_000_000);
        let broker = Broker::new(config);
        Self { broker, now, sockets: BTreeMap::new(), received: Vec::new() }
    }

    /// Carries out what a line of a transcript says that a client did.
    fn act(&mut self, client: &str, what: &str, details: &str) {
        match what {
            "connect" => {
                let socket = SocketId(self.sockets.values().map(|id| id.0).sum::<u64>() + 1);
                self.sockets.insert(client.to_owned(), socket);
                let input =
                    Input::Connected { socket, source: source(0), params: parameters(details) };
                self.input(input);
            }
            "send" => {
                let message = serde_json::from_str(details).expect("messages are JSON");
                let socket = self.sockets[client];
                self.input(Input::Received { socket, message, bytes: details.len() });
            }
            "close" => self.input(Input::Closed { socket: self.sockets[client] }),
            "expire" => {
                let end = self.now + EXPIRE_WAIT;
                while let Some(wake) = self.broker.next_wake().filter(|wake| *wake <= end) {
                    self.now = wake;
                    self.input(Input::Tick);
                }
                self.now = end;
            }
            other => panic!("unknown: {other}"),
        }
    }

    fn input(&mut self, input: Input<Box<RawValue>>) {
        self.broker.handle_input(self.now, input);
        while let Some(output) = self.broker.poll_output() {
            match output {
                Output::Command(Command::Send { socket, message, .. }) => {
                    self.receive(socket, &json(&message));
                }
                Output::Command(Command::Refuse { socket, refusal }) => {
                    let msg = Some(refusal.to_string());
                    let payload = Some(Payload { msg, ..Payload::default() });
                    let message = Envelope { payload, ..Envelope::bare(refusal.kind()) };
                    self.receive(socket, &json(&message));
                    self.receive(socket, "closed");
                }
                Output::Command(Command::Close { socket, .. }) => self.receive(socket, "closed"),
                Output::Command(Command::Pause { .. } | Command::Forward { .. })
                | Output::Event(_) => {}
            }
        }
    }

    fn receive(&mut self, socket: SocketId, what: &str) {
        let client = self.sockets.iter().find(|(_, id)| **id == socket);
        let (client, _) = client.expect("the socket is a client's");
        self.received.push(format!("< {client} {what}"));
    }
}

fn json<P: serde::Serialize>(message: &Envelope<P>) -> String {
    serde_json::to_string(message).expect("an envelope can be serialized")
}

fn parameters(query: &str) -> ConnectParams {
    let pairs: BTreeMap<_, _> = query.split('&').filter_map(|pair| pair.split_once('=')).collect();
    let parameter = |name| pairs.get(name).copied().unwrap_or_default();
    let key = parameter("key").to_owned();
    ConnectParams { key, ..ConnectParams::new(parameter("id"), parameter("token")) }
}

#[test]
fn the_broker_answers_as_the_official_server() {
    let mut transcripts = 0;
    for transcript in TRANSCRIPTS.split("\n\n").filter(|transcript| !transcript.trim().is_empty()) {
        transcripts += 1;
        let mut replay = Replay::new();
        let mut expected = Vec::new();
        let compare = |replay: &mut Replay, expected: &mut Vec<&str>| {
            assert_eq!(
                std::mem::take(&mut replay.received),
                std::mem::take(expected),
                "{transcript}"
            );
        };
        for line in transcript.lines().filter(|line| !line.starts_with('#')) {
            let mut words = line.splitn(4, ' ');
            let mut word = || words.next().unwrap_or_default();
            let direction = word();
            let client = word();
            if direction == "<" {
                expected.push(line);
                continue;
            }
            compare(&mut replay, &mut expected);
            replay.act(client, word(), word());
        }
        compare(&mut replay, &mut expected);
    }
    assert_eq!(transcripts, 12);
}
