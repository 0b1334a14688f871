//! The message about a change of the configuration that needs a second person: what it makes possible, and what it changes. It has buttons
//! only if it shows all of that.

use plangate_api::{ChangeStatus, ChangeView, ChangedDocumentView, DocumentAction, FolderDocument};
use plangate_base::display::inert;
use plangate_records::settings::changed_fields::changed_fields;
use serde_json::{Value, json};

use crate::buttons::{self, Confirmation};
use crate::interaction::{About, Target};
use crate::message::{Message, fits, shortened};
use crate::text::{field, header, pieces, plain, preformatted, section, timed};

/// The most effects in the message about a change that does not fit.
const OUTLINE: usize = 10;

impl Message {
    /// The message about a change of the configuration as it stands.
    pub fn of_change(change: &ChangeView) -> Self {
        let mut message = Self::with_head(change);
        let Some(details) = details(change) else { return Self::of_change_in_short(change) };
        message.blocks.extend(details);
        message.blocks.push(footer(change));
        if change.status == ChangeStatus::Waiting {
            message.blocks.push(buttons(change));
        }
        if fits(&message.blocks) { message } else { Self::of_change_in_short(change) }
    }

    /// The same without the documents. No decision is based on a part (`R27`), so there is nothing to press.
    pub fn of_change_in_short(change: &ChangeView) -> Self {
        let mut message = Self::with_head(change);
        let effects: Vec<String> =
            change.effects.iter().take(OUTLINE).map(|one| shortened(&inert(&one.text))).collect();
        if let Some(pieces) = pieces(&effects.join("\n")).filter(|pieces| !pieces.is_empty()) {
            let more = change.effects.len().saturating_sub(OUTLINE);
            let more = if more > 0 { format!(" ({more} more are not shown)") } else { String::new() };
            message.blocks.push(section(&format!("What this change allows{more}:")));
            message.blocks.extend(pieces.iter().map(|piece| preformatted(piece)));
        }
        let id = &change.id;
        let decide = match change.status {
            ChangeStatus::Waiting => {
                format!(
                    " To decide, use `plangate config accept {id}`, which shows it first, or `plangate config reject {id} --reason TEXT`."
                )
            }
            _ => String::new(),
        };
        message.blocks.push(section(&format!(
            "The whole change is too large for a message. `plangate config changes {id}` shows it.{decide}"
        )));
        message.blocks.push(footer(change));
        message
    }

    /// The headline, the author and the status.
    fn with_head(change: &ChangeView) -> Self {
        let headline = headline(change.status);
        let mut fields = vec![field("Author", change.by.name())];
        fields.extend(change.on_behalf_of.as_ref().map(|person| field("On behalf of", person.as_str())));
        if !change.source.is_default() {
            fields.push(field("Source", &change.source.name));
        }
        fields.push(field("Documents", &change.documents.len().to_string()));
        let mut blocks =
            vec![header(&format!("Configuration: {headline}")), json!({ "type": "section", "fields": fields })];
        blocks.extend(standing(change));
        Self { text: format!("Configuration: {headline}. {}", change.id), blocks }
    }
}

const fn headline(status: ChangeStatus) -> &'static str {
    match status {
        ChangeStatus::Waiting => "a change needs a second administrator",
        ChangeStatus::Accepted => "a change was accepted",
        ChangeStatus::Written => "a change is in effect",
        ChangeStatus::Rejected => "a change was rejected",
        ChangeStatus::Lapsed => "a change has lapsed",
    }
}

/// Until when the change waits, or why it does not any more.
fn standing(change: &ChangeView) -> Vec<Value> {
    let decided_by = change.decided_by.as_ref();
    match change.status {
        ChangeStatus::Waiting => {
            let alone = change.alone_at.map(|at| {
                timed("There is no second administrator, so the change can take effect without one after a waiting period. An administrator's own change then takes effect by itself. A pipeline's change must still be accepted, with `plangate config accept`. The waiting period ends on", at)
            });
            [Some(timed("If nobody decides, the change lapses on", change.until)), alone]
                .into_iter()
                .flatten()
                .collect()
        }
        ChangeStatus::Accepted | ChangeStatus::Written => vec![match decided_by {
            Some(by) => section(&format!("Accepted by {}.", by.name())),
            None => section(
                "The change took effect without a second administrator, because there was no other administrator for a day.",
            ),
        }],
        ChangeStatus::Rejected => {
            let is_own = decided_by.is_some_and(|by| by.person().is_some() && by.person() == change.by.person());
            let verb = if is_own { "Withdrawn" } else { "Rejected" };
            let by = decided_by.map_or("nobody", |by| by.name());
            vec![section(&format!("{verb} by {by}. `plangate config changes {}` shows the reason.", change.id))]
        }
        ChangeStatus::Lapsed => {
            let reason = change.reason.as_deref().unwrap_or("nobody has decided");
            vec![section(&format!("Reason: {}", shortened(&inert(reason))))]
        }
    }
}

/// All effects and documents. `None` if a line is longer than Slack accepts.
fn details(change: &ChangeView) -> Option<Vec<Value>> {
    let effects: Vec<String> = change.effects.iter().map(|effect| inert(&effect.text)).collect();
    let documents: Vec<String> = change.documents.iter().flat_map(document).collect();
    let mut blocks = Vec::new();
    for (title, lines) in [("What this change allows:", effects), ("Changes:", documents)] {
        let pieces = pieces(&lines.join("\n"))?;
        if !pieces.is_empty() {
            blocks.push(section(title));
            blocks.extend(pieces.iter().map(|piece| preformatted(piece)));
        }
    }
    Some(blocks)
}

/// A document with a line for each changed field.
fn document(document: &ChangedDocumentView) -> Vec<String> {
    let ChangedDocumentView { kind, id, action, before, after } = document;
    let done = match action {
        DocumentAction::Create => "new",
        DocumentAction::Update => "changed",
        DocumentAction::Delete => "deleted",
        DocumentAction::TakeOver => "managed by this source from now on",
    };
    // The id of a workspace means nothing to people.
    let name = after.as_ref().or(before.as_ref()).and_then(|content| content.spec.get("name")?.as_str());
    let name = name.map_or(String::new(), |name| format!(" {}", inert(name)));
    let content = |document: &Option<FolderDocument>| {
        let FolderDocument { namespace, owner, spec, .. } = document.as_ref()?;
        Some(json!({ "namespace": namespace, "owner": owner, "spec": spec }))
    };
    let mut lines = vec![format!("{}{name} ({id}): {done}", kind.as_str())];
    let fields = changed_fields(content(before).as_ref(), content(after).as_ref());
    lines.extend(fields.iter().map(|field| format!("  {field}")));
    lines
}

fn footer(change: &ChangeView) -> Value {
    json!({ "type": "context", "elements": [plain(&format!("{}, digest {}", change.id, change.digest))] })
}

fn buttons(change: &ChangeView) -> Value {
    let about = About { target: Target::Change(change.id.clone()), shown: change.digest };
    // Ids and numbers alone, as for a run.
    let text = format!("Exactly the changes in this message take effect ({}).", change.id);
    let confirmation = Confirmation { title: "Accept this change?", text: &text, confirm: "Accept" };
    buttons::row(&[buttons::approve(&about, "Accept", confirmation, &[]), buttons::reject(&about, "Reject…")])
}

#[cfg(test)]
#[path = "configuration_tests.rs"]
mod tests;
