//! The example `two_replicas` of version 0.1.0. It stands for programs that were written against that version,
//! so it is never edited.

use delta_crdt::{Error, GCounter, Lattice};

fn main() -> Result<(), Error> {
    let (mut ana, mut ben) = (GCounter::new(), GCounter::new());

    let delta = ana.increment_delta("ana", 3)?;
    ben.increment("ben", 2)?;
    println!("apart:    ana has {}, ben has {}", ana.value(), ben.value());

    ben.merge(&delta);
    ana.merge(&ben);
    println!("together: ana has {}, ben has {}", ana.value(), ben.value());
    assert_eq!((ana.value(), ben.value()), (5, 5));
    Ok(())
}

#[test]
fn two_replicas_converge() -> Result<(), Error> {
    main()
}
