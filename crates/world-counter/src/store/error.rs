//! The errors of a store.

use std::io;

use super::pair::Pair;

/// Why a store can't be used. The error messages are for the operator.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StoreError {
    /// There is no database to read.
    #[error("there is no store at this path")]
    Missing,
    /// Another process has it open.
    #[error("another server uses the store")]
    Locked,
    /// The file is damaged, or is not a store.
    #[error(
        "the store is damaged, or is no store; move it away, and import a backup or start with a new \
         one"
    )]
    Damaged(#[source] Box<redb::Error>),
    /// Something other than a crash has damaged the log. Holds the rows as of the last change before the damage.
    #[error(
        "the store's log is damaged; an export has the changes before the damage, to be imported into a \
         new store"
    )]
    DamagedLog(Vec<Pair>),
    /// The database needs its log, but the log is missing, emptied or from another store. Holds the rows of the
    /// database alone.
    #[error(
        "the store's log (its name with `.log`) is missing, emptied or of another store, and had the \
         counts of the last seconds; put it back, or go on without them: `counter export` this store, and \
         `counter import` into a new one"
    )]
    LostLog(Vec<Pair>),
    /// There is a log, but no database.
    #[error(
        "the store is missing or empty, but its log (its name with `.log`) exists; put the store back, or move the \
         log away and then `counter import` a backup, or start without one"
    )]
    LostDatabase,
    /// The file with the name of the log is something else.
    #[error(
        "the store needs its name with `.log` for its own log, but that file is something else, such as this \
         program's output; move that file, or give the store another name"
    )]
    ForeignLog,
    /// A later version of the program has written the store.
    #[error(
        "the store's {part} has format {found}, which is newer than this program's format {known}; use a \
         newer version"
    )]
    Newer {
        /// `database` or `log`.
        part: &'static str,
        /// Its format.
        found: u8,
        /// The newest format that this program reads.
        known: u8,
    },
    /// A server changed the files during each attempt to read them.
    #[error("a server changes the store faster than it can be read; try again")]
    Changing,
    /// While the store was closed after an error, another program wrote to it or replaced it with another store.
    #[error("another program has written to the store; restart this server to go on with it")]
    Replaced,
    /// The operating system refuses to read or write.
    #[error("the store can't be read or written")]
    Io(#[from] io::Error),
    /// The file holds the server's kept rooms, and no counters.
    #[error("the file holds kept rooms and belongs to `--keep-rooms`; name the counter's own file")]
    KeptRooms,
}

impl From<redb::Error> for StoreError {
    fn from(error: redb::Error) -> Self {
        match error {
            redb::Error::DatabaseAlreadyOpen => Self::Locked,
            // redb reports a file of another kind as invalid data.
            redb::Error::Io(error) if error.kind() != io::ErrorKind::InvalidData => Self::Io(error),
            error => Self::Damaged(Box::new(error)),
        }
    }
}

impl From<redb::DatabaseError> for StoreError {
    fn from(error: redb::DatabaseError) -> Self {
        redb::Error::from(error).into()
    }
}
