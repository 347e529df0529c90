//! `session <operation>` lets a session make or relay presses inside the function [`measured`], whose
//! instructions callgrind counts, and prints the number of allocations. Without arguments it lists the operations.
//! `cargo xtask bench --short` runs all of them.
//!
//! Each run includes one comparison of states and one save, which a session does once a second. These two cause all the
//! allocations: the tests below show that presses allocate nothing.

use std::env;
use std::process::ExitCode;
use std::time::Duration;

use game::message::{Message, decode};
use game::{Action, Control, Direction, Session};
use seesaw_protocol::peer::{Bytes, Channel};
use seesaw_protocol::time::Instant;
use seesaw_room::engine::{Driven, Task};
use seesaw_room::{Command, Input};
use sessions::Clients;

const GUEST: &str = "20 presses of a guest, from the key to the bytes";
const HOST: &str = "20 presses of a guest, relayed by a host of 8";

const HOST_OF_MANY: &str = "a press of each guest within a frame, relayed by a host of 32";

const PRESSES: usize = 20;

/// The time between two presses.
const PAUSE: Duration = Duration::from_millis(25);

fn main() -> ExitCode {
    let allocations = match env::args().nth(1).as_deref() {
        None => {
            println!("{GUEST}\n{HOST}\n{HOST_OF_MANY}");
            return ExitCode::SUCCESS;
        }
        Some(GUEST) => press(),
        Some(HOST) => relay(),
        Some(HOST_OF_MANY) => relay_for_many(32),
        Some(_) => return ExitCode::FAILURE,
    };
    println!("{allocations}");
    ExitCode::SUCCESS
}

/// A copy of a session out of a game, whose messages go nowhere.
struct Alone {
    session: Session,
    now: Instant,
    /// The messages that it has sent on live channels, with capacity for all of them.
    sent: Vec<Bytes>,
}

impl Alone {
    fn new(clients: &Clients, client: usize) -> Self {
        Self {
            session: clients.session(client).clone(),
            now: clients.local(client),
            sent: Vec::with_capacity(100 * PRESSES),
        }
    }

    /// Lets [`PAUSE`] pass.
    fn later(&mut self) -> &mut Self {
        self.now = self.now + PAUSE;
        self
    }

    fn handle(&mut self, input: Input) {
        Driven::handle_input(&mut self.session, self.now, input);
        self.take_messages();
    }

    fn press(&mut self) {
        self.session.act(self.now, Action::Press { direction: Direction::Left, at: self.now });
        self.take_messages();
    }

    fn take_messages(&mut self) {
        while let Some(task) = self.session.poll_task() {
            if let Task::Command(Command::Send { channel: Channel::Live, bytes, .. }) = task {
                self.sent.push(bytes);
            }
        }
    }

    /// The messages with counts among those that it has sent. The others are pings.
    fn counts(self) -> impl Iterator<Item = Vec<u8>> {
        self.sent
            .into_iter()
            .map(Bytes::into_vec)
            .filter(|bytes| matches!(decode(bytes), Ok(Message::Counts { .. })))
    }
}

fn press() -> u64 {
    let mut guest = Alone::new(&playing(2), 1);
    // The copy has no memory in reserve yet.
    guest.later().press();
    let allocations = measured(|| {
        for _ in 0..PRESSES {
            guest.later().press();
        }
    });
    assert_eq!(guest.counts().count(), 1 + PRESSES, "each press is sent at once");
    allocations
}

fn relay() -> u64 {
    let (mut host, presses) = host_and_presses(8, PRESSES);
    let allocations = measured(|| {
        for press in presses {
            host.later().handle(press);
        }
    });
    assert_eq!(host.counts().count(), 6 * (1 + PRESSES), "each press is sent on at once");
    allocations
}

fn relay_for_many(players: usize) -> u64 {
    let clients = playing(players);
    let press_of = |client| {
        let mut guest = Alone::new(&clients, client);
        guest.later().press();
        let link = clients.link(0, client).expect("they are connected");
        let bytes = guest.counts().next().expect("each press is sent at once");
        Input::Received { link, channel: Channel::Live, bytes }
    };
    let presses: Vec<Input> = (1..players).map(press_of).collect();
    let mut host = Alone::new(&clients, 0);
    host.later().handle(Input::Tick);
    let allocations = measured(|| {
        for press in presses {
            host.handle(press);
        }
        // Its guests are in groups, which get their messages one after the other.
        for _ in 0..3 {
            host.later().handle(Input::Tick);
        }
    });
    assert!(host.sent.len() >= players - 1, "each guest gets the presses");
    allocations
}

