//! Sends a long response while it is being written, so that only a few pieces of it are in memory.

use std::convert::Infallible;
use std::io::{self, BufWriter, Write};

use axum::body::{Body, Bytes};
use futures_util::stream::poll_fn;
use tokio::sync::mpsc;

/// The size of the pieces, in bytes.
const PIECE_BYTES: usize = 64 * 1024;

/// How many pieces the writer may be ahead of the client.
const WAITING_PIECES: usize = 4;

/// Returns a response body, and a job that fills the body by calling `write`. Run the job on a thread that may block.
/// Its writes fail once the client has disconnected.
pub(crate) fn body(
    write: impl FnOnce(&mut BufWriter<Pieces>) -> io::Result<()> + Send + 'static,
) -> (Body, impl FnOnce() + Send + 'static) {
    let (sender, mut pieces) = mpsc::channel(WAITING_PIECES);
    let job = move || {
        let mut out = BufWriter::with_capacity(PIECE_BYTES, Pieces(sender));
        // A write error means that the client has disconnected, so there is nobody to report it to.
        let _ = write(&mut out).and_then(|()| out.flush());
    };
    let body = Body::from_stream(poll_fn(move |context| {
        pieces.poll_recv(context).map(|piece| piece.map(Ok::<_, Infallible>))
    }));
    (body, job)
}

/// Passes what is written to the body.
pub(crate) struct Pieces(mpsc::Sender<Bytes>);

impl Write for Pieces {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let sent = self.0.blocking_send(Bytes::copy_from_slice(bytes));
        sent.map(|()| bytes.len()).map_err(|_| io::ErrorKind::BrokenPipe.into())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Counts the bytes that are written to it, for `Content-Length`.
#[derive(Default)]
pub(crate) struct Length(pub(crate) usize);

impl Write for Length {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0 += bytes.len();
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
