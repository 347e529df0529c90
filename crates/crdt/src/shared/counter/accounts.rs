//! The running totals of a counter's writers, and the bytes of a list of them.
//!
//! ```text
//! accounts = (writer first version zigzag(total))*
//! ```
//!
//! All numbers are varints.

use alloc::vec::Vec;

use crate::document::{
    chunks::{Chunks, Cursor},
    nodes::{Form, Node},
    varint::{put, take, unzigzag, zigzag},
};

/// In the order of their writers, and then of their first shares.
#[derive(Clone, Default)]
pub(super) struct Accounts(Chunks<Account>);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Account {
    writer: u64,
    /// The number in the dot of the account's first share, or 0 for the writer's legacy shares.
    pub(super) first: u32,
    /// The number in the origin of the share with this total.
    pub(super) version: u32,
    pub(super) total: i64,
}

/// How the bytes of a list give each writer.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Writers {
    Whole,
    /// As the step from the writer before, which is short between the page loads of one member.
    Steps,
}

impl Account {
    /// A legacy share has only a total.
    pub(super) fn of_share(node: &Node) -> Option<Self> {
        let mut bytes = &*node.value;
        let total = unzigzag(take(&mut bytes)?);
        let first = match node.form {
            Form::Legacy => 0,
            Form::Share => take(&mut bytes)?.try_into().ok()?,
            _ => return None,
        };
        let account =
            Self { writer: node.origin.writer, first, version: node.origin.number, total };
        bytes.is_empty().then_some(account)
    }

    /// The account before its first share.
    pub(super) fn unused(self) -> Self {
        Self { version: 0, total: 0, ..self }
    }

    fn id(&self) -> (u64, u32) {
        (self.writer, self.first)
    }
}

impl Accounts {
    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = Account> {
        self.0.iter().copied()
    }

    /// The account with the same id.
    pub(super) fn get(&self, account: Account) -> Option<Account> {
        self.0.get(self.seek(account)).copied().filter(|other| other.id() == account.id())
    }

    pub(super) fn set(&mut self, account: Account) {
        *self.entry(account) = account;
    }

    pub(super) fn keep_latest(&mut self, account: Account) {
        let known = self.entry(account);
        if known.version < account.version {
            *known = account;
        }
    }

    /// A writer can have a legacy share in each insertion of a key, and they all count.
    pub(super) fn add_up(&mut self, account: Account) {
        let known = self.entry(Account { total: 0, ..account });
        known.total = known.total.saturating_add(account.total);
        known.version = known.version.max(account.version);
    }

    pub(super) fn encode(&self, writers: Writers, bytes: &mut Vec<u8>) {
        let mut base = 0;
        for account in self.iter() {
            put(bytes, account.writer - base);
            put(bytes, account.first.into());
            put(bytes, account.version.into());
            put(bytes, zigzag(account.total));
            if writers == Writers::Steps {
                base = account.writer;
            }
        }
    }

    pub(super) fn decode(writers: Writers, mut bytes: &[u8]) -> Option<Self> {
        let mut accounts = Self::default();
        let mut base = 0;
        while !bytes.is_empty() {
            let writer = take(&mut bytes)?.checked_add(base)?;
            let first = take(&mut bytes)?.try_into().ok()?;
            let version = take(&mut bytes)?.try_into().ok()?;
            let total = unzigzag(take(&mut bytes)?);
            accounts.keep_latest(Account { writer, first, version, total });
            if writers == Writers::Steps {
                base = writer;
            }
        }
        Some(accounts)
    }

    /// The account with the same id, which is this one if there was none.
    fn entry(&mut self, account: Account) -> &mut Account {
        let mut at = self.seek(account);
        if self.0.get(at).is_none_or(|other| other.id() != account.id()) {
            at = self.0.insert(at, account);
        }
        self.0.get_mut(at).expect("the account was found or inserted")
    }

    fn seek(&self, account: Account) -> Cursor {
        self.0.seek(&|other| other.id() < account.id())
    }
}
