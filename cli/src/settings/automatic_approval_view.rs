//! What a workspace approves automatically, for people: the budget of the day, and the comparison of the reviewer with the approvers.

use plangate_records::automated_review::verdict::Judgement;
use plangate_records::run::Choice;
use plangate_records::run::shadow_review::{Difference, ShadowComparison};
use plangate_records::settings::approval_budget::SpentBudget;
use plangate_terminal::sheet::Sheet;
use plangate_terminal::style::Tone;
use serde_json::Value;

use crate::format::{count, inert, moment};

/// How many runs are shown. `--json` has all of them.
const SHOWN: usize = 10;
/// The longest part of a reason that is shown, in characters.
const LONGEST_REASON: usize = 160;

/// Adds what was spent of the budget in `spec`.
pub(crate) fn add_budget(sheet: &mut Sheet, spent: &SpentBudget, spec: &Value) {
    let most = |field: &str| spec.pointer(&format!("/automatic_approval_budget/{field}")).and_then(Value::as_u64);
    let part = |number: u64, field: &str| match most(field) {
        Some(most) => format!("{number} of {most} {field}"),
        None => format!("{number} {field}"),
    };
    let (runs, changes) = (u64::from(spent.runs), spent.changes);
    let full = most("runs").is_some_and(|most| runs >= most) || most("changes").is_some_and(|most| changes >= most);
    let text = format!("{}, {} on {} (UTC)", part(runs, "runs"), part(changes, "changes"), inert(&spent.day));
    let text = sheet.tone(if full { Tone::Wait } else { Tone::Good }, &text);
    sheet.row("automatic", &text);
}

/// Adds how often the reviewer and the approvers agreed.
pub(crate) fn add_comparison(sheet: &mut Sheet, comparison: &ShadowComparison) {
    let ShadowComparison { compared, agreed, differences, without_verdict, last_cause, since } = comparison;
    let text = match since {
        Some(since) => {
            let tone = if agreed == compared { Tone::Good } else { Tone::Wait };
            let runs = count(*compared, "run");
            sheet.tone(tone, &format!("reviewer and approvers agreed on {agreed} of {runs} since {}", moment(*since)))
        }
        None => "no manual decisions yet to compare the automated reviewer with".to_owned(),
    };
    sheet.row("shadow", &text);
    for difference in differences.iter().take(SHOWN) {
        add_difference(sheet, difference);
    }
    if differences.len() > SHOWN {
        sheet
            .row("", &format!("{} more differences are not shown. Use --json to list all.", differences.len() - SHOWN));
    }
    if let (Some(cause), 1..) = (last_cause, without_verdict) {
        let reviews = count(*without_verdict, "review");
        let text = format!("{reviews} without a verdict, most recently: {}", cause.meaning().trim());
        let text = sheet.tone(Tone::Bad, &text);
        sheet.row("", &text);
    }
}

fn add_difference(sheet: &mut Sheet, difference: &Difference) {
    let Difference { run, verdict, reasoning, decision, by, reason, .. } = difference;
    let (decided, tone) = match decision {
        Choice::Approve => ("approved", Tone::Wait),
        // Automatic approval would have applied this change.
        Choice::Reject => ("rejected", Tone::Bad),
    };
    let decided = sheet.tone(tone, &format!("{decided} by {}", inert(by)));
    sheet.row("", &format!("{run} {decided}{}", quoted(reason.as_deref())));
    let reviewed = match verdict {
        Judgement::Approve => "the reviewer would have approved it",
        Judgement::Escalate => "the reviewer would have required manual approval",
    };
    sheet.row("", &format!("  {reviewed}{}", quoted(reasoning.as_deref())));
}

/// The beginning of a reason, after a colon.
fn quoted(reason: Option<&str>) -> String {
    let Some(reason) = reason else { return String::new() };
    let more = if reason.chars().nth(LONGEST_REASON).is_some() { "…" } else { "" };
    format!(": {}{more}", inert(&reason.chars().take(LONGEST_REASON).collect::<String>()))
}
