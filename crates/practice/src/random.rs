//! Random numbers from a seed, for bots, simulated users, tests and the simulation.
//!
//! The generator is `SplitMix64` (Steele, Lea and Flood 2014, "Fast splittable pseudorandom number
//! generators"). Its state is eight bytes, every seed is as good as any other, and the numbers are
//! the same on every machine. It is not for secrets.

use core::time::Duration;

/// A sequence of random numbers. Two generators with the same seed give the same sequence.
#[derive(Clone, Debug)]
pub struct Rng(u64);

impl Rng {
    /// The generator with this seed.
    #[must_use]
    pub const fn new(seed: u64) -> Self {
        Self(seed)
    }

    /// An independent generator, seeded from this one. With a fork for each part of a program, the draws of one part do
    /// not affect the numbers that another part gets.
    #[must_use]
    pub fn fork(&mut self) -> Self {
        Self(self.bits())
    }

    /// 64 random bits.
    pub fn bits(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }

    /// A number from 0 to `bound - 1`. `bound` must not be 0. The bias of the multiplication
    /// (Lemire 2019, "Fast random integer generation in an interval") is below 2⁻⁴⁰ for bounds
    /// below 2²⁴.
    pub fn below(&mut self, bound: u64) -> u64 {
        debug_assert!(bound > 0, "no number is below zero");
        high_half(self.bits(), bound)
    }

    /// A number from `low` to `high`, both included. `high` must not be less than `low`.
    pub fn between(&mut self, low: u64, high: u64) -> u64 {
        low + self.below(high - low + 1)
    }

    /// An index into a list of `len` elements, which must not be empty.
    pub fn index(&mut self, len: usize) -> usize {
        usize::try_from(self.below(len as u64)).unwrap_or(usize::MAX)
    }

    /// One of these values.
    ///
    /// # Panics
    /// The slice is empty.
    pub fn pick<T: Copy>(&mut self, from: &[T]) -> T {
        from[self.index(from.len())]
    }

    /// A span from `low` to `high` milliseconds, both included, in steps of a microsecond.
    pub fn millis(&mut self, low: u64, high: u64) -> Duration {
        Duration::from_micros(self.between(low * 1_000, high * 1_000))
    }

    /// True in `percent` of a hundred cases.
    pub fn percent(&mut self, percent: u64) -> bool {
        self.below(100) < percent
    }

    /// True in `parts` of a million cases. Draws no number if `parts` is 0.
    pub fn per_million(&mut self, parts: u64) -> bool {
        parts > 0 && self.below(1_000_000) < parts
    }
}

/// The upper 64 bits of the product of two numbers. The app gets smaller without the multiplication
/// of `u128`, which WebAssembly does not have.
const fn high_half(a: u64, b: u64) -> u64 {
    const LOW: u64 = u32::MAX as u64;
    let a_high = a >> 32;
    let a_low = a & LOW;
    let b_high = b >> 32;
    let b_low = b & LOW;
    let middle = a_high * b_low + ((a_low * b_low) >> 32);
    let carry = a_low * b_high + (middle & LOW);
    a_high * b_high + (middle >> 32) + (carry >> 32)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_upper_half_of_a_product_is_that_of_the_wide_product() {
        let mut rng = Rng::new(1);
        let mut numbers = vec![0, 1, u64::from(u32::MAX), u64::MAX - 1, u64::MAX];
        numbers.extend((0..40).map(|shift| rng.bits() >> shift));
        for &a in &numbers {
            for &b in &numbers {
                let wide = u128::from(a) * u128::from(b);
                assert_eq!(u128::from(high_half(a, b)), wide >> 64, "{a} times {b}");
            }
        }
    }

    #[test]
    fn the_sequence_is_the_published_one() {
        // The first numbers for seed 1234567, as every implementation of SplitMix64 gives them.
        let mut rng = Rng::new(1_234_567);
        let first: [u64; 3] = core::array::from_fn(|_| rng.bits());
        assert_eq!(
            first,
            [6_457_827_717_110_365_317, 3_203_168_211_198_807_973, 9_817_491_932_198_370_423]
        );
    }

    #[test]
    fn numbers_stay_within_their_bounds_and_reach_them() {
        let mut rng = Rng::new(7);
        let mut seen = [0_u32; 3];
        for _ in 0..1_000 {
            seen[rng.index(3)] += 1;
            assert!((5..=6).contains(&rng.between(5, 6)));
            assert!((1_000..=2_000).contains(&rng.millis(1, 2).as_micros()));
            assert!(rng.percent(100));
            assert!(!rng.percent(0));
        }
        assert!(seen.iter().all(|&times| times > 250), "{seen:?}");
    }

    #[test]
    fn a_fork_does_not_shift_the_sequence_that_it_came_from() {
        let mut used = Rng::new(3);
        let mut unused = Rng::new(3);
        let mut fork = used.fork();
        let _ = unused.fork();
        fork.bits();
        assert_eq!(used.bits(), unused.bits());
    }
}
