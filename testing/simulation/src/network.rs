//! The network between all machines: who can reach whom, how fast and how reliably. Every machine
//! has an access link with a delay in each direction. The signalling server is one more machine.

use core::time::Duration;

use crate::ids::MachineId;
use crate::time::Moment;
use crate::uplink::{Line, Uplink};
use practice::random::Rng;

/// One direction between two machines: from, to.
pub(crate) type Path = (MachineId, MachineId);

/// A machine's connection to the internet.
#[derive(Clone, Copy, Debug)]
pub(crate) struct AccessLink {
    /// From the machine, in microseconds.
    pub(crate) up_us: u64,
    /// To the machine, in microseconds.
    pub(crate) down_us: u64,
}

/// The quality of all paths that no fault has cut.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Quality {
    /// The longest delay of a packet beyond that of the access links, in microseconds.
    pub(crate) jitter_us: u64,
    /// Lost packets in a million.
    pub(crate) loss_ppm: u64,
    /// Duplicated packets in a million.
    pub(crate) double_ppm: u64,
}

/// The first retransmission timeout of SCTP and TCP. It doubles with each attempt.
const RETRANSMIT: Duration = Duration::from_millis(200);

/// The network between all machines.
#[derive(Debug)]
pub(crate) struct Network {
    access_links: Vec<AccessLink>,
    quality: Quality,
    /// For each machine, how long its packets wait at its own congested access link, in microseconds.
    queueing_us: Vec<u64>,
    /// For each machine, its uplink if that is narrow.
    uplinks: Vec<Option<Uplink>>,
    /// For each path, how many faults cut it.
    cuts: Vec<u16>,
    /// For each path, how many times it was healed.
    epochs: Vec<u32>,
    rng: Rng,
}

impl Network {
    pub(crate) fn new(access_links: Vec<AccessLink>, quality: Quality, rng: Rng) -> Self {
        let pairs = access_links.len() * access_links.len();
        let queueing_us = vec![0; access_links.len()];
        let uplinks = access_links.iter().map(|_| None).collect();
        Self {
            access_links,
            quality,
            queueing_us,
            uplinks,
            cuts: vec![0; pairs],
            epochs: vec![0; pairs],
            rng,
        }
    }

    pub(crate) fn set_quality(&mut self, quality: Quality) {
        self.quality = quality;
    }

    /// Makes the packets of a machine wait at its own access link.
    pub(crate) fn set_queueing(&mut self, machine: impl Into<MachineId>, micros: u64) {
        self.queueing_us[machine.into().index()] = micros;
    }

    pub(crate) fn is_congested(&self, machine: impl Into<MachineId>) -> bool {
        self.queueing_us[machine.into().index()] > 0
    }

    /// Makes the uplink of a machine narrow, or with `None` unlimited again.
    pub(crate) fn set_line(&mut self, machine: impl Into<MachineId>, line: Option<Line>) {
        self.uplinks[machine.into().index()] = line.map(Uplink::new);
    }

    pub(crate) fn uplink(&self, machine: impl Into<MachineId>) -> Option<&Uplink> {
        self.uplinks[machine.into().index()].as_ref()
    }

    /// Passes a packet that is never repeated through its sender's uplink. Returns how long it waits there, or `None` if
    /// it is dropped. `bytes` includes the headers.
    pub(crate) fn pass_uplink(
        &mut self,
        now: Moment,
        from: impl Into<MachineId>,
        to: impl Into<MachineId>,
        bytes: usize,
    ) -> Option<Duration> {
        self.acknowledge(now, to.into());
        match &mut self.uplinks[from.into().index()] {
            Some(uplink) => uplink.send(now, bytes),
            None => Some(Duration::ZERO),
        }
    }

    fn acknowledge(&mut self, now: Moment, receiver: MachineId) {
        if let Some(uplink) = &mut self.uplinks[receiver.index()] {
            uplink.acknowledge(now);
        }
    }

    /// Whether so many packets are lost that few exchanges succeed.
    pub(crate) fn is_lossy(&self) -> bool {
        self.quality.loss_ppm > 150_000
    }

    /// The machine of the signalling server.
    pub(crate) const fn server(&self) -> MachineId {
        MachineId::new(self.access_links.len() - 1)
    }

    /// All machines, the server's last.
    pub(crate) fn machines(&self) -> impl Iterator<Item = MachineId> + use<> {
        (0..self.access_links.len()).map(MachineId::new)
    }

    fn position(&self, (from, to): Path) -> usize {
        from.index() * self.access_links.len() + to.index()
    }

    /// The shortest delay of a packet.
    pub(crate) fn min_delay(
        &self,
        from: impl Into<MachineId>,
        to: impl Into<MachineId>,
    ) -> Duration {
        let from = from.into().index();
        let to = to.into().index();
        Duration::from_micros(self.access_links[from].up_us + self.access_links[to].down_us)
    }

    /// Draws the delay of a packet.
    pub(crate) fn delay(
        &mut self,
        from: impl Into<MachineId>,
        to: impl Into<MachineId>,
    ) -> Duration {
        let from = from.into();
        let to = to.into();
        let jitter = self.rng.below(self.quality.jitter_us + 1);
        // The product of two uniform numbers: most packets have little jitter, some have much.
        let jitter =
            jitter * self.rng.below(self.quality.jitter_us + 1) / self.quality.jitter_us.max(1);
        self.min_delay(from, to) + Duration::from_micros(jitter + self.queueing_us[from.index()])
    }

    /// Draws whether a packet is lost on a path that is not cut.
    pub(crate) fn loses(&mut self) -> bool {
        self.rng.per_million(self.quality.loss_ppm)
    }

