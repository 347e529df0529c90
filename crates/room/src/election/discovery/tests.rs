//! The search for the host by itself.

use core::time::Duration;

use super::*;

const START: Instant = Instant::from_micros(1_000_000);
const TIMEOUT: Duration = limits::CLAIM_TIMEOUT;
const MICRO: Duration = Duration::from_micros(1);

const NOBODY: &dyn Fn(LinkId) -> bool = &|_| false;

fn dial(search: &mut Discovery, step: DiscoveryStep, link: LinkId) {
    search.begin_dials(step, START);
    search.record_dial(link);
}

fn player(bits: u64) -> PlayerId {
    PlayerId::from_random(bits)
}

#[test]
fn everybody_in_line_has_some_time_for_its_claim() {
    let me = player(2);
    let mut search = Discovery::after_loss(Vec::from([player(1), me]), START);
    assert_eq!(search.next_wake(START), Some(START + TIMEOUT / 2), "then it dials");
    assert!(!search.advance_succession(START + TIMEOUT - MICRO, me, NOBODY));
    assert!(search.advance_succession(START + TIMEOUT, me, NOBODY));
    assert_eq!(search.succession(), [me]);

    let mut search = Discovery::after_loss(Vec::from([player(1), player(3), me]), START);
    assert!(!search.advance_succession(START + TIMEOUT, me, NOBODY), "it is player 3's turn");
    assert!(!search.advance_succession(START + 2 * TIMEOUT - MICRO, me, NOBODY));
    assert!(search.advance_succession(START + 2 * TIMEOUT, me, NOBODY));
}

/// Somebody is there: a connection is being made.
#[test]
fn nobody_claims_while_a_dial_is_answered() {
    let me = player(1);
    let mut search = Discovery::after_loss(Vec::from([me]), START);
    dial(&mut search, DiscoveryStep::DialFirst, LinkId(7));
    let answered: &dyn Fn(LinkId) -> bool = &|id| id == LinkId(7);
    assert!(!search.advance_succession(START + TIMEOUT, me, answered));
    assert!(!search.advance_succession(START + 2 * TIMEOUT - MICRO, me, NOBODY));
    assert!(search.advance_succession(START + 2 * TIMEOUT, me, NOBODY));
}

/// Lost packets can make one connection fail on a path that works.
#[test]
fn a_host_that_has_answered_is_dialled_once_more_before_a_claim() {
    let me = player(1);
    let timeout = START + limits::LINK_TIMEOUT;
    let failed = |mut search: Discovery, answered| {
        dial(&mut search, DiscoveryStep::DialFirst, LinkId(7));
        search.end_dial(LinkId(7), DialEnd::Gone(Failure::NotOpened { answered }));
        search
    };

    let mut search = failed(Discovery::of_living_host(me, START), true);
    let last = timeout + limits::DISCOVERY_RETRY + TIMEOUT;
    let claims =
        [timeout, last - MICRO, last].map(|now| search.advance_succession(now, me, NOBODY));
    assert_eq!(claims, [false, false, true]);

    let mut unanswered = failed(Discovery::of_living_host(me, START), false);
    assert!(unanswered.advance_succession(timeout, me, NOBODY));

    let mut lost = failed(Discovery::after_loss(Vec::from([me]), START), true);
    assert!(lost.advance_succession(timeout, me, NOBODY), "the others wait for this claim");
}

#[test]
fn a_sweep_begins_where_the_host_most_likely_is() {
    let mut search = Discovery::new(START);
    assert_eq!(search.next_step(START - MICRO, true), None);
    assert_eq!(search.next_step(START, false), None, "the server is not reached");
    assert_eq!(search.next_step(START, true), Some(DiscoveryStep::DialFirst));

    dial(&mut search, DiscoveryStep::DialFirst, LinkId(1));
    let further = START + limits::NEXT_HOST_ADDRESS_AFTER;
    assert_eq!(search.next_wake(START), Some(further));
    assert_eq!(search.next_step(further - MICRO, true), None);
    assert_eq!(search.next_step(further, true), Some(DiscoveryStep::DialFurther));

    dial(&mut search, DiscoveryStep::DialFurther, LinkId(2));
    for dial in [LinkId(1), LinkId(2)] {
        assert_eq!(search.next_step(further, true), None);
        search.end_dial(dial, DialEnd::Gone(Failure::NotOpened { answered: false }));
    }
    assert_eq!(search.next_step(further, true), Some(DiscoveryStep::Conclude));
}

