//! Decides what a page sends to a store next, and [when](Timing). The [client](super::client) carries that out.
//!
//! A store is a set of pieces, and a write adds one piece and deletes some. A page writes for two reasons:
//!
//! 1. It *stores its changes*. They all go into one piece, so that a store never has half an edit.
//! 2. It *tidies*, which means that it replaces these pieces:
//!
//! | piece | what is wrong with it | cure |
//! | --- | --- | --- |
//! | *oversized* | it has more than [`SMALL_PIECE_BYTES`], so each purge would be costly | a *split* into small pieces |
//! | *outdated* | it holds a value that was removed or overwritten | a *purge*, which writes its other values again |
//! | *repeated* | another piece has the same values, because two pages have raced | joining the two |
//! | *loose* | it is less than half full, and every request lists every piece | joining it with others |
//!
//! A *friend* is another page in the room. A *plain lattice* is a state that can't be split ([`Value::CAN_SPLIT`]), so
//! its only purge replaces all pieces with one.
//!
//! Nothing is planned beyond the next request. So a page may die after any request, and another page can go on.
//!
//! Every write follows these rules, which `tests/rules.rs` checks:
//!
//! - **A piece drops a value only if the store, with this request, has what removed it.** The page's own state does not
//!   decide that, because it also has changes that friends have yet to store.
//! - **Each page does its own work**, so that its upload does not grow with the number of writers. It stores its own
//!   changes, purges what it has removed, and joins its own pieces. The pieces that it found when it opened the store
//!   count as its own, because their writers may be gone.
//! - **A purge that a friend has left undone is [taken over](Timing)**, by one page at a time.
//! - **Purges keep to a rate**, unless the store is running out of space.

use alloc::borrow::Cow;
use alloc::vec::Vec;
use core::time::Duration;

use delta_crdt::Lattice;
use seesaw_proof::hash::{Purpose, hash};
use seesaw_proof::key::Secret;
use seesaw_protocol::kept::PieceId;
use seesaw_protocol::time::Instant;

use super::index::{Merged, PieceIndex};
use super::new_piece::NewPiece;
use super::schedule::{Schedule, Space, View};
use super::unsent::Unsent;
use crate::shared::limits::{
    IDLE_INTERVAL, LOOSE_PIECES, MERGED_BYTES, PATIENCE, PATIENCE_SPREAD, PURGE_DELAY,
    SMALL_PIECE_BYTES, SMALL_STATE_BYTES, TAKE_OVER_BYTES, WATCH_DELAY,
};
use crate::shared::value::Value;

/// All that a decision depends on, besides the time.
pub(super) struct Facts<'a, V: Value> {
    /// What the store has.
    pub(super) index: &'a PieceIndex<V::Delta>,
    /// What the store lacks.
    pub(super) unsent: &'a Unsent<V::Delta>,
    /// The page's state, which is the join of those two.
    pub(super) value: &'a V,
    /// What the earlier requests have shown, and when the next ones are allowed.
    pub(super) schedule: &'a Schedule,
    pub(super) timing: &'a Timing,
}

/// What the client does next.
pub(super) enum Step<D> {
    WaitUntil(Instant),
    /// Asks which pieces are new or gone. A write asks that too.
    Read,
    Write(Write<D>),
    /// Nothing is left to tidy. Finding that out scans every piece in memory, so the page does not look again until it
    /// has a new reason, such as its next write.
    StopTidying,
    /// [Watches](Timing::watch) these outdated pieces.
    Watch(Vec<PieceId>),
}

/// A piece to add, and the pieces to delete with it.
#[derive(Debug)]
pub(super) struct Write<D> {
    pub(super) delta: D,
    pub(super) replaces: Vec<PieceId>,
    /// Whether the piece has the page's unsent changes.
    pub(super) has_changes: bool,
    /// Whether the piece counts towards the rate of purges.
    pub(super) is_purge: bool,
    /// How long after this write the page tidies. `None` if the write leaves nothing to tidy.
    pub(super) tidy_after: Option<Duration>,
}

