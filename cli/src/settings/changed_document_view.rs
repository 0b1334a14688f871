//! Changed documents for people, with what the changes make possible.

use std::collections::BTreeSet;

use plangate_api::{ChangedDocumentView, DocumentAction};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::effect::Effect;
use plangate_terminal::style::{Paint, Tone};
use serde_json::Value;

use crate::format::inert;
use crate::settings::document_diff::document_diff;

/// The kind and the id of a document. A workspace has its name first: `workspace payments (ws-0123456789abcdef)`.
pub(crate) fn name(kind: DocumentKind, id: &str, spec: Option<&Value>) -> String {
    let name = if kind == DocumentKind::Workspace { spec.and_then(|spec| spec.get("name")?.as_str()) } else { None };
    let (kind, id) = (kind.as_str(), inert(id));
    name.map_or_else(|| format!("{kind} {id}"), |name| format!("{kind} {} ({id})", inert(name)))
}

/// What happens to a document, its name with a remark, and its changed lines if it existed before.
pub(crate) fn changed_document(document: &ChangedDocumentView, remark: &str, paint: Paint) -> String {
    let ChangedDocumentView { kind, id, action, before, after } = document;
    let (sign, tone) = match action {
        DocumentAction::Create => ("+", Tone::Good),
        DocumentAction::Update => ("~", Tone::Wait),
        DocumentAction::Delete => ("-", Tone::Bad),
        DocumentAction::TakeOver => ("=", Tone::Dim),
    };
    let name = name(*kind, id, after.as_ref().or(before.as_ref()).map(|document| &document.spec));
    let lines = match (before, after) {
        (Some(before), Some(after)) => document_diff(before, after, paint),
        _ => String::new(),
    };
    format!("{} {name}{remark}\n{lines}", paint.tone(tone, sign))
}

/// A paragraph with each effect once. It is empty if there are none.
pub(crate) fn effects<'a>(effects: impl Iterator<Item = &'a Effect>, paint: Paint) -> String {
    let effects: BTreeSet<String> = effects.map(|effect| format!("  {}\n", inert(&effect.text))).collect();
    if effects.is_empty() {
        return String::new();
    }
    format!("\n{}\n{}", paint.tone(Tone::Strong, "Effects:"), effects.into_iter().collect::<String>())
}
