//! Reviews, as the branch protection of GitHub counts them: only of people who can write to the repository.

use std::collections::BTreeMap;

use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use plangate_http::address::encoded;
use serde::Deserialize;
use serde_json::{Value, json};

use super::history::Activity;
use super::{GitHub, User};
use crate::error::CallError;
use crate::facts::{Account, Decision, PullRequestFacts, TargetChange};
use crate::http::{PAGE, Request};
use crate::moment::Moment;

/// The REST API has neither the decision, nor the names of former targets, nor the force pushes in a fork.
const REVIEW_CONTEXT: &str = "query($owner: String!, $name: String!, $number: Int!) \
    { repository(owner: $owner, name: $name) { pullRequest(number: $number) { reviewDecision \
    timelineItems(first: 100, itemTypes: [BASE_REF_CHANGED_EVENT, AUTOMATIC_BASE_CHANGE_SUCCEEDED_EVENT]) { nodes { __typename \
    ... on BaseRefChangedEvent { createdAt previousRefName } \
    ... on AutomaticBaseChangeSucceededEvent { createdAt oldBase } } } \
    forcePushes: timelineItems(last: 1, itemTypes: [HEAD_REF_FORCE_PUSHED_EVENT]) \
    { nodes { ... on HeadRefForcePushedEvent { createdAt } } } } } }";

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ContextResponse {
    review_decision: Option<String>,
    timeline_items: BaseChanges,
    force_pushes: ForcePushes,
}

#[derive(Deserialize)]
struct ForcePushes {
    nodes: Vec<ForcePush>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ForcePush {
    created_at: Moment,
}

#[derive(Deserialize)]
struct BaseChanges {
    nodes: Vec<BaseChange>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct BaseChange {
    created_at: Moment,
    #[serde(alias = "oldBase")]
    previous_ref_name: String,
}

/// What decides whether approvals are enough, and what they were given for.
#[derive(Default)]
pub(super) struct ReviewContext {
    pub(super) decision: Option<String>,
    pub(super) target_changes: Vec<TargetChange>,
    last_force_push: Option<Timestamp>,
}

#[derive(Deserialize)]
struct Review {
    user: Option<User>,
    state: String,
    /// None if the commit no longer exists.
    commit_id: Option<CommitId>,
    submitted_at: Option<Moment>,
}

#[derive(Deserialize)]
struct Collaborator {
    permission: String,
}

/// The result of all reviews.
#[derive(Default)]
pub(super) struct Reviews {
    pub(super) approved_by: Vec<Account>,
    pub(super) approved_at: BTreeMap<u64, Timestamp>,
    pub(super) approved_without_access: Vec<Account>,
    pub(super) changes_requested: bool,
    /// The approvals of any commit that nobody has dismissed.
    pub(super) approvals: u64,
}

/// A rule of a ruleset: <https://docs.github.com/en/rest/repos/rules#get-rules-for-a-branch>.
#[derive(Deserialize)]
struct Rule {
    #[serde(default)]
    parameters: Demands,
}

/// What a rule asks of reviews. Rules of other types have none of these fields.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Demands {
    required_approving_review_count: u64,
    require_code_owner_review: bool,
    required_reviewers: Vec<RequiredTeam>,
}

#[derive(Deserialize)]
struct RequiredTeam {
    /// With 0, the team is only asked.
    minimum_approvals: Option<u64>,
}

impl Demands {
    fn names_reviewers(&self) -> bool {
        self.require_code_owner_review || self.required_reviewers.iter().any(|team| team.minimum_approvals != Some(0))
    }
}

impl GitHub {
    pub(super) async fn reviews(&self, pull_request: &PullRequestFacts) -> Result<Reviews, CallError> {
        let reviews = self.list(&format!("/pulls/{}/reviews", pull_request.number), |page: Vec<Review>| page).await?;
        let mut newest = BTreeMap::new();
        for review in reviews {
            // A later comment does not change an earlier review.
            let is_decision = matches!(review.state.as_str(), "APPROVED" | "CHANGES_REQUESTED" | "DISMISSED");
            if let Some(user) = review.user.filter(|user| is_decision && user.id != pull_request.author.id) {
                newest.insert(user.id, (user, review.state, review.commit_id, review.submitted_at));
            }
        }
        let mut result = Reviews::default();
        for (user, state, commit, at) in newest.into_values() {
            let is_approval = state == "APPROVED" && commit.as_ref() == Some(&pull_request.head);
            let is_request = state == "CHANGES_REQUESTED";
            if is_approval && let Some(at) = at {
                result.approved_at.insert(user.id, at.timestamp());
            }
            // In a public repository, everybody can write reviews.
            if state != "DISMISSED" && self.can_write(&user).await? {
                result.changes_requested |= is_request;
                result.approvals += u64::from(!is_request);
                result.approved_by.extend(is_approval.then(|| user.into()));
            } else if is_approval {
                result.approved_without_access.push(user.into());
            }
        }
        Ok(result)
    }

