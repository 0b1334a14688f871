//! The changes of hidden values. An approver has to know that something changes which nobody can read.

use plangate_base::display::inert;
use plangate_base::hashing::HashMap;
use plangate_policy_checks::is_about_access;
use plangate_policy_checks::predictions::PredictedPlan;
use plangate_redacted_plan::RedactedChanges;

use crate::model::{Overview, Unreadable};
use crate::places::{attribute_place, list_places};
use crate::warning::Warning;

impl Unreadable {
    /// Where it is: `aws_iam_role.deploy (assume_role_policy)`.
    pub fn place(&self) -> String {
        match &self.address {
            None => format!("output {}", inert(&self.path)),
            Some(address) => attribute_place(address, &self.path),
        }
    }
}

/// Sorts redacted changes: first those about access, last the outputs.
pub(super) fn rank(changes: &[RedactedChanges]) -> impl Iterator<Item = Unreadable> {
    // Resources of one type repeat their paths.
    let mut about_access = HashMap::<_, _>::default();
    let mut ranked = Vec::new();
    for RedactedChanges { address, kind, paths } in changes {
        for path in paths {
            let is_access =
                address.is_some() && *about_access.entry((kind, path)).or_insert_with(|| is_about_access(kind, path));
            ranked.push((!is_access, address.is_none(), address, path));
        }
    }

    // Drift and the plan can have the same attribute.
    ranked.sort();
    ranked.dedup();
    ranked.into_iter().map(|(is_other, _, address, path)| Unreadable {
        address: address.clone(),
        path: path.clone(),
        is_access: !is_other,
    })
}

impl Overview {
    /// A hidden value that the checks have judged is no longer one that nobody can review.
    pub(crate) fn with_grades(mut self, completion: &PredictedPlan) -> Self {
        self.unknown.unreviewable.retain(|one| !completion.is_graded(&one.location.address, &one.location.path));
        for one in self.unreadable.iter_mut().filter(|one| one.is_access) {
            one.is_access = !completion.is_graded(one.address.as_deref().unwrap_or_default(), &one.path);
        }
        self.unreadable.sort_by_key(|one| !one.is_access);

        let limits = completion.limited.iter().map(|(limit, places)| {
            let places = list_places(places.iter().map(|(address, name)| attribute_place(address, name)));
            Warning::new(
                format!("not predicted, because of the limit on {} (docs/reference/limits.md#findings)", limit.name()),
                places,
            )
        });
        self.prediction_limits = limits.collect();
        self
    }

    /// `2 changes are redacted: a.b (c), output d`, if there are any.
    pub fn unreadable_changes(&self) -> Option<String> {
        (!self.unreadable.is_empty()).then(|| format!("{}: {}", self.redactions_heading(), places(&self.unreadable)))
    }

    /// The policies and network rules among them, for the first lines.
    pub fn unreadable_access(&self) -> Option<Warning> {
        let about_access = self.unreadable.partition_point(|one| one.is_access);
        let about_access = self.unreadable.get(..about_access).filter(|all| !all.is_empty())?;
        Some(Warning::new("an access change is redacted and cannot be reviewed", places(about_access)))
    }
}

fn places(all: &[Unreadable]) -> String {
    list_places(all.iter().map(Unreadable::place))
}
