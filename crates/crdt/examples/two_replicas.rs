//! Two replicas count without a connection, exchange what they have, and end with the same value.
//!
//! Run it with `cargo run --package delta-crdt --example two_replicas`.

use delta_crdt::{Error, GCounter, Lattice};

fn main() -> Result<(), Error> {
    let mut ana = GCounter::new();
    let mut ben = GCounter::new();

    let delta = ana.increment_delta("ana", 3)?;
    ben.increment("ben", 2)?;
    println!("apart:    ana has {}, ben has {}", ana.value(), ben.value());

    ben.merge(&delta);
    ana.merge(&ben);
    println!("together: ana has {}, ben has {}", ana.value(), ben.value());
    assert_eq!((ana.value(), ben.value()), (5, 5));
    Ok(())
}
