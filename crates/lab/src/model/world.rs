//! The replicas, the cables between them, and the messages on the cables.

use super::{Action, Id, NODE, Replica, Rule, Setup, Side};

/// The maximum number of messages in flight. Each needs a row on the page and a one-digit index in a link.
const MAX_MESSAGES: usize = 12;

/// A state on its way.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Message {
    /// The message's sequence number in its history, from 1.
    pub(crate) number: usize,
    pub(crate) from: Id,
    pub(crate) to: Id,
    pub(crate) content: Replica,
    pub(crate) bytes: usize,
    /// Whether the message is held back, so that `World::step` does not deliver it.
    pub(crate) is_held: bool,
}

/// The end of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fate {
    Delivered,
    Lost,
}

/// The state that results from replaying a history.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct World {
    setup: Setup,
    replicas: Vec<Replica>,
    /// The presses of each replica, in order.
    presses: Vec<Vec<Side>>,
    /// The true time, which a press advances by a second.
    now_s: u32,
    cut: Vec<(Id, Id)>,
    /// The messages in flight, oldest first.
    messages: Vec<Message>,
    /// The messages that were delivered or lost, in the order in which they ended.
    ended: Vec<(Message, Fate)>,
    bytes_sent: usize,
    /// The replica that `step` checks first for news, so that the replicas take turns.
    next_sender: Id,
}

impl World {
    pub(super) fn new(setup: Setup) -> Self {
        Self {
            setup,
            replicas: (0..setup.replicas).map(|id| Replica::new(id, setup)).collect(),
            presses: vec![Vec::new(); setup.replicas],
            now_s: 0,
            cut: Vec::new(),
            messages: Vec::new(),
            ended: Vec::new(),
            bytes_sent: 0,
            next_sender: 0,
        }
    }

    /// Carries out an action, if it [is possible](Self::allows). Returns whether it was.
    pub(super) fn apply(&mut self, action: Action) -> bool {
        if !self.allows(action) {
            return false;
        }
        match action {
            Action::Press(id, side) => {
                self.now_s += 1;
                self.replicas[id].press(id, side, self.now_s);
                self.presses[id].push(side);
            }
            Action::Send(from, to) => self.send(from, to),
            Action::Deliver(place) => {
                let message = self.messages.remove(place);
                self.replicas[message.to].merge(&message.content, self.setup.payload);
                self.ended.push((message, Fate::Delivered));
            }
            Action::Drop(place) => self.ended.push((self.messages.remove(place), Fate::Lost)),
            Action::Double(place) => {
                let number = self.next_number();
                let original = self.messages[place].clone();
                self.messages.push(Message { number, is_held: false, ..original });
            }
            Action::Hold(place) => self.messages[place].is_held ^= true,
            Action::Cable(one, other) => self.cut_or_repair((one, other)),
        }
        true
    }

    /// Whether an action is possible: its replicas, cable or message exist, and there is space for any new message.
    pub(crate) fn allows(&self, action: Action) -> bool {
        let has_space = self.messages.len() < MAX_MESSAGES;
        match action {
            Action::Press(id, _) => id < self.replicas.len(),
            Action::Send(from, to) => {
                let ends = cable(from, to);
                has_space && self.has_cable(ends) && !self.is_cut(ends)
            }
            Action::Deliver(place) | Action::Drop(place) | Action::Hold(place) => {
                place < self.messages.len()
            }
            Action::Double(place) => has_space && place < self.messages.len(),
            Action::Cable(one, other) => self.has_cable((one, other)),
        }
    }

