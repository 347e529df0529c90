//! The frames of a WebSocket (RFC 6455), as the server reads and writes them.
//!
//! Tungstenite parses and writes the frame headers, but its connection type is not used, for two reasons. Each
//! connection keeps a read buffer, which is most of what an idle client costs. And a connection hides frames from its
//! caller, so pings and empty continuations could not be charged to the rate limit. Here all sockets of a thread read
//! into one buffer, and a [`Decoder`] keeps only an incomplete message.

use std::borrow::Cow;
use std::io::Cursor;
use std::time::Duration;

use seesaw_protocol::limits;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader, copy_buf, sink};
use tokio::time::timeout;
use tungstenite::protocol::frame::FrameHeader;
use tungstenite::protocol::frame::coding::{Control, Data, OpCode};

/// The longest payload of a control frame, in bytes (RFC 6455 section 5.5).
const CONTROL_BYTES: usize = 125;

/// How long the closing handshake may take in each direction before the connection is dropped.
/// Short enough for the whole server to stop within a second.
const CLOSE_TIMEOUT: Duration = Duration::from_millis(400);

/// The maximum number of bytes that are read and ignored while the server waits for the client to close its side.
const DRAIN_BYTES: u64 = 1024 * 1024;

/// The longest header that a server writes, in bytes.
const MAX_HEADER_BYTES: usize = 10;

/// The kind of the first frame in the input.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Incoming {
    /// The last frame of a message, with the whole message. Text and binary messages are not distinguished.
    Message(Vec<u8>),
    /// A fragment of a message, other than the last.
    Part,
    /// A ping with its payload, which the pong repeats.
    Ping(Vec<u8>),
    /// A pong.
    Pong,
    /// The client closes the connection. The answer repeats its code, if it gives one (RFC 6455
    /// section 5.5.1).
    Close(Option<CloseFrame>),
}

/// The frames break the rules of RFC 6455.
const PROTOCOL_ERROR: CloseFrame = CloseFrame::new(1002, "protocol error");

/// A message is longer than [`limits::SIGNAL_BYTES`].
const TOO_LONG: CloseFrame = CloseFrame::new(1009, "message too long");

/// The reason in a closing frame is not valid UTF-8.
const NOT_TEXT: CloseFrame = CloseFrame::new(1007, "not a text in UTF-8");

/// Decodes frames and reassembles fragmented messages.
#[derive(Debug, Default)]
pub(crate) struct Decoder {
    /// The fragments received so far, while a message is incomplete.
    parts: Option<Vec<u8>>,
}

impl Decoder {
    /// Decodes the first frame of `input`. Returns the frame and its length in bytes, or `None` if it is incomplete.
    /// The error is the frame with which to close the socket.
    pub(crate) fn decode(&mut self, input: &[u8]) -> Result<Option<(Incoming, usize)>, CloseFrame> {
        let mut cursor = Cursor::new(input);
        let header = FrameHeader::parse(&mut cursor).map_err(|_| PROTOCOL_ERROR)?;
        let Some((header, length)) = header else {
            return Ok(None);
        };
        let length = usize::try_from(length).map_err(|_| TOO_LONG)?;
        let mask = self.check(&header, length)?;
        let start = usize::try_from(cursor.position()).map_err(|_| PROTOCOL_ERROR)?;
        let end = start.checked_add(length).ok_or(TOO_LONG)?;
        let Some(masked) = input.get(start..end) else {
            return Ok(None);
        };
        Ok(Some((self.incoming(&header, masked, mask)?, end)))
    }

    /// Checks a header before its payload has arrived, and returns the mask.
    fn check(&self, header: &FrameHeader, length: usize) -> Result<[u8; 4], CloseFrame> {
        let reserved = header.rsv1 || header.rsv2 || header.rsv3;
        let allowed = match header.opcode {
            OpCode::Control(_) => header.is_final && length <= CONTROL_BYTES,
            OpCode::Data(Data::Continue) => self.parts.is_some(),
            OpCode::Data(_) => self.parts.is_none(),
        };
        if reserved || !allowed {
            return Err(PROTOCOL_ERROR);
        }
        // A client must mask every frame (RFC 6455 section 5.1).
        let mask = header.mask.ok_or(PROTOCOL_ERROR)?;
        let earlier = match header.opcode {
            OpCode::Control(_) => 0,
            OpCode::Data(_) => self.parts.as_ref().map_or(0, Vec::len),
        };
        if earlier.saturating_add(length) > limits::SIGNAL_BYTES {
            return Err(TOO_LONG);
        }
        Ok(mask)
    }

