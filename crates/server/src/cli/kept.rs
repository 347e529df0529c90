//! The options of kept rooms.

use std::path::PathBuf;
use std::time::Duration;

use bytesize::ByteSize;
use clap::builder::{OsStringValueParser, TypedValueParser};
use clap::{Args, value_parser};
use seesaw_protocol::kept::ROOM_BYTES;

use super::limit;
use crate::kept::{KeptRooms, Limits, Shape};

/// Kept rooms.
#[derive(Args, Clone, Debug)]
#[command(next_help_heading = "Kept rooms")]
pub(super) struct KeptOptions {
    /// Keep the encrypted rooms of pages that ask for it, in this file, which is created if there is none; with
    /// `--nats` the rooms are in JetStream, and those of an existing file move there [default: no room is kept, and
    /// none with an empty name]
    #[arg(long, value_name = "FILE", env = "SEESAW_KEEP_ROOMS",
          value_parser = OsStringValueParser::new().map(PathBuf::from))]
    keep_rooms: Option<PathBuf>,

    /// Delete a room when no page has opened it for this many days; only the time during which a server runs counts
    /// [default: only a full store deletes rooms, the oldest first, and none that was opened in the last 180 days]
    #[arg(long, value_name = "DAYS", value_parser = days, env = "SEESAW_KEEP_DAYS")]
    keep_days: Option<u32>,

    /// The size of one kept room; the default is also the most
    #[arg(long, value_name = "SIZE", default_value = "12MiB", value_parser = room_size,
          env = "SEESAW_MAX_ROOM_SIZE")]
    max_room_size: u64,

    /// How many kept rooms one address may create in an hour
    #[arg(long, value_name = "ROOMS", default_value_t = 300, value_parser = limit,
          env = "SEESAW_ADDRESS_ROOMS")]
    address_rooms: usize,

    /// By how much one address may make the kept rooms grow in a day; what the address deletes is taken off
    #[arg(long, value_name = "SIZE", default_value = "256MiB", value_parser = size,
          env = "SEESAW_ADDRESS_GROWTH")]
    address_growth: u64,

    #[command(flatten)]
    size: SizeOptions,
}

/// The options that determine the size and the replication of a new JetStream stream.
#[derive(Args, Clone, Debug)]
pub(super) struct SizeOptions {
    /// The size of all kept rooms together, such as `500MB` or `20GiB`
    #[arg(long, value_name = "SIZE", default_value = "1GiB", value_parser = size,
          env = "SEESAW_MAX_KEPT_SIZE")]
    max_kept_size: u64,

    /// How many NATS servers hold the kept rooms [default: 3 if NATS is a cluster, and otherwise 1]
    #[arg(long, value_name = "SERVERS", value_parser = value_parser!(u8).range(1..=5),
          env = "SEESAW_KEEP_REPLICAS")]
    keep_replicas: Option<u8>,
}

impl SizeOptions {
    pub(super) fn shape(&self) -> Shape {
        Shape { replicas: self.keep_replicas.map(usize::from), bytes: self.max_kept_size }
    }
}

impl KeptOptions {
    pub(super) fn config(&self) -> Option<KeptRooms> {
        let file = self.keep_rooms.clone().filter(|file| !file.as_os_str().is_empty())?;
        let limits = Limits {
            room_bytes: self.max_room_size,
            store_bytes: self.size.max_kept_size,
            address_rooms: self.address_rooms,
            address_bytes: self.address_growth,
            lifetime: self.keep_days.map(|days| Duration::from_hours(24) * days),
        };
        Some(KeptRooms { file, replicas: self.size.shape().replicas, limits })
    }
}

/// Parses a number of days, which may be followed by its unit.
fn days(text: &str) -> Result<u32, &'static str> {
    let text = text.to_ascii_lowercase();
    let number = ["days", "day", "d"].iter().find_map(|unit| text.strip_suffix(unit));
    match number.unwrap_or(&text).trim_end().parse() {
        Ok(0) => Err("0 would keep no room; for no limit give a large number"),
        Ok(days) => Ok(days),
        Err(_) => Err("it is no whole number of days, or it is too large"),
    }
}

/// Parses a size. A small number without a unit was most likely meant in a larger unit.
fn size(text: &str) -> Result<u64, &'static str> {
    match text.parse() {
        Ok(ByteSize(0)) => Err("0 would refuse everybody; for no limit give a large size"),
        Ok(ByteSize(..1_000)) => Err("it is less than 1kB (a number without a unit is in bytes)"),
        Ok(ByteSize(bytes)) => Ok(bytes),
        Err(_) => Err("it is no size, such as 500MB or 20GiB"),
    }
}

fn room_size(text: &str) -> Result<u64, String> {
    match size(text)? {
        bytes if bytes > ROOM_BYTES as u64 => {
            Err(format!("a room has {}MiB at most", ROOM_BYTES >> 20))
        }
        bytes => Ok(bytes),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn by_default_a_school_writes_freely_and_no_address_fills_the_store_in_a_day() {
        let command = KeptOptions::augment_args(clap::Command::new("")).mut_args(|it| it.env(None));
        let matches = command.get_matches_from(["", "--keep-rooms=rooms"]);
        let options: KeptOptions = clap::FromArgMatches::from_arg_matches(&matches).unwrap();
        let Limits { address_bytes, store_bytes, .. } = options.config().unwrap().limits;
        let pupils = 2_000;
        let bytes_of_each = 100_000;
        assert!((pupils * bytes_of_each..=store_bytes / 4).contains(&address_bytes));
    }

    #[test]
    fn sizes_and_days_have_their_ordinary_spellings() {
        for text in ["2000000", "2MB", "2 mb", "2M", "0.002GB", "2000kB"] {
            assert_eq!(size(text), Ok(2_000_000), "{text}");
        }
        assert_eq!(room_size("12MiB"), Ok(ROOM_BYTES as u64));
        assert!(["", "0", "500", "-1GB", "big", "13MiB"].iter().all(|it| room_size(it).is_err()));
        assert_eq!(["30", "30d", "30 Days"].map(days), [Ok(30); 3]);
        assert!(["0", "1y", "1.5", ""].iter().all(|text| days(text).is_err()));
    }
}
