//! Leads `assume_role` blocks to the roles that the workspace maps them to.
//!
//! A saved plan has the configuration of its providers, so both phases get the same blocks. A profile can differ between them, because the
//! provider looks it up when it starts. A role can be any expression, so an override file lets the engine itself compare it with the mapped
//! ones. A provider that fits one gets a profile in place of its blocks, and any other keeps its arguments.
//!
//! A local STS endpoint would need no override file, but would break the tokens of EKS and Vault, which are signed
//! requests to STS.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::digest::Digest;
use plangate_hcl::{Attribute, Body, ConfigFile, Definition, quote};
use plangate_records::protocol::order::WorkOrder;
use plangate_records::settings::aws_roles::AwsRole;

use crate::verifying::overrides::{Module, enclosed};
use crate::verifying::ready::write_new;
use crate::{BundleError, CheckedConfiguration, VerifiedBundle};

/// It is read after the override files of users.
const OVERRIDE_FILE: &str = "~plangate_roles_override.tf";

const BLOCK: &str = "assume_role";

/// Expressions in HCL, by the names of their arguments.
type Arguments = BTreeMap<String, String>;

/// A configuration of a provider, after its override files.
#[derive(Default)]
struct Provider {
    arguments: Arguments,
    blocks: Vec<Assumed>,
}

/// An `assume_role` block. `dynamic` has the `for_each` and the `iterator` of one that is dynamic.
struct Assumed {
    dynamic: Option<Arguments>,
    content: Arguments,
}

impl VerifiedBundle {
    /// Writes an override file into each module with a provider that can assume a role of `order.aws_roles`. The bundle is ready.
    ///
    /// The file of the root also has the digest of `aws_roles` and `environment`. So a signed plan file binds them, even where a projection
    /// has to hide one.
    ///
    /// # Errors
    /// A file cannot be read or written.
    pub fn map_assumed_roles(
        &self,
        configuration: &CheckedConfiguration,
        order: &WorkOrder,
    ) -> Result<(), BundleError> {
        if order.aws_roles.is_empty() && order.environment.is_empty() {
            return Ok(());
        }
        let settings = Digest::of(serde_json::json!([order.aws_roles, order.environment]).to_string().as_bytes());
        let (profiles, mut done) = (profiles(&order.aws_roles), BTreeSet::new());
        for module in Module::all(self, configuration)? {
            let mut text = if module.prefix.is_empty() { format!("# {settings}\n") } else { String::new() };
            let wanted = configuration.assuming_providers(module.prefix.trim_end_matches('.'));
            if !wanted.is_empty()
                && let Some(profiles) = &profiles
            {
                let config = module.read(order.engine.name.into())?;
                for provider in config.definitions_of("provider").filter(|one| wanted.contains(&one.label())) {
                    text += &Provider::from_definition(provider).overridden(provider.label(), profiles);
                }
            }
            if !text.is_empty() && done.insert(module.disk.clone()) {
                write_new(&module.disk.join(OVERRIDE_FILE), text.as_bytes())?;
            }
        }
        Ok(())
    }
}

/// The profile of each mapped role, as an object of HCL. `None` if no role is mapped.
fn profiles(roles: &[AwsRole]) -> Option<String> {
    let field = |(index, one): (usize, &AwsRole)| {
        Some(format!("{} = {}", quote(one.role.as_ref()?), quote(&one.profile_name(index))))
    };
    let fields = Vec::from_iter(roles.iter().enumerate().filter_map(field));
    (!fields.is_empty()).then(|| format!("{{ {} }}", fields.join(", ")))
}

fn arguments(file: &ConfigFile, body: &Body) -> Arguments {
    let text = |one: &Attribute| if one.key == "iterator" { one.value.address() } else { file.native_text(one) };
    body.attributes.iter().map(|one| (one.key.clone(), text(one))).collect()
}

impl Provider {
    /// An override file replaces single arguments, and all blocks of a type.
    fn from_definition(definition: &Definition) -> Self {
        let mut provider = Self::default();
        for (file, written) in definition.parts() {
            provider.arguments.extend(arguments(file, &written.body));
            let blocks = written.body.blocks.iter().filter_map(|block| match (block.kind.as_str(), block.label()) {
                (BLOCK, _) => Some(Assumed { dynamic: None, content: arguments(file, &block.body) }),
                ("dynamic", Some(BLOCK)) => {
                    let content = arguments(file, &block.body.blocks_of("content").next()?.body);
                    Some(Assumed { dynamic: Some(arguments(file, &block.body)), content })
                }
                _ => None,
            });
            let blocks: Vec<_> = blocks.collect();
            if !blocks.is_empty() {
                provider.blocks = blocks;
            }
        }
        provider
    }

