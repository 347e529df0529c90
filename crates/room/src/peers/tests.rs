//! The peers by themselves.

use seesaw_protocol::peer::{self, Channel, Hello, Message};

use super::*;
use crate::RefusalReason;
use crate::outbox::Outbox;
use crate::testing::{MICRO, Owners, ROOM, hello, player, renaming};

impl Peers {
    pub(crate) fn record_ping(&mut self, id: LinkId, at: Instant) {
        self.get_mut(id).expect("it is established").liveness.record_ping(0, at);
    }

    pub(crate) fn use_up_signatures(&mut self, now: Instant, player: PlayerId) {
        while self.limits_of(now, player).charge_signatures(now, 1) {}
    }
}

const LINK: LinkId = LinkId(1);

fn read(
    owners: &mut Owners,
    channel: Channel,
    message: &Message,
) -> Result<Option<Message>, RefusalReason> {
    let Owners { peers, now, state, .. } = owners;
    let bytes = peer::encode(message).expect("it is small");
    let Some(message) = peers.read(*now, LINK, channel, &bytes)? else { return Ok(None) };
    let checks = peers.checks(LINK, &message, ROOM, state)?;
    peers.verify(*now, LINK, message, checks, 0, &mut Outbox::default())
}

#[test]
fn a_signed_message_waits_for_the_shell_and_holds_up_only_its_channel() {
    let mut owners = Owners::new(0, 2);
    let signed = Message::from(renaming(1));
    let ping = Message::Ping { nonce: 1, round_trip_ms: None };

    for message in [&ping, &Message::Hello(hello(1, None))] {
        assert_eq!(read(&mut owners, Channel::Control, message), Err(RefusalReason::OutOfPlace));
    }

    assert_eq!(read(&mut owners, Channel::Control, &signed), Ok(None));
    assert_eq!(read(&mut owners, Channel::Control, &Message::Bye), Ok(None));
    assert_eq!(read(&mut owners, Channel::Live, &ping), Ok(Some(ping)));

    let (first, behind) =
        owners.peers.end_verification(LINK, true).unwrap().unwrap().into_messages();
    assert_eq!(first, signed);
    assert_eq!(peer::decode(&behind[0]), Ok(Message::Bye));
}

#[test]
fn a_link_is_overdue_only_after_a_ping_without_an_answer() {
    let Owners { mut peers, connections, now, .. } = Owners::new(0, 2);
    let pinged_at = now + 10 * limits::PING_TIMEOUT;
    assert_eq!(peers.overdue(pinged_at, &connections), []);
    peers.advance(pinged_at, LINK, PingPace::Clock, &mut Outbox::default());
    let deadline = pinged_at + limits::PING_TIMEOUT;
    assert_eq!(peers.overdue(deadline - MICRO, &connections), []);
    assert_eq!(peers.overdue(deadline, &connections), [LINK]);
}

#[test]
fn the_link_to_an_earlier_page_is_spare_at_once() {
    let mut owners = Owners::new(0, 3);
    let later = owners.connect(1, &Hello { incarnation: 1, ..hello(1, None) }, true);
    assert_eq!(
        owners.peers.choose_link(later, player(0), &owners.connections),
        (true, Vec::from([LINK]))
    );
}

#[test]
fn the_account_of_an_absent_player_is_forgotten_only_at_the_bound() {
    let Owners { mut peers, now, .. } = Owners::new(0, 2);
    let connected = player(1);
    let absent = player(2);
    let mut may_err = |player| peers.limits_of(now, player).charge_false_proofs(now);
    for player in [connected, absent] {
        let errors = (0..100).filter(|_| may_err(player)).count();
        assert_eq!(u32::try_from(errors), Ok(limits::FALSE_PROOFS.burst));
    }

    let mut others = (0..).map(PlayerId::from_random);
    assert!(others.by_ref().take(2 * limits::MEMBERS - 2).all(&mut may_err));
    assert!(!may_err(absent));

    assert!(others.take(1).all(&mut may_err));
    assert!(may_err(absent));
    assert!(!may_err(connected));
}
