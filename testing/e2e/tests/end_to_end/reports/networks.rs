//! Reports from networks in which no direct path opens.

use anyhow::{Result, ensure};
use e2e::{Site, gather_in_lobby, run_test_on_internet};

use super::{check, copy_details, read_statistics};

#[test]
fn a_guest_reports_that_its_network_blocks_udp() -> Result<()> {
    run_test_on_internet(async |testbed, internet| {
        let ana = testbed.player_at(internet, Site::Home, "Ana").await?;
        let players @ [ana, ben] = &[ana, testbed.player_at(internet, Site::Office, "Ben").await?];
        gather_in_lobby(players).await?;

        let of_ben = read_statistics(ben, "stays on the relay").await?;
        check(
            "no-udp-guest",
            &of_ben,
            &[
                "this page: local; of the other page: local, STUN",
                "no candidate from the ICE server stun:(this site)",
            ],
        )?;
        let of_ana = read_statistics(ana, "stays on the relay").await?;
        check("no-udp-host", &of_ana, &["this page: local, STUN; of the other page: local\n"])?;
        for report in [of_ana, of_ben] {
            for address in ["192.168.", "203.0.113.", ".local"] {
                ensure!(!report.contains(address), "{address} is in:\n{report}");
            }
        }
        Ok(())
    })
}

#[test]
fn a_guest_reports_a_silent_stun_server_where_there_is_no_relay() -> Result<()> {
    run_test_on_internet(async |testbed, internet| {
        // No machine of the test's internet has this address.
        testbed
            .start_server(&["--no-relay", "--stun=stun:203.0.113.99:3478"].map(String::from))
            .await?;
        let ana = testbed.player_at(internet, Site::Home, "Ana").await?;
        let ben = testbed.player_at(internet, Site::Home, "Ben").await?;
        ben.request_to_join(&ana.start_game().await?).await?;
        ben.failure().await?;
        check(
            "no-stun",
            &copy_details(&ben).await?,
            &[
                "the server has no relay",
                "this page: local; of the other page: local\n",
                "no candidate from the ICE server stun:203.0.113.99:3478",
            ],
        )
    })
}
