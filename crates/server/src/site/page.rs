//! Prepares a page: writes the server's settings into the elements that are marked for them, and records what the
//! page's content security policy must allow. A page without such elements stays unchanged, unless its relative links
//! would break at the URL where it is served.

use std::io::Write;

use axum::body::Bytes;
use flate2::Compression;
use flate2::write::GzEncoder;

use crate::http::base_path::BasePath;
use crate::http::public_url::PublicUrl;
use crate::site::assets::Asset;
use crate::site::csp::Needs;
use crate::site::html::{self, Edit, Tag};
use crate::site::signalling_url::SignallingUrl;

/// The picture in link previews, which pages of other sites show.
pub(crate) const PREVIEW: &str = "preview.png";

/// The name of the `meta` element with the address of the signalling server.
const SIGNALLING: &str = "seesaw-signalling";

/// Tells the page that its site has a server, which the page can't learn from a proxy that has lost its backend. The game
/// then never offers public servers.
const SERVED: &str = r#"<meta name="seesaw-served" content="" />"#;

/// Forbids direct paths. `/ice` forbids them too, but a proxy may answer `/ice` itself.
const RELAY_ONLY: &str = r#"<meta name="seesaw-relay-only" content="" />"#;

/// The link in the game's `404.html`. It would break at a nested path.
const LINK_TO_GAME: &str = r#"<a href="./">To the game</a>"#;

/// A script that adds the trailing slash to the page's URL before the page loads any file. A proxy that strips `/game`
/// sends the same request for `/game` and for `/game/`, so the server can't redirect.
const ADD_SLASH: &str = r#"/\/(index\.html)?$/.test(location.pathname)||history.replaceState(null,"",location.pathname+"/"+location.search+location.hash)"#;

/// What the server writes into pages.
#[derive(Clone, Debug, Default)]
pub(crate) struct Settings {
    pub(crate) path: BasePath,
    pub(crate) public_url: Option<PublicUrl>,
    pub(crate) signalling: Option<SignallingUrl>,
    pub(crate) has_counter: bool,
    pub(crate) is_relay_only: bool,
}

/// The role in which a page is served, which decides how its links are adjusted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// `index.html` at the root.
    Home,
    /// `index.html` at a route such as `/poll/7`.
    NestedRoute,
    /// `404.html` at any address.
    NotFound,
    /// Any page at an address from which its relative links work.
    Other,
}

/// A page that is ready to be served.
#[derive(Debug, Default)]
pub(crate) struct Page {
    pub(crate) needs: Needs,
    /// The edited page, which is sent instead of the file. `None` if no edit was needed, but always `Some` for
    /// [`Role::NotFound`].
    pub(crate) changed: Option<Changed>,
}

/// An edited page, plain and in gzip. Brotli would save only another 300 bytes of the game's 3 kB.
#[derive(Debug)]
pub(crate) struct Changed {
    pub(crate) plain: Asset,
    pub(crate) gzip: Asset,
}

/// What is known about a page's relative links, which may break if the page is served at another URL.
#[derive(Default)]
struct Links<'a> {
    /// The offset at which an inserted element precedes all elements that load a file.
    top: Option<usize>,
    base: Option<Tag<'a>>,
    has_relative: bool,
}

impl Page {
    pub(crate) fn new(html: &[u8], settings: &Settings, role: Role) -> Self {
        let mut needs = Needs::default();
        let mut edits = Vec::new();
        let mut links = Links::default();
        for tag in html::tags(html) {
            if tag.is("script") && tag.attribute("src").is_none() && !is_data(&tag) {
                needs.add_script(&tag.script);
            }
            if is_signalling(&tag) {
                let configured = settings.signalling.as_ref().map(SignallingUrl::as_str);
                needs.add_signalling(configured.or(tag.attribute("content")).unwrap_or_default());
                edits.push(Edit::insert(tag.range().start, SERVED));
                if settings.is_relay_only {
                    edits.push(Edit::insert(tag.range().start, RELAY_ONLY));
                }
            }
            edits.extend(settings.edit(&tag, role));
            links.note(tag);
        }
        let is_below_root = settings.public_url.as_ref().is_some_and(|url| url.split().1 != "/");
        let first = match (role, links.top) {
            (Role::NestedRoute, _) => links.base_at(settings.home()),
            (Role::Home, Some(top)) if is_below_root && links.has_relative => {
                needs.add_script(ADD_SLASH);
                Some(Edit::insert(top, &format!("<script>{ADD_SLASH}</script>")))
            }
            _ => None,
        };
        let edits: Vec<_> = first.into_iter().chain(edits).collect();
        let is_changed = !edits.is_empty() || role == Role::NotFound;
        Self { needs, changed: is_changed.then(|| Changed::new(html::edited(html, edits))) }
    }

