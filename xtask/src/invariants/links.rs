//! Every link in a document leads to a file, a folder or a heading of the repository. Every document and
//! decision record that any file mentions by name or number exists. Links to other sites are not followed.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

use anyhow::Result;
use fs_err as fs;
use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};
use xtask_play::workspace::Workspace;

/// The files and folders that tools make. A fresh clone lacks them, so no link may lead there.
const GENERATED: [&str; 7] = [
    ".git",
    "target",
    "dist",
    "node_modules",
    "__fuzz__",
    "testing/e2e/artifacts",
    "deploy/seesaw-server",
];

/// The beginning of the path of every decision record.
const RECORDS: &str = "docs/adr/";

/// The text of each file, by its path from the root with `/` between the parts. A binary file has no text.
struct Repository(BTreeMap<String, String>);

/// Searches all files.
pub(super) fn check(workspace: &Workspace) -> Result<Vec<String>> {
    let mut repository = Repository::read(workspace.root())?;
    // The tests below mention documents that do not exist.
    repository.0.entry(file!().replace('\\', "/")).and_modify(String::clear);
    Ok(repository.violations())
}

impl Repository {
    fn read(root: &Path) -> Result<Self> {
        let mut files = BTreeMap::new();
        let mut folders = vec![String::new()];
        while let Some(folder) = folders.pop() {
            for entry in fs::read_dir(root.join(&folder))? {
                let entry = entry?;
                let name = entry.file_name().to_string_lossy().into_owned();
                let path = format!("{folder}{name}");
                if GENERATED.contains(&&*name) || GENERATED.contains(&&*path) {
                    continue;
                }
                let kind = entry.file_type()?;
                if kind.is_dir() {
                    folders.push(path + "/");
                } else if kind.is_file() {
                    let text = String::from_utf8(fs::read(entry.path())?);
                    files.insert(path, text.unwrap_or_default());
                }
            }
        }
        Ok(Self(files))
    }

    fn violations(&self) -> Vec<String> {
        let mut violations = Vec::new();
        for (file, text) in &self.0 {
            let links = if is_document(file) { links(text) } else { Vec::new() };
            for (line, link) in links.iter().filter(|(_, link)| !self.has_target(file, link)) {
                violations.push(format!("{file}:{line} links to {link}, which does not exist"));
            }
            for (text, line) in text.lines().zip(1..) {
                let documents = documents(text).filter(|name| !self.has_document(name));
                let records = records(text).filter(|name| !self.has_record(name));
                violations.extend(
                    documents
                        .chain(records)
                        .map(|name| format!("{file}:{line} mentions {name}, which does not exist")),
                );
            }
        }
        violations
    }

    /// Whether a link in the document `from` leads somewhere.
    fn has_target(&self, from: &str, link: &str) -> bool {
        if link.contains("://") || link.starts_with("mailto:") {
            return true;
        }
        let (path, anchor) = link.split_once('#').unwrap_or((link, ""));
        let Some(path) = resolve(from, path) else { return false };
        match self.0.get(&path) {
            Some(text) if is_document(&path) && !anchor.is_empty() => {
                anchors(text).contains(anchor)
            }
            Some(_) => true,
            None => self.0.keys().any(|file| Path::new(file).starts_with(&path)),
        }
    }

    /// Whether the path of a file ends in `name`. Prose often omits the folder.
    fn has_document(&self, name: &str) -> bool {
        self.0.keys().any(|file| Path::new(file).ends_with(name))
    }

    /// Whether there is a record with a name such as `ADR 0001`.
    fn has_record(&self, name: &str) -> bool {
        let beginning = name.replace("ADR ", RECORDS);
        self.0.keys().any(|file| file.starts_with(&beginning))
    }
}

fn is_document(path: &str) -> bool {
    Path::new(path).extension().is_some_and(|extension| extension == "md")
}

/// Resolves `path`, a link in the file `from`, to a path from the root. `None` if it leaves the repository.
fn resolve(from: &str, path: &str) -> Option<String> {
    if path.is_empty() {
        return Some(from.to_owned());
    }
    let mut parts = if path.starts_with('/') { Vec::new() } else { from.split('/').collect() };
    parts.pop();
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." => _ = parts.pop()?,
            name => parts.push(name),
        }
    }
    Some(parts.join("/"))
}

/// The line and the destination of each link and picture.
fn links(document: &str) -> Vec<(usize, String)> {
    let events = Parser::new_ext(document, Options::ENABLE_TABLES).into_offset_iter();
    events
        .filter_map(|(event, place)| match event {
            Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => {
                Some((document[..place.start].split('\n').count(), dest_url.into_string()))
            }
            _ => None,
        })
        .collect()
}

