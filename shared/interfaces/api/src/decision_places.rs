//! Where a person can approve a run. Advice about approvals comes from here, so it names no place that the installation, the
//! workspace or the person lacks. It gives no permission.

use std::collections::BTreeMap;

use plangate_base::display::list_some;
use plangate_base::ids::Person;
use plangate_records::run::Run;
use plangate_records::settings::principal::PrincipalSpec;
use plangate_records::settings::workspace::WorkspaceSpec;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(crate) const MAX_NAMED_PEOPLE: usize = 5;

/// A place where a person can approve or reject a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "api.DecisionPlace")]
pub enum DecisionPlace {
    /// In Slack, whatever the size of the plan (`SlackReviewLinks`).
    Slack,
    /// In Slack, but only if the message shows the whole change.
    SlackMessage,
    /// With a comment in the pull request.
    PullRequest,
    /// In the console.
    Console,
    /// With the CLI, or the API.
    Cli,
}

impl DecisionPlace {
    /// The place as a sentence names it.
    pub const fn in_words(self) -> &'static str {
        match self {
            Self::Slack => "in Slack",
            Self::SlackMessage => "in Slack (if the message shows the whole change)",
            Self::PullRequest => "in the pull request",
            Self::Console => "in the console",
            Self::Cli => "with the CLI",
        }
    }
}

/// The places that an installation offers besides the CLI.
#[derive(Debug, Clone, Copy, Default)]
pub struct DecisionSettings<'a> {
    /// Whether it has a Slack app.
    pub slack: bool,
    /// The parameter `SlackReviewLinks`.
    pub slack_review_links: bool,
    /// The parameter `SlackFailureLinks`.
    pub slack_failure_links: bool,
    /// The parameter `PullRequestDecisions`.
    pub pull_requests: bool,
    /// Whether it has a console, with `ConsoleDecisions`.
    pub console: bool,
    /// The parameter `ConsoleIssuer`. Empty without single sign-on.
    pub issuer: &'a str,
}

impl DecisionSettings<'_> {
    /// The places in which the identities of one principal can decide on `run`.
    pub fn places(
        &self,
        run: &Run,
        workspace: Option<&WorkspaceSpec>,
        principal: &PrincipalSpec,
    ) -> Vec<DecisionPlace> {
        let has_role = !principal.iam.is_empty();
        // Only the CLI signs.
        if run.approvers().is_some() {
            return Vec::from_iter(has_role.then_some(DecisionPlace::Cli));
        }

        let in_slack = self.slack && workspace.is_some_and(|one| one.slack.is_some()) && !principal.slack.is_empty();
        let takes_comments = workspace.and_then(|one| one.pull_requests.as_ref()).is_some_and(|rules| rules.decide);
        let planned_for = run.on_merge.as_ref().map(|on_merge| &on_merge.pull_request);
        let mut repository = run.local_pull_request().or(planned_for).map(|id| &id.repository);
        if run.unlocks() && run.is_from_forge() {
            repository = workspace.and_then(|one| one.pull_requests.as_ref()).map(|rules| &rules.repository);
        }
        let has_account = repository.is_some_and(|repository| {
            principal.forge.iter().any(|account| account.host.eq_ignore_ascii_case(repository.host()))
        });
        let can_sign_in = has_role || principal.oidc.iter().any(|user| user.issuer == self.issuer);

        let places = [
            (DecisionPlace::Slack, in_slack && self.slack_review_links),
            (DecisionPlace::SlackMessage, in_slack && !self.slack_review_links),
            (DecisionPlace::PullRequest, self.pull_requests && takes_comments && has_account),
            (DecisionPlace::Console, self.console && can_sign_in),
            (DecisionPlace::Cli, has_role),
        ];
        places.into_iter().filter_map(|(place, is_open)| is_open.then_some(place)).collect()
    }
}

/// A person whose approval a run can use.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.RunApprover")]
pub struct RunApprover {
    /// The person.
    pub person: Person,
    /// Where the person can approve. Empty if the person has the permission, but no identity with which to use it.
    pub places: Vec<DecisionPlace>,
}

/// Who can approve a run, and where.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.ApproversAnswer")]
pub struct ApproversAnswer {
    /// The people, by name. Empty if the run is not awaiting approval, or only its merge. A recent change of permissions can be missing.
    pub approvers: Vec<RunApprover>,
}

impl ApproversAnswer {
    /// Whether one of the people can use `place`.
    pub fn offers(&self, place: DecisionPlace) -> bool {
        self.approvers.iter().any(|approver| approver.places.contains(&place))
    }

    /// One sentence for the people with the same places, without a full stop. Those with the CLI come last, so a command can follow.
    pub fn sentences(&self) -> Vec<String> {
        let mut groups = BTreeMap::<_, Vec<&str>>::new();
        for RunApprover { person, places } in &self.approvers {
            groups.entry((places.contains(&DecisionPlace::Cli), places)).or_default().push(person.as_str());
        }
        if groups.is_empty() {
            return vec!["Nobody can approve this run now".to_owned()];
        }

        let sentence = |((_, places), people): ((bool, &Vec<DecisionPlace>), Vec<&str>)| {
            let people = match people.len() {
                ..=MAX_NAMED_PEOPLE => series(&people, "and"),
                _ => list_some(people, MAX_NAMED_PEOPLE),
            };
            match Vec::from_iter(places.iter().map(|place| place.in_words())).as_slice() {
                [] => format!(
                    "{people} cannot approve until an administrator gives them a way to sign in (docs/guides/people.md)"
                ),
                places => format!("{people} can approve {}", series(places, "or")),
            }
        };
        groups.into_iter().map(sentence).collect()
    }
}

/// `a, b and c`.
pub(crate) fn series(words: &[&str], conjunction: &str) -> String {
    match words {
        [first @ .., last] if !first.is_empty() => format!("{} {conjunction} {last}", first.join(", ")),
        _ => words.concat(),
    }
}
