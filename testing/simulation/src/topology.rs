//! Compares the game's star with a tree of relays: how soon a press of one of a hundred players reaches the others.
//!
//! Sessions can't form a tree, so this is a model of pages that only pass counts on. They use the simulation's
//! network, and pace their messages as a host does. A message takes time on its sender's uplink, and CPU time on both
//! pages. The model has no faults but lost packets, and no anti-entropy: the next press repairs a loss.

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};

use game::limits::{LIVE_INTERVAL, LIVE_INTERVAL_PER_PLAYER};
use practice::random::Rng;

use crate::ids::MachineId;
use crate::network::{AccessLink, Network, Quality};
use crate::queue::Queue;
use crate::time::Moment;

/// The number of players. The first one hosts.
const PLAYERS: usize = 100;

/// The shortest and the longest time between two presses of a player, in milliseconds.
const PACE_MS: (u64, u64) = (75, 125);

/// For how long the presses are measured.
const MEASURED: Duration = Duration::from_secs(3);

/// For how long the players press. The later presses repair the losses of the measured ones.
const PLAYED: Duration = Duration::from_secs(4);

/// The CPU time that a page needs to send or to receive a message. On an idle machine the browser
/// of a real host takes 0.7 of a processor for 2,600 messages a second.
const MESSAGE_TIME: Duration = Duration::from_micros(270);

/// The headers of IP, UDP, DTLS and SCTP in a packet, in bytes.
const HEADER_BYTES: u64 = 93;

/// A count with its share of the proofs, in bytes.
const COUNT_BYTES: u64 = 5;

/// The network that the players have.
#[derive(Clone, Copy, Debug)]
pub struct Conditions {
    /// The mean of the shortest delays between two players, one way, in milliseconds.
    pub delay_ms: u64,
    /// The longest further delay of a packet, in milliseconds.
    pub jitter_ms: u64,
    /// Lost packets in a million.
    pub loss_ppm: u64,
    /// The upload rate of each player, in Mbit/s. It must not be zero.
    pub upload_mbit: u64,
}

/// The measurements of one run.
#[derive(Clone, Debug)]
pub struct Delivery {
    /// The time from each press until each other player knew of it.
    pub delays: Vec<Duration>,
    /// The most that one player sent, in bytes a second with all headers.
    #[doc(alias = "max_bytes")]
    pub most_bytes: u64,
}

/// Lets a hundred players press. With `relays` of 0 they form the game's star. Otherwise that many guests are linked
/// with the host, and each of the others with one of them.
///
/// # Panics
///
/// If [`Conditions::upload_mbit`] is zero.
#[must_use]
pub fn run(relays: usize, conditions: Conditions, seed: u64) -> Delivery {
    let mut model = Model::new(relays, conditions, Rng::new(seed));
    while let Some(event) = model.queue.pop() {
        match event {
            Event::Press { player } => model.press(player),
            Event::Send { from, to } => model.send(from, to),
            Event::Arrive(message) => model.arrive(message),
            Event::Merge(message) => model.merge(&message),
        }
    }
    let max_bytes = model.pages.iter().map(|page| page.sent_bytes).max().unwrap_or(0);
    Delivery { delays: model.delays, most_bytes: max_bytes / PLAYED.as_secs() }
}

enum Event {
    Press { player: usize },
    Send { from: usize, to: usize },
    Arrive(Message),
    Merge(Message),
}

struct Message {
    from: usize,
    to: usize,
    /// Players, and their numbers of presses.
    counts: Vec<(usize, usize)>,
}

#[derive(Clone, Default)]
struct Page {
    /// The number of presses of each player that this page knows of.
    counts: Vec<usize>,
    /// When its own player has pressed.
    presses: Vec<Moment>,
    links: BTreeMap<usize, Link>,
    processor_free_at: Moment,
    uplink_free_at: Moment,
    sent_bytes: u64,
}

#[derive(Clone, Default)]
struct Link {
    /// The players whose counts rose since the last message. A message is planned while there are any.
    risen: BTreeSet<usize>,
    /// The earliest time for the next message.
    due: Moment,
}

impl Page {
    /// Handles a message as soon as the processor is free, and returns when that is done.
    fn work(&mut self, now: Moment) -> Moment {
        self.processor_free_at = self.processor_free_at.max(now) + MESSAGE_TIME;
        self.processor_free_at
    }

    /// The shortest time between two messages on one of its links.
    fn interval(&self) -> Duration {
        let players = u32::try_from(self.links.len() + 1).unwrap_or(u32::MAX);
        LIVE_INTERVAL.max(LIVE_INTERVAL_PER_PLAYER * players)
    }
}

struct Model {
    pages: Vec<Page>,
    network: Network,
    upload_mbit: u64,
    queue: Queue<Event>,
    rng: Rng,
    delays: Vec<Duration>,
}

