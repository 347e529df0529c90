//! Decides what a request does to a room, and what its response holds. Both stores follow these rules.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use seesaw_protocol::kept::{PIECES, Piece, PieceId, Refusal, Request, Response};
use sha2::{Digest, Sha256};

use super::eviction::Eviction;
use super::growth::DailyGrowth;
use super::index::{Entry, Index, RoomKey};
use super::memory::Reservation;
use super::time::Time;
use crate::net::hourly_quota::HourlyQuota;

/// A read renews a room only if the last renewal is at least this old. To make up for that, a room lives this much
/// longer than its lifetime, so that it never expires early.
const RENEWAL: Duration = Duration::from_hours(24);

/// Without a lifetime, a room that nobody has opened for this long may have to make space for other rooms.
const IDLE: Duration = Duration::from_hours(180 * 24);

/// The operator's limits.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Limits {
    /// The maximum number of bytes in the pieces of one room.
    pub(crate) room_bytes: u64,
    /// The maximum number of bytes of all rooms, as [`Index::charge`] counts them.
    pub(crate) store_bytes: u64,
    /// How many rooms one address may create in an hour.
    pub(crate) address_rooms: usize,
    /// By how many bytes one address may make the store grow in a day.
    pub(crate) address_bytes: u64,
    /// How long a room is kept after a page has last opened it; `None` for as long as the store has space.
    pub(crate) lifetime: Option<Duration>,
}

/// A request on its way through a store. A store may plan a request more than once.
pub(super) struct RoomRequest {
    pub(super) room: RoomKey,
    pub(super) body: Request,
    /// The [`Entry::upload`] of the added piece.
    pub(super) upload: u64,
    memory: Reservation,
    /// Whether this request has already been charged to its address's quota of new rooms.
    has_quota: bool,
    /// The bytes that this request has been charged to its address's daily growth.
    taken_bytes: u64,
    /// By how much the last plan shrinks the room.
    freed_bytes: u64,
}

impl RoomRequest {
    pub(super) fn new(access: &[u8; 32], body: Request, memory: Reservation) -> Self {
        let room = Sha256::digest(access).into();
        Self { room, body, upload: 0, memory, has_quota: false, taken_bytes: 0, freed_bytes: 0 }
    }

    pub(super) fn wants_change(&self) -> bool {
        self.body.add.is_some() || !self.body.delete.is_empty()
    }

    pub(super) fn into_memory(self) -> Reservation {
        self.memory
    }

    /// The pieces that the room would have after the request's addition and deletions.
    fn apply_to(&self, before: &Index) -> Vec<Entry> {
        let Request { add, delete, .. } = &self.body;
        let mut deleted: BTreeSet<_> = delete.iter().collect();
        let mut pieces = before.pieces.clone();
        if let Some(Piece { id, bytes }) = add {
            // The response confirms the added piece, so the same request can't delete it.
            deleted.remove(id);
            if pieces.iter().all(|entry| entry.id != *id) {
                pieces.push(Entry { id: *id, bytes: bytes.len(), upload: self.upload });
            }
        }
        pieces.retain(|entry| !deleted.contains(&entry.id));
        pieces
    }

    /// Returns the room's pieces that the page lacks, and the ids of the page's pieces that the room lacks.
    fn compare_with(&self, room: &Index) -> (Vec<Entry>, Vec<PieceId>) {
        let Request { known, add, .. } = &self.body;
        let pages: BTreeSet<_> = known.iter().chain(add.as_ref().map(|piece| &piece.id)).collect();
        let rooms: BTreeSet<_> = room.pieces.iter().map(|entry| &entry.id).collect();
        let unknown = room.pieces.iter().filter(|entry| !pages.contains(&entry.id));
        (
            unknown.copied().collect(),
            known.iter().filter(|id| !rooms.contains(id)).copied().collect(),
        )
    }

    /// Reserves memory for the request and for a response with these pieces.
    fn reserve(&mut self, response: &[Entry]) -> Result<(), Refusal> {
        let added = self.body.add.as_ref().map_or(0, |piece| piece.bytes.len());
        self.memory.resize(added + response.iter().map(|entry| entry.bytes).sum::<usize>())
    }
}

/// What a store can take at the moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Space {
    /// The store may grow by this many bytes.
    Bytes(u64),
    /// A write has just failed for lack of space, so the store only reads.
    ReadOnly,
}

/// What a store does for a request.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Plan {
    /// `None` if nothing is written.
    pub(super) update: Option<RoomUpdate>,
    /// The pieces of the response. The room has them both before and after the change.
    pub(super) unknown: Vec<Entry>,
    gone: Vec<PieceId>,
    refusal: Option<Refusal>,
}

