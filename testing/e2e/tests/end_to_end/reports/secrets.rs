//! Searches reports for each kind of secret.

use std::{
    collections::BTreeMap,
    net::{Ipv4Addr, UdpSocket},
};

use anyhow::{Result, ensure};
use e2e::{Player, Role, round_length, run_test_alone, start_match};

use super::{check, read_statistics};

/// Collects in `secrets`, by kind, what the page hands to its sockets and peer connections.
const RECORD_SECRETS: &str = r"window.secrets = {};
    const add = (kind, value) => value && (secrets[kind] ??= []).push(value);
    const send = WebSocket.prototype.send;
    WebSocket.prototype.send = function (data) {
        const query = new URL(this.url).searchParams;
        add('token', query.get('token'));
        add('signalling id', query.get('id'));
        const payload = typeof data === 'string' && JSON.parse(data).payload;
        // The last line of a description has a key in words of 13 characters.
        for (const key of payload?.sdp?.sdp.match(/[\w+/]{13,}/g) ?? []) add('key', key);
        return send.call(this, data);
    };
    const configure = RTCPeerConnection.prototype.setConfiguration;
    RTCPeerConnection.prototype.setConfiguration = function (configuration) {
        for (const server of configuration.iceServers) {
            add('TURN user', server.username);
            add('TURN credential', server.credential);
        }
        return configure.call(this, configuration);
    };
    // No direct path opens, so the page logs all that it knows about the attempt.
    RTCPeerConnection.prototype.addIceCandidate = async ({ candidate }) =>
        void add('address', candidate.split(' ')[4]);";

/// How many kinds [`RECORD_SECRETS`] collects.
const RECORDED_KINDS: usize = 6;

#[test]
fn a_report_has_no_secret_and_no_hidden_count() -> Result<()> {
    run_test_alone(async |testbed| {
        let silent_server = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
        let turn = format!("--turn=turn:{}", silent_server.local_addr()?);
        testbed.start_server(&[turn, "--turn-secret=a-secret-of-this-test".into()]).await?;
        let players @ [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        for player in players {
            player.browser().add_preload_script(RECORD_SECRETS).await?;
        }
        let link = ana.start_game().await?;
        let join_code = ana.lobby().await?.code().await?;
        ben.open_landing_page().await?.enter_code("B\" closed <b>", &join_code).await?;
        ana.browser().click(Role::Button, "Let in").await?;
        ben.lobby().await?;
        ana.lobby().await?.choose_more("Blind finish").await?;
        start_match(players, 1, round_length::INSPECTED).await?;
        ben.press_alternately(17).await?;

        ana.wait_for_text("Nobody sees the scores now").await?;
        let of_ana = read_statistics(ana, "Events").await?;
        ensure!(ana.page().await? == "playing", "this machine is too slow for the blind finish");
        for count in ["P 17", "N 17", " 17 presses"] {
            ensure!(!of_ana.contains(count), "{count} is in:\n{of_ana}");
        }
        check("secrets-host", &of_ana, &[r#"to "B\" closed <b>" opened"#, "the ICE server turn:"])?;
        let of_ben = read_statistics(ben, "the ICE server turn:").await?;
        check("secrets-guest", &of_ben, &["joining by code: admitted"])?;

        let reports = format!("{of_ana}{of_ben}").to_lowercase();
        for player in players {
            for (kind, secrets) in secrets_of(player, &link, &join_code).await? {
                for secret in secrets {
                    ensure!(
                        !reports.contains(&secret.to_lowercase()),
                        "the {kind} {secret} is in:\n{reports}"
                    );
                }
            }
        }
        Ok(())
    })
}

/// The secrets that a player's page has handled, by kind.
async fn secrets_of(
    player: &Player,
    link: &str,
    join_code: &str,
) -> Result<BTreeMap<String, Vec<String>>> {
    let mut secrets: BTreeMap<String, Vec<String>> =
        player.browser().script("return secrets", vec![]).await?;
    ensure!(secrets.len() == RECORDED_KINDS, "a kind was not recorded: {secrets:?}");

    // The fragment consists of the game's id and the invite code. Neither may appear, even in part.
    let (_, fragment) = link.split_once('#').unwrap_or_default();
    let parts = (8..=fragment.len()).map(|end| fragment[end - 8..end].to_owned());
    secrets.insert("invitation".into(), parts.collect());
    let grouped_code = format!("{} {}", &join_code[..3], &join_code[3..]);
    secrets.insert("join code".into(), vec![join_code.into(), grouped_code]);
    secrets.insert("site's address".into(), vec![Ipv4Addr::LOCALHOST.to_string()]);
    Ok(secrets)
}
