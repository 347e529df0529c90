//! Property tests of several nodes on a bus that delays, loses and parts, in virtual time.

mod realm;

use proptest::prelude::*;

use self::realm::{Fault, Realm};

/// Ids and tokens are few, so that claims collide.
const IDS: [&str; 3] = ["anna", "bert", "carl"];

#[derive(Clone, Debug)]
enum Step {
    Claim { node: usize, id: &'static str, token: u8 },
    Close { node: usize, id: &'static str },
    Wait { ms: u64 },
    Fault(Fault),
}

fn calm(nodes: usize) -> impl Strategy<Value = Step> {
    let id = prop::sample::select(IDS.to_vec());
    prop_oneof![
        4 => (0..nodes, id.clone(), 0..3_u8)
            .prop_map(|(node, id, token)| Step::Claim { node, id, token }),
        2 => (0..nodes, id).prop_map(|(node, id)| Step::Close { node, id }),
        3 => (0..60_u64).prop_map(|ms| Step::Wait { ms }),
        1 => (0..3_000_u64).prop_map(|ms| Step::Wait { ms }),
    ]
}

fn stormy(nodes: usize) -> impl Strategy<Value = Step> {
    let fault = prop_oneof![
        Just(Fault::Partition),
        Just(Fault::Stall),
        (0..nodes).prop_map(Fault::Disconnect),
        (0..nodes).prop_map(Fault::Restart),
        (0..40_u8).prop_map(Fault::Lose),
        Just(Fault::Heal),
    ];
    prop_oneof![6 => calm(nodes), 1 => fault.prop_map(Step::Fault)]
}

fn play(realm: &mut Realm, steps: &[Step]) {
    for step in steps {
        match step {
            Step::Claim { node, id, token } => realm.claim(*node, id, *token),
            Step::Close { node, id } => realm.close(*node, id),
            Step::Wait { ms } => realm.advance(*ms),
            Step::Fault(fault) => realm.fault(*fault),
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 400, ..ProptestConfig::default() })]

    /// While every message arrives in time, no id is ever held twice, and each claim is answered.
    #[test]
    fn without_faults_an_id_is_held_once_at_every_moment(
        seed: u64,
        steps in prop::collection::vec(calm(3), 1..60),
    ) {
        let mut realm = Realm::new(3, seed);
        realm.advance(1_000);
        realm.check_uniqueness_always();
        play(&mut realm, &steps);
        realm.advance(1_000);
        prop_assert_eq!(realm.unanswered(), 0);
        realm.check_settled();
    }

    /// Soon after the last loss, partition or restart, each id is held once, and
    /// each node knows what the others hold.
    #[test]
    fn after_faults_the_realm_heals(
        seed: u64,
        steps in prop::collection::vec(stormy(4), 1..80),
    ) {
        let mut realm = Realm::new(4, seed);
        realm.advance(1_000);
        play(&mut realm, &steps);
        realm.fault(Fault::Heal);
        realm.advance(5_000);
        prop_assert_eq!(realm.unanswered(), 0);
        realm.check_settled();
    }
}

#[test]
fn the_first_of_two_clients_keeps_an_id_that_both_halves_gave() {
    let mut realm = Realm::new(2, 1);
    realm.advance(1_000);
    realm.fault(Fault::Partition);
    realm.advance(3_000);
    realm.claim(0, "anna", 1);
    realm.advance(10);
    realm.claim(1, "anna", 2);
    realm.advance(10);
    assert_eq!(realm.holders("anna"), [(0, 1), (1, 2)]);
    realm.fault(Fault::Heal);
    realm.advance(1_500);
    assert_eq!(realm.holders("anna"), [(0, 1)]);
}

/// Lets clients, given by node and token, take an id one after the other during a stall. Those before `staying` leave
/// again. Returns the holders after the stall.
fn after_a_stall(seed: u64, clients: &[(usize, u8)], staying: usize) -> Vec<(usize, u8)> {
    let mut realm = Realm::new(3, seed);
    realm.advance(1_000);
    realm.fault(Fault::Stall);
    // The first client comes before or after the nodes have lost each other.
    realm.advance(seed % 2 * 3_000);
    for (number, (node, token)) in clients.iter().enumerate() {
        realm.claim(*node, "anna", *token);
        realm.advance(1_000);
        if number < staying {
            realm.close(*node, "anna");
        }
    }
    realm.advance(seed % 3 * 15_000);
    realm.fault(Fault::Heal);
    realm.advance(5_000);
    realm.check_settled();
    realm.holders("anna")
}

#[test]
fn old_news_of_a_client_that_has_left_takes_the_id_from_nobody() {
    for seed in 0..120 {
        assert_eq!(after_a_stall(seed, &[(0, 1), (1, 2)], 1), [(1, 2)], "seed {seed}");
        assert_eq!(after_a_stall(seed, &[(1, 1), (0, 2)], 1), [(0, 2)], "seed {seed}");
        assert_eq!(after_a_stall(seed, &[(0, 1), (1, 1)], 1), [(1, 1)], "it moved, seed {seed}");
    }
}

#[test]
fn after_a_stall_the_first_client_that_is_still_there_keeps_the_id() {
    for seed in 0..120 {
        assert_eq!(after_a_stall(seed, &[(0, 1), (1, 2)], 0), [(0, 1)], "seed {seed}");
        assert_eq!(after_a_stall(seed, &[(0, 1), (1, 2), (0, 3)], 1), [(1, 2)], "seed {seed}");
    }
}

#[test]
fn of_two_claims_at_the_same_time_exactly_one_succeeds() {
    for seed in 0..100 {
        let mut realm = Realm::new(3, seed);
        realm.advance(1_000);
        realm.check_uniqueness_always();
        realm.claim(0, "anna", 1);
        realm.claim(1, "anna", 2);
        realm.claim(2, "anna", 3);
        realm.advance(1_000);
        assert_eq!(realm.holders("anna").len(), 1, "seed {seed}");
    }
}

#[test]
fn the_newer_of_two_sockets_of_one_client_stays() {
    let mut realm = Realm::new(2, 1);
    realm.advance(1_000);
    realm.claim(0, "anna", 1);
    realm.advance(500);
    realm.claim(1, "anna", 1);
    realm.advance(500);
    assert_eq!(realm.holders("anna"), [(1, 1)], "connected");
    realm.fault(Fault::Partition);
    realm.advance(3_000);
    realm.claim(0, "anna", 1);
    realm.advance(500);
    assert_eq!(realm.holders("anna"), [(0, 1), (1, 1)], "partitioned");
    realm.fault(Fault::Heal);
    realm.advance(1_500);
    assert_eq!(realm.holders("anna"), [(0, 1)], "healed");
}

#[test]
fn of_two_holders_one_stays_even_if_its_objection_is_lost() {
    for seed in 0..100 {
        let mut realm = Realm::new(2, seed);
        realm.advance(1_000);
        realm.fault(Fault::Disconnect(1));
        realm.claim(0, "anna", 1);
        realm.advance(100);
        realm.claim(1, "anna", 1);
        realm.fault(Fault::Heal);
        // Node 0 learns of the newer socket, but its own claim still succeeds at the time limit.
        realm.advance(200);
        assert_eq!(realm.holders("anna"), [(0, 1), (1, 1)], "seed {seed}");
        // Node 1 hears of that claim, and its objection is lost.
        realm.fault(Fault::Partition);
        realm.advance(100);
        realm.fault(Fault::Heal);
        realm.advance(3_000);
        assert_eq!(realm.holders("anna"), [(1, 1)], "seed {seed}");
    }
}

#[test]
fn the_ids_of_a_lost_node_are_free_within_five_seconds() {
    let mut realm = Realm::new(3, 1);
    realm.advance(1_000);
    realm.claim(0, "anna", 1);
    realm.claim(0, "bert", 2);
    realm.advance(500);
    realm.fault(Fault::Restart(0));
    // The same client returns at once. Another one must wait until the node is lost.
    realm.claim(1, "anna", 1);
    realm.claim(1, "bert", 3);
    realm.advance(400);
    assert_eq!(realm.holders("anna"), [(1, 1)]);
    assert_eq!(realm.holders("bert"), []);
    realm.advance(2_000);
    realm.claim(2, "bert", 3);
    realm.advance(400);
    assert_eq!(realm.holders("bert"), [(2, 3)]);
}

#[test]
fn a_node_that_starts_learns_what_the_others_hold_before_it_answers_a_claim() {
    let mut realm = Realm::new(2, 1);
    realm.fault(Fault::Disconnect(1));
    realm.advance(1_000);
    realm.claim(0, "anna", 1);
    realm.advance(1_000);
    realm.fault(Fault::Heal);
    realm.claim(1, "anna", 2);
    realm.advance(1_000);
    assert_eq!(realm.holders("anna"), [(0, 1)]);
    assert_eq!(realm.unanswered(), 0);
}
