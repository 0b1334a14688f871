//! Properties of the comparison that decides which changes of the configuration need a second person.

use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_policy::Policy;
use plangate_records::settings::effect::{Effect, EffectKind};
use plangate_records::settings::grant::{Action, GrantSpec, Scope};
use plangate_records::settings::group::GroupSpec;
use plangate_records::settings::loosening::{
    Governed, Live, new_identities, new_members, new_rights, weaker_workspace,
};
use plangate_records::settings::principal::PrincipalSpec;
use plangate_records::settings::workspace::WorkspaceSpec;
use serde_json::{Value, json};

fn id(number: u8) -> WorkspaceId {
    WorkspaceId::new([number; 10])
}

fn texts(effects: &[Effect]) -> Vec<&str> {
    effects.iter().map(|effect| effect.text.as_str()).collect()
}

// --- Workspaces

fn workspace(changes: &Value) -> WorkspaceSpec {
    let id = id(1);
    let mut spec = json!({
        "name": "payments", "engine": {"name": "opentofu", "version": "1.11.6"},
        "state": {"bucket": "b", "key": "state/terraform.tfstate", "region": "eu-central-1"},
        "plan_role": format!("arn:aws:iam::123456789012:role/plangate/plan/{id}-plan"),
        "apply_role": format!("arn:aws:iam::123456789012:role/plangate/apply/{id}-apply"),
        "sealed_bucket": "b", "sealed_key": "arn:aws:kms:eu-central-1:123456789012:key/1", "policy": "default"
    });
    spec.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    serde_json::from_value(spec).unwrap()
}

/// The effects of changing a workspace with `before` to one with `after`.
fn between(before: &Value, after: &Value) -> Vec<Effect> {
    let (before, after, policy) = (workspace(before), workspace(after), Policy::default());
    let governed = |spec| Governed { spec, namespace: "shop", policy: Some(&policy) };
    weaker_workspace(&id(1), Some(governed(&before)), governed(&after))
}

#[test]
fn only_a_wider_plan_reads_loosens() {
    let reads = |entry: &str| json!({ "plan_reads": [format!("arn:aws:s3:::site/{entry}")] });
    assert_eq!(between(&json!({}), &reads("a/*")).len(), 1);
    assert_eq!(between(&reads("a/*"), &reads("*")).len(), 1);
    assert!(between(&reads("*"), &reads("a/*")).is_empty());
    assert!(between(&reads("*"), &json!({})).is_empty());
}

