//! Fuzz targets for the input of a node of the world counter: other nodes' messages, and hand-offs.

use bolero::check;
use seesaw_protocol::time::Instant;
use world_counter::bulk::{self, Bulk, Range};
use world_counter::{
    Answer, ClientId, ClientView, Config, Incarnation, Input, Node, OnDemand, Output, RequestId,
    Slot, Token, Value, limits, wire,
};

/// A node whose commits succeed at once.
struct Shell(Node);

impl Shell {
    fn new() -> Self {
        let world = vec!["world".parse().expect("a valid name")];
        let now = Instant::from_micros(0);
        let demand = OnDemand { patterns: vec!["*".parse().expect("a pattern")], max: 9 };
        let node = Node::on_demand(Config::new(world), demand, Incarnation(1), [], now);
        Self(node.expect("an empty store"))
    }

    /// Handles an input. Returns the answer, if there is one.
    fn handle(&mut self, input: Input) -> Option<Answer> {
        let now = Instant::from_micros(0);
        self.0.handle_input(now, input);
        let mut answer = None;
        while let Some(output) = self.0.poll_output() {
            match output {
                Output::Commit { .. } => self.0.handle_input(now, Input::Committed),
                Output::Answer { result, .. } => answer = result.ok(),
                _ => {}
            }
        }
        answer
    }

    fn value(&self) -> Value {
        self.0.value(&"world".parse().expect("a valid name")).expect("it is configured")
    }
}

#[test]
fn counter_message() {
    let bytes = bolero::produce::<Vec<u8>>().with().len(0..512_usize);
    check!().with_iterations(100_000).with_generator(bytes).for_each(|bytes: &Vec<u8>| {
        // Random bytes seldom begin with the version.
        let bytes = [&[wire::VERSION], &bytes[..]].concat();
        if let Ok(envelope) = wire::decode(&bytes) {
            let again = wire::encode(envelope.from, envelope.message.clone());
            assert_eq!(wire::decode(&again), Ok(envelope));
        }
        let mut shell = Shell::new();
        shell.handle(Input::BusConnected);
        shell.handle(Input::Message { bytes: [&[bulk::VERSION], &bytes[1..]].concat() });
        shell.handle(Input::Message { bytes });
    });
}

/// A forged message about many counters: its kind, and numbers for what it has.
type ForgedBulk = (u8, Vec<(u8, u64, u64)>);

#[test]
fn counter_ranges() {
    let messages = bolero::produce::<Vec<ForgedBulk>>().with().len(0..12_usize);
    check!().with_iterations(2_000).with_generator(messages).for_each(
        |messages: &Vec<ForgedBulk>| {
            let mut shell = Shell::new();
            shell.handle(Input::BusConnected);
            for (kind, numbers) in messages {
                let to = Incarnation(1);
                let request = u64::from(kind / 64);
                let numbers = numbers.iter().copied();
                let counts = |(name, p, n): (u8, u64, u64)| {
                    (
                        name.to_string().parse().expect("a name"),
                        vec![(Incarnation(2), Value { p, n })],
                    )
                };
                let range = |(digits, first, digest)| (Range { digits, first }, digest);
                let parts =
                    |(kind, digest, _): (u8, u64, u64)| (kind % 2 == 0).then_some([digest; 16]);
                let message = match kind % 4 {
                    0 => Bulk::Summary { digest: request },
                    1 => Bulk::Counts(numbers.map(counts).collect()),
                    2 => Bulk::Ask { to, request, ranges: numbers.map(range).collect() },
                    _ => Bulk::Answer { to, request, parts: numbers.map(parts).collect() },
                };
                shell.handle(Input::Message { bytes: bulk::encode(Incarnation(2), &message) });
            }
            assert_eq!(shell.0.numbers().ignored, 0);
        },
    );
}

/// A forged view: an amount, and tokens with a clock, the number of a slot and an amount.
type Forged = (u8, u8, Vec<(u8, u8, u8)>);

#[test]
fn counter_hand_offs() {
    let views = bolero::produce::<Vec<Forged>>().with().len(0..32_usize);
    check!().with_iterations(20_000).with_generator(views).for_each(|views: &Vec<Forged>| {
        let mut shell = Shell::new();
        // Each slot brings one token's amount at most, whatever the client claims.
        let mut slots = 0;
        for (clock, amount, tokens) in views {
            let token = |(clock, number, amount): &(u8, u8, u8)| Token {
                node: Incarnation(1),
                slot: Slot { clock: u64::from(clock % 4), number: u64::from(number % 8) },
                amount: Value { p: u64::from(*amount), n: 0 },
            };
            let view = ClientView {
                client: ClientId(2),
                clock: u64::from(clock % 4),
                amount: Value { p: u64::from(amount % 2), n: 0 },
                tokens: tokens.iter().take(limits::TOKENS).map(token).collect(),
            };
            let counter = "world".parse().expect("a valid name");
            let asked = Input::HandOff { request: RequestId(1), counter, view };
            if let Some(Answer::HandOff(view)) = shell.handle(asked) {
                slots = view.next_slot;
            }
            assert!(shell.value().p <= slots * u64::from(u8::MAX));
        }
    });
}