/// The conclusion of a sweep in which one dial ended like this.
fn conclusion(
    succession: &[PlayerId],
    end: DialEnd,
    searcher: Searcher,
    is_open: bool,
) -> Conclusion {
    let mut search = Discovery::after_loss(succession.to_vec(), START);
    dial(&mut search, DiscoveryStep::DialFirst, LinkId(1));
    search.end_dial(LinkId(1), end);
    let conclusion = search.conclude(START, searcher, is_open, false);
    let is_absent = search.found_nobody() && searcher == Searcher::Newcomer;
    let again = START + if is_absent { limits::ABSENT_RETRY } else { limits::DISCOVERY_RETRY };
    assert_eq!(search.next_step(again - MICRO, true), None);
    assert_eq!(search.next_step(again, true), Some(DiscoveryStep::DialFirst));
    conclusion
}

#[test]
fn a_member_claims_the_place_of_a_host_whom_nobody_reaches_and_a_newcomer_does_not() {
    let [failed, answered] =
        [false, true].map(|answered| DialEnd::Gone(Failure::NotOpened { answered }));
    let of_member =
        |succession: &[_], end, is_open| conclusion(succession, end, Searcher::Member, is_open);

    assert_eq!(of_member(&[], failed, true), Conclusion::Claim);
    assert_eq!(of_member(&[], DialEnd::MetRemoved, true), Conclusion::Claim);
    assert_eq!(of_member(&[player(1)], failed, true), Conclusion::TryAgain, "its turn comes");
    assert_eq!(of_member(&[], failed, false), Conclusion::TryAgain, "there is no server");
    assert_eq!(of_member(&[], answered, true), Conclusion::TryAgain);
    assert_eq!(of_member(&[], DialEnd::MetGuest, true), Conclusion::TryAgain);

    let of_newcomer = |end| conclusion(&[], end, Searcher::Newcomer, true);
    assert_eq!(of_newcomer(failed), Conclusion::TryAgain, "the host may come back");
    assert_eq!(of_newcomer(DialEnd::MetGuest), Conclusion::TryAgain);

    assert_eq!(of_member(&[], DialEnd::Gone(Failure::OfferLost), true), Conclusion::TryAgain);
    assert_eq!(of_newcomer(DialEnd::Gone(Failure::OfferLost)), Conclusion::TryAgain);
}

/// A host whose phone shows a messenger answers late, or for a moment.
#[test]
fn a_newcomer_gives_up_only_after_several_sweeps_in_a_row_that_were_answered_in_vain() {
    let [absent, answered] =
        [false, true].map(|answered| DialEnd::Gone(Failure::NotOpened { answered }));
    let gives_up_after = |ends: &[DialEnd]| {
        let mut search = Discovery::new(START);
        ends.iter().position(|&end| {
            dial(&mut search, DiscoveryStep::DialFirst, LinkId(1));
            search.end_dial(LinkId(1), end);
            search.conclude(START, Searcher::Newcomer, true, false)
                == Conclusion::End(Ending::NoRoute)
        })
    };

    assert_eq!(gives_up_after(&[answered; 9]), Some(1));
    assert_eq!(gives_up_after(&[DialEnd::Gone(Failure::BrokenOff); 9]), Some(3));
    assert_eq!(gives_up_after(&[answered, absent, answered, absent, answered]), None);
}

