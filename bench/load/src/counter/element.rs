//! The requests of `<seesaw-counter visit>` for a new reader: it reads the count, and hands one over in two steps. Its
//! WebSocket is not opened here.

use std::net::Ipv4Addr;
use std::sync::atomic::{AtomicU32, Ordering};

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use tokio::net::TcpStream;

use super::{Dialogue, HTTP, ask};

/// The options of a blog's server. An address may begin only so many hand-offs, so readers come through a proxy.
pub(crate) const OPTIONS: [&str; 2] = ["--public-tallies=page-*", "--proxied"];

/// The counter of the page, as a URL has it.
pub(super) const NAME: &str = "page-%2Fposts%2Ftea";

/// The headers that Chromium sends from a page of another site.
const HEADERS: &str = "Host: seesaw.example\r\nConnection: keep-alive\r\n\
    User-Agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) \
    Chrome/156.0.0.0 Safari/537.36\r\nsec-ch-ua: \"Chromium\";v=\"156\"\r\n\
    sec-ch-ua-platform: \"Linux\"\r\nsec-ch-ua-mobile: ?0\r\nAccept: */*\r\n\
    Origin: https://blog.example\r\nReferer: https://blog.example/\r\n\
    Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: cors\r\nSec-Fetch-Dest: empty\r\n\
    Accept-Encoding: gzip, deflate, br, zstd\r\nAccept-Language: en-US,en;q=0.9\r\n";

/// The next reader's number, which is also its id and the address that the proxy reports.
static NEXT_READER: AtomicU32 = AtomicU32::new(Ipv4Addr::new(10, 0, 0, 0).to_bits());

/// Counts one visit.
pub(crate) async fn visit(stream: &mut TcpStream, response: &mut Vec<u8>) -> Result<()> {
    let reader = NEXT_READER.fetch_add(1, Ordering::Relaxed);
    let head = format!(
        "?name={NAME} HTTP/1.1\r\n{HEADERS}X-Forwarded-For: {}\r\n",
        Ipv4Addr::from(reader)
    );
    let hand_off = |clock: u8, p: &str, tokens: &[Value]| {
        let client = format!("{reader:032x}");
        let amount = json!({ "p": p, "n": "0" });
        let view = json!({ "client": client, "clock": clock, "amount": amount, "tokens": tokens });
        let body = view.to_string();
        format!(
            "POST /handoff{head}Content-Type: text/plain;charset=UTF-8\r\n\
             Content-Length: {}\r\n\r\n{body}",
            body.len()
        )
    };
    send(stream, &format!("GET /counters{head}\r\n"), response).await?;
    let given = send(stream, &hand_off(0, "1", &[]), response).await?;
    ensure!(given["slot"].is_object(), "the server has no slot: {given}");
    let amount = json!({ "p": "1", "n": "0" });
    let token = json!({ "node": given["node"], "slot": given["slot"], "amount": amount });
    send(stream, &hand_off(1, "0", &[token]), response).await.map(drop)
}

async fn send(stream: &mut TcpStream, request: &str, response: &mut Vec<u8>) -> Result<Value> {
    let text = ask(stream, Dialogue { request: request.as_bytes(), ..HTTP }, response).await?;
    Ok(serde_json::from_str(text.split_once("\r\n\r\n").context("no body")?.1)?)
}
