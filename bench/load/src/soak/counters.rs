//! The soak test's use of counters.

use anyhow::{Result, ensure};
use harness::http::Response;

use super::target::{SECRET, Target};
use crate::counter::element;

/// The rows of an import. The table and its response are larger than a megabyte, which allocators treat differently.
const IMPORTED_COUNTERS: u32 = 50_000;

/// Counts as a program does.
pub(super) async fn increment(target: &Target, visitor: u32) -> Result<()> {
    target.send(visitor, target.request("POST", "/counters/world/increment"), b"").await?;
    Ok(())
}

/// Counts as `<seesaw-counter>` does for a new reader.
pub(super) async fn hand_off(target: &Target, visitor: u32) -> Result<()> {
    element::visit(&mut target.connect_tcp(visitor).await?, &mut Vec::new()).await
}

/// Subscribes with server-sent events and with a WebSocket, waits for a change, and vanishes.
pub(super) async fn subscribe(target: &Target, visitor: u32) -> Result<()> {
    let path = "/counters/world/live";
    let mut events = target.connect_tcp(visitor).await?;
    target.request("GET", path).send(&mut events, b"").await?;
    let status = Response::read_head(&mut events).await?.status;
    ensure!(status == 200, "the stream of events has status {status}");

    let mut socket = target.open_socket(visitor, path).await?;
    let first = socket.next().await?;
    increment(target, visitor).await?;
    ensure!(socket.next().await? != first, "the subscriber gets no new value");
    Ok(())
}

/// Sets the same counters to a new value.
pub(super) async fn import(target: &Target, number: u32) -> Result<()> {
    let row = |page| format!("/posts/about-tea-{page},{}\n", number + 1);
    let table: String = (0..IMPORTED_COUNTERS).map(row).collect();
    let request =
        target.request("POST", "/counters").header("Authorization", format!("Bearer {SECRET}"));
    target.send(number, request, table.as_bytes()).await?;
    Ok(())
}
