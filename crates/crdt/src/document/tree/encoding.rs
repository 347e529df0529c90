//! The bytes of a tree and of a summary. For `serde`, each is one string of bytes.
//!
//! ```text
//! tree    = FORMAT seen node*
//! summary = FORMAT seen (dot hash:8)*
//! seen    = count (writer − previous writer, span+)*
//! span    = length·4 + another follows·2 + has a gap, [gap since the previous span or since 1]
//! node    = dot parent header [origin] [zigzag(clock − previous clock)] length value
//! header  = 0 label:4 flags:1 | 1 + index among the headers that were spelled out
//! flags   = form + yields·8 + has an origin·16 + has a clock·32
//! dot     = 0 (the root) | 1 writer number | 2 + 2·zigzag(step) | 3 + 2·(index of writer) number
//! ```
//!
//! Numbers without a width are varints. A step leads from the previous dot, parent or origin.
//! The decoder's time and memory follow the length of its input, whatever the numbers say.
//!
//! Two earlier formats are still read. The headers of format 1 have no flags. Format 2 lacks the two
//! forms for counters with many writers.

use alloc::vec::Vec;
use core::fmt::{self, Formatter};

use serde::{
    Deserialize, Deserializer, Serialize, Serializer,
    de::{Error, SeqAccess, Visitor},
};

use super::{
    Summary, Tree,
    summary::{MAX_RUNS, Run},
};
use crate::document::{
    dots::{Dot, Dots, Span},
    nodes::{Form, Node},
    varint::{put, take, unzigzag, zigzag},
};

/// The version of the encoding.
const FORMAT: u8 = 3;

/// The version without [`Form::Archive`] and [`Form::ShortAssignment`].
const FORMAT_WITHOUT_ARCHIVES: u8 = 2;

/// The version whose nodes are all [`Form::Legacy`].
const LEGACY_FORMAT: u8 = 1;

/// The most headers that get an index, which then takes one byte. Others are always spelled out.
const MAX_HEADERS: usize = 127;

/// What a small delta takes beyond its size, for the writers and headers that it spells out.
const SPARE_BYTES: usize = 48;

/// What many nodes have in common.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Header {
    label: u32,
    form: Form,
    yields: bool,
    has_origin: bool,
    has_clock: bool,
}

impl Header {
    fn of(node: &Node) -> Self {
        Self {
            label: node.label,
            form: node.form,
            yields: node.yields,
            has_origin: node.is_copy(),
            has_clock: node.clock != 0,
        }
    }

    fn encode(self, bytes: &mut Vec<u8>) {
        let flags = self.form as u8
            | u8::from(self.yields) << 3
            | u8::from(self.has_origin) << 4
            | u8::from(self.has_clock) << 5;
        bytes.extend_from_slice(&self.label.to_le_bytes());
        bytes.push(flags);
    }

    fn decode(input: &mut Input<'_>) -> Option<Self> {
        let label = u32::from_le_bytes(input.slice(4)?.try_into().ok()?);
        let flags = if input.format == LEGACY_FORMAT { 0 } else { input.slice(1)?[0] };
        let form = match flags & 0b1100_0111 {
            0 => Form::Legacy,
            1 => Form::Value,
            2 => Form::Key,
            3 => Form::Row,
            4 => Form::Share,
            5 => Form::Assignment,
            6 if input.format == FORMAT => Form::Archive,
            7 if input.format == FORMAT => Form::ShortAssignment,
            _ => return None,
        };
        let has = |bit: u8| flags >> bit & 1 == 1;
        Some(Self { label, form, yields: has(3), has_origin: has(4), has_clock: has(5) })
    }
}

/// What the numbers of a node are relative to.
#[derive(Default)]
struct Previous {
    dot: Dot,
    parent: Dot,
    origin: Dot,
    clock: u32,
}

pub(in crate::document) fn encode_tree(tree: &Tree) -> Vec<u8> {
    let mut output = Output::new(&tree.seen, tree.size() + SPARE_BYTES);
    let mut previous = Previous::default();
    let mut headers = Vec::new();
    for node in tree.nodes.iter() {
        output.dot(&mut previous.dot, node.dot);
        output.dot(&mut previous.parent, node.parent);
        let header = Header::of(node);
        let index = headers.iter().position(|other| *other == header);
        output.count(index.map_or(0, |index| index + 1));
        if index.is_none() {
            header.encode(&mut output.bytes);
            if headers.len() < MAX_HEADERS {
                headers.push(header);
            }
        }
        if header.has_origin {
            output.dot(&mut previous.origin, node.origin);
        }
        if header.has_clock {
            put(&mut output.bytes, zigzag(i64::from(node.clock) - i64::from(previous.clock)));
            previous.clock = node.clock;
        }
        output.count(node.value.len());
        output.bytes.extend_from_slice(&node.value);
    }
    output.bytes
}

