//! Measures what a player downloads before the first page works, and before a lobby is shown, and
//! enforces a budget for each. The sizes are those of the compressed files that the server sends.

use std::path::Path;

use anstream::println;
use anyhow::{Result, bail};
use fs_err as fs;
use xtask_play::{
    app::{self, compress::with_extension_added},
    files::{files_below, has_extension},
    workspace::Workspace,
};

/// The most that a player may download before the first page works, in bytes of brotli: the landing page,
/// or the question for a new player's name.
const FIRST_PAGE_BUDGET: u64 = 155_000;

/// The most that a player may download until the lobby is shown, in bytes of brotli.
const LOBBY_BUDGET: u64 = 620_000;

/// The extensions of the files that players download: what the page is made of, the service worker
/// and the manifest. Pictures are not among them: browsers fetch the tab's icon later, the service
/// worker fetches the larger icons after the page was drawn, and the preview is for other sites.
const CODE: [&str; 6] = ["html", "css", "js", "wasm", "webmanifest", "woff2"];

/// The only text file that is not the strings of a language.
const ROBOTS: &str = "robots.txt";

/// The beginnings of the names of code that a lobby does not need. The app installs the service worker only when both of
/// its parts have arrived.
const OPTIONAL: [&str; 5] = ["sw.js", "ed25519", "lab", "counter-", "404"];

/// The name prefixes of the files that the lobby needs but the first page does not.
const LOBBY: [&str; 3] = ["game-", "keys-", "fredoka-"];

/// The moment at which a player downloads a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    /// Before the first page works.
    FirstPage,
    /// After that, and before the lobby.
    Lobby,
    /// Later, or only if it is needed: the service worker, the strings of a language, Ed25519 for browsers that lack
    /// it, the script of the world counter, the lab, and the page for wrong addresses.
    Optional,
}

impl Stage {
    /// The stage of a file; `None` if players do not download it, or only after the page was drawn.
    fn of(file: &Path) -> Option<Self> {
        let name = file.file_name()?.to_str()?;
        let is_code = has_extension(file, &CODE);
        match name {
            _ if is_code && OPTIONAL.iter().any(|start| name.starts_with(start)) => {
                Some(Self::Optional)
            }
            _ if is_code && LOBBY.iter().any(|start| name.starts_with(start)) => Some(Self::Lobby),
            _ if is_code => Some(Self::FirstPage),
            _ if has_extension(file, &["txt"]) && name != ROBOTS => Some(Self::Optional),
            _ => None,
        }
    }
}

/// The sizes of one file in bytes, or of several.
#[derive(Clone, Default)]
struct Sizes {
    name: String,
    raw: u64,
    gzip: u64,
    brotli: u64,
}

impl Sizes {
    fn add(&mut self, other: &Self) {
        self.raw += other.raw;
        self.gzip += other.gzip;
        self.brotli += other.brotli;
    }
}

/// Builds the app and measures it.
///
/// # Errors
/// The app can't be built, or is over its budget.
pub(crate) fn run() -> Result<()> {
    let workspace = Workspace::load()?;
    app::build(&workspace)?;
    println!("{}", check(&workspace.dist())?);
    Ok(())
}

/// Measures the app in `dist` and returns the table of sizes.
///
/// # Errors
/// There is no app, or it is over one of its budgets.
pub(crate) fn check(dist: &Path) -> Result<String> {
    let mut rows = Vec::new();
    let mut total = Sizes::default();
    let mut excesses = Vec::new();
    for (stage, until, budget) in [
        (Stage::FirstPage, "until the first page", FIRST_PAGE_BUDGET),
        (Stage::Lobby, "until the lobby", LOBBY_BUDGET),
        (Stage::Optional, "", u64::MAX),
    ] {
        for file in files_below(dist)?.iter().filter(|file| Stage::of(file) == Some(stage)) {
            let sizes = measure(dist, file)?;
            total.add(&sizes);
            rows.push(sizes);
        }
        if !until.is_empty() {
            rows.push(Sizes { name: format!("= {until}"), ..total.clone() });
            let excess = total.brotli.saturating_sub(budget);
            if excess > 0 {
                excesses.push(format!("{excess} bytes over the budget of {budget} {until}"));
            }
        }
    }
    if !rows.iter().any(|row| has_extension(row.name.as_ref(), &["wasm"])) {
        bail!("there is no app in {}", dist.display());
    }
    let table = table(&rows);
    if !excesses.is_empty() {
        bail!("the app is {}\n{table}", excesses.join(", and "));
    }
    Ok(table)
}