impl Model {
    fn new(relays: usize, conditions: Conditions, mut rng: Rng) -> Self {
        let Conditions { delay_ms, jitter_ms, loss_ppm, upload_mbit } = conditions;
        // A path has two access links. Each takes between a quarter and three quarters of the mean delay.
        let mut half = || rng.between(delay_ms * 250, delay_ms * 750);
        let access_links =
            (0..PLAYERS).map(|_| AccessLink { up_us: half(), down_us: half() }).collect();
        let quality = Quality { jitter_us: jitter_ms * 1_000, loss_ppm, double_ppm: 0 };
        let network = Network::new(access_links, quality, rng.fork());

        let mut pages = vec![Page { counts: vec![0; PLAYERS], ..Page::default() }; PLAYERS];
        for guest in 1..PLAYERS {
            let parent = if relays == 0 || guest <= relays { 0 } else { 1 + guest % relays };
            // The messages of a page to its guests take turns.
            let due = Moment::default() + rng.millis(0, PACE_MS.1);
            pages[parent].links.insert(guest, Link { due, ..Link::default() });
            pages[guest].links.insert(parent, Link::default());
        }
        let mut queue = Queue::default();
        for player in 0..PLAYERS {
            queue.after(rng.millis(0, PACE_MS.1), Event::Press { player });
        }
        Self { pages, network, upload_mbit, queue, rng, delays: Vec::new() }
    }

    fn press(&mut self, player: usize) {
        let now = self.queue.now();
        let page = &mut self.pages[player];
        page.presses.push(now);
        page.counts[player] += 1;
        self.pass_on(player, player, player);
        if now < Moment::default() + PLAYED {
            self.queue.after(self.rng.millis(PACE_MS.0, PACE_MS.1), Event::Press { player });
        }
    }

    /// The count of `player` rose on the page `from`. It goes to all its links but the one to `source`.
    fn pass_on(&mut self, from: usize, player: usize, source: usize) {
        for (&to, link) in self.pages[from].links.iter_mut().filter(|&(&to, _)| to != source) {
            if link.risen.is_empty() {
                self.queue.at(link.due, Event::Send { from, to });
            }
            link.risen.insert(player);
        }
    }

    fn send(&mut self, from: usize, to: usize) {
        let now = self.queue.now();
        let page = &mut self.pages[from];
        // Nothing is sent on a congested uplink, so the message that follows has the newest counts.
        let congestion = page.uplink_free_at.since(now + LIVE_INTERVAL);
        if !congestion.is_zero() {
            return self.queue.after(congestion, Event::Send { from, to });
        }
        let due = now + page.interval();
        let link = page.links.insert(to, Link { due, ..Link::default() }).unwrap_or_default();
        let counts: Vec<_> =
            link.risen.iter().map(|&player| (player, page.counts[player])).collect();
        let bytes = HEADER_BYTES + COUNT_BYTES * counts.len() as u64;
        let transmission_time = Duration::from_micros(8 * bytes / self.upload_mbit);
        page.sent_bytes += bytes;
        page.uplink_free_at = page.work(now).max(page.uplink_free_at) + transmission_time;
        if !self.network.loses() {
            let delay = self.network.delay(MachineId::new(from), MachineId::new(to));
            self.queue.at(page.uplink_free_at + delay, Event::Arrive(Message { from, to, counts }));
        }
    }

    fn arrive(&mut self, message: Message) {
        let done = self.pages[message.to].work(self.queue.now());
        self.queue.at(done, Event::Merge(message));
    }

    fn merge(&mut self, &Message { from, to, ref counts }: &Message) {
        let now = self.queue.now();
        for &(player, count) in counts {
            let known = self.pages[to].counts[player];
            if count > known {
                let news = self.pages[player].presses[known..count].iter();
                let measured = news.filter(|&&at| at < Moment::default() + MEASURED);
                self.delays.extend(measured.map(|&at| now.since(at)));
                self.pages[to].counts[player] = count;
                self.pass_on(to, player, from);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ONE_ROOM: Conditions =
        Conditions { delay_ms: 1, jitter_ms: 0, loss_ppm: 0, upload_mbit: 100 };

    fn median_ms(relays: usize, conditions: Conditions) -> u128 {
        let mut delays = run(relays, conditions, 1).delays;
        let middle = delays.len() / 2;
        delays.select_nth_unstable(middle).1.as_millis()
    }

    #[test]
    fn every_press_reaches_every_other_player_in_both_shapes_although_packets_are_lost() {
        let star = run(0, ONE_ROOM, 1).delays.len();
        let tree = run(9, ONE_ROOM, 1).delays.len();
        let lossy = run(9, Conditions { loss_ppm: 10_000, ..ONE_ROOM }, 1).delays.len();
        assert_eq!(star % (PLAYERS - 1), 0);
        assert_eq!(tree, star);
        assert_eq!(lossy, star);
    }

    /// The host of a hundred sends every 100 ms. A real game is slower when its pages share cores, and the model's don't.
    #[test]
    fn a_press_in_the_star_waits_about_half_of_the_send_interval() {
        let median = median_ms(0, ONE_ROOM);
        assert!((48..70).contains(&median), "{median} ms");
    }

    #[test]
    fn a_press_passes_two_links_of_the_star_and_four_of_the_tree() {
        let far = Conditions { delay_ms: 201, ..ONE_ROOM };
        let links = |relays| (median_ms(relays, far) - median_ms(relays, ONE_ROOM) + 100) / 200;
        assert_eq!([0, 9].map(links), [2, 4]);
    }
}
