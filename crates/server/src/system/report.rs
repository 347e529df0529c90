//! Prints the report of a command whose work is done.

use std::fmt::Display;
use std::io::{self, BufWriter, ErrorKind, Write};

/// Writes each item as a line. A reader such as `head` may leave early, and that is no error.
pub(crate) fn print(
    output: impl Write,
    lines: impl IntoIterator<Item = impl Display>,
) -> io::Result<()> {
    let mut output = BufWriter::new(output);
    let write = || {
        for line in lines {
            writeln!(output, "{line}")?;
        }
        output.flush()
    };
    match write() {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        written => written,
    }
}
