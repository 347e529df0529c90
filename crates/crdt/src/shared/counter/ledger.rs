//! The nodes of a counter: an observed-reset counter, after Weidner and Almeida (2022).
//!
//! A writer adds to its *account*, whose running total is in a share. Assignments compete like the
//! values of a register, and each lists the accounts as its writer saw them. The counter is the
//! winner's number, plus what each account has gained since.
//!
//! ```text
//! share            = zigzag(total) first
//! assignment       = zigzag(number) accounts
//! short assignment = zigzag(number) listing
//! ```
//!
//! All numbers are varints. An assignment never removes a share, so its undo loses no addition.

use alloc::vec::Vec;

use super::{
    accounts::{Account, Accounts, Writers},
    archive::{self, Archives, Listing},
};
use crate::{
    document::{
        Visit,
        dots::{Dot, Dots, Span},
        nodes::{Form, Node},
        varint::{put, take, unzigzag, zigzag},
        writer::Writer,
    },
    error::Error,
};

/// What the nodes of one counter say.
#[derive(Default)]
pub(super) struct Ledger {
    accounts: Accounts,
    /// The number of the winning assignment, and the accounts as its writer saw them.
    number: i64,
    observed: Accounts,
}

struct Assignment {
    number: i64,
    listing: Listing,
}

impl Ledger {
    pub(super) fn read(nodes: &[&Node], report_unreadable: &dyn Fn(&Node)) -> Self {
        let mut ledger = Self::default();
        let mut archives = Archives::default();
        let mut winner = None::<(&Node, Assignment)>;
        let mut counted = Dots::default();
        for (index, &node) in nodes.iter().enumerate() {
            if node.form == Form::Archive {
                archives.add(node);
                continue;
            }
            if node.form.is_assignment() {
                let wins = winner.as_ref().is_none_or(|(it, _)| it.rank() < node.rank());
                match Assignment::decode(node) {
                    Some(assignment) if wins => winner = Some((node, assignment)),
                    Some(_) => {}
                    None => report_unreadable(node),
                }
                continue;
            }
            let Some(account) = Account::of_share(node) else {
                report_unreadable(node);
                continue;
            };
            if node.form == Form::Share {
                ledger.accounts.keep_latest(account);
            } else if !is_replaced(node, nodes.get(index + 1)) && !counted.contains(node.origin) {
                counted.insert(Span::of(node.origin));
                ledger.accounts.add_up(account);
            }
        }
        if let Some((_, Assignment { number, listing })) = winner {
            let (Ok(observed) | Err(observed)) = archives.resolve(listing);
            ledger.number = number;
            ledger.observed = observed;
        }
        ledger
    }

    pub(super) fn sum(&self) -> i128 {
        let gain = |account: Account| match self.observed.get(account) {
            None => account.total.into(),
            Some(observed) if account.version <= observed.version => 0,
            Some(observed) => i128::from(account.total) - i128::from(observed.total),
        };
        i128::from(self.number) + self.accounts.iter().map(gain).sum::<i128>()
    }

    /// Lets the next assignment also replace all that another ledger knows of.
    pub(super) fn observe(&mut self, other: &Self) {
        for account in other.accounts.iter().chain(other.observed.iter()) {
            self.observed.keep_latest(account);
        }
    }

    /// Replaces all that the ledger has with a number.
    pub(super) fn assign(self, parents: &[Dot], label: u32, writer: &Writer<'_>, number: i128) {
        let Ok(number) = i64::try_from(number) else { return writer.fail(Error::Overflow) };
        // The earlier assignment may have seen shares that have not arrived here.
        let mut observed = self.observed.clone();
        for account in self.accounts.iter() {
            observed.keep_latest(account);
        }
        let listing = match *parents {
            [parent] => archive::list(&observed, &self.observed, (parent, label), writer),
            // A concurrent removal of one parent would take its archives along.
            _ => None,
        };

        let mut bytes = Vec::new();
        put(&mut bytes, zigzag(number));
        if let Some(listing) = listing {
            listing.encode(&mut bytes);
            writer.assign(parents, label, Form::ShortAssignment, &bytes);
        } else {
            observed.encode(Writers::Whole, &mut bytes);
            writer.assign(parents, label, Form::Assignment, &bytes);
        }
    }
}

/// Adds an amount to the writer's account.
///
/// A restored share is never continued. An assignment may have seen a later total of its account,
/// and would subtract that total from the new one.
pub(super) fn add(visit: Visit<'_>, writer: &Writer<'_>, amount: i128) {
    let dot = writer.allocate();
    let parent = visit.parents[0];
    let is_own =
        |node: &&Node| node.form == Form::Share && !node.is_copy() && node.dot.writer == dot.writer;
    let own_shares = writer.tree.children().field(parent, visit.label).filter(is_own);
    let share = own_shares.filter(|share| writer.may_continue(share)).last();
    let mut first = dot.number;
    let mut total = amount;
    if let Some((share, account)) = share.zip(share.and_then(Account::of_share)) {
        writer.replace(share, dot);
        first = account.first;
        total += i128::from(account.total);
    }

    let Ok(total) = i64::try_from(total) else { return writer.fail(Error::Overflow) };
    let mut bytes = Vec::new();
    put(&mut bytes, zigzag(total));
    put(&mut bytes, first.into());
    writer.add(Node::new(dot, parent, visit.label, Form::Share, bytes.into()));
}

/// After a lost delta, a writer's earlier legacy share is still there, just before the later one.
fn is_replaced(share: &Node, next: Option<&&Node>) -> bool {
    next.is_some_and(|next| {
        let is_original = next.form == Form::Legacy && !next.is_copy();
        is_original && next.parent == share.parent && next.dot.writer == share.origin.writer
    })
}

impl Assignment {
    fn decode(node: &Node) -> Option<Self> {
        let mut bytes = &*node.value;
        let number = unzigzag(take(&mut bytes)?);
        let listing = match node.form {
            Form::ShortAssignment => Listing::decode(bytes)?,
            _ => Listing::whole(Accounts::decode(Writers::Whole, bytes)?),
        };
        Some(Self { number, listing })
    }
}
