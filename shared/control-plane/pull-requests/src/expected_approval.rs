//! Who can approve the apply of a pull request, before it is proposed. It only computes.
//!
//! It has no rule of its own: it builds the run that would be proposed, and asks [`ApprovalRights`], which later decides.

use std::collections::BTreeSet;

use plangate_base::ids::{DocumentId, Person};
use plangate_base::types::Kind;
use plangate_records::run::approval_rights::{ApprovalRights, Approver};
use plangate_records::run::approvers::{add_people, in_words};
use plangate_records::run::merges::IncludedMerge;
use plangate_records::run::{Proposer, Run};
use plangate_records::settings::workspace::WorkspaceSpec;

/// The approval that an apply is going to need.
#[derive(Debug, Clone)]
pub(crate) struct ExpectedApproval {
    run: Run,
    spec: WorkspaceSpec,
    /// The people with a grant, each with their groups.
    pub(crate) candidates: Vec<(Person, Vec<DocumentId>)>,
    /// The merges that the merge of the pull request will apply too.
    earlier: Vec<IncludedMerge>,
    /// Whether the merge is yet to come, and keeps its merger from approving.
    pub(crate) excludes_merger: bool,
}

impl ExpectedApproval {
    /// For an apply that plans like `newest`. `None` among the `people` behind it is an account without a principal.
    pub(crate) fn new(
        newest: &Run,
        spec: &WorkspaceSpec,
        people: &BTreeSet<Option<Person>>,
        candidates: Vec<(Person, Vec<DocumentId>)>,
    ) -> Self {
        let changed_by = people.iter().flatten().cloned().collect();
        let proposer = Proposer { changed_by, unknown_person: people.contains(&None), ..Proposer::drift() };
        let kind = if newest.is_preview() { Kind::PlanOnly } else { Kind::Applicable };
        let mut run = Run { kind, proposer, on_merge: None, pinned: None, provenance: None, ..newest.clone() };

        // What an earlier apply needed can have had a cause that is gone.
        let mut required = if newest.is_preview() { newest.required_approvals.clone() } else { Vec::new() };
        add_people(&mut required, &run);
        run.required_approvals = required;
        Self { run, spec: spec.clone(), candidates, earlier: Vec::new(), excludes_merger: false }
    }

    /// The same for an apply that also brings the `earlier` merges, each of which needs its own approvers.
    pub(crate) fn with_earlier(self, earlier: &[IncludedMerge]) -> Self {
        Self { earlier: earlier.to_vec(), ..self }
    }

    fn rights(&self) -> ApprovalRights<'_> {
        ApprovalRights::of(&self.run, Some(&self.spec))
    }

    /// The people who are allowed to approve.
    pub(crate) fn approvers(&self) -> Vec<&Person> {
        let people = self.candidates.iter().map(|(person, _)| person);
        people.filter(|person| self.rights().allow(Approver::human(person))).collect()
    }

    /// Whether the run would be approved if all people agreed for whom `agrees` holds.
    pub(crate) fn suffice(&self, agrees: impl Fn(&Person) -> bool) -> bool {
        self.suffice_for_own(&agrees) && self.earlier.iter().all(|merge| self.suffice_for(merge, &agrees))
    }

    fn suffice_for_own(&self, agrees: &impl Fn(&Person) -> bool) -> bool {
        self.rights().are_enough(&Vec::from_iter(self.candidates.iter().filter(|(person, _)| agrees(person)).cloned()))
    }

    fn suffice_for(&self, merge: &IncludedMerge, agrees: &impl Fn(&Person) -> bool) -> bool {
        let people = merge.people.iter().cloned().map(Some).chain(merge.unknown_person.then_some(None)).collect();
        Self::new(&self.run, &self.spec, &people, self.candidates.clone()).suffice_for_own(agrees)
    }

    /// Those of them who would no longer suffice after a merge by themselves.
    pub(crate) fn must_not_merge(&self, agrees: impl Fn(&Person) -> bool) -> Vec<&Person> {
        if !self.excludes_merger {
            return Vec::new();
        }
        let is_needed =
            |merger: &&Person| agrees(merger) && !self.suffice_for_own(&|person| person != *merger && agrees(person));
        self.approvers().into_iter().filter(is_needed).collect()
    }

    /// Whether enough people can approve, after a merge by a known author or by one of the approvers.
    pub(crate) fn is_possible(&self) -> bool {
        let has_known_author = !self.run.proposer.changed_by.is_empty();
        self.suffice(|_| true) && (has_known_author || self.must_not_merge(|_| true).len() < self.approvers().len())
    }

    pub(crate) const fn has_unknown_person(&self) -> bool {
        self.run.proposer.has_unknown_author()
    }

    /// Whether no auto-approval can stand in for the people.
    pub(crate) fn needs_people(&self) -> bool {
        !self.run.required_approvals.is_empty() || self.run.kind == Kind::PlanOnly && self.run.findings_total() > 0
    }

    /// Who has to approve, in words, if that is more than any one person.
    pub(crate) fn required_in_words(&self) -> Option<String> {
        Some(in_words(&self.rights().missing(std::iter::empty()))).filter(|words| !words.is_empty())
    }
}
