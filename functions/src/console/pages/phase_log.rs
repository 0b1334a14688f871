//! Reads the redacted log of a run's plan or apply.

use plangate_base::types::Phase;
use plangate_control::Error;
use plangate_control::ports::objects::log_part_key;
use plangate_control::runs::phase_logs::PART_LIMIT;
use plangate_records::config::grant::Action;
use plangate_records::protocol::log_parts::{MAX_PARTS, names_next_part};
use plangate_records::run::Run;
use plangate_records::run::engine_log::{ApplyProgress, FirstError, failed_phase};

use crate::console::visit::Visit;

/// Each page has up to a megabyte.
const MAX_LIVE_PAGES: usize = 20;

/// What a page uses of a log.
#[derive(Default)]
pub(super) struct PhaseLog {
    pub(super) progress: ApplyProgress,
    pub(super) error: FirstError,
    /// Whether it was read to its end.
    pub(super) is_whole: bool,
}

impl PhaseLog {
    /// Reads the log of the apply, or of a failed plan. `None` if the person is not allowed to, or the page has no use for it.
    pub(super) async fn read(visit: &Visit<'_>, run: &Run) -> Result<Option<Self>, Error> {
        let phase = run.apply.as_ref().map(|_| Phase::Apply).or(failed_phase(run).filter(|_| visit.enabled.errors));
        let Some(phase) = phase.filter(|_| visit.caller.may(Action::ReadLogs, Some(&run.workspace))) else {
            return Ok(None);
        };

        let mut log = Self::default();
        for part in 1..=MAX_PARTS {
            let key = log_part_key(&run.workspace, &run.id, phase, part);
            let object = match visit.api.objects.get(&key, None, PART_LIMIT).await? {
                Some(object) => object,
                None if part == 1 => return Self::read_live(visit, run, phase).await.map(Some),
                None => break,
            };

            let text = String::from_utf8_lossy(&object.bytes).into_owned();
            log.is_whole = !text.lines().next_back().is_some_and(names_next_part);
            log.add(&[text]);
            if log.is_whole {
                break;
            }
        }
        Ok(Some(log))
    }

    async fn read_live(visit: &Visit<'_>, run: &Run, phase: Phase) -> Result<Self, Error> {
        let mut log = Self::default();
        if run.lacks_task(phase) {
            return Ok(log);
        }
        let mut from = None;
        for _ in 0..MAX_LIVE_PAGES {
            let page = visit.api.logs.page(&run.id, phase, from.as_deref()).await?;
            log.add(&page.lines);
            log.is_whole = page.next.is_none() || page.next == from;
            if log.is_whole {
                break;
            }
            from = page.next;
        }
        Ok(log)
    }

    fn add(&mut self, lines: &[String]) {
        self.progress.read(lines);
        self.error.read(lines);
    }
}