/// The anchors that GitHub gives the headings. It numbers those of repeated headings from 1.
fn anchors(document: &str) -> BTreeSet<String> {
    let mut anchors = BTreeSet::new();
    let mut heading = String::new();
    for event in Parser::new(document) {
        match event {
            Event::Start(Tag::Heading { .. }) => heading.clear(),
            Event::Text(text) | Event::Code(text) => heading.push_str(&text),
            Event::End(TagEnd::Heading(_)) => {
                let mut plain = heading.to_lowercase().replace(' ', "-");
                plain.retain(|letter| letter.is_alphanumeric() || "-_".contains(letter));
                let mut anchor = plain.clone();
                let mut repetitions = 0;
                while !anchors.insert(anchor) {
                    repetitions += 1;
                    anchor = format!("{plain}-{repetitions}");
                }
            }
            _ => {}
        }
    }
    anchors
}

/// The documents that a line mentions. Ours are named in capitals, or with a path that begins with `docs/`.
fn documents(line: &str) -> impl Iterator<Item = &str> {
    line.split(|letter: char| !letter.is_alphanumeric() && !"/._-:".contains(letter))
        .filter(|word| !word.contains("://"))
        .map(|word| word.trim_end_matches(['.', ':']).trim_start_matches("../"))
        .filter(|word| {
            let name = word.rsplit('/').next().unwrap_or_default();
            is_document(word) && (word.starts_with("docs/") || name.starts_with(char::is_uppercase))
        })
}

/// The decision records that a line mentions, such as `ADR 0001`.
fn records(line: &str) -> impl Iterator<Item = &str> {
    line.match_indices("ADR ")
        .filter_map(|(at, _)| line.get(at..at + "ADR 0001".len()))
        .filter(|name| name.ends_with(|letter: char| letter.is_ascii_digit()))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The violations of a small repository with one more file.
    fn found(path: &str, text: &str) -> Vec<String> {
        let files = [
            ("README.md", "# Seesaw\n## The `--path` option: why?\n## Twice\n## Twice\n"),
            ("docs/GUIDE.md", "```sh\n# comment\n```\n"),
            ("docs/adr/0001-first.md", ""),
            ("src/lib.rs", ""),
            (path, text),
        ];
        Repository(files.map(|(path, text)| (path.to_owned(), text.to_owned())).into()).violations()
    }

    #[test]
    fn links_to_files_folders_headings_and_other_sites_are_accepted() {
        for link in [
            "GUIDE.md",
            "./adr/",
            "/src/lib.rs#L1",
            "#own",
            "../README.md#the---path-option-why",
            "../README.md#twice-1",
            "https://seesaw.example/GONE.md",
        ] {
            assert_eq!(found("docs/a.md", &format!("# Own\n[a]({link})")), [""; 0], "{link}");
        }
    }

    #[test]
    fn a_link_that_leads_nowhere_is_a_violation() {
        for link in [
            "gone.md",
            "guide.md",
            "ad",
            "src/lib.rs",
            "../../src",
            "#seesaw",
            "GUIDE.md#comment",
            "../README.md#twice-2",
        ] {
            let expected = format!("docs/a.md:2 links to {link}, which does not exist");
            assert_eq!(found("docs/a.md", &format!("# Own\n[a]({link})")), [expected]);
        }
    }

    #[test]
    fn pictures_tables_and_references_are_checked_and_code_is_not() {
        let text = "![a](a.png)\n\n| [b](b) |\n| --- |\n\n[c][1] `[d](d)`\n\n[1]: c\n";
        assert_eq!(found("a.md", text).len(), 3);
    }

    #[test]
    fn a_comment_may_mention_only_documents_and_records_that_exist() {
        assert_eq!(found("a.rs", "// GUIDE.md, `docs/GUIDE.md`, *.md (ADR 0001)."), [""; 0]);
        for name in ["GONE.md", "docs/README.md", "docs/adr/0002-gone.md", "ADR 0002"] {
            let expected = format!("a.rs:1 mentions {name}, which does not exist");
            assert_eq!(found("a.rs", &format!("// See {name}.")), [expected]);
        }
    }

    #[test]
    fn generated_files_are_not_read_and_binary_files_have_no_text() {
        let root = tempfile::tempdir().unwrap();
        for path in ["testing/fuzz/target/a.md", "testing/e2e/artifacts/a.md", "docs/a.png"] {
            let file = root.path().join(path);
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::write(file, [0xff]).unwrap();
        }
        let expected = BTreeMap::from([("docs/a.png".to_owned(), String::new())]);
        assert_eq!(Repository::read(root.path()).unwrap().0, expected);
    }
}