/// The host of a game, which has just relayed a press of a guest, and the messages with that guest's next presses.
fn host_and_presses(players: usize, presses: usize) -> (Alone, Vec<Input>) {
    let clients = playing(players);
    let mut guest = Alone::new(&clients, 1);
    let mut host = Alone::new(&clients, 0);
    for _ in 0..=presses {
        guest.later().press();
    }
    let link = clients.link(0, 1).expect("they are connected");
    let mut presses =
        guest.counts().map(|bytes| Input::Received { link, channel: Channel::Live, bytes });
    let first = presses.next().expect("each press is sent at once");
    host.later().handle(first);
    (host, presses.collect())
}

/// A host and its guests, in a round in which everybody has pressed for half a second.
fn playing(players: usize) -> Clients {
    let mut clients = Clients::connected(players);
    clients.control(0, Control::Start);
    clients.pass(Duration::from_secs(4));
    for _ in 0..PRESSES {
        for player in 0..players {
            clients.press(player, Direction::Right, 1);
        }
        clients.pass(PAUSE);
    }
    clients
}

/// Callgrind counts the instructions of this function. Returns how often `work` allocated memory.
#[inline(never)]
fn measured(work: impl FnOnce()) -> u64 {
    allocation_counter::measure(work).count_total
}

#[cfg(test)]
mod tests {
    use game::Phase;
    use game::settings::{Settings, Twist};

    use super::*;

    /// The presses of a second and a half, in which the session also compares its state and saves it.
    const MANY: usize = 60;

    /// How often an input allocates memory, after a tick has done what was due at its time.
    fn allocations(alone: &mut Alone, input: impl FnOnce(&mut Alone)) -> u64 {
        alone.later().handle(Input::Tick);
        measured(|| input(alone))
    }

    #[test]
    fn a_press_allocates_nothing_from_the_key_to_the_bytes() {
        for (players, client) in [(2, 1), (8, 0)] {
            let mut alone = Alone::new(&playing(players), client);
            alone.later().press();
            assert_eq!([(); MANY].map(|()| allocations(&mut alone, Alone::press)), [0; MANY]);
            let recipients = if client == 0 { players - 1 } else { 1 };
            assert_eq!(alone.counts().count(), recipients * (1 + MANY));
        }
    }

    #[test]
    fn a_press_allocates_nothing_during_a_late_start_with_or_without_a_twist() {
        for twist in [None, Some(Twist::Mix)] {
            let mut clients = Clients::connected(2);
            let settings = Settings::default().with_party(true).with_twist(twist);
            clients.control(0, Control::Settings(settings));
            clients.control(0, Control::Start);
            clients.pass(Duration::from_secs(4));
            clients.press(0, Direction::Left, 1);
            clients.press(0, Direction::Right, 1);
            let is_chase = |it: &Clients| {
                let snapshot = it.snapshot(0);
                snapshot.starts_late && matches!(snapshot.phase, Phase::Playing { .. })
            };
            clients.pass_until("the second round", Duration::from_secs(60), is_chase);

            for client in [0, 1] {
                let mut alone = Alone::new(&clients, client);
                alone.later().press();
                let counted = [(); PRESSES].map(|()| allocations(&mut alone, Alone::press));
                assert_eq!(counted, [0; PRESSES], "{twist:?}, client {client}");
            }
        }
    }

    #[test]
    fn a_host_of_eight_allocates_nothing_to_relay_a_press() {
        let (mut host, presses) = host_and_presses(8, MANY);
        let counted =
            presses.into_iter().map(|press| allocations(&mut host, |it| it.handle(press)));
        assert_eq!(counted.collect::<Vec<_>>(), [0; MANY]);
        assert_eq!(host.counts().count(), 6 * (1 + MANY));
    }
}
