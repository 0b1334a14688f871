//! Puts a broken need or constraint into words. They come from the catalog, the addresses in the record, and the redacted plan.

use plangate_catalog::constraint::Constraint;
use plangate_catalog::need::Need;
use plangate_catalog::noun;
use plangate_findings::{BrokenRule, FindingCode, Parties, Severity, Text, text};
use plangate_plan::clauses::values::{blocks_at, key_of, values_at};
use plangate_plan::value::Value;

use crate::description::{Description, OBJECT, optional_name};
use crate::sentence::{Sentence, say};
use crate::sides;
use crate::subject::Resource;
use crate::workspace::ROLE;

/// Stands for the name of the block in the text of a constraint.
pub(super) const BLOCK: &str = "{block}";
/// What a headline has room for after the noun. A longer clause becomes the detail.
const MAX_CLAUSE: usize = 56;

/// `None` if the catalog lacks the rule.
pub(crate) fn describe(reason: FindingCode, rule: &BrokenRule, resource: &Resource<'_>) -> Option<Description> {
    let entry = plangate_catalog::find(&rule.kind)?;
    let who = rule.parties.who.as_deref().map_or_else(|| OBJECT.into(), Text::name);
    Some(match reason {
        FindingCode::RulesConflict => conflict(rule, &who),
        FindingCode::AccessLost if rule.parties.is_open => Description::unseen("take access away"),
        FindingCode::MonitoringReduced if rule.parties.is_open => Description::unseen("reduce monitoring"),
        FindingCode::AccessMissing => match entry.needs.iter().find(|need| need.id == rule.id)? {
            need if need.groups.is_some() => missing_path(&rule.parties, &who),
            need => missing_permission(need, &rule.parties, &who, resource)?,
        },
        _ => broken(entry.constraints.iter().find(|one| one.id == rule.id)?, rule, &who, resource),
    })
}

fn after<'a>(resource: &Resource<'a>) -> Value<'a> {
    let [_, after] = sides::of_projection(resource);
    after
}

fn broken(constraint: &Constraint, rule: &BrokenRule, who: &Text, resource: &Resource<'_>) -> Description {
    let block = constraint.each.as_ref().zip(rule.parties.at);
    let name = block.and_then(|(each, at)| key_of(blocks_at(&after(resource), &each.names).get(at)?));
    let name = name.as_deref().map(Text::name).unwrap_or_default();
    let clause = match constraint.text.split_once(BLOCK) {
        None => Text::from(constraint.text.clone()),
        Some(("", after)) if name.is_empty() => text!("a block{after}", after),
        Some((before, after)) if name.is_empty() => text!("{before}{after}", before = before.trim_end(), after),
        Some((before, after)) => text!("{before}{name}{after}", before, name, after),
    };

    let outcome = match constraint.reason {
        FindingCode::FirewallWeakened => text!("{who} is|are weakened", who),
        FindingCode::IndexRebuilt => text!("{who} rebuilds|rebuild an index", who),
        FindingCode::MadePublic => text!("{who} becomes|become public", who),
        FindingCode::AccessLost => text!("{who} denies|deny access", who),
        FindingCode::MonitoringReduced => text!("{who} reduces|reduce monitoring", who),
        _ if constraint.severity.is_below(Severity::High) => text!("{who} may|may not work", who),
        _ => text!("{who} cannot|cannot work", who),
    };
    let length = |text: &Text| text.to_string().len();
    let claim = |words| Sentence::new("constraint", &[&rule.kind, &rule.id, &who, &name], words);
    let (text, details) = if length(&outcome) + length(&clause) <= MAX_CLAUSE + length(who) + 1 + length(&name) {
        // A clause can go on about one object.
        let mut words = text!("{outcome}~: {clause}", outcome, clause);
        words.make_singular();
        (claim(words), None)
    } else if name.is_empty() && rule.attribute.is_empty() {
        (claim(outcome), Some(clause))
    } else {
        let cause = if name.is_empty() { Text::name(&rule.attribute) } else { name.clone() };
        (claim(text!("{outcome}~, because of {cause}", outcome, cause)), Some(clause))
    };
    let details = Vec::from_iter(details.map(|clause| Sentence::new("limit", &[&rule.id], clause)));
    let remedy = constraint.fix.as_ref().map(|fix| Sentence::new("fix", &[], fix.trim_end_matches('.').to_owned()));
    Description { details, remedy, ..Description::graded(text, []).with_severity(constraint.severity) }
}

