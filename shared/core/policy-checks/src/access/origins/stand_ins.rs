//! Names that stand in for unknown values while the ordinary rules describe a change. The sentence then gets the addresses back.

use plangate_findings::{Grade, Severity, Text, text};
use plangate_plan::address::{is_managed, type_of_address};
use plangate_plan::document::{Reference, Referred};
use plangate_plan::value::Value;
use plangate_redacted_plan::Attribute;

use crate::access::iam::UNKNOWN_ACCOUNT;
use crate::description::{Description, codes};
use crate::reference_types::{has_own_arn, proven};

/// Each stand-in contains it.
pub(super) const MARK: &str = "plangate-stand-in-";
/// Types whose `arn` is not always one of the account in which they are created.
const FOREIGN_ARNS: [&str; 4] = ["_accepter", "_association", "_attachment", "_subscription"];

/// The stand-ins of one description.
pub(super) struct StandIns<'s> {
    account: Option<&'s str>,
    /// Each with the words that replace it.
    words: Vec<(Text, Text)>,
    /// Whether one of them can be a security group of another account.
    has_unproven_group: bool,
}

impl<'s> StandIns<'s> {
    /// `None` if a text in `values` could be taken for a stand-in.
    pub(super) fn new<'v>(account: Option<&'s str>, values: impl IntoIterator<Item = &'v Value<'v>>) -> Option<Self> {
        let is_ambiguous = values.into_iter().any(has_mark);
        if is_ambiguous { None } else { Some(Self { account, words: Vec::new(), has_unproven_group: false }) }
    }

    fn add(&mut self, prefix: &str, words: Text) -> Value<'static> {
        let name = format!("{prefix}{MARK}{}", self.words.len());
        self.words.push((Text::name(&name), words));
        Value::String(name.into())
    }

    /// The ids in an attribute that can only have ids of security groups.
    pub(super) fn groups(&mut self, attribute: &Attribute<Value<'_>>) -> Value<'static> {
        let references = proven(attribute).map(|origin| origin.referred.all()).unwrap_or_default();
        let is_id = |one: &Reference| is_attribute_of(one, "aws_security_group", &["id"]);
        let mut ids: Vec<Value<'static>> = if !references.is_empty() && references.iter().all(is_id) {
            references.iter().map(|one| self.add("sg-", Text::name(&one.address))).collect()
        } else {
            self.has_unproven_group = true;
            vec![self.add("sg-", text!("a group {origin}", origin = made_from(attribute)))]
        };
        if is_list(&attribute.path) { Value::Array(ids.into()) } else { ids.pop().unwrap_or(Value::Null) }
    }

    /// The ARNs in an attribute, if they are proven to be those of managed resources of the plan.
    pub(super) fn arns(&mut self, attribute: &Attribute<Value<'_>>) -> Option<Value<'static>> {
        let referred = &proven(attribute)?.referred;
        let mut arns: Vec<_> = referred.all().iter().map(|one| self.arn(one)).collect::<Option<_>>()?;
        if matches!(referred, Referred::List(_)) { Some(Value::Array(arns.into())) } else { arns.pop() }
    }

    /// The value of a reference, if it is the ARN of a managed resource.
    pub(super) fn arn(&mut self, reference: &Reference) -> Option<Value<'static>> {
        if !is_own_arn(reference) {
            return None;
        }
        // If the account is not known, this one counts as another.
        let prefix =
            format!("arn:aws:iam::{}:role/", self.account.filter(|own| !own.is_empty()).unwrap_or(UNKNOWN_ACCOUNT));
        Some(self.add(&prefix, Text::name(&reference.address)))
    }

    /// The description with addresses in place of the stand-ins.
    pub(super) fn restored(&self, mut description: Description) -> Description {
        for (name, words) in &self.words {
            name.parts().iter().for_each(|name| description.substitute(name, words));
        }
        if self.has_unproven_group {
            description.is_vague |= self.words.len() == 1
                && description.details.is_empty()
                && description.severity().is_none_or(|one| one.is_at_most(Severity::Medium));
            description.possible = if description.possible.is_empty() { &[Grade::OtherAccount] } else { Grade::ALL };
        }
        description
    }
}

/// Whether a text in `value` could be taken for a stand-in.
pub(super) fn has_mark(value: &Value<'_>) -> bool {
    value.texts().any(|text| text.contains(MARK))
}

/// Whether `reference` is one of these `attributes` of a managed resource of this type.
pub(super) fn is_attribute_of(reference: &Reference, kind: &str, attributes: &[&str]) -> bool {
    managed_type(reference) == Some(kind) && attributes.contains(&reference.attribute.as_str())
}

/// The `arn` of an identity provider names strangers.
fn is_own_arn(reference: &Reference) -> bool {
    let is_own = |kind: &str| {
        has_own_arn(kind) && !kind.ends_with("_provider") && !FOREIGN_ARNS.iter().any(|end| kind.ends_with(end))
    };
    reference.attribute == "arn" && managed_type(reference).is_some_and(is_own)
}

fn managed_type(reference: &Reference) -> Option<&str> {
    if is_managed(&reference.address) { type_of_address(&reference.address) } else { None }
}

/// The last name in a path: `security_groups` of `ingress[0].security_groups[1]`.
pub(super) fn name_of(path: &str) -> &str {
    path.rsplit('.').next().and_then(|step| step.split('[').next()).unwrap_or_default()
}

/// Whether an attribute with this name has ids of security groups.
pub(super) fn is_group(name: &str) -> bool {
    ["security_group_id", "security_group_ids", "security_groups"].iter().any(|end| name.ends_with(end))
}

/// Whether `path` is that of a whole list. The names of lists are in the plural.
pub(super) fn is_list(path: &str) -> bool {
    path.ends_with('s')
}

/// The end of a sentence about a value without a proof.
pub(super) fn made_from(attribute: &Attribute<Value<'_>>) -> Text {
    match &attribute.origin {
        Some(origin) if !origin.referred.all().is_empty() => {
            text!(
                "that depends on {addresses}",
                addresses = codes(origin.referred.all().iter().map(|one| &one.address))
            )
        }
        _ => "that is unknown until apply".into(),
    }
}
