//! A stand-in for PeerJS's public server, whose source is not public. It follows what two projects have measured:
//!
//! - <https://github.com/bnaunidh/flightsim>, in `src/features/multiplayer/signaling.js` and `lobby.js`
//! - <https://github.com/golbinski/kalka-blueprint-sharing>, in `docs/peerjs.md`
//!
//! Unlike the open-source `PeerServer`, that server closes a socket whose messages have the wrong [`shape`]. It queues
//! nothing for an absent id, and each message to such an id holds up the sender's socket.

mod shape;

use std::{
    collections::HashMap,
    net::Ipv4Addr,
    sync::{Arc, Mutex, MutexGuard},
    time::Duration,
};

use anyhow::{Context, Result};
use futures_util::{SinkExt, Stream, StreamExt};
use reqwest::Url;
use serde_json::{Value, json};
use tokio::{
    net::{TcpListener, TcpStream},
    sync::mpsc::{self, UnboundedSender},
    task::JoinHandle,
    time::sleep,
};
use tokio_rustls::{
    TlsAcceptor,
    rustls::{ServerConfig, crypto::ring, pki_types::PrivateKeyDer},
};
use tokio_tungstenite::tungstenite::{
    Error, Message,
    handshake::server::{Request, Response},
    protocol::{CloseFrame, frame::coding::CloseCode},
};

/// The name of the real server.
pub(crate) const PEERJS: &str = "0.peerjs.com";

/// The time from a socket's opening to the server's answer.
const OPENING: Duration = Duration::from_millis(600);

/// How long a message to an absent id holds up the later messages of its socket.
const MISS: Duration = Duration::from_millis(400);

/// What the server does with a client's message to itself. Nobody has measured that on the real server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum OwnMessages {
    /// The message comes back.
    #[default]
    Delivered,
    /// The message is lost.
    Dropped,
    /// The server closes the socket.
    CloseSocket,
}

/// A running server. It accepts no further sockets once this is dropped.
#[derive(Debug)]
pub struct PublicServer {
    port: u16,
    realm: Arc<Mutex<Realm>>,
    accepting: JoinHandle<()>,
}

#[derive(Debug, Default)]
struct Realm {
    own_messages: OwnMessages,
    holders: HashMap<String, Client>,
    requested_ids: Vec<String>,
    offences: Vec<String>,
}

#[derive(Clone, Debug)]
struct Client {
    id: String,
    token: String,
    outbox: UnboundedSender<Message>,
}

impl PublicServer {
    /// Starts a server on a free port, with a self-signed certificate for the real server's name.
    pub(crate) async fn start() -> Result<Self> {
        let made = rcgen::generate_simple_self_signed([PEERJS.to_owned()])?;
        let key = PrivateKeyDer::Pkcs8(made.signing_key.serialize_der().into());
        let config = ServerConfig::builder_with_provider(ring::default_provider().into())
            .with_safe_default_protocol_versions()?
            .with_no_client_auth()
            .with_single_cert(vec![made.cert.der().clone()], key)?;
        let tls = TlsAcceptor::from(Arc::new(config));

        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
        let port = listener.local_addr()?.port();
        let realm = Arc::<Mutex<Realm>>::default();
        let shared_realm = Arc::clone(&realm);
        let accepting = tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(serve(stream, tls.clone(), Arc::clone(&shared_realm)));
            }
        });
        Ok(Self { port, realm, accepting })
    }

    pub(crate) const fn port(&self) -> u16 {
        self.port
    }

    /// Chooses what becomes of further messages from a client to itself.
    pub fn set_own_messages(&self, own_messages: OwnMessages) {
        locked(&self.realm).own_messages = own_messages;
    }

    /// The id that each socket so far has asked for.
    #[must_use]
    pub fn requested_ids(&self) -> Vec<String> {
        locked(&self.realm).requested_ids.clone()
    }

    /// Why the server has closed sockets for the shape of their URLs or messages.
    #[must_use]
    pub fn offences(&self) -> Vec<String> {
        locked(&self.realm).offences.clone()
    }
}

impl Drop for PublicServer {
    fn drop(&mut self) {
        self.accepting.abort();
    }
}

