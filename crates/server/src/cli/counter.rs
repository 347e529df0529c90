//! The options of the world counter.

use std::path::PathBuf;

use clap::Args;
use clap::builder::{OsStringValueParser, TypedValueParser};
use counter::limits::{ALL_COUNTERS, USUAL_COUNTERS};
use counter::{CounterName, NamePattern, OnDemand};

use super::limit;
use crate::counter::{ADDRESS_COUNTERS, CounterConfig};

/// The counter in which the game counts.
const WORLD: &str = "world";

/// The world counter.
#[derive(Args, Clone, Debug)]
#[command(next_help_heading = "World counter")]
pub(super) struct CounterOptions {
    /// Count for the world, and keep the counts in this file, which is created if there is none
    /// [default: there is no counter, and none with an empty name]
    #[arg(long, value_name = "FILE", env = "SEESAW_STORE",
          value_parser = OsStringValueParser::new().map(PathBuf::from))]
    store: Option<PathBuf>,

    /// The names of the counters, and patterns for those that are made on demand, such as
    /// `world,page-*`; the game counts in `world`
    #[arg(long, value_name = "NAME", value_delimiter = ',', default_value = WORLD,
          value_parser = allowed, env = "SEESAW_COUNTERS")]
    counters: Vec<Allowed>,

    /// The number of counters from which on no other is made on demand; a million at most
    #[arg(long, value_name = "COUNTERS", default_value_t = USUAL_COUNTERS,
          value_parser = most_counters, env = "SEESAW_MAX_COUNTERS")]
    max_counters: usize,

    /// How many counters one address may make in an hour
    #[arg(long, value_name = "COUNTERS", default_value_t = ADDRESS_COUNTERS, value_parser = limit,
          env = "SEESAW_ADDRESS_COUNTERS")]
    pub(super) address_counters: usize,
}

/// An item of `--counters`.
#[derive(Clone, Debug)]
enum Allowed {
    Name(CounterName),
    Pattern(NamePattern),
}

impl CounterOptions {
    pub(super) fn config(&self) -> Option<CounterConfig> {
        let store = self.store.clone().filter(|store| !store.as_os_str().is_empty())?;
        let (mut names, patterns) = self.split();
        // The game counts wherever its counter is allowed.
        let world: CounterName = WORLD.parse().expect("a valid name");
        if !names.contains(&world) && patterns.iter().any(|pattern| pattern.matches(&world)) {
            names.push(world);
        }
        Some(CounterConfig { store, names })
    }

    pub(super) fn on_demand(&self) -> OnDemand {
        OnDemand { patterns: self.split().1, most: self.max_counters }
    }

    /// What the operator may not expect of these options.
    pub(super) fn warning(&self) -> Option<&'static str> {
        let is_usual =
            matches!(&self.counters[..], [Allowed::Name(name)] if name.as_str() == WORLD);
        (!is_usual && self.config().is_none())
            .then_some("`--counters` has no effect without `--store`")
    }

    fn split(&self) -> (Vec<CounterName>, Vec<NamePattern>) {
        let (mut names, mut patterns) = (Vec::new(), Vec::new());
        for allowed in self.counters.iter().cloned() {
            match allowed {
                Allowed::Name(name) => names.push(name),
                Allowed::Pattern(pattern) => patterns.push(pattern),
            }
        }
        (names, patterns)
    }
}

fn allowed(text: &str) -> Result<Allowed, String> {
    if text.contains('*') {
        text.parse().map(Allowed::Pattern).map_err(|error| error.to_string())
    } else {
        text.parse().map(Allowed::Name).map_err(|error| error.to_string())
    }
}

fn most_counters(text: &str) -> Result<usize, String> {
    match limit(text)? {
        most if most > ALL_COUNTERS => Err(format!("a node keeps {ALL_COUNTERS} counters at most")),
        most => Ok(most),
    }
}
