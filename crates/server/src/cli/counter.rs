//! The options of the world counter.

use std::io;
use std::path::PathBuf;

use clap::Args;
use clap::builder::{BoolishValueParser, OsStringValueParser, TypedValueParser};
use world_counter::limits::{ALL_COUNTERS, USUAL_COUNTERS};
use world_counter::{CounterName, NamePattern, OnDemand};

use super::{ValueError, limit};
use crate::counter::{ADDRESS_COUNTERS, CounterAccess, CounterConfig, Names, Secret};
use crate::system::text_file;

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
          env = "SEESAW_COUNTERS")]
    counters: Vec<Names>,

    /// Names and patterns of counters that only grow, by one, unless a request has the secret, such as
    /// `page-*`; they need not be in `--counters` too
    #[arg(long, value_name = "NAME", value_delimiter = ',', env = "SEESAW_PUBLIC_TALLIES")]
    public_tallies: Vec<Names>,

    /// Let anybody list the counters that are made on demand, and so learn the path of each page that was viewed
    /// [default: only requests with the secret]
    #[arg(long, env = "SEESAW_PUBLIC_LIST", value_parser = BoolishValueParser::new())]
    public_list: bool,

    /// The secret with which the owner lists, sets, retires and imports counters; other users of this machine
    /// can see it here, so prefer the variable or the file
    #[arg(long, value_name = "SECRET", env = "SEESAW_COUNTER_SECRET", hide_env_values = true)]
    counter_secret: Option<Secret>,

    /// A file that contains that secret
    #[arg(long, value_name = "FILE", env = "SEESAW_COUNTER_SECRET_FILE", hide_env_values = true,
          value_parser = secret_file, conflicts_with = "counter_secret")]
    counter_secret_file: Option<Secret>,

    /// The maximum number of counters, not counting retired ones; a million at most
    #[arg(long, value_name = "COUNTERS", default_value_t = USUAL_COUNTERS,
          value_parser = max_counters, env = "SEESAW_MAX_COUNTERS")]
    max_counters: usize,

    /// How many counters one address may make in an hour
    #[arg(long, value_name = "COUNTERS", default_value_t = ADDRESS_COUNTERS, value_parser = limit,
          env = "SEESAW_ADDRESS_COUNTERS")]
    pub(super) address_counters: usize,
}

impl CounterOptions {
    pub(super) fn config(&self) -> Option<CounterConfig> {
        let store = self.store.clone().filter(|store| !store.as_os_str().is_empty())?;
        let (mut names, patterns) = self.split();
        // If a pattern allows `world`, list it by name too, so that the game counts in it.
        let world = world();
        if !names.contains(&world) && patterns.iter().any(|pattern| pattern.matches(&world)) {
            names.push(world);
        }
        Some(CounterConfig { store, names })
    }

    pub(super) fn on_demand(&self) -> OnDemand {
        OnDemand { patterns: self.split().1, max: self.max_counters }
    }

    pub(super) fn access(&self) -> CounterAccess {
        let secret = self.counter_secret.clone().or_else(|| self.counter_secret_file.clone());
        // Without patterns, the list has only the names that the operator has chosen.
        let is_list_public = self.public_list || self.split().1.is_empty();
        CounterAccess { tallies: self.public_tallies.clone(), secret, is_list_public }
    }

    /// A warning if these options have an effect that the operator may not expect.
    pub(super) fn warning(&self) -> Option<&'static str> {
        if self.config().is_some() {
            return self.access().is_tally(&world()).then_some(
                "`--public-tallies` includes `world`, so the game's presses are not counted",
            );
        }
        if !self.public_tallies.is_empty() {
            return Some("`--public-tallies` has no effect without `--store`");
        }
        let is_usual = matches!(&self.counters[..], [Names::One(name)] if name.as_str() == WORLD);
        (!is_usual).then_some("`--counters` has no effect without `--store`")
    }

    fn split(&self) -> (Vec<CounterName>, Vec<NamePattern>) {
        let mut names = Vec::new();
        let mut patterns = Vec::new();
        for allowed in self.counters.iter().chain(&self.public_tallies).cloned() {
            match allowed {
                Names::One(name) => names.push(name),
                Names::Like(pattern) => patterns.push(pattern),
            }
        }
        (names, patterns)
    }
}

fn world() -> CounterName {
    WORLD.parse().expect("a valid name")
}

fn secret_file(file: &str) -> Result<Secret, ValueError> {
    let unreadable = |error| io::Error::other(format!("can't read the file: {error}"));
    Ok(text_file::read(file.as_ref()).map_err(unreadable)?.parse()?)
}

fn max_counters(text: &str) -> Result<usize, String> {
    match limit(text)? {
        count if count > ALL_COUNTERS => {
            Err(format!("a node keeps {ALL_COUNTERS} counters at most"))
        }
        count => Ok(count),
    }
}
