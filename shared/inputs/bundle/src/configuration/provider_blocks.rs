//! The roles and regions in `provider` blocks. A plan document has only their constants, and nothing of `dynamic` blocks.

use std::collections::BTreeMap;
use std::sync::Arc;

use plangate_base::types::Phase;
use plangate_hcl::eval::{self, EvalScope, ValueShape};
use plangate_hcl::{Block, Body, Definition, Expression, ModuleConfig};
use plangate_plan::document::{CREDENTIAL_ARGUMENTS, OWN_CREDENTIALS, ROLE_BLOCKS};
use plangate_records::settings::aws_roles::AwsRole;
use serde_json::{Map, Value, json};

use crate::configuration::provider_names::ProviderNames;

/// Provider blocks of one module, after override files.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct ProviderBlocks {
    /// By name and alias: `aws.replica`.
    blocks: BTreeMap<String, Arguments>,
    config: Arc<ModuleConfig>,
}

/// Shows no expression: it may be a secret.
impl std::fmt::Debug for ProviderBlocks {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_list().entries(self.blocks.keys()).finish()
    }
}

#[derive(Clone, Default, PartialEq, Eq)]
struct Arguments {
    values: BTreeMap<&'static str, Expression>,
    roles: BTreeMap<&'static str, Vec<Role>>,
}

/// A block that names a role.
#[derive(Clone, PartialEq, Eq)]
struct Role {
    /// Present if the block is `dynamic`.
    for_each: Option<Expression>,
    arn: Expression,
}

impl ProviderBlocks {
    /// The blocks of the providers with these local names. `None` if there are none.
    pub(crate) fn find(config: &Arc<ModuleConfig>, is_wanted: impl Fn(&str) -> bool) -> Option<Self> {
        let mut blocks = BTreeMap::new();
        for provider in config.definitions_of("provider") {
            let arguments = Arguments::from_definition(provider);
            // An empty block in a module stands for the provider that the module is given.
            if arguments != Arguments::default() && provider.label().split('.').next().is_some_and(&is_wanted) {
                blocks.insert(provider.label().to_owned(), arguments);
            }
        }
        if blocks.is_empty() { None } else { Some(Self { blocks, config: Arc::clone(config) }) }
    }

    /// The blocks with an `assume_role` that a workspace can map.
    pub(crate) fn assuming(&self) -> impl Iterator<Item = &str> {
        let assumes = |arguments: &Arguments| arguments.can_be_mapped() && arguments.roles.contains_key("assume_role");
        self.blocks.iter().filter(move |(_, arguments)| assumes(arguments)).map(|(key, _)| key.as_str())
    }

    /// Each block in the form of the engine's `expressions`, with the roles that an apply gets by `mapped`. Of credentials it has only
    /// that they are set.
    pub(crate) fn evaluated<'s>(
        &'s self,
        names: &'s Value,
        mapped: &'s [AwsRole],
    ) -> impl Iterator<Item = (&'s str, Value)> {
        let constant = |value: Option<Value>| value.map_or(json!({}), |value| json!({ "constant_value": value }));
        let names = ProviderNames::new(names, &self.config);
        self.blocks.iter().map(move |(key, arguments)| {
            let scope = EvalScope::new(&names);
            let mut written = Map::new();
            for (name, expression) in &arguments.values {
                let value = scope
                    .evaluate(expression)
                    .to_json()
                    .filter(|value| *name == "region" || value.is_null() || value == "");
                written.insert((*name).to_owned(), constant(value));
            }
            for (name, roles) in &arguments.roles {
                let roles = roles.iter().map(|role| json!({ "role_arn": constant(role.arn(name, &scope)) }));
                written.insert((*name).to_owned(), roles.collect());
            }
            if let Some(entry) = arguments.entry(mapped, &scope) {
                written.remove("profile");
                written.insert(
                    "assume_role".to_owned(),
                    json!([{ "role_arn": constant(Some(json!(entry.assumed(Phase::Apply)))) }]),
                );
            }
            (key.as_str(), Value::Object(written))
        })
    }
}

impl Arguments {
    fn from_definition(provider: &Definition) -> Self {
        let mut arguments = Self::default();
        for name in CREDENTIAL_ARGUMENTS.into_iter().chain(["region"]) {
            arguments.values.extend(provider.argument(name).map(|value| (name, value.clone())));
        }
        for name in ROLE_BLOCKS {
            // An override file replaces all blocks of a type.
            let last = provider.blocks().map(|block| roles(&block.body, name)).rfind(|roles| !roles.is_empty());
            arguments.roles.extend(last.map(|roles| (name, roles)));
        }
        arguments
    }

