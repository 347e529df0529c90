//! Dispatches the connections of a port without TLS. Connections that increment or decrement go to the fast path on the
//! counter's thread, and all others go to the router.

use std::net::SocketAddr;
use std::sync::Arc;

use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;

use super::fast_path::FastPath;
use super::thread::CounterThread;
use crate::http::port::Port;
use crate::net::client_stream::ClientStream;
use crate::net::permits::Permit;

/// Serves the connections of `port` until the server stops.
pub(crate) async fn serve_port(
    port: Port,
    listener: TcpListener,
    thread: CounterThread,
    fast_path: FastPath,
) {
    let fast_path = Arc::new(fast_path);
    port.serve_with(listener, |port, stream, client, permit| {
        serve_one(port, (stream, client, permit), thread.clone(), Arc::clone(&fast_path))
    })
    .await;
}

/// Serves one connection: on the counter's thread as long as its requests take the fast path, then by the router.
async fn serve_one(
    port: Arc<Port>,
    (stream, client, permit): (TcpStream, SocketAddr, Permit),
    thread: CounterThread,
    fast_path: Arc<FastPath>,
) {
    let routed = Arc::clone(&port);
    let others = move |stream, unread| routed.serve_requests(stream, unread, client, permit);
    let wanted = timeout(port.head_timeout(client), thread.is_wanted(&stream));
    match port.stop.run_until_cancelled(wanted).await {
        Some(Ok(true)) => {
            let count = move |mut stream| async move {
                let timed = ClientStream::new(Vec::new(), &mut stream, port.write_timeout);
                let unread = fast_path.serve(timed, client, &port).await?;
                Some((stream, unread))
            };
            thread.serve(stream, count, others);
        }
        Some(Ok(false)) => others(stream, Vec::new()).await,
        // The client sent nothing in time, or the server stops.
        Some(Err(_)) | None => {}
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;
    use std::path::PathBuf;
    use std::thread;

    use axum::Router;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio_util::sync::CancellationToken;
    use tokio_util::task::TaskTracker;

    use super::*;
    use crate::config::Config;
    use crate::counter::{CounterAccess, CounterConfig, Counting, Opened};
    use crate::http::health::Readiness;
    use crate::net::permits::Permits;
    use crate::signalling::realm::Realm;

    /// Serves connections that may count. The router says which thread it runs on.
    async fn start(store: PathBuf, stop: &CancellationToken) -> SocketAddr {
        let (config, tasks, tally) = (Config::default(), TaskTracker::new(), Arc::default());
        let counter = CounterConfig { store, names: vec!["world".parse().expect("a name")] };
        let opened = Opened::new(&counter, &config.on_demand).expect("the store is new");
        let (counter, thread) =
            opened.start(&config.path, None, Readiness::default(), stop.clone(), &tasks);
        let realm = Arc::new(Realm::new(config.realm.clone(), 1_000, Arc::clone(&tally)));
        let counting = Counting::new(counter, realm, CounterAccess::default(), 10, 10);
        let fast_path = FastPath::new(counting, &config.path, |routes| routes).await;
        let place = async || match thread::current().name() {
            Some("counter") => "on the counter's thread",
            _ => "on another thread",
        };
        let port = Port {
            router: Router::new().fallback(place),
            tls: None,
            permits: Permits::new(10, 10),
            proxies: config.proxies,
            charge: Box::new(|_, _| Ok(())),
            refused: Router::new(),
            head_timeout: config.head_timeout,
            lifetime: config.connection_lifetime,
            write_timeout: config.write_timeout,
            tally,
            stop: stop.clone(),
            tasks: tasks.clone(),
        };
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a free port");
        let address = listener.local_addr().expect("it is bound");
        tasks.spawn(serve_port(port, listener, thread, fast_path));
        address
    }

    #[tokio::test]
    async fn a_socket_on_a_proxys_connection_does_not_wait_for_the_counters_disk() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let stop = CancellationToken::new();
        let address = start(folder.path().join("counter"), &stop).await;
        let mut proxy = TcpStream::connect(address).await.expect("the server listens");
        let requests = "POST /counters/world/increment HTTP/1.1\r\nHost: a\r\n\r\n\
                        POST /counters/world/handoff HTTP/1.1\r\nHost: a\r\n\r\n\
                        GET /peerjs HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
        proxy.write_all(requests.as_bytes()).await.expect("the connection is open");
        let mut responses = String::new();
        proxy.read_to_string(&mut responses).await.expect("the connection is open");
        assert_eq!(responses.matches(r#""value":"1""#).count(), 1, "{responses}");
        assert_eq!(responses.matches("on another thread").count(), 2, "{responses}");
        stop.cancel();
    }
}
