//! The interface of a [`Session`] for programs that were written against an earlier release. It only converts types and
//! keeps former names. `tests/released_example.rs` is such a program.

mod input;
mod output;

use core::time::Duration;

use seesaw_protocol::time::Instant;
use seesaw_room::engine::{Driven, Task};

pub use self::input::Input;
pub use self::output::{Event, Output};
use crate::action::Action;
use crate::party::Fouls;
use crate::session::Session;

/// The former name of [`max_presses`](crate::max_presses).
pub use crate::pace::max_presses as most_presses;
pub use seesaw_room::Deafness;

impl Fouls {
    /// The former name of [`Fouls::MAX_COST`].
    pub const MOST: Duration = Self::MAX_COST;
}

/// The interface with one type for all inputs. A new shell uses an [`Engine`](seesaw_room::engine::Engine) instead.
impl Session {
    /// Handles an input that happened at `now`. `now` must not decrease from one call to the next.
    pub fn handle_input(&mut self, now: Instant, input: Input) {
        // The conversion hands the input back as its error if it is a player's action.
        match seesaw_room::Input::try_from(input) {
            Ok(input) => Driven::handle_input(self, now, input),
            Err(Input::Press { direction, at }) => self.act(now, Action::Press { direction, at }),
            Err(Input::Control(control)) => self.act(now, Action::Control(control)),
            Err(_) => unreachable!("every other input belongs to the room"),
        }
    }

    /// Like [`Action::Busy`], but it takes effect only with the next input.
    pub const fn set_busy(&mut self, is_busy: bool) {
        self.game.set_busy(is_busy);
    }

    /// The next output: a command that the shell must carry out, or an event that it may show. The shell calls this
    /// until it gets `None`, after [`Session::new`] and after every input.
    #[inline]
    pub fn poll_output(&mut self) -> Option<Output> {
        let output = match self.poll_task()? {
            Task::Command(command) => Output::Command(command),
            Task::Event(event) => Output::Event(Event::flatten(event)),
            Task::Frame { .. } => unreachable!("only a transport makes frames"),
        };
        Some(output)
    }
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use seesaw_protocol::gesture::Reaction;
    use seesaw_room::LinkId;
    use seesaw_room::testing::{SECOND, Script};

    use super::*;
    use crate::action::{Control, Direction};
    use crate::limits;

    /// Asserts that `released` changes the session of a host, and that `today` changes it in the same way.
    fn assert_same(released: impl Fn(&mut Script<Session>), today: impl Fn(&mut Script<Session>)) {
        let after = |change: &dyn Fn(&mut Script<Session>)| {
            let mut host = Script::host(2);
            change(&mut host);
            host.input(Input::Tick);
            format!("{:?} {:?} {:?}", host.session, host.commands, host.events)
        };
        assert!(after(&released) != after(&|_| {}), "nothing has changed");
        assert!(after(&released) == after(&today), "the changes differ");
    }

    #[test]
    fn a_released_call_does_what_its_action_does() {
        let direction = Direction::Left;
        let react = || Control::React(Reaction::try_from(0).unwrap());

        assert_same(
            |it| it.input(Input::Press { direction, at: it.now }),
            |it| it.session.act(it.now, Action::Press { direction, at: it.now }),
        );
        assert_same(
            |it| it.input(Input::Control(react())),
            |it| it.session.act(it.now, Action::Control(react())),
        );
        assert_same(
            |it| it.session.set_busy(true),
            |it| it.session.act(it.now, Action::Busy(true)),
        );
    }

    #[test]
    fn a_silent_host_gets_more_time_on_the_relay_however_the_path_is_reported() {
        let reports: [fn(&mut Session, Instant, LinkId, bool); 3] = [
            Session::handle_path_change,
            |it, now, link, is_relayed| it.handle_input(now, Input::path_changed(link, is_relayed)),
            |it, now, link, is_relayed| {
                Driven::handle_input(it, now, seesaw_room::Input::path_changed(link, is_relayed));
            },
        ];

        for (way, report) in reports.into_iter().enumerate() {
            for is_relayed in [false, true] {
                let mut guest = Script::<Session>::guest(2, 3);
                let host = guest.link(0);

                report(&mut guest.session, guest.now, host, !is_relayed);
                report(&mut guest.session, guest.now, host, is_relayed);
                guest.silent.push(host);
                guest.pass(limits::RELAYED_TIMEOUT - SECOND);

                assert_eq!(guest.is_open(host), is_relayed, "way {way}");
            }
        }
    }
}
