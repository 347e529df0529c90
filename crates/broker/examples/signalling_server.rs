//! A signalling server on a WebSocket, and two clients that exchange an offer through it:
//!
//! ```text
//! cargo run --package broker --example signalling_server
//! ```
//!
//! One task owns the [`Broker`] (`run_realm`). Each socket has a task that passes its messages to
//! the realm and writes the messages of its outbox (`run_socket`). Clients connect as to a
//! `PeerServer`, so a `PeerJS` client could use this server too. `crates/server` is the complete
//! version, with limits on connections, close codes and a clean shutdown.

use std::collections::BTreeMap;
use std::error::Error;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use broker::{
    Broker, Command, Config, ConnectParams, DeliveryFailure, Input, Output, SocketId, Source,
};
use futures_util::{SinkExt, StreamExt};
use seesaw_protocol::signalling::{Envelope, Kind};
use seesaw_protocol::time::Instant;
use serde_json::{Value, json};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio_tungstenite::tungstenite::handshake::server::{ErrorResponse, Request, Response};
use tokio_tungstenite::tungstenite::{self, Message};
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream, accept_hdr_async, connect_async};

/// The messages to one socket. The socket's task closes the socket when the sender is dropped.
type Outbox = mpsc::Sender<Envelope<Value>>;

/// An input from a socket's task, together with the socket's outbox if it is [`Input::Connected`].
type SocketInput = (Input<Value>, Option<Outbox>);

/// How many messages an outbox holds. Further messages are dropped.
const OUTBOX_MESSAGES: usize = 64;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    println!("bob received {}", exchange_an_offer().await?);
    Ok(())
}

/// Starts a server, connects two clients, and returns the message that the second receives when the
/// first sends it an offer.
async fn exchange_an_offer() -> Result<String, Box<dyn Error>> {
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let address = listener.local_addr()?;
    println!("listening on ws://{address}/peerjs");
    let (inputs, realm_inputs) = mpsc::channel(64);
    tokio::spawn(accept_sockets(listener, inputs));
    tokio::spawn(run_realm(realm_inputs));

    let mut alice = connect(address, "alice").await?;
    let mut bob = connect(address, "bob").await?;
    let offer = json!({ "type": "OFFER", "dst": "bob", "payload": { "sdp": "v=0" } });
    alice.send(Message::text(offer.to_string())).await?;
    next_text(&mut bob).await
}

/// Accepts sockets and numbers them.
async fn accept_sockets(listener: TcpListener, inputs: mpsc::Sender<SocketInput>) {
    let mut sockets = (1..).map(SocketId);
    while let (Ok((stream, client)), Some(socket)) = (listener.accept().await, sockets.next()) {
        let inputs = inputs.clone();
        tokio::spawn(async move {
            if let Err(error) = run_socket(stream, client.ip(), socket, &inputs).await {
                println!("socket {socket} failed: {error}");
            }
            // This fails only if the realm's task has ended.
            let _ = inputs.send((Input::Closed { socket }, None)).await;
        });
    }
}

/// Passes the client's messages to the realm and writes the messages of the outbox.
async fn run_socket(
    stream: TcpStream,
    client: IpAddr,
    socket: SocketId,
    inputs: &mpsc::Sender<SocketInput>,
) -> Result<(), Box<dyn Error + Send + Sync>> {
    let (mut websocket, params) = accept_websocket(stream).await?;
    let (outbox, mut messages) = mpsc::channel(OUTBOX_MESSAGES);
    let source = Source::from(client);
    inputs.send((Input::Connected { socket, source, params }, Some(outbox))).await?;
    loop {
        tokio::select! {
            frame = websocket.next() => match frame.transpose()? {
                Some(Message::Text(text)) => {
                    let message = serde_json::from_str(&text)?;
                    let input = Input::Received { socket, message, bytes: text.len() };
                    inputs.send((input, None)).await?;
                }
                Some(_) => {}
                None => return Ok(()),
            },
            message = messages.recv() => match message {
                Some(message) => {
                    websocket.send(Message::text(serde_json::to_string(&message)?)).await?;
                }
                None => return Ok(websocket.close(None).await?),
            },
        }
    }
}

