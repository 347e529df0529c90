//! The pages of a match, of its lobby and of a practice.

use std::rc::Rc;

use anyhow::Result;
use e2e::{
    Arrow::{Left, Right},
    Player, Role, Testbed, for_each_player, gather_in_lobby, round_length, start_match,
    wait_for_round,
};
use tokio::try_join;

use crate::{gallery::Gallery, player, players, start_clocks, stop_clocks, stop_clocks_at};

pub(crate) async fn a_match(testbed: &Testbed, gallery: &Gallery) -> Result<()> {
    let names = ["Amelia", "Benjamin", "Chloé", "Dmitri"];
    let all @ [host, guest, third, late] = &players(testbed, names).await?;
    let link = host.start_game().await?;
    gallery.add(host, "07-lobby-alone").await?;
    guest.join_game(&link).await?;
    third.join_game(&link).await?.wait_for_players(&names[..3]).await?;
    host.lobby().await?.choose(2, round_length::MANY_PRESSES).await?;
    gallery.add(host, "08-lobby-host").await?;
    gallery.add(guest, "09-lobby-guest").await?;

    stop_clocks_at(&all[..3], "countdown").await?;
    host.lobby().await?.start().await?;
    for_each_player(&all[..3], async |player| player.countdown().await).await?;
    gallery.add(host, "10-countdown").await?;
    start_clocks(&all[..3]).await?;
    wait_for_round(&all[..3]).await?;
    late.request_to_join(&link).await?;
    late.round().await?;
    try_join!(host.press_alternately(20), guest.press_alternately(26), third.press_alternately(9))?;
    try_join!(host.press(Right, 6), guest.press(Left, 2), third.press(Left, 3))?;
    stop_clocks(all).await?;
    gallery.add(host, "11-playing-host").await?;
    gallery.add(guest, "12-playing-guest").await?;
    gallery.add(late, "13-watching").await?;
    tally(gallery, all).await?;

    host.result().await?;
    gallery.add(host, "15-result-host").await?;
    gallery.add(guest, "16-result-guest").await?;
    host.browser().click_in_menu(Role::Button, "End the match").await?;
    gallery.add(host, "49-end-the-match").await?;
    host.browser().click(Role::Button, "End it").await?;
    for_each_player(&all[..3], async |player| player.podium().await.map(drop)).await?;
    gallery.add(host, "17-podium-host").await?;
    gallery.add(guest, "18-podium-guest").await
}

/// The tally lasts as long as a count is missing: that of the third player, whose clock stops just
/// before the end of the round.
async fn tally(gallery: &Gallery, players: &[Rc<Player>; 4]) -> Result<()> {
    let [host, _, third, _] = players;
    stop_clocks_at(players, "tally").await?;
    start_clocks(players).await?;
    host.round().await?.wait_for_time_left(3).await?;
    third.stop_clock().await?;
    host.tally().await?;
    gallery.add(host, "14-tally").await?;
    start_clocks(players).await
}

/// The first round of a match of three, for the README's pictures.
pub(crate) async fn one_round(testbed: &Testbed, gallery: &Gallery) -> Result<()> {
    let all @ [host, guest, third] = &players(testbed, ["Amelia", "Benjamin", "Chloé"]).await?;
    gather_in_lobby(all).await?;
    start_match(all, 3, round_length::MANY_PRESSES).await?;
    try_join!(
        host.press_alternately(23),
        guest.press_alternately(26),
        third.press_alternately(17)
    )?;
    guest.press(Left, 2).await?;
    stop_clocks(all).await?;
    gallery.add(guest, "47-round-of-three").await?;
    start_clocks(all).await?;
    host.result().await?;
    host.browser().wait_until_awake().await?;
    gallery.add(host, "48-result-of-three").await
}

