//! Measures what the proofs of counts cost in a round, beside the same round without them, for `cargo xtask
//! bench proofs`.

use std::time::{Duration, Instant};

use ed25519_dalek::{Signer, SigningKey, Verifier};
use game::message::encode;
use game::{Control, Direction, Phase};
use seesaw_proof::chain::{Chain, ChainId, Proof};
use serde_json::{Value, json};
use sessions::Clients;
use sessions::entries::bytes_without_proofs;

/// The time between two presses of a player: ten a second.
const PAUSE: Duration = Duration::from_millis(100);

/// The length of the round, in seconds.
const SECONDS: u32 = 15;

/// The presses of each player.
const PRESSES: u32 = 10 * SECONDS;

/// How often each measurement of time is repeated. The least time has the fewest disturbances.
const REPETITIONS: usize = 200;

/// The bytes of a round, sent by one client.
#[derive(Clone, Copy, Default)]
struct Traffic {
    all: usize,
    without_proofs: usize,
}

/// The numbers of players.
const PLAYERS: [u32; 3] = [2, 8, 100];

fn main() {
    let mut traffic = Vec::new();
    for players in PLAYERS {
        let [host, guest] = play(players as usize);
        for (sender, Traffic { all, without_proofs }) in [("the host", host), ("a guest", guest)] {
            let [all, without] = [all, without_proofs].map(|bytes| bytes / SECONDS as usize);
            traffic.push(json!([players, sender, all, without]));
        }
    }
    print_table(&["players", "sender", "bytes a second", "without proofs"], &traffic);
    let [hash, sign, verify] = times();
    let times = PLAYERS.map(|players| {
        let others = f64::from(players - 1);
        // Its own three chains. Of each other player, a hash for each press that was made, and with the seal
        // one for each that was not.
        let hashes = (3.0 + others) * f64::from(SECONDS * 50 + 50);
        json!([players, (hashes * hash + sign + others * verify) / 1_000.0])
    });
    print_table(&["players", "CPU time of a player's proofs in a round, in ms"], &times);
    print_table(
        &["a hash, in µs", "a signature", "its verification"],
        &[json!([hash, sign, verify])],
    );
}

/// Prints a table as `cargo xtask bench` reads it.
fn print_table(columns: &[&str], rows: &[Value]) {
    println!("{}", json!({ "columns": columns, "rows": rows }));
}

/// Plays a round. Returns what the host sent in it, and what the last guest did.
fn play(players: usize) -> [Traffic; 2] {
    let mut clients = Clients::connected(players);
    clients.control(0, Control::Start);
    let senders = [0, players - 1];
    for sender in senders {
        clients.forget(sender);
    }
    clients.pass_until("the round begins", Duration::from_secs(5), |clients| {
        matches!(clients.snapshot(0).phase, Phase::Playing { .. })
    });
    let directions = [Direction::Left, Direction::Right].into_iter().cycle();
    for (_, direction) in (0..PRESSES).zip(directions) {
        for player in 0..players {
            clients.press(player, direction, 1);
        }
        clients.pass(PAUSE);
    }
    senders.map(|sender| {
        clients.sent(sender).iter().fold(Traffic::default(), |sum, sent| Traffic {
            all: sum.all + encode(&sent.message).expect("it was sent").len(),
            without_proofs: sum.without_proofs + bytes_without_proofs(&sent.message),
        })
    })
}

/// The times of a hash of a chain, of a signature and of its verification, in microseconds.
fn times() -> [f64; 3] {
    const LENGTH: u32 = 1_000;
    let id = ChainId([1; 16]);
    let chain = Chain::new(id, &[1; 32], LENGTH);
    let root = Proof::of_zero(chain.root());
    let last = chain.proof(LENGTH).expect("within the chain");
    let key = SigningKey::from_bytes(&[7; 32]);
    let signature = key.sign(b"a statement of 32 bytes, hashed.");
    [
        least_micros(|| assert!(last.follows(id, root))) / f64::from(LENGTH),
        least_micros(|| assert!(key.sign(b"a statement of 32 bytes, hashed.") == signature)),
        least_micros(|| {
            assert!(
                key.verifying_key().verify(b"a statement of 32 bytes, hashed.", &signature).is_ok()
            );
        }),
    ]
}

fn least_micros(work: impl Fn()) -> f64 {
    let measure = |_| {
        let start = Instant::now();
        work();
        start.elapsed().as_secs_f64() * 1e6
    };
    (0..REPETITIONS).map(measure).fold(f64::MAX, f64::min)
}
