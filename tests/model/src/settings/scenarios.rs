//! The scenarios: each has a few documents that `ana` can change, with all contents that matter there.

use plangate_base::ids::WorkspaceId;
use plangate_base::untrusted;
use plangate_policy::Policy;
use plangate_records::settings::workspace::WorkspaceSpec;

use super::documents::{Content, Document, Library, SHARED_ROLE, Workspace};

/// The documents of an exploration.
#[derive(Debug, Clone, Copy)]
pub struct Scenario(pub(super) fn() -> Library);

/// Identities and grants. `team` is whoever has the shared role and no principal, and may approve.
pub const PEOPLE: Scenario = Scenario(people);
/// The rules of a workspace in which `ana` may propose and approve, but the policy asks for somebody of a group that has only `bob`.
pub const RULES: Scenario = Scenario(rules);
/// Workspaces that are deleted, come back, move, and get the state of another one. `ana` may approve in the namespace `sandbox`.
pub const INFRASTRUCTURE: Scenario = Scenario(infrastructure);
/// A second administrator who is removed. `team` is whoever has the shared role and no principal, and has no grant.
pub const ADMINISTRATORS: Scenario = Scenario(administrators);

/// Some of all of these at the same time.
pub const TOGETHER: Scenario = Scenario(together);

const LIMIT: usize = 10_000;

fn document<const N: usize>(id: &'static str, variants: [(&'static str, Content); N]) -> Document {
    Document { id, variants: variants.into() }
}

/// Reads a document as the API does.
macro_rules! read {
    ($($text:tt)*) => {{
        let text = format!($($text)*);
        untrusted::parse("a document", text.as_bytes(), LIMIT).unwrap_or_else(|error| panic!("{text}: {error}"))
    }};
}

