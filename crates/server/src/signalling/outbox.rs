//! The outbox of one signalling socket: the frames that wait to be written, bounded in bytes.
//!
//! The realm queues messages, and the socket's task takes them out. Each source that messages are charged to gets a
//! share of the outbox ([`broker::admits_share`]), and the sources are served round-robin. So a flood neither displaces
//! nor delays the messages of others. All outboxes together have a limit too, which the sources share in the same way.
//! A live frame of the relay is dropped when it has waited too long.

use std::collections::VecDeque;
use std::mem;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Waker};

use broker::{Shares, Source, admits_share, charged_bytes};
use seesaw_protocol::time::Instant;
use tokio::time::Instant as Deadline;

use crate::http::websocket::{CloseFrame, Outgoing};

/// One source may use an outbox's free space divided by this number. The share is large because a school class behind
/// one address may call one host that reads slowly.
const SOURCE_DIVISOR: usize = 2;

/// How many charged bytes all outboxes may hold together. One source may take a ninth of it, which is
/// more than it may send at once.
const TOTAL_BYTES: usize = 256 * 1024 * 1024;

/// One source may use the free space of all outboxes divided by this number.
const SOURCE_DIVISOR_OF_TOTAL: usize = 8;

/// The charged bytes that an outbox may hold regardless of the total limit. So a client that reads still gets its
/// messages while other clients at its address do not read. Each socket's kernel send buffer has the same size.
const OWN_BYTES: usize = 64 * 1024;

/// A message that can expire is dropped if this many charged bytes are already queued, which leaves space for messages
/// that must arrive. A hundred guests send their host this much in a quarter of a second.
const BACKLOG_BYTES: usize = 512 * 1024;

/// About how many bytes are written at once: enough to spare system calls, and few enough that the
/// sources take turns.
const BATCH_BYTES: usize = 16 * 1024;

/// The charged bytes in all outboxes, by source.
#[derive(Debug, Default)]
pub(crate) struct Unwritten {
    shares: Mutex<Shares<Source>>,
    expired: AtomicU64,
}

impl Unwritten {
    /// The charged bytes in all outboxes.
    pub(crate) fn total(&self) -> usize {
        self.lock().total()
    }

    /// How many messages were dropped because they had waited too long.
    pub(crate) fn expired(&self) -> u64 {
        self.expired.load(Ordering::Relaxed)
    }

    /// Ignores poisoning, because nothing panics while the lock is held.
    fn lock(&self) -> MutexGuard<'_, Shares<Source>> {
        self.shares.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The frames that wait to be written on one socket.
#[derive(Debug, Default)]
pub(crate) struct Outbox {
    unwritten: Arc<Unwritten>,
    state: Mutex<State>,
    /// The socket must not be read before this time of the realm, in microseconds.
    paused_until_us: AtomicU64,
}

#[derive(Debug, Default)]
struct State {
    /// The messages of each source that has any. The first lane is the next to be written.
    lanes: VecDeque<Lane>,
    /// Charged bytes in all lanes.
    bytes: usize,
    /// The answer to the last ping, or to a refused client. It is written before all messages.
    answer: Option<Outgoing>,
    /// The closing frame, if the server closes the socket. It is written after all messages.
    closing: Option<Outgoing>,
    /// The waker of the socket's task, if the task is waiting.
    waker: Option<Waker>,
}

#[derive(Debug)]
struct Lane {
    source: Source,
    /// The queued messages, each with its deadline if it can expire.
    messages: VecDeque<(Outgoing, Option<Deadline>)>,
    /// Charged bytes.
    bytes: usize,
}

/// Messages that were taken out of a lane.
struct Batch {
    /// The messages that have not expired, concatenated.
    frames: Option<Outgoing>,
    source: Source,
    /// The charged bytes of all messages taken, including expired ones.
    bytes: usize,
    expired: u64,
}

impl Batch {
    fn fits(&self, next: &Outgoing) -> bool {
        self.frames.as_ref().is_none_or(|it| it.bytes().len() + next.bytes().len() <= BATCH_BYTES)
    }
}

/// The next action of the socket's task.
#[derive(Debug)]
pub(crate) enum Next {
    /// Write these bytes.
    Write(Outgoing),
    /// Close the socket with this frame.
    Close(Outgoing),
}

/// The error of [`Outbox::send`]: the source's share is used up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Full;

impl Outbox {
    /// An empty outbox, whose bytes count towards the total in `unwritten`.
    pub(crate) fn new(unwritten: Arc<Unwritten>) -> Self {
        Self { unwritten, state: Mutex::default(), paused_until_us: AtomicU64::new(0) }
    }