/// Returns the first of these steps that applies:
///
/// 1. Read, if the page does not know what the store has.
/// 2. Watch the outdated pieces, if that is due.
/// 3. Tidy, if that is due and has its turn. If there is nothing to tidy, stop tidying.
/// 4. Store the page's own changes.
/// 5. Read or wait. A read shows whether friends have stored their changes, and lets the page tidy afterwards.
pub(super) fn next_step<V: Value>(facts: &Facts<'_, V>, now: Instant) -> Step<V::Delta> {
    let Facts { index, unsent, schedule, timing, .. } = facts;
    let read_at = |time: Instant, wake_at: Option<Instant>| {
        let time = time.max(schedule.not_before);
        if time <= now { Step::Read } else { Step::WaitUntil(time.min(wake_at.unwrap_or(time))) }
    };
    if schedule.view == View::Unknown {
        return read_at(now, None);
    }
    if timing.watch_at.is_some_and(|at| at <= now) {
        return Step::Watch(facts.outdated(index.stored()).map(|piece| piece.id).collect());
    }

    // A failed request leaves the view unknown, so no backoff is running here. What remains is the minimum interval
    // between two writes of changes, and tidying may use that time.
    let may_start = schedule.not_before <= now;
    let changes = if may_start { unsent.own() } else { None };
    let tidying_at = facts.tidying_at();
    let is_tidying_due = tidying_at.is_some_and(|at| at <= now);

    // With an old view, this page could replace pieces that another page has replaced already.
    let is_alone = index.is_all_own() && !unsent.has_friends();
    let is_view_current = schedule.view == View::Fresh || is_alone;
    // Changes and tidying take turns, so that neither waits for more than one request.
    let is_tidyings_turn = changes.is_none() || schedule.has_last_written_changes;
    if is_tidying_due && is_view_current && is_tidyings_turn {
        return facts.tidy().map_or(Step::StopTidying, Step::Write);
    }
    if let Some(changes) = changes {
        return Step::Write(facts.store(changes, now));
    }

    // What follows is a read, and that is wasted on tidying if there is nothing to tidy.
    if is_tidying_due && may_start && facts.tidy().is_none() {
        return Step::StopTidying;
    }
    // Friends' changes are due when they have waited so long that this page checks whether the store has them.
    let reasons = [unsent.due(), tidying_at].into_iter().flatten();
    read_at(reasons.fold(schedule.read_at, Instant::min), timing.watch_at)
}

/// Storing changes.
impl<V: Value> Facts<'_, V> {
    /// The write of the page's changes. It also replaces the pieces that cost little to take along.
    fn store(&self, changes: &V::Delta, now: Instant) -> Write<V::Delta> {
        let is_full = self.schedule.space == Space::Full;
        let is_small = self.value.size() <= SMALL_STATE_BYTES;
        if !V::CAN_SPLIT {
            let is_cheap = is_small && self.schedule.purge_allowed_at() <= now;
            let wants_purge = is_cheap || is_full || self.is_bloated();
            if wants_purge && let Some(write) = self.replace_all(Some(changes)) {
                return write;
            }
        }

        let state = self.stored_with(changes);
        let mut new = NewPiece::<V>::new(&state, changes.clone());
        if is_full {
            self.make_space(&mut new, &state);
        } else if V::removals(changes).is_some() {
            // A value that is overwritten again and again stays in a tiny piece, which each write replaces.
            let emptied = self.nearly_emptied_by(changes, &state);
            new.fill(emptied, SMALL_PIECE_BYTES.min(new.size() + TAKE_OVER_BYTES));
        }
        if self.index.loose().count() >= LOOSE_PIECES {
            new.fill(self.index.own_worth_joining(), SMALL_PIECE_BYTES);
        }

        // A purge of a small state costs little. In a large one, a delay lets one purge cover several removals.
        let tidy_after = Some(if is_small { Duration::ZERO } else { PURGE_DELAY });
        Write { has_changes: true, is_purge: is_full, tidy_after, ..self.write_piece(new) }
    }

    /// A full store takes only a write that does not make it grow. So the changes replace wasteful pieces, even
    /// large ones, until they free as much as they add. Each further piece that fits saves a header. If all that is not
    /// enough, the store refuses the write, and the changes wait.
    fn make_space(&self, new: &mut NewPiece<'_, V>, state: &V::Delta) {
        for piece in self.outdated(state).chain(self.repeated()) {
            if new.shrinks_store() {
                break;
            }
            new.take(piece, MERGED_BYTES);
        }
        new.fill(self.index.largest_first().into_iter().rev(), SMALL_PIECE_BYTES);
    }

    /// A state that has removed exactly what the store will have removed once it has the page's own `changes`.
    pub(super) fn stored_with(&self, changes: &V::Delta) -> Cow<'_, V::Delta> {
        if !self.unsent.has_friends() {
            // The store lacks no friend's change, so with the page's own changes it has the page's state.
            return Cow::Borrowed(self.value.as_delta());
        }
        // The result only tells which values are removed, so changes that only add are not worth a copy of the state.
        let mut state = Cow::Borrowed(self.index.stored());
        if V::removals(changes).is_some() {
            state.to_mut().merge(changes);
        }
        state
    }
}