    /// The next actions of a reliable network: it delivers the oldest message that is not held back. If there is none,
    /// the next replica with news sends it, as after a comparison of checksums. Empty if there is nothing to do.
    pub(crate) fn step(&self) -> Vec<Action> {
        if let Some(place) = self.messages.iter().position(|message| !message.is_held) {
            return vec![Action::Deliver(place)];
        }
        let count = self.replicas.len();
        let news_of = |from: Id| -> Vec<Action> {
            let is_due = |&to: &Id| self.allows(Action::Send(from, to)) && self.has_news(from, to);
            (0..count).filter(is_due).map(|to| Action::Send(from, to)).collect()
        };
        let mut turns = (0..count).map(|turn| news_of((self.next_sender + turn) % count));
        turns.find(|sends| !sends.is_empty()).unwrap_or_default()
    }

    pub(crate) const fn setup(&self) -> Setup {
        self.setup
    }

    pub(crate) fn replicas(&self) -> &[Replica] {
        &self.replicas
    }

    pub(crate) fn messages(&self) -> &[Message] {
        &self.messages
    }

    pub(crate) fn ended(&self) -> &[(Message, Fate)] {
        &self.ended
    }

    /// The bytes that the replicas have sent. Copies that the network has made are not among them.
    pub(crate) const fn bytes_sent(&self) -> usize {
        self.bytes_sent
    }

    /// The ends of each cable, the short ones first.
    pub(crate) fn cables(&self) -> impl Iterator<Item = (Id, Id)> {
        let count = self.replicas.len();
        let of_length = move |length| (0..count).map(move |one| (one, one + length));
        (1..count).flat_map(of_length).filter(|ends| self.has_cable(*ends))
    }

    pub(crate) fn is_cut(&self, ends: (Id, Id)) -> bool {
        self.cut.contains(&ends)
    }

    /// How often a replica has pressed ← and →.
    pub(crate) fn presses(&self, id: Id) -> [i64; 2] {
        let count = |side| self.presses[id].iter().map(|it| i64::from(*it == side)).sum();
        [Side::Left, Side::Right].map(count)
    }

    /// How many presses a replica counts.
    pub(crate) fn counted(&self, id: Id) -> i64 {
        self.replicas[id].counted(&self.presses)
    }

    /// How many presses a replica counts too many. It is negative if the replica has lost some.
    pub(crate) fn error(&self, id: Id) -> i64 {
        self.replicas[id].error(&self.presses)
    }

    fn has_cable(&self, (one, other): (Id, Id)) -> bool {
        // The clients of a handoff counter must not merge with each other.
        let may_merge = self.setup.rule != Rule::Handoff || one == NODE;
        one < other && other < self.replicas.len() && may_merge
    }

    /// Whether `from` has news for `to` beyond the messages already in flight from `from` to `to`.
    fn has_news(&self, from: Id, to: Id) -> bool {
        let mut receiver = self.replicas[to].clone();
        for message in self.messages.iter().filter(|it| (it.from, it.to) == (from, to)) {
            receiver.merge(&message.content, self.setup.payload);
        }
        receiver.merge(&self.replicas[from], self.setup.payload)
    }

    fn send(&mut self, from: Id, to: Id) {
        let content = self.replicas[from].copy_for(&self.replicas[to], self.setup.payload);
        let number = self.next_number();
        let bytes = content.bytes_for(to);
        self.messages.push(Message { number, from, to, content, bytes, is_held: false });
        self.bytes_sent += bytes;
        self.next_sender = from + 1;
    }

    /// A cut loses the messages on the cable.
    fn cut_or_repair(&mut self, ends: (Id, Id)) {
        if self.is_cut(ends) {
            self.cut.retain(|it| *it != ends);
            return;
        }
        self.cut.push(ends);
        let lost = self.messages.extract_if(.., |message| message.cable() == ends);
        self.ended.extend(lost.map(|message| (message, Fate::Lost)));
    }

    fn next_number(&self) -> usize {
        self.messages.len() + self.ended.len() + 1
    }
}

impl Message {
    /// The ends of the cable that it is on.
    pub(crate) fn cable(&self) -> (Id, Id) {
        cable(self.from, self.to)
    }
}

fn cable(from: Id, to: Id) -> (Id, Id) {
    (from.min(to), from.max(to))
}

#[cfg(test)]
mod tests;
