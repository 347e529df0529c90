//! The election by itself.

use seesaw_protocol::peer::Hello;

use super::*;
use crate::connections::Failure;
use crate::testing::{MICRO, Owners, claim, hello, player, removal, replica, term};

impl Election {
    pub(crate) fn set_replaced_by(&mut self, host: Replica, now: Instant) {
        self.replaced_by = Some((host, now));
    }
}

#[test]
fn the_first_rule_that_matches_judges_a_claim() {
    use Judgement::{
        Answer as A, Defer as D, Follow as F, Ignore as I, MeetHolder as M, Note as N,
    };
    use Judgement::{Outbid as O, Refuse as R, Succeed as S};
    use Position::{GuestOfAnother, GuestOfSender, GuestOnOtherLink, Host, Incumbent, Searching};

    let positions = [Incumbent, Host, GuestOfSender, GuestOnOtherLink, GuestOfAnother, Searching];
    // A member claims the next term for itself.
    let own = Case {
        via: Via::Claim,
        order: Ordering::Greater,
        position: Host,
        is_from_holder: true,
        are_members: true,
        is_possible: true,
        is_lone: false,
        is_over: false,
    };
    let [hello, digest, deferred, admission] =
        [Via::Hello, Via::Digest, Via::Deferred, Via::Admission].map(|via| Case { via, ..own });
    let table = [
        (Case { order: Ordering::Equal, ..own }, [I; 6]),
        (Case { order: Ordering::Less, ..own }, [A; 6]),
        (Case { order: Ordering::Less, is_over: true, ..own }, [A; 6]),
        (Case { order: Ordering::Less, ..digest }, [A; 6]),
        (Case { order: Ordering::Less, is_over: true, ..digest }, [I; 6]),
        (Case { order: Ordering::Less, ..hello }, [I; 6]),
        (Case { order: Ordering::Equal, ..admission }, [I; 6]),
        (Case { are_members: false, ..admission }, [O; 6]),
        (Case { are_members: false, ..own }, [M, M, F, I, I, F]),
        (Case { are_members: false, ..hello }, [I, I, I, I, I, F]),
        (Case { is_from_holder: false, ..own }, [M, M, F, I, I, M]),
        (Case { is_from_holder: false, ..hello }, [I, F, F, F, D, F]),
        (Case { is_possible: false, ..own }, [R; 6]),
        (Case { is_possible: false, is_from_holder: false, ..own }, [M, M, I, I, I, M]),
        (Case { is_possible: false, ..hello }, [I; 6]),
        (Case { is_possible: false, ..deferred }, [I; 6]),
        (own, [O, F, F, F, D, F]),
        (digest, [O, F, F, F, D, F]),
        (Case { is_lone: true, ..own }, [O, F, F, F, D, F]),
        (Case { is_lone: true, ..hello }, [I, I, F, F, D, F]),
        (deferred, [I, F, F, F, F, F]),
        (Case { is_over: true, ..own }, [O, S, S, I, D, N]),
        (Case { is_over: true, ..deferred }, [I, S, S, I, I, N]),
    ];

    for (row, (case, judgements)) in table.into_iter().enumerate() {
        assert_eq!(
            positions.map(|position| judge(Case { position, ..case })),
            judgements,
            "row {row}"
        );
    }
}

#[test]
fn a_claim_is_one_of_members_if_its_sender_and_its_holder_are() {
    let mut owners = Owners::new(1, 3);
    owners.connect(9, &hello(9, None), true);
    let are_members = |sender, holder| {
        let sender = owners.peers.get(owners.link(sender)).unwrap();
        owners
            .election_context()
            .case(sender, Some(claim(term(2, holder))), Via::Claim, Position::Host)
            .are_members
    };

    let [member, other_member, stranger] = [0, 2, 9];
    assert!(are_members(member, other_member));
    assert!(!are_members(stranger, other_member));
    assert!(!are_members(member, stranger));
}

#[test]
fn a_term_is_over_once_its_holder_is_removed_or_has_loaded_its_page_again() {
    let mut owners = Owners::new(0, 4);
    owners.state.merge(&removal(1));
    owners.connect(2, &Hello { incarnation: 1, ..hello(2, None) }, true);
    owners.identity.me.incarnation = 1;
    let context = owners.election_context();
    assert_eq!([0, 1, 2, 3].map(|host| context.is_over(term(2, host))), [true, true, true, false]);
    assert!(!context.is_over(Term { number: 2, host: Replica { incarnation: 1, ..replica(3) } }));
}