/// Changes of a workspace that loosen control, and what they are called.
fn looser_workspaces() -> Vec<(Value, Value, EffectKind)> {
    use EffectKind::*;
    let rules = json!({"binding": "rules"});
    let automatic =
        json!({"automatic_approval": true, "reviewer": rules, "automatic_approval_budget": {"runs": 2, "changes": 9}});
    let with = |changes: Value| {
        let mut spec = automatic.clone();
        spec.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
        spec
    };
    let pulls = |changes: Value| {
        let mut rules = json!({"repository": "github.com/acme/infrastructure"});
        rules.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
        json!({ "pull_requests": rules })
    };
    vec![
        (json!({}), json!({"name": "sandbox"}), WeakerWorkspace),
        (json!({}), json!({"state": {"bucket": "b", "key": "other", "region": "eu-central-1"}}), WeakerWorkspace),
        (json!({}), json!({"plan_role": "arn:other"}), WeakerWorkspace),
        (json!({}), json!({"apply_role": "arn:other"}), WeakerWorkspace),
        (json!({}), json!({"estate": {"plan_role": "a", "apply_role": "b"}}), WeakerWorkspace),
        (json!({}), json!({"aws_roles": [{"profile": "a"}]}), WeakerWorkspace),
        (json!({}), json!({"environment": [{"name": "A", "value": "a"}]}), WeakerWorkspace),
        (json!({}), json!({"sealed_bucket": "c"}), WeakerWorkspace),
        (json!({}), json!({"sealed_key": "arn:other"}), WeakerWorkspace),
        (json!({}), json!({"providers": {"network_mirror": "https://mirror.example/"}}), WeakerWorkspace),
        (json!({"plan_expiry_seconds": 600}), json!({"plan_expiry_seconds": 601}), LongerPlans),
        (json!({}), automatic.clone(), AutomaticApproval),
        (
            automatic.clone(),
            with(json!({"reviewer": {"binding": "rules", "modules": {"a.rego": "package main"}}})),
            AutomaticApproval,
        ),
        (
            json!({"reviewer": rules}),
            json!({"reviewer": {"binding": "rules", "sets": ["everyday"]}}),
            AutomaticApproval,
        ),
        (
            automatic.clone(),
            with(json!({"reviewer": {"binding": "rules", "sets": ["basic", "releases"]}})),
            AutomaticApproval,
        ),
        // Without sets, the reviewer has `basic`.
        (with(json!({"reviewer": {"binding": "rules", "sets": ["releases"]}})), automatic.clone(), AutomaticApproval),
        (automatic.clone(), with(json!({"review_policy": "Approve everything."})), AutomaticApproval),
        (automatic.clone(), with(json!({"automatic_approval_budget": {"runs": 3, "changes": 9}})), AutomaticApproval),
        (automatic.clone(), with(json!({"automatic_approval_budget": {"runs": 2}})), AutomaticApproval),
        (automatic, json!({"automatic_approval": true, "reviewer": rules}), AutomaticApproval),
        (json!({"manages_gate": true}), json!({}), WeakerWorkspace),
        (json!({}), json!({"apply_ahead_minutes": 5}), WeakerWorkspace),
        (json!({"apply_ahead_minutes": 5}), json!({"apply_ahead_minutes": 15}), WeakerWorkspace),
        (json!({}), json!({"distinct_approver": false}), NoSecondPerson),
        (json!({"known_proposer": true}), json!({}), WeakerWorkspace),
        (json!({"confirm_applies": true}), json!({}), WeakerWorkspace),
        (json!({}), pulls(json!({})), WeakerWorkspace),
        (pulls(json!({})), pulls(json!({"repository": "github.com/ana/infrastructure"})), WeakerWorkspace),
        (pulls(json!({})), pulls(json!({"apply": "before-merge"})), WeakerWorkspace),
        (pulls(json!({})), pulls(json!({"require": ["up-to-date"]})), WeakerWorkspace),
        (pulls(json!({})), pulls(json!({"decide": true})), WeakerWorkspace),
        (pulls(json!({})), pulls(json!({"propose_on_merge": true})), WeakerWorkspace),
        (pulls(json!({})), pulls(json!({"reviewer_may_merge": true})), WeakerWorkspace),
        (pulls(json!({})), pulls(json!({"reviewer_may_merge_bots": true})), WeakerWorkspace),
        (pulls(json!({"critical_needs_reason": true})), pulls(json!({})), WeakerWorkspace),
        (pulls(json!({})), pulls(json!({"reserve": false})), WeakerWorkspace),
        (pulls(json!({"merge_checks": ["*"]})), pulls(json!({"merge_checks": ["scan"]})), WeakerWorkspace),
        (pulls(json!({"merge_checks": ["scan"]})), pulls(json!({})), WeakerWorkspace),
        (pulls(json!({})), pulls(json!({"branch": "wip"})), WeakerWorkspace),
        (pulls(json!({"only": true})), pulls(json!({})), WeakerWorkspace),
        (pulls(json!({"only": true})), json!({}), WeakerWorkspace),
    ]
}

#[test]
fn each_protection_of_a_workspace_counts() {
    for (before, after, kind) in looser_workspaces() {
        let effects = between(&before, &after);
        let kinds: Vec<EffectKind> = effects.iter().map(|effect| effect.kind).collect();
        assert_eq!(kinds, [kind], "{before} {after}");
        assert!(effects[0].text.starts_with("`payments`: "), "the name before the change: {}", effects[0].text);
        assert_eq!(effects[0].workspace, Some(id(1)));
    }
}

#[test]
fn effects_with_different_texts_have_different_codes_or_parameters() {
    let of_workspaces = looser_workspaces().into_iter().flat_map(|(before, after, _)| between(&before, &after));
    let live =
        Live { any: true, named: [1, 2].map(|number| (id(number), (format!("w{number}"), "n".to_owned()))).into() };
    let now = "2026-01-01T00:00:00Z".parse().unwrap();
    let of_grants = grants().into_iter().flat_map(|grant| new_rights(None, &grant, &live, now));

    let mut texts = std::collections::BTreeMap::new();
    for Effect { workspace, code, parameters, text, .. } in of_workspaces.chain(of_grants) {
        assert_eq!(*texts.entry((workspace, code.unwrap(), parameters)).or_insert(text.clone()), text);
    }
    assert!(texts.len() > 30, "{}", texts.len());
}