/// A match between two teams, on their screens and on a television.
pub(crate) async fn teams(testbed: &Testbed, gallery: &Gallery) -> Result<()> {
    let names = ["Amelia", "Benjamin", "Chloé"];
    let players @ [host, guest, _] = &players(testbed, names).await?;
    gather_in_lobby(players).await?;
    let tv = player(testbed, "TV").await?;
    tv.browser().open(&format!("{}/tv", host.lobby().await?.link().await?)).await?;
    tv.lobby().await?.wait_for_players(&names).await?;
    host.lobby().await?.choose_more("Two teams").await?;
    host.lobby().await?.choose(1, round_length::MANY_PRESSES).await?;
    guest.lobby().await?.choose_team("Team Owl").await?;
    gallery.add(host, "33-lobby-of-teams-host").await?;
    gallery.add(guest, "34-lobby-of-teams-guest").await?;
    gallery.add_on_tv(&tv, "35-tv-lobby").await?;

    host.lobby().await?.start().await?;
    wait_for_round(players).await?;
    try_join!(host.press_alternately(12), guest.press_alternately(9))?;
    let all = [&players[..], &[Rc::clone(&tv)]].concat();
    stop_clocks(&all).await?;
    gallery.add(host, "36-playing-in-a-team").await?;
    gallery.add_on_tv(&tv, "37-tv-playing").await?;
    start_clocks(&all).await?;
    host.result().await?;
    guest.result().await?;
    gallery.add(guest, "38-result-of-teams").await?;
    gallery.add_on_tv(&tv, "39-tv-result").await?;
    host.result().await?.to_the_podium().await?;
    guest.podium().await?;
    gallery.add(guest, "40-podium-of-teams").await?;
    tv.podium().await?;
    gallery.add_on_tv(&tv, "41-tv-podium").await
}

pub(crate) async fn dialogs(testbed: &Testbed, gallery: &Gallery) -> Result<()> {
    let [host, guest] = testbed.game(["Host", "Guest"]).await?;
    guest.lobby().await?.open_profile().await?;
    gallery.add(&guest, "24-lobby-profile").await?;
    host.lobby().await?.manage("Guest").await?;
    gallery.add(&host, "25-lobby-remove").await?;
    host.browser().click(Role::Button, "Remove").await?;
    guest.failure().await?;
    gallery.add(&guest, "19-failure-removed").await
}

pub(crate) async fn practice(testbed: &Testbed, gallery: &Gallery) -> Result<()> {
    let alone = player(testbed, "Amelia").await?;
    alone.open_landing_page().await?.practise().await?;
    alone.round().await?;
    alone.press_alternately(20).await?;
    alone.press(Left, 3).await?;
    alone.stop_clock().await?;
    gallery.add(&alone, "20-practice-playing").await?;
    alone.start_clock().await?;
    alone.stop_clock_at("result").await?;
    alone.result().await?;
    gallery.add(&alone, "21-practice-result").await?;
    alone.start_clock().await?;
    alone.browser().click_in_menu(Role::Button, "Statistics").await?;
    // They show links after the first measurement.
    alone.wait_for_statistics("Connected").await?;
    gallery.add(&alone, "26-statistics").await?;
    alone.browser().click(Role::Button, "Play again").await?;
    alone.round().await?;
    alone.press_alternately(5).await?;
    alone.stop_clock().await?;
    gallery.add(&alone, "44-statistics-in-a-round").await
}

pub(crate) async fn duel(testbed: &Testbed, gallery: &Gallery) -> Result<()> {
    let both = player(testbed, "Both").await?;
    both.open_landing_page().await?;
    both.browser().click(Role::Link, "Two players").await?;
    both.lobby().await?;
    both.browser().type_characters("ad").await?;
    gallery.add(&both, "45-duel-waiting").await?;
    both.press_all([Left, Right]).await?;
    both.round().await?;
    both.browser().type_characters(&"ad".repeat(9)).await?;
    both.press_alternately(7).await?;
    both.stop_clock().await?;
    gallery.add(&both, "46-duel-playing").await
}

pub(crate) async fn many_players(testbed: &Testbed, gallery: &Gallery) -> Result<()> {
    let alone = player(testbed, "Amelia").await?;
    alone.start_practice(13).await?;
    alone.round().await?;
    alone.press_alternately(12).await?;
    alone.stop_clock().await?;
    gallery.add(&alone, "42-practice-against-13").await?;
    alone.start_clock().await?;
    alone.stop_clock_at("result").await?;
    alone.result().await?;
    gallery.add(&alone, "43-result-of-14").await?;
    alone.start_practice(29).await?;
    alone.round().await?;
    alone.press_alternately(20).await?;
    alone.stop_clock().await?;
    gallery.add(&alone, "22-practice-against-29").await
}