    /// The memory that the page takes, in bytes.
    pub(crate) fn bytes(&self) -> usize {
        let changed = self.changed.iter().map(|it| it.plain.bytes.len() + it.gzip.bytes.len());
        self.needs.bytes() + changed.sum::<usize>()
    }
}

impl Changed {
    fn new(html: Vec<u8>) -> Self {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
        let gzip = encoder.write_all(&html).and_then(|()| encoder.finish());
        let asset = |bytes: Vec<u8>| Asset::from(Bytes::from(bytes.into_boxed_slice()));
        Self { plain: asset(html), gzip: asset(gzip.expect("writing to a vector can't fail")) }
    }
}

impl Settings {
    /// The path of the site's root as browsers see it. A proxy may have removed a part of it.
    fn home(&self) -> &str {
        self.public_url.as_ref().map_or(self.path.as_str(), |url| url.split().1)
    }

    /// The change to an element that is marked for a setting.
    fn edit(&self, tag: &Tag<'_>, role: Role) -> Option<Edit> {
        if is_signalling(tag) {
            tag.set("content", self.signalling.as_ref()?.as_str())
        } else if self.has_counter && is_counter_script(tag) {
            tag.set("type", "module")
        } else if matches!(role, Role::Home | Role::NestedRoute) && is_preview(tag) {
            // Link previews accept only absolute URLs of pictures (<https://ogp.me>).
            tag.set("content", &format!("{}{PREVIEW}", self.public_url.as_ref()?))
        } else if role == Role::NotFound && tag.begins(LINK_TO_GAME) {
            let public = self.public_url.as_ref().map(PublicUrl::to_string);
            tag.set("href", public.as_deref().unwrap_or(self.path.as_str()))
        } else {
            None
        }
    }
}

impl<'a> Links<'a> {
    fn note(&mut self, tag: Tag<'a>) {
        if self.top.is_none() && !tag.is("html") {
            self.top = Some(if tag.is("head") { tag.range().end } else { tag.range().start });
        }
        let file = if tag.is("link") { tag.attribute("href") } else { tag.attribute("src") };
        self.has_relative |= file.is_some_and(|file| !file.is_empty() && is_relative(file))
            || ["'./", "\"./"].iter().any(|start| tag.script.contains(start));
        if self.base.is_none() && tag.is("base") && tag.attribute("href").is_some() {
            self.base = Some(tag);
        }
    }