fn step(election: &mut Election, owners: &Owners, input: Input) -> Vec<Event> {
    election.step(input, &owners.election_context(), &mut Outbox::default())
}

/// A guest of player 0 among three players, which has just lost its host. Also returns the events of the loss.
fn after_loss(me: u64) -> (Election, Owners, Vec<Event>) {
    let mut owners = Owners::new(me, 3);
    let mut election = Election::new(limits::TERMS, owners.now);
    let link = owners.link(0);
    let met =
        step(&mut election, &owners, Input::Met { link, is_chosen_link: true, is_known: true });
    assert_eq!(met, [Event::BecameGuest(link)]);
    assert_eq!(election.role(), Role::Guest(link));

    let lost = Lost { link, failure: Failure::BrokenOff, peer: owners.peers.remove(link) };
    let events = step(&mut election, &owners, Input::Lost(lost));
    (election, owners, events)
}

#[test]
fn the_first_in_line_claims_the_place_of_a_lost_host() {
    let (election, _, events) = after_loss(1);
    assert_eq!(
        events,
        [
            Event::BecameHost(term(2, 1)),
            Event::HostChanged(player(1)),
            Event::HostVanished(player(0))
        ]
    );
    assert_eq!(election.role(), Role::Host);
}

#[test]
fn a_later_one_follows_that_claim() {
    let (mut election, owners, events) = after_loss(2);
    assert_eq!(events, []);
    assert_eq!(election.role(), Role::Neither);

    let link = owners.link(1);
    let claim = claim(term(2, 1));
    let events = step(&mut election, &owners, Input::Claim(link, Some(claim), Via::Claim));

    assert_eq!(
        events,
        [Event::Learned(claim), Event::HostChanged(player(1)), Event::BecameGuest(link)]
    );
}

#[test]
fn a_later_one_claims_in_its_turn_if_no_claim_comes() {
    let (mut election, mut owners, _) = after_loss(2);
    owners.now = owners.now + limits::CLAIM_TIMEOUT - MICRO;
    assert_eq!(step(&mut election, &owners, Input::Tick), []);
    owners.now = owners.now + MICRO;
    assert_eq!(
        step(&mut election, &owners, Input::Tick),
        [Event::BecameHost(term(2, 2)), Event::HostChanged(player(2))]
    );
}

#[test]
fn a_host_that_steps_down_tells_everybody_and_searches_if_it_has_no_link_to_the_winner() {
    let mut owners = Owners::new(0, 3);
    let mut election = Election::new(limits::TERMS, owners.now);
    step(&mut election, &owners, Input::Alone);
    owners.peers.remove(owners.link(2));
    let link = owners.link(1);
    let claim = claim(term(5, 2));

    let events = step(&mut election, &owners, Input::Claim(link, Some(claim), Via::Hello));

    assert_eq!(
        events[1..],
        [Event::HostChanged(player(2)), Event::SteppedDown, Event::SendClaim(link)]
    );
    assert_eq!(election.search().map(Discovery::succession), Some(&[player(0)][..]));
}

#[test]
fn a_lost_host_has_more_time_to_come_back_if_its_page_is_loaded_again() {
    let now = Instant::default();
    let former = FormerHost::new(replica(0), None, now);
    let reloaded = Replica { incarnation: 1, ..replica(0) };
    for (it, time) in [(replica(0), limits::SHORT_ABSENCE), (reloaded, limits::HAND_BACK_TIME)] {
        assert!(former.is_back_in_time(it, now + time - MICRO));
        assert!(!former.is_back_in_time(it, now + time));
    }
}

#[test]
fn a_dial_is_over_when_it_has_met_a_removed_player() {
    let mut election = Election::new(limits::TERMS, Instant::default());
    election.record_dial(LinkId(1));
    election.record_own_refusal(LinkId(1), RefusalReason::Removed);
    assert_eq!(election.search().cloned().unwrap().take_dials(), []);
}

#[test]
fn a_second_link_to_the_host_is_no_rival_and_takes_the_place_of_the_first() {
    let mut owners = Owners::new(1, 3);
    let first = owners.link(0);
    let second = owners.connect(0, &hello(0, Some(term(1, 0))), true);
    let mut election = Election::new(limits::TERMS, owners.now);
    let context = owners.election_context();
    election.become_guest(first, "it hosts", &context);
    assert_eq!(election.position(second, player(0), &context), Position::GuestOnOtherLink);
    election.close(first, CloseCause::Down, &context);
    assert_eq!(election.role(), Role::Guest(second));
}
