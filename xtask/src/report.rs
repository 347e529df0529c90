//! Prints measured tables and stores them in `target/bench/report.json`, with the machine and the versions that they
//! were measured on. `--record` writes them into a document too.

use std::{
    process::{Command, Stdio},
    thread,
};

use anstream::println;
use anyhow::{Context, Result, ensure};
use fs_err as fs;
use serde_json::{Map, Value, json};
use xtask_play::{
    process::{capture, command},
    rust,
    workspace::Workspace,
};

use crate::{browser, table::Table};

/// Runs a program that measures. Prints and returns its tables.
///
/// # Errors
/// The program fails. What it has measured is printed nevertheless.
pub(crate) fn measure(mut program: Command) -> Result<Vec<Table>> {
    let output = program.stdin(Stdio::null()).stderr(Stdio::inherit()).output();
    let output = output.with_context(|| format!("can't start {program:?}"))?;
    let lines = String::from_utf8_lossy(&output.stdout);
    let table = |line| serde_json::from_str(line).with_context(|| format!("no table: {line}"));
    let tables: Vec<Table> = lines.lines().map(table).collect::<Result<_>>()?;
    print(&tables);
    ensure!(output.status.success(), "the measurement fails ({})", output.status);
    Ok(tables)
}

/// Prints tables in Markdown.
pub(crate) fn print(tables: &[Table]) {
    println!("\n{}", markdown(tables));
}

/// Saves the tables of a section, and writes them into `page` if there is one.
///
/// # Errors
/// A file can't be written, or the page lacks the section.
pub(crate) fn save(
    workspace: &Workspace,
    section: &str,
    tables: &[Table],
    page: Option<&str>,
) -> Result<()> {
    let conditions = conditions();
    let folder = workspace.target().join("bench");
    fs::create_dir_all(&folder)?;
    let file = folder.join("report.json");
    let report = fs::read_to_string(&file).unwrap_or_default();
    let mut report: Map<String, Value> = serde_json::from_str(&report).unwrap_or_default();
    report.insert(section.to_owned(), json!({ "conditions": conditions, "tables": tables }));
    fs::write(&file, format!("{:#}\n", Value::from(report)))?;
    println!("Saved in {}.", file.display());
    if let Some(page) = page {
        let file = workspace.root().join(page);
        let text = format!("{}\n{conditions}", markdown(tables));
        let updated = replace(&fs::read_to_string(&file)?, section, &text)
            .with_context(|| format!("{} has no section {section}", file.display()))?;
        fs::write(&file, updated)?;
    }
    Ok(())
}

fn markdown(tables: &[Table]) -> String {
    tables.iter().map(Table::markdown).collect::<Vec<_>>().join("\n")
}

/// The file with `text` between the two comments that name a section.
fn replace(file: &str, section: &str, text: &str) -> Option<String> {
    let begin = format!("<!-- {section} -->\n");
    let end = format!("<!-- /{section} -->");
    let (before, rest) = file.split_once(&begin)?;
    let (_, after) = rest.split_once(&end)?;
    Some(format!("{before}{begin}\n{text}\n\n{end}{after}"))
}

/// The machine, and the versions of what was measured.
fn conditions() -> String {
    let said = |program: Command| {
        capture(program).map_or_else(|_| "unknown".to_owned(), |said| said.trim().to_owned())
    };
    let processor = fs::read_to_string("/proc/cpuinfo").unwrap_or_default();
    let model =
        processor.lines().find_map(|line| line.strip_prefix("model name")?.split_once(": "));
    format!(
        "Measured on {} with {} processor(s), {}, Rust {}, {} and Node.js {}.",
        model.map_or("an unknown processor", |(_, name)| name),
        thread::available_parallelism().map_or(1, usize::from),
        said(command("uname", "-sr")),
        rust::version().unwrap_or_else(|_| "unknown".to_owned()),
        browser::version().unwrap_or_else(|| "no Chromium".to_owned()),
        said(command("node", "--version")),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_named_section_is_replaced() {
        let file = "x\n<!-- a -->\nold\n<!-- /a -->\ny\n<!-- b -->\nkept\n<!-- /b -->\n";
        let expected = "x\n<!-- a -->\n\nnew\n\n<!-- /a -->\ny\n<!-- b -->\nkept\n<!-- /b -->\n";
        assert_eq!(replace(file, "a", "new").as_deref(), Some(expected));
        assert_eq!(replace(file, "c", "new"), None);
    }
}