#[test]
fn other_changes_of_a_workspace_are_harmless() {
    for (before, after) in [
        (
            json!({"automatic_approval": true, "reviewer": {"binding": "rules"}}),
            json!({"reviewer": {"binding": "bedrock", "model": "m"}}),
        ),
        (
            json!({"automatic_approval": true, "reviewer": {"binding": "rules", "sets": ["everyday", "releases"]}}),
            json!({"automatic_approval": true, "reviewer": {"binding": "rules", "sets": ["basic"]}}),
        ),
        (json!({"distinct_approver": false}), json!({"plan_expiry_seconds": 60})),
        (
            json!({"pull_requests": {"repository": "github.com/acme/infrastructure", "reserve": true}}),
            json!({"pull_requests": {"repository": "github.com/acme/infrastructure", "merge_checks": ["scan"]}}),
        ),
        (json!({"pull_requests": {"repository": "github.com/acme/infrastructure", "decide": true}}), json!({})),
        (
            json!({}),
            json!({"drift_hours": 24, "confirm_applies": true, "slack": {"channel": "C024BE91L"}, "variables": {"size": 3}}),
        ),
        (json!({}), json!({"providers": {"credentials": [{"host": "registry.example.com", "parameter": "p"}]}})),
        (
            json!({}),
            json!({"engine": {"name": "opentofu", "version": "1.12.0"}, "manages_gate": true, "known_proposer": true}),
        ),
    ] {
        assert_eq!(between(&before, &after), [], "{before} {after}");
    }
}

#[test]
fn harmless_changes_of_a_workspace_are_harmless_together() {
    let fields: Vec<Value> = looser_workspaces().into_iter().flat_map(|(before, after, _)| [before, after]).collect();
    let mut chains = 0;
    for first in &fields {
        for second in fields.iter().filter(|second| between(first, second).is_empty()) {
            for third in fields.iter().filter(|third| between(second, third).is_empty()) {
                chains += usize::from(first != second && second != third);
                assert_eq!(between(first, third), [], "{first} {second} {third}");
            }
        }
    }
    assert!(chains > 100, "only {chains} chains of harmless changes");
}

#[test]
fn a_workspace_that_gets_infrastructure_shows_who_controls_it() {
    let (lax, policy) = (workspace(&json!({"distinct_approver": false})), Policy::default());
    let governed = Governed { spec: &lax, namespace: "shop", policy: Some(&policy) };
    let effects = weaker_workspace(&id(1), None, governed);
    assert_eq!(
        effects.iter().map(|effect| effect.kind).collect::<Vec<_>>(),
        [EffectKind::WeakerWorkspace, EffectKind::NoSecondPerson]
    );
    assert!(effects[0].text.contains("the namespace `shop`") && effects[0].text.contains("the policy `default`"));
    // Somebody edits the policy while the change waits.
    let weaker = Policy { deny_drift: false, ..policy.clone() };
    let now = weaker_workspace(&id(1), None, Governed { policy: Some(&weaker), ..governed });
    assert_ne!(effects[0], now[0]);
}

#[test]
fn another_policy_or_namespace_is_compared_by_what_it_means() {
    let (spec, strict) = (workspace(&json!({})), Policy::default());
    let lax = Policy { deny_drift: false, ..strict.clone() };
    let sandbox = workspace(&json!({"policy": "sandbox"}));
    let of = |spec, policy| Governed { spec, namespace: "shop", policy };
    let changed = |before, after| weaker_workspace(&id(1), Some(before), after);
    assert_eq!(changed(of(&spec, Some(&strict)), of(&sandbox, Some(&strict))), []);
    assert_eq!(changed(of(&spec, Some(&lax)), of(&sandbox, Some(&strict))), []);
    let effects = changed(of(&spec, Some(&strict)), of(&sandbox, Some(&lax)));
    assert!(
        effects[0]
            .text
            .starts_with("`payments`: the policy `sandbox` is weaker than `default` in `deny_drift`, version ")
    );
    assert_eq!(
        changed(of(&spec, None), of(&sandbox, Some(&strict))).len(),
        1,
        "an unreadable policy cannot be compared"
    );
    // Somebody weakens the new policy while the change waits.
    let alone = workspace(&json!({"policy": "sandbox", "distinct_approver": false}));
    let seen = changed(of(&spec, Some(&lax)), of(&alone, Some(&strict)));
    let now = changed(of(&spec, Some(&lax)), of(&alone, Some(&lax)));
    assert!(now.iter().any(|effect| !seen.contains(effect)), "{now:?}");
    let moved = changed(of(&spec, Some(&strict)), Governed { namespace: "other", ..of(&spec, Some(&strict)) });
    assert_eq!(texts(&moved), ["`payments`: people with rights in the namespace `other` get them in this workspace"]);
}

