//! Bots play through the real signalling server and over real connections of this machine.

use std::cell::Cell;
use std::net::Ipv4Addr;
use std::num::NonZeroUsize;
use std::time::Duration;

use bot::crowd::{CrowdError, Hosting, News, Options, play};
use bot::{GameAddress, RoundReport};
use game::settings::Settings;
use seesaw_protocol::id::RoomId;
use seesaw_protocol::invitation::Invitation;
use seesaw_room::Ending;
use server::{Config, Server};
use tokio::sync::Notify;
use tokio::task::LocalSet;
use tokio::time::timeout;

/// Far longer than a game of a test takes.
const TIMEOUT: Duration = Duration::from_secs(60);

const GAME: Invitation = Invitation::public(RoomId::from_random(1));

fn joining(players: usize) -> Options {
    Options {
        players: NonZeroUsize::new(players).expect("a test has players"),
        hosting: None,
        pause: Duration::from_millis(50),
        rounds: None,
        seed: 1,
    }
}

/// Hosts a match of one short round, which begins with `start_with` players.
fn hosting(players: usize, start_with: usize) -> Options {
    let settings = Settings::new(1, 5).expect("the shortest match is allowed");
    let hosting = Hosting { settings, start_with: Some(start_with) };
    Options { hosting: Some(hosting), ..joining(players) }
}

/// Runs a test with the address of a server.
fn with_server<T>(test: impl AsyncFnOnce(GameAddress) -> T) -> T {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.expect("the system has an event queue");
    runtime.block_on(LocalSet::new().run_until(async {
        let listen = Some(Ipv4Addr::LOCALHOST.into());
        let server = Server::bind(Config { listen, port: 0, ..Config::default() });
        let server = server.expect("some port is free");
        let url = format!("http://127.0.0.1:{}/", server.local_addr().port());
        tokio::spawn(server.run(std::future::pending()));
        let address = GameAddress::of_new_game(&url, GAME).expect("it is the URL of a page");
        timeout(TIMEOUT, test(address)).await.expect("the test ends")
    }))
}

/// Plays, and returns the reports of all rounds.
async fn reports(address: &GameAddress, options: Options) -> Vec<RoundReport> {
    let mut reports = Vec::new();
    let on_news = |news| {
        println!("{news:?}");
        if let News::Finished(report) = news {
            reports.push(report);
        }
    };
    let outcome = play(address.clone(), options, std::future::pending(), on_news).await;
    outcome.expect("the bots play to the end");
    reports
}

/// Two of the four have no direct path to the others, nor to each other.
#[test]
fn every_press_counts_for_every_bot() {
    with_server(async |address| {
        let guests = GameAddress::of_link(address.link()).unwrap().relay_only();
        let (hosts, guests) =
            tokio::join!(reports(&address, hosting(2, 4)), reports(&guests, joining(2)));
        for reports in [hosts, guests] {
            let [report] = &*reports else { panic!("{} rounds", reports.len()) };
            assert_eq!(report.players.len(), 2);
            for player in &report.players {
                assert!(player.made > 50, "{} presses in 5 s at 20 a second", player.made);
                assert_eq!(player.counted, player.made, "{}", player.name);
            }
            let delay = report.delay_ms.expect("there were presses");
            assert!(delay.p50 <= delay.p99, "{delay:?}");
            assert!(delay.p99 < 5_000.0, "{delay:?}");
            assert!(report.host.messages > 0.0);
            assert!(report.guest.bytes > 0.0);
        }
    });
}

#[test]
fn a_game_that_nobody_hosts_is_an_error() {
    with_server(async |address| {
        let outcome = play(address, joining(1), std::future::pending(), |_| {}).await;
        assert!(matches!(outcome, Err(CrowdError::NoHost)), "{outcome:?}");
    });
}

#[test]
fn bots_that_are_told_to_leave_say_goodbye() {
    with_server(async |address| {
        let all_are_in = Notify::new();
        let joined = Cell::new(0);
        let left = Cell::new(0);
        let on_news = |news| match news {
            News::Joined { .. } => {
                joined.set(joined.get() + 1);
                if joined.get() == 3 {
                    all_are_in.notify_one();
                }
            }
            News::Ended { ending: Ending::Left, .. } => left.set(left.get() + 1),
            news => panic!("{news:?}"),
        };
        play(address, hosting(3, 4), all_are_in.notified(), on_news).await.unwrap();
        assert_eq!(left.get(), 3);
    });
}