    /// Queues a message that is charged to `source`, if it fits. `capacity` is the size of the whole outbox, in charged
    /// bytes. A socket that is closing accepts no more messages.
    pub(crate) fn send(
        &self,
        message: Outgoing,
        source: Source,
        capacity: usize,
    ) -> Result<(), Full> {
        self.send_until(message, None, source, capacity)
    }

    /// Like [`Self::send`], but the message is dropped if it is still queued at `expires_at`.
    pub(crate) fn send_until(
        &self,
        message: Outgoing,
        expires_at: Option<Deadline>,
        source: Source,
        capacity: usize,
    ) -> Result<(), Full> {
        let bytes = charged_bytes(message.bytes().len());
        let mut state = self.lock();
        let lane = state.lanes.iter().position(|lane| lane.source == source);
        let held = lane.map_or(0, |lane| state.lanes[lane].bytes);
        let mut unwritten = self.unwritten.lock();
        let is_admitted = state.closing.is_none()
            && (expires_at.is_none() || state.bytes < BACKLOG_BYTES)
            && admits_share(held, bytes, state.bytes, capacity, SOURCE_DIVISOR)
            && (state.bytes + bytes <= OWN_BYTES
                || unwritten.admits(&source, bytes, TOTAL_BYTES, SOURCE_DIVISOR_OF_TOTAL));
        if !is_admitted {
            return Err(Full);
        }
        unwritten.add(source, bytes);
        drop(unwritten);
        let lane = lane.unwrap_or_else(|| {
            state.lanes.push_back(Lane { source, messages: VecDeque::new(), bytes: 0 });
            state.lanes.len() - 1
        });
        state.lanes[lane].messages.push_back((message, expires_at));
        state.lanes[lane].bytes += bytes;
        state.bytes += bytes;
        state.wake();
        Ok(())
    }

    /// Answers a ping. Only the last one is answered if the client does not read (RFC 6455 section
    /// 5.5.3).
    pub(crate) fn pong(&self, payload: &[u8]) {
        let mut state = self.lock();
        state.answer = Some(Outgoing::pong(payload));
        state.wake();
    }

    /// Closes the socket after this message is written.
    pub(crate) fn refuse(&self, message: Outgoing) {
        self.lock().answer = Some(message);
        self.close(None);
    }

    /// Closes the socket after the messages in the outbox are written.
    pub(crate) fn close(&self, frame: Option<&CloseFrame>) {
        let mut state = self.lock();
        state.closing.get_or_insert_with(|| Outgoing::close(frame));
        state.wake();
    }

    /// Whether the socket has been told to [close](Self::close).
    pub(crate) fn is_closing(&self) -> bool {
        self.lock().closing.is_some()
    }

    /// Returns the next action. If there is none yet, the task of `context` is woken when there is
    /// one.
    pub(crate) fn poll_next(&self, context: &Context<'_>) -> Poll<Next> {
        let mut state = self.lock();
        if let Some(answer) = state.answer.take() {
            return Poll::Ready(Next::Write(answer));
        }
        while let Some(batch) = state.take_batch() {
            self.unwritten.lock().remove(&batch.source, batch.bytes);
            self.unwritten.expired.fetch_add(batch.expired, Ordering::Relaxed);
            if let Some(frames) = batch.frames {
                return Poll::Ready(Next::Write(frames));
            }
        }
        if let Some(closing) = state.closing.clone() {
            return Poll::Ready(Next::Close(closing));
        }
        if state.waker.as_ref().is_none_or(|waker| !waker.will_wake(context.waker())) {
            state.waker = Some(context.waker().clone());
        }
        Poll::Pending
    }