/// Tidying.
impl<V: Value> Facts<'_, V> {
    /// When the page tidies next, if it has a reason to.
    pub(super) fn tidying_at(&self) -> Option<Instant> {
        let wanted_at = self.timing.tidy_at?;
        // The rate of purges yields if the store has refused a write, or is close to the limits of a room.
        let is_urgent = self.schedule.space != Space::Enough || self.index.is_crowded();
        if is_urgent || self.index.awaiting_split().is_some() {
            return Some(wanted_at);
        }
        Some(wanted_at.max(self.schedule.purge_allowed_at()))
    }

    /// The most important write that tidies the store, if there is one.
    fn tidy(&self) -> Option<Write<V::Delta>> {
        if !V::CAN_SPLIT {
            return self.replace_all(None);
        }

        // The split of the page's own large edit is no purge. It costs no more than that edit did.
        if let Some(piece) = self.index.awaiting_split() {
            return Some(Write { is_purge: false, ..self.replace(&[piece], &[]) });
        }

        // Waste becomes every page's work when there is much of it, or when it keeps changes out.
        let is_everybodys_work = self.is_bloated() || self.schedule.space != Space::Enough;
        let mut outdated = Vec::from_iter(self.outdated(self.index.stored()));
        if !is_everybodys_work {
            self.keep_own_work(&mut outdated);
        }
        if let Some((oldest, others)) = outdated.split_first() {
            return Some(self.replace(&[oldest], others));
        }

        if is_everybodys_work && let [largest, second, ..] = self.repeated()[..] {
            return Some(self.replace(&[largest, second], &[]));
        }

        // Writes of changes join the loose pieces, unless those changes are so large that they fill their piece.
        if self.index.loose().filter(|piece| piece.is_own).count() > LOOSE_PIECES {
            let mut new = NewPiece::<V>::new(self.index.stored(), V::Delta::default());
            new.fill(self.index.own_worth_joining(), SMALL_PIECE_BYTES);
            return (new.replaces().len() > 1).then(|| self.write_piece(new));
        }
        None
    }

    /// Replaces the `chosen` pieces with one that has their live data. Copies of the first piece and the `optional`
    /// pieces go too, as far as the new piece stays small.
    ///
    /// If the first piece alone is too large, it is split instead. In a store without space, it is rewritten whole.
    fn replace(
        &self,
        chosen: &[&Merged<V::Delta>],
        optional: &[&Merged<V::Delta>],
    ) -> Write<V::Delta> {
        let stored = self.index.stored();
        let first = chosen[0];
        let is_too_large = V::is_oversized(&first.delta)
            && V::prune(stored, &first.delta, SMALL_PIECE_BYTES).is_none();
        // A split adds pieces before it deletes one, so it needs space.
        if is_too_large && self.schedule.space == Space::Enough {
            return self.split(first);
        }

        let mut new = NewPiece::<V>::new(stored, V::Delta::default());
        new.fill(chosen.iter().copied(), usize::MAX);
        new.fill(self.overlapping(first).chain(optional.iter().copied()), SMALL_PIECE_BYTES);
        self.write_piece(new)
    }

    /// Copies the next part of an oversized piece that no small piece has yet. The last part replaces the piece.
    fn split(&self, oversized: &Merged<V::Delta>) -> Write<V::Delta> {
        let others = Vec::from_iter(self.index.pieces().map(|piece| &piece.delta));
        let (part, is_last) = V::next_part(self.index.stored(), &oversized.delta, &others);
        self.write(part, if is_last { [oversized.id].into() } else { Vec::new() })
    }

    /// Replaces all pieces with one. That is the only way to purge a plain lattice, which can't say what a piece has
    /// lost. Returns `None` if there is nothing to join, or if no store would take the result.
    pub(super) fn replace_all(&self, changes: Option<&V::Delta>) -> Option<Write<V::Delta>> {
        let replaces = Vec::from_iter(self.index.pieces().map(|piece| piece.id));
        let parts = replaces.len() + usize::from(changes.is_some());
        if parts < 2 || self.value.size() > MERGED_BYTES {
            return None;
        }

        let mut delta = self.index.stored().clone();
        if let Some(changes) = changes {
            delta.merge(changes);
        }
        Some(Write {
            has_changes: changes.is_some(),
            tidy_after: None,
            ..self.write(delta, replaces)
        })
    }

    pub(super) fn write_piece(&self, new: NewPiece<'_, V>) -> Write<V::Delta> {
        let (delta, replaces) = new.finish();
        self.write(delta, replaces)
    }

    /// A write that counts as a purge, and after which the page goes on tidying.
    ///
    /// A *forged* piece does not decrypt, so no member has written it. It is not worth a request of its own, but is
    /// deleted along with other pieces, or when it keeps changes out of a full store.
    fn write(&self, delta: V::Delta, mut replaces: Vec<PieceId>) -> Write<V::Delta> {
        if !replaces.is_empty() || self.schedule.space == Space::Full {
            replaces.extend(self.index.forged());
        }
        Write {
            delta,
            replaces,
            has_changes: false,
            is_purge: true,
            tidy_after: Some(Duration::ZERO),
        }
    }
}

