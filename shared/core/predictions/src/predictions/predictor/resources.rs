//! The attributes of resources and data sources, as the apply will read them.

use plangate_catalog::terms::Clauses;
use plangate_hcl::exact::{ExactValue, Form, hole_number};
use plangate_plan::actions::Actions;
use plangate_plan::address::{AddressParts, block_of_address};
use plangate_plan::clauses::Subject as _;
use plangate_plan::document::Row;
use plangate_plan::references::{NAMING_ATTRIBUTES, is_renamed};
use plangate_plan::value::Value;
use serde_json::Value as Json;

use super::Predictor;
use super::holes::Hole;
use super::site::{Site, argument_names};
use crate::modules::{may_ignore_changes, sole_argument};
use crate::policy_document;

const META_ARGUMENTS: [&str; 5] = ["count", "depends_on", "for_each", "lifecycle", "provider"];

impl Predictor<'_> {
    pub(super) fn attribute(&self, address: &str, name: &str) -> ExactValue {
        self.memoized(format!("{address} {name}"), || match self.objects.get(address)?.change() {
            None => self.planned_value(address, name),
            Some(row) if row.actions == Actions::Read => self.deferred_result(row, name),
            Some(row)
                if (row.kind.as_ref(), name) == ("aws_iam_policy", "policy") && row.actions == Actions::Create =>
            {
                let to_document =
                    |text: &ExactValue| Some(ExactValue::with_holes(text.scalar()?.text.to_string(), true));
                keeping_secrets(&self.name_or_result(row, name)?, to_document)
            }
            // An engine lets a provider return another value than it has planned, such as `""` for null. A name stays.
            Some(row) => is_naming(&row.kind, name).then(|| self.name_or_result(row, name))?,
        })
    }

    /// A value that the plan has.
    pub(super) fn planned_value(&self, address: &str, name: &str) -> Option<ExactValue> {
        let object = self.objects.get(address)?;
        let (values, marks) = object.values(|key| key == name);
        let is_scalar = values.field(name)?.children().next().is_none();
        self.record_read(object.kind(), if is_scalar { name } else { "" });

        let attributes = self.sources.convert(&values, marks, Form::Either)?;
        let attributes = self.sources.declared.mark(&block_of_address(address), attributes);
        attributes.as_map()?.get(name).cloned().filter(|value| self.budget.spend(value.size()).is_some())
    }

    /// Whether the configuration is certain to leave an argument out, or to make it null.
    pub(super) fn is_unset(&self, address: &str, name: &str) -> bool {
        matches!(self.configured(address, name), Some(ExactValue::Null { .. }))
    }

    fn configured(&self, address: &str, name: &str) -> Option<ExactValue> {
        let site = Site::of_instance(self, address)?;
        let argument = sole_argument(site.own_definition()?, name)?;
        Some(argument.map_or(ExactValue::NULL, |expression| site.evaluate(expression)))
    }

    /// A string attribute of a resource that changes: as planned, as configured, or as the catalog composes it.
    fn name_or_result(&self, row: &Row<'_>, name: &str) -> Option<ExactValue> {
        if row.unknown().field(name).is_clear() {
            // After a new name, the ARN and the id of the plan can be the old ones.
            let is_stale = row.actions == Actions::Update && is_renamed(row);
            return self.planned_value(&row.address, name).filter(|value| is_text(value) && !is_stale);
        }

        self.record_read(&row.kind, name);
        Some(self.unknown_name(row, name)?.secret_if(row.excerpt(|_| false).after_sensitive.marks_field(name)))
    }

    fn unknown_name(&self, row: &Row<'_>, name: &str) -> Option<ExactValue> {
        let configured = self.configured(&row.address, name)?;
        if !matches!(configured, ExactValue::Null { .. }) {
            let is_ignored = may_ignore_changes(Site::of_instance(self, &row.address)?.own_definition()?, name);
            return Some(configured).filter(|value| is_text(value) && (row.actions == Actions::Create || !is_ignored));
        }

        let entry = plangate_catalog::find(&row.kind)?;
        match (entry.results.get(name), &entry.id_repeats) {
            (Some(template), _) if holds(&entry.results_if, row) => self.compose(row, name, template),
            (None, Some(other)) if name == "id" => Some(self.part(row, other)),
            _ => None,
        }
    }

    /// Like [`Self::attribute`], for an attribute that the catalog vouches for.
    fn part(&self, row: &Row<'_>, name: &str) -> ExactValue {
        self.memoized(format!("{} part {name}", row.address), || self.name_or_result(row, name))
    }

    /// Fills in a template of [`plangate_catalog::ResourceType::results`].
    fn compose(&self, row: &Row<'_>, name: &str, template: &str) -> Option<ExactValue> {
        let address = row.address.as_ref();
        let (mut text, mut rest, mut is_secret) = (String::new(), template, false);
        while let Some((before, after)) = rest.split_once('{') {
            let (token, after) = after.split_once('}')?;
            let (start, token) = token.split_at(token.rfind('/').map_or(0, |slash| slash + 1));
            let value = match token {
                "account" => self.account(address)?,
                "region" => self.region(address)?,
                "partition" => ExactValue::from_text(self.partition(address)?.0),
                "dns_suffix" => ExactValue::from_text(self.partition(address)?.1),
                "generated" => {
                    let parts = AddressParts::of(address)?;
                    let part = if template.starts_with("{generated}") || name == "id" { name } else { "suffix" };
                    let owner = format!("{address} {name}");
                    self.holes.value(Hole::Generated { name: format!("{}.{}.{part}", parts.kind, parts.name), owner })
                }
                _ => match token.strip_suffix('?') {
                    Some(optional) if self.is_unset(address, optional) => ExactValue::from_text(""),
                    optional => self.part(row, optional.unwrap_or(token)),
                },
            };
            is_secret |= value.has_secret();
            let value = &value.scalar().filter(|scalar| !scalar.is_loose)?.text;
            text.extend([before, value.strip_prefix(start).unwrap_or(value)]);
            rest = after;
        }
        Some(ExactValue::with_holes(text + rest, false).secret_if(is_secret))
    }

    /// The result of a data source that the apply reads. Its planned arguments are no promise, so they are evaluated again.
    fn deferred_result(&self, row: &Row<'_>, name: &str) -> Option<ExactValue> {
        let address = row.address.as_ref();
        self.record_read(&row.kind, "");
        let site = Site::of_instance(self, address)?;
        let bodies: Vec<_> = site.own_definition()?.blocks().map(|block| &block.body).collect();
        let [body] = bodies.as_slice() else { return None };
        let names = Vec::from_iter(argument_names(body).filter(|name| !META_ARGUMENTS.contains(name)));

        match (row.kind.as_ref(), name) {
            (policy_document::KIND, "json" | "minified_json") => {
                let argument = |name: &str| {
                    let value = site.argument(body, name)?;
                    // The last of these documents wins.
                    let needs_order = name == "override_policy_documents";
                    let has_order = !needs_order || value.as_list().is_none_or(|list| list.is_ordered);
                    has_order.then(|| (name.to_owned(), value))
                };
                let arguments = ExactValue::map(names.into_iter().map(argument).collect::<Option<Vec<_>>>()?);
                let policy = keeping_secrets(&arguments, |arguments| {
                    let arguments = to_strings(arguments)?.to_string();
                    let arguments = Value::of_document(&arguments)?;
                    let policy =
                        policy_document::render(&arguments).filter(|policy| !may_override(&arguments, policy))?;
                    Some(ExactValue::with_holes(policy, true))
                })?;
                // The engine knows of a secret that no argument has.
                Some(policy.secret_if(row.is_masked() && !arguments.has_secret()))
            }
            _ if !names.iter().all(|name| self.is_unset(address, name)) => None,
            ("aws_caller_identity", "account_id" | "id") => self.account(address),
            ("aws_region", "id" | "name" | "region") => self.region(address),
            ("aws_partition", "id" | "partition") => Some(ExactValue::from_text(self.partition(address)?.0)),
            ("aws_partition", "dns_suffix") => Some(ExactValue::from_text(self.partition(address)?.1)),
            _ => None,
        }
    }
}

