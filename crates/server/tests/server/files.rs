//! Tests of the app's files over HTTP: encodings, cache headers, security headers, paths.

use std::fs;
use std::io::Read as _;

use flate2::read::GzDecoder;
use server::Config;
use tempfile::TempDir;

use crate::program::start_with;
use crate::support::{Response, TestServer, request};

const PAGE: &str = "<!doctype html><script type=\"module\">start()</script>";
const SCRIPT: &str = "seesaw-0123456789abcdef.js";

/// Starts a server for a folder with a page and a script in three encodings. Next to the folder is
/// a secret that must not be served.
fn start() -> (TestServer, TempDir) {
    let folder = tempfile::tempdir().expect("a temporary folder can be created");
    let dist = folder.path().join("dist");
    fs::create_dir(&dist).expect("the folder is writable");
    let files: [(&str, &[u8]); 8] = [
        ("index.html", PAGE.as_bytes()),
        ("index.html.br", b"the page in brotli"),
        (SCRIPT, b"plain"),
        ("seesaw-0123456789abcdef.js.br", b"in brotli"),
        ("seesaw-0123456789abcdef.js.gz", b"in gzip"),
        ("seesaw-0123456789abcdef_bg.wasm", b"\0asm"),
        ("preview.png", b"a picture"),
        ("../secret", b"hidden"),
    ];
    for (name, contents) in files {
        fs::write(dist.join(name), contents).expect("the folder is writable");
    }
    (TestServer::start(Config { dist: Some(dist), ..Config::default() }), folder)
}

fn script() -> String {
    format!("/{SCRIPT}")
}

#[tokio::test]
async fn each_browser_gets_its_preferred_encoding() {
    let (server, _folder) = start();
    let cases = [
        ("gzip, deflate, br, zstd", Some("br"), "in brotli"),
        ("gzip, br;q=0.5", Some("gzip"), "in gzip"),
        ("zstd", None, "plain"),
        ("", None, "plain"),
    ];
    let mut tags = Vec::new();
    for (accept, encoding, body) in cases {
        let response = server.get(&script(), &[("Accept-Encoding", accept)]).await;
        assert_eq!(response.status, 200, "{accept}");
        assert_eq!(response.text(), body, "{accept}");
        assert_eq!(response.header("content-encoding"), encoding);
        assert_eq!(response.header("content-type"), Some("text/javascript; charset=utf-8"));
        assert_eq!(response.header("content-length"), Some(body.len().to_string().as_str()));
        assert!(response.header("vary").is_some_and(|vary| vary.contains("accept-encoding")));
        tags.push(response.header("etag").expect("a file has a tag").to_owned());
    }
    assert_eq!(tags[2], tags[3]);
    tags.dedup();
    assert_eq!(tags.len(), 3, "each encoding has its own tag");
}

#[tokio::test]
async fn a_file_without_compressed_copies_is_sent_plain() {
    let (server, _folder) = start();
    let path = "/seesaw-0123456789abcdef_bg.wasm";
    let response = server.get(path, &[("Accept-Encoding", "br, gzip")]).await;
    assert_eq!(response.body, b"\0asm");
    assert_eq!(response.header("content-encoding"), None);
    assert_eq!(response.header("content-type"), Some("application/wasm"));
}

/// The static binary has its WebAssembly so. To unpack it for each request would cost much more than a
/// request is charged.
#[tokio::test]
async fn a_file_that_is_only_compressed_is_sent_so() {
    let folder = tempfile::tempdir().expect("a temporary folder can be created");
    fs::write(folder.path().join("a.wasm.gz"), "in gzip").expect("the folder is writable");
    let dist = Some(folder.path().to_owned());
    let server = TestServer::start(Config { dist, ..Config::default() });
    let response = server.get("/a.wasm", &[]).await;
    assert_eq!(response.text(), "in gzip");
    assert_eq!(response.header("content-encoding"), Some("gzip"));
}

#[tokio::test]
async fn files_with_a_hash_in_their_name_are_immutable_and_the_page_is_revalidated() {
    let (server, _folder) = start();
    let immutable = Some("public, max-age=31536000, immutable");
    assert_eq!(server.get(&script(), &[]).await.header("cache-control"), immutable);
    assert_eq!(server.get("/", &[]).await.header("cache-control"), Some("no-cache"));
}

