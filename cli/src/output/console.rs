//! Output: results go to standard output, progress and messages to standard error.

use std::io::{IsTerminal, Write};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

use plangate_terminal::style::{Paint, Tone};
use plangate_terminal::width::{stderr_width, stdout_width};
use serde::Serialize;

use crate::error::CliError;
use crate::format::inert_json;
use crate::manual::citations;
use crate::output::pager;

/// The output streams of this process.
#[derive(Debug)]
pub(crate) struct Console {
    /// Whether `--json` was given.
    pub(crate) json: bool,
    /// Colours of standard output.
    pub(crate) paint: Paint,
    /// Colours of standard error.
    pub(crate) err_paint: Paint,
    out_terminal: bool,
    err_terminal: bool,
    in_terminal: bool,
    silent: bool,
    /// What the command works on, if it does several things at the same time.
    subject: Option<String>,
    status_shown: AtomicBool,
    frame: AtomicUsize,
    /// The page of the manual that a message has cited last.
    cited_in_messages: Arc<Mutex<Option<String>>>,
    /// The same for standard output.
    cited_in_results: Arc<Mutex<Option<String>>>,
}

impl Console {
    /// The console of this process.
    pub(crate) fn of_process(json: bool) -> Self {
        let dumb = std::env::var_os("TERM").is_none_or(|term| term == "dumb");
        let (out, err) = (std::io::stdout().is_terminal(), std::io::stderr().is_terminal());
        Self {
            json,
            paint: Paint::for_stream(&std::io::stdout()),
            err_paint: Paint::for_stream(&std::io::stderr()),
            out_terminal: out,
            err_terminal: err && !dumb,
            in_terminal: std::io::stdin().is_terminal(),
            silent: false,
            subject: None,
            status_shown: AtomicBool::new(false),
            frame: AtomicUsize::new(0),
            cited_in_messages: Arc::default(),
            cited_in_results: Arc::default(),
        }
    }

    /// A console that shows no messages and asks nothing.
    pub(crate) fn silent() -> Self {
        let paint = Paint(false);
        Self {
            paint,
            err_paint: paint,
            err_terminal: false,
            in_terminal: false,
            silent: true,
            ..Self::of_process(false)
        }
    }

    /// A console for one of several things that a command does at the same time. Its messages begin with the `subject`, it shows no
    /// progress and asks nothing.
    pub(crate) fn about(&self, subject: &str) -> Self {
        let subject = Some(subject.to_owned());
        Self {
            err_terminal: false,
            in_terminal: false,
            subject,
            cited_in_messages: Arc::clone(&self.cited_in_messages),
            cited_in_results: Arc::clone(&self.cited_in_results),
            ..Self::of_process(self.json)
        }
    }

    /// Writes text to standard output, unchanged.
    pub(crate) fn out(&self, text: &str) -> Result<(), CliError> {
        remember_citation(&self.cited_in_results, text);
        self.clear_status();
        let mut stream = std::io::stdout().lock();
        stream.write_all(text.as_bytes()).and_then(|()| stream.flush()).map_err(CliError::Output)
    }

    /// Writes exact bytes to standard output. On a terminal, control characters are escaped and a line feed follows.
    pub(crate) fn out_exact(&self, bytes: &[u8]) -> Result<(), CliError> {
        self.clear_status();
        let mut stream = std::io::stdout().lock();
        let written = if self.out_terminal {
            stream
                .write_all(inert_json(&String::from_utf8_lossy(bytes)).as_bytes())
                .and_then(|()| stream.write_all(b"\n"))
        } else {
            stream.write_all(bytes)
        };
        written.and_then(|()| stream.flush()).map_err(CliError::Output)
    }

    /// Writes one JSON value on one line to standard output.
    pub(crate) fn out_json<T: Serialize>(&self, value: &T) -> Result<(), CliError> {
        let text = serde_json::to_string(value).map_err(|error| CliError::Output(error.into()))?;
        // Programs need the exact bytes. On a terminal, control characters could change what a person sees.
        let text = if self.out_terminal { inert_json(&text) } else { text };
        self.out(&format!("{text}\n"))
    }

    /// Writes a message to standard error.
    pub(crate) fn note(&self, line: &str) {
        if self.silent {
            return;
        }
        remember_citation(&self.cited_in_messages, line);
        self.clear_status();
        let subject = self.subject.as_ref().map_or(String::new(), |subject| format!("{subject}: "));
        // The command continues without messages if standard error is closed.
        let _ = writeln!(std::io::stderr().lock(), "{subject}{line}");
    }

    /// Shows a result in the reader's pager, or else writes it to standard output.
    pub(crate) fn page(&self, text: &str) -> Result<(), CliError> {
        if !pager::show(text, std::io::stdout()) {
            return self.out(text);
        }
        remember_citation(&self.cited_in_results, text);
        Ok(())
    }