    pub(super) async fn review_context(&self, number: u64) -> Result<ReviewContext, CallError> {
        let variables = json!({ "owner": self.owner, "name": self.name, "number": number });
        let request = Request::post("/graphql", json!({ "query": REVIEW_CONTEXT, "variables": variables }));
        let answer: Value = self.app.graphql.send(&self.token().await?, request).await?.json()?;
        if answer.get("errors").is_some() {
            return Err(CallError::unreadable());
        }
        let found = answer.pointer("/data/repository/pullRequest");
        let found =
            found.and_then(|found| ContextResponse::deserialize(found).ok()).ok_or_else(CallError::unreadable)?;

        let changes = found.timeline_items.nodes;
        if changes.len() >= PAGE {
            return Err(CallError::never("too_many_entries"));
        }
        let changes =
            changes.into_iter().map(|one| TargetChange { at: one.created_at.timestamp(), from: one.previous_ref_name });
        let last_force_push = found.force_pushes.nodes.iter().map(|push| push.created_at.timestamp()).max();
        Ok(ReviewContext { decision: found.review_decision, target_changes: changes.collect(), last_force_push })
    }

    /// Drops the approvals from before the push of the newest commit. After a force push with the same diff, GitHub reports them
    /// with that commit.
    pub(super) async fn drop_moved_approvals(
        &self,
        pull_request: &PullRequestFacts,
        context: &ReviewContext,
        reviews: &mut Reviews,
    ) -> Result<(), CallError> {
        // The timeline can lack a force push for a moment, and the activity is not known for a fork.
        let activities = match pull_request.is_from_fork {
            true => Vec::new(),
            false => match self.activities(&pull_request.branch).await {
                Err(CallError::Never { .. }) => Vec::new(),
                activities => activities?,
            },
        };
        let is_push = |one: &&Activity| matches!(one.activity_type.as_str(), "push" | "force_push");
        let push = activities.iter().filter(is_push).find(|one| one.after == pull_request.head);
        let pushed_at = push.and_then(|push| push.timestamp).map(Moment::timestamp);
        let forced_at = if push.is_some_and(|push| push.activity_type == "force_push") { pushed_at } else { None };

        // Times have whole seconds. Within the second of a force push, a review can be older than it.
        let is_later = |at: Timestamp| Some(at) > context.last_force_push.max(forced_at) && Some(at) >= pushed_at;
        reviews.approved_at.retain(|_, at| is_later(*at));
        let Reviews { approved_by, approved_without_access, approved_at, .. } = reviews;
        approved_by.retain(|reviewer| approved_at.contains_key(&reviewer.id));
        approved_without_access.retain(|reviewer| approved_at.contains_key(&reviewer.id));
        Ok(())
    }

    /// Whether code owners, the branch protection or a ruleset ask for more than these approvals.
    pub(super) async fn decision(
        &self,
        pull_request: &PullRequestFacts,
        context: &ReviewContext,
        approvals: u64,
    ) -> Result<Decision, CallError> {
        if let Some(decision) = &context.decision {
            return Ok(if decision == "APPROVED" { Decision::Satisfied } else { Decision::ReviewRequired });
        }
        // There can be no decision although a ruleset asks for reviews.
        let path = format!("/rules/branches/{}", encoded(&pull_request.target_branch));
        let rules = match self.list(&path, |page: Vec<Rule>| page).await {
            // The plan or the version of GitHub has no rulesets.
            Err(error) if matches!(error.code(), "no_permission" | "http_404") => Vec::new(),
            rules => rules?,
        };
        Ok(if rules.iter().any(|rule| rule.parameters.required_approving_review_count > approvals) {
            Decision::ReviewRequired
        } else if rules.iter().any(|rule| rule.parameters.names_reviewers()) {
            // The App cannot read the members of teams.
            Decision::Unknown
        } else {
            Decision::Satisfied
        })
    }

    async fn can_write(&self, user: &User) -> Result<bool, CallError> {
        let answer = self.call(Request::get(format!("/collaborators/{}/permission", encoded(&user.login)))).await?;
        if answer.status == 404 {
            return Ok(false);
        }
        let Collaborator { permission } = answer.json()?;
        Ok(matches!(permission.as_str(), "admin" | "write"))
    }
}
