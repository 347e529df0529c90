//! The result of a round.

use std::collections::BTreeMap;

use anyhow::{Context, Result};

use super::table;
use crate::{
    browser::Browser,
    element::Role,
    wait::{Poll, until},
};

/// The row of one player in the table of results.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ResultRow {
    /// The player's name.
    pub player: String,
    /// Presses of →.
    pub right: u64,
    /// Presses of ←.
    pub left: u64,
    /// The smaller of the two.
    pub balanced: u64,
    /// Points of the match so far; `None` after the last of several rounds, since the podium reveals them. By
    /// the Party rules they are among the [shares](RoundResult::shares) instead.
    pub points: Option<u64>,
}

impl ResultRow {
    /// The row of a player with these presses and points.
    #[must_use]
    pub fn of(player: &str, right: u64, left: u64, points: impl Into<Option<u64>>) -> Self {
        Self {
            player: player.to_owned(),
            right,
            left,
            balanced: right.min(left),
            points: points.into(),
        }
    }
}

/// The page that shows the winner of a round.
#[derive(Clone, Copy, Debug)]
pub struct RoundResult<'a>(pub(crate) &'a Browser);

impl RoundResult<'_> {
    /// Waits for this heading, which names the winner.
    pub async fn wait_for_heading(self, heading: &str) -> Result<()> {
        self.0.find(Role::Heading, heading).await.map(drop)
    }

    /// Waits for this pot and these rows. The page may change after it is shown, because late
    /// counts still count.
    pub async fn wait_for_rows(self, pot: u64, rows: &[ResultRow]) -> Result<()> {
        until(format!("a pot of {pot} and {rows:#?}"), async || {
            let shown_pot = self.pot().await?;
            let shown_rows = self.rows().await?;
            let equal = shown_pot == pot && shown_rows == rows;
            Ok(Poll::ready_if(equal, format!("a pot of {shown_pot} and {shown_rows:#?}")))
        })
        .await
    }

    /// The rows of the table, in the order of the ranks.
    pub async fn rows(self) -> Result<Vec<ResultRow>> {
        let rows = table::rows(self.0, "Results").await?;
        let read = rows.iter().map(|row| {
            Ok(ResultRow {
                player: table::player(row)?,
                right: table::number(row, "Right")?,
                left: table::number(row, "Left")?,
                balanced: table::number(row, "Score")?,
                points: total_points(row)?,
            })
        });
        read.collect()
    }

    /// By the Party rules: each player's share of the pot, and the points of the match so far unless they are secret.
    pub async fn shares(self) -> Result<Vec<(u64, Option<u64>)>> {
        let rows = table::rows(self.0, "Points").await?;
        let read = rows.iter().map(|row| Ok((table::number(row, "Share")?, total_points(row)?)));
        read.collect()
    }

    /// Waits for a pot, and returns it. A page shows none until it hears that its result is final.
    pub async fn pot(self) -> Result<u64> {
        let script = "return document.querySelector('[data-pot]')?.dataset.pot ?? null";
        let pot = until("a pot", async || {
            let pot: Option<String> = self.0.script(script, Vec::new()).await?;
            Ok(pot.map_or_else(|| Poll::Pending("no pot".to_owned()), Poll::Ready))
        })
        .await?;
        pot.parse().with_context(|| format!("the pot “{pot}” is not a number"))
    }

    /// As the host: goes on to the next round.
    pub async fn next_round(self) -> Result<()> {
        self.0.click(Role::Button, "Next round").await
    }

    /// As the host, after the last round: goes on to the podium.
    pub async fn to_the_podium(self) -> Result<()> {
        self.0.click(Role::Button, "To the podium").await
    }
}

fn total_points(row: &BTreeMap<String, String>) -> Result<Option<u64>> {
    // The tests of an upgrade also read the pages of release 0.1.17, which call this column "Points".
    let cell = row.get("Total points").or_else(|| row.get("Points"));
    Ok(cell.map(|points| points.parse()).transpose()?)
}