/// The sizes of `file` and of its compressed copies. A file that does not shrink has no copies.
fn measure(dist: &Path, file: &Path) -> Result<Sizes> {
    let raw = fs::metadata(file)?.len();
    let compressed = |extension| {
        fs::metadata(with_extension_added(file, extension)).map_or(raw, |copy| copy.len())
    };
    let name = file.strip_prefix(dist).unwrap_or(file).display().to_string();
    Ok(Sizes { name, raw, gzip: compressed("gz"), brotli: compressed("br") })
}

fn table(rows: &[Sizes]) -> String {
    let width = rows.iter().map(|row| row.name.len()).max().unwrap_or_default();
    let mut lines = vec![format!("{:width$} {:>9} {:>9} {:>9}", "bytes", "raw", "gzip", "brotli")];
    lines.extend(rows.iter().map(|row| {
        format!("{:width$} {:>9} {:>9} {:>9}", row.name, row.raw, row.gzip, row.brotli)
    }));
    lines.push(format!(
        "budgets in brotli: {FIRST_PAGE_BUDGET} until the first page, {LOBBY_BUDGET} until the lobby"
    ));
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_table_sums_what_is_downloaded_until_a_page_is_shown() {
        let dist = tempfile::tempdir().unwrap();
        let files = [
            ("app_bg.wasm", 1_000),
            ("app_bg.wasm.br", 400),
            ("app_bg.wasm.gz", 500),
            ("index.html", 3),
            ("manifest.webmanifest", 2),
            ("game-0123456789abcdef.wasm", 20),
            ("keys-0123456789abcdef.js", 6),
            ("es-0123456789abcdef.txt", 4),
            ("ed25519_bg.wasm", 7),
            ("lab_bg.wasm", 8),
            ("robots.txt", 50),
            ("preview.png", 9_000),
        ];
        for (name, length) in files {
            fs::write(dist.path().join(name), "x".repeat(length)).unwrap();
        }
        let table = check(dist.path()).unwrap();
        let sizes = |name: &str| {
            let row = table.lines().find_map(|line| line.strip_prefix(name)).unwrap();
            row.split_whitespace().map(str::to_owned).collect::<Vec<_>>()
        };
        assert_eq!(sizes("= until the first page"), ["1005", "505", "405"], "{table}");
        assert_eq!(sizes("= until the lobby"), ["1031", "531", "431"], "{table}");
        assert_eq!(sizes("es-0123456789abcdef.txt"), ["4", "4", "4"], "{table}");
        assert_eq!(sizes("ed25519_bg.wasm"), ["7", "7", "7"], "{table}");
        assert!(!table.contains("preview"), "{table}");
        assert!(!table.contains("robots"), "{table}");
    }

    /// The error for an app of which one part has this size.
    fn error(part: &str, bytes: u64) -> String {
        let dist = tempfile::tempdir().unwrap();
        fs::write(dist.path().join("app_bg.wasm"), "").unwrap();
        let bytes = usize::try_from(bytes).unwrap();
        fs::write(dist.path().join(part), vec![0; bytes]).unwrap();
        check(dist.path()).unwrap_err().to_string()
    }

    #[test]
    fn each_budget_is_enforced() {
        let first = error("app_bg.wasm", FIRST_PAGE_BUDGET + 1);
        let expected = format!("is 1 bytes over the budget of {FIRST_PAGE_BUDGET} until the first");
        assert!(first.contains(&expected), "{first}");
        let second = error("game-1.wasm", LOBBY_BUDGET + 2);
        let expected = format!("is 2 bytes over the budget of {LOBBY_BUDGET} until the lobby");
        assert!(second.contains(&expected), "{second}");
    }

    #[test]
    fn an_empty_folder_is_an_error() {
        let dist = tempfile::tempdir().unwrap();
        fs::write(dist.path().join("index.html"), "<p>").unwrap();
        assert!(check(dist.path()).is_err());
    }
}
