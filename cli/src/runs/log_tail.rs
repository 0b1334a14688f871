//! The last line that the engine has printed, for the status line of a run that is followed.

use plangate_api::{ErrorCode, LogAnswer};
use plangate_base::ids::RunId;
use plangate_records::run::lifecycle::Status;

use crate::api::Api;
use crate::format::inert;

/// The maximum number of pages that are read at once to catch up with the log.
const PAGES: usize = 20;

/// The end of the log of the current phase.
#[derive(Debug, Default)]
pub(crate) struct LogTail {
    phase: Option<&'static str>,
    cursor: Option<String>,
    line: String,
    is_refused: bool,
}

impl LogTail {
    /// Reads on. A phase without an engine has no line.
    pub(crate) fn update(&mut self, api: &Api<'_>, run: &RunId, status: Status) {
        let phase = match status {
            Status::Planning => Some("plan"),
            Status::Applying => Some("apply"),
            _ => None,
        };
        if phase != self.phase {
            *self = Self { phase, is_refused: self.is_refused, ..Self::default() };
        }
        if self.is_refused {
            return;
        }
        let Some(phase) = phase else { return };
        for _ in 0..PAGES {
            let query: Vec<(&str, &str)> = self.cursor.iter().map(|cursor| ("cursor", cursor.as_str())).collect();
            let page: LogAnswer = match api.get(&["v1", "runs", run.as_str(), "log", phase], &query) {
                Ok(page) => page,
                // The caller may follow a run without the right to read logs.
                Err(error) => {
                    self.is_refused = !error.is(ErrorCode::NotThereYet);
                    return;
                }
            };
            let last = page.lines.iter().flat_map(|line| line.lines()).rfind(|line| !line.trim().is_empty());
            if let Some(last) = last {
                self.line = inert(last.trim());
            }
            if page.lines.is_empty() || page.cursor.is_none() || page.cursor == self.cursor {
                return;
            }
            self.cursor = page.cursor;
        }
    }

    /// The last line, or the command that shows the log if there is none.
    pub(crate) fn text(&self, run: &RunId) -> String {
        match self.phase {
            None => String::new(),
            Some(_) if self.line.is_empty() => format!(" · see `plangate log {run} -f`"),
            Some(_) => format!(" · {}", self.line),
        }
    }
}