    /// Draws whether a packet arrives twice.
    pub(crate) fn doubles(&mut self) -> bool {
        self.rng.per_million(self.quality.double_ppm)
    }

    /// Draws when a message of a reliable stream arrives, and when it was last sent before that. `bytes` includes
    /// the headers.
    pub(crate) fn reliably(
        &mut self,
        now: Moment,
        from: impl Into<MachineId>,
        to: impl Into<MachineId>,
        bytes: usize,
    ) -> (Moment, Moment) {
        let from = from.into();
        let to = to.into();
        let mut sent = now;
        let mut wait = RETRANSMIT;
        while self.loses() && wait < RETRANSMIT * 32 {
            sent = sent + wait;
            wait *= 2;
        }

        self.acknowledge(now, to);
        let queueing = match &mut self.uplinks[from.index()] {
            Some(uplink) => uplink.send_reliably(now, bytes),
            None => Duration::ZERO,
        };
        (sent + queueing + self.delay(from, to), sent)
    }

    /// Whether packets arrive in this direction.
    pub(crate) fn reaches(&self, from: impl Into<MachineId>, to: impl Into<MachineId>) -> bool {
        self.cuts[self.position((from.into(), to.into()))] == 0
    }

    /// Whether packets arrive in both directions, which every handshake and stream needs.
    pub(crate) fn connects(&self, one: impl Into<MachineId>, other: impl Into<MachineId>) -> bool {
        let one = one.into();
        let other = other.into();
        self.reaches(one, other) && self.reaches(other, one)
    }

    /// A number that changes whenever either direction is healed.
    pub(crate) fn epoch(&self, one: impl Into<MachineId>, other: impl Into<MachineId>) -> u32 {
        let one = one.into();
        let other = other.into();
        let epoch = |path| self.epochs[self.position(path)];
        epoch((one, other)).wrapping_add(epoch((other, one)))
    }

    pub(crate) fn cut(&mut self, path: Path) {
        let position = self.position(path);
        self.cuts[position] += 1;
    }

    /// Undoes one cut. Packets arrive again once all cuts of the path are undone.
    pub(crate) fn heal(&mut self, path: Path) {
        let position = self.position(path);
        self.cuts[position] -= 1;
        if self.cuts[position] == 0 {
            self.epochs[position] += 1;
        }
    }

    /// The longest delay of a packet beyond that of the access links.
    pub(crate) const fn jitter(&self) -> Duration {
        Duration::from_micros(self.quality.jitter_us)
    }

    /// The largest difference between the delays of the two directions in one exchange.
    pub(crate) fn asymmetry(
        &self,
        one: impl Into<MachineId>,
        other: impl Into<MachineId>,
    ) -> Duration {
        let one = one.into();
        let other = other.into();
        self.min_delay(one, other).abs_diff(self.min_delay(other, one)) + self.jitter()
    }

    /// Both directions between a machine and every other.
    pub(crate) fn paths_of(&self, machine: impl Into<MachineId>) -> Vec<Path> {
        let machine = machine.into();
        let others = self.machines().filter(|&other| other != machine);
        others.flat_map(|other| [(machine, other), (other, machine)]).collect()
    }

    /// Both directions between a machine and every other but the server.
    pub(crate) fn direct_paths_of(&self, machine: impl Into<MachineId>) -> Vec<Path> {
        let mut paths = self.paths_of(machine);
        paths.retain(|&(from, to)| from != self.server() && to != self.server());
        paths
    }

    /// The paths between two groups of machines, given by the bits of `groups`. With `server` 1,
    /// those between the server and the group whose bit is set belong to them; with 2, those
    /// between the server and both groups.
    pub(crate) fn paths_between(&self, groups: u64, server: u64) -> Vec<Path> {
        let server_machine = self.server();
        let tabs = server_machine.index();
        let group = |machine: MachineId| groups >> (machine.index() % 64) & 1;
        let mut paths = Vec::new();
        for one in self.machines().take(tabs) {
            let others = self.machines().take(tabs).filter(|&other| group(one) != group(other));
            paths.extend(others.map(|other| (one, other)));
            if server == 2 || (server == 1 && group(one) == 1) {
                paths.push((one, server_machine));
                paths.push((server_machine, one));
            }
        }
        paths
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A network of this many tabs and a server.
    fn network(tabs: usize) -> Network {
        let access_links = vec![AccessLink { up_us: 1_000, down_us: 2_000 }; tabs + 1];
        let quality = Quality { jitter_us: 0, loss_ppm: 0, double_ppm: 0 };
        Network::new(access_links, quality, Rng::new(1))
    }

    #[test]
    fn a_path_that_two_faults_cut_works_after_both_are_healed() {
        let mut network = network(2);
        let one = MachineId::new(0);
        let other = MachineId::new(1);
        let epoch = network.epoch(one, other);
        network.cut((one, other));
        network.cut((one, other));
        assert!(network.reaches(other, one));
        assert!(!network.connects(other, one));
        network.heal((one, other));
        assert!(!network.connects(one, other));
        network.heal((one, other));
        assert!(network.connects(one, other));
        assert_ne!(network.epoch(one, other), epoch);
    }

    #[test]
    fn a_partition_separates_groups_and_on_request_the_server() {
        let network = network(3);
        let within_a_group =
            |paths: &[Path]| paths.contains(&(MachineId::new(0), MachineId::new(2)));
        let paths = network.paths_between(0b010, 0);
        assert_eq!(paths.len(), 4);
        assert!(!within_a_group(&paths));
        assert_eq!(network.paths_between(0b010, 1).len(), 6);
        assert_eq!(network.paths_between(0b010, 2).len(), 10);
        assert!(network.paths_between(0b111, 0).is_empty());
    }
}