    /// Asks the socket's task not to read before `until`.
    pub(crate) fn pause(&self, until: Instant) {
        self.paused_until_us.store(until.as_micros(), Ordering::Relaxed);
    }

    /// Whether the task must stop reading now.
    pub(crate) fn is_paused(&self) -> bool {
        self.paused_until_us.load(Ordering::Relaxed) != 0
    }

    /// Takes the pending pause, if any: the time until which the task must not read.
    pub(crate) fn take_pause(&self) -> Option<Instant> {
        if !self.is_paused() {
            return None;
        }
        let until_us = self.paused_until_us.swap(0, Ordering::Relaxed);
        Some(Instant::from_micros(until_us))
    }

    /// Ignores poisoning: the state is consistent after each statement, so a panic can't corrupt it.
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Outbox {
    /// Subtracts the messages that will never be written from the total of all outboxes.
    fn drop(&mut self) {
        for lane in &self.lock().lanes {
            self.unwritten.lock().remove(&lane.source, lane.bytes);
        }
    }
}

impl State {
    /// Takes messages of the source whose turn it is.
    fn take_batch(&mut self) -> Option<Batch> {
        let mut lane = self.lanes.pop_front()?;
        let mut batch = Batch { frames: None, source: lane.source, bytes: 0, expired: 0 };
        while let Some((next, expires_at)) = lane.messages.pop_front_if(|(it, _)| batch.fits(it)) {
            batch.bytes += charged_bytes(next.bytes().len());
            match &mut batch.frames {
                _ if expires_at.is_some_and(|at| at <= Deadline::now()) => batch.expired += 1,
                Some(frames) => frames.append(&next),
                None => batch.frames = Some(next),
            }
        }
        lane.bytes -= batch.bytes;
        self.bytes -= batch.bytes;
        if !lane.messages.is_empty() {
            self.lanes.push_back(lane);
        } else if self.lanes.is_empty() {
            // An idle client keeps no buffer.
            self.lanes = VecDeque::new();
        }
        Some(batch)
    }

    fn wake(&mut self) {
        if let Some(waker) = mem::take(&mut self.waker) {
            waker.wake();
        }
    }
}

#[cfg(test)]
mod tests {
    use std::net::{IpAddr, Ipv4Addr};

    use super::*;

    const CAPACITY: usize = 300_000;

    fn source(number: u8) -> Source {
        Source::from(IpAddr::from(Ipv4Addr::new(192, 0, 2, number)))
    }

    fn message(letter: u8, bytes: usize) -> Outgoing {
        Outgoing::text(bytes, |buffer| buffer.resize(buffer.len() + bytes, letter))
    }

    fn next(outbox: &Outbox) -> Option<Vec<u8>> {
        match outbox.poll_next(&Context::from_waker(Waker::noop())) {
            Poll::Ready(Next::Write(frame)) => Some(frame.bytes().to_vec()),
            Poll::Ready(Next::Close(_)) | Poll::Pending => None,
        }
    }

    /// Sends until the outbox is full for this source, and returns the number of messages.
    fn fill(outbox: &Outbox, number: u8) -> usize {
        let send = || outbox.send(message(b'f', 740), source(number), CAPACITY);
        (0..).take_while(|_| send().is_ok()).count()
    }

    #[tokio::test(start_paused = true)]
    async fn a_message_that_has_expired_is_omitted_and_the_others_keep_their_order() {
        let outbox = Outbox::default();
        let second = std::time::Duration::from_secs(1);
        let after = |seconds| Some(Deadline::now() + second * seconds);
        for (letter, expires_at) in [(b'a', after(1)), (b'b', None), (b'c', after(2))] {
            outbox.send_until(message(letter, 1), expires_at, source(1), CAPACITY).unwrap();
        }
        outbox.send_until(message(b'd', 1), after(1), source(2), CAPACITY).unwrap();
        tokio::time::advance(second).await;
        assert_eq!(next(&outbox).unwrap(), b"\x81\x01b\x81\x01c");
        assert_eq!(next(&outbox), None);
        assert_eq!(outbox.unwritten.expired(), 2);
        assert_eq!(outbox.unwritten.total(), 0);
    }