/// Serves one socket until either side closes it.
async fn serve(stream: TcpStream, tls: TlsAcceptor, realm: Arc<Mutex<Realm>>) -> Result<()> {
    let mut url = String::new();
    #[expect(clippy::result_large_err, reason = "tungstenite sets the callback's type")]
    let read_url = |request: &Request, response: Response| {
        url = format!("wss://{PEERJS}{}", request.uri());
        Ok(response)
    };
    let socket = tokio_tungstenite::accept_hdr_async(tls.accept(stream).await?, read_url).await?;
    let (mut writer, reader) = socket.split();
    let (outbox, mut outgoing) = mpsc::unbounded_channel();
    tokio::spawn(async move {
        while let Some(message) = outgoing.recv().await {
            writer.send(message).await?;
        }
        writer.close().await
    });

    sleep(OPENING).await;
    if let Err(offence) = converse(&Url::parse(&url)?, reader, &outbox, &realm).await {
        locked(&realm).offences.push(format!("{offence:#}"));
    }
    locked(&realm).holders.retain(|_, holder| !holder.outbox.same_channel(&outbox));
    hang_up(&outbox);
    Ok(())
}

/// Registers a client and forwards its messages, until its socket is to be closed.
///
/// # Errors
/// The client has sent something that PeerJS does not send.
async fn converse(
    url: &Url,
    mut reader: impl Stream<Item = Result<Message, Error>> + Unpin,
    outbox: &UnboundedSender<Message>,
    realm: &Mutex<Realm>,
) -> Result<()> {
    let parameter = |name: &str| {
        let pair = url.query_pairs().find(|(key, _)| key == name);
        pair.map(|(_, value)| value.into_owned()).with_context(|| format!("a URL without {name}"))
    };
    parameter("key")?;
    parameter("version")?;
    let client =
        Client { id: parameter("id")?, token: parameter("token")?, outbox: outbox.clone() };
    if !locked(realm).register(&client) {
        return Ok(());
    }

    while let Some(Ok(frame)) = reader.next().await {
        if frame.is_close() || !locked(realm).is_registered(&client) {
            break;
        }
        let mut message = shape::check(&frame)?;
        let Some(dst) = message["dst"].as_str().map(str::to_owned) else { continue };
        let own_messages = locked(realm).own_messages;
        let receiver = locked(realm).holders.get(&dst).cloned();
        match receiver {
            _ if dst == client.id && own_messages == OwnMessages::Dropped => {}
            _ if dst == client.id && own_messages == OwnMessages::CloseSocket => break,
            Some(receiver) => {
                message["src"] = client.id.as_str().into();
                receiver.send(&message);
            }
            None => {
                sleep(MISS).await;
                client.send(&json!({ "type": "EXPIRE", "src": dst, "dst": client.id }));
            }
        }
    }
    Ok(())
}

impl Realm {
    /// Gives the client its id, unless another token holds it. Returns whether the client has the id.
    fn register(&mut self, client: &Client) -> bool {
        self.requested_ids.push(client.id.clone());
        if let Some(holder) = self.holders.get(&client.id) {
            if holder.token != client.token {
                client.send(&json!({ "type": "ID-TAKEN", "payload": { "msg": "ID is taken" } }));
                return false;
            }
            holder.send(&json!({ "type": "ID-TAKEOVER" }));
            hang_up(&holder.outbox);
        }
        self.holders.insert(client.id.clone(), client.clone());
        client.send(&json!({ "type": "OPEN" }));
        true
    }

    fn is_registered(&self, client: &Client) -> bool {
        let holder = self.holders.get(&client.id);
        holder.is_some_and(|holder| holder.outbox.same_channel(&client.outbox))
    }
}

impl Client {
    fn send(&self, message: &Value) {
        // Sending fails only if the socket is gone.
        let _ = self.outbox.send(message.to_string().into());
    }
}

fn hang_up(outbox: &UnboundedSender<Message>) {
    let frame = CloseFrame { code: CloseCode::Normal, reason: "".into() };
    // Sending fails only if the socket is gone.
    let _ = outbox.send(Message::Close(Some(frame)));
}

fn locked(realm: &Mutex<Realm>) -> MutexGuard<'_, Realm> {
    realm.lock().expect("nothing panics while it holds the lock")
}