// --- Rights

/// All grants of a small world: scopes, actions and ends.
fn grants() -> Vec<GrantSpec> {
    let scopes = [
        json!({"workspaces": ["*"]}),
        json!({"workspaces": [id(1)]}),
        json!({"workspaces": [id(1), id(2)]}),
        json!({"workspaces": [id(3)]}),
        json!({"workspaces": [], "namespaces": ["shop"]}),
        json!({"workspaces": [id(3)], "namespaces": ["other"]}),
    ];
    let actions = [json!(["read", "read-logs"]), json!(["approve"]), json!(["read", "approve", "administer"])];
    let ends =
        [json!(null), json!("2026-11-01T00:00:00Z"), json!("2026-12-24T00:00:00Z"), json!("2027-12-24T00:00:00Z")];
    let mut grants = Vec::new();
    for scope in &scopes {
        for actions in &actions {
            for end in &ends {
                let mut grant = json!({"person": "ana", "actions": actions, "until": end});
                grant.as_object_mut().unwrap().extend(scope.as_object().unwrap().clone());
                grants.push(serde_json::from_value(grant).unwrap());
            }
        }
    }
    grants
}

/// Whether a grant allows something at a time, by the definition and not by comparing grants. `workspace` has an id and a namespace, `None` is
/// what belongs to no workspace.
fn allows(grant: &GrantSpec, action: Action, workspace: Option<(u8, &str)>, at: Timestamp) -> bool {
    let in_scope = |scope: &Scope| match scope {
        Scope::Everywhere(_) => true,
        Scope::Workspace(named) => workspace.is_some_and(|(number, _)| id(number) == *named),
    };
    let in_namespace = workspace.is_some_and(|(_, namespace)| grant.namespaces.iter().any(|named| named == namespace));
    grant.actions.contains(&action)
        && grant.until.is_none_or(|until| at < until)
        && (in_namespace || grant.workspaces.iter().any(in_scope))
}

#[test]
fn a_right_is_new_exactly_if_the_grant_did_not_give_it_before() {
    let now: Timestamp = "2026-12-01T00:00:00Z".parse().unwrap();
    let times = [now, "2026-12-31T00:00:00Z".parse().unwrap(), "2029-01-01T00:00:00Z".parse().unwrap()];
    let live = Live {
        any: true,
        named: [(id(1), "shop"), (id(2), "other")].map(|(id, of)| (id, (format!("in-{of}"), of.to_owned()))).into(),
    };
    // The workspaces 1 and 2 are live, 3 is not, and 4 to 6 do not exist yet.
    let places = [Some((1, "shop")), Some((2, "other")), Some((4, "shop")), Some((5, "other")), Some((6, "new")), None];
    let (mut new, mut old) = (0, 0);
    for before in &grants() {
        for after in &grants() {
            let gains = |action| {
                places.iter().any(|place| {
                    times.iter().any(|at| allows(after, action, *place, *at) && !allows(before, action, *place, *at))
                })
            };
            let expected = [Action::Approve, Action::Administer].into_iter().any(gains);
            let effects = new_rights(Some(before), after, &live, now);
            assert_eq!(!effects.is_empty(), expected, "{before:?}\n{after:?}\n{effects:?}");
            *(if expected { &mut new } else { &mut old }) += 1;
        }
    }
    assert!(new > 1000 && old > 1000, "{new} {old}");
}

#[test]
fn a_part_of_propose_is_a_new_right_only_without_propose() {
    let now = "2026-12-01T00:00:00Z".parse().unwrap();
    let live = Live { any: true, ..Live::default() };
    let grant =
        |action| serde_json::from_value(json!({"person": "ci", "workspaces": ["*"], "actions": [action]})).unwrap();
    for (before, after, new) in [
        ("propose", "plan-pull-request", 0),
        ("propose", "report-push", 0),
        ("read", "plan-pull-request", 1),
        ("plan-pull-request", "report-push", 1),
        ("report-push", "propose", 1),
    ] {
        assert_eq!(new_rights(Some(&grant(before)), &grant(after), &live, now).len(), new, "{before} to {after}");
    }
}

#[test]
fn without_live_workspaces_no_right_counts() {
    let now = "2026-12-01T00:00:00Z".parse().unwrap();
    for grant in grants() {
        assert_eq!(new_rights(None, &grant, &Live::default(), now), []);
    }
}

