//! No text passes for an unknown or redacted value, and no such value passes for a text, or for none.

use serde_json::{Value, json};

use crate::project::{Project, SECRET, create, plan};
use crate::summary::{unchanged, update, with};

const IMITATIONS: [&str; 6] =
    ["Holds no sensitive values", "(sensitive value)", "(known after apply)", "⟨aws_vpc.main⟩", "\0", "\0=old"];

fn review(rows: impl IntoIterator<Item = Value>) -> String {
    Project::with_plan(&plan(rows)).json("-").to_string()
}

#[test]
fn a_summary_shows_a_text_whatever_it_says() {
    let before = json!({ "id": "orders", "function_name": "orders", "description": "Order intake" });
    let change = |text| update("aws_lambda_function.orders", &before, &json!({ "description": text }));
    for text in IMITATIONS {
        assert!(review([change(text)]).contains("`Order intake` → `"), "{text:?}");
    }

    let redacted = review([with(change(SECRET), "after_sensitive", json!({ "description": true }))]);
    assert!(!redacted.contains("→ `") && !redacted.contains(SECRET), "{redacted}");
}

#[test]
fn a_constraint_judges_every_text_and_nothing_unseen() {
    let set = |address: &str| {
        create(
            "aws_wafv2_ip_set.office",
            &json!({ "name": "office", "ip_address_version": "IPV4", "addresses": [address] }),
        )
    };
    let is_invalid = |row| review([row]).contains("setting-invalid");
    for text in IMITATIONS {
        assert!(is_invalid(set(text)), "{text:?}");
    }

    assert!(!is_invalid(set("192.0.2.0/24")));
    assert!(!is_invalid(with(set("192.0.2.0"), "after_sensitive", json!({ "addresses": true }))));
}

#[test]
fn an_exclusive_list_may_remove_a_policy_whose_name_is_redacted() {
    let loses_access = |mask: Value| {
        let role = json!({ "id": "web", "name": "web", "inline_policy": [{ "name": "uploads", "policy": "" }] });
        let role = with(unchanged("aws_iam_role.web", &role), "before_sensitive", mask.clone());
        let list = json!({ "role_name": "web", "policy_names": ["logs"] });
        review([with(role, "after_sensitive", mask), create("aws_iam_role_policies_exclusive.web", &list)])
            .contains("access-lost")
    };
    assert!(loses_access(json!({ "inline_policy": [{ "name": true }] })));
    assert!(loses_access(json!({ "inline_policy": true })));
}