    fn incoming(
        &mut self,
        header: &FrameHeader,
        masked: &[u8],
        mask: [u8; 4],
    ) -> Result<Incoming, CloseFrame> {
        Ok(match header.opcode {
            OpCode::Control(Control::Ping) => Incoming::Ping(unmasked(Vec::new(), masked, mask)),
            OpCode::Control(Control::Pong) => Incoming::Pong,
            OpCode::Control(_) => Incoming::Close(echo(&unmasked(Vec::new(), masked, mask))?),
            OpCode::Data(_) => {
                let parts = unmasked(self.parts.take().unwrap_or_default(), masked, mask);
                if header.is_final {
                    return Ok(Incoming::Message(parts));
                }
                self.parts = Some(parts);
                Incoming::Part
            }
        })
    }
}

/// The answer to a closing frame with this payload (RFC 6455 sections 5.5.1 and 7.4).
fn echo(payload: &[u8]) -> Result<Option<CloseFrame>, CloseFrame> {
    if payload.is_empty() {
        return Ok(None);
    }
    let (code, reason) = payload.split_first_chunk().ok_or(PROTOCOL_ERROR)?;
    let code = u16::from_be_bytes(*code);
    if !matches!(code, 1000..=1003 | 1007..=1014 | 3000..=4999) {
        return Err(PROTOCOL_ERROR);
    }
    str::from_utf8(reason).map_err(|_| NOT_TEXT)?;
    Ok(Some(CloseFrame::new(code, "")))
}

/// `before` with the unmasked bytes appended.
fn unmasked(mut before: Vec<u8>, masked: &[u8], mask: [u8; 4]) -> Vec<u8> {
    let start = before.len();
    before.extend_from_slice(masked);
    let key = u32::from_ne_bytes(mask);
    let (words, rest) = before[start..].as_chunks_mut::<4>();
    for word in words {
        *word = (u32::from_ne_bytes(*word) ^ key).to_ne_bytes();
    }
    for (byte, key) in rest.iter_mut().zip(mask) {
        *byte ^= key;
    }
    before
}

/// Writes `last`, which ends with a closing frame, and waits until the client has closed its side. Closing a connection
/// with unread bytes resets it, and the client might then miss the frame.
pub(crate) async fn finish<S: AsyncRead + AsyncWrite + Unpin>(mut stream: S, last: &Outgoing) {
    let write = async {
        stream.write_all(last.bytes()).await?;
        stream.shutdown().await
    };
    if matches!(timeout(CLOSE_TIMEOUT, write).await, Ok(Ok(()))) {
        // Keep the buffer small: at shutdown, all sockets allocate one at the same time.
        let mut unread = BufReader::with_capacity(512, stream.take(DRAIN_BYTES));
        let _ = timeout(CLOSE_TIMEOUT, copy_buf(&mut unread, &mut sink())).await;
    }
}

/// An encoded frame, ready to be written.
#[derive(Clone, Debug)]
pub(crate) struct Outgoing {
    /// The frame, after some unused bytes.
    buffer: Vec<u8>,
    start: usize,
}

/// Why the server closes a socket: a code and a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct CloseFrame {
    pub(crate) code: u16,
    pub(crate) reason: Cow<'static, str>,
}

impl CloseFrame {
    pub(crate) const fn new(code: u16, reason: &'static str) -> Self {
        Self { code, reason: Cow::Borrowed(reason) }
    }
}

impl Outgoing {
    /// A text message. `write` appends the payload to the given buffer, and `capacity` is its expected length.
    pub(crate) fn text(capacity: usize, write: impl FnOnce(&mut Vec<u8>)) -> Self {
        Self::frame(OpCode::Data(Data::Text), capacity, write)
    }

