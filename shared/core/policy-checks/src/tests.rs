//! Each reason, with a plan that results in it and a plan that does not.

mod caller_grants;
mod descriptions;
mod hidden_denials;
mod module_idioms;

use plangate_policy::{AccessWidening, MaxChanges};

use super::*;

fn plan(rows: &str, more: &str) -> String {
    format!(r#"{{"format_version":"1.2","resource_changes":[{rows}]{more}}}"#)
}

fn row(kind: &str, change: &str) -> String {
    format!(r#"{{"address":"{kind}.x","type":"{kind}","provider_name":"p/{kind}","change":{{{change}}}}}"#)
}

fn evaluate(document: &str, policy: &Policy) -> Outcome {
    evaluate_in(document, policy, &GuardContext::default())
}

fn evaluate_in(document: &str, policy: &Policy, context: &GuardContext) -> Outcome {
    let document = PlanDocument::parse_untrusted(document.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
    PolicyChecks::evaluate(Ok(&document), Some(&projection), policy, context)
}

fn reasons(document: &str, policy: &Policy) -> Vec<String> {
    evaluate(document, policy).findings().iter().map(ToString::to_string).collect()
}

/// A policy that denies nothing. Tests add the field that they need.
fn lenient() -> Policy {
    Policy {
        protect: Vec::new(),
        max_changes: MaxChanges::default(),
        deny_drift: false,
        deny_harm: false,
        deny_moves_and_imports: false,
        deny_program_execution: false,
        access_widening: AccessWidening::Allow,
        ..Policy::default()
    }
}

fn policy(text: &str) -> Policy {
    Policy::parse_untrusted(format!(r#"{{"schema":"plangate.policy.v1",{text}}}"#).as_bytes()).unwrap()
}

const UPDATE: &str = r#""actions":["update"],"before":{"prefix":"a"},"after":{"prefix":"b"}"#;

#[test]
fn an_ordinary_update_is_eligible_under_the_default_policy() {
    let policy = Policy::default();
    let Outcome::Eligible(eligible) = evaluate(&plan(&row("random_pet", UPDATE), ""), &policy) else {
        panic!("ineligible")
    };
    assert_eq!(eligible.policy(), policy.digest());
}

#[test]
fn a_new_revision_is_protected_unless_the_policy_allows_revisions() {
    let replaced = |kind: &str, actions: &str, after: &str| {
        plan(&row(kind, &format!(r#""actions":{actions},"before":{{"family":"shop","region":"a"}},{after}"#)), "")
    };
    let (task, replace) = ("aws_ecs_task_definition", r#"["delete","create"]"#);
    let same = r#""after":{"family":"shop","region":"a","cpu":"256"}"#;
    let allows = policy(r#""allow_revisions":true"#);
    assert_eq!(reasons(&replaced(task, replace, same), &allows), [""; 0]);
    assert_eq!(
        reasons(&replaced(task, replace, same), &Policy::default()),
        [format!("protected-resource-replaced {task}.x")]
    );
    let watches = policy(r#""allow_revisions":true,"protect":[{"types":["aws_ecs_*"],"on":["any"]}]"#);
    assert_eq!(reasons(&replaced(task, replace, same), &watches), [format!("protected-resource-changed {task}.x")]);
    for other in [
        replaced(task, replace, r#""after":{"family":"billing","region":"a"}"#),
        replaced(task, replace, r#""after":{"family":"shop","region":"b"}"#),
        replaced(task, replace, r#""after":{"region":"a"},"after_unknown":{"family":true}"#),
        replaced(task, r#"["forget","create"]"#, same),
        replaced(task, r#"["delete"]"#, r#""after":null"#),
        replaced("aws_db_parameter_group", replace, same),
    ] {
        assert!(reasons(&other, &allows).iter().any(|one| one.starts_with("protected-")), "{other}");
    }
    assert!(
        serde_json::to_value(Policy::default()).unwrap().get("allow_revisions").is_none(),
        "stored policies keep their digests"
    );
}

#[test]
fn the_reason_of_a_protection_names_the_planned_change() {
    let deletes = policy(r#""protect":[{"types":["random_*"],"on":["delete"]}]"#);
    let anything = policy(r#""protect":[{"addresses":["*.x"],"on":["any"]}]"#);
    let forgets = policy(r#""protect":[{"types":["random_pet"],"on":["forget"]}]"#);
    for (actions, deleting, any, forgetting) in [
        (r#"["delete"]"#, Some("deleted"), Some("deleted"), None),
        (r#"["delete","create"]"#, Some("replaced"), Some("replaced"), None),
        (r#"["create","delete"]"#, Some("replaced"), Some("replaced"), None),
        (r#"["forget"]"#, None, Some("forgotten"), Some("forgotten")),
        (r#"["forget","create"]"#, None, Some("replaced"), Some("replaced")),
        (r#"["create"]"#, None, Some("changed"), None),
        (r#"["no-op"]"#, None, None, None),
    ] {
        let document = plan(&row("random_pet", &format!(r#""actions":{actions}"#)), "");
        let expected = |word: Option<&str>| {
            word.map(|w| format!("protected-resource-{w} random_pet.x")).into_iter().collect::<Vec<_>>()
        };
        assert_eq!(reasons(&document, &deletes), expected(deleting), "delete, {actions}");
        assert_eq!(reasons(&document, &anything), expected(any), "any, {actions}");
        assert_eq!(reasons(&document, &forgets), expected(forgetting), "forget, {actions}");
    }
}

#[test]
fn a_resource_that_moves_from_a_protected_address_stays_protected() {
    let document = plan(
        r#"{"address":"app_db.spare","previous_address":"app_db.main","type":"app_db","change":{"actions":["delete"]}},
           {"address":"app_db.kept","previous_address":"app_db.other","type":"app_db","change":{"actions":["no-op"]}}"#,
        "",
    );
    let protected =
        |on: &str| policy(&format!(r#""protect":[{{"addresses":["app_db.main","app_db.other"],"on":["{on}"]}}]"#));
    let protect = |on: &str| Policy { protect: protected(on).protect, ..lenient() };
    assert_eq!(reasons(&document, &protect("delete")), ["protected-resource-deleted app_db.spare"]);
    assert_eq!(
        reasons(&document, &protect("any")),
        ["protected-resource-deleted app_db.spare", "protected-resource-changed app_db.kept"]
    );
    let gate = Policy { gate_resources: policy(r#""gate_resources":["app_db.main"]"#).gate_resources, ..lenient() };
    assert_eq!(reasons(&document, &gate), ["touches-gate app_db.spare"]);
    let odd = document.replace(r#""app_db.other""#, "7");
    assert_eq!(reasons(&odd, &lenient()), ["guardrail-error app_db.kept"], "an invalid address");
}

#[test]
fn the_default_policy_protects_every_resource_from_removal() {
    for (actions, word) in
        [(r#"["delete"]"#, "deleted"), (r#"["delete","create"]"#, "replaced"), (r#"["forget"]"#, "forgotten")]
    {
        let document = plan(&row("random_pet", &format!(r#""actions":{actions}"#)), "");
        assert_eq!(reasons(&document, &Policy::default()), [format!("protected-resource-{word} random_pet.x")]);
    }
}

#[test]
fn every_kind_of_change_is_counted() {
    let rows = |n: usize, actions: &str| vec![row("random_pet", &format!(r#""actions":{actions}"#)); n].join(",");
    let most = Policy { max_changes: MaxChanges { total: Some(10), ..MaxChanges::default() }, ..lenient() };
    for actions in [r#"["create"]"#, r#"["read"]"#, r#"["forget"]"#, r#"["delete","create"]"#] {
        assert!(evaluate(&plan(&rows(10, actions), ""), &most).is_eligible(), "{actions}");
        assert_eq!(reasons(&plan(&rows(11, actions), ""), &most), ["change-count-exceeded"], "{actions}");
    }
    assert!(evaluate(&plan(&rows(50, r#"["no-op"]"#), ""), &most).is_eligible());
    let no_deletes = Policy { max_changes: MaxChanges { delete: Some(0), ..MaxChanges::default() }, ..lenient() };
    assert_eq!(reasons(&plan(&rows(1, r#"["delete"]"#), ""), &no_deletes), ["change-count-exceeded"]);
    assert!(
        evaluate(&plan(&rows(1, r#"["delete","create"]"#), ""), &no_deletes).is_eligible(),
        "a replacement is not a deletion"
    );
}

#[test]
fn a_replacement_that_forgets_the_old_object_counts_as_a_replacement_and_as_a_creation() {
    let none = MaxChanges::default();
    for actions in [r#"["forget","create"]"#, r#"["create","forget"]"#] {
        let document = plan(&row("random_pet", &format!(r#""actions":{actions}"#)), "");
        let with = |max_changes| reasons(&document, &Policy { max_changes, ..lenient() });
        assert_eq!(with(MaxChanges { replace: Some(0), ..none }), ["change-count-exceeded"], "{actions}");
        assert_eq!(with(MaxChanges { create: Some(0), ..none }), ["change-count-exceeded"], "{actions}");
        let one = MaxChanges { total: Some(1), create: Some(1), replace: Some(1), update: Some(0), delete: Some(0) };
        assert!(with(one).is_empty(), "{actions}");
    }
}

#[test]
fn a_plan_that_is_not_understood_is_never_eligible() {
    let lenient = lenient();
    let dance = plan(&row("random_pet", r#""actions":["dance"]"#), "");
    assert_eq!(reasons(&dance, &lenient), ["unknown-action random_pet.x"]);
    assert_eq!(reasons(&plan("", r#","output_changes":{"o":{"actions":["dance"]}}"#), &lenient), ["unknown-action o"]);
    assert_eq!(reasons(&plan("", r#","checks":7"#), &lenient), ["guardrail-error checks"]);
    assert_eq!(reasons(&plan("", r#","complete":false"#), &lenient), ["plan-incomplete"]);
    assert_eq!(reasons(&plan("", r#","errored":true"#), &lenient), ["plan-errored"]);
    assert_eq!(
        reasons(&plan("", r#","checks":[{"address":{"to_display":"check.c"},"status":"fail"}]"#), &lenient),
        ["check-failed check.c"]
    );
    assert!(
        evaluate(&plan("", r#","checks":[{"address":{"to_display":"check.c"},"status":"unknown"}]"#), &lenient)
            .is_eligible()
    );
}

#[test]
fn an_unreadable_plan_is_ineligible_for_the_reason_of_the_reader() {
    for (text, reason) in [("{", "plan-unparseable"), (r#"{"format_version":"2.0"}"#, "plan-format-unsupported")] {
        let error = PlanDocument::parse_untrusted(text.as_bytes()).unwrap_err();
        let outcome = PolicyChecks::evaluate(Err(&error), None, &lenient(), &GuardContext::default());
        assert_eq!(
            outcome.findings(),
            [Finding::plan(FindingCode::ALL.iter().copied().find(|r| r.code() == reason).unwrap())]
        );
    }
}

#[test]
fn a_rule_that_cannot_be_evaluated_is_a_reason() {
    let text = plan(&row("random_pet", UPDATE), "");
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    let without = PolicyChecks::evaluate(Ok(&document), None, &lenient(), &GuardContext::default());
    assert_eq!(without.findings(), [Finding::plan(FindingCode::GuardrailError)], "no projection to measure");
    let unsound = Policy { projection_budget_bytes: u64::MAX, ..lenient() };
    assert_eq!(reasons(&text, &unsound), ["guardrail-error"]);
}

#[test]
fn a_projection_over_budget_is_ineligible_to_the_byte() {
    let text = plan(&row("random_pet", UPDATE), "");
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    let size = RedactedPlan::from_plan(&document, &RedactionPolicy::default()).bytes().len() as u64;
    let budget = |bytes| Policy { projection_budget_bytes: bytes, ..lenient() };
    assert!(evaluate(&text, &budget(size)).is_eligible());
    assert_eq!(reasons(&text, &budget(size - 1)), ["projection-over-budget"]);
}

#[test]
fn lists_of_what_is_allowed_are_exhaustive() {
    let document = plan(&row("random_pet", UPDATE), "");
    let types = |names: &str| Policy {
        allowed_types: policy(&format!(r#""allowed_types":{names}"#)).allowed_types,
        ..lenient()
    };
    assert!(evaluate(&document, &types(r#"["random_*"]"#)).is_eligible());
    assert_eq!(reasons(&document, &types("[]")), ["type-not-allowed random_pet.x"]);
    let providers = |names: &str| Policy {
        allowed_providers: policy(&format!(r#""allowed_providers":{names}"#)).allowed_providers,
        ..lenient()
    };
    assert!(evaluate(&document, &providers(r#"["p/*"]"#)).is_eligible());
    assert_eq!(reasons(&document, &providers(r#"["q/*"]"#)), ["provider-not-allowed random_pet.x"]);
    let unnamed = document.replace(r#""provider_name":"p/random_pet","#, "");
    assert_eq!(reasons(&unnamed, &providers(r#"["p/*"]"#)), ["provider-not-allowed random_pet.x"]);
    let configured = plan("", r#","configuration":{"provider_config":{"q":{"name":"q","full_name":"q/q"}}}"#);
    assert_eq!(reasons(&configured, &providers(r#"["p/*"]"#)), ["provider-not-allowed q/q"]);
}

#[test]
fn outputs_drift_moves_and_programs_are_findings_if_the_policy_denies_them() {
    let document = plan(
        r#"{"address":"a.b","previous_address":"a.c","type":"a","change":{"actions":["no-op"]}}"#,
        r#","output_changes":{"o":{"actions":["create"],"after":1},"same":{"actions":["no-op"],"after":1}},
            "resource_drift":[{"address":"d.e","type":"d","change":{"actions":["update"]}},{"address":"moved.only","type":"moved","change":{"actions":["no-op"]}}],
            "action_invocations":[{"address":"action.x.y"}],
            "configuration":{"root_module":{"resources":[
                {"address":"data.external.e","mode":"data","type":"external"},
                {"address":"null_resource.n","mode":"managed","type":"null_resource","provisioners":[{"type":"local-exec"}]}]}}"#,
    );
    assert!(evaluate(&document, &lenient()).is_eligible());
    let strict = Policy { deny_output_changes: true, ..Policy::default() };
    assert_eq!(
        reasons(&document, &strict),
        [
            "output-changed o",
            "drift-present d.e",
            "moved-or-imported a.b moved from a.c",
            "program-execution action.x.y",
            "program-execution data.external.e",
            "program-execution null_resource.n"
        ]
    );
}

#[test]
fn a_plan_that_only_moves_or_imports_needs_a_person_whatever_the_policy_allows() {
    let moved = r#"{"address":"a.b","previous_address":"a.c","type":"a","change":{"actions":["no-op"]}}"#;
    let imported = r#"{"address":"a.b","type":"a","change":{"actions":["no-op"],"importing":{"id":"x"}}}"#;
    let policy = Policy { deny_moves_and_imports: false, ..lenient() };
    assert_eq!(reasons(&plan(moved, ""), &policy), ["moved-or-imported a.b moved from a.c"]);
    assert_eq!(reasons(&plan(imported, ""), &policy), ["moved-or-imported a.b imported"]);
    let with_a_change = format!("{moved},{}", row("random_pet", UPDATE));
    assert!(evaluate(&plan(&with_a_change, ""), &policy).is_eligible());
}

#[test]
fn a_workspace_that_manages_plangate_is_never_eligible() {
    let document = plan(&row("random_pet", UPDATE), "");
    let context = GuardContext { manages_gate: true, ..GuardContext::default() };
    assert_eq!(evaluate_in(&document, &lenient(), &context).findings(), [Finding::plan(FindingCode::ManagesGate)]);
}

#[test]
fn a_plan_that_changes_resources_of_plangate_is_not_eligible() {
    let arn = "arn:aws:iam::123456789012:role/plangate/apply/ws-1-apply";
    let context = GuardContext { workspace_resources: vec![arn.to_owned()], ..GuardContext::default() };
    let touching = |value: &str| {
        plan(
            &row(
                "aws_x",
                &format!(r#""actions":["update"],"before":{{"l":[{{"k":"a"}}]}},"after":{{"l":[{{"k":"{value}"}}]}}"#),
            ),
            "",
        )
    };
    for value in [arn, "ws-1-apply", "prefix ws-1-apply suffix"] {
        let findings = evaluate_in(&touching(value), &lenient(), &context).findings().to_vec();
        assert_eq!(findings, [Finding::at(FindingCode::TouchesGate, "aws_x.x").attribute("l")], "{value}");
    }
    assert!(evaluate_in(&touching("ws-2-apply"), &lenient(), &context).is_eligible());
    let by_policy =
        Policy { gate_resources: policy(r#""gate_resources":["plangate-*","aws_x.*"]"#).gate_resources, ..lenient() };
    assert_eq!(reasons(&touching("plangate-table"), &by_policy), ["touches-gate aws_x.x", "touches-gate aws_x.x l"]);
}

#[test]
fn a_plan_that_changes_resources_of_the_installation_is_not_eligible() {
    let installation = Some(Installation::new("plangate", &[]));
    let context = GuardContext { installation, ..GuardContext::default() };
    let findings = |change: &str| -> Vec<String> {
        let outcome = evaluate_in(&plan(&row("aws_x", change), ""), &lenient(), &context);
        outcome.findings().iter().map(ToString::to_string).collect()
    };
    let touches = ["touches-gate aws_x.x name"];
    // The name is known on one side only: a new object, a deleted one, and one whose new name is not known yet.
    assert_eq!(findings(r#""actions":["create"],"after":{"name":"plangate-audit"}"#), touches);
    assert_eq!(findings(r#""actions":["delete"],"before":{"name":"plangate-audit"}"#), touches);
    let renamed =
        r#""actions":["delete","create"],"before":{"name":"plangate-audit"},"after":{},"after_unknown":{"name":true}"#;
    assert_eq!(findings(renamed), touches);
    // Inside a block, and hidden.
    let nested = r#""actions":["update"],"before":{"v":[{"f":"plangate-api"}]},"after":{"v":[{"f":"x"}]},"before_sensitive":{"v":true}"#;
    assert_eq!(findings(nested), ["touches-gate aws_x.x v"]);
    // A tag or a description names no resource.
    let described = r#""actions":["update"],"before":{"name":"shop"},"after":{"name":"shop","tags":{"by":"plangate"},"v":[{"description":"plangate"}]}"#;
    assert!(findings(described).is_empty());
}

#[test]
fn a_change_of_an_access_type_without_a_class_is_not_understood() {
    let open = Policy { access_widening: AccessWidening::Deny, ..lenient() };
    // By its name, or because plangate knows its provider and not the type.
    for kind in ["vault_policy", "aws_quantum_gate", "google_compute_teleporter"] {
        for actions in [r#"["create"]"#, r#"["update"]"#, r#"["delete"]"#, r#"["delete","create"]"#] {
            let document =
                plan(&row(kind, &format!(r#""actions":{actions},"before":{{"a":1}},"after":{{"a":2}}"#)), "");
            assert_eq!(reasons(&document, &open), [format!("access-not-understood {kind}.x")], "{actions}");
            assert!(evaluate(&document, &lenient()).is_eligible());
        }
        let read = plan(&row(kind, r#""actions":["read"],"after":{"a":2}"#), "");
        assert!(evaluate(&read, &open).is_eligible());
        let described = r#""actions":["update"],"before":{"a":1,"tags":{}},"after":{"a":1,"tags":{"b":"c"}}"#;
        assert!(evaluate(&plan(&row(kind, described), ""), &open).is_eligible());
    }
}

#[test]
fn the_class_of_a_type_decides_which_changes_widen_access() {
    let open = Policy { access_widening: AccessWidening::Deny, ..lenient() };
    let found = |kind: &str, change: &str| {
        let found = reasons(&plan(&row(kind, change), ""), &open);
        let address = format!(" {kind}.x");
        found.iter().map(|text| text.replace(&address, "")).collect::<Vec<_>>().join(", ")
    };
    let create = r#""actions":["create"],"after":{"a":1}"#;
    let delete = r#""actions":["delete"],"before":{"a":1}"#;
    let update = r#""actions":["update"],"before":{"a":1,"tags":{}},"after":{"a":2,"tags":{"b":"c"}}"#;
    let tag = r#""actions":["update"],"before":{"a":1,"tags":{}},"after":{"a":1,"tags":{"b":"c"},"description":"d"}"#;
    let (widened, changed) = ("access-widened", "access-not-understood a");
    for (kind, created, updated, deleted) in [
        ("aws_route", widened, changed, ""),
        ("aws_internet_gateway", widened, changed, ""),
        ("aws_internet_gateway_attachment", widened, changed, ""),
        ("aws_ec2_transit_gateway_vpc_attachment", widened, changed, ""),
        ("aws_ec2_transit_gateway_route", widened, changed, widened),
        ("aws_route_table_association", widened, changed, widened),
        ("aws_apigatewayv2_api", widened, "", ""),
        ("aws_lb", widened, "", ""),
        ("azurerm_role_assignment", widened, changed, ""),
        ("azurerm_virtual_network_peering", widened, changed, ""),
        ("google_project_iam_member", widened, changed, ""),
        ("google_compute_firewall", widened, changed, widened),
        ("google_compute_security_policy", "", changed, widened),
        ("kubernetes_network_policy_v1", widened, changed, widened),
        ("kubernetes_role_binding_v1", widened, changed, ""),
        ("github_branch_protection", "", changed, widened),
        ("github_team_membership", widened, changed, ""),
        ("cloudflare_zero_trust_access_policy", widened, changed, widened),
        ("aws_cloudwatch_metric_alarm", "", "", ""),
        ("aws_autoscaling_policy", "", "", ""),
        ("azurerm_resource_group", "", "", ""),
    ] {
        assert_eq!(found(kind, create), created, "{kind} is created");
        assert_eq!(found(kind, update), updated, "{kind} is changed");
        assert_eq!(found(kind, delete), deleted, "{kind} is deleted");
        assert_eq!(found(kind, tag), "", "{kind} is described");
    }
}

#[test]
fn routes_inside_a_route_table_widen_access_too() {
    let open = Policy { access_widening: AccessWidening::Deny, ..lenient() };
    let route = |to: &str| format!(r#"{{"route":[{{"cidr_block":"{to}","gateway_id":"igw-1"}}]}}"#);
    let update = |before: &str, after: &str| {
        let change = format!(r#""actions":["update"],"before":{before},"after":{after}"#);
        reasons(&plan(&row("aws_route_table", &change), ""), &open)
    };
    let widened = ["access-widened aws_route_table.x route"];
    assert_eq!(update(r#"{"route":[]}"#, &route("0.0.0.0/0")), widened);
    assert_eq!(update(&route("10.0.0.0/8"), &route("0.0.0.0/0")), widened);
    assert!(update(&route("0.0.0.0/0"), r#"{"route":[]}"#).is_empty());
}

#[test]
fn attributes_that_only_sound_like_access_are_harmless() {
    let open = Policy { access_widening: AccessWidening::Deny, ..lenient() };
    let update = |kind: &str, before: &str, after: &str, more: &str| {
        let change = format!(r#""actions":["update"],"before":{{{before}}},"after":{{{after}}}{more}"#);
        reasons(&plan(&row(kind, &change), ""), &open)
    };
    for (kind, before, after) in [
        ("github_repository", r#""allow_merge_commit":true"#, r#""allow_merge_commit":false"#),
        (
            "google_compute_autoscaler",
            r#""autoscaling_policy":[{"max_replicas":1}]"#,
            r#""autoscaling_policy":[{"max_replicas":2}]"#,
        ),
        (
            "google_compute_instance_group_manager",
            r#""update_policy":[{"type":"a"}]"#,
            r#""update_policy":[{"type":"b"}]"#,
        ),
        ("local_file", r#""file_permission":"0644""#, r#""file_permission":"0600""#),
        ("azurerm_subnet", "", r#""enforce_private_link_endpoint_network_policies":false"#),
        ("aws_sqs_queue", r#""visibility_timeout_seconds":1"#, r#""visibility_timeout_seconds":2"#),
    ] {
        assert!(update(kind, before, after, "").is_empty(), "{kind} {after}");
    }
    let address = r#","after_unknown":{"public_ip":true}"#;
    assert!(update("aws_instance", r#""instance_type":"a""#, r#""instance_type":"b""#, address).is_empty());
    // A harmless block may contain a field that is not.
    let inside = |role: &str| format!(r#""update_policy":[{{"role":"{role}"}}]"#);
    assert_eq!(
        update("app_thing", &inside("a"), &inside("b"), ""),
        ["access-not-understood app_thing.x update_policy"]
    );
}

#[test]
fn access_attributes_are_checked_in_every_type() {
    let open = Policy { access_widening: AccessWidening::Deny, ..lenient() };
    let update = |before: &str, after: &str, more: &str| {
        reasons(
            &plan(&row("app_thing", &format!(r#""actions":["update"],"before":{before},"after":{after}{more}"#)), ""),
            &open,
        )
    };
    let found = |path: &str| vec![format!("access-not-understood app_thing.x {path}")];
    assert_eq!(update(r#"{"policy":"a"}"#, r#"{"policy":"b"}"#, ""), found("policy"));
    assert_eq!(
        update(r#"{"permissions_boundary":"a"}"#, r#"{"permissions_boundary":null}"#, ""),
        ["access-widened app_thing.x permissions_boundary"]
    );
    assert_eq!(
        update(r#"{"v":[{"security_group_ids":["a"]}]}"#, r#"{"v":[{"security_group_ids":["a","b"]}]}"#, ""),
        found("v")
    );
    assert_eq!(update(r#"{"role":"a"}"#, "{}", r#","after_unknown":{"role":true}"#), found("role"));
    assert_eq!(update(r#"{"v":{"role":"a"}}"#, "{}", r#","after_unknown":{"v":true}"#), found("v"));
    assert!(update(r#"{"policy":"a","x":1}"#, r#"{"policy":"a","x":2}"#, "").is_empty());
    assert!(update(r#"{"roles":[]}"#, r#"{"roles":null}"#, "").is_empty());
    assert!(update(r#"{"x":1}"#, r#"{"x":2}"#, r#","after_unknown":{"id":true}"#).is_empty());
}

#[test]
fn clearly_widened_access_is_reported_as_widened() {
    let open = Policy { access_widening: AccessWidening::Deny, ..lenient() };
    let change = |kind: &str, change: &str| reasons(&plan(&row(kind, change), ""), &open);
    for range in ["0.0.0.0/0", "::/0", "0::0/00"] {
        assert_eq!(
            change(
                "aws_security_group",
                &format!(
                    r#""actions":["update"],"before":{{"ingress":[{{"cidr_blocks":["10.0.0.0/8"]}}]}},"after":{{"ingress":[{{"cidr_blocks":["10.0.0.0/8","{range}"]}}]}}"#
                )
            ),
            ["access-widened aws_security_group.x ingress"],
            "{range}"
        );
    }
    let database = |after: &str, more: &str| {
        change(
            "aws_db_instance",
            &format!(r#""actions":["update"],"before":{{"publicly_accessible":false}},"after":{{{after}}}{more}"#),
        )
    };
    let widened = ["access-widened aws_db_instance.x publicly_accessible"];
    assert_eq!(database(r#""publicly_accessible":true"#, ""), widened);
    assert_eq!(database("", r#","after_unknown":{"publicly_accessible":true}"#), widened, "unknown means ineligible");
    assert_eq!(
        database(r#""publicly_accessible":null"#, r#","after_sensitive":{"publicly_accessible":true}"#),
        widened,
        "hidden too"
    );
    assert!(database(r#""publicly_accessible":false"#, "").is_empty());
    assert_eq!(
        change(
            "aws_s3_bucket_public_access_block",
            r#""actions":["delete"],"before":{"block_public_acls":true},"after":null"#
        ),
        ["access-widened aws_s3_bucket_public_access_block.x"]
    );
    assert_eq!(
        change("aws_s3_bucket", r#""actions":["update"],"before":{"acl":"private"},"after":{"acl":"public-read"}"#),
        ["access-widened aws_s3_bucket.x acl"]
    );
}

#[test]
fn a_record_restores_eligibility_only_if_it_is_clean_and_of_the_current_rules() {
    let policy = Policy::default();
    let mut record = evaluate(&plan(&row("random_pet", UPDATE), ""), &policy).record(policy.digest(), None);
    assert_eq!(Eligible::recorded(&record).map(|eligible| eligible.policy()), Some(policy.digest()));
    let mut ineligible =
        evaluate(&plan(&row("random_pet", r#""actions":["delete"]"#), ""), &policy).record(policy.digest(), None);
    assert_eq!((ineligible.eligible, ineligible.findings_total), (false, 1));
    assert_eq!(Eligible::recorded(&ineligible), None);
    ineligible.eligible = true;
    assert_eq!(Eligible::recorded(&ineligible), None);
    record.rule_set.version = "0".to_owned();
    assert_eq!(Eligible::recorded(&record), None);
}

#[test]
fn a_changed_table_changes_the_digest_of_the_rule_set() {
    // If this test fails, the version or a table in the code changed: write the new digest here.
    let in_code = PolicyChecks::rules_in_code();
    assert_eq!(
        Digest::of(in_code.as_bytes()).to_string(),
        "sha256:727146b895fda42c981a222546b3fbd4d06b6e5b0641193a6a3ccfbe023d5770"
    );

    let rules = PolicyChecks::rule_set();
    assert_eq!((rules.id, rules.version), ("plangate.guardrails", "14"));
    assert_eq!(rules.digest, Digest::of(format!("{in_code}{}", plangate_catalog::digest()).as_bytes()));
}

/// An engine that always returns the same result.
struct FixedResult(Option<Vec<Denial>>);

impl RuleEngine for FixedResult {
    fn evaluate(&self, _rules: &plangate_policy::CustomRules, input: &[u8]) -> Option<RuleResult> {
        assert!(String::from_utf8_lossy(input).contains("random_pet.x"));
        Some(RuleResult { denials: self.0.clone()?, ..RuleResult::default() })
    }
}

#[test]
fn custom_rules_only_add_findings_and_no_result_is_a_finding() {
    let modules = [("a.rego".to_owned(), "package main".to_owned())].into();
    let own = Policy { own_rules: Some(plangate_policy::CustomRules { modules }), ..lenient() };
    let text = plan(&row("random_pet", UPDATE), "");
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
    let findings = |engine: &dyn RuleEngine, policy: &Policy| {
        let context = GuardContext::default();
        let outcome = PolicyChecks::evaluate_with(engine, Ok(&document), Some(&projection), policy, &context);
        outcome.findings().iter().map(ToString::to_string).collect::<Vec<_>>()
    };
    let denial = |rule: &str, address: &str| Denial { rule: rule.to_owned(), address: Some(address.to_owned()) };
    assert!(findings(&FixedResult(Some(Vec::new())), &own).is_empty());
    assert_eq!(findings(&FixedResult(None), &own), ["own-rule-error"]);
    assert_eq!(findings(&NoRuleEngine, &own), ["own-rule-error"], "no engine");
    assert_eq!(
        findings(&FixedResult(Some(vec![denial("tags", "random_pet.x"), denial("a value?", "other.y")])), &own),
        ["own-rule-denied deny", "own-rule-denied random_pet.x tags"]
    );
    let strict = Policy { max_changes: MaxChanges { total: Some(0), ..MaxChanges::default() }, ..own };
    assert_eq!(
        findings(&FixedResult(Some(Vec::new())), &strict),
        ["change-count-exceeded"],
        "custom rules remove no finding"
    );
}
