//! When a plan may go without a refresh. OpenTofu refreshes a resource before it forgets it, so one that cannot be read would block its
//! workspace for good. Such a plan has not seen the infrastructure, so it may do nothing but forget.

use std::collections::BTreeSet;

use plangate_base::types::PlanOptions;
use plangate_plan::document::PlanDocument;
use plangate_plan::document::forgetting::BesidesForgetting;
use plangate_records::failure::FailureReason;

use crate::error::{Result, RunnerError};

pub(super) const RECIPE: &str = "docs/guides/forget-resources.md#forget-a-resource-that-cannot-be-refreshed";

/// Whether a plan can be one that only forgets.
pub(super) const fn suits(options: &PlanOptions) -> bool {
    !options.destroy && !options.refresh_only && options.replace.is_empty()
}

/// The blocks among `failed` that no address in `removed` covers. One can be that of a module.
pub(super) fn still_managed<'b>(failed: &'b BTreeSet<String>, removed: &[String]) -> Vec<&'b str> {
    let covers = |from: &String, block: &str| {
        block.strip_prefix(from).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    };
    failed.iter().map(String::as_str).filter(|block| !removed.iter().any(|from| covers(from, block))).collect()
}

/// Checks that a plan without a refresh forgets resources, and at most removes outputs with them.
pub(super) fn check_only_forgets(document: &[u8]) -> Result<()> {
    let document = PlanDocument::parse_untrusted(document)
        .map_err(|_| RunnerError::failed(FailureReason::PlanUnparseable, "the plan JSON cannot be read"))?;
    let problem = match document.besides_forgetting() {
        None => return Ok(()),
        Some(BesidesForgetting::Change(block)) => format!("this one also changes `{block:.150}`"),
        Some(BesidesForgetting::Action) => "this one also has provider actions or deferred changes".to_owned(),
        Some(BesidesForgetting::NothingForgotten) => "this one forgets nothing".to_owned(),
    };
    Err(RunnerError::refused(format!(
        "a refresh failed. A plan can go without one only if it does nothing but forget, and {problem}: keep `destroy = false`, \
         and make other changes afterwards ({RECIPE})"
    )))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn check(rows: &[Value], outputs: &Value) -> bool {
        let document = json!({"format_version": "1.2", "resource_changes": rows, "output_changes": outputs});
        check_only_forgets(document.to_string().as_bytes()).is_ok()
    }

    fn row(name: &str, actions: &[&str]) -> Value {
        json!({"address": format!("a.{name}"), "type": "a", "change": {"actions": actions}})
    }

    #[test]
    fn only_a_plan_that_does_nothing_but_forget_may_skip_the_refresh() {
        let (forget, none) = (row("gone", &["forget"]), json!({}));
        assert!(check(&[forget.clone(), row("kept", &["no-op"]), row("token", &["open"])], &none));
        assert!(!check(&[row("kept", &["no-op"])], &none));
        for actions in [&["create"][..], &["update"], &["delete"], &["read"], &["create", "forget"], &["later"]] {
            assert!(!check(&[forget.clone(), row("other", actions)], &none), "{actions:?}");
        }
        let mut moved = row("kept", &["no-op"]);
        moved["previous_address"] = json!("a.old");
        assert!(!check(&[forget.clone(), moved], &none));

        for (action, is_allowed) in [("no-op", true), ("delete", true), ("update", false), ("create", false)] {
            assert_eq!(
                check(std::slice::from_ref(&forget), &json!({"o": {"actions": [action]}})),
                is_allowed,
                "{action}"
            );
        }
    }

    #[test]
    fn a_removed_block_covers_its_resource_or_all_of_its_module() {
        let failed = BTreeSet::from(["a.b", "a.bc", "module.m.a.b", "module.mm.a.b"].map(str::to_owned));
        assert_eq!(still_managed(&failed, &["a.b".to_owned(), "module.m".to_owned()]), ["a.bc", "module.mm.a.b"]);
    }
}
