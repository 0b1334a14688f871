//! Finds a log metric filter that starts to write the metric of an existing alarm. Its values can keep the alarm from firing.

use std::cell::LazyCell;

use plangate_findings::{Detail, Finding, FindingCode};
use plangate_plan::actions::Actions;
use plangate_plan::document::Row;
use plangate_plan::value::Value;

use crate::sides;
use crate::workspace::Workspace;

/// AWS creates alarms for a scaling policy that tracks a target.
const READERS: [&str; 3] = ["aws_cloudwatch_metric_alarm", "aws_appautoscaling_policy", "aws_autoscaling_policy"];

/// Every attribute that names a metric, or has blocks that do, has one of these words.
fn may_name_metric(attribute: &str) -> bool {
    ["metric", "namespace", "configuration"].iter().any(|word| attribute.contains(word))
}

/// A part is `None` if it is unknown or redacted.
#[derive(PartialEq, Eq)]
struct Metric {
    namespace: Option<String>,
    name: Option<String>,
}

impl Metric {
    const ANY: Self = Self { namespace: None, name: None };

    fn from_block(block: &Value<'_>, name: &str) -> Self {
        let part = |name| {
            let value = block.get_or_unseen(name);
            (!value.is_unseen()).then(|| value.text().unwrap_or_default().to_owned())
        };
        Self { namespace: part("namespace"), name: part(name) }
    }

    fn may_be(&self, other: &Self) -> bool {
        let pairs = [(&self.namespace, &other.namespace), (&self.name, &other.name)];
        pairs.iter().all(|(one, other)| one.is_none() || other.is_none() || one == other)
    }
}

pub(crate) fn check<'d>(workspace: &Workspace<'_, 'd>, findings: &mut Vec<Finding>) {
    let rows = |kind: &'static str| workspace.document.planned().rows.iter().filter(move |row| row.kind == kind);
    let values = |row: &Row<'d>| sides::of_projection(&workspace.excerpts.row(row, may_name_metric));
    let watched = LazyCell::new(|| {
        let alarms =
            READERS.into_iter().flat_map(rows).filter(|row| !matches!(row.actions, Actions::Create | Actions::Delete));
        Vec::from_iter(alarms.map(|row| (row, Vec::from_iter(values(row).iter().flat_map(read_by)))))
    });

    for row in
        rows("aws_cloudwatch_log_metric_filter").filter(|row| row.actions.creates() || row.actions == Actions::Update)
    {
        let [mut before, mut after] = values(row).map(|filter| written_by(&filter));
        before.retain(|metric| metric.namespace.is_some() && metric.name.is_some());
        after.retain(|metric| !before.contains(metric));

        let is_written = |metric: &Metric| after.iter().any(|written| written.may_be(metric));
        if let Some((alarm, _)) = watched.iter().find(|(_, metrics)| metrics.iter().any(is_written)) {
            let alarm = workspace.projection.addresses().displayed(&alarm.address).to_owned();
            findings
                .push(Finding::about(FindingCode::MonitoringReduced, row.object()).with(Detail::WritesMetricOf(alarm)));
        }
    }
}

fn written_by(filter: &Value<'_>) -> Vec<Metric> {
    filter
        .get_or_unseen("metric_transformation")
        .as_list()
        .iter()
        .map(|block| Metric::from_block(block, "name"))
        .collect()
}

fn read_by(block: &Value<'_>) -> Vec<Metric> {
    // A Metrics Insights query names its metric in SQL, which is not parsed.
    let expression = block.get_or_unseen("expression");
    if expression.is_unseen() || expression.text().is_some_and(|text| text.to_ascii_uppercase().contains("SELECT")) {
        return vec![Metric::ANY];
    }
    let is_text = |name: &str| matches!(name, "namespace" | "metric_name" | "metric_aggregation_type");
    let blocks = block.fields().iter().filter(|(name, _)| may_name_metric(name) && !is_text(name));
    let nested = blocks.flat_map(|(_, blocks)| blocks.as_list()).flat_map(read_by);
    let own = Some(Metric::from_block(block, "metric_name")).filter(|metric| metric.name.as_deref() != Some(""));
    nested.chain(own).collect()
}
