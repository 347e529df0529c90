//! Reads tables by their column headers, independent of the order of the columns.

use std::collections::BTreeMap;

use anyhow::{Context, Result};

use crate::{
    browser::Browser,
    wait::{Poll, until},
};

/// The rows of the table with this name, as maps from column headers to cells. One script finds and
/// reads it, also in a closed sheet, because the page may replace it at any moment.
pub(crate) async fn rows(browser: &Browser, name: &str) -> Result<Vec<BTreeMap<String, String>>> {
    let script = "const text = cell => (cell.querySelector('.name') ?? cell).textContent;
        const tables = [...document.querySelectorAll('table')];
        const table = tables.find(table => table.ariaLabel === arguments[0]);
        if (!table) return null;
        const [head, ...rows] = [table.rows[0], ...table.tBodies[0].rows];
        const names = [...head.cells].map(cell => cell.getAttribute('aria-label') ?? text(cell));
        return rows.map(row =>
            Object.fromEntries([...row.cells].map((cell, column) => [names[column], text(cell)])))";
    until(format!("the table “{name}”"), async || {
        let rows: Option<Vec<_>> = browser.script(script, vec![name.into()]).await?;
        Ok(rows.map_or_else(|| Poll::Pending("no such table".to_owned()), Poll::Ready))
    })
    .await
}

/// The player's name of a row.
pub(crate) fn player(row: &BTreeMap<String, String>) -> Result<String> {
    cell(row, "Player").map(Into::into)
}

/// The text of a cell.
fn cell<'a>(row: &'a BTreeMap<String, String>, column: &str) -> Result<&'a str> {
    let cell = row.get(column);
    cell.map(String::as_str).with_context(|| format!("{row:?} has no column “{column}”"))
}

/// The number in a cell.
pub(crate) fn number(row: &BTreeMap<String, String>, column: &str) -> Result<u64> {
    let cell = cell(row, column)?;
    cell.parse().with_context(|| format!("“{cell}” in the column “{column}” is not a number"))
}
