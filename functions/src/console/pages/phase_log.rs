//! Reads the redacted log of a run's plan or apply once, and keeps what pages use of it.

use std::collections::VecDeque;

use plangate_base::display::inert_line;
use plangate_base::types::Phase;
use plangate_control::Error;
use plangate_control::ports::objects::log_part_key;
use plangate_control::runs::phase_logs::PART_LIMIT;
use plangate_records::protocol::log_parts::{MAX_PARTS, names_next_part};
use plangate_records::run::Run;
use plangate_records::run::engine_log::{ApplyProgress, EngineErrors};
use plangate_secrets::log::redact_generated_ids;

use super::log_access::LogAccess;
use super::reader::has_cli;
use crate::console::visit::Visit;

/// Each page of CloudWatch has up to a megabyte.
const MAX_LIVE_PAGES: usize = 20;
/// A page of the console ends with the line that reaches one of these limits.
const PAGE_LINES: usize = 1000;
const PAGE_BYTES: usize = 200_000;
/// A longer line continues in the next one.
const LINE_BYTES: usize = 4000;
const TAIL_LINES: usize = 15;

/// What a page uses of a log. Its text is only available to a person who may see it.
pub(super) struct PhaseLog {
    pub(super) phase: Phase,
    pub(super) access: LogAccess,
    pub(super) progress: ApplyProgress,
    /// Whether it was read to its end.
    pub(super) is_whole: bool,
    /// Whether the reader has the CLI. It is only looked up if the log is not shown.
    has_cli: bool,
    errors: EngineErrors,
    pages: Pages,
}

impl PhaseLog {
    /// Keeps the lines of `page`, which counts from 1, or else of the last one.
    pub(super) async fn read(visit: &Visit<'_>, run: &Run, phase: Phase, page: Option<usize>) -> Result<Self, Error> {
        let access = LogAccess::of(visit, run, phase).await?;
        let mut log = Self {
            phase,
            access,
            has_cli: !matches!(access, LogAccess::Whole | LogAccess::NotPermitted) && has_cli(visit).await,
            progress: ApplyProgress::default(),
            is_whole: false,
            errors: EngineErrors::default(),
            pages: Pages { wanted: page, ..Pages::default() },
        };
        let is_useful = match log.access {
            LogAccess::Whole | LogAccess::FirstError => true,
            LogAccess::NotPermitted | LogAccess::Purged => false,
            LogAccess::Disabled | LogAccess::Unmasked | LogAccess::NotMaskedYet => phase == Phase::Apply,
        };
        if is_useful && !log.read_archive(visit, run).await? {
            log.read_live(visit, run).await?;
        }
        Ok(log)
    }

    /// Why the log is not shown. `None` if it is.
    pub(super) fn obstacle(&self, run: &Run) -> Option<String> {
        self.access.obstacle(run, self.phase, self.has_cli)
    }

    /// Returns whether the log is archived.
    async fn read_archive(&mut self, visit: &Visit<'_>, run: &Run) -> Result<bool, Error> {
        for part in 1..=MAX_PARTS {
            let key = log_part_key(&run.workspace, &run.id, self.phase, part);
            let Some(object) = visit.api.objects.get(&key, None, PART_LIMIT).await? else { return Ok(part > 1) };

            let text = String::from_utf8_lossy(&object.bytes).into_owned();
            self.is_whole = !text.lines().next_back().is_some_and(names_next_part);
            self.add(&[text]);
            if self.is_whole {
                break;
            }
        }
        Ok(true)
    }

    async fn read_live(&mut self, visit: &Visit<'_>, run: &Run) -> Result<(), Error> {
        if run.lacks_task(self.phase) {
            return Ok(());
        }
        // Only the stored log is masked again.
        if run.apply.as_ref().is_some_and(|apply| self.phase == Phase::Apply && apply.log.is_some()) {
            self.is_whole = true;
            return Ok(());
        }
        let mut from = None;
        for _ in 0..MAX_LIVE_PAGES {
            let page = visit.api.logs.page(&run.id, self.phase, from.as_deref()).await?;
            self.add(&page.lines);
            self.is_whole = page.next.is_none() || page.next == from;
            if self.is_whole {
                break;
            }
            from = page.next;
        }
        Ok(())
    }

    fn add(&mut self, lines: &[String]) {
        let lines = &Vec::from_iter(lines.iter().map(|lines| redact_generated_ids(lines)));
        self.progress.read(lines);
        if matches!(self.access, LogAccess::Whole | LogAccess::FirstError) {
            self.errors.read(lines);
        }
        if self.access == LogAccess::Whole {
            lines.iter().flat_map(|line| line.lines()).for_each(|line| self.pages.add(line));
        }
    }

    /// The errors that the person may see, and how many further ones only the whole log has.
    pub(super) fn errors(&self) -> (Vec<String>, usize) {
        let most = if self.access == LogAccess::Whole { usize::MAX } else { 1 };
        let shown = Vec::from_iter(self.errors.texts().take(most));
        let further = self.errors.total() - shown.len();
        (shown, further)
    }

    /// The number of the page that was kept, and of all pages.
    pub(super) fn position(&self) -> (usize, usize) {
        (self.pages.wanted.unwrap_or(usize::MAX).min(self.pages.total), self.pages.total)
    }

    pub(super) fn page_text(&self) -> String {
        text(self.pages.kept.iter())
    }

    pub(super) fn tail_text(&self) -> String {
        text(self.pages.tail.iter())
    }
}

fn text<'l>(lines: impl Iterator<Item = &'l String>) -> String {
    Vec::from_iter(lines.map(|line| inert_line(line))).join("\n")
}

/// Cuts a log into pages. A page never changes once the next one has begun.
#[derive(Default)]
struct Pages {
    wanted: Option<usize>,
    total: usize,
    /// The lines and the bytes of the last page.
    filled: (usize, usize),
    kept: Vec<String>,
    tail: VecDeque<String>,
}

impl Pages {
    fn add(&mut self, mut line: &str) {
        loop {
            let (piece, rest) = line.split_at(line.floor_char_boundary(LINE_BYTES));
            self.add_piece(piece);
            if rest.is_empty() {
                return;
            }
            line = rest;
        }
    }

    fn add_piece(&mut self, line: &str) {
        let is_new_page = self.total == 0 || self.filled.0 >= PAGE_LINES || self.filled.1 >= PAGE_BYTES;
        if is_new_page {
            (self.total, self.filled) = (self.total + 1, (0, 0));
        }
        self.filled = (self.filled.0 + 1, self.filled.1 + line.len());

        if self.wanted.is_none_or(|wanted| self.total <= wanted) {
            if is_new_page {
                self.kept.clear();
            }
            self.kept.push(line.to_owned());
        }
        if self.tail.len() == TAIL_LINES {
            self.tail.pop_front();
        }
        self.tail.push_back(line.to_owned());
    }
}
