//! Every kind of change that OpenTofu 1.12 and Terraform 1.14 can plan, and the text in which an approver reads it.
//!
//! The kinds are those of the engines' own plan documents: action sets, action reasons, and the sections beside the changes
//! of resources.

use plangate_overview::{Overview, TextStyle};
use plangate_plan::document::PlanDocument;
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView};
use plangate_secrets::RedactionPolicy;

/// A document with these sections beside `format_version`.
fn shown(sections: &str) -> String {
    let document = format!(r#"{{"format_version":"1.2","planned_values":{{}},{sections}}}"#);
    let document = PlanDocument::parse_untrusted(document.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
    Overview::of(&RedactedPlanView::parse(projection.bytes()).unwrap()).text(&TextStyle::default())
}

/// A document with one change of `aws_x.y`. `row` and `change` are additional fields.
fn change(actions: &str, row: &str, change: &str) -> String {
    let (before, after) = match actions {
        r#""create""# | r#""read""# | r#""open""# => ("null", r#"{"id":"x-1"}"#),
        r#""delete""# | r#""forget""# => (r#"{"id":"x-1"}"#, "null"),
        r#""no-op""# => (r#"{"id":"x-1"}"#, r#"{"id":"x-1"}"#),
        _ => (r#"{"id":"x-1","size":1}"#, r#"{"id":"x-1","size":2}"#),
    };
    shown(&format!(
        r#""resource_changes":[{{"address":"aws_x.y","type":"aws_x",{row}"change":{{"actions":[{actions}],{change}"before":{before},"after":{after}}}}}]"#
    ))
}

#[test]
fn every_action_set_has_its_own_words() {
    for (actions, heading, summary) in [
        (r#""create""#, "will be created", "1 to add"),
        (r#""read""#, "will be read during the apply", "0 to add"),
        (r#""update""#, "will be updated in place", "1 to change"),
        (r#""delete""#, "will be destroyed", "1 to destroy"),
        (r#""delete","create""#, "will be destroyed and created again", "1 to add, 0 to change, 1 to destroy"),
        (
            r#""create","delete""#,
            "will be created again, then the old one destroyed",
            "1 to add, 0 to change, 1 to destroy",
        ),
        (r#""forget""#, "will be removed from the state, but not destroyed", "1 to forget"),
        (
            r#""forget","create""#,
            "will be removed from the state without being destroyed, and a new one created",
            "1 to add",
        ),
        (r#""create","forget""#, "will be created again, and the old one removed from the state", "1 to add"),
        (r#""open""#, "will be opened during the apply", "0 to add"),
        (r#""dance""#, "has actions that plangate does not know: dance", "1 with unknown actions"),
    ] {
        let text = change(actions, "", "");
        assert!(text.contains(&format!("aws_x.y {heading}")), "{actions}: {text}");
        assert!(text.lines().last().unwrap().contains(summary), "{actions}: {text}");
    }
    assert_eq!(change(r#""no-op""#, "", ""), "No changes.\n");
}

#[test]
fn every_reason_of_the_engines_is_explained() {
    for (actions, reason, words) in [
        (r#""delete","create""#, "replace_because_tainted", "it is tainted"),
        (r#""delete","create""#, "replace_because_tainted", "docs/guides/state-surgery.md"),
        (r#""delete","create""#, "replace_because_cannot_update", "it cannot be changed in place"),
        (r#""delete","create""#, "replace_by_request", "this run asks for it"),
        (r#""delete","create""#, "replace_by_triggers", "`replace_triggered_by`"),
        (r#""delete""#, "delete_because_no_resource_config", "does not contain it"),
        (r#""delete""#, "delete_because_wrong_repetition", "`count` or `for_each` was added or removed"),
        (r#""delete""#, "delete_because_count_index", "`count` is smaller"),
        (r#""delete""#, "delete_because_each_key", "`for_each` does not contain its key"),
        (r#""delete""#, "delete_because_enabled_false", "`enabled` is false"),
        (r#""delete""#, "delete_because_no_module", "does not contain its module"),
        (r#""delete""#, "delete_because_no_move_target", "the target of its `moved` block"),
        (r#""read""#, "read_because_config_unknown", "its arguments are not known yet"),
        (r#""read""#, "read_because_dependency_pending", "a resource that it depends on changes"),
        (r#""read""#, "read_because_check_nested", "it belongs to a check"),
        (r#""forget""#, "forgot_because_lifecycle_destroy_in_state", "created with `destroy = false`"),
        (r#""forget""#, "forgot_because_lifecycle_destroy_in_config", "has `destroy = false`"),
        (r#""delete""#, "delete_because_of_tomorrow", "delete_because_of_tomorrow"),
    ] {
        let text = change(actions, &format!(r#""action_reason":"{reason}","#), "");
        assert!(text.contains("    because") && text.contains(words), "{reason}: {text}");
    }
}

#[test]
fn what_an_action_set_does_not_mention_is_shown_beside_it() {
    let moved = change(r#""no-op""#, r#""previous_address":"aws_x.old","#, "");
    assert!(moved.contains("aws_x.y has moved from aws_x.old\n"), "{moved}");
    assert!(moved.contains(r#"id = "x-1""#) && moved.ends_with("1 to move.\n"), "{moved}");
    let updated = change(r#""update""#, r#""previous_address":"aws_x.old","#, "");
    assert!(updated.contains("has moved from aws_x.old, and will be updated in place"), "{updated}");

    let imported = change(r#""no-op""#, "", r#""importing":{"id":"bucket-7"},"#);
    assert!(imported.contains("will be imported from \"bucket-7\"\n"), "{imported}");
    assert!(imported.contains("Plan: 1 to import, 0 to add"), "{imported}");
    let by_identity = change(r#""update""#, "", r#""importing":{"identity":{"bucket":"b"}},"#);
    assert!(by_identity.contains(r#"will be imported from {bucket: "b"}, and will be updated"#), "{by_identity}");

    let leftover = change(r#""delete""#, r#""deposed":"0a1b2c3d","#, "");
    assert!(leftover.contains("leftover 0a1b2c3d of an interrupted replacement, not the object in use"), "{leftover}");

    let cause = r#""replace_paths":[["size"]],"#;
    let replaced = change(r#""delete","create""#, r#""action_reason":"replace_because_cannot_update","#, cause);
    assert!(replaced.contains("because this cannot be changed in place: size"), "{replaced}");
    assert!(replaced.contains("size = 1 -> 2 (causes the replacement)"), "{replaced}");
}

#[test]
fn outputs_have_both_values() {
    let output = |change: &str| shown(&format!(r#""output_changes":{{"pool":{{{change}}}}}"#));
    assert!(
        output(r#""actions":["update"],"before":"blue","after":"green""#).contains(r#"~ pool = "blue" -> "green""#)
    );
    assert!(output(r#""actions":["delete"],"before":"blue","after":null"#).contains(r#"- pool = "blue""#));
    assert!(output(r#""actions":["create"],"before":null,"after":"green""#).contains(r#"+ pool = "green""#));
}

#[test]
fn what_concerns_the_whole_plan_comes_first() {
    let row = r#"{"address":"aws_x.y","type":"aws_x","change":{"actions":["create"],"before":null,"after":{}}}"#;
    let deferred = format!(
        r#""complete":false,"deferred_changes":[{{"reason":"provider_config_unknown","resource_change":{row}}}]"#
    );
    for (sections, beginning, part) in [
        (r#""errored":true"#, "This plan failed.", "only what was planned before the error"),
        (
            deferred.as_str(),
            "This plan is incomplete.",
            "aws_x.y, because the configuration of its provider is not known yet",
        ),
        (
            r#""action_invocations":[{"address":"action.aws_lambda_invoke.migrate","config_values":{"function":"f"},"lifecycle_action_trigger":{"triggering_resource_address":"aws_x.y","action_trigger_event":"AfterCreate"}}]"#,
            "This plan also runs an action of a provider:",
            "> action.aws_lambda_invoke.migrate (after create of aws_x.y)\n      function = \"f\"",
        ),
        (r#""plangate_plan":{"options":{"destroy":true}}"#, "This run destroys everything in the workspace.", ""),
        (r#""plangate_plan":{"options":{"replace":["aws_x.y"]}}"#, "This run replaces on request: aws_x.y", ""),
        (
            r#""plangate_plan":{"options":{"refresh_only":true}},"resource_drift":[{"address":"aws_x.y","type":"aws_x","change":{"actions":["update"],"before":{"size":1,"id":"i"},"after":{"size":2,"id":"i"}}}]"#,
            "This run changes only the state",
            "Changed outside of the configuration:\n  aws_x.y\n      ~ size = 1 -> 2\n",
        ),
    ] {
        let text = shown(sections);
        assert!(text.starts_with(beginning) && text.contains(part), "{sections}: {text}");
    }
}

#[test]
fn drift_is_shown_whether_or_not_a_planned_change_answers_it() {
    let row = |address: &str, before: u8, after: u8| {
        format!(
            r#"{{"address":"{address}","type":"aws_x","change":{{"actions":["update"],"before":{{"size":{before}}},"after":{{"size":{after}}}}}}}"#
        )
    };
    let text = shown(&format!(
        r#""resource_changes":[{}],"resource_drift":[{},{}]"#,
        row("aws_x.answered", 9, 1),
        row("aws_x.answered", 1, 9),
        row("aws_x.ignored", 1, 9)
    ));
    assert!(
        text.contains("Changed outside of the configuration:\n  aws_x.answered\n      ~ size = 1 -> 9\n"),
        "{text}"
    );
    assert!(text.contains("aws_x.ignored\n      ~ size = 1 -> 9\n"), "{text}");
}

#[test]
fn variables_are_shown_with_their_source() {
    let text = shown(
        r#""resource_changes":[],"plangate_plan":{"variables":[{"name":"password","source":"secret"},{"name":"size","source":"proposal","value":42}]}"#,
    );
    assert!(text.contains("    password = (sensitive value) (secret)\n    size     = 42 (proposal)\n"), "{text}");
}
