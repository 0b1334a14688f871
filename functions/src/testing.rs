//! What the tests of several functions share.

use async_trait::async_trait;
use plangate_api::ChangeView;
use plangate_base::digest::Digest;
use plangate_base::purpose::PullRequestId;
use plangate_base::time::Timestamp;
use plangate_control::StepContext;
use plangate_control::access::identify_slack;
use plangate_control::ports::page_key::PageKey;
use plangate_control::ports::workflow::WorkflowError;
use plangate_control::settings::document_write::{ConfigurationRules, Content, DocumentWrite};
use plangate_control::settings::pending_changes;
use plangate_records::run::on_merge::OnMerge;
use plangate_records::run::{PlanRecord, Run};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::effect::{Effect, EffectKind};
use plangate_records::settings::source::Source;
use plangate_signed_approvals::test_keys::TestKey;
use plangate_signed_approvals::{ApproverKey, ApproversSummary};
use serde_json::json;

pub(crate) use plangate_control::memory::fixture::*;

/// A key that anybody could compute.
pub(crate) struct Keys;

#[async_trait]
impl PageKey for Keys {
    async fn mac(&self, message: &str) -> Result<Vec<u8>, WorkflowError> {
        Ok(Digest::of(message.as_bytes()).raw().to_vec())
    }

    async fn verify(&self, message: &str, mac: &[u8]) -> Result<bool, WorkflowError> {
        Ok(self.mac(message).await? == mac)
    }
}

/// A plan whose approval `bob` or `cleo` must sign, with the test keys 1 and 2. It expires at `expires_at`.
pub(crate) fn plan_to_sign(expires_at: Timestamp) -> PlanRecord {
    let examples = include_str!("../../docs/schemas/examples/run.v1.json");
    let examples: Vec<Run> = serde_json::from_str(examples).unwrap();
    let key = |(person, number): (&str, u8)| ApproverKey {
        person: person.parse().unwrap(),
        key: TestKey::new(number).public(),
    };
    let approvers = [("bob", 1), ("cleo", 2)].map(key).to_vec();
    let list = ApproversSummary { version: 1, digest: Digest::of(b"list"), required: 1, approvers };
    let plan = examples.into_iter().find_map(|run| run.plan).unwrap();
    PlanRecord { approvers: Some(list), expires_at, ..plan }
}

/// What a run records whose job says that it plans the commit with only this digit, of `acme/shop#42`.
pub(crate) fn claim_for_merge(digit: char) -> Box<OnMerge> {
    let id = PullRequestId { repository: "github.com/acme/shop".parse().unwrap(), number: 42 };
    Box::new(OnMerge::new(id, digit.to_string().repeat(40).parse().unwrap(), "ci".parse().unwrap()))
}

/// The rules of an installation where a second person must accept what loosens control.
pub(crate) const SECOND_PERSON: ConfigurationRules = ConfigurationRules { second_person: true };

/// The Slack team of `olga` and `otto`.
pub(crate) const SLACK_TEAM: &str = "T0AAAAAAA";

/// A change of the configuration that waits: it lets `ben` approve. `olga` has asked for it, and `otto` is the other administrator. Their
/// Slack users are `U0OLGA` and `U0OTTO`.
pub(crate) async fn held_change(context: &StepContext<'_>) -> ChangeView {
    for person in ["olga", "otto"] {
        let slack = json!([{ "team": SLACK_TEAM, "user": format!("U0{}", person.to_uppercase()) }]);
        let principal =
            json!({ "person": person, "iam": [{ "account": "111122223333", "role": person }], "slack": slack });
        let grant = json!({ "person": person, "workspaces": ["*"], "actions": ["administer"] });
        put(context, DocumentKind::Principal, person, principal).await;
        put(context, DocumentKind::Grant, person, grant).await;
    }
    let write = DocumentWrite {
        kind: DocumentKind::Grant,
        id: "ben".to_owned(),
        etag: None,
        content: Some(Content {
            namespace: "default".to_owned(),
            owner: "platform".to_owned(),
            spec: json!({ "person": "ben", "workspaces": ["*"], "actions": ["approve"] }),
        }),
        source: Source::default(),
        take_over: false,
        whole_spec: None,
        baseline: None,
    };
    let effect = Effect::new(EffectKind::NewRight, "`ben` can approve runs");
    let olga = identify_slack(context.store, SLACK_TEAM, "U0OLGA", context.now).await.unwrap();
    pending_changes::hold(context, &SECOND_PERSON, &olga, None, vec![(write, vec![effect])]).await.unwrap()
}