#[tokio::test]
async fn a_page_that_the_browser_has_is_not_sent_again() {
    let (server, _folder) = start();
    let tag = server.get("/", &[]).await.header("etag").expect("a page has a tag").to_owned();
    for known in [tag.clone(), format!("\"other\", W/{tag}"), "*".to_owned()] {
        let response = server.get("/", &[("If-None-Match", &known)]).await;
        assert_eq!(response.status, 304, "{known}");
        assert_eq!(response.body.len(), 0, "{known}");
        assert_eq!(response.header("etag"), Some(tag.as_str()));
        assert_eq!(response.header("cache-control"), Some("no-cache"));
    }
    let brotli = [("If-None-Match", tag.as_str()), ("Accept-Encoding", "br")];
    assert_eq!(
        server.get("/", &brotli).await.status,
        200,
        "the tag of another encoding does not match"
    );
    assert_eq!(server.get("/", &[("If-None-Match", "\"other\"")]).await.status, 200);
}

#[tokio::test]
async fn another_site_shows_the_preview_picture_a_second_time() {
    let (server, _folder) = start();
    let first = server.get("/preview.png", &[]).await;
    let etag = first.header("etag").expect("a file has a tag");
    let second = server.get("/preview.png", &[("If-None-Match", etag)]).await;
    for (response, status) in [(&first, 200), (&second, 304)] {
        let policy = response.header("cross-origin-resource-policy");
        assert_eq!(response.status, status);
        assert_eq!(policy, Some("cross-origin"));
    }
}

#[tokio::test]
async fn the_page_refers_to_its_preview_by_the_public_url() {
    let folder = tempfile::tempdir().expect("a temporary folder can be created");
    let built = r#"<meta property="og:image" content="preview.png" />"#;
    for (name, contents) in [("index.html", built), ("index.html.br", "without the public URL")] {
        fs::write(folder.path().join(name), contents).expect("the folder is writable");
    }
    let dist = Some(folder.path().to_owned());
    let public_url = "https://seesaw.example".parse().ok();
    let server = TestServer::start(Config { dist, public_url, ..Config::default() });

    let plain = server.get("/", &[]).await;
    let page = r#"<meta property="og:image" content="https://seesaw.example/preview.png" />"#;
    assert_eq!(plain.status, 200);
    assert_eq!(plain.text(), page);
    assert_eq!(plain.header("content-encoding"), None);

    let compressed = server.get("/index.html", &[("Accept-Encoding", "br, gzip")]).await;
    let mut decompressed = String::new();
    GzDecoder::new(&*compressed.body).read_to_string(&mut decompressed).expect("the body is gzip");
    assert_eq!(compressed.header("content-encoding"), Some("gzip"));
    assert_eq!(&*decompressed, page);

    let tags =
        [&plain, &compressed].map(|response| response.header("etag").expect("a page has a tag"));
    assert_ne!(tags[0], tags[1], "each encoding has its own tag");
    let known = [("Accept-Encoding", "br, gzip"), ("If-None-Match", tags[1])];
    assert_eq!(server.get("/", &known).await.status, 304);
}

#[tokio::test]
async fn a_head_response_is_the_get_response_without_its_body() {
    let (server, _folder) = start();
    let response = request(server.address, "HEAD", "/", &[]).await;
    assert_eq!(response.status, 200);
    assert_eq!(response.body.len(), 0);
    assert_eq!(response.header("content-length"), Some(PAGE.len().to_string().as_str()));
    let response = request(server.address, "POST", "/", &[("Content-Length", "0")]).await;
    assert_eq!(response.status, 405);
}

#[tokio::test]
async fn the_policy_allows_only_the_apps_own_scripts() {
    let (server, _folder) = start();
    // The policy lists the page's inline script in every encoding.
    for accept in ["", "br"] {
        let response = server.get("/", &[("Accept-Encoding", accept)]).await;
        let policy = response.header("content-security-policy").expect("a page has a policy");
        // printf 'start()' | openssl dgst -sha256 -binary | base64
        let hash = "'sha256-DIm7WJS6ZKDYe5qFLPy+h4JFI9Bol5QmYC57mt3Fb00='";
        let scripts = format!("script-src 'self' 'wasm-unsafe-eval' {hash};");
        assert!(policy.contains(&scripts), "{policy}");
    }
}

