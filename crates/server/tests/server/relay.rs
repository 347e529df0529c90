//! Tests of the relay and of STUN over real sockets.

use std::net::{Ipv4Addr, SocketAddr};

use broker::Rate;
use seesaw_protocol::id::{Address, PlayerId, RoomId};
use seesaw_protocol::peer::Channel;
use seesaw_protocol::relay::{FRAME_BYTES, Frame};
use serde_json::{Value, json};
use server::{Config, IceConfig, RelayConfig, Server, StartError, StunListen};
use tokio::net::UdpSocket;

use crate::support::{Client, TestServer, request, within};

const ANNOUNCEMENT: &str = r#"{"type":"OPEN","payload":{"msg":"relay"}}"#;

fn query(player: u64) -> String {
    let game = RoomId::from_random(1);
    let player = PlayerId::from_random(player);
    format!("key=peerjs&id={}&token=t&relay=1", Address::Player { room: game, player })
}

/// A player's socket, which has got the relay.
pub(crate) async fn player(server: &TestServer, player: u64) -> Client {
    let mut client = server.socket(&query(player)).await;
    assert_eq!(client.text().await, ANNOUNCEMENT);
    client
}

pub(crate) fn frame(channel: Channel, peer: u64, record: &[u8]) -> Vec<u8> {
    Frame::Record { channel, peer: PlayerId::from_random(peer), record }.encode()
}

/// Players 1 and 2 send each other frames of both channels.
pub(crate) async fn exchange_frames(one: &mut Client, two: &mut Client) {
    for channel in Channel::ALL {
        one.send(frame(channel, 2, b"\xff there")).await;
        assert_eq!(two.binary().await, frame(channel, 1, b"\xff there"));
        two.send(frame(channel, 1, b"back")).await;
        assert_eq!(one.binary().await, frame(channel, 2, b"back"));
    }
}

/// Returns when the server has handled everything that the client sent, and has sent it nothing else.
async fn probe(client: &mut Client) {
    client.send(Frame::Probe.encode()).await;
    assert_eq!(client.binary().await, Frame::Probe.encode());
}

fn with_metrics(config: Config) -> TestServer {
    TestServer::start(Config { metrics: Some((Ipv4Addr::LOCALHOST, 0).into()), ..config })
}

async fn metric(server: &TestServer, name: &str) -> u64 {
    let response = request(server.metrics.expect("it has metrics"), "GET", "/metrics", &[]).await;
    let mut lines = response.text().lines();
    let value = lines.find_map(|line| line.strip_prefix(name)?.strip_prefix(' ')?.parse().ok());
    value.unwrap_or_else(|| panic!("no {name} in {}", response.text()))
}

async fn dropped(server: &TestServer, reason: &str) -> u64 {
    metric(server, &format!("seesaw_relay_dropped_total{{reason=\"{reason}\"}}")).await
}

#[tokio::test]
async fn players_exchange_frames_by_default_and_the_metrics_count_them() {
    let server = with_metrics(Config::default());
    let mut one = player(&server, 1).await;
    let mut two = player(&server, 2).await;
    exchange_frames(&mut one, &mut two).await;
    one.send(frame(Channel::Control, 3, b"nobody")).await;
    probe(&mut one).await;
    assert_eq!(metric(&server, "seesaw_relay_links").await, 1);
    assert_eq!(metric(&server, "seesaw_relay_frames_total").await, 4);
    assert_eq!(metric(&server, "seesaw_relay_bytes_total").await, 4 * 9 + 2 * (7 + 4));
    assert_eq!(dropped(&server, "absent").await, 1);
}