/// Finding waste.
impl<'a, V: Value> Facts<'a, V> {
    /// Whether the pieces are more than twice as large as the state.
    fn is_bloated(&self) -> bool {
        self.index.is_bloated(self.value.size())
    }

    /// The pieces that hold a value which `state` has removed, the oldest first.
    pub(super) fn outdated(&self, state: &V::Delta) -> impl Iterator<Item = &'a Merged<V::Delta>> {
        self.index.pieces().filter(|piece| V::outdates(state, &piece.delta))
    }

    /// The pieces that `changes` outdate, and that have at most [`TAKE_OVER_BYTES`] of live data in `state`.
    fn nearly_emptied_by(
        &self,
        changes: &V::Delta,
        state: &V::Delta,
    ) -> impl Iterator<Item = &'a Merged<V::Delta>> {
        // No piece has lost more than all pieces together. That rules out most pieces without a look at their values.
        let lost = (self.index.weight() + V::weigh(changes)).saturating_sub(V::weigh(state));
        self.index.pieces().filter(move |piece| {
            piece.weight <= lost + TAKE_OVER_BYTES
                && V::prune(state, &piece.delta, TAKE_OVER_BYTES).is_some()
                && V::outdates(changes, &piece.delta)
        })
    }

    /// Keeps the `outdated` pieces that this page must purge: those that hold a value whose removal is recorded in one
    /// of its own pieces, and those that it has [taken on](Timing::must_purge).
    pub(super) fn keep_own_work(&self, outdated: &mut Vec<&Merged<V::Delta>>) {
        if outdated.is_empty() || self.index.is_all_own() {
            return;
        }
        let mut own_removals = V::Delta::default();
        for piece in self.index.pieces().filter(|piece| piece.is_own) {
            if let Some(removals) = V::removals(&piece.delta) {
                own_removals.merge(&removals);
            }
        }
        outdated.retain(|piece| {
            self.timing.must_purge(piece.id) || V::outdates(&own_removals, &piece.delta)
        });
    }

    /// The largest piece that shares values with other pieces, and then those pieces. Empty if nothing is repeated.
    fn repeated(&self) -> Vec<&'a Merged<V::Delta>> {
        for piece in self.index.largest_first() {
            let group = Vec::from_iter([piece].into_iter().chain(self.overlapping(piece)));
            if group.len() > 1 {
                return group;
            }
        }
        Vec::new()
    }

    /// The other pieces that share a value with `piece`.
    fn overlapping(&self, piece: &Merged<V::Delta>) -> impl Iterator<Item = &'a Merged<V::Delta>> {
        let others = self.index.pieces().filter(|other| other.id != piece.id);
        others.filter(|other| V::overlaps(&piece.delta, &other.delta))
    }
}

