//! Keeps an assignment short, however many writers the counter has had.
//!
//! An assignment must know the total of every account, because any writer may still be adding
//! offline. But most accounts belong to pages that have closed. So they are listed once, in an
//! *archive*, and an assignment lists only how its accounts differ from an archive.
//!
//! ```text
//! listing = writer number accounts
//! ```
//!
//! A listing begins with the origin of an archive, or with the root for none. Its accounts replace
//! those of that archive. An archive is itself a listing, which adds accounts to an earlier archive.
//!
//! An archive has no effect of its own. Not even an undo removes it, because a concurrent assignment
//! may refer to it.

use alloc::vec::Vec;

use super::accounts::{Accounts, Writers};
use crate::document::{
    dots::Dot,
    nodes::{ByDot, Form, Node},
    varint::{put, take},
    writer::Writer,
};

/// The fewest accounts in an archive. So many take about as many bytes as the headers of a message,
/// and the archive's own node adds a twentieth to them.
const MIN_ACCOUNTS: usize = 32;

/// Some accounts, as their differences from an archive.
pub(super) struct Listing {
    archive: Dot,
    differences: Accounts,
}

impl Listing {
    /// A listing that needs no archive.
    pub(super) fn whole(accounts: Accounts) -> Self {
        Self { archive: Dot::ROOT, differences: accounts }
    }

    pub(super) fn encode(&self, bytes: &mut Vec<u8>) {
        put(bytes, self.archive.writer);
        put(bytes, self.archive.number.into());
        self.differences.encode(Writers::Steps, bytes);
    }

    pub(super) fn decode(mut bytes: &[u8]) -> Option<Self> {
        let archive = Dot { writer: take(&mut bytes)?, number: take(&mut bytes)?.try_into().ok()? };
        Some(Self { archive, differences: Accounts::decode(Writers::Steps, bytes)? })
    }
}

/// The archives of a counter, under their origins.
#[derive(Default)]
pub(super) struct Archives(ByDot);

impl Archives {
    pub(super) fn add(&mut self, node: &Node) {
        self.0.insert(Node { dot: node.origin, ..node.clone() });
    }

    /// All accounts of a listing. The error has those that are known while an archive is missing.
    pub(super) fn resolve(&self, listing: Listing) -> Result<Accounts, Accounts> {
        let Listing { mut archive, differences: mut accounts } = listing;
        // A faulty replica may have made archives that refer to each other.
        let mut unused = self.0.clone();
        while archive != Dot::ROOT {
            let earlier = unused.remove(archive).and_then(|node| Listing::decode(&node.value));
            let Some(earlier) = earlier else { return Err(accounts) };
            for account in earlier.differences.iter() {
                if accounts.get(account).is_none() {
                    accounts.set(account);
                }
            }
            archive = earlier.archive;
        }
        Ok(accounts)
    }

    /// The origin and the accounts of the archive that has the most, if all its parts have arrived.
    fn largest(&self) -> Option<(Dot, Accounts)> {
        let archive = self.0.iter().max_by_key(|node| node.clock)?.origin;
        let accounts = self.resolve(Listing { archive, differences: Accounts::default() }).ok()?;
        Some((archive, accounts))
    }
}

/// Lists the `observed` accounts of a counter with the help of its archives, unless it needs none.
///
/// The accounts that have not changed since the `earlier` assignment go into a new archive. No
/// account goes into a second one, so the archives don't grow with the number of assignments.
pub(super) fn list(
    observed: &Accounts,
    earlier: &Accounts,
    (parent, label): (Dot, u32),
    writer: &Writer<'_>,
) -> Option<Listing> {
    let mut archives = Archives::default();
    for node in writer.tree.children().field(parent, label) {
        if node.form == Form::Archive {
            archives.add(node);
        }
    }
    let (mut archive, mut archived) = archives.largest().unwrap_or_default();

    let mut idle = Accounts::default();
    for account in observed.iter() {
        if earlier.get(account) == Some(account) && archived.get(account).is_none() {
            idle.set(account);
        }
    }
    if idle.len() >= MIN_ACCOUNTS {
        for account in idle.iter() {
            archived.set(account);
        }
        let mut bytes = Vec::new();
        Listing { archive, differences: idle }.encode(&mut bytes);
        archive = writer.allocate();
        let clock = u32::try_from(archived.len()).unwrap_or(u32::MAX);
        writer
            .add(Node { clock, ..Node::new(archive, parent, label, Form::Archive, bytes.into()) });
    }
    if archive == Dot::ROOT {
        return None;
    }

    let mut differences = Accounts::default();
    for account in observed.iter().filter(|&it| archived.get(it) != Some(it)) {
        differences.set(account);
    }
    // The archive may be from an assignment that had seen more.
    for account in archived.iter().filter(|&it| observed.get(it).is_none()) {
        differences.set(account.unused());
    }
    Some(Listing { archive, differences })
}