#[tokio::test]
async fn a_server_without_a_relay_answers_as_peerserver_does() {
    let server = TestServer::start(Config { relay: None, ..Config::default() });
    let mut client = server.socket(&query(1)).await;
    assert_eq!(client.text().await, r#"{"type":"OPEN"}"#);
    client.send(Frame::Probe.encode()).await;
    assert_eq!(client.close_code().await, Some(1003));
}

#[tokio::test]
async fn a_server_that_allows_only_relays_and_has_none_does_not_start() {
    let ice = IceConfig { relay_only: true, ..IceConfig::default() };
    let started = Server::bind(Config { port: 0, ice, relay: None, ..Config::default() });
    assert!(matches!(started, Err(StartError::NoRelay)));
}

#[tokio::test]
async fn the_longest_frame_passes_and_a_longer_one_closes_its_socket() {
    let server = TestServer::start(Config::default());
    let mut one = player(&server, 1).await;
    let mut two = player(&server, 2).await;
    one.send(frame(Channel::Control, 2, &[7; FRAME_BYTES - 9])).await;
    assert_eq!(two.binary().await.len(), FRAME_BYTES);
    one.send(frame(Channel::Control, 2, &[7; FRAME_BYTES - 8])).await;
    assert_eq!(one.close_code().await, Some(1003));
    probe(&mut two).await;
}

#[tokio::test]
async fn beyond_the_limit_control_frames_arrive_in_order_and_live_ones_do_not() {
    // Each frame is more than the burst.
    let client_rate = Rate { burst_bytes: 100, bytes_per_second: 100_000 };
    let relay = Some(RelayConfig { client_rate, ..RelayConfig::default() });
    let server = with_metrics(Config { relay, ..Config::default() });
    let mut one = player(&server, 1).await;
    let mut two = player(&server, 2).await;
    for number in 0..20 {
        one.send(frame(Channel::Live, 2, &[number])).await;
        one.send(frame(Channel::Control, 2, &[number])).await;
    }
    for number in 0..20 {
        assert_eq!(two.binary().await, frame(Channel::Control, 1, &[number]));
    }
    assert_eq!(dropped(&server, "over_limit").await, 20);
}

const BINDING_REQUEST: &[u8; 20] = b"\x00\x01\x00\x00\x21\x12\xa4\x42twelve bytes";

/// A socket at an address of the loopback network, which speaks with the STUN server that `/ice` names.
async fn stun_client(server: &TestServer, from: Ipv4Addr) -> UdpSocket {
    let ice: Value = serde_json::from_str(server.get("/ice", &[]).await.text()).expect("JSON");
    let url = ice["iceServers"][0]["urls"][0].as_str().and_then(|url| url.strip_prefix("stun:"));
    let stun: SocketAddr = url.and_then(|url| url.parse().ok()).expect("it names a STUN server");
    let socket = UdpSocket::bind((from, 0)).await.expect("some port is free");
    socket.connect(stun).await.expect("the address is of this machine");
    socket
}

/// Asks for the socket's address, and returns the port in the answer.
async fn mapped_port(socket: &UdpSocket) -> u16 {
    socket.send(BINDING_REQUEST).await.expect("the server listens");
    let mut answer = [0; 64];
    let length = if socket.local_addr().expect("it is bound").is_ipv4() { 32 } else { 44 };
    assert_eq!(within(socket.recv(&mut answer)).await.expect("the server listens"), length);
    u16::from_be_bytes([answer[26], answer[27]]) ^ 0x2112
}

fn with_any_stun_port() -> TestServer {
    let stun = StunListen::At((Ipv4Addr::LOCALHOST, 0).into());
    TestServer::start(Config { stun, ..Config::default() })
}

#[tokio::test]
async fn the_stun_server_that_pages_are_told_of_names_their_address() {
    let server = with_any_stun_port();
    let socket = stun_client(&server, Ipv4Addr::LOCALHOST).await;
    socket.send(b"no request").await.unwrap();
    assert_eq!(mapped_port(&socket).await, socket.local_addr().unwrap().port());
}

/// Asks a server that listens on all addresses at one of them. A connected socket takes answers only from there.
#[cfg(target_os = "linux")]
async fn ask_at(listen: &str, from: &str, asked: &str) {
    let stun = StunListen::At(listen.parse().expect("an address"));
    let server = TestServer::start(Config { stun, ..Config::default() });
    let port = stun_client(&server, Ipv4Addr::LOCALHOST).await.peer_addr().expect("a peer").port();
    let socket = UdpSocket::bind((from, 0)).await.expect("some port is free");
    socket.connect((asked, port)).await.expect("the address is of this machine");
    assert_eq!(mapped_port(&socket).await, socket.local_addr().expect("it is bound").port());
}

/// The test runs itself again in a network namespace, whose loopback has a second IPv6 address.
#[cfg(target_os = "linux")]
#[tokio::test]
async fn a_stun_answer_comes_from_the_address_that_was_asked() {
    const INSIDE: &str = "IN_NETWORK_NAMESPACE";
    ask_at("0.0.0.0:0", "127.0.0.1", "127.0.0.2").await;
    if std::env::var_os(INSIDE).is_some() {
        ask_at("[::]:0", "127.0.0.1", "127.0.0.2").await;
        return ask_at("[::]:0", "::1", "fd00::2").await;
    }
    let succeeds = async |command: &str| {
        let script =
            format!("ip link set lo up && ip address add fd00::2 dev lo nodad && {command}");
        let mut unshare = tokio::process::Command::new("unshare");
        unshare.args(["-rn", "sh", "-c", &script]).arg(std::env::current_exe().expect("a path"));
        unshare.env(INSIDE, "1").output().await.is_ok_and(|output| output.status.success())
    };
    if succeeds("true").await {
        assert!(succeeds(r#""$0" a_stun_answer_comes_from | grep "ok. 1 passed""#).await);
    } else {
        harness::skip::because("there are no network namespaces with IPv6");
    }
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn an_address_that_asks_too_often_gets_no_answer_and_others_do() {
    let server = with_any_stun_port();
    let flooder = stun_client(&server, Ipv4Addr::new(127, 0, 0, 2)).await;
    let mut unanswered = false;
    for number in 0..20_000_u32 {
        flooder.send(BINDING_REQUEST).await.unwrap();
        // The server answers in order. Each of these asks from an address of its own.
        let from = Ipv4Addr::from_bits(Ipv4Addr::new(127, 1, 0, 1).to_bits() + number);
        let other = UdpSocket::bind((from, 0)).await.unwrap();
        other.connect(flooder.peer_addr().unwrap()).await.unwrap();
        mapped_port(&other).await;
        if socket2::SockRef::from(&flooder).recv(&mut [std::mem::MaybeUninit::new(0); 64]).is_err()
        {
            assert!(number >= 1_000, "no answer to request {number}");
            unanswered = true;
            break;
        }
    }
    assert!(unanswered);
}

#[tokio::test]
async fn a_server_whose_udp_port_is_taken_serves_without_stun() {
    let taken = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
    for stun in [StunListen::At(taken.local_addr().unwrap()), StunListen::Off] {
        let server = TestServer::start(Config { stun, ..Config::default() });
        let ice: Value = serde_json::from_str(server.get("/ice", &[]).await.text()).unwrap();
        assert_eq!(ice, json!({ "iceServers": [] }));
        probe(&mut player(&server, 1).await).await;
    }
}
