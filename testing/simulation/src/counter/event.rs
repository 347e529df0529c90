//! The events of a world.

use world_counter::{Answer, Refusal};

use super::plan::Fault;

#[derive(Debug)]
pub(crate) enum Event {
    /// A node wanted to be woken now.
    Wake {
        machine: usize,
    },
    /// A message of another node arrives.
    Message {
        machine: usize,
        bytes: Vec<u8>,
    },
    /// A request arrives. The input has no number yet.
    Request {
        machine: usize,
        who: Who,
        ask: Ask,
    },
    /// The answer arrives.
    Reply {
        who: Who,
        result: Result<Answer, Refusal>,
    },
    /// The disk does the next step of a commit.
    Disk {
        machine: usize,
        run: u32,
        step: DiskStep,
    },
    /// A client does something, or has waited long enough for an answer.
    Turn {
        who: Who,
    },
    Strike(Fault),
    Repair(Repair),
    /// All faults end.
    Heal,
    Check,
}

/// A client. What was planned for a former turn of a page is void.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Who {
    Adder(usize),
    Page { index: usize, life: u32, turn: u32 },
}

/// A client's request.
#[derive(Clone, Debug)]
pub(crate) enum Ask {
    Add,
    HandOff(world_counter::ClientView),
}

/// The steps of a commit. The machine may crash between them, and between those that the store takes.
#[derive(Clone, Copy, Debug)]
pub(crate) enum DiskStep {
    Commit,
    Report { is_durable: bool },
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Repair {
    Start { machine: usize },
    Unite,
    Bus { is_noticed: bool },
    Disk { machine: usize },
}
