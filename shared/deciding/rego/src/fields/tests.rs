//! Rules that can never match are found, and no other rule is.

use plangate_policy::CustomRules;

use super::MissingFields;
use crate::evaluate::Rules;
use crate::rule_set::RuleSet;

fn missing(module: &str) -> MissingFields {
    let modules = [("a.rego".to_owned(), format!("package main\n{module}"))].into();
    Rules::read(&CustomRules { modules }, RuleSet::Deny).unwrap().missing_fields()
}

#[test]
fn a_field_that_no_input_has_is_found_with_its_line_and_the_right_name() {
    for (module, message) in [
        (
            "deny contains 1 if {\n some r in input.resource_change\n r.change }",
            "a.rego:3: the rule input has no field `resource_change` here; did you mean `resource_changes`?",
        ),
        (
            "deny contains 1 if input.planned_values.root_module",
            "a.rego:2: the rule input has no field `planned_values` here; available: `format_version`, `output_changes`, `resource_changes`",
        ),
        (
            "deny contains 1 if input.resource_changes.address == \"a\"",
            "a.rego:2: the rule input has no field `address` here, because this is a list; use `some x in` to get its elements",
        ),
        ("deny contains 1 if input.resource_changes[_].change.aftr.size > 1", "`aftr` here; did you mean `after`?"),
        (
            "deny contains 1 if { r := input.resource_changes[_]; r[\"adress\"] }",
            "`adress` here; did you mean `address`?",
        ),
        ("deny contains r.adress if some r in input.resource_changes", "`adress`"),
        ("deny contains {\"id\": \"a\", \"address\": r.adress} if some r in input.resource_changes", "`adress`"),
        ("deny contains 1 if { some i; input.resource_changes[i].adress }", "`adress`"),
        ("deny contains 1 if { x.adress == 1; x = input.resource_changes[_] }", "`adress`"),
        ("deny contains 1 if { some o in input.output_changes; o.value == 1 }", "`value`"),
        ("import input as plan\ndeny contains 1 if { plan.resource_change[_] }", "`resource_change`"),
        ("import input.tfplan\ndeny contains 1 if { tfplan.resource_changes[_] }", "`tfplan`"),
        ("rows := input.resource_changes\ndeny contains 1 if { rows[_].adress }", "`adress`"),
        (
            "big(r) if r.chnge.after.size > 1\ndeny contains 1 if { some r in input.resource_changes; big(r) }",
            "`chnge`",
        ),
        (
            "rows contains r if { some r in input.resource_changes; r.mod == 1 }\ndeny contains 1 if { some r in rows }",
            "`mod`",
        ),
        ("deny contains 1 if { some r in [r | some r in input.resource_changes; r.mod == 1] }", "`mod`"),
        ("deny contains 1 if { some r in input.resource_changes; r.mod in {\"a\"} }", "`mod`"),
    ] {
        let found = missing(module);
        assert_eq!(found.decisive.len(), 1, "{module}: {found:?}");
        assert!(found.decisive[0].to_string().contains(message), "{module}: {}", found.decisive[0]);
    }
}

#[test]
fn a_rule_that_can_match_is_never_reported() {
    for (module, others) in [
        (
            "deny contains r.address if { some r in input.resource_changes; r.mode == \"managed\"; r.change.after.any.thing }",
            0,
        ),
        (
            "deny contains r.change.actions[0] if { r := input[\"resource_changes\"][0]; r.provider_name; r.index; r.module_address }",
            0,
        ),
        ("deny contains 1 if { some key; input[key][_].anything }", 0),
        ("deny contains 1 if { some key, value in input; value.anything }", 0),
        ("deny contains 1 if { walk(input, [path, value]); value.anything }", 0),
        ("deny contains 1 if { some name; input.output_changes[name].after }", 0),
        ("deny contains 1 if { input.output_changes.url.after == 1 }", 0),
        ("deny contains 1 if { object.get(input, \"variables\", {}) == {} }", 1),
        ("deny contains object.get(input.resource_changes[_], [`change`, `aftr`], {})", 1),
        ("deny contains object.get(input.resource_changes[_], [`change`, `after`, `tags`], {})", 0),
        ("deny contains 1 if input.planned_values with input as {\"planned_values\": 1}", 0),
        ("import data.lib\ndeny contains 1 if { lib.rows[_].anything }", 0),
        ("deny contains 1 if { some r in input.resource_changes; not r.importing }", 1),
        ("deny contains 1 if count([r | some r in input.resource_changes; r.importing]) == 0", 1),
        ("deny contains 1 if { every r in input.resource_changes { r.importing } }", 1),
        ("deny contains 1 if { x := input.planned_values in [1]; x == false }", 1),
        ("default old := false\nold if input.planned_values\ndeny contains 1 if not old", 1),
        (
            "rows := input.planned_values.rows if { true }\nelse := input.resource_changes\ndeny contains 1 if rows[_].address",
            1,
        ),
        (
            "f(r) if r.tags\nf(r) if r.change.after.tags\ndeny contains 1 if { some r in input.resource_changes; f(r) }",
            1,
        ),
        ("f(x) := f(x[_])\ndeny contains 1 if f(input.resource_changes)", 0),
        ("warn contains 1 if input.planned_values\ndeny contains 1 if input.resource_changes", 0),
    ] {
        let found = missing(module);
        assert_eq!((found.decisive.len(), found.others.len()), (0, others), "{module}: {found:?}");
    }
}

#[test]
fn calls_that_multiply_end_the_analysis_and_not_the_rule() {
    let calls: String =
        (0..16).map(|n| format!("f{n}(x) if {{ {} }}\n", vec![format!("f{}(x)", n + 1); 8].join("; "))).collect();
    let module = format!("{calls}f16(x) if x.mod\ndeny contains 1 if f0(input.resource_changes[_])");
    assert_eq!(missing(&module).decisive, []);
}
