//! The query of an import.

use super::columns::Choice;
use super::page::Keep;
use crate::counter::change::agree;
use crate::counter::problem::Problem;

/// The parameters, as an error names them.
const KNOWN: &str = "`dry_run`, `name_column`, `count_column` and `keep`";

/// How the owner wants a table to be read.
#[derive(Debug, Default)]
pub(crate) struct Options {
    pub(crate) is_dry_run: bool,
    pub(super) choice: Choice,
    pub(super) keep: Keep,
}

impl Options {
    pub(crate) fn read(query: &str) -> Result<Self, Problem> {
        let mut choice = Choice::default();
        let mut keep = Keep::default();
        let mut is_dry_run = None;
        for (name, value) in form_urlencoded::parse(query.as_bytes()) {
            match (&*name.replace('-', "_"), value.trim()) {
                ("dry_run", value) => agree(&mut is_dry_run, is_on(value)?, "dry_run")?,
                ("name_column" | "count_column" | "keep", "") => {
                    return Err(Problem::Empty(name.into_owned()));
                }
                ("name_column", value) => agree(&mut choice.name, value.into(), "name_column")?,
                ("count_column", value) => agree(&mut choice.count, value.into(), "count_column")?,
                ("keep", list) => keep.add(list),
                _ => return Err(Problem::parameter(&name, KNOWN)),
            }
        }
        Ok(Self { is_dry_run: is_dry_run.unwrap_or_default(), choice, keep })
    }
}

fn is_on(value: &str) -> Result<bool, Problem> {
    match &*value.to_ascii_lowercase() {
        "" | "true" | "1" | "yes" => Ok(true),
        "false" | "0" | "no" => Ok(false),
        _ => Err(Problem::DryRun),
    }
}