    /// The edit that makes relative links resolve against `home`, wherever the page is opened. `None` if the page needs
    /// no edit.
    fn base_at(&self, home: &str) -> Option<Edit> {
        let Some(base) = &self.base else {
            if !self.has_relative {
                return None;
            }
            let top = self.top?;
            return Some(Edit::insert(top, &format!(r#"<base href="{home}">"#)));
        };
        let own = base.attribute("href").filter(|href| is_relative(href))?;
        let own = own.trim_start_matches("./").replace('&', "&amp;").replace('"', "&quot;");
        base.set("href", &format!("{home}{own}"))
    }
}

/// Whether a URL is relative to the folder of its page.
fn is_relative(url: &str) -> bool {
    let first = url.split(['/', '?']).next().unwrap_or_default();
    !url.starts_with(['/', '#']) && !first.contains(':')
}

fn is_signalling(tag: &Tag<'_>) -> bool {
    tag.is("meta") && tag.attribute("name") == Some(SIGNALLING)
}

fn is_preview(tag: &Tag<'_>) -> bool {
    let property = tag.attribute("property").or_else(|| tag.attribute("name"));
    tag.is("meta")
        && matches!(property, Some("og:image" | "twitter:image"))
        && tag.attribute("content") == Some(PREVIEW)
}

/// Whether this is the game's script for the world counter. Its type keeps browsers from running it.
fn is_counter_script(tag: &Tag<'_>) -> bool {
    let file = tag.attribute("src").and_then(|src| src.rsplit('/').next());
    tag.is("script")
        && (tag.attribute("id"), tag.attribute("type")) == (Some("counter"), Some("text/plain"))
        && file.is_some_and(|file| file.starts_with("counter") && file.contains(".js"))
}

/// Whether a script element holds JSON, which needs no permission.
fn is_data(tag: &Tag<'_>) -> bool {
    tag.attribute("type").is_some_and(|kind| kind.ends_with("json"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const GAME: &str = include_str!("../../../../index.html");

    fn served(html: &str, settings: &Settings, role: Role) -> String {
        let changed = Page::new(html.as_bytes(), settings, role).changed;
        changed.map_or(html.to_owned(), |it| String::from_utf8(it.plain.bytes.into()).unwrap())
    }

    fn all_settings() -> Settings {
        Settings {
            path: BasePath::default(),
            public_url: "https://seesaw.example/games".parse().ok(),
            signalling: "wss://peers.example/peerjs?key=x".parse().ok(),
            has_counter: true,
            is_relay_only: true,
        }
    }

    #[test]
    fn the_game_gets_each_setting_once() {
        let meta = r#"<meta name="seesaw-signalling" content=""#;
        let expected = GAME
            .replacen("<head>", &format!("<head><script>{ADD_SLASH}</script>"), 1)
            .replace(r#""preview.png""#, r#""https://seesaw.example/games/preview.png""#)
            .replace(r#"type="text/plain" id="counter""#, r#"type="module" id="counter""#)
            .replace(
                &format!("{meta}peerjs?key=peerjs"),
                &format!("{SERVED}{RELAY_ONLY}{meta}wss://peers.example/peerjs?key=x"),
            );
        assert_eq!(served(GAME, &all_settings(), Role::Home), expected);
        assert!(expected.find("charset") < Some(1_000), "browsers look no further for it");
    }

    #[test]
    fn without_settings_the_game_gets_only_the_servers_mark() {
        let meta = r#"<meta name="seesaw-signalling""#;
        let expected = GAME.replace(meta, &format!("{SERVED}{meta}"));
        assert_eq!(served(GAME, &Settings::default(), Role::Home), expected);
    }

    #[test]
    fn the_counters_script_is_found_as_trunk_writes_it() {
        let built =
            r#"<script id="counter" src="./counter-1a.js" type="text&#x2F;plain"></script>"#;
        let settings = Settings { has_counter: true, ..Settings::default() };
        let expected = r#"<script id="counter" src="./counter-1a.js" type="module"></script>"#;
        assert_eq!(served(built, &settings, Role::Home), expected);
    }

    #[test]
    fn what_only_resembles_a_mark_stays() {
        let html = r#"<head><input id="counter" type="number"><div data-id="counter" type="a">
            <script id="counter" type="application/json">{}</script>
            <script id="counter" type="text/plain" src="/template.txt"></script>
            <p data-content="preview.png"><meta name="file" content="preview.png"><a href="./">Up</a>
            <!-- <meta name="seesaw-signalling" content="a?key=b"> -->
            <textarea><meta name="seesaw-signalling" content="a?key=b"></textarea>"#;
        for role in [Role::Home, Role::NestedRoute, Role::NotFound, Role::Other] {
            assert_eq!(served(html, &all_settings(), role), html, "{role:?}");
        }
    }

    #[test]
    fn a_nested_route_gets_a_base_only_if_its_links_need_one() {
        for (html, expected) in [
            (
                "<html><head><link href=a.css>",
                r#"<html><head><base href="/games/"><link href=a.css>"#,
            ),
            (
                "<script>import './a'</script>",
                r#"<base href="/games/"><script>import './a'</script>"#,
            ),
            (r#"<base href="./"><img src=a>"#, r#"<base href="/games/"><img src=a>"#),
            (r#"<base href="/b/"><img src=a>"#, r#"<base href="/b/"><img src=a>"#),
            ("<link href=data:,><img src=/a>", "<link href=data:,><img src=/a>"),
        ] {
            assert_eq!(served(html, &all_settings(), Role::NestedRoute), expected);
        }
    }
}