impl Plan {
    /// The response, once the change is durable. `pieces` are those of [`Plan::unknown`].
    pub(super) fn into_response(self, pieces: Vec<Piece>) -> Response {
        Response { pieces, gone: self.gone, refusal: self.refusal }
    }
}

/// The difference between a room and its next version.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct RoomUpdate {
    pub(super) index: Index,
    /// Whether the request's piece is new.
    pub(super) adds: bool,
    pub(super) deleted: Vec<Entry>,
}

impl RoomUpdate {
    pub(super) fn between(before: &Index, index: Index) -> Self {
        let kept: BTreeSet<_> = index.pieces.iter().map(|entry| entry.id).collect();
        let deleted: Vec<_> =
            before.pieces.iter().filter(|entry| !kept.contains(&entry.id)).copied().collect();
        Self { adds: index.pieces.len() + deleted.len() > before.pieces.len(), index, deleted }
    }
}

/// The limits, and how much of them each address has used.
pub(super) struct Rules {
    limits: Limits,
    new_rooms: Mutex<HourlyQuota>,
    growth: Mutex<DailyGrowth>,
    /// The largest growth that has found no space since the last eviction began.
    refused_bytes: AtomicU64,
}

impl Rules {
    pub(super) fn new(limits: Limits) -> Self {
        Self {
            limits,
            new_rooms: Mutex::new(HourlyQuota::new(limits.address_rooms)),
            growth: Mutex::new(DailyGrowth::new(limits.address_bytes)),
            refused_bytes: AtomicU64::new(0),
        }
    }

    /// By how many bytes a store may grow if it holds `charged` bytes.
    pub(super) const fn space(&self, charged: u64) -> u64 {
        self.limits.store_bytes.saturating_sub(charged)
    }

    /// Whether a room is deleted even if the store has space.
    pub(super) fn is_expired(&self, room: &Index, now: Time) -> bool {
        match self.limits.lifetime {
            Some(lifetime) => is_unopened_for(lifetime, room, now),
            // A stream keeps the index of a room whose last piece was deleted.
            None => !room.exists() && is_idle(room, now),
        }
    }

    /// Whether idle rooms must make space in a store that may grow by `free` bytes.
    pub(super) fn needs_eviction(&self, free: u64) -> bool {
        self.limits.lifetime.is_none() && free < self.wanted_bytes()
    }

    /// Begins to choose rooms for eviction. None are chosen unless the store [needs it](Self::needs_eviction).
    pub(super) fn begin_eviction(&self, free: u64) -> Eviction {
        // Free more than is wanted, so that the next change does not start another search.
        let goal =
            if self.needs_eviction(free) { self.wanted_bytes() + self.headroom() } else { 0 };
        self.refused_bytes.store(0, Ordering::Relaxed);
        Eviction::new(free, goal)
    }

    fn wanted_bytes(&self) -> u64 {
        self.headroom().max(self.refused_bytes.load(Ordering::Relaxed))
    }

    /// A store counts as full when it has less space than this, so that there is space before a page is refused.
    fn headroom(&self) -> u64 {
        self.limits.room_bytes.min(self.limits.store_bytes / 16)
    }

    /// Plans a request to a room whose current index is `before`. Fails if there is no memory for the response.
    pub(super) fn plan(
        &self,
        request: &mut RoomRequest,
        before: &Index,
        space: Space,
        now: Time,
    ) -> Result<Plan, Refusal> {
        let mut after = Index { renewed: now, pieces: request.apply_to(before) };
        let refusal = self.judge(request, before, &after, space).err();
        if refusal.is_some() {
            after.pieces.clone_from(&before.pieces);
        }
        let (unknown, gone) = request.compare_with(&after);
        request.reserve(&unknown)?;

        let [_, max_age] = now.since(before.renewed);
        let is_renewal_due = before.exists() && max_age >= RENEWAL && space != Space::ReadOnly;
        let needs_write = after.pieces != before.pieces || is_renewal_due;
        let update = needs_write.then(|| RoomUpdate::between(before, after));
        Ok(Plan { update, unknown, gone, refusal })
    }

    /// Settles a finished request with its address's daily growth. If the change was made (`is_done`), credits the
    /// bytes that it has freed. Otherwise refunds the bytes that were charged for it.
    pub(super) fn settle(&self, request: &RoomRequest, is_done: bool) {
        let bytes = if is_done { request.freed_bytes } else { request.taken_bytes };
        self.growth().give_back(request.memory.source(), bytes);
    }

