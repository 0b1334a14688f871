//! What a plan changes, by the addresses in its projection.

use std::collections::BTreeSet;

use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_plan::projection::ProjectionView;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use super::stop::Stop;
use crate::error::Error;
use crate::ports::objects::{Objects, read_to_compare};
use crate::ports::store::Store;
use crate::table::rows::RunRow;

/// A key that a projection hides. Each projection numbers them anew.
const HIDDEN_KEY: &str = "[\"(sensitive";

/// The resources, outputs and actions that a plan changes.
#[derive(Debug)]
pub(super) enum Touched {
    These(BTreeSet<String>),
    /// There is no plan, or it cannot be read.
    Unknown,
}

impl Touched {
    pub(super) async fn by_run(objects: &dyn Objects, run: &Run) -> Self {
        let bytes = match &run.projection {
            Some(projection) => read_to_compare(objects, &projection.object).await,
            None if run.status == Status::NoChanges => return Self::These(BTreeSet::new()),
            None => None,
        };
        let view = bytes.as_deref().and_then(|bytes| ProjectionView::parse(bytes).ok());
        view.map_or(Self::Unknown, |view| Self::These(addresses(&view)))
    }

    pub(super) async fn by_stop(store: &dyn Store, objects: &dyn Objects, stop: &Stop) -> Result<Self, Error> {
        let planned = if stop.has_older { None } else { planned(store, &stop.run).await? };
        Ok(match planned {
            Some(run) => Self::by_run(objects, &run).await,
            None => Self::Unknown,
        })
    }

    /// Whether `other` is known to change something that this does not.
    pub(super) fn is_part_of(&self, other: &Self) -> bool {
        matches!((self, other), (Self::These(these), Self::These(those)) if !those.iter().all(|one| has(these, one)))
    }

    /// Whether both may change the same thing. Even an unknown change is not in a plan without changes.
    pub(super) fn may_overlap(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::These(these), Self::These(those)) => {
                these.iter().any(|one| has(those, one)) || those.iter().any(|one| has(these, one))
            }
            (Self::These(known), Self::Unknown) | (Self::Unknown, Self::These(known)) => !known.is_empty(),
            (Self::Unknown, Self::Unknown) => true,
        }
    }
}

/// The run, if it has a projection, or else the plan of the same bundle that it was proposed from.
async fn planned(store: &dyn Store, id: &RunId) -> Result<Option<Run>, Error> {
    let Some(RunRow { run, .. }) = RunRow::find(store, id).await? else { return Ok(None) };
    if run.projection.is_some() {
        return Ok(Some(run));
    }
    let Some(source) = &run.derived_from else { return Ok(None) };
    let source = RunRow::find(store, source).await?.map(|row| row.run);
    let is_alike = |one: &Run| one.bundle.digest == run.bundle.digest && one.options == run.options;
    // An older applicable run has planned against another state, such as the one to which a rollback returns.
    Ok(source.filter(|one| one.kind == Kind::PlanOnly && one.projection.is_some() && is_alike(one)))
}

fn addresses(view: &ProjectionView<'_>) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    for resource in view.resources.iter().filter(|one| !one.actions.only_reads()) {
        found.insert(resource.address.to_string());
        found.extend(resource.details.previous_address.as_deref().map(str::to_owned));
    }
    found.extend(view.outputs.iter().filter(|one| !one.actions.is_no_op()).map(|one| format!("output.{}", one.name)));
    found.extend(view.plan.invocations.iter().map(|one| one.address.to_string()));
    found
}

/// `aws_iam_user.all["(sensitive key 1)"]` can be any instance of `aws_iam_user.all`.
fn has(addresses: &BTreeSet<String>, address: &str) -> bool {
    match address.split_once(HIDDEN_KEY) {
        Some((start, _)) => {
            let start = format!("{start}[");
            addresses.range(start.clone()..).next().is_some_and(|next| next.starts_with(&start))
        }
        None => addresses.contains(address),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_hidden_key_stands_for_other_instances() {
        let one = |address: &str| Touched::These([address.to_owned()].into());
        let hidden = one(r#"aws_iam_user.all["(sensitive key 1)"]"#);
        for (other, overlaps) in [
            (r#"aws_iam_user.all["(sensitive key 2)"]"#, true),
            (r#"aws_iam_user.all["ana"]"#, true),
            (r#"aws_iam_user.allies["ana"]"#, false),
        ] {
            assert_eq!(
                (hidden.may_overlap(&one(other)), one(other).may_overlap(&hidden)),
                (overlaps, overlaps),
                "{other}"
            );
        }
        assert!(!one(r#"aws_iam_user.all["ana"]"#).may_overlap(&one(r#"aws_iam_user.all["ben"]"#)));
    }
}
