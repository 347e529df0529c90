//! Kills a backup of a stream at a chosen point of its conversation with NATS.

use tokio::io::{AsyncReadExt, AsyncWriteExt, copy};
use tokio::net::{TcpListener, TcpStream};

use super::file::Folder;
use super::jetstream::Bus;
use crate::program::program;
use crate::support::within;

/// When a backup dies.
#[derive(Clone, Copy, Debug)]
pub(super) struct Death {
    pub(super) at: Request,
    /// Whether NATS still gets that request. The backup never gets the answer.
    pub(super) is_delivered: bool,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Request {
    /// The request after this many others. The 256 listings of rooms are all alike, and do not count.
    After(usize),
    Receipt,
}

/// Runs `rooms back-up --replace` through a proxy. Returns `None` if it was killed, and otherwise its error, if any.
pub(super) async fn back_up(
    folder: &Folder,
    bus: &Bus,
    name: &str,
    death: Death,
) -> Option<Result<(), String>> {
    let proxy = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let nats = format!("--nats={}", proxy.local_addr().expect("it is bound"));
    let mut command = program(&["rooms", "back-up", &nats, "--replace", name]);
    let mut backup = command.current_dir(folder.path("")).spawn().expect("it starts");
    let (mut client, _) = within(proxy.accept()).await.expect("the backup connects");
    let mut server = TcpStream::connect(bus.nats.address).await.expect("NATS runs");
    client.set_nodelay(true).expect("it is a socket");
    server.set_nodelay(true).expect("it is a socket");
    let (mut from_client, mut to_client) = client.split();
    let (mut from_server, mut to_server) = server.split();

    let forward_until_death = async {
        let mut buffer = vec![0; 1 << 16];
        let mut requests = 0;
        loop {
            let length = from_client.read(&mut buffer).await.ok().filter(|length| *length > 0)?;
            let request = &buffer[..length];
            let text = String::from_utf8_lossy(request);
            let is_fatal = match death.at {
                Request::After(count) => requests == count,
                Request::Receipt => text.contains("PUB seesaw.kept.receipts"),
            };
            if is_fatal {
                return Some(request.to_vec());
            }
            requests += usize::from(!text.contains("subjects_filter"));
            to_server.write_all(request).await.expect("NATS runs");
        }
    };
    let fatal = tokio::select! {
        fatal = forward_until_death => fatal,
        _ = copy(&mut from_server, &mut to_client) => None,
    };
    let Some(fatal) = fatal else {
        let output = within(backup.wait_with_output()).await.expect("it has started");
        let error = String::from_utf8_lossy(&output.stderr).into_owned();
        return Some(if output.status.success() { Ok(()) } else { Err(error) });
    };

    backup.kill().await.expect("it has started");
    if death.is_delivered {
        to_server.write_all(&fatal).await.expect("NATS runs");
    }
    // NATS closes its end after it has read all that was sent.
    to_server.shutdown().await.expect("NATS runs");
    drop(within(from_server.read_to_end(&mut Vec::new())).await);
    None
}