    fn growth(&self) -> MutexGuard<'_, DailyGrowth> {
        self.growth.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Checks the limits. A room may stay above a limit that the operator has lowered, as long as it does not grow.
    fn judge(
        &self,
        request: &mut RoomRequest,
        before: &Index,
        after: &Index,
        space: Space,
    ) -> Result<(), Refusal> {
        if after.pieces.len() > PIECES || after.bytes() > self.limits.room_bytes.max(before.bytes())
        {
            return Err(Refusal::RoomFull);
        }
        let source = request.memory.source();
        let grown = after.charge().saturating_sub(before.charge());
        let fits = match space {
            Space::Bytes(free) => grown <= free,
            Space::ReadOnly => !request.wants_change(),
        };
        if !fits {
            if grown <= self.limits.store_bytes {
                self.refused_bytes.fetch_max(grown, Ordering::Relaxed);
            }
            return Err(Refusal::StoreFull);
        }
        self.growth().give_back(source, std::mem::take(&mut request.taken_bytes));
        if !self.growth().take(source, grown) {
            // The growth limit has no refusal of its own. All pages know this one, which says that their address must
            // wait.
            return Err(Refusal::TooManyRooms);
        }
        request.taken_bytes = grown;
        request.freed_bytes = before.charge().saturating_sub(after.charge());
        if after.exists() && !before.exists() && !request.has_quota {
            let mut new_rooms = self.new_rooms.lock().unwrap_or_else(PoisonError::into_inner);
            new_rooms.take(source).map_err(|_| Refusal::TooManyRooms)?;
            request.has_quota = true;
        }
        Ok(())
    }
}

/// Whether a room may be evicted.
pub(super) fn is_idle(room: &Index, now: Time) -> bool {
    is_unopened_for(IDLE, room, now)
}

fn is_unopened_for(time: Duration, room: &Index, now: Time) -> bool {
    let [min_age, _] = now.since(room.renewed);
    min_age > time + RENEWAL
}

#[cfg(test)]
pub(super) mod tests {
    use std::net::IpAddr;
    use std::sync::Arc;

    use super::*;

    pub(in crate::kept) const DAY_S: u64 = 86_400;
    pub(in crate::kept) const LIMITS: Limits = Limits {
        room_bytes: 1 << 20,
        store_bytes: 1 << 30,
        address_rooms: 1_000,
        address_bytes: 1 << 30,
        lifetime: Some(Duration::from_secs(10 * DAY_S)),
    };
    const PLENTY: Space = Space::Bytes(u64::MAX);

    /// A moment at which both clocks agree.
    pub(in crate::kept) const fn at(seconds: u64) -> Time {
        Time { system_s: seconds, served_s: seconds }
    }

    /// A request to a room, which adds a piece with an id and a length.
    pub(in crate::kept) fn request(
        room: u8,
        add: Option<(u8, usize)>,
        delete: &[u8],
    ) -> RoomRequest {
        let add = add.map(|(id, length)| Piece { id: [id; 16], bytes: vec![id; length] });
        let delete = delete.iter().map(|id| [*id; 16]).collect();
        let memory = Reservation::new(&Arc::default(), IpAddr::from([192, 0, 2, 1]).into());
        RoomRequest::new(&[room; 32], Request { known: Vec::new(), add, delete }, memory)
    }

    fn room(pieces: impl IntoIterator<Item = (u8, usize)>) -> Index {
        let entry = |(id, bytes)| Entry { id: [id; 16], bytes, upload: 0 };
        Index { renewed: at(0), pieces: pieces.into_iter().map(entry).collect() }
    }

    fn plan(mut request: RoomRequest, before: &Index, space: Space, now_s: u64) -> Plan {
        Rules::new(LIMITS).plan(&mut request, before, space, at(now_s)).unwrap()
    }

    #[test]
    fn a_read_writes_once_a_day_and_never_creates_a_room() {
        let renewed = |before: &Index, space, now_s| {
            plan(request(1, None, &[]), before, space, now_s)
                .update
                .map(|it| it.index.renewed.served_s)
        };
        assert_eq!(renewed(&room([(1, 5)]), PLENTY, DAY_S - 1), None);
        assert_eq!(renewed(&room([(1, 5)]), Space::Bytes(0), DAY_S), Some(DAY_S));
        assert_eq!(renewed(&room([(1, 5)]), Space::ReadOnly, DAY_S), None);
        assert_eq!(renewed(&Index::default(), PLENTY, DAY_S), None);
    }

    #[test]
    fn a_room_lives_for_its_whole_lifetime_after_a_read_that_wrote_nothing() {
        let rules = Rules::new(LIMITS);
        assert!(!rules.is_expired(&room([(1, 5)]), at(DAY_S - 1 + 10 * DAY_S)));
        assert!(rules.is_expired(&room([(1, 5)]), at(11 * DAY_S + 1)));
    }