    #[test]
    fn messages_that_may_expire_leave_space_for_the_others() {
        let outbox = Outbox::default();
        let capacity = broker::limits::SIGNAL_OUTBOX_BYTES;
        let live =
            || outbox.send_until(message(b'a', 1_000), Some(Deadline::now()), source(1), capacity);
        while live().is_ok() {}
        assert_eq!(outbox.send(message(b'b', 1_000), source(1), capacity), Ok(()));
    }

    #[test]
    fn a_flood_from_one_source_leaves_space_for_others() {
        let outbox = Outbox::default();
        let flood = fill(&outbox, 1);
        assert!((95..=100).contains(&flood), "a third of the capacity holds 100, not {flood}");
        assert_eq!(outbox.send(message(b'a', 740), source(2), CAPACITY), Ok(()));
    }

    #[test]
    fn sources_take_turns_and_the_order_of_each_is_kept() {
        let outbox = Outbox::default();
        fill(&outbox, 1);
        for letter in *b"ab" {
            assert_eq!(outbox.send(message(letter, 3), source(2), CAPACITY), Ok(()));
        }
        assert!(next(&outbox).is_some_and(|batch| batch.ends_with(b"fff")));
        assert_eq!(next(&outbox), Some(b"\x81\x03aaa\x81\x03bbb".to_vec()));
        while next(&outbox).is_some() {}
        assert_eq!(outbox.unwritten.total(), 0);
    }

    #[test]
    fn one_source_can_not_fill_the_memory_with_messages_that_nobody_reads() {
        let unwritten = Arc::new(Unwritten::default());
        let capacity = 4_000_000;
        let send =
            |outbox: &Outbox, number| outbox.send(message(b'f', 9_740), source(number), capacity);
        let outboxes: Vec<_> = (0..100).map(|_| Outbox::new(Arc::clone(&unwritten))).collect();
        for outbox in &outboxes {
            while send(outbox, 1).is_ok() {}
        }
        assert!(unwritten.total() < TOTAL_BYTES / 9 + 100 * OWN_BYTES, "{}", unwritten.total());
        assert_eq!(send(&Outbox::new(Arc::clone(&unwritten)), 1), Ok(()), "a client that reads");
        let other = Outbox::new(Arc::clone(&unwritten));
        assert!((0..100).all(|_| send(&other, 2).is_ok()), "another source has its own share");
        drop((outboxes, other));
        assert_eq!(unwritten.total(), 0);
    }

    #[test]
    fn a_closing_outbox_writes_what_it_holds_and_takes_nothing_more() {
        let outbox = Outbox::default();
        assert_eq!(outbox.send(message(b'a', 1), source(1), CAPACITY), Ok(()));
        outbox.close(None);
        assert_eq!(outbox.send(message(b'b', 1), source(1), CAPACITY), Err(Full));
        assert_eq!(next(&outbox), Some(b"\x81\x01a".to_vec()));
        let closing = outbox.poll_next(&Context::from_waker(Waker::noop()));
        assert!(matches!(closing, Poll::Ready(Next::Close(frame)) if frame.bytes() == b"\x88\x00"));
    }

    #[test]
    fn only_the_last_ping_is_answered() {
        let outbox = Outbox::default();
        outbox.pong(b"1");
        outbox.pong(b"2");
        assert_eq!(next(&outbox), Some(b"\x8a\x012".to_vec()));
        assert_eq!(next(&outbox), None);
    }

    #[test]
    fn a_pause_is_taken_once() {
        let outbox = Outbox::default();
        assert_eq!(outbox.take_pause(), None);
        outbox.pause(Instant::from_micros(7));
        assert_eq!(outbox.take_pause(), Some(Instant::from_micros(7)));
        assert_eq!(outbox.take_pause(), None);
    }
}