    fn can_be_mapped(&self) -> bool {
        !OWN_CREDENTIALS.iter().any(|name| self.values.contains_key(name) || self.roles.contains_key(name))
    }

    /// The entry that is certain to decide the provider's role: that of its last role, or without one that of its profile.
    fn entry<'m>(&self, mapped: &'m [AwsRole], scope: &EvalScope<&ProviderNames<'_>>) -> Option<&'m AwsRole> {
        let blocks = self.roles.get("assume_role").into_iter().flatten();
        let roles: Vec<_> = blocks.map(|role| (role.for_each.is_some(), role.arn("assume_role", scope))).collect();
        let last = roles.into_iter().rfind(|(is_dynamic, arn)| !(*is_dynamic && *arn == Some(Value::Null)));
        let (profile, role) = match last {
            Some((_, arn)) => (None, Some(arn?.as_str()?.to_owned())),
            None => (Some(scope.evaluate(self.values.get("profile")?).to_exact_string()?), None),
        };
        mapped.iter().find(|entry| self.can_be_mapped() && entry.profile == profile && entry.role == role)
    }
}

impl Role {
    /// The ARN in the block `name`. Null if a `dynamic` block has no instance.
    fn arn(&self, name: &str, scope: &EvalScope<&ProviderNames<'_>>) -> Option<Value> {
        let Some(for_each) = &self.for_each else { return scope.evaluate(&self.arn).to_json() };
        let item = match scope.evaluate(for_each).single_shape()? {
            ValueShape::Tuple(items) if items.is_empty() => return Some(Value::Null),
            ValueShape::Set { item, .. } if item.is_failure() => return Some(Value::Null),
            ValueShape::Tuple(items) if items.len() == 1 => items.first()?.clone(),
            ValueShape::Set { item, is_single: true } => item.clone(),
            _ => return None,
        };
        let iterator = [("key".to_owned(), eval::AbstractValue::unknown()), ("value".to_owned(), item)];
        scope.with_bindings([(name.to_owned(), eval::AbstractValue::object(iterator))]).evaluate(&self.arn).to_json()
    }
}

/// An expression that no scope can evaluate.
fn unknown() -> Expression {
    Expression::Variable("unknown".to_owned())
}

fn attribute(body: &Body, name: &str) -> Option<Expression> {
    body.attribute(name).map(|attribute| attribute.value.clone())
}