    #[test]
    fn without_a_lifetime_no_room_expires_and_only_a_full_store_evicts() {
        let rules = Rules::new(Limits { lifetime: None, ..LIMITS });
        assert!(!rules.is_expired(&room([(1, 5)]), at(10_000 * DAY_S)));
        assert!(rules.is_expired(&Index::default(), at(10_000 * DAY_S)), "it holds nothing");
        assert!(!rules.needs_eviction(LIMITS.room_bytes));
        assert!(rules.needs_eviction(LIMITS.room_bytes - 1));
        assert!(!Rules::new(LIMITS).needs_eviction(0), "a lifetime is a promise");
    }

    #[test]
    fn a_refused_piece_that_exceeds_the_headroom_of_a_small_store_starts_an_eviction() {
        let rules = Rules::new(Limits { lifetime: None, store_bytes: 16_000, ..LIMITS });
        for (length, is_needed) in [(20_000, false), (9_000, true)] {
            let mut request = request(1, Some((1, length)), &[]);
            rules.plan(&mut request, &Index::default(), Space::Bytes(5_000), at(0)).unwrap();
            assert_eq!(rules.needs_eviction(5_000), is_needed, "{length}");
        }
        assert!(rules.begin_eviction(5_000).is_needed_at(9_000));
        assert!(!rules.needs_eviction(5_000));
    }

    #[test]
    fn one_wrong_clock_expires_no_room_and_hinders_no_renewal() {
        let rules = Rules::new(LIMITS);
        let today_s = 20_000 * DAY_S;
        let clocks = [0, today_s - 365 * DAY_S, today_s, today_s + 365 * DAY_S, u64::MAX];
        for (written_s, judged_s) in clocks.into_iter().flat_map(|a| clocks.map(|b| (a, b))) {
            let room =
                Index { renewed: Time { system_s: written_s, served_s: 0 }, ..room([(1, 5)]) };
            let now = Time { system_s: judged_s, served_s: 10 * DAY_S };
            assert!(!rules.is_expired(&room, now), "{written_s} {judged_s}");
            let plan = rules.plan(&mut request(1, None, &[]), &room, PLENTY, now).unwrap();
            assert_eq!(plan.update.unwrap().index.renewed, now);
        }
        assert!(!rules.is_expired(&room([(1, 5)]), Time { system_s: 0, served_s: u64::MAX }));
    }

    #[test]
    fn a_room_with_the_most_pieces_can_only_be_compacted() {
        let mut full = room([(1, 5)]);
        full.pieces.extend(room([(2, 5); PIECES - 1]).pieces);
        let refused = plan(request(1, Some((3, 1)), &[]), &full, PLENTY, 0);
        assert_eq!(refused.refusal, Some(Refusal::RoomFull));
        assert_eq!(refused.update, None);
        assert_eq!(refused.unknown, full.pieces);
        assert_eq!(plan(request(1, Some((3, 9)), &[1]), &full, PLENTY, 0).refusal, None);
    }

    #[test]
    fn a_room_above_a_lowered_limit_may_stay_as_large_as_it_is() {
        let large = room([(1, 2 << 20)]);
        let refusal =
            |length| plan(request(1, Some((2, length)), &[1]), &large, Space::Bytes(0), 0).refusal;
        assert_eq!([2 << 20, (2 << 20) + 1].map(refusal), [None, Some(Refusal::RoomFull)]);
    }

    #[test]
    fn an_empty_piece_needs_space_too() {
        let planned = plan(request(1, Some((2, 0)), &[]), &room([(1, 5)]), Space::Bytes(0), 0);
        assert_eq!(planned.refusal, Some(Refusal::StoreFull));
    }

    #[test]
    fn growth_counts_once_and_only_if_the_change_is_made() {
        let rules = Rules::new(Limits { address_bytes: 1_000, ..LIMITS });
        for (is_done, refusal) in
            [(false, None), (true, None), (false, Some(Refusal::TooManyRooms))]
        {
            let mut request = request(1, Some((2, 600)), &[]);
            for _ in 0..2 {
                assert_eq!(
                    rules.plan(&mut request, &room([(1, 5)]), PLENTY, at(0)).unwrap().refusal,
                    refusal
                );
            }
            rules.settle(&request, is_done);
        }
    }

    #[test]
    fn a_visit_that_is_planned_again_takes_one_new_room() {
        let rules = Rules::new(Limits { address_rooms: 1, ..LIMITS });
        let refusal = |it: &mut RoomRequest| {
            rules.plan(it, &Index::default(), PLENTY, at(0)).unwrap().refusal
        };
        let mut first = request(1, Some((1, 1)), &[]);
        let mut second = request(2, Some((1, 1)), &[]);
        assert_eq!(refusal(&mut first), None);
        assert_eq!(refusal(&mut first), None);
        assert_eq!(refusal(&mut second), Some(Refusal::TooManyRooms));
    }
}