#[tokio::test]
async fn only_a_chromium_without_a_permission_for_webassembly_may_evaluate_strings() {
    let (server, _folder) = start();
    for (browser, source) in [
        ("Chrome/94.0.4606.126 Safari/537.36", "'unsafe-eval'"),
        ("SamsungBrowser/17.0 Chrome/96.0.4664.104 Mobile Safari/537.36", "'unsafe-eval'"),
        ("Chrome/97.0.4692.99 Safari/537.36", "'wasm-unsafe-eval'"),
        ("Chrome/194.0.4606.1 Safari/537.36", "'wasm-unsafe-eval'"),
        ("Gecko/20100101 Firefox/94.0", "'wasm-unsafe-eval'"),
    ] {
        let response = server.get("/", &[("User-Agent", browser)]).await;
        let policy = response.header("content-security-policy").expect("a page has a policy");
        assert!(
            policy.contains(&format!("script-src 'self' {source} 'sha")),
            "{browser}: {policy}"
        );
        assert!(response.header("vary").is_some_and(|vary| vary.contains("user-agent")));
    }
}

#[tokio::test]
async fn paths_outside_of_the_folder_are_not_found() {
    let (server, _folder) = start();
    for path in ["/nothing", "/../secret", "/%2e%2e/secret", "/..%2fsecret", "//secret", "/peerjs/"]
    {
        let response = server.get(path, &[]).await;
        assert_eq!(response.status, 404, "{path}");
        assert!(response.text().contains("no such page"), "{path}");
    }
}

#[tokio::test]
async fn a_person_at_an_unknown_address_gets_a_page_with_a_way_to_the_game() {
    let folder = tempfile::tempdir().expect("a temporary folder can be created");
    let page = include_str!("../../../../static/404.html");
    fs::write(folder.path().join("404.html"), page).expect("the folder is writable");
    let dist = Some(folder.path().to_owned());
    let path = "/games/".parse().expect("a path");
    let server = TestServer::start(Config { dist, path, ..Config::default() });
    let browser = [("Accept", "text/html,application/xhtml+xml,*/*;q=0.8")];
    let response = server.get("/games/a/b", &browser).await;
    assert_eq!(response.status, 404);
    assert!(response.text().contains(r#"<a href="/games/">"#), "{response:?}");
    let policy = response.header("content-security-policy").expect("a page has a policy");
    assert!(policy.contains("'sha256-"), "the page's script may run: {policy}");
    let program = server.get("/games/a/b", &[("Accept", "*/*")]).await;
    assert_eq!(program.status, 404);
    assert_eq!(program.text(), "There is no such page here.\n");
}

#[tokio::test]
async fn without_an_app_the_response_explains_how_to_build_it() {
    let folder = tempfile::tempdir().expect("a temporary folder can be created");
    let dist = Some(folder.path().to_owned());
    let server = TestServer::start(Config { dist, ..Config::default() });
    let response = server.get("/", &[]).await;
    assert_eq!(response.status, 503);
    assert!(response.text().contains("cargo xtask play"), "{response:?}");
    assert!(response.text().contains("has no index.html"), "{response:?}");
}

/// A browser keeps the policy that it has stored, unless a 304 brings another.
#[tokio::test]
async fn only_the_named_sites_may_embed_the_game_also_in_a_browser_that_has_the_page() {
    let (closed, folder) = start();
    let stored = closed.get("/", &[]).await;
    let ancestors = |response: &Response| {
        let policy = response.header("content-security-policy").expect("a page has a policy");
        policy.split("; ").find_map(|it| it.strip_prefix("frame-ancestors ")).map(str::to_owned)
    };
    assert_eq!(ancestors(&stored).as_deref(), Some("'none'"));

    let dist = folder.path().join("dist");
    let option = "--frame-ancestors=self,https://*.example.org";
    let (_program, open) =
        start_with(&["--dist", dist.to_str().expect("it is text"), option]).await;
    let known = [("If-None-Match", stored.header("etag").expect("a file has a tag"))];
    for (headers, status) in [(&[][..], 200), (&known, 304)] {
        let response = request(open, "GET", "/", headers).await;
        assert_eq!(response.status, status);
        assert_eq!(ancestors(&response).as_deref(), Some("'self' https://*.example.org"));
        assert_eq!(response.header("x-frame-options"), None);
    }
}
