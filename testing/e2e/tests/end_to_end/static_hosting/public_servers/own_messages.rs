//! A whole evening through the public server, for each thing that it may do with a page's message to itself.

use e2e::{OwnMessages, pages::Score, run_test_alone};

use super::*;

/// Ana hosts. Ben follows her link, Cleo types her code, and a TV shows the game.
async fn gather(testbed: &Testbed) -> Result<([Rc<Player>; 4], String)> {
    let players = try_join!(
        visitor(testbed, "Ana", Device::Desktop),
        visitor(testbed, "Ben", Device::Desktop),
        visitor(testbed, "Cleo", Device::Desktop),
        visitor(testbed, "TV", Device::Desktop)
    )?;
    let (ana, ben, cleo, tv) = &players;
    let link = start_game(ana).await?;
    let code = wait_for_code(ana).await?;

    ben.request_to_join(&link).await?;
    accept(ben).await?;
    ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;

    cleo.open_landing_page().await?.enter_code("Cleo", &code).await?;
    accept(cleo).await?;
    ana.browser().click(Role::Button, "Let in").await?;
    cleo.lobby().await?.wait_for_players(&["Ana", "Ben", "Cleo"]).await?;

    tv.browser().open(&format!("{link}/tv")).await?;
    accept(tv).await?;
    tv.lobby().await?.wait_for_players(&["Ana", "Ben", "Cleo"]).await?;

    for player in [ben, cleo, tv] {
        ensure!(wait_for_code(player).await? == code, "{} shows another code", player.name());
    }
    Ok((players.into(), code))
}

async fn play_and_lose_the_host(testbed: &Testbed, public: &StandIns) -> Result<()> {
    let (players, code) = gather(testbed).await?;
    let [ana, ben, cleo, tv] = &players;
    let sockets = public.server().requested_ids().len();

    // This round outlasts the wait for an echo on the youngest socket.
    start_match(&players[..3], 2, round_length::INSPECTED).await?;
    try_join!(ana.press_alternately(5), ben.press_alternately(3), cleo.press_alternately(2))?;
    let rows = [
        ResultRow::of("Ana", 5, 5, 10),
        ResultRow::of("Ben", 3, 3, 0),
        ResultRow::of("Cleo", 2, 2, 0),
    ];
    wait_for_result(&players[..3], "Ana wins round 1", 10, &rows).await?;
    let later_sockets = public.server().requested_ids().split_off(sockets);
    ensure!(later_sockets.is_empty(), "sockets were opened without a cause: {later_sockets:?}");
    for player in &players {
        let announcements: String =
            player.browser().script("return [...announcements].join(' ')", Vec::new()).await?;
        ensure!(!announcements.contains("Connected again"), "{}: {announcements}", player.name());
    }

    ana.result().await?.next_round().await?;
    ben.round().await?;
    ben.press_alternately(2).await?;
    cleo.round().await?.wait_for_score("Ben", Score::of(2, 2)).await?;
    ana.browser().kill()?;
    try_join!(ben.press_alternately(8), cleo.press_alternately(4))?;
    ben.wait_for_announcement("You are the host now").await?;
    for player in [ben, cleo, tv] {
        player.wait_for_text("Ben wins").await?;
    }
    ben.result().await?.to_the_podium().await?;
    for player in [ben, cleo, tv] {
        player.podium().await?.wait_for_heading("Ben wins the match").await?;
    }

    // The new host holds the same code, and the TV lets a late friend in.
    let dan = visitor(testbed, "Dan", Device::Desktop).await?;
    dan.open_landing_page().await?.enter_code("Dan", &code).await?;
    accept(&dan).await?;
    dan.podium().await?.wait_for_heading("Ben wins the match").await
}

fn run(own_messages: OwnMessages) -> Result<()> {
    run_test_alone(async |testbed| {
        with_file_server(testbed, async |testbed, public| {
            public.server().set_own_messages(own_messages);
            play_and_lose_the_host(testbed, public).await
        })
        .await
    })
}

#[test]
fn a_match_survives_its_host_at_a_server_that_returns_own_messages() -> Result<()> {
    run(OwnMessages::Delivered)
}

#[test]
fn a_match_survives_its_host_at_a_server_that_drops_own_messages() -> Result<()> {
    run(OwnMessages::Dropped)
}

#[test]
fn a_match_survives_its_host_at_a_server_that_closes_the_socket_at_own_messages() -> Result<()> {
    run(OwnMessages::CloseSocket)
}

#[test]
fn a_host_without_echoes_is_found_again_in_a_new_network() -> Result<()> {
    on_file_server(async |testbed, public| {
        public.server().set_own_messages(OwnMessages::Dropped);
        let ana = visitor(testbed, "Ana", Device::Desktop).await?;
        start_game(&ana).await?;
        let code = wait_for_code(&ana).await?;

        public.signalling().cut(0..public.signalling().opened())?;
        ana.browser().script::<()>("dispatchEvent(new Event('online'))", Vec::new()).await?;

        let ben = visitor(testbed, "Ben", Device::Desktop).await?;
        ben.open_landing_page().await?.enter_code("Ben", &code).await?;
        accept(&ben).await?;
        ana.browser().click(Role::Button, "Let in").await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await
    })
}
