//! Archiving the log of a phase after its run has ended (`R53`).
//!
//! A log is copied from CloudWatch only after the task has stopped. The object is written once, so an early, partial
//! copy would keep the complete log from being stored.

use plangate_base::types::Phase;
use plangate_records::protocol::log_parts::{MAX_PARTS, next_part_line};
use plangate_records::run::Run;

use crate::error::Error;
use crate::ports::logs::LiveLogs;
use crate::ports::objects::{Objects, log_part_key};
use crate::ports::tasks::{TaskState, Tasks};

/// The most bytes of a part of a log that is copied from CloudWatch.
const PART_BYTES: usize = 32 * 1024 * 1024;

/// The most bytes of a part that is read. A runner writes parts of the same size, and hides secrets in them once more before it stores
/// them, which can make them longer.
pub const PART_LIMIT: u64 = 2 * PART_BYTES as u64;

/// Copies the log of a phase from CloudWatch to the exchange bucket if the runner has not stored it, because it was killed. An
/// object is written once, so the copy waits until the task has stopped: half a log would prevent the whole one. For the same reason
/// the first part of a long log is written last.
///
/// # Errors
/// `StillRunning` while the task has not stopped. Otherwise AWS does not answer.
pub async fn archive_log(
    objects: &dyn Objects,
    tasks: &dyn Tasks,
    logs: &dyn LiveLogs,
    run: &Run,
    phase: Phase,
) -> Result<(), Error> {
    let stored = match (phase, &run.apply) {
        (Phase::Plan, _) => run.plan.as_ref().and_then(|plan| plan.log.as_ref()),
        (Phase::Apply, Some(apply)) => apply.log.as_ref(),
        (Phase::Apply, None) => return Ok(()), // its task was never started
    };
    let key = |number| log_part_key(&run.workspace, &run.id, phase, number);
    if stored.is_some() || objects.head(&key(1)).await?.is_some() {
        return Ok(());
    }
    if tasks.stop(&run.id, phase).await? == TaskState::Stopping {
        return Err(Error::StillRunning);
    }
    let (mut text, mut first) = (String::new(), None);
    let mut number = 1;
    let mut from: Option<String> = None;
    'pages: loop {
        let page = logs.page(&run.id, phase, from.as_deref()).await?;
        for line in page.lines {
            if text.len() + line.len() + 1 > PART_BYTES {
                if number == MAX_PARTS {
                    text.push_str("... the rest of the log is missing: it exceeds the size limit of archived logs\n");
                    break 'pages;
                }
                text.push_str(&next_part_line(number + 1, None));
                let part = std::mem::take(&mut text);
                match first {
                    None => first = Some(part),
                    Some(_) => drop(objects.put_new(&key(number), part.into_bytes()).await?),
                }
                number += 1;
            }
            text.push_str(&line);
            text.push('\n');
        }
        if page.next.is_none() || page.next == from {
            break;
        }
        from = page.next;
    }
    if let Some(first) = first {
        objects.put_new(&key(number), text.into_bytes()).await?;
        text = first;
    }
    if !text.is_empty() {
        objects.put_new(&key(1), text.into_bytes()).await?;
    }
    Ok(())
}
