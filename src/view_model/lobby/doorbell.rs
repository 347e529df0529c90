//! Decides when the host hears that friends wait.

use game::Snapshot;

use crate::view_model::shared::waiting::{guests, waiting_guests};

/// Rings when a guest comes or gets ready, and again when all are ready. Each happens once until the bell is
/// [reset](Self::reset), however many guests come.
#[derive(Debug, Default)]
pub(crate) struct Doorbell {
    has_rung_for_some: bool,
    has_rung_for_all: bool,
}

impl Doorbell {
    /// Takes the change from one snapshot to the next, and returns whether the bell rings.
    pub(crate) fn follow(&mut self, old: &Snapshot, new: &Snapshot) -> bool {
        let (Some(waited), Some(waiting)) = (waiting_guests(old), waiting_guests(new)) else {
            self.reset();
            return false;
        };
        let ready = |snapshot| guests(snapshot).filter(|guest| guest.ready).count();
        let has_news = waiting.len() > waited.len() || ready(new) > ready(old);
        if !has_news {
            return false;
        }

        let are_all_ready = guests(new).all(|guest| guest.ready);
        let has_rung =
            if are_all_ready { &mut self.has_rung_for_all } else { &mut self.has_rung_for_some };
        let rings = !*has_rung;
        *has_rung = true;
        rings
    }

    pub(crate) fn reset(&mut self) {
        *self = Self::default();
    }
}

#[cfg(test)]
mod tests {
    use game::Phase;
    use seesaw_protocol::id::PlayerId;

    use super::*;
    use crate::view_model::shared::player::tests::snapshot;

    /// The host's lobby with so many guests, of whom so many are ready.
    fn lobby(guests: usize, ready: usize) -> Snapshot {
        let mut lobby = snapshot(&vec![("Ana", 0); guests + 1]);
        for guest in &mut lobby.players[1..=ready] {
            guest.ready = true;
        }
        lobby
    }

    #[test]
    fn thirty_guests_ring_twice_until_the_bell_is_reset() {
        let mut bell = Doorbell::default();
        let mut rings = 0;

        for before in 0..30 {
            let arrived = lobby(before + 1, before);
            rings += u32::from(bell.follow(&lobby(before, before), &arrived));
            rings += u32::from(bell.follow(&arrived, &lobby(before + 1, before + 1)));
        }
        assert_eq!(rings, 2);

        bell.reset();
        assert!(bell.follow(&lobby(30, 30), &lobby(31, 30)));
    }

    #[test]
    fn the_podium_rings_only_for_a_guest_who_is_ready() {
        let podium = |guests, ready| Snapshot {
            phase: Phase::Podium { winners: Vec::new() },
            ..lobby(guests, ready)
        };
        assert!(!Doorbell::default().follow(&podium(1, 0), &podium(2, 0)));
        assert!(Doorbell::default().follow(&podium(2, 0), &podium(2, 1)));
    }

    #[test]
    fn it_rings_neither_for_a_departure_nor_on_the_page_of_a_guest() {
        let of_guest = |lobby| Snapshot { me: PlayerId::from_random(1), ..lobby };
        assert!(!Doorbell::default().follow(&lobby(2, 1), &lobby(1, 1)));
        assert!(!Doorbell::default().follow(&of_guest(lobby(1, 0)), &of_guest(lobby(2, 0))));
    }
}