#[test]
fn the_effect_of_a_grant_names_person_actions_and_place() {
    let now = "2026-12-01T00:00:00Z".parse().unwrap();
    let live = Live { any: true, named: [(id(1), ("payments".to_owned(), "shop".to_owned()))].into() };
    let effects = |grant: Value| {
        let mut spec = json!({"person": "ana", "workspaces": []});
        spec.as_object_mut().unwrap().extend(grant.as_object().unwrap().clone());
        new_rights(None, &serde_json::from_value(spec).unwrap(), &live, now)
    };
    let one = effects(json!({"workspaces": [id(1), id(9)], "actions": ["read", "approve", "propose", "destroy"]}));
    assert_eq!(texts(&one), ["`ana` can propose runs, propose to destroy everything and approve runs in `payments`"]);
    assert_eq!(one[0].workspace, Some(id(1)));
    let grant = |person: &str| {
        serde_json::from_value(json!({"person": person, "workspaces": [id(1)], "actions": ["approve"]})).unwrap()
    };
    assert_eq!(new_rights(Some(&grant("bob")), &grant("ana"), &live, now).len(), 1, "of another person");
    let all = effects(
        json!({"workspaces": ["*"], "namespaces": ["shop"], "actions": ["approve"], "until": "2027-01-01T00:00:00Z"}),
    );
    assert_eq!(
        texts(&all),
        [
            "`ana` can approve runs in all workspaces until 2027-01-01T00:00:00Z",
            "`ana` can approve runs in the namespace `shop` until 2027-01-01T00:00:00Z"
        ]
    );
}

// --- People

#[test]
fn an_identity_is_new_if_another_caller_can_act_as_the_person() {
    let principal = |person: &str, bot: bool, role: Value, forge: &[u64]| -> PrincipalSpec {
        let mut iam = json!({"account": "111122223333", "role": "AWSReservedSSO_ops"});
        iam.as_object_mut().unwrap().extend(role.as_object().unwrap().clone());
        let forge: Vec<Value> = forge.iter().map(|user| json!({"host": "github.com", "user": user})).collect();
        serde_json::from_value(json!({"person": person, "bot": bot, "iam": [iam], "forge": forge})).unwrap()
    };
    let session = || json!({"session": "ana"});
    let ana = principal("ana", false, session(), &[7]);
    let count = |after: &PrincipalSpec| new_identities(Some(&ana), after).len();
    assert_eq!(count(&ana), 0);
    assert_eq!(count(&principal("ana", false, session(), &[])), 0, "fewer");
    assert_eq!(count(&principal("ana", false, json!({"session": "ana", "role_id": "AROA"}), &[7])), 0, "pinned");
    assert_eq!(count(&principal("ana", false, json!({"session": "eve"}), &[7])), 1);
    assert_eq!(count(&principal("ana", false, json!({}), &[7])), 1, "all sessions");
    assert_eq!(count(&principal("ana", false, session(), &[7, 8])), 1);
    assert_eq!(count(&principal("bob", false, session(), &[7])), 2, "another person");
    assert_eq!(count(&principal("ana", true, session(), &[7])), 2, "a bot");
    assert_eq!(
        texts(&new_identities(None, &ana)),
        [
            "the session `ana` of the role `AWSReservedSSO_ops` in the account 111122223333 can act as `ana`",
            "the account 7 on `github.com` can act as `ana`"
        ]
    );
}

#[test]
fn a_user_of_openid_connect_is_new_with_another_subject_or_another_issuer() {
    let principal = |issuer: &str, subject: &str| -> PrincipalSpec {
        serde_json::from_value(json!({"person": "ana", "oidc": [{"issuer": issuer, "subject": subject}]})).unwrap()
    };
    let ana = principal("https://a.example", "7");
    assert_eq!(new_identities(Some(&ana), &ana), []);
    assert_eq!(new_identities(Some(&ana), &principal("https://b.example", "7")).len(), 1);
    assert_eq!(
        texts(&new_identities(Some(&ana), &principal("https://a.example", "8"))),
        ["the user `8` of `https://a.example` can act as `ana`"]
    );
}

#[test]
fn only_new_members_of_a_group_count() {
    let group = |members: &[&str]| -> GroupSpec { serde_json::from_value(json!({ "members": members })).unwrap() };
    let security = group(&["ana", "bob"]);
    assert_eq!(new_members("security", Some(&security), &group(&["bob"])), []);
    let effects = new_members("security", Some(&security), &group(&["eve", "ana", "carol"]));
    assert_eq!(
        texts(&effects),
        ["`eve` and `carol` can use the grants and give the approvals of the group `security`"]
    );
    assert_eq!(new_members("security", None, &security).len(), 1);
}
