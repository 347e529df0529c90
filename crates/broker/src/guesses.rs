//! Limits how many join codes each source address may guess.
//!
//! Each guess takes a token from the source's bucket (see [`crate::rate_limiter`]). Repeating the same guess is free
//! until the bucket is full again.
//!
//! An attempt to register a code also reveals whether it is in use, so registrations are limited too. They have a
//! separate bucket, so that people who start games do not use up the guesses of others at the same address.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use seesaw_protocol::time::Instant;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::ids::Source;
use crate::limits::{CODE_GUESS_INTERVAL, CODE_GUESSES, GUESSING_SOURCES};

/// A source's message to a join code that nobody holds, or its attempt to register any join code. The nodes of a realm
/// share their guesses, so that a source has one budget across all nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Guess {
    source: Source,
    /// Part of a cryptographic hash, because a source that could make two guesses collide would get one for free.
    digest: u64,
    is_registration: bool,
}

/// The source, and whether the account is for registrations rather than messages.
type AccountKey = (Source, bool);

impl Guess {
    /// A guess at the id `code`. `token` is the client's token for a registration, and empty for a message.
    pub(crate) fn new(source: Source, code: &str, token: &str) -> Self {
        let length = (code.len() as u64).to_be_bytes();
        let hash =
            Sha256::new().chain_update(length).chain_update(code).chain_update(token).finalize();
        let digest = u64::from_be_bytes(*hash.first_chunk().expect("it has 32 bytes"));
        Self { source, digest, is_registration: !token.is_empty() }
    }

    const fn account(self) -> AccountKey {
        (self.source, self.is_registration)
    }
}

/// The accounts of the sources whose buckets are not full.
///
/// Invariant: `order` holds each account once, with its `full_at`.
#[derive(Debug, Default)]
pub(crate) struct Guesses {
    accounts: BTreeMap<AccountKey, Account>,
    order: BTreeSet<(Instant, AccountKey)>,
}

#[derive(Debug)]
struct Account {
    /// When the bucket is full again.
    full_at: Instant,
    /// The digests of the last [`CODE_GUESSES`] guesses.
    paid: VecDeque<u64>,
}

impl Guesses {
    /// Whether the source can pay for another guess of this kind.
    pub(crate) fn can_pay(&self, now: Instant, guess: Guess) -> bool {
        let owed = self
            .accounts
            .get(&guess.account())
            .map(|account| account.full_at.saturating_since(now));
        owed.unwrap_or_default().as_micros().div_ceil(CODE_GUESS_INTERVAL.as_micros())
            < CODE_GUESSES as u128
    }

    /// Whether the source has paid for this guess already.
    pub(crate) fn is_paid(&self, now: Instant, guess: Guess) -> bool {
        let account = self.accounts.get(&guess.account()).filter(|account| account.full_at > now);
        account.is_some_and(|account| account.paid.contains(&guess.digest))
    }

    /// Charges for a guess, or returns `false` if it is already paid. The source can go into debt if several nodes
    /// allow guesses at the same moment.
    pub(crate) fn charge(&mut self, now: Instant, guess: Guess) -> bool {
        if self.is_paid(now, guess) {
            return false;
        }
        let key = guess.account();
        self.forget(now, key);
        let new = || Account { full_at: now, paid: VecDeque::new() };
        let account = self.accounts.entry(key).or_insert_with(new);
        self.order.remove(&(account.full_at, key));
        account.full_at = account.full_at + CODE_GUESS_INTERVAL;
        self.order.insert((account.full_at, key));
        if account.paid.len() == CODE_GUESSES {
            account.paid.pop_front();
        }
        account.paid.push_back(guess.digest);
        true
    }

    /// Drops the accounts whose buckets are full, and makes space for the account `key`.
    fn forget(&mut self, now: Instant, key: AccountKey) {
        while let Some(&(full_at, first)) = self.order.first() {
            let is_crowded =
                self.accounts.len() >= GUESSING_SOURCES && !self.accounts.contains_key(&key);
            if full_at > now && !is_crowded {
                break;
            }
            self.order.pop_first();
            self.accounts.remove(&first);
        }
    }
}

#[cfg(test)]
mod tests {
    use core::net::{IpAddr, Ipv4Addr};

    use super::*;

    const START: Instant = Instant::from_micros(1_000_000);

    fn guess(source: usize, digest: u64) -> Guess {
        let address = Ipv4Addr::from_bits(source.try_into().unwrap());
        Guess { source: IpAddr::from(address).into(), digest, is_registration: false }
    }

    #[test]
    fn many_sources_take_bounded_memory_and_do_not_free_one_that_owes_more() {
        let mut guesses = Guesses::default();
        (0..100).for_each(|digest| assert!(guesses.charge(START, guess(0, digest))));
        (1..GUESSING_SOURCES + 9)
            .for_each(|source| assert!(guesses.charge(START, guess(source, 0))));
        assert_eq!(guesses.accounts.len(), GUESSING_SOURCES);
        assert_eq!(guesses.order.len(), GUESSING_SOURCES);
        assert_eq!(guesses.accounts[&guess(0, 0).account()].paid.len(), CODE_GUESSES);
        assert!(!guesses.can_pay(START, guess(0, 0)));

        guesses.charge(START + CODE_GUESS_INTERVAL, guess(0, 0));
        assert_eq!(guesses.accounts.len(), 1);
        assert_eq!(guesses.order.len(), 1);
    }
}
