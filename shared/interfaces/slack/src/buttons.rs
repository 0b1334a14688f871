//! The buttons of a message, and the confirmation of an approval.

use std::collections::BTreeSet;

use plangate_base::display::{count, inert};
use plangate_overview::{Finding, Severity};
use serde_json::{Value, json};

use crate::interaction::{APPROVE, About, CONFIRMATION_SEPARATOR, OPEN_LINK, REJECT, RENEW, REVIEW, SEE_WHY};
use crate::text::{fitted, plain};

/// Slack allows 2,000 characters in the whole value of a button.
const MAX_HEADLINES_CHARS: usize = 1_200;

/// What the confirmation says.
#[derive(Clone, Copy)]
pub(crate) struct Confirmation<'a> {
    pub(crate) title: &'a str,
    /// What is approved.
    pub(crate) text: &'a str,
    /// The label of the button that confirms.
    pub(crate) confirm: &'a str,
}

/// With critical `findings`, the confirmation is a modal that names them, and asks for a reason.
pub(crate) fn approve<'a>(
    about: &About,
    label: &str,
    Confirmation { title, text, confirm }: Confirmation<'_>,
    findings: impl IntoIterator<Item = &'a Finding>,
) -> Value {
    let critical = Vec::from_iter(findings.into_iter().filter(|finding| finding.severity == Severity::Critical));
    if critical.is_empty() {
        let words = [("title", title), ("text", text), ("confirm", confirm), ("deny", "Back")];
        let dialog = Value::from_iter(words.map(|(field, text)| (field, plain(text))));
        return button(APPROVE, about, label, [("style", json!("primary")), ("confirm", dialog)]);
    }

    // The function that opens the modal cannot read plans, so the button brings the text along.
    let headlines =
        Vec::from_iter(BTreeSet::from_iter(critical.iter().map(|finding| inert(&finding.to_severe_sentences()))));
    let headlines = fitted(&headlines.join("; "), MAX_HEADLINES_CHARS);
    let accepted = count(critical.len() as u64, "critical finding");
    let value = format!("{about}{CONFIRMATION_SEPARATOR}You accept {accepted}: {headlines}. {text}");
    button(APPROVE, about, &format!("{label}…"), [("style", json!("primary")), ("value", json!(value))])
}

/// Slack advises one primary button in a row, so this is it only without Approve.
pub(crate) fn review(about: &About, has_approve: bool) -> Value {
    button(REVIEW, about, "Review", (!has_approve).then(|| ("style", json!("primary"))))
}

pub(crate) fn reject(about: &About, label: &str) -> Value {
    button(REJECT, about, label, [("style", json!("danger"))])
}

/// An approved plan can still be read and rejected until its merge.
pub(crate) fn before_merge(about: &About, reject_label: &str, has_review: bool) -> Vec<Value> {
    let review = has_review.then(|| button(REVIEW, about, "Review", None));
    review.into_iter().chain([reject(about, reject_label)]).collect()
}

/// The buttons that come with a review link. Slack opens `url`, and also reports the press.
pub(crate) fn of_link(about: &About, url: &str) -> [Value; 3] {
    [
        button(OPEN_LINK, about, "Read the plan", [("style", json!("primary")), ("url", json!(url))]),
        button(APPROVE, about, "Approve…", None),
        reject(about, "Reject…"),
    ]
}

pub(crate) fn see_why(about: &About) -> Value {
    button(SEE_WHY, about, "See why", [("style", json!("primary"))])
}

pub(crate) fn renew(about: &About) -> Value {
    button(RENEW, about, "Plan again", None)
}

pub(crate) fn row(buttons: &[Value]) -> Value {
    json!({ "type": "actions", "block_id": "decide", "elements": buttons })
}

fn button(action: &str, about: &About, label: &str, more: impl IntoIterator<Item = (&'static str, Value)>) -> Value {
    let fields = [
        ("type", json!("button")),
        ("action_id", json!(action)),
        ("value", json!(about.to_string())),
        ("text", plain(label)),
    ];
    Value::from_iter(fields.into_iter().chain(more))
}