/// A statement replaces that of a merged document with the same `Sid`, so a hole there could decide what is granted.
fn may_override(arguments: &Value<'_>, policy: &str) -> bool {
    let has = |name: &str| !arguments.get(name).is_empty();
    let has_hole =
        |statement: &Value<'_>| statement.get("Sid").texts().flat_map(str::chars).any(|one| hole_number(one).is_some());
    let is_merged = has("override_policy_documents") || (has("source_policy_documents") && has("statement"));
    is_merged && Value::of_document(policy).is_none_or(|policy| policy.get("Statement").as_list().iter().any(has_hole))
}

fn is_text(value: &ExactValue) -> bool {
    value.scalar().is_some_and(|scalar| !scalar.text.is_empty())
}

/// Calls a `function` that only moves the texts of `value`, so that its result has the secrets in the same texts.
fn keeping_secrets(value: &ExactValue, function: impl Fn(&ExactValue) -> Option<ExactValue>) -> Option<ExactValue> {
    let result = function(value)?;
    Some(if value.has_secret() { result.with_masks(function(&value.masked()).as_ref()) } else { result })
}

fn is_naming(kind: &str, name: &str) -> bool {
    let entry = plangate_catalog::find(kind);
    NAMING_ATTRIBUTES.contains(&name)
        || entry.is_some_and(|entry| entry.results.contains_key(name))
        || entry.and_then(|entry| entry.name.as_ref()).is_some_and(|rule| rule.attributes.iter().any(|one| one == name))
}

fn holds(clauses: &Clauses, row: &Row<'_>) -> bool {
    let after = row.excerpt(|name| clauses.attributes().any(|own| own == name)).after.unwrap_or(Value::Null);
    clauses.attributes().all(|name| row.unknown().field(name).is_clear()) && after.holds(clauses) == Some(true)
}

/// Every argument of a policy document is made of strings, to which the engine converts numbers and booleans.
fn to_strings(value: &ExactValue) -> Option<Json> {
    match value {
        ExactValue::Null { .. } => Some(Json::Null),
        ExactValue::Scalar(scalar) => Some(Json::from(&*scalar.text)),
        ExactValue::List(list) => list.items.iter().map(to_strings).collect(),
        _ => value.as_map()?.iter().map(|(key, field)| Some((key.clone(), to_strings(field)?))).collect(),
    }
}