/// Anybody can be at an address of the host.
#[test]
fn a_refusal_counts_for_those_who_can_not_go_on_without_its_sender() {
    let version = |theirs| Ending::Version { theirs };
    let earlier = version(PROTOCOL_VERSION - 1);
    let later = version(PROTOCOL_VERSION + 1);
    let after = |succession: &[_], ending, searcher| {
        conclusion(succession, DialEnd::Refused(ending), searcher, true)
    };
    let newcomer = Searcher::Newcomer;
    let member = Searcher::Member;

    for ending in [earlier, later, Ending::Uninvited] {
        assert_eq!(after(&[], ending, newcomer), Conclusion::End(ending));
        let others = [player(1), player(2)];
        assert_eq!(after(&others, ending, member), Conclusion::TryAgain, "one of them claims");
    }

    assert_eq!(after(&[], later, member), Conclusion::End(later));
    assert_eq!(after(&[], earlier, member), Conclusion::Claim);
    assert_eq!(after(&[], Ending::Uninvited, member), Conclusion::Claim);

    let founder = |ending| after(&[], ending, Searcher::Founder);
    assert_eq!(founder(earlier), Conclusion::Claim);
    assert_eq!(founder(Ending::Uninvited), Conclusion::End(Ending::Uninvited));
}

#[test]
fn a_member_goes_on_beside_an_older_host_only_if_its_application_allows_that() {
    let search = Discovery::new(START);
    let is_refusal_final = |theirs, needs_same_host| {
        search.is_refusal_final(Ending::Version { theirs }, Searcher::Member, needs_same_host)
    };
    assert!(is_refusal_final(PROTOCOL_VERSION + 1, false));
    assert!(!is_refusal_final(PROTOCOL_VERSION - 1, false));
    assert!(is_refusal_final(PROTOCOL_VERSION - 1, true));
}

#[test]
fn the_second_try_does_not_wait_for_a_dial_without_an_answer() {
    let me = PlayerId::from_random(1);
    let start = Instant::default();
    let mut search = Discovery::of_living_host(me, start);
    search.begin_dials(DiscoveryStep::DialFurther, start);
    for id in [1, 2] {
        search.record_dial(LinkId(id));
    }

    search.end_dial(LinkId(2), DialEnd::Gone(Failure::BrokenOff));
    let now = start + limits::LINK_TIMEOUT;

    assert!(!search.advance_succession(now, me, &|_| false));
    assert_eq!(search.next_step(now, true), Some(DiscoveryStep::DialFirst));
}

/// A sweep whose only dial ends like this.
fn sweep(search: &mut Discovery, end: DialEnd, searcher: Searcher) -> Conclusion {
    dial(search, DiscoveryStep::DialFirst, LinkId(1));
    search.end_dial(LinkId(1), end);
    search.conclude(START, searcher, true, false)
}

#[test]
fn only_the_last_sweep_says_whether_the_host_is_absent_or_out_of_reach() {
    let search = &mut Discovery::new(START);
    let failed = |answered| DialEnd::Gone(Failure::NotOpened { answered });
    sweep(search, DialEnd::MetGuest, Searcher::Newcomer);
    sweep(search, failed(false), Searcher::Newcomer);
    assert!(search.found_nobody());
    sweep(search, DialEnd::Gone(Failure::BrokenOff), Searcher::Newcomer);
    assert!(!search.found_nobody());
    assert_eq!(sweep(search, failed(true), Searcher::Newcomer), Conclusion::End(Ending::NoRoute));
}

#[test]
fn a_refusal_of_an_earlier_sweep_does_not_end_the_session_of_the_last_in_line() {
    let search = &mut Discovery::after_loss(Vec::from([player(1), player(2)]), START);
    let later = Ending::Version { theirs: PROTOCOL_VERSION + 1 };
    sweep(search, DialEnd::Refused(later), Searcher::Member);
    search.advance_succession(START + TIMEOUT, player(2), NOBODY);
    assert_eq!(sweep(search, DialEnd::MetGuest, Searcher::Member), Conclusion::TryAgain);
}
