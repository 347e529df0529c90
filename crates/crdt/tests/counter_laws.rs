//! The four properties of a state-based counter that the literature and its implementations test
//! under these names. `laws.rs` tests the same and more for every type; a reader who knows the
//! names finds them here.

use delta_crdt::{GCounter, Lattice, PnCounter};
use proptest::collection::vec;
use proptest::prelude::{Strategy, any, prop_assert, prop_assert_eq, proptest};

/// Counters of a few replicas, so that two of them often have entries in common.
fn gcounter() -> impl Strategy<Value = GCounter<u8>> {
    vec((0..4_u8, any::<u64>()), 0..6).prop_map(GCounter::from_iter)
}

fn pncounter() -> impl Strategy<Value = PnCounter<u8>> {
    vec((0..4_u8, any::<u64>(), any::<u64>()), 0..6).prop_map(PnCounter::from_iter)
}

fn join<L: Lattice + Clone>(a: &L, b: &L) -> L {
    let mut joined = a.clone();
    joined.merge(b);
    joined
}

proptest! {
    /// Each replica counts on its own. After one exchange both have the same state, and its value
    /// is the sum of all increments.
    #[test]
    fn concurrent_increments_converge(
        by_a in vec(any::<u32>(), 0..8),
        by_b in vec(any::<u32>(), 0..8),
    ) {
        let mut a = GCounter::new();
        let mut b = GCounter::new();
        for by in &by_a {
            a.increment('a', u64::from(*by))?;
        }
        for by in &by_b {
            b.increment('b', u64::from(*by))?;
        }

        let from_a = a.clone();
        let from_b = b.clone();
        a.merge(&from_b);
        b.merge(&from_a);

        prop_assert_eq!(&a, &b);
        prop_assert_eq!(a.value(), by_a.iter().chain(&by_b).copied().map(u128::from).sum::<u128>());
    }

    #[test]
    fn merge_is_idempotent(a in gcounter(), b in pncounter()) {
        prop_assert_eq!(join(&a, &a), a);
        prop_assert_eq!(join(&b, &b), b);
    }

    #[test]
    fn merge_is_commutative(
        a in gcounter(),
        b in gcounter(),
        c in pncounter(),
        d in pncounter(),
    ) {
        prop_assert_eq!(join(&a, &b), join(&b, &a));
        prop_assert_eq!(join(&c, &d), join(&d, &c));
    }

    /// The value of a grow-only counter never decreases. The value of a PN-counter may, when the
    /// replica receives decrements; there, each of the two sums never decreases.
    #[test]
    fn value_never_decreases_after_merge(
        a in gcounter(),
        b in gcounter(),
        c in pncounter(),
        d in pncounter(),
    ) {
        prop_assert!(join(&a, &b).value() >= a.value().max(b.value()));
        let joined = join(&c, &d);
        prop_assert!(joined.positive() >= c.positive().max(d.positive()));
        prop_assert!(joined.negative() >= c.negative().max(d.negative()));
    }
}