fn missing_permission(need: &Need, parties: &Parties, who: &Text, resource: &Resource<'_>) -> Option<Description> {
    let outside = parties.at.and_then(|at| values_at(&after(resource), &need.to.names).into_iter().nth(at));
    let outside = outside.as_ref().and_then(Value::text);
    let name = optional_name(parties.what.as_deref().or(outside));
    let which = if parties.was_met { "its" } else { "its new" };
    let what = need
        .kind
        .as_ref()
        .map(|kind| text!(" {which} {noun}{name}", which, noun = noun(kind), name))
        .unwrap_or_default();
    let deed = text!("{verb}{what}", verb = need.verb, what);

    let is_certain = !parties.is_open && !need.is_guess;
    let words = match (is_certain, parties.was_met) {
        (true, false) => text!("{who} cannot {deed}", who, deed),
        (true, true) => text!("{who} can no longer {deed}", who, deed),
        (false, false) => text!("Nothing in this workspace lets {who} {deed}", who, deed),
        (false, true) => text!("Nothing in this workspace lets {who} {deed} any more", who, deed),
    };
    let action = need.actions.get(parties.action)?;
    let action = action
        .strip_suffix(":*")
        .map_or_else(|| Text::name(action), |all| text!("any action of {service}", service = Text::name(all)));
    let brief = if is_certain {
        text!("{who} lacks|lack {action}", who, action)
    } else {
        text!("{who} may|may lack {action}", who, action)
    };
    let text = Sentence::new("need", &[&need.id, &who, &name, &parties.was_met], words).or_briefly(brief);

    let caller = need.service.as_deref().or(parties.by.as_deref()).map_or_else(|| "its role".into(), Text::name);
    let policy = if need.service.is_some() && need.kind.as_deref() == Some(ROLE) { "trust policy" } else { "policy" };
    let place = need.kind.as_deref().map(|kind| format!(" on that {}", noun(kind))).unwrap_or_default();
    let source = if need.source.is_some() { " for this source" } else { "" };
    let detail =
        say!("lacks", "No {policy} grants {action}{place} to {caller}{source}", policy, caller, action, place, source);
    Some(with_detail(text, detail, is_certain))
}

fn missing_path(parties: &Parties, who: &Text) -> Description {
    let balancer = parties.what.as_deref().map_or_else(|| "its load balancer".into(), Text::name);
    let words = match (parties.is_open, parties.was_met) {
        (false, false) => text!("{balancer} cannot reach {who}", balancer, who),
        (false, true) => text!("{balancer} can no longer reach {who}", balancer, who),
        (true, _) => text!("Nothing in this workspace lets {balancer} reach {who}", balancer, who),
    };
    let text = Sentence::new("no-path", &[&balancer, &who, &parties.was_met], words);

    let group = parties.by.as_deref().map_or_else(|| "its security groups".into(), Text::name);
    let port = parties.port.unwrap_or_default();
    let detail = match parties.action {
        0 => say!("no-ingress", "No rule of {group} admits the load balancer on port {port}", group, port),
        _ => say!("no-egress", "No rule of {group} lets the load balancer out to port {port}", group, port),
    };
    with_detail(text, detail, !parties.is_open)
}

fn with_detail(text: Sentence, detail: Sentence, is_certain: bool) -> Description {
    let severity = if is_certain { Severity::High } else { Severity::Medium };
    Description { details: vec![detail], ..Description::graded(text, []).with_severity(severity) }
}

fn conflict(rule: &BrokenRule, list: &Text) -> Description {
    let (list, blocks) = (text!("{noun} {list}", noun = noun(&rule.kind), list), Text::name(&rule.id));
    let other = rule.parties.what.as_deref().map_or_else(|| "the new rule".into(), Text::name);
    if rule.parties.is_open {
        let text = say!("emptied", "The next apply removes {other} from {list} again", other, list);
        let remedy = say!("second-step", "Remove the empty {blocks} after this apply", blocks);
        return Description::reduction(text).with_remedy(remedy);
    }

    let text = say!(
        "inline-rules",
        "{list} has|have inline {blocks} blocks~, so each apply removes or restores {other}",
        list,
        blocks,
        other
    );
    let remedy = say!("one-place", "Write all of them inline, or all as separate resources");
    Description::graded(text, []).with_severity(Severity::High).with_remedy(remedy)
}