    /// Forgets the pages that earlier messages have cited. A hint at them would seem to be about what follows.
    pub(crate) fn forget_citations(&self) {
        if let Ok(mut cited) = self.cited_in_messages.lock() {
            *cited = None;
        }
    }

    /// Says how to read the page of the manual that the command has cited, if any.
    pub(crate) fn explain_citation(&self, failed: bool) {
        let take = |cited: &Mutex<Option<String>>| cited.lock().ok()?.take();
        let in_results = take(&self.cited_in_results);
        // A result that goes to a file or a program, like a schema, is no advice. The failure of a run in a job's log is.
        let in_results = if !self.json && (self.out_terminal || failed) { in_results } else { None };
        if let Some(cited) = in_results.or_else(|| take(&self.cited_in_messages)) {
            self.note(&self.err_paint.tone(Tone::Dim, &citations::hint(&cited)));
        }
    }

    /// Writes a message about the progress of a command that does one thing.
    pub(crate) fn step(&self, line: &str) {
        if self.subject.is_none() {
            self.note(line);
        }
    }

    /// Shows progress in a line that the next output replaces, if standard error is a terminal.
    pub(crate) fn status(&self, line: &str) {
        const FRAMES: [&str; 10] = ["⠋", "⠙", "⠹", "⠸", "⠼", "⠴", "⠦", "⠧", "⠇", "⠏"];
        if !self.err_terminal {
            return;
        }
        let frame = self.frame.fetch_add(1, Ordering::Relaxed);
        let frame = FRAMES.get(frame % FRAMES.len()).copied().unwrap_or(" ");
        let frame = self.err_paint.tone(Tone::Busy, frame);
        // A line that wraps could not be replaced.
        let line: String = line.chars().take(self.err_width().saturating_sub(3)).collect();
        self.status_shown.store(true, Ordering::Relaxed);
        let mut stream = std::io::stderr().lock();
        let _ = write!(stream, "\r\x1b[2K{frame} {line}").and_then(|()| stream.flush());
    }

    /// Removes the status line.
    pub(crate) fn clear_status(&self) {
        if self.status_shown.swap(false, Ordering::Relaxed) {
            let mut stream = std::io::stderr().lock();
            let _ = write!(stream, "\r\x1b[2K").and_then(|()| stream.flush());
        }
    }

    /// Whether a person reads standard output directly.
    pub(crate) const fn is_terminal(&self) -> bool {
        self.out_terminal
    }

    /// Whether [`Console::status`] shows anything.
    pub(crate) const fn shows_status(&self) -> bool {
        self.err_terminal
    }

    /// Whether [`Console::ask`] reaches a person.
    pub(crate) const fn can_ask(&self) -> bool {
        self.in_terminal && self.err_terminal
    }

    /// Shows lines, of which the first is a heading, and lets a person choose one by its number. Any other answer gives 0.
    /// An indented line continues the one above, and has no number.
    pub(crate) fn choose(&self, question: &str, lines: &str) -> Result<usize, CliError> {
        let mut number = 0;
        for (position, line) in lines.lines().enumerate() {
            if position == 0 || line.starts_with(' ') {
                self.note(&format!("    {line}"));
            } else {
                number += 1;
                self.note(&format!("{number:>2}  {line}"));
            }
        }
        let answer = self.answer(&format!("{question} [number] "))?;
        Ok(answer.trim().parse().unwrap_or(0))
    }

    /// Asks a question; any answer except `y` and `yes` is a no.
    pub(crate) fn ask(&self, question: &str) -> Result<bool, CliError> {
        let answer = self.answer(&format!("{question} [y/N] "))?;
        Ok(matches!(answer.trim().to_ascii_lowercase().as_str(), "y" | "yes"))
    }

    /// Asks for one line.
    pub(crate) fn answer(&self, question: &str) -> Result<String, CliError> {
        self.clear_status();
        let mut stream = std::io::stderr().lock();
        let _ = write!(stream, "{question}").and_then(|()| stream.flush());
        let mut answer = String::new();
        std::io::stdin().read_line(&mut answer).map_err(|source| CliError::read("standard input", source))?;
        Ok(answer)
    }

    /// The number of columns for a table on standard output. `None`: a program reads it, so nothing is shortened.
    pub(crate) fn width(&self) -> Option<usize> {
        stdout_width()
    }

    /// The number of columns for a line on standard error.
    pub(crate) fn err_width(&self) -> usize {
        stderr_width()
    }
}

fn remember_citation(last: &Mutex<Option<String>>, text: &str) {
    if let Some(cited) = citations::last(text)
        && let Ok(mut last) = last.lock()
    {
        *last = Some(cited.to_owned());
    }
}