fn roles(body: &Body, name: &str) -> Vec<Role> {
    let arn = |block: &Block| attribute(&block.body, "role_arn").unwrap_or(Expression::Null);
    let mut roles = Vec::new();
    for block in &body.blocks {
        if block.kind == name {
            roles.push(Role { for_each: None, arn: arn(block) });
        } else if block.kind == "dynamic" && block.labels.iter().any(|label| label.as_str() == name) {
            // An `iterator` can take the name of anything else.
            let has_iterator = block.body.value("iterator").is_some();
            let content = if has_iterator { None } else { block.body.blocks_of("content").next() };
            roles.push(Role { for_each: attribute(&block.body, "for_each"), arn: content.map_or_else(unknown, arn) });
        }
    }
    // `awscc` takes an object.
    if let Some(object) = attribute(body, name) {
        // A computed key can repeat `role_arn`, and the last one counts.
        let is_plain =
            matches!(&object, Expression::Object(fields) if fields.iter().all(|(key, _)| key.as_str().is_some()));
        let arn = if is_plain { object.field("role_arn") } else { None };
        roles.push(Role { for_each: None, arn: arn.cloned().unwrap_or_else(unknown) });
    }
    roles
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::configuration::config::tests::module;

    fn evaluated(blocks: &ProviderBlocks) -> Value {
        let variables = json!({"stage": "prod", "none": null, "count": "01", "account": "012",
                               "roles": {"prod": "p", "test": null}, "one": ["a"], "two": ["b", "a"], "empty": []});
        let names = json!({"var": variables, "terraform": {"applying": true}});
        let mapped = json!([{"profile": "prod", "plan_role": "reader", "apply_role": "deploy"}, {"profile": "own"},
                            {"role": "admin", "plan_role": "viewer", "apply_role": "changer"}]);
        let mapped: Vec<AwsRole> = serde_json::from_value(mapped).unwrap();
        blocks.evaluated(&names, &mapped).collect()
    }

    fn read(files: &[(&str, &str)]) -> ProviderBlocks {
        ProviderBlocks::find(&module(files), |name| name == "aws").unwrap()
    }

    fn role(block: &str) -> Option<Value> {
        let locals = "locals {\n ids = { prod = 444455556666 }\n circle = [local.circle, local.circle]\n}";
        let variables = r#"
            variable "count" { type = number }
            variable "account" { type = string }
            variable "roles" { type = object({ prod = string, test = optional(string, "t") }) }
            variable "one" { type = set(string) }
            variable "two" { type = set(string) }
            variable "empty" { type = set(string) }"#;
        let blocks = read(&[("main.tf", &format!("{locals}{variables}\nprovider \"aws\" {{\n{block}\n}}"))]);
        evaluated(&blocks)["aws"]["assume_role"][0]["role_arn"].as_object().unwrap().get("constant_value").cloned()
    }

    #[test]
    fn simple_expressions_have_a_value_and_all_others_are_unknown() {
        for (expression, expected) in [
            (r#""iam::${local.ids[var.stage]}:role/${var.stage}""#, Some("iam::444455556666:role/prod")),
            (r#"terraform.applying ? "deploy" : "reader""#, Some("deploy")),
            (r#"var.stage != "prod" ? "t" : var.roles.prod"#, Some("p")),
            (r#"var.count == "1" ? "a" : "b""#, Some("b")),
            (r#"format("%s/%s", var.account, var.count)"#, Some("012/1")),
            (r#"replace(var.stage, "prod", "test")"#, Some("test")),
            (r#"[for role in var.two : role][0]"#, None),
            (r#"sensitive("hidden")"#, None),
            (r#"try(var.secret, "other")"#, None),
            (r#"lookup(var.secret, "a", "other")"#, None),
            (r#""role/${var.secret}""#, None),
            ("var.roles.test", Some("t")),
            ("data.aws_iam_role.deploy.arn", None),
            ("local.circle", None),
        ] {
            let expected = expected.map(Value::from);
            assert_eq!(role(&format!("assume_role {{\n role_arn = {expression}\n}}")), expected, "{expression}");
            assert_eq!(role(&format!("assume_role = {{ role_arn = {expression} }}")), expected, "{expression}");
        }
    }

    #[test]
    fn a_dynamic_block_counts_unless_it_has_no_instance() {
        for (for_each, expected) in [
            ("[var.stage]", Some(json!("prod"))),
            ("var.none == null ? [] : [var.none]", Some(Value::Null)),
            ("var.one", Some(json!("a"))),
            ("var.empty", Some(Value::Null)),
            ("var.two", None),
            ("compact([var.stage])", None),
            ("[var.stage]\n iterator = var", None),
        ] {
            let content = "content {\n role_arn = assume_role.value\n}";
            assert_eq!(role(&format!("dynamic \"assume_role\" {{\n for_each = {for_each}\n{content}\n}}")), expected);
        }
    }

    #[test]
    fn a_mapped_profile_or_role_is_shown_as_the_role_of_the_apply() {
        let assume = |role: &str| format!("assume_role {{\n role_arn = {role}\n}}\n");
        for (block, expected) in [
            ("profile = var.stage".to_owned(), Some(json!("deploy"))),
            ("profile = \"own\"".to_owned(), Some(Value::Null)),
            (assume("\"hub\"") + &assume("\"admin\""), Some(json!("changer"))),
            (assume("\"other\"") + "profile = \"prod\"", Some(json!("other"))),
            (assume("\"admin\"") + "access_key = \"a\"", Some(json!("admin"))),
            (assume("data.a.b.arn") + "profile = \"prod\"", None),
        ] {
            assert_eq!(role(&block), expected, "{block}");
        }
    }

    #[test]
    fn an_override_in_json_wins_and_credentials_are_not_copied() {
        let main = "provider \"aws\" {\n alias = \"b\"\n region = \"r\"\n access_key = \"hunter2\"\n assume_role {}\n}";
        let later = r#"{"provider": {"aws": {"alias": "b", "assume_role": {"role_arn": "role/${var.stage}"}}}}"#;
        let blocks = read(&[("main.tf", main), ("override.tf.json", later)]);
        let roles = json!([{"role_arn": {"constant_value": "role/prod"}}]);
        let expected = json!({"aws.b": {"region": {"constant_value": "r"}, "access_key": {}, "assume_role": roles}});
        assert_eq!(evaluated(&blocks), expected);
    }
}
