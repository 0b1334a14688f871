//! Shows changes of the configuration that need a second person.

use plangate_api::{ChangeStatus, ChangeView};
use plangate_base::time::Timestamp;
use plangate_terminal::style::{Paint, Tone};

use crate::format::{actor, count, distance, inert, moment, table};
use crate::settings::changed_document_view::{changed_document, effects};
use crate::settings::document_diff::document_lines;

/// A table of changes.
pub(crate) fn overview(changes: &[ChangeView], now: Timestamp, paint: Paint) -> String {
    let row = |change: &ChangeView| {
        let effect = match change.effects.as_slice() {
            [] => "",
            [effect, ..] => effect.text.as_str(),
        };
        let more = change.effects.len().saturating_sub(1);
        let more = if more > 0 { format!(", and {}", count(more as u64, "more effect")) } else { String::new() };
        vec![
            change.id.to_string(),
            status(change.status).0.to_owned(),
            change.by.name().to_owned(),
            distance(change.at, now),
            change.documents.len().to_string(),
            format!("{}{more}", inert(effect)),
        ]
    };
    let rows: Vec<Vec<String>> = changes.iter().map(row).collect();
    let tone = |row: usize, column: usize, text: &str| match changes.get(row) {
        Some(change) if column == 1 => paint.tone(status(change.status).1, text),
        _ => text.to_owned(),
    };
    let headings = ["CHANGE", "STATUS", "BY", "ASKED", "DOCUMENTS", "EFFECT"];
    table(&headings, &rows, tone, |heading| paint.tone(Tone::Dim, heading))
}

/// A change with its effects and its documents.
pub(crate) fn details(change: &ChangeView, now: Timestamp, paint: Paint) -> String {
    let (word, tone) = status(change.status);
    let mut text = format!("{}  {}\n", paint.tone(Tone::Strong, change.id.as_str()), paint.tone(tone, word));
    let behind = change.on_behalf_of.as_ref().map_or(String::new(), |person| format!(" for {person}"));
    text += &format!("by      {}{behind}, {}\n", actor(&change.by), distance(change.at, now));
    if let Some(by) = &change.decided_by {
        text += &format!("decided {}\n", actor(by));
    }
    if let Some(reason) = &change.reason {
        text += &format!("reason  {}\n", inert(reason));
    }
    if change.status == ChangeStatus::Waiting {
        text += &format!("until   {}\n", moment(change.until));
        if let Some(alone_at) = change.alone_at {
            let when = moment(alone_at);
            text += &format!(
                "alone   there is no other administrator, so one administrator is enough from {when}; the change then takes effect by itself, unless a pipeline submitted it: in that case, run `plangate config accept`\n"
            );
        }
    }
    text += &format!("digest  {}\n", change.digest);
    text += &effects(change.effects.iter(), paint);
    text.push('\n');
    for document in &change.documents {
        text += &changed_document(document, "", paint);
        // The second person does not have the file of a new document.
        if let (None, Some(after)) = (&document.before, &document.after) {
            text += &document_lines(after, paint);
        }
    }
    text
}

const fn status(status: ChangeStatus) -> (&'static str, Tone) {
    match status {
        ChangeStatus::Waiting => ("waiting for a second administrator", Tone::Wait),
        ChangeStatus::Accepted => ("accepted", Tone::Busy),
        ChangeStatus::Written => ("written", Tone::Good),
        ChangeStatus::Rejected => ("rejected", Tone::Bad),
        ChangeStatus::Lapsed => ("lapsed", Tone::Dim),
    }
}
