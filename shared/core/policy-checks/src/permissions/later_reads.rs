//! Finds new resources whose objects or items the plan role is denied, and the entries of `plan_reads` that allow them.

use std::collections::BTreeSet;

use plangate_base::display::list_some;
use plangate_catalog::plan_needs;
use plangate_findings::{Detail, Finding, FindingCode, FindingRecord, quote};
use plangate_plan::actions::Actions;
use plangate_plan::address::type_of_address;
use plangate_plan::data_reads::{ANY, DataKind, DataRead, entries, literal, of_attributes};
use plangate_plan::document::{PLAN_ROLE_PREFIX, PlanDocument, Referred, Row};
use plangate_plan::provider_target::partition_of;
use plangate_plan::value::Value;

use super::roles::{readable_roles, role_of};
use crate::access::StepBudget;
use crate::description::Description;
use crate::index::WorkspaceIndex;
use crate::reference_types::proven;
use crate::sentence::{Sentence, say};
use crate::sides;
use crate::subject::{Resource, Subjects};

const MAX_NAMED_ENTRIES: usize = 10;
const GUIDE: &str = "docs/guides/permissions.md#let-plans-read-data";

/// A resource that later plans will read for the first time.
struct DataReader<'p, 'd> {
    row: &'p Row<'d>,
    kind: DataKind,
    /// The key of its plan role.
    role: String,
}

fn readers<'p, 'd>(document: &'p PlanDocument<'d>) -> impl Iterator<Item = DataReader<'p, 'd>> {
    let new = document.planned().rows.iter().filter(|row| row.actions.creates() || row.actions == Actions::Read);
    new.filter_map(|row| {
        let kind = plan_needs().data_kind(&row.kind)?;
        Some(DataReader { row, kind, role: format!("{PLAN_ROLE_PREFIX}{}", role_of(document, row)?) })
    })
}

pub(super) fn plan_roles_to_check(document: &PlanDocument<'_>) -> BTreeSet<String> {
    readers(document).map(|reader| reader.role).collect()
}

pub(super) fn check(document: &PlanDocument<'_>, budget: &StepBudget, findings: &mut Vec<Finding>) {
    let mut readers = readers(document).peekable();
    if readers.peek().is_none() {
        return;
    }

    let roles = readable_roles(document);
    let rows = Subjects::new(&document.planned().rows);
    for DataReader { row, kind, role } in readers {
        let Some(role) = roles.get(role.as_str()) else { continue };
        let Some(after) = row.excerpt(|name| DataKind::ARGUMENTS.contains(&name)).after else { continue };
        let referred = |name: &str| {
            let Referred::One(other) = document.sole_references()?.0.get(row.address.as_ref())?.get(name)? else {
                return None;
            };
            let other = rows.in_use(&other.address)?;
            let named = other.excerpt(|name| ["bucket", "bucket_prefix", "name"].contains(&name)).after?;
            container_name(&other.kind, &named)
        };

        let read = of_attributes(kind, &after, |name, value| value.text().map(literal).or_else(|| referred(name)));
        let Some(read) = read else { continue };
        if role.policies.denies_on(read.action(), &read.arn(ANY), &budget.another()) {
            let lacking = Detail::PlanLacks(read.action().to_owned());
            findings.push(Finding::about(FindingCode::NextPlanFails, row.object()).with(lacking));
        }
    }
}

/// The pattern for the name of a new bucket or table, whose `id` is not known yet.
fn container_name(kind: &str, attributes: &Value<'_>) -> Option<String> {
    let text = |name: &str| visible(attributes.get(name));
    match kind {
        "aws_s3_bucket" | "aws_s3_directory_bucket" => text("bucket").or_else(|| Some(text("bucket_prefix")? + ANY)),
        "aws_dynamodb_table" => text("name"),
        _ => None,
    }
}

fn visible(value: &Value<'_>) -> Option<String> {
    value.text().map(literal)
}

fn is_about_data(finding: &FindingRecord) -> bool {
    let kind = finding.address.as_deref().and_then(type_of_address);
    kind.is_some_and(|kind| plan_needs().data_kind(kind).is_some())
        && finding.to_real_finding().is_some_and(|real| real.reason == FindingCode::NextPlanFails)
}

/// The one description of all such findings of a plan, so that hundreds of objects share a few entries.
pub(crate) struct LaterReads(Option<Description>);

impl LaterReads {
    /// The entries have only what the redacted plan shows.
    pub(crate) fn new(findings: &[FindingRecord], index: Option<&WorkspaceIndex<'_, '_>>) -> Self {
        let mut concerned = findings.iter().filter(|finding| is_about_data(finding)).peekable();
        if concerned.peek().is_none() {
            return Self(None);
        }

        let read_of = |finding: &FindingRecord| shown_read(index?, index?.resource(finding.object()?)?);
        let reads: Vec<DataRead> = concerned.filter_map(read_of).collect();
        let partition = partition_of(reads.iter().find_map(|read| read.region.as_deref()).unwrap_or_default());
        let entries = entries(&reads, &[], partition);
        let listed = if entries.is_empty() {
            "what it reads".to_owned()
        } else {
            list_some(entries.iter().map(|entry| quote(entry)), MAX_NAMED_ENTRIES)
        };

        let text = say!("plans-lack-data", "The next plan will fail~, because plans cannot read the new data");
        let remedy = format!("An administrator adds {listed} to the workspace's setting `plan_reads` ({GUIDE})");
        Self(Some(Description::graded(text, []).with_remedy(Sentence::new("list-reads", &[&listed], remedy))))
    }

    pub(crate) fn describe(&self, finding: &FindingRecord) -> Option<Description> {
        let description = self.0.as_ref()?;
        if is_about_data(finding) { Some(description.clone()) } else { None }
    }
}

/// A name that is unknown or redacted reads `BUCKET` or `KEY`, because `*` would advise to open everything.
fn shown_read(index: &WorkspaceIndex<'_, '_>, resource: &Resource<'_>) -> Option<DataRead> {
    let referred = |name: &str| {
        let attribute = resource.attributes.iter().find(|attribute| attribute.path == name)?;
        let other = index.in_use(&proven(attribute)?.referred.all().first()?.address)?;
        let [_, named] = sides::of_projection(other);
        container_name(&other.kind, &named)
    };
    let placeholder = |name: &str| ["bucket", "key", "table_name"].contains(&name).then(|| name.to_uppercase());

    let [_, after] = sides::of_projection(resource);
    let text = |name: &str, value: &Value<'_>| visible(value).or_else(|| referred(name)).or_else(|| placeholder(name));
    of_attributes(plan_needs().data_kind(&resource.kind)?, &after, text)
}