    /// A binary message.
    pub(crate) fn binary(payload: &[u8]) -> Self {
        let write = |buffer: &mut Vec<u8>| buffer.extend_from_slice(payload);
        Self::frame(OpCode::Data(Data::Binary), payload.len(), write)
    }

    /// The answer to a ping.
    pub(crate) fn pong(payload: &[u8]) -> Self {
        let write = |buffer: &mut Vec<u8>| buffer.extend_from_slice(payload);
        Self::frame(OpCode::Control(Control::Pong), payload.len(), write)
    }

    /// A closing frame, with a code and a reason if there are any.
    pub(crate) fn close(frame: Option<&CloseFrame>) -> Self {
        let write = |buffer: &mut Vec<u8>| {
            if let Some(CloseFrame { code, reason }) = frame {
                buffer.extend_from_slice(&code.to_be_bytes());
                buffer.extend_from_slice(reason.as_bytes());
            }
        };
        Self::frame(OpCode::Control(Control::Close), CONTROL_BYTES, write)
    }

    fn frame(opcode: OpCode, capacity: usize, write: impl FnOnce(&mut Vec<u8>)) -> Self {
        let mut buffer = Vec::with_capacity(MAX_HEADER_BYTES + capacity);
        buffer.resize(MAX_HEADER_BYTES, 0);
        write(&mut buffer);
        let length = (buffer.len() - MAX_HEADER_BYTES) as u64;
        let header = FrameHeader { opcode, ..FrameHeader::default() };
        let start = MAX_HEADER_BYTES - header.len(length);
        let mut place = &mut buffer[start..MAX_HEADER_BYTES];
        header.format(length, &mut place).expect("the place has the header's length");
        Self { buffer, start }
    }

    /// The bytes to write.
    pub(crate) fn bytes(&self) -> &[u8] {
        &self.buffer[self.start..]
    }

    /// Skips the first `bytes` bytes, which have been written.
    pub(crate) fn advance(&mut self, bytes: usize) {
        self.start += bytes;
    }

    /// Appends a frame that is to be written after this one.
    pub(crate) fn append(&mut self, next: &Self) {
        self.buffer.extend_from_slice(next.bytes());
    }
}

