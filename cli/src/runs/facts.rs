//! The facts of a decision about a run, for people.

use plangate_base::time::Timestamp;
pub(crate) use plangate_comment::findings;
use plangate_overview::{Explained, Fact, Overview, Weight};
use plangate_records::review::ReviewRecord;
use plangate_records::review::verdict::Judgement;
use plangate_wire::{OtherOwner, RunView};

use crate::format::{distance, inert, moment};
use crate::output::sheet::Sheet;
use crate::output::style::Paint;

/// The width of the labels.
pub(crate) const LABELS: usize = 14;
/// How many remarks of a reviewer stand among the facts.
const REMARKS: usize = 3;

/// The facts of the decision about a run, behind its whole change.
pub(crate) fn question(
    view: &RunView,
    overview: &Overview,
    findings: &[Explained],
    now: Timestamp,
    (paint, width): (Paint, Option<usize>),
) -> String {
    let mut sheet = Sheet::new(paint, LABELS).within(width);
    sheet.heading("Decision");
    add_facts(&mut sheet, view, Some(overview), findings, now);
    sheet.row("shown", &overview.shown("above"));
    sheet.into_text().trim_end().to_owned()
}

/// A time, and how far away it is.
pub(crate) fn time(at: Timestamp, now: Timestamp) -> String {
    format!("{}, {}", distance(at, now), moment(at))
}

/// Adds the facts of a decision to a sheet.
pub(crate) fn add_facts(
    sheet: &mut Sheet,
    view: &RunView,
    overview: Option<&Overview>,
    findings: &[Explained],
    now: Timestamp,
) {
    sheet.row("workspace", &inert(view.workspace_name.as_deref().unwrap_or(view.run.workspace_name())));
    let mut last = "";
    let mut facts = plangate_overview::facts(&view.run, overview, findings, view.waiting());
    let behind_findings = facts.iter().rposition(Fact::is_finding).map_or(0, |at| at + 1);
    let further = view.other_owners.iter().map(owner).chain(view.run.review.iter().flat_map(objections));
    facts.splice(behind_findings..behind_findings, further);
    for Fact { label, text, weight, at, .. } in facts {
        let text = match at {
            Some(at) if text.is_empty() => time(at, now),
            Some(at) => format!("{text} {}", moment(at)),
            None => text,
        };
        let text = sheet.weighted(weight, &text);
        sheet.row(if label == last { "" } else { label }, &text);
        last = label;
    }
}

/// The workspace that has objects of the plan too.
fn owner(owner: &OtherOwner) -> Fact {
    let text = format!("workspace {}, of {}", owner.name, owner.addresses.join(", "));
    Fact::new("other owner", inert(&text), Weight::Danger)
}

/// Why the reviewer asks a person.
fn objections(review: &ReviewRecord) -> Vec<Fact> {
    if review.decision == Judgement::Approve {
        return Vec::new();
    }
    let remarks = review.findings.iter().take(REMARKS).map(|remark| match &remark.address {
        Some(address) => format!("{address}: {}", remark.note),
        None => remark.note.clone(),
    });
    let more = review.findings.len().saturating_sub(REMARKS);
    let more = (more > 0).then(|| format!("and {more} more, which `plangate show --record` lists"));
    let texts = review.reasoning.iter().cloned().chain(remarks).chain(more);
    texts.map(|text| Fact::new("reviewer", inert(&text), Weight::Notice)).collect()
}
