//! Tests of `--dist` with a site that is not the game.

use std::fs::{self, File};
use std::io::Read;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use flate2::read::GzDecoder;
use futures_util::future::join_all;
use server::{Config, IceConfig};
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, copy, sink};
use tokio::net::TcpStream;

use crate::program::{program, start_with, started};
use crate::security::get_over_tls;
use crate::support::{Client, Request, Response, TestServer, request, within};

/// A page as trunk writes it with `public_url = "./"`.
const APP: &str = r#"<!doctype html><html><head><meta charset="utf-8">
<script type="module">import init from './app-0123456789abcdef.js'; await init();</script>
<link rel="modulepreload" href="./app-0123456789abcdef.js"></head><body></body></html>"#;

const BROWSER: (&str, &str) = ("Accept", "text/html,application/xhtml+xml,*/*;q=0.8");

/// A folder with [`APP`] as its page.
struct Folder(TempDir);

impl Folder {
    fn with(files: &[(&str, &str)]) -> Self {
        // The temporary folder's own name begins with a dot, which must not hide the site.
        let folder = Self(tempfile::tempdir().expect("a temporary folder"));
        for (name, contents) in [("index.html", APP)].iter().chain(files) {
            folder.write(name, contents);
        }
        folder
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn write(&self, name: &str, contents: &str) {
        let path = self.path(name);
        fs::create_dir_all(path.parent().expect("it is in the folder")).expect("it is writable");
        fs::write(path, contents).expect("the folder is writable");
    }

    fn write_zeros(&self, name: &str, length: u64) {
        File::create(self.path(name)).and_then(|it| it.set_len(length)).expect("it is writable");
    }

    fn serve(&self, config: Config) -> TestServer {
        TestServer::start(Config { dist: Some(self.path("")), ..config })
    }

    fn option(&self) -> String {
        format!("--dist={}", self.path("").display())
    }
}

fn set_modified(path: &Path, secs: u64) {
    let time = SystemTime::UNIX_EPOCH + Duration::from_secs(secs);
    let file = File::options().write(true).open(path);
    file.and_then(|file| file.set_modified(time)).expect("the file is writable");
}

fn decoded(response: &Response) -> String {
    let mut text = String::new();
    let body = &*response.body;
    match response.header("content-encoding") {
        Some("gzip") => GzDecoder::new(body).read_to_string(&mut text),
        Some("br") => brotli::Decompressor::new(body, 4_096).read_to_string(&mut text),
        _ => Read::read_to_string(&mut &*body, &mut text),
    }
    .expect("the body is in its encoding");
    text
}

fn tag(response: &Response) -> &str {
    response.header("etag").expect("a file has a tag")
}

/// Sends a request, and reads the head of the response.
async fn begin_download(address: std::net::SocketAddr, path: &str) -> TcpStream {
    let mut stream = TcpStream::connect(address).await.expect("the server listens");
    let request = Request::new("GET", address, path).header("Connection", "close");
    request.send(&mut stream, b"").await.expect("it is open");
    assert_eq!(within(Response::read_head(&mut stream)).await.expect("it responds").status, 200);
    stream
}

#[tokio::test]
async fn hidden_files_are_not_served_except_the_well_known() {
    let names = [".env", ".git/config", "a/.htpasswd", ".well-known/.key", ".well-known/a.txt"];
    let folder = Folder::with(&names.map(|name| (name, "secret")));
    let server = folder.serve(Config::default());
    for path in [
        "/.env",
        "/%2Eenv",
        "/.git/config",
        "/.git/",
        "/a%2f.htpasswd",
        "/.well-known/../.env",
        "/.well-known/.key",
        "/.well-known/missing",
    ] {
        assert_eq!(server.get(path, &[BROWSER]).await.status, 404, "{path}");
    }
    assert_eq!(server.get("/.well-known/a.txt", &[]).await.text(), "secret");
}

#[tokio::test]
async fn keys_secrets_and_stores_are_not_served_under_any_name() {
    let public = ["rooms.html", "counts.js", "state/map.svg", "other/seesaw.key"];
    let written = ["turn", "owner", "seesaw.key.gz", "state/acme/an-authority/account.key"];
    let folder = Folder::with(&[]);
    public.iter().chain(&written).for_each(|name| folder.write(name, &"north".repeat(8)));
    let words = "--port=0 --listen=127.0.0.1 --dist=. --tls-cert=seesaw.crt --tls-key=seesaw.key --self-signed \
                 --store=other/../counts --keep-rooms=./rooms --counter-secret-file=owner --state=state";
    let mut command = program(&words.split(' ').collect::<Vec<_>>());
    command.current_dir(folder.path("")).env("SEESAW_TURN_SECRET_FILE", folder.path("turn"));
    let (_running, address) = started(command).await;
    let status = async |name: &str| {
        let response = get_over_tls(address, &format!("/{name}"), &folder.path("seesaw.crt")).await;
        response.expect("the server responds").status
    };
    folder.write("404.html", "");
    folder.write("renewed", "a key that replaces the first");
    fs::rename(folder.path("renewed"), folder.path("seesaw.key")).expect("it is writable");
    #[cfg(unix)]
    {
        fs::hard_link(folder.path("rooms"), folder.path("hard")).expect("it is writable");
        std::os::unix::fs::symlink("seesaw.key", folder.path("soft")).expect("it is writable");
    }
    let made = ["seesaw.key", "SEESAW.KEY", "%72ooms", "counts", "counts.log", "hard", "soft"];
    for name in made.into_iter().chain(written) {
        assert_eq!(status(name).await, 404, "{name}");
    }
    for name in public.into_iter().chain(["seesaw.crt"]) {
        assert_eq!(status(name).await, 200, "{name}");
    }
}

#[tokio::test]
async fn equal_files_at_two_nodes_have_equal_tags() {
    let script = "count(); ".repeat(100);
    let folders = [1, 2].map(|secs| {
        let folder = Folder::with(&[("a.png", "a"), ("b.js", &script), ("c.css.gz", "c")]);
        folder.write_zeros("film.mp4", 9_000_000);
        set_modified(&folder.path("film.mp4"), secs);
        folder
    });
    let [a, b] = folders.each_ref().map(|folder| folder.serve(Config::default()));
    for node in [&a, &b] {
        let film = async || request(node.address, "HEAD", "/film.mp4", &[]).await;
        within(async { while film().await.header("etag").is_none() {} }).await;
    }
    for path in ["/", "/a.png", "/b.js", "/c.css", "/film.mp4"] {
        for encoding in ["identity", "gzip"].map(|encoding| ("Accept-Encoding", encoding)) {
            let first = request(a.address, "HEAD", path, &[encoding]).await;
            let second = b.get(path, &[encoding, ("If-None-Match", tag(&first))]).await;
            assert_eq!(second.status, 304, "{path} {encoding:?}");
        }
    }
}

#[tokio::test]
async fn a_file_is_found_whatever_its_name_needs_escaped() {
    let cases = [
        ("my photo.png", "/my%20photo.png"),
        ("茶/grün.png", "/%E8%8C%B6/gr%C3%BCn.png"),
        ("100%20#1.png", "/100%2520%231.png"),
        ("a+b (1)&[2].png", "/a+b%20(1)&%5B2%5D.png?v=2"),
    ];
    let folder = Folder::with(&cases);
    let server = folder.serve(Config::default());
    for (_, path) in cases {
        let response = server.get(path, &[]).await;
        assert_eq!(response.text(), path);
        assert_eq!(response.header("content-type"), Some("image/png"));
    }
    for path in [format!("/{}.png", "x".repeat(300)), "/index.html/a.png".to_owned()] {
        assert_eq!(server.get(&path, &[]).await.status, 404, "{path}");
    }
}

#[tokio::test]
async fn a_range_is_a_part_of_the_plain_file_in_the_version_that_the_client_knows() {
    let folder = Folder::with(&[("a.txt", "0123456789"), ("a.txt.gz", "in gzip")]);
    let server = folder.serve(Config::default());
    for (range, status, part, body) in [
        ("bytes=0-1", 206, Some("bytes 0-1/10"), "01"),
        ("bytes=8-", 206, Some("bytes 8-9/10"), "89"),
        ("bytes=8-99", 206, Some("bytes 8-9/10"), "89"),
        ("bytes=-3", 206, Some("bytes 7-9/10"), "789"),
        ("bytes=-99", 206, Some("bytes 0-9/10"), "0123456789"),
        ("bytes=10-", 416, Some("bytes */10"), ""),
        ("bytes=0-1,4-5", 200, None, "0123456789"),
        ("lines=0-1", 200, None, "0123456789"),
    ] {
        let got = server.get("/a.txt", &[("Range", range), ("Accept-Encoding", "gzip")]).await;
        assert_eq!(got.status, status);
        assert_eq!(got.header("content-range"), part);
        assert_eq!(got.text(), body);
    }
    let whole = server.get("/a.txt", &[]).await;
    assert_eq!(whole.header("accept-ranges"), Some("bytes"));
    let date = whole.header("last-modified").expect("a file has a date");
    for (condition, status) in [
        (("If-Range", tag(&whole)), 206),
        (("If-Range", date), 206),
        (("If-Range", "\"other\""), 200),
        (("If-Match", tag(&whole)), 206),
        (("If-Match", "\"other\""), 412),
        (("If-Modified-Since", date), 304),
    ] {
        let response = server.get("/a.txt", &[("Range", "bytes=0-1"), condition]).await;
        assert_eq!(response.status, status, "{condition:?}");
    }
}

#[tokio::test]
async fn a_folders_page_is_served_behind_a_slash_with_its_own_policy() {
    let about = "<SCRIPT>start()</SCRIPT>";
    let folder = Folder::with(&[("about/index.html", about), ("pictures/a.png", "")]);
    let path = "/site".parse().expect("a path");
    let server = folder.serve(Config { path, ..Config::default() });
    let response = server.get("/site/about/", &[]).await;
    assert_eq!(response.status, 200);
    assert_eq!(response.text(), about);
    let policy = response.header("content-security-policy").expect("a page has a policy");
    assert!(policy.contains("'sha256-DIm7WJS6ZKDYe5qFLPy+h4JFI9Bol5QmYC57mt3Fb00='"), "{policy}");
    let bare = server.get("/site/about?a=b", &[BROWSER]).await;
    assert_eq!(bare.status, 307);
    assert_eq!(bare.header("location"), Some("./about/?a=b"));
    assert_eq!(server.get("/site/pictures/", &[]).await.status, 404, "nothing is listed");
}

#[tokio::test]
async fn a_route_gets_the_application_and_a_missing_file_does_not() {
    let folder = Folder::with(&[("poll/logo.png", "")]);
    let server = folder.serve(Config::default());
    let nested = APP.replace("<head>", r#"<head><base href="/">"#);
    let home = server.get("/", &[]).await;
    for (path, accept, page) in [
        ("/poll", BROWSER, APP),
        ("/poll/", BROWSER, &nested),
        ("/poll/7?a=b.png", BROWSER, &nested),
        ("/users/jane.doe", BROWSER, &nested),
        ("/poll/7", ("Accept", "*/*"), &nested),
    ] {
        let response = server.get(path, &[accept]).await;
        assert_eq!(response.status, 200, "{path}");
        assert_eq!(response.text(), page, "{path}");
        for name in ["content-security-policy", "content-type", "cache-control"] {
            assert_eq!(response.header(name), home.header(name), "{path}");
        }
    }
    let anything = ("Accept", "*/*");
    for (path, headers) in [
        ("/poll/app.js", &[anything][..]),
        ("/missing.js", &[BROWSER]),
        ("/missing.PNG", &[BROWSER]),
        ("/avatars/7", &[("Accept", "image/avif,image/*,*/*;q=0.8")]),
        ("/api/7", &[anything, ("Sec-Fetch-Dest", "empty")]),
        ("/metrics", &[anything]),
    ] {
        assert_eq!(server.get(path, headers).await.status, 404, "{path}");
    }
    folder.write("404.html", "gone");
    let response = server.get("/poll/7", &[BROWSER]).await;
    assert_eq!(response.status, 404);
    assert_eq!(response.text(), "gone");
}

/// A router may also move the page to a route after it has loaded.
#[tokio::test]
async fn a_page_at_a_route_finds_the_servers_routes_beside_itself() {
    let folder = Folder::with(&[]);
    let ice = IceConfig { relay_only: true, ..IceConfig::default() };
    let path = "/site".parse().expect("a path");
    let server = folder.serve(Config { ice, path, ..Config::default() });
    let url = format!("ws://{}/site/poll/peerjs?key=peerjs&id=a&token=t", server.address);
    let mut client = Client::open(&url, &[]).await.expect("the handshake succeeds");
    assert_eq!(client.json().await["type"], "OPEN");
    let ice = server.get("/site/poll/7/ice?", &[("Accept", "*/*")]).await;
    assert_eq!(crate::counter::json(&ice)["iceTransportPolicy"], "relay");
    let time = server.get("/site/poll/peerjs/id?ts=1", &[("Accept", "*/*")]).await;
    assert!(time.header(seesaw_protocol::signalling::TIME_HEADER).is_some(), "{time:?}");
    let post = async |path| request(server.address, "POST", path, &[]).await.status;
    assert_eq!(post("/site/poll/kept-rooms").await, 200, "it answers that it keeps no rooms");
    assert_eq!(post("/site/poll/7").await, 405);
    let route = server.get("/site/flavours/ice", &[BROWSER]).await;
    assert!(route.text().contains(r#"<base href="/site/">"#), "{route:?}");
}

#[tokio::test]
async fn an_option_allows_other_origins_and_devices() {
    let folder = Folder::with(&[]);
    let allow = "--page-allow=https://cdn.example,script=https://js.example camera";
    let (_program, address) = start_with(&[&folder.option(), allow]).await;
    let response = request(address, "GET", "/poll/7", &[BROWSER]).await;
    let policy = response.header("content-security-policy").expect("a page has a policy");
    let with = |origin| {
        let directives = policy.split("; ").filter(|directive| directive.contains(origin));
        directives.filter_map(|directive| directive.split(' ').next()).collect::<Vec<_>>().join(" ")
    };
    let all = "style-src img-src connect-src font-src media-src frame-src form-action";
    assert_eq!(with("https://cdn.example"), all);
    assert_eq!(with("wss://cdn.example"), "connect-src");
    assert_eq!(with("https://js.example"), "script-src");
    let permissions = response.header("permissions-policy").expect("it is set");
    let expected = r#"camera=(self "https://cdn.example"), microphone=(),"#;
    assert!(permissions.starts_with(expected), "{permissions}");
}

#[tokio::test]
async fn a_reload_gets_a_changed_file_even_with_the_same_length_and_date() {
    let name = "menu-20261229.json";
    let old = "soup ".repeat(100);
    let new = "fish ".repeat(100);
    let folder = Folder::with(&[(name, &old)]);
    set_modified(&folder.path(name), 1);
    let server = folder.serve(Config::default());
    let get = async |headers: &[(&str, &str)]| server.get(&format!("/{name}"), headers).await;
    let encodings = ["identity", "gzip"].map(|encoding| ("Accept-Encoding", encoding));
    let first = [get(&encodings[..1]).await, get(&encodings[1..]).await];
    folder.write("new", &new);
    set_modified(&folder.path("new"), 1);
    fs::rename(folder.path("new"), folder.path(name)).expect("the folder is writable");
    for (first, encoding) in first.iter().zip(encodings) {
        assert_eq!(decoded(first), old);
        assert_eq!(first.header("cache-control"), Some("no-cache"));
        let date = ("If-Modified-Since", "Thu, 01 Jan 1970 00:00:01 GMT");
        let second = get(&[encoding, ("If-None-Match", tag(first)), date]).await;
        assert_eq!(decoded(&second), new);
        assert_eq!(get(&[encoding, ("If-None-Match", tag(&second))]).await.status, 304);
    }
}

#[tokio::test]
async fn the_compressed_copy_of_an_earlier_version_is_not_sent() {
    let folder = Folder::with(&[("menu.json", "new"), ("menu.json.gz", "old")]);
    set_modified(&folder.path("menu.json.gz"), 1);
    let server = folder.serve(Config::default());
    assert_eq!(server.get("/menu.json", &[("Accept-Encoding", "gzip")]).await.text(), "new");
}

#[tokio::test]
async fn webassembly_without_copies_is_compressed_and_a_picture_is_not() {
    let module = "\0asm".repeat(5_000);
    let folder = Folder::with(&[("app_bg.wasm", &module), ("a.png", &module)]);
    let server = folder.serve(Config::default());
    for (accept, encoding) in
        [("gzip", Some("gzip")), ("br", Some("br")), ("gzip, br", Some("br")), ("", None)]
    {
        let response = server.get("/app_bg.wasm", &[("Accept-Encoding", accept)]).await;
        assert_eq!(response.header("content-encoding"), encoding);
        assert_eq!(decoded(&response), module);
        assert_eq!(response.body.len() < 200, encoding.is_some());
        assert_eq!(response.header("content-type"), Some("application/wasm"));
    }
    let picture = server.get("/a.png", &[("Accept-Encoding", "gzip, br")]).await;
    assert_eq!(picture.header("content-encoding"), None);
    assert_eq!(folder.0.path().read_dir().expect("it exists").count(), 3, "nothing is written");
}

#[tokio::test]
async fn an_input_named_counter_stays_an_input() {
    let page = r#"<input id="counter" type="number">"#;
    let folder = Folder::with(&[("index.html", page)]);
    let store = tempfile::tempdir().expect("a temporary folder");
    let server = folder.serve(crate::counter::config(store.path()));
    assert_eq!(server.get("/", &[]).await.text(), page);
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn eight_downloads_of_a_large_file_take_little_memory() {
    let folder = Folder::with(&[]);
    folder.write_zeros("film.mp4", 100_000_000);
    let (program, address) = start_with(&[&folder.option()]).await;
    let mut downloads = join_all((0..8).map(|_| begin_download(address, "/film.mp4"))).await;
    let head = request(address, "HEAD", "/film.mp4", &[]).await;
    assert_eq!(head.header("content-length"), Some("100000000"));
    let mut length = 0;
    let mut part = vec![0; 1 << 20];
    while let read @ 1.. = within(downloads[0].read(&mut part)).await.expect("it is open") {
        length += read;
    }
    assert_eq!(length, 100_000_000);
    let peak = crate::program::memory(&program, "VmHWM");
    assert!(peak < 80_000_000, "{peak} bytes");
}

#[tokio::test]
async fn a_slow_download_outlasts_the_lifetime_of_its_connection() {
    let folder = Folder::with(&[]);
    folder.write_zeros("film.mp4", 20_000_000);
    let write_timeout = Duration::from_secs(3_600);
    let server = folder.serve(Config { write_timeout, ..Config::default() });
    let mut download = begin_download(server.address, "/film.mp4").await;
    tokio::time::pause();
    tokio::time::advance(Duration::from_secs(1_000)).await;
    tokio::time::resume();
    assert_eq!(within(copy(&mut download, &mut sink())).await.ok(), Some(20_000_000));
}