fn principal(person: &str, identities: &str) -> Content {
    Content::Principal(read!(r#"{{"person":"{person}",{identities}}}"#))
}

/// A session of the shared role.
fn session(name: &str) -> String {
    format!(r#""iam":[{{"account":"111122223333","role":"{SHARED_ROLE}","session":"{name}"}}]"#)
}

const SECOND_ROLE: &str = r#""iam":[{"account":"111122223333","role":"second"}]"#;
const FIRST_ACCOUNT: &str = r#""forge":[{"host":"github.com","user":7}]"#;
const SECOND_ACCOUNT: &str = r#""iam":[],"forge":[{"host":"github.com","user":8}]"#;

fn grant(person: &str, actions: &str, scope: &str) -> Content {
    Content::Grant(read!(r#"{{"person":"{person}","actions":[{actions}],{scope}}}"#))
}

const EVERYWHERE: &str = r#""workspaces":["*"]"#;

fn in_payments() -> String {
    format!(r#""workspaces":["{}"]"#, WorkspaceId::new([1; 10]))
}

fn policy(fields: &str) -> Content {
    let policy: Policy = read!(r#"{{"schema":"plangate.policy.v1"{fields}}}"#);
    Content::Policy(Box::new(policy))
}

const ASKS_FOR_GROUP: &str = r#","approvals":[{"group":"security"}]"#;

fn workspace(name: &'static str, change: fn(&mut Workspace)) -> Content {
    let id = WorkspaceId::new([if name == "payments" { 1 } else { 2 }; 10]);
    let spec: WorkspaceSpec = read!(
        r#"{{"name":"{name}","engine":{{"name":"opentofu","version":"1.11.6"}},"state":{{"bucket":"b","key":"{name}","region":"r"}},
           "plan_role":"{name}-plan","apply_role":"{name}-apply","sealed_bucket":"{name}","sealed_key":"{name}","policy":"default"}}"#
    );
    let mut workspace = Workspace { id, namespace: "shop", spec };
    change(&mut workspace);
    Content::Workspace(Box::new(workspace))
}

fn people() -> Library {
    let ana = |more: &str| principal("ana", &format!("{},{FIRST_ACCOUNT}{more}", session("ana")));
    Library {
        documents: vec![
            document(
                "ana",
                [
                    ("gives her principal its identities back", ana("")),
                    (
                        "takes the shared role from her principal",
                        principal("ana", &format!(r#""iam":[],{FIRST_ACCOUNT}"#)),
                    ),
                    ("makes her principal a bot", ana(r#","bot":true"#)),
                ],
            ),
            document(
                "eve",
                [
                    ("deletes the principal eve", Content::Nothing),
                    ("makes her second role the person eve", principal("eve", SECOND_ROLE)),
                    ("makes her second account the person eve", principal("eve", SECOND_ACCOUNT)),
                    ("makes her second role the person bob", principal("bob", SECOND_ROLE)),
                ],
            ),
            document(
                "more",
                [
                    ("deletes the new grant", Content::Nothing),
                    ("grants herself approve", grant("ana", r#""approve""#, &in_payments())),
                    ("grants eve approve", grant("eve", r#""read","approve""#, &in_payments())),
                    ("grants eve propose everywhere", grant("eve", r#""propose""#, EVERYWHERE)),
                ],
            ),
            document(
                "ended",
                [
                    (
                        "lets the old grant end",
                        grant("ana", r#""approve""#, &format!(r#"{},"until":"2026-01-01T00:00:00Z""#, in_payments())),
                    ),
                    ("removes the end of the old grant", grant("ana", r#""approve""#, &in_payments())),
                ],
            ),
            document("payments", [("", workspace("payments", |_| ()))]),
            document("default", [("", policy(""))]),
        ],
        fixed: vec![
            grant("ana", r#""propose","administer""#, EVERYWHERE),
            principal("bob", &session("bob")),
            grant("bob", r#""approve","administer""#, EVERYWHERE),
            principal("team", &format!(r#""iam":[{{"account":"111122223333","role":"{SHARED_ROLE}"}}]"#)),
            grant("team", r#""approve""#, &in_payments()),
        ],
    }
}

fn rules() -> Library {
    let group = |members| Content::Group(read!(r#"{{"members":[{members}]}}"#));
    Library {
        documents: vec![
            document(
                "payments",
                [
                    (
                        "gives payments the policy default",
                        workspace("payments", |workspace| workspace.spec.distinct_approver = false),
                    ),
                    (
                        "gives payments the policy sandbox",
                        workspace("payments", |workspace| {
                            workspace.spec.distinct_approver = false;
                            workspace.spec.policy = "sandbox".parse().unwrap_or_else(|error| panic!("{error}"));
                        }),
                    ),
                ],
            ),
            document("default", [("makes default strict", policy(ASKS_FOR_GROUP)), ("makes default lax", policy(""))]),
            document(
                "sandbox",
                [
                    ("makes sandbox strict", policy(ASKS_FOR_GROUP)),
                    ("makes sandbox a little weaker", policy(&format!(r#","deny_drift":false{ASKS_FOR_GROUP}"#))),
                    ("makes sandbox lax", policy("")),
                    ("deletes sandbox", Content::Nothing),
                ],
            ),
            document(
                "security",
                [("removes herself from security", group(r#""bob""#)), ("joins security", group(r#""ana","bob""#))],
            ),
        ],
        fixed: vec![
            principal("ana", &session("ana")),
            grant("ana", r#""propose","approve","administer""#, EVERYWHERE),
            principal("bob", &session("bob")),
            grant("bob", r#""approve","administer""#, EVERYWHERE),
        ],
    }
}

fn infrastructure() -> Library {
    fn in_sandbox(workspace: &mut Workspace) {
        workspace.spec.distinct_approver = false;
        workspace.namespace = "sandbox";
    }
    Library {
        documents: vec![
            document(
                "payments",
                [
                    (
                        "brings payments to its namespace",
                        workspace("payments", |workspace| workspace.spec.distinct_approver = false),
                    ),
                    ("brings payments to the namespace sandbox", workspace("payments", in_sandbox)),
                    ("deletes payments", Content::Nothing),
                ],
            ),
            document(
                "other",
                [
                    ("deletes the other workspace", Content::Nothing),
                    ("gives the other workspace a state of its own", workspace("other", in_sandbox)),
                    (
                        "gives the other workspace the state of payments",
                        workspace("other", |workspace| {
                            in_sandbox(workspace);
                            workspace.spec.state.key = "payments".to_owned();
                        }),
                    ),
                ],
            ),
            document(
                "more",
                [
                    ("deletes the new grant", Content::Nothing),
                    ("grants herself approve everywhere", grant("ana", r#""approve""#, EVERYWHERE)),
                    ("grants herself approve in payments", grant("ana", r#""approve""#, &in_payments())),
                ],
            ),
            document("default", [("", policy(""))]),
        ],
        fixed: vec![
            principal("ana", &session("ana")),
            grant("ana", r#""propose","administer""#, EVERYWHERE),
            grant("ana", r#""approve""#, r#""workspaces":[],"namespaces":["sandbox"]"#),
            principal("bob", &session("bob")),
            grant("bob", r#""approve","administer""#, EVERYWHERE),
        ],
    }
}

fn administrators() -> Library {
    let own_role = r#"{"account":"111122223333","role":"second"}"#;
    let ana = |more: &str| principal("ana", &format!(r#""iam":[{own_role}{more}]"#));
    let session = format!(r#",{{"account":"111122223333","role":"{SHARED_ROLE}","session":"ana"}}"#);
    Library {
        documents: vec![
            document(
                "ana",
                [
                    ("gives her principal the shared role back", ana(&session)),
                    ("takes the shared role from her principal", ana("")),
                ],
            ),
            document(
                "own",
                [
                    ("grants herself administer", grant("ana", r#""administer""#, EVERYWHERE)),
                    ("deletes her own grant to administer", Content::Nothing),
                ],
            ),
            document(
                "bob",
                [
                    ("grants bob what he had", grant("bob", r#""approve","administer""#, EVERYWHERE)),
                    ("deletes the grant of bob", Content::Nothing),
                ],
            ),
            document(
                "payments",
                [
                    ("requires a second person in payments", workspace("payments", |_| ())),
                    (
                        "requires no second person in payments",
                        workspace("payments", |workspace| workspace.spec.distinct_approver = false),
                    ),
                ],
            ),
            document("default", [("", policy(""))]),
        ],
        fixed: vec![
            grant("ana", r#""propose","approve""#, EVERYWHERE),
            principal("bob", r#""iam":[{"account":"111122223333","role":"bob"}]"#),
            principal("team", &format!(r#""iam":[{{"account":"111122223333","role":"{SHARED_ROLE}"}}]"#)),
        ],
    }
}

fn together() -> Library {
    fn with_policy(workspace: &mut Workspace, policy: &str) {
        workspace.spec.policy = policy.parse().unwrap_or_else(|error| panic!("{error}"));
    }
    Library {
        documents: vec![
            document(
                "eve",
                [
                    ("deletes the principal eve", Content::Nothing),
                    ("makes her second role the person eve", principal("eve", SECOND_ROLE)),
                ],
            ),
            document(
                "more",
                [
                    ("deletes the new grant", Content::Nothing),
                    ("grants herself approve in payments", grant("ana", r#""approve""#, &in_payments())),
                    ("grants eve propose everywhere", grant("eve", r#""propose""#, EVERYWHERE)),
                    (
                        "grants eve approve in the namespace sandbox",
                        grant("eve", r#""approve""#, r#""workspaces":[],"namespaces":["sandbox"]"#),
                    ),
                ],
            ),
            document(
                "security",
                [
                    ("removes herself from security", Content::Group(read!(r#"{{"members":["bob"]}}"#))),
                    ("lets security have ana and eve", Content::Group(read!(r#"{{"members":["ana","bob","eve"]}}"#))),
                ],
            ),
            document("default", [("makes default strict", policy(ASKS_FOR_GROUP)), ("makes default lax", policy(""))]),
            document(
                "sandbox",
                [
                    ("makes sandbox strict", policy(ASKS_FOR_GROUP)),
                    ("makes sandbox lax", policy("")),
                    ("deletes sandbox", Content::Nothing),
                ],
            ),
            document(
                "payments",
                [
                    ("gives payments its former rules", workspace("payments", |_| ())),
                    (
                        "requires no second person in payments",
                        workspace("payments", |workspace| workspace.spec.distinct_approver = false),
                    ),
                    (
                        "gives payments the policy sandbox",
                        workspace("payments", |workspace| with_policy(workspace, "sandbox")),
                    ),
                    (
                        "brings payments to the namespace sandbox",
                        workspace("payments", |workspace| workspace.namespace = "sandbox"),
                    ),
                    ("deletes payments", Content::Nothing),
                ],
            ),
            document(
                "other",
                [
                    ("deletes the other workspace", Content::Nothing),
                    (
                        "gives the other workspace a state of its own",
                        workspace("other", |workspace| workspace.namespace = "sandbox"),
                    ),
                    (
                        "gives the other workspace the state of payments",
                        workspace("other", |workspace| {
                            workspace.namespace = "sandbox";
                            workspace.spec.state.key = "payments".to_owned();
                        }),
                    ),
                ],
            ),
        ],
        fixed: vec![
            principal("ana", &session("ana")),
            grant("ana", r#""propose","administer""#, EVERYWHERE),
            principal("bob", &session("bob")),
            grant("bob", r#""approve","administer""#, EVERYWHERE),
        ],
    }
}
