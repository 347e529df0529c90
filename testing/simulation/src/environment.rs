//! The environment that all parts of the simulated world share: time and the events to come, the
//! network, a stream of random numbers, and the record of what happened.

use crate::event::Event;
use crate::network::Network;
use crate::queue::Queue;
use crate::report::Tally;
use crate::time::Moment;
use crate::trace::Trace;
use practice::random::Rng;

/// The shared environment. A part gets it as `&mut` for as long as it handles something.
#[derive(Debug)]
pub(crate) struct Environment {
    pub(crate) queue: Queue<Event>,
    pub(crate) network: Network,
    /// The random stream of browsers, sockets and faults. The network, the users and the byzantine
    /// players each have a stream of their own.
    pub(crate) rng: Rng,
    pub(crate) trace: Trace,
    pub(crate) tally: Tally,
}

impl Environment {
    pub(crate) fn new(network: Network, rng: Rng, verbose: bool) -> Self {
        Self {
            queue: Queue::default(),
            network,
            rng,
            trace: Trace::new(verbose),
            tally: Tally::default(),
        }
    }

    pub(crate) const fn now(&self) -> Moment {
        self.queue.now()
    }

    /// Adds a line to the log, if a log is kept.
    pub(crate) fn note(&mut self, line: impl FnOnce() -> String) {
        self.trace.note(self.queue.now(), line);
    }
}