/// Completes the WebSocket handshake and reads the parameters from the request's query. A real
/// server would decode percent-encoding as well.
async fn accept_websocket(
    stream: TcpStream,
) -> tungstenite::Result<(WebSocketStream<TcpStream>, ConnectParams)> {
    let mut query = BTreeMap::new();
    #[expect(clippy::result_large_err, reason = "the signature is that of tungstenite's callback")]
    let read_query = |request: &Request, response: Response| -> Result<Response, ErrorResponse> {
        let text = request.uri().query().unwrap_or_default();
        let pairs = text.split('&').filter_map(|pair| pair.split_once('='));
        query.extend(pairs.map(|(name, value)| (name.to_owned(), value.to_owned())));
        Ok(response)
    };
    let websocket = accept_hdr_async(stream, read_query).await?;
    let mut parameter = |name| query.remove(name).unwrap_or_default();
    let key = parameter("key");
    let id = parameter("id");
    let token = parameter("token");
    let params = ConnectParams { key, ..ConnectParams::new(&id, &token) };
    Ok((websocket, params))
}

/// Owns the broker: passes it each input and the time, and carries out its commands.
async fn run_realm(mut inputs: mpsc::Receiver<SocketInput>) {
    let mut broker = Broker::new(Config::default());
    let mut outboxes: BTreeMap<SocketId, Outbox> = BTreeMap::new();
    let started = tokio::time::Instant::now();
    loop {
        let wake = broker.next_wake().map_or(Duration::MAX, |wake| {
            Duration::from_micros(wake.as_micros()).saturating_sub(started.elapsed())
        });
        let input = tokio::select! {
            received = inputs.recv() => {
                let Some((input, outbox)) = received else { return };
                if let (Input::Connected { socket, .. }, Some(outbox)) = (&input, outbox) {
                    outboxes.insert(*socket, outbox);
                }
                input
            }
            () = tokio::time::sleep(wake) => Input::Tick,
        };
        let micros = u64::try_from(started.elapsed().as_micros()).unwrap_or(u64::MAX);
        let now = Instant::from_micros(micros);
        broker.handle_input(now, input);
        while let Some(output) = broker.poll_output() {
            match output {
                Output::Command(Command::Send { socket, message, .. }) => {
                    let failure = match outboxes.get(&socket) {
                        Some(outbox) if outbox.try_send(message.clone()).is_ok() => continue,
                        Some(_) => DeliveryFailure::Full,
                        None => DeliveryFailure::Gone,
                    };
                    broker.handle_input(now, Input::Undelivered { socket, message, failure });
                }
                // A real server would not read the socket until then.
                Output::Command(Command::Pause { .. } | Command::Forward { .. }) => {}
                Output::Command(Command::Refuse { socket, refusal }) => {
                    let payload = Some(json!({ "msg": refusal.to_string() }));
                    let message = Envelope { payload, ..Envelope::bare(refusal.kind()) };
                    // Removing the outbox closes the socket after the message is written.
                    if let Some(outbox) = outboxes.remove(&socket) {
                        let _ = outbox.try_send(message);
                    }
                }
                Output::Command(Command::Close { socket, .. }) => {
                    outboxes.remove(&socket);
                }
                Output::Event(event) => println!("{event:?}"),
            }
        }
    }
}

type Client = WebSocketStream<MaybeTlsStream<TcpStream>>;

/// Connects a client and waits until it is registered.
async fn connect(address: SocketAddr, id: &str) -> Result<Client, Box<dyn Error>> {
    let url = format!("ws://{address}/peerjs?key=peerjs&id={id}&token=secret-of-{id}");
    let (mut client, _) = connect_async(url).await?;
    let first: Envelope<Value> = serde_json::from_str(&next_text(&mut client).await?)?;
    if first.kind != Kind::Open {
        return Err(format!("{id} is refused: {first:?}").into());
    }
    Ok(client)
}

async fn next_text(client: &mut Client) -> Result<String, Box<dyn Error>> {
    let message = client.next().await.ok_or("the server closed the socket")??;
    Ok(message.into_text()?.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn an_offer_is_relayed_with_its_senders_id() {
        let received = exchange_an_offer().await.expect("both clients connect");
        let expected = r#"{"type":"OFFER","src":"alice","dst":"bob","payload":{"sdp":"v=0"}}"#;
        assert_eq!(received, expected);
    }
}
