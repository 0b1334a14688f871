//! Puts a harmful change into words, and gives it a severity.

use plangate_catalog::harm::{Direction, HarmRule, Wording};
use plangate_findings::{FindingCode, Severity, Text};
use plangate_plan::value::Value;

use crate::description::{Description, OBJECT};
use crate::harm::loss::{Loss, LossResult};
use crate::sentence::{Sentence, say};
use crate::sides::Change;

pub(super) fn describe(rule: &'static HarmRule, change: Change<'_>, path: &[&str], loss: &Loss) -> Description {
    if rule.change == Direction::Restarts {
        return restart(change, path, &loss.text);
    }
    let mut text = sentence(rule, change, path, loss);
    if let Some(words) = &loss.own_sentence {
        text.reword(words.clone());
    }
    Description { is_minor: rule.is_minor, ..Description::ungraded(text) }.with_severity(severity(rule, change, loss))
}

fn severity(rule: &HarmRule, change: Change<'_>, loss: &Loss) -> Severity {
    if loss.only_counted {
        return Severity::Medium;
    }
    let is_about_logs = change.kind.split('_').any(|word| matches!(word, "log" | "logging"));
    let is_limited = loss.spares_current_objects || change.kind.starts_with("datadog_") && names_monitors(change.after);
    let stated = if is_limited {
        None
    } else if is_about_logs {
        rule.severity_for_logs.or(rule.severity)
    } else {
        rule.severity
    };
    stated.unwrap_or_else(|| match rule.reason {
        Some(FindingCode::ServiceDisrupted) if is_without_traffic(change.after) => Severity::Medium,
        Some(
            FindingCode::SafeguardRemoved
            | FindingCode::ServiceStopped
            | FindingCode::AccessLost
            | FindingCode::ServiceDisrupted,
        ) => Severity::High,
        _ => Severity::Medium,
    })
}

fn sentence(rule: &'static HarmRule, change: Change<'_>, path: &[&str], loss: &Loss) -> Sentence {
    let Loss { text: loss, result, .. } = loss;
    let subject = &rule.subject;
    let whole = || Text::from_template(subject, &[("", &OBJECT)]);
    let attribute = Text::name(path.last().unwrap_or(&""));
    match rule.change {
        Direction::Resized => resize(change, loss),
        _ if rule.wording == Some(Wording::Resize) => resize(change, loss),
        _ if rule.disables => say!("disabled", "{OBJECT} will|will be disabled", OBJECT),
        Direction::TurnedOff | Direction::SetOff | Direction::TurnedOn | Direction::Emptied
            if subject.contains("{}") =>
        {
            say!("harm-by", "{harm}~ ({attribute})", harm = whole(), attribute).or_briefly(whole())
        }
        Direction::Deleted | Direction::Created | Direction::Appears if subject.contains("{}") => {
            say!("harm", "{harm}", harm = whole())
        }
        _ if subject.contains("{}") => say!("harm-with", "{harm}~: {loss}", harm = whole(), loss),
        Direction::TurnedOff | Direction::SetOff | Direction::TurnedOn => {
            say!("off", "{subject} will be turned off for {OBJECT}", subject, OBJECT)
        }
        Direction::Deleted => say!("ends", "{subject} will end for {OBJECT}", subject, OBJECT),
        Direction::Created | Direction::Emptied => {
            say!("removed", "{subject} will be removed from {OBJECT}", subject, OBJECT)
        }
        Direction::Expiry | Direction::Images => {
            say!("expires", "{OBJECT} will|will delete data sooner~: {loss}", OBJECT, loss)
        }
        Direction::Lockout => say!("lockout", "{OBJECT} will|will become unusable~: {loss}", OBJECT, loss),
        Direction::Major | Direction::Upgrade => {
            say!("major-upgrade", "{OBJECT} gets|get a major upgrade~, which cannot be undone~: {loss}", OBJECT, loss)
        }
        Direction::Tls => say!("weaker", "{subject} will be weaker for {OBJECT}~: {loss}", subject, OBJECT, loss),
        Direction::Down(_) | Direction::More => {
            say!("changes", "{subject} will change for {OBJECT}~: {loss}", subject, OBJECT, loss)
        }
        _ if let LossResult::Without(lost) = result => match path {
            [name] if name.ends_with("_actions") => {
                say!("silent", "{OBJECT} will|will no longer notify {lost}~ ({attribute})", OBJECT, lost, attribute)
            }
            _ => say!(
                "fewer",
                "{subject} will be reduced for {OBJECT}~: {attribute} loses {lost}",
                subject,
                OBJECT,
                attribute,
                lost
            ),
        },
        _ if rule.wording == Some(Wording::OffAtZero) && matches!(result, LossResult::Nothing) => {
            say!("off-at-zero", "{subject} will be turned off for {OBJECT}~: {loss}", subject, OBJECT, loss)
        }
        // A bare number does not say what it counts.
        _ if matches!(result, LossResult::BareNumber) => {
            say!(
                "lower-number",
                "{subject} will be reduced for {OBJECT}~: {attribute} {loss}",
                subject,
                OBJECT,
                attribute,
                loss
            )
        }
        _ => say!("lower", "{subject} will be reduced for {OBJECT}~: {loss}", subject, OBJECT, loss),
    }
}

/// Whether a resource is a downtime of Datadog for chosen monitors.
fn names_monitors(resource: &Value<'_>) -> bool {
    let mut selectors = resource.get("monitor_identifier").as_list().iter().chain([resource]);
    selectors.any(|one| !one.get("monitor_id").is_zero() || one.get("monitor_tags").texts().any(|tag| tag != "*"))
}

/// Whether a resource is a DNS record that only proves or announces something, such as the validation of a certificate.
fn is_without_traffic(resource: &Value<'_>) -> bool {
    match resource.get("type").text() {
        Some("CNAME") => resource.get("name").text().is_some_and(|name| name.starts_with('_') || name.contains("._")),
        kind => matches!(kind, Some("CAA" | "SOA" | "SPF" | "TXT")),
    }
}

fn restart(change: Change<'_>, path: &[&str], cause: &Text) -> Description {
    let is_on = |side: &Value<'_>, name: &str| *side.get(name) == Value::Bool(true);
    let is_resize = path.last().is_some_and(|name| name.ends_with("_class") || name.ends_with("_type"));
    let can_wait = !matches!(change.kind, "aws_instance" | "aws_redshift_cluster");

    let (when, severity) = match can_wait {
        // RDS changes the port at once.
        true if !is_on(change.after, "apply_immediately") && path != ["port"] => {
            ("in its|their next maintenance window", Severity::Medium)
        }
        true if is_resize
            && ["multi_az", "automatic_failover_enabled"].iter().any(|name| is_on(change.before, name)) =>
        {
            ("during the apply~, with a failover", Severity::Medium)
        }
        // Whoever resizes a server expects that. Other causes are easy to miss.
        false if is_resize => ("during the apply", Severity::Medium),
        _ => ("during the apply", Severity::High),
    };
    let when = Text::from_template(when, &[]);
    Description::ungraded(say!("restarts", "{OBJECT} restarts|restart {when}~: {cause}", OBJECT, when, cause))
        .with_severity(severity)
}

fn resize(change: Change<'_>, sizes: &Text) -> Sentence {
    let [was, is] = [change.before, change.after].map(|side| *side.get("multi_az") == Value::Bool(true));
    let standby = if is && !was { ", and Multi-AZ adds a standby of that size" } else { "" };
    say!("resized", "{OBJECT} is|are resized fourfold or more~: {sizes}{standby}", OBJECT, sizes, standby)
}
