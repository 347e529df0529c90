//! The state and the rules need no browser: a replica is a `Game`, and the network is a call of `merge`.

// Called as `Lattice::merge`, because the standard library has reserved the method `BTreeMap::merge`.
use seesaw_yew::crdt::Lattice;

use super::*;

const ANA: Replica = Replica { player: PlayerId::from_random(1), incarnation: 0 };
const BEN: Replica = Replica { player: PlayerId::from_random(2), incarnation: 0 };
const START: Duration = Duration::ZERO;

/// Presses → `p` times and ← `n` times in the last round.
fn play(game: &mut Game, me: Replica, (p, n): (u64, u64)) {
    for (arrow, times) in [(Arrow::Right, p), (Arrow::Left, n)] {
        for _ in 0..times {
            let delta = press(game, me, arrow, START).unwrap();
            Lattice::merge(game, &delta);
        }
    }
}

#[test]
fn two_replicas_agree_on_the_winner_and_the_pot() {
    let mut at_ana = start_round(&Game::new(), START);
    let mut at_ben = at_ana.clone();

    play(&mut at_ana, ANA, (2, 4));
    play(&mut at_ben, BEN, (5, 4));
    Lattice::merge(&mut at_ana, &at_ben);
    Lattice::merge(&mut at_ben, &at_ana);

    assert_eq!(at_ana, at_ben);
    assert_eq!(round_winners(&at_ana[&0]), [BEN.player]);
    assert_eq!(pot(&at_ana[&0]), 7);
}

#[test]
fn the_better_balance_breaks_a_tie_and_nobody_wins_without_a_score() {
    for (of_ana, of_ben, winners) in [
        ((3, 3), (3, 5), vec![ANA.player]),
        ((4, 3), (3, 4), vec![ANA.player, BEN.player]),
        ((5, 0), (0, 5), vec![]),
    ] {
        let mut game = start_round(&Game::new(), START);

        play(&mut game, ANA, of_ana);
        play(&mut game, BEN, of_ben);

        assert_eq!(round_winners(&game[&0]), winners);
    }
}

#[test]
fn presses_before_and_after_a_reload_add_up() {
    let mut game = start_round(&Game::new(), START);

    play(&mut game, ANA, (3, 0));
    play(&mut game, Replica { incarnation: 1, ..ANA }, (1, 2));

    assert_eq!(counts(&game[&0])[&ANA.player], (4, 2));
}

#[test]
fn a_late_press_and_a_second_start_change_nothing() {
    let game = start_round(&Game::new(), START);

    assert_eq!(press(&game, ANA, Arrow::Left, START + ROUND_LENGTH), Ok(Game::new()));
    assert_eq!(start_round(&game, START), Game::new());
}

#[test]
fn points_add_up_over_a_match_and_the_next_match_starts_from_nothing() {
    let mut game = Game::new();
    let mut now = START;
    for _ in 0..ROUNDS_PER_MATCH {
        let delta = start_round(&game, now);
        Lattice::merge(&mut game, &delta);
        play(&mut game, ANA, (1, 1));
        now += ROUND_LENGTH;
    }
    assert_eq!(points(&current_match(&game), now)[&ANA.player], ROUNDS_PER_MATCH as u128);

    let delta = start_round(&game, now);
    Lattice::merge(&mut game, &delta);
    play(&mut game, ANA, (1, 1));
    assert!(points(&current_match(&game), now).is_empty());
}
