//! Replication by itself.

use seesaw_room::RefusalReason;

use super::*;
use crate::delta::Checksum;
use crate::guard::Delivery;
use crate::message::Message;
use crate::session::tests::{Owners, ROUND, hello, removal, renaming, replica, writer};

impl Replication {
    pub(crate) fn checksum(&mut self) -> Checksum {
        self.replicated.checksum()
    }

    /// A guest may say what this host does not know, and has been asked to.
    pub(crate) fn ask_for_catch_up(&mut self, id: LinkId) {
        self.set_catching_up(id, true);
        self.remotes.get_mut(&id).expect("it is linked").anti_entropy.start_pull();
    }

    pub(crate) fn away(&self, player: PlayerId, span: Span) -> Duration {
        self.absences.time_away_before(player, span)
    }

    pub(crate) fn is_lone(&self, term: Term) -> bool {
        self.lone_terms.contains(&term)
    }
}

/// Takes all outputs, and returns the game's messages among them.
fn take_messages(out: &mut Outbox) -> Vec<(LinkId, Message)> {
    let unwrap = |(link, message)| (link, Message::unwrap(message).expect("it is valid"));
    out.take_messages().into_iter().map(unwrap).collect()
}

#[test]
fn a_host_passes_a_change_on_to_the_other_guests_and_a_guest_sends_only_its_own() {
    for (me, writer, from, to) in
        [(0, 1, Some(1), Some(2)), (1, 1, None, Some(0)), (1, 2, None, None)]
    {
        let mut owners = Owners::new(me, 3);
        let mut out = Outbox::default();
        let [from, to] = [from, to].map(|index| index.map(|index| owners.room.link(index)));
        let (replication, view) = owners.replication();

        replication.merge(&renaming(writer), from, &view, &mut out);
        replication.flush(&view, &mut out);

        assert_eq!(
            take_messages(&mut out),
            Vec::from_iter(to.map(|to| (to, Message::Delta(renaming(writer)))))
        );
    }
}

#[test]
fn a_guest_is_blamed_for_what_it_may_not_write_unless_it_is_catching_up() {
    let mut owners = Owners::new(0, 3);
    let link = owners.room.link(1);
    let (replication, view) = owners.replication();
    let admit = |it: &mut Replication, mut delta| {
        it.apply_guard(link, &mut delta, Delivery::Control, false, &view)?;
        Ok(delta)
    };
    assert_eq!(admit(replication, renaming(1)), Ok(renaming(1)));
    assert_eq!(admit(replication, renaming(2)), Err(RefusalReason::ForeignProfile));
    replication.set_catching_up(link, true);
    assert_eq!(admit(replication, renaming(2)), Ok(Delta::default()));
}

#[test]
fn only_a_member_gets_the_state() {
    let mut owners = Owners::new(0, 2);
    let links = [owners.room.link(1), owners.room.connect(9, &hello(9, None), true)];
    let (replication, view) = owners.replication();
    replication.add_link(links[1], &view);
    assert_eq!(
        links.map(|it| replication.answer_pull(it, &[Section::Stage], true, &view).is_some()),
        [true, false]
    );
}

#[test]
fn a_guest_that_stays_ahead_of_its_host_starts_over() {
    let mut owners = Owners::new(1, 3);
    let out = &mut Outbox::default();
    let link = owners.room.link(0);
    let hosts = owners.replication.state().digest();
    owners.merge(&removal(2));
    let (replication, view) = owners.replication();

    for _ in 1..limits::DIGESTS_AHEAD {
        assert_eq!(replication.receive_digest(link, &hosts, &view, out), None);
        assert!(replication.receive_push(link, true, false, &view).is_ok(), "it has pulled");
    }

    assert_eq!(replication.receive_digest(link, &hosts, &view, out), Some(StartedOver));
    assert_eq!(*replication.state(), GameState::default());
}

#[test]
fn a_count_that_is_repeated_is_sent_although_it_has_not_changed() {
    let mut owners = Owners::new(1, 2);
    let out = &mut Outbox::default();
    let host = owners.room.link(0);
    let mut writer = writer(replica(1), 1);
    writer.press(crate::Direction::Left);
    let (replication, view) = owners.replication();
    replication.merge(&writer.entries(), Some(host), &view, out);

    replication.resend_own_counts(ROUND, &view, out);
    replication.flush(&view, out);

    assert_eq!(take_messages(out).len(), 1);
}

#[test]
fn a_guest_compares_its_state_with_a_new_host_at_once() {
    let mut owners = Owners::new(1, 2);
    let out = &mut Outbox::default();
    owners.replication.follow_host(owners.room.now, owners.room.link(0), out);
    assert!(matches!(take_messages(out)[..], [_, (_, Message::Digest(_))]));
}

#[test]
fn a_link_is_congested_until_it_has_drained() {
    let mut owners = Owners::new(1, 2);
    let link = owners.room.link(0);
    for is_congested in [true, false] {
        owners.replication.set_congested(link, is_congested);
        assert_eq!(owners.replication.is_congested(link), is_congested);
    }
}
