//! The nodes of a counter: an observed-reset counter, after Weidner and Almeida (2022).
//!
//! A writer adds to its *account*, whose running total is in a share. Assignments compete like the
//! values of a register, and each lists the accounts as its writer saw them. The counter is the
//! winner's number, plus what each account has gained since.
//!
//! ```text
//! share      = zigzag(total) first
//! assignment = zigzag(number) (writer first version zigzag(total))*
//! ```
//!
//! All numbers are varints. An assignment never removes a share, so its undo loses no addition.

use alloc::vec::Vec;

use crate::{
    document::{
        Visit,
        chunks::{Chunks, Cursor},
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
    assignment: Assignment,
}

#[derive(Default)]
struct Assignment {
    number: i64,
    observed: Accounts,
}

/// In the order of their writers, and then of their first shares.
#[derive(Default)]
struct Accounts(Chunks<Account>);

#[derive(Clone, Copy)]
struct Account {
    writer: u64,
    /// The number in the dot of the account's first share, or 0 for the writer's legacy shares.
    first: u32,
    /// The number in the origin of the share with this total.
    version: u32,
    total: i64,
}

impl Ledger {
    pub(super) fn read(nodes: &[&Node], report_unreadable: &dyn Fn(&Node)) -> Self {
        let mut ledger = Self::default();
        let mut winner = None::<&Node>;
        let mut counted = Dots::default();
        for (index, &node) in nodes.iter().enumerate() {
            if node.form == Form::Assignment {
                match Assignment::decode(&node.value) {
                    Some(assignment) if winner.is_none_or(|it| it.rank() < node.rank()) => {
                        winner = Some(node);
                        ledger.assignment = assignment;
                    }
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
        ledger
    }

    pub(super) fn sum(&self) -> i128 {
        let gain = |account: &Account| match self.assignment.observed.get(account) {
            None => account.total.into(),
            Some(observed) if account.version <= observed.version => 0,
            Some(observed) => i128::from(account.total) - i128::from(observed.total),
        };
        i128::from(self.assignment.number) + self.accounts.0.iter().map(gain).sum::<i128>()
    }

    /// Lets the next assignment also replace all that another ledger knows of.
    pub(super) fn observe(&mut self, other: &Self) {
        for &account in other.accounts.0.iter().chain(other.assignment.observed.0.iter()) {
            self.assignment.observed.keep_latest(account);
        }
    }

    /// Replaces all that the ledger has with a number.
    pub(super) fn assign(self, parents: &[Dot], label: u32, writer: &Writer<'_>, number: i128) {
        let Ok(number) = i64::try_from(number) else { return writer.fail(Error::Overflow) };
        // The earlier assignment may have seen shares that have not arrived here.
        let mut observed = self.assignment.observed;
        for &account in self.accounts.0.iter() {
            observed.keep_latest(account);
        }
        let bytes = Assignment { number, observed }.encode();
        writer.assign(parents, label, Form::Assignment, &bytes);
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
    let share = writer.tree.children().field(parent, visit.label).filter(is_own).last();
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

impl Account {
    /// A legacy share has only a total.
    fn of_share(node: &Node) -> Option<Self> {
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

    fn id(&self) -> (u64, u32) {
        (self.writer, self.first)
    }
}

impl Accounts {
    fn get(&self, account: &Account) -> Option<&Account> {
        self.0.get(self.seek(account)).filter(|other| other.id() == account.id())
    }

    fn keep_latest(&mut self, account: Account) {
        let known = self.entry(account);
        if known.version < account.version {
            *known = account;
        }
    }

    /// A writer can have a legacy share in each insertion of a key, and they all count.
    fn add_up(&mut self, account: Account) {
        let known = self.entry(Account { total: 0, ..account });
        known.total = known.total.saturating_add(account.total);
        known.version = known.version.max(account.version);
    }

    /// The account with the same id, which is this one if there was none.
    fn entry(&mut self, account: Account) -> &mut Account {
        let mut at = self.seek(&account);
        if self.0.get(at).is_none_or(|other| other.id() != account.id()) {
            at = self.0.insert(at, account);
        }
        self.0.get_mut(at).expect("the account was found or inserted")
    }

    fn seek(&self, account: &Account) -> Cursor {
        self.0.seek(&|other| other.id() < account.id())
    }
}

impl Assignment {
    fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        put(&mut bytes, zigzag(self.number));
        for account in self.observed.0.iter() {
            put(&mut bytes, account.writer);
            put(&mut bytes, account.first.into());
            put(&mut bytes, account.version.into());
            put(&mut bytes, zigzag(account.total));
        }
        bytes
    }

    fn decode(mut bytes: &[u8]) -> Option<Self> {
        let number = unzigzag(take(&mut bytes)?);
        let mut observed = Accounts::default();
        while !bytes.is_empty() {
            let writer = take(&mut bytes)?;
            let first = take(&mut bytes)?.try_into().ok()?;
            let version = take(&mut bytes)?.try_into().ok()?;
            let total = unzigzag(take(&mut bytes)?);
            observed.keep_latest(Account { writer, first, version, total });
        }
        Some(Self { number, observed })
    }
}
