//! Finds data that newly goes to another account or to an outside address.
//!
//! Subscriptions and replications are grants, so each of their changes is a finding anyway. An unknown destination is
//! none only if it is proven to be a resource of the same plan.

use std::collections::BTreeSet;

use plangate_findings::Grade;
use plangate_plan::document::{PlanDocument, Row};
use plangate_plan::references::Unproven;
use plangate_plan::value::Value;
use plangate_projection::{Excerpts, Shown};

use crate::access::outsiders;
use crate::description::Description;
use crate::reference_types::is_proven_to_fit;
use crate::sentence::say;
use crate::sides::{Change, is_hidden};

const NOTIFICATIONS: &str = "notifications";
const FAILED_EVENTS: &str = "failed events";
const ACTIONS: &str = "alarm_actions insufficient_data_actions ok_actions";

/// A type, what it sends, and the attributes with the destinations.
pub(super) const TYPES: [(&str, &str, &str); 22] = [
    ("aws_backup_plan", "copies of backups", "rule"),
    ("aws_cloudtrail", "the audit trail", "cloud_watch_logs_group_arn sns_topic_name"),
    ("aws_cloudwatch_composite_alarm", NOTIFICATIONS, ACTIONS),
    ("aws_cloudwatch_event_api_destination", "events", "invocation_endpoint"),
    ("aws_cloudwatch_event_target", "events", "arn dead_letter_config"),
    ("aws_cloudwatch_log_delivery", "logs", "delivery_destination_arn"),
    ("aws_cloudwatch_log_delivery_destination", "logs", "delivery_destination_configuration"),
    ("aws_cloudwatch_log_destination", "logs", "target_arn"),
    ("aws_cloudwatch_log_subscription_filter", "logs", "destination_arn"),
    ("aws_cloudwatch_metric_alarm", NOTIFICATIONS, ACTIONS),
    ("aws_dlm_lifecycle_policy", "snapshots", "policy_details"),
    ("aws_flow_log", "flow logs", "log_destination"),
    (
        "aws_kinesis_firehose_delivery_stream",
        "the stream",
        "http_endpoint_configuration opensearch_configuration snowflake_configuration splunk_configuration",
    ),
    ("aws_lambda_function", FAILED_EVENTS, "dead_letter_config"),
    ("aws_lambda_function_event_invoke_config", "results of calls", "destination_config"),
    ("aws_pipes_pipe", "events", "enrichment target"),
    ("aws_s3_bucket_inventory", "lists of objects", "destination"),
    ("aws_s3_bucket_notification", "events", "lambda_function queue topic"),
    ("aws_s3_bucket_replication_configuration", "copies of objects", "rule"),
    ("aws_scheduler_schedule", "events", "target"),
    ("aws_sns_topic_subscription", "messages", "endpoint"),
    ("google_pubsub_subscription", "messages", "push_config"),
];

pub(super) fn has_type(kind: &str) -> bool {
    TYPES.iter().any(|(listed, ..)| *listed == kind)
}

/// What goes to the destinations in the attribute `name`, if it has any.
pub(super) fn sent_by(kind: &str, name: &str) -> Option<&'static str> {
    let (_, what, attributes) = TYPES.iter().find(|(listed, ..)| *listed == kind)?;
    attributes.split(' ').any(|one| one == name).then_some(what)
}

/// Says where the attribute `name` newly sends data.
pub(super) fn describe(change: Change<'_>, name: &str, account: Option<&str>) -> Option<Description> {
    let what = sent_by(change.kind, name)?;
    // Without the own account, nearly every new alarm and function would be a finding.
    if account.is_none() && [NOTIFICATIONS, FAILED_EVENTS].contains(&what) {
        return None;
    }
    let new = outsiders::new_in(change, name, account);
    if !new.is_empty() {
        let text = say!("sends", "Sends {what} to {outsiders}", what, outsiders = outsiders::in_words(&new));
        return Some(Description::graded(text, [Grade::OtherAccount]).possibly(Grade::ALL));
    }
    let is_new_and_hidden = !hidden(change.after.get(name)).is_subset(&hidden(change.before.get(name)));
    is_new_and_hidden.then(|| Description::unseen(&format!("send {what} elsewhere")))
}

/// Whether the attribute `name` has an unknown destination that can be anything, such as `[aws_sns_topic.new.arn, var.other]`.
pub(super) fn is_computed<'d>(
    document: &PlanDocument<'d>,
    row: &Row<'d>,
    name: &str,
    excerpts: &Excerpts<'_, 'd>,
    unproven: &Unproven<'_, 'd>,
) -> bool {
    if sent_by(&row.kind, name).is_none() || row.unknown().field(name).is_clear() {
        return false;
    }
    let is_destination = |path: &str| {
        let last = path.rsplit('.').next().unwrap_or_default();
        let is_address = ["arn", "destination", "endpoint", "url"].iter().any(|word| last.ends_with(word));
        !path.contains('.') || is_address && !last.contains("role") && !last.contains("key")
    };
    let attributes = excerpts.row(row, |attribute| attribute == name).attributes;
    let mut unknown = attributes.iter().filter(|one| one.after == Some(Shown::Unknown));
    unknown.any(|one| {
        is_destination(&one.path) && !is_proven_to_fit(document, row, &one.path) && !unproven.is_unset(row, &one.path)
    })
}

fn hidden<'v>(value: &'v Value<'v>) -> BTreeSet<&'v str> {
    value.leaves().into_iter().filter(|leaf| is_hidden(leaf)).filter_map(Value::text).collect()
}