/// When a page tidies, and which purges of friends it takes over.
///
/// A page may close before it has purged what it has removed, so its friends *watch* the outdated pieces. If none of
/// those leaves the store for a while, a friend purges them, until another page does. Pieces that become outdated later
/// don't count. They come and go while somebody types, which would put the purge off for ever.
#[derive(Debug, Default)]
pub(super) struct Timing {
    /// When the page wants to tidy, if it has a reason to.
    tidy_at: Option<Instant>,
    /// When the page next [looks at the outdated pieces](Self::watch).
    watch_at: Option<Instant>,
    watched: Vec<PieceId>,
    has_taken_over: bool,
    /// How long the watched pieces may stay. It differs between pages, so that one of them is first.
    patience: Duration,
    /// The pieces that this page has written without knowing of a friend's piece that removes one of their values.
    late: Vec<PieceId>,
}

impl Timing {
    pub(super) fn new(seed: &Secret) -> Self {
        let [random, ..] = hash(Purpose::Nonce, &[b"patience", &seed.0]);
        Self { patience: PATIENCE + PATIENCE_SPREAD * random.into() / 256, ..Self::default() }
    }

    /// Whether this page purges an outdated piece even if a friend has removed the value.
    fn must_purge(&self, id: PieceId) -> bool {
        self.late.contains(&id) || (self.has_taken_over && self.watched.contains(&id))
    }

    /// Takes the watched pieces over if they are still `outdated`. Otherwise watches those that are.
    pub(super) fn watch(&mut self, now: Instant, outdated: Vec<PieceId>) {
        self.has_taken_over = self.watched.iter().any(|id| outdated.contains(id));
        if self.has_taken_over {
            self.tidy_after(now, Some(Duration::ZERO));
        } else {
            self.watched = outdated;
        }
        self.watch_at = (!self.watched.is_empty()).then(|| now + self.patience);
    }

    /// Plans to tidy after this delay at the latest, or stops tidying.
    pub(super) fn tidy_after(&mut self, now: Instant, delay: Option<Duration>) {
        let at = delay.map(|delay| now + delay);
        self.tidy_at = at.map(|at| self.tidy_at.map_or(at, |planned| planned.min(at)));
    }

    /// A write has failed. If the store has refused it for lack of space, `lack` is what was known of that space before.
    pub(super) fn after_failure(&mut self, now: Instant, has_changes: bool, lack: Option<Space>) {
        match (has_changes, lack) {
            (true, Some(_)) => self.tidy_after(now, Some(PURGE_DELAY)),
            (true, None) => {}
            // The page has other ways to tidy a store without space.
            (false, Some(Space::Enough)) => self.tidy_at = Some(now + PURGE_DELAY),
            // The store may refuse only writes, and a successful read ends the backoff.
            (false, _) => self.tidy_at = Some(now + IDLE_INTERVAL),
        }
    }

    /// A response lists pieces that are `new` or `gone`, which the `index` does not know yet. `written` is the piece that
    /// the request has added, and whether it has changes.
    pub(super) fn after_response<V: Value>(
        &mut self,
        now: Instant,
        index: &PieceIndex<V::Delta>,
        new: &[Merged<V::Delta>],
        gone: &[PieceId],
        written: Option<(PieceId, bool)>,
    ) {
        let mut has_new_work = new.iter().any(|piece| piece.is_own);
        // The index lacks the pieces that this page has replaced itself.
        self.watched.retain(|id| index.get(*id).is_some());
        self.late.retain(|id| index.get(*id).is_some());
        let mut must_yield = self.watched.extract_if(.., |id| gone.contains(id)).count() > 0;
        if let Some((id, has_changes)) = written
            && let Some(written) = index.get(id)
        {
            // Another page has done the same tidying. A random wait keeps the two from racing again.
            if !has_changes && new.iter().any(|piece| V::overlaps(&written.delta, &piece.delta)) {
                self.tidy_at = Some(now + PURGE_DELAY * u32::from(1 + id[0] % 8));
                must_yield |= self.has_taken_over;
            }
            // The writer of a removal may have finished its purge before this page stored the removed value. This page
            // takes on only that one purge. If it took over the friend's piece, it would inherit her later purges too.
            if new.iter().any(|piece| V::outdates(&piece.delta, &written.delta)) {
                self.late.push(id);
                has_new_work = true;
            }
        }
        if has_new_work {
            self.tidy_at.get_or_insert(now + PURGE_DELAY);
        }

        if must_yield {
            self.has_taken_over = false;
            let wait = if self.watched.is_empty() { WATCH_DELAY } else { self.patience };
            self.watch_at = Some(now + wait);
        } else if new.iter().any(|piece| !piece.is_own) {
            self.watch_at.get_or_insert(now + WATCH_DELAY);
        }
    }
}
