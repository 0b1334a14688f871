//! The job's log. A log that nobody reads does not change the result.

use std::io::{Write as _, stderr, stdout};

pub(crate) fn print(text: &str) {
    let mut out = stdout().lock();
    // A child writes to the same log.
    drop(out.write_all(text.as_bytes()).and_then(|()| out.flush()));
}

pub(crate) fn error(message: &str) {
    drop(writeln!(stderr().lock(), "plangate: {message}"));
}