/// For fuzzers: decodes any bytes, which arrive in pieces of `piece` bytes.
///
/// # Panics
///
/// If the decoder would buffer more than the longest message, or the frames depend on how the bytes are split.
pub fn check_frames(bytes: &[u8], piece: usize) {
    /// The last 4 bytes are for the mask in a client's header.
    const MAX_BUFFERED_BYTES: usize = limits::SIGNAL_BYTES + CONTROL_BYTES + MAX_HEADER_BYTES + 4;
    let decode = |piece: usize| {
        let mut decoder = Decoder::default();
        let mut unread = Vec::new();
        let mut frames = Vec::new();
        for arrived in bytes.chunks(piece.max(1)) {
            unread.extend_from_slice(arrived);
            while let Some(decoded) = decoder.decode(&unread).transpose() {
                let Ok((frame, length)) = decoded else { return (frames, decoded.err()) };
                unread.drain(..length);
                frames.push(frame);
            }
            let kept = decoder.parts.as_ref().map_or(0, Vec::len);
            let announced = FrameHeader::parse(&mut Cursor::new(&unread)).ok().flatten();
            let awaited = announced.map_or(unread.len() as u64, |(_, length)| length);
            assert!(awaited.saturating_add(kept as u64) <= MAX_BUFFERED_BYTES as u64);
        }
        (frames, None)
    };
    assert_eq!(decode(piece), decode(bytes.len()));
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;
    use tungstenite::protocol::frame::Frame;

    use super::*;

    const MASK: [u8; 4] = [1, 2, 3, 4];

    fn from_client(opcode: OpCode, is_final: bool, payload: &[u8]) -> Vec<u8> {
        let header = FrameHeader { opcode, is_final, mask: Some(MASK), ..FrameHeader::default() };
        let mut bytes = Vec::new();
        Frame::from_payload(header, payload.to_vec().into()).format(&mut bytes).expect("a frame");
        bytes
    }

    const TEXT: OpCode = OpCode::Data(Data::Text);
    const CONTINUE: OpCode = OpCode::Data(Data::Continue);
    const PING: OpCode = OpCode::Control(Control::Ping);

    #[test]
    fn a_message_of_several_frames_is_collected_and_pings_may_come_between_them() {
        let mut decoder = Decoder::default();
        let frames = [
            (from_client(TEXT, false, b"a lon"), Incoming::Part),
            (from_client(PING, true, b"there?"), Incoming::Ping(b"there?".to_vec())),
            (from_client(CONTINUE, false, b""), Incoming::Part),
            (from_client(CONTINUE, true, b"g one"), Incoming::Message(b"a long one".to_vec())),
            (from_client(OpCode::Control(Control::Close), true, b""), Incoming::Close(None)),
        ];
        for (mut bytes, expected) in frames {
            for end in 0..bytes.len() {
                assert_eq!(decoder.decode(&bytes[..end]), Ok(None), "the frame is incomplete");
            }
            let length = bytes.len();
            bytes.extend_from_slice(b"more");
            assert_eq!(decoder.decode(&bytes), Ok(Some((expected, length))));
        }
    }

    #[test]
    fn frames_that_break_the_rules_are_violations() {
        let mut unmasked = from_client(TEXT, true, b"hello");
        unmasked[1] &= 0x7f;
        let mut reserved_bit = from_client(TEXT, true, b"hello");
        reserved_bit[0] |= 0x40;
        let mut unknown_opcode = from_client(TEXT, true, b"hello");
        unknown_opcode[0] |= 0x0f;
        let long_ping = from_client(PING, true, &[0; CONTROL_BYTES + 1]);
        let ping_in_parts = from_client(PING, false, b"");
        let nothing_to_continue = from_client(CONTINUE, true, b"");
        for bytes in
            [unmasked, reserved_bit, unknown_opcode, long_ping, ping_in_parts, nothing_to_continue]
        {
            assert_eq!(Decoder::default().decode(&bytes), Err(PROTOCOL_ERROR), "{bytes:?}");
        }
        let mut decoder = Decoder::default();
        let first = from_client(TEXT, false, b"a");
        assert_eq!(decoder.decode(&first), Ok(Some((Incoming::Part, first.len()))));
        assert_eq!(decoder.decode(&first), Err(PROTOCOL_ERROR), "a message in a message");
    }

    #[test]
    fn a_message_that_is_too_long_is_a_violation_as_soon_as_its_header_arrives() {
        let longest = from_client(TEXT, true, &vec![b'x'; limits::SIGNAL_BYTES]);
        assert!(matches!(Decoder::default().decode(&longest), Ok(Some(_))));
        let longer = from_client(TEXT, true, &vec![b'x'; limits::SIGNAL_BYTES + 1]);
        assert_eq!(Decoder::default().decode(&longer[..14]), Err(TOO_LONG));
        let mut decoder = Decoder::default();
        let part = from_client(TEXT, false, &vec![b'x'; limits::SIGNAL_BYTES]);
        assert!(matches!(decoder.decode(&part), Ok(Some(_))));
        assert_eq!(decoder.decode(&from_client(CONTINUE, true, b"x")), Err(TOO_LONG));
    }

    #[test]
    fn the_length_of_a_continuation_does_not_wrap() {
        for length in [1 << 40, 1 << 63, u64::MAX - 14, u64::MAX - 1, u64::MAX] {
            let mut decoder = Decoder::default();
            assert!(matches!(decoder.decode(&from_client(TEXT, false, b"{")), Ok(Some(_))));
            let header = [&[0x80, 0xff], &length.to_be_bytes()[..], &MASK].concat();
            assert_eq!(decoder.decode(&header), Err(TOO_LONG), "{length}");
        }
    }

    #[test]
    fn the_code_of_a_closing_frame_is_checked_and_repeated() {
        let answer = |payload: &[u8]| {
            let frame = from_client(OpCode::Control(Control::Close), true, payload);
            Decoder::default().decode(&frame).map(|decoded| decoded.expect("it is whole").0)
        };
        for code in [1000_u16, 1001, 1011, 3000, 4999] {
            let payload = [&code.to_be_bytes()[..], b"bye"].concat();
            assert_eq!(answer(&payload), Ok(Incoming::Close(Some(CloseFrame::new(code, "")))));
        }
        for code in [0_u16, 999, 1004, 1005, 1006, 1015, 2999, 5000] {
            assert_eq!(answer(&code.to_be_bytes()), Err(PROTOCOL_ERROR), "{code}");
        }
        assert_eq!(answer(&[3]), Err(PROTOCOL_ERROR));
        assert_eq!(answer(&[3, 0xe8, 0xff]), Err(NOT_TEXT));
    }

    #[test]
    fn tungstenite_reads_what_is_written() {
        for length in [0, 1, 125, 126, 65_535, 65_536, 70_000] {
            let text = vec![b'x'; length];
            let frame = Outgoing::text(0, |buffer| buffer.extend_from_slice(&text));
            let mut cursor = Cursor::new(frame.bytes());
            let header = FrameHeader::parse(&mut cursor).expect("a header").expect("whole");
            let start = usize::try_from(cursor.position()).expect("small");
            assert_eq!(header.1, length as u64);
            assert_eq!(header.0.opcode, TEXT);
            assert!(header.0.is_final);
            assert_eq!(header.0.mask, None);
            assert_eq!(frame.bytes()[start..], text);
        }
        let close = Outgoing::close(Some(&CloseFrame::new(4000, "replaced")));
        assert_eq!(close.bytes(), b"\x88\x0a\x0f\xa0replaced");
        assert_eq!(Outgoing::close(None).bytes(), b"\x88\x00");
        let mut pong = Outgoing::pong(b"hi");
        pong.append(&Outgoing::pong(b""));
        assert_eq!(pong.bytes(), b"\x8a\x02hi\x8a\x00");
        pong.advance(3);
        assert_eq!(pong.bytes(), b"i\x8a\x00");
    }

    /// Browsers report a closed socket to the page when the connection ends.
    #[tokio::test(start_paused = true)]
    async fn the_connection_ends_right_after_the_closing_frame() {
        let (server, mut client) = tokio::io::duplex(1_000);
        let started = tokio::time::Instant::now();
        let read = async move {
            let mut received = Vec::new();
            client.read_to_end(&mut received).await.expect("memory has no errors");
            received
        };
        let frame = Outgoing::close(None);
        let ((), received) = tokio::join!(finish(server, &frame), read);
        assert_eq!(received, b"\x88\x00");
        assert!(started.elapsed() < CLOSE_TIMEOUT, "{:?}", started.elapsed());
    }

    /// A masked frame of any kind, with a length that may be true or near a bound.
    fn frame() -> impl Strategy<Value = Vec<u8>> {
        let first =
            prop::sample::select(vec![0x00, 0x00, 0x01, 0x80, 0x81, 0x82, 0x88, 0x89, 0x8a]);
        let near = prop::sample::select(vec![limits::SIGNAL_BYTES as u64, 1 << 32, u64::MAX]);
        let claimed = prop::option::weighted(0.2, (near, 0..20_u64));
        (first, claimed, prop::collection::vec(any::<u8>(), 0..20)).prop_map(
            |(first, claimed, body)| {
                let length = claimed.map_or(body.len() as u64, |(near, less)| near - less);
                [&[first, 0xff], &length.to_be_bytes()[..], &MASK, &body].concat()
            },
        )
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), cases: 2_000, ..Default::default() })]

        #[test]
        fn no_frames_pass_the_limit(frames in prop::collection::vec(frame(), 0..6), piece in 1..40_usize) {
            check_frames(&frames.concat(), piece);
        }

        #[test]
        fn any_bytes_are_decoded_without_a_panic(bytes in prop::collection::vec(any::<u8>(), 0..64)) {
            let _ = Decoder::default().decode(&bytes);
        }
    }
}