    /// The block that overrides the provider `key`. `profiles` is the object with the profile of each mapped role.
    fn overridden(&self, key: &str, profiles: &str) -> String {
        let object = self.arguments.get(BLOCK).map(|object| enclosed(Some(object)));
        let last = match &object {
            Some(object) => format!("{object}.role_arn"),
            None => {
                format!("reverse(concat({}))[0]", Vec::from_iter(self.blocks.iter().map(Assumed::roles)).join(", "))
            }
        };
        // The name of the profile is no secret, even if the role is one.
        let profile = format!("nonsensitive(sensitive(try({profiles}[{last}], \"\")))");
        let choose = |own: &str, replaced: &str| format!("[{own}, {replaced}][{profile} == \"\" ? 0 : 1]");
        let (name, alias) = key.split_once('.').map_or((key, None), |(name, alias)| (name, Some(alias)));
        let mut lines = Vec::from_iter(alias.map(|alias| format!("alias = {}", quote(alias))));
        lines.push(format!("profile = {}", choose(&enclosed(self.arguments.get("profile")), &profile)));
        lines.extend(object.map(|object| format!("{BLOCK} = {}", choose(&object, "null"))));
        for block in &self.blocks {
            let (for_each, iterator) = block.iteration();
            lines.push(format!(
                "dynamic \"{BLOCK}\" {{\nfor_each = {}\niterator = {iterator}\ncontent {{",
                choose(&for_each, "[]")
            ));
            lines.extend(block.content.iter().map(|(name, value)| format!("{name} = {}", enclosed(Some(value)))));
            lines.push("}\n}".to_owned());
        }
        format!("provider {} {{\n{}\n}}\n", quote(name), lines.join("\n"))
    }
}

impl Assumed {
    /// Its `for_each` and its iterator. A plain block has one instance.
    fn iteration(&self) -> (String, &str) {
        match &self.dynamic {
            Some(dynamic) => (enclosed(dynamic.get("for_each")), dynamic.get("iterator").map_or(BLOCK, String::as_str)),
            None => ("[0]".to_owned(), "plangate"),
        }
    }

    /// The roles of its instances.
    fn roles(&self) -> String {
        let (for_each, iterator) = self.iteration();
        let instances =
            format!("[for plangate_key, plangate in {for_each} : {{ key = plangate_key, value = plangate }}]");
        format!("[for {iterator} in {instances} : {}]", enclosed(self.content.get("role_arn")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::configuration::config::tests::module;

    fn overridden(files: &[(&str, &str)]) -> String {
        let config = module(files);
        let override_of = |one| Provider::from_definition(one).overridden(one.label(), "{}");
        config.definitions_of("provider").map(override_of).collect()
    }

    #[test]
    fn the_override_file_is_the_same_for_json_and_for_overridden_roles() {
        let native = r#"
            provider "aws" {
              profile = "own"
              assume_role { role_arn = "hub" }
              dynamic "assume_role" {
                for_each = ["${var.role}"]
                iterator = role
                content { role_arn = "${role.value}" }
              }
            }
            provider "awscc" { assume_role = { ("role_arn") = "hub" } }"#;
        let in_json = r#"{"provider": {
            "aws": {"profile": "own", "assume_role": [{"//": "first", "role_arn": "hub"}], "dynamic": {"assume_role": {
                "for_each": ["${var.role}"], "iterator": "role", "content": {"role_arn": "${role.value}"}}}},
            "awscc": {"assume_role": {"role_arn": "hub"}}}}"#;
        let expected = overridden(&[("main.tf", native)]);
        assert!(expected.contains("iterator = role\n") && plangate_hcl::parse(expected.as_bytes()).is_ok());

        let earlier = native.replace("hub", "old").replace("own", "old");
        assert_eq!(overridden(&[("main.tf.json", in_json)]), expected);
        assert_eq!(overridden(&[("main.tf", &earlier), ("override.tf.json", in_json)]), expected);
    }
}