pub(in crate::document) fn decode_tree(bytes: &[u8]) -> Option<Tree> {
    let (mut input, seen) = Input::new(bytes)?;
    let mut tree = Tree { seen, ..Tree::default() };
    let mut previous = Previous::default();
    let mut headers = Vec::new();
    while !input.bytes.is_empty() {
        let dot = input.next_dot(&mut previous.dot).filter(|dot| tree.seen.contains(*dot))?;
        let parent = input.dot(&mut previous.parent)?;
        let header = if let Some(index) = input.count()?.checked_sub(1) {
            *headers.get(index)?
        } else {
            headers.push(Header::decode(&mut input)?);
            *headers.last()?
        };
        let origin = if header.has_origin { input.origin(&mut previous.origin)? } else { dot };
        let clock = if header.has_clock { input.clock(&mut previous.clock)? } else { 0 };
        let length = input.count()?;
        let value = input.slice(length)?.into();
        let Header { label, form, yields, .. } = header;
        tree.push(Node { dot, origin, parent, label, clock, form, yields, value });
    }
    let has_orphan = tree.nodes.iter().any(|node| tree.is_removed(node.parent));
    if has_orphan {
        return None;
    }
    Some(tree)
}

fn encode_summary(summary: &Summary) -> Vec<u8> {
    let mut output = Output::new(&summary.seen, 0);
    let mut last = Dot::ROOT;
    for run in &summary.runs {
        output.dot(&mut last, run.start);
        output.bytes.extend_from_slice(&run.hash.to_le_bytes());
    }
    output.bytes
}

fn decode_summary(bytes: &[u8]) -> Option<Summary> {
    let (mut input, seen) = Input::new(bytes)?;
    let mut last = Dot::ROOT;
    let mut runs = Vec::new();
    while !input.bytes.is_empty() && runs.len() < MAX_RUNS {
        let start = input.next_dot(&mut last)?;
        runs.push(Run { start, hash: u64::from_le_bytes(input.slice(8)?.try_into().ok()?) });
    }
    if !input.bytes.is_empty() {
        return None;
    }
    Some(Summary { seen, runs })
}

struct Output {
    bytes: Vec<u8>,
    writers: Vec<u64>,
}

impl Output {
    /// Starts with the format and the seen dots.
    fn new(seen: &Dots, capacity: usize) -> Self {
        let mut output = Self { bytes: Vec::with_capacity(capacity), writers: Vec::new() };
        for span in seen.spans() {
            if output.writers.last() != Some(&span.writer) {
                output.writers.push(span.writer);
            }
        }
        output.bytes.push(FORMAT);
        output.count(output.writers.len());
        let mut writer = 0;
        let mut end = 1;
        let mut is_first = true;
        let mut spans = seen.spans().peekable();
        while let Some(span) = spans.next() {
            if is_first {
                put(&mut output.bytes, span.writer - writer);
                writer = span.writer;
                end = 1;
            }
            let has_more = spans.peek().is_some_and(|next| next.writer == writer);
            let flags = u64::from(has_more) << 1 | u64::from(span.start > end);
            put(&mut output.bytes, u64::from(span.end - span.start) << 2 | flags);
            if span.start > end {
                put(&mut output.bytes, (span.start - end).into());
            }
            end = span.end;
            is_first = !has_more;
        }
        output
    }

    fn count(&mut self, count: usize) {
        put(&mut self.bytes, count as u64);
    }

    fn dot(&mut self, last: &mut Dot, dot: Dot) {
        if dot == Dot::ROOT {
            return self.count(0);
        }
        if dot.writer == last.writer {
            put(&mut self.bytes, 2 + 2 * zigzag(i64::from(dot.number) - i64::from(last.number)));
        } else {
            if let Ok(index) = self.writers.binary_search(&{ dot.writer }) {
                self.count(3 + 2 * index);
            } else {
                self.count(1);
                put(&mut self.bytes, dot.writer);
            }
            put(&mut self.bytes, dot.number.into());
        }
        *last = dot;
    }
}

