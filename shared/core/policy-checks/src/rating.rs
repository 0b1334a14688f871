//! How much findings matter. A rating has no text, so it may come from values that nobody is shown.

use std::collections::BTreeMap;

use plangate_findings::{FindingRecord, Grade, Severity};
use plangate_redacted_plan::CheckedPlan;

use crate::access::Budgeted;
use crate::consequences::{ConsequenceKind, consequences};
use crate::describe::{Described, Descriptions, describe};
use crate::description::Description;
use crate::index::WorkspaceIndex;
use crate::subject::SubjectKey;
use crate::unknown_values::{AttributeLocation, UnknownValues};
use crate::unset_values::{ConfigurationGaps, has_unreviewable_part};

/// All that decisions need of a [`Described`].
pub(crate) struct Rating {
    pub(crate) severity: Severity,
    /// It sorts the most severe first.
    pub(crate) rank: (u8, u8),
    /// `None` if the reason says all that is known.
    pub(crate) effect: Option<Effect>,
    pub(crate) is_over_budget: bool,
}

/// A [`Description`] without its words.
pub(crate) struct Effect {
    pub(crate) has_grades: bool,
    /// The grades that the plan shows, with those that they include.
    pub(crate) shown: Vec<Grade>,
    /// Those that it shows or cannot exclude.
    pub(crate) possible: Vec<Grade>,
    pub(crate) is_certain: bool,
    pub(crate) is_minor: bool,
    pub(crate) is_vague: bool,
    pub(crate) has_unseen_part: bool,
    pub(crate) is_of_references: bool,
}

/// The highest severity of what an apply does to each object, and whether that is about drift.
pub(crate) type RatedConsequences<'p> = BTreeMap<(SubjectKey<'p>, bool), Severity>;

/// Rates findings by the plan that the checks have judged.
pub(crate) struct Rater<'p> {
    index: Option<WorkspaceIndex<'p, 'p>>,
    is_public: bool,
    account: Option<&'p str>,
}

impl<'p> Rater<'p> {
    /// Without a `plan`, each finding has the severity of its reason.
    pub(crate) fn new(plan: Option<CheckedPlan<'p>>, account: Option<&'p str>) -> Self {
        let index = plan.and_then(|plan| plan.expose().ok()).map(WorkspaceIndex::new);
        Self { index, is_public: plan.and_then(CheckedPlan::as_public).is_some(), account }
    }

    pub(crate) const fn has_plan(&self) -> bool {
        self.index.is_some()
    }

    /// A sentence can quote any text of its plan, so the descriptions are kept only if people may see all of that.
    pub(crate) fn rate(&self, findings: &[FindingRecord]) -> (Vec<Rating>, Descriptions) {
        let described = describe(findings, self.index.as_ref(), self.account);
        let ratings = described.iter().map(Rating::new).collect();
        (ratings, if self.is_public { Descriptions::new(described) } else { Descriptions::default() })
    }

    pub(crate) fn rate_consequences(&self) -> Budgeted<RatedConsequences<'p>> {
        let mut rated = Budgeted { found: BTreeMap::new(), is_over_budget: false };
        let Some(index) = &self.index else { return rated };
        let all = consequences(index, self.account);
        for consequence in all.found {
            let severity = consequence.description.severity().unwrap_or(Severity::Medium);
            let is_drift = consequence.kind != ConsequenceKind::Removal;
            let known = rated.found.entry((consequence.subject(), is_drift)).or_insert(severity);
            *known = severity.at_least(*known);
        }
        Budgeted { is_over_budget: all.is_over_budget, ..rated }
    }

    pub(crate) fn has_unreviewable_part(
        &self,
        address: &str,
        name: Option<&str>,
        gaps: Option<&ConfigurationGaps>,
    ) -> bool {
        let resource = self.index.as_ref().and_then(|index| index.in_use(address));
        resource.is_some_and(|resource| has_unreviewable_part(resource, name, gaps))
    }

    /// The policies and rules that stay unknown.
    pub(crate) fn unreviewable(&self) -> impl Iterator<Item = AttributeLocation> {
        self.index.iter().flat_map(|index| UnknownValues::from_plan(index.plan).unreviewable).map(|one| one.location)
    }
}

impl Rating {
    fn new(described: &Described<'_>) -> Self {
        Self {
            severity: described.severity(),
            rank: described.rank(),
            effect: described.description.as_ref().map(Effect::new),
            is_over_budget: described.is_over_budget,
        }
    }
}

impl Effect {
    fn new(description: &Description) -> Self {
        let Description { is_certain, is_minor, is_vague, has_unseen_part, is_of_references, .. } = *description;
        Self {
            has_grades: !description.grades.is_empty(),
            shown: Grade::ALL.iter().copied().filter(|grade| description.has(*grade)).collect(),
            possible: Grade::ALL.iter().copied().filter(|grade| description.counts_as(*grade)).collect(),
            is_certain,
            is_minor,
            is_vague,
            has_unseen_part,
            is_of_references,
        }
    }
}
