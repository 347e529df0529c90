//! Limits how many of the runtime's blocking threads wait for the site's folder.
//!
//! Kept rooms, DNS lookups and certificate renewals need those threads too, so a stalled disk must not occupy them all.
//! Further requests wait here instead of in tokio's queue, which would keep their work even after they have timed out.

use std::io;

use axum::body::Body;
use futures_util::{TryStreamExt, stream};
use tokio::sync::Semaphore;

/// Half of the program's blocking threads. Each of the site's five caches may use one more.
static THREADS: Semaphore = Semaphore::const_new(8);

/// Runs `work`, which uses one blocking thread at a time.
pub(super) async fn access<T: Send + 'static>(
    work: impl Future<Output = io::Result<T>> + Send + 'static,
) -> io::Result<T> {
    let permit = THREADS.acquire().await.expect("the semaphore is never closed");
    // A system call can't be cancelled, so a separate task holds the permit even if the request is dropped.
    let task = tokio::spawn(async move {
        let _permit = permit;
        work.await
    });
    task.await?
}

/// Applies the limit to each read of a file's body. A slow client holds no permit between two reads.
pub(super) fn limit_reads(body: Body) -> Body {
    Body::from_stream(stream::try_unfold(body.into_data_stream(), |mut pieces| {
        access(async move {
            let piece = pieces.try_next().await.map_err(io::Error::other)?;
            Ok(piece.map(|piece| (piece, pieces)))
        })
    }))
}