struct Input<'a> {
    format: u8,
    bytes: &'a [u8],
    writers: Vec<u64>,
}

impl<'a> Input<'a> {
    /// Reads the format and the seen dots.
    fn new(bytes: &'a [u8]) -> Option<(Self, Dots)> {
        let (&format, bytes) = bytes.split_first().filter(|(format, _)| is_known(**format))?;
        let mut input = Self { format, bytes, writers: Vec::new() };
        let mut seen = Dots::default();
        let mut writer = 0_u64;
        for _ in 0..input.count()? {
            writer = writer.checked_add(take(&mut input.bytes)?)?;
            input.writers.push(writer);
            let mut end = 1_u32;
            let mut has_more = true;
            while has_more {
                let head = take(&mut input.bytes)?;
                let start = end.checked_add(if head & 1 == 0 { 0 } else { input.number()? })?;
                end = start.checked_add(u32::try_from(head >> 2).ok()?)?;
                seen.insert(Span { writer, start, end });
                has_more = head & 2 != 0;
            }
        }
        Some((input, seen))
    }

    fn count(&mut self) -> Option<usize> {
        take(&mut self.bytes)?.try_into().ok()
    }

    fn number(&mut self) -> Option<u32> {
        take(&mut self.bytes)?.try_into().ok()
    }

    fn slice(&mut self, length: usize) -> Option<&'a [u8]> {
        let (slice, rest) = self.bytes.split_at_checked(length)?;
        self.bytes = rest;
        Some(slice)
    }

    fn dot(&mut self, last: &mut Dot) -> Option<Dot> {
        *last = match take(&mut self.bytes)? {
            0 => return Some(Dot::ROOT),
            1 => Dot { writer: take(&mut self.bytes)?, number: self.number()? },
            code if code % 2 == 0 => {
                let number = i64::from(last.number) + unzigzag(code / 2 - 1);
                Dot { writer: last.writer, number: number.try_into().ok()? }
            }
            code => {
                let writer = *self.writers.get(usize::try_from(code / 2 - 1).ok()?)?;
                Dot { writer, number: self.number()? }
            }
        };
        Some(*last)
    }

    /// Reads a dot that a write can have.
    fn origin(&mut self, last: &mut Dot) -> Option<Dot> {
        self.dot(last).filter(|dot| dot.number != 0 && dot.number != u32::MAX)
    }

    fn clock(&mut self, last: &mut u32) -> Option<u32> {
        let step = unzigzag(take(&mut self.bytes)?);
        *last = i64::from(*last).checked_add(step)?.try_into().ok()?;
        Some(*last)
    }

    /// Reads a dot that must follow the last one.
    fn next_dot(&mut self, last: &mut Dot) -> Option<Dot> {
        let previous = *last;
        self.dot(last).filter(|dot| previous.is_before(*dot))
    }
}

fn is_known(format: u8) -> bool {
    matches!(format, LEGACY_FORMAT | FORMAT_WITHOUT_ARCHIVES | FORMAT)
}

impl Serialize for Tree {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(&encode_tree(self))
    }
}

impl<'de> Deserialize<'de> for Tree {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_bytes(Decoder(decode_tree))
    }
}

impl Serialize for Summary {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(&encode_summary(self))
    }
}

impl<'de> Deserialize<'de> for Summary {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_bytes(Decoder(decode_summary))
    }
}

struct Decoder<T>(fn(&[u8]) -> Option<T>);

impl<'de, T> Visitor<'de> for Decoder<T> {
    type Value = T;

    fn expecting(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.write_str("bytes")
    }

    fn visit_bytes<E: Error>(self, bytes: &[u8]) -> Result<T, E> {
        let is_known = bytes.first().is_some_and(|&format| is_known(format));
        let reason = if is_known { "the bytes are damaged" } else { "the format is unknown" };
        self.0(bytes).ok_or_else(|| E::custom(reason))
    }

    /// JSON has no bytes, and writes a list of numbers.
    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<T, A::Error> {
        let mut bytes = Vec::new();
        while let Some(byte) = list.next_element()? {
            bytes.push(byte);
        }
        self.visit_bytes(&bytes)
    }
}
