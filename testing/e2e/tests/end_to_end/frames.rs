//! The game in a frame of another site.

use anyhow::Result;
use axum::{Router, response::Html, routing::get};
use e2e::{pages::ResultRow, round_length, run_test, start_match, wait_for_result};
use tokio::net::TcpListener;

#[test]
fn a_match_is_played_in_the_page_of_a_school_that_the_operator_names() -> Result<()> {
    run_test(async |testbed| {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let school = format!("http://localhost:{}", listener.local_addr()?.port());
        testbed.start_server(&[format!("--frame-ancestors={school}")]).await?;
        let players @ [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        let link = ana.start_game().await?;
        let page = format!(
            r#"<!doctype html><link rel="icon" href="data:,">
            <iframe src="{link}" width="1000" height="700" allow="screen-wake-lock"></iframe>"#
        );
        tokio::spawn(
            axum::serve(listener, Router::new().route("/", get(Html(page)))).into_future(),
        );

        ben.browser().open(&school).await?;
        ben.browser().enter_frame().await?;
        ben.join_as("Ben").await?.wait_for_players(&["Ana", "Ben"]).await?;
        start_match(players, 1, round_length::FEW_PRESSES).await?;
        ben.press_alternately(3).await?;
        let rows = [ResultRow::of("Ben", 3, 3, 3), ResultRow::of("Ana", 0, 0, 0)];
        wait_for_result(players, "Ben wins round 1", 3, &rows).await
    })
}
