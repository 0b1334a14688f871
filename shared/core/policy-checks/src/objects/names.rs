//! The name by which AWS knows the object of a resource.

use plangate_base::arn;
use plangate_base::digest::Digest;
use plangate_catalog::name::{Collision, NameRule, Scope};
use plangate_catalog::terms::Clauses;
use plangate_plan::address::is_managed;
use plangate_plan::clauses::Subject as _;
use plangate_plan::document::{PlanDocument, Reference, Row};
use plangate_plan::value::Value;
use plangate_redacted_plan::{Excerpt, Excerpts, Shown};

use crate::objects::places::{Place, Places};
use crate::subject::Subjects;
use crate::workspace::{Side, Workspace};

/// The types with a `policy` of their own that is empty by default. Each has the type that sets the same policy, and the attribute by which
/// that one names it.
const OWN_POLICY: [(&str, &str, &str); 3] = [
    ("aws_s3_bucket", "aws_s3_bucket_policy", "bucket"),
    ("aws_secretsmanager_secret", "aws_secretsmanager_secret_policy", "arn"),
    ("aws_sqs_queue", "aws_sqs_queue_policy", "url"),
];

/// The first type of a kind of object, and the rule for its names.
fn named(kind: &str) -> Option<(&'static str, &'static NameRule)> {
    let entry = plangate_catalog::find(kind)?;
    let first = entry.same_object_as.as_deref().map_or(Some(entry), plangate_catalog::find)?;
    Some((first.kind, first.name.as_ref()?))
}

pub(super) fn name_rule(kind: &str) -> Option<&'static NameRule> {
    named(kind).map(|(_, rule)| rule)
}

/// The argument that the `id` of a type repeats. Other resources often name it by that `id`, which is unknown in a new one.
fn id_attribute(kind: &str) -> Option<&'static str> {
    plangate_catalog::find(kind)?.id_repeats.as_deref().filter(|attribute| *attribute != "arn")
}

/// What the types of one kind of object have in common. `None` for another provider.
///
/// Published digests contain it. So a type without a name keeps its own spelling here, even if it is an alias.
pub(super) fn family(kind: &str) -> Option<&str> {
    kind.starts_with("aws_").then(|| named(kind).map_or(kind, |(family, _)| family))
}

/// The type that sets the `policy` of this one too.
pub(super) fn policy_type(kind: &str) -> Option<&'static str> {
    OWN_POLICY.iter().find(|(owner, ..)| *owner == kind).map(|(_, policy, _)| *policy)
}

/// Whether a name cannot do without this attribute. If the configuration leaves it unset, the provider generates a unique value.
pub(super) fn is_required(kind: &str, attribute: &str) -> bool {
    name_rule(kind).is_some_and(|rule| is_part(rule, attribute) && !rule.defaults.contains_key(attribute))
}

/// Whether the name of an object of this type, or the effect of its second creation, needs an attribute.
pub(super) fn is_wanted(kind: &str, attribute: &str) -> bool {
    wants(name_rule(kind), attribute)
}

fn wants(rule: Option<&NameRule>, attribute: &str) -> bool {
    let Some(rule) = rule else { return attribute == "id" };
    let decides = rule.overwrites_if.iter().flat_map(Clauses::attributes).any(|name| name == attribute);
    decides || matches!(attribute, "arn" | "region") || is_part(rule, attribute)
}

fn is_part(rule: &NameRule, attribute: &str) -> bool {
    rule.attributes.iter().any(|part| part == attribute)
}

/// Returns the old ARN of a resource that is replaced under the same name, in the same account and region.
pub(crate) fn arn_of_namesake<'e>(resource: &'e Excerpt<'_>, account: Option<&str>) -> Option<&'e str> {
    if !resource.actions.replaces() || resource.actions.forgets() {
        return None;
    }
    let kind = name_rule(&resource.kind)?;
    let stays = |name| match [Side::Before, Side::After].map(|side| shown(resource, name, side)) {
        [Some(Shown::Known(old)), Some(Shown::Known(new))] => old == new || old.is_empty() && new.is_empty(),
        [old, new] => old.is_none() && new.is_none(),
    };

    let arn = known(resource, "arn", Side::Before)?;
    let owner = arn::account(arn)?;
    let is_in_account = owner.is_empty() || account.is_none_or(|account| account == owner);
    (is_in_account && kind.attributes.iter().map(String::as_str).chain(["region"]).all(stays)).then_some(arn)
}

/// What the creation of a resource with these values does to an existing object.
pub(crate) fn collision(kind: &str, after: &Value<'_>) -> Collision {
    let Some(rule) = name_rule(kind) else { return Collision::Either };
    match rule.overwrites_if.as_ref().map_or(Some(false), |conditions| after.holds(conditions)) {
        Some(true) => Collision::Overwrites,
        Some(false) => rule.second_creation,
        None => Collision::Either,
    }
}

/// The kind, the account, the region and the name of an object.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) struct Name {
    /// The parts, each followed by a zero byte.
    text: String,
    /// Whether a part has its meaning in one plan only.
    is_of_plan: bool,
}

impl Name {
    /// What workspaces compare. `None` if the name means nothing outside its plan.
    pub(super) fn digest(&self) -> Option<Digest> {
        if self.is_of_plan { None } else { Some(Digest::of(self.text.as_bytes())) }
    }

    fn push(&mut self, part: &str) {
        self.text.push_str(part);
        self.text.push('\0');
    }

    /// The id, the ARN and the URL of a new resource all name its object.
    fn push_reference(&mut self, reference: &Reference) {
        let attribute = if matches!(reference.attribute.as_str(), "arn" | "url") { "id" } else { &reference.attribute };
        self.push_local(&format!("{}.{attribute}", reference.address));
    }

    fn push_local(&mut self, part: &str) {
        self.is_of_plan = true;
        self.push(part);
    }
}

/// What a plan shows of one part of a name.
#[derive(PartialEq, Eq)]
pub(super) enum Segment {
    Known(String),
    /// A place that can be compared within one plan only.
    OfPlan(String),
    /// This attribute is unknown until apply.
    Unknown(&'static str),
    Redacted,
    Missing,
}

/// Finds the names of the objects of one plan.
pub(super) struct Namer<'m, 'd> {
    excerpts: &'m Excerpts<'m, 'd>,
    places: Places<'m>,
    rows: &'m Subjects<'m, Row<'d>>,
}

impl<'m, 'd> Namer<'m, 'd> {
    /// `account` is that of the workspace's own roles.
    pub(super) fn new(
        document: &'m PlanDocument<'d>,
        rows: &'m Subjects<'m, Row<'d>>,
        excerpts: &'m Excerpts<'m, 'd>,
        account: Option<&'m str>,
    ) -> Self {
        Self { excerpts, places: Places::of(document, excerpts.secrets(), account), rows }
    }

    pub(super) fn from_workspace(workspace: &'m Workspace<'_, 'd>, account: Option<&'m str>) -> Self {
        Self::new(workspace.document, &workspace.rows, &workspace.excerpts, account)
    }

    /// The attributes of a row that matter for its name.
    pub(super) fn excerpt(&self, row: &Row<'d>) -> Excerpt<'d> {
        let kind = name_rule(&row.kind);
        self.excerpts.row(row, |attribute| wants(kind, attribute))
    }

    /// The object that a row gives up, and the one that it has after the apply.
    pub(super) fn of_row(&self, row: &Row<'d>) -> [Option<Name>; 2] {
        if family(&row.kind).is_none() || row.actions.only_reads() || !is_managed(&row.address) {
            return [None, None];
        }
        let excerpt = self.excerpt(row);
        let ends = row.actions.destroys() || row.actions.forgets();
        let before = if ends { self.name(&excerpt, Side::Before) } else { None };
        let after = if !ends || row.actions.creates() { self.after(&excerpt) } else { None };
        [before, after]
    }

    /// The policy of a bucket, a queue or a secret, if it has a visible one: in its block, by hand or from another workspace.
    pub(super) fn own_policy(&self, row: &Row<'d>) -> Option<Name> {
        let (_, kind, attribute) = OWN_POLICY.iter().find(|(owner, ..)| *owner == row.kind)?;
        let owner = self.excerpts.row(row, |name| name == "policy" || name == *attribute);
        known(&owner, "policy", Side::After).filter(|policy| policy.contains("Statement"))?;
        let mut name = Name { text: String::new(), is_of_plan: false };
        name.push(kind);
        match shown(&owner, attribute, Side::After)? {
            Shown::Known(value) => name.push(value.text()?),
            Shown::Unknown => {
                name.push_reference(&Reference { address: row.address.to_string(), attribute: "id".to_owned() })
            }
            Shown::Sensitive => return None,
        }
        Some(name)
    }

    /// The object of a resource after the apply. `None` if its name is hidden or unknown.
    pub(super) fn after(&self, excerpt: &Excerpt<'_>) -> Option<Name> {
        self.name(excerpt, Side::After)
    }

    fn name(&self, excerpt: &Excerpt<'_>, side: Side) -> Option<Name> {
        let mut name = Name { text: String::with_capacity(128), is_of_plan: false };
        name.push(family(&excerpt.kind)?);
        if name_rule(&excerpt.kind).is_none() {
            name.push(known(excerpt, "id", side).filter(|id| is_generated(id))?);
            return Some(name);
        }

        for segment in self.segments(excerpt, side) {
            match segment {
                Segment::Known(text) => name.push(&text),
                Segment::OfPlan(text) => name.push_local(&text),
                Segment::Unknown(attribute) => {
                    name.push_reference(self.excerpts.reference(&excerpt.address, attribute)?)
                }
                Segment::Redacted | Segment::Missing => return None,
            }
        }
        Some(name)
    }

    /// The account, the region and the attributes of a name. Empty if the type has no name.
    pub(super) fn segments(&self, excerpt: &Excerpt<'_>, side: Side) -> Vec<Segment> {
        let Some(kind) = name_rule(&excerpt.kind) else { return Vec::new() };
        if shown(excerpt, "", side).is_some() {
            return vec![Segment::Redacted];
        }

        let of_text = |text: Option<&str>| text.map_or(Segment::Missing, |text| Segment::Known(text.to_owned()));
        let of_place = |place: Option<Place<'_>>| match place {
            Some(Place::Known(text)) => Segment::Known(text.to_owned()),
            Some(Place::OfPlan(text)) => Segment::OfPlan(text),
            None => Segment::Missing,
        };
        let arn = known(excerpt, "arn", side);
        let account = (kind.scope != Scope::Global).then(|| of_place(self.places.account(&excerpt.address, arn)));
        // Since version 6 of the provider, each resource has a region of its own.
        let region = (kind.scope == Scope::Region).then(|| match shown(excerpt, "region", side) {
            None | Some(Shown::Known(Value::Null)) => of_place(self.places.region(&excerpt.address, arn)),
            Some(Shown::Known(value)) => of_text(value.text()),
            Some(Shown::Unknown) => Segment::Unknown("region"),
            Some(Shown::Sensitive) => Segment::Redacted,
        });

        let default = |part: &str| of_text(kind.defaults.get(part).map(String::as_str));
        let parts = kind.attributes.iter().map(|part| match shown(excerpt, part, side) {
            None => default(part),
            Some(Shown::Known(value)) if value.is_empty() => default(part),
            Some(Shown::Known(value)) => {
                value.word().map_or(Segment::Missing, |text| Segment::Known(normalized(kind, part, text)))
            }
            Some(Shown::Unknown) => {
                let id = self.excerpts.reference(&excerpt.address, part).and_then(|one| self.future_id(one));
                id.map_or(Segment::Unknown(part), |id| Segment::Known(normalized(kind, part, &id)))
            }
            Some(Shown::Sensitive) => Segment::Redacted,
        });
        account.into_iter().chain(region).chain(parts).collect()
    }

    /// The id of a new resource, if it will be its visible name.
    fn future_id(&self, reference: &Reference) -> Option<String> {
        let row = self.rows.in_use(&reference.address)?;
        if reference.attribute != "id" || !row.actions.creates() {
            return None;
        }
        let attribute = id_attribute(&row.kind)?;
        let owner = self.excerpts.row(row, |name| name == attribute);
        known(&owner, attribute, Side::After).map(str::to_owned)
    }
}

fn normalized(rule: &NameRule, part: &str, value: &str) -> String {
    let ignores_case = rule.ignore_case.iter().any(|listed| listed == part);
    if ignores_case { value.trim_end_matches('.').to_ascii_lowercase() } else { value.to_owned() }
}

fn shown<'e, 'd>(excerpt: &'e Excerpt<'d>, attribute: &str, side: Side) -> Option<&'e Shown<Value<'d>>> {
    let attribute = excerpt.attributes.iter().find(|one| one.path == attribute)?;
    if side == Side::Before { attribute.before.as_ref() } else { attribute.after.as_ref() }
}

fn known<'e>(excerpt: &'e Excerpt<'_>, attribute: &str, side: Side) -> Option<&'e str> {
    if let Shown::Known(value) = shown(excerpt, attribute, side)? { value.text() } else { None }
}

/// Whether AWS has made an id, so that it needs no account or region: an ARN, `vpc-0123abcd`, or a UUID.
fn is_generated(id: &str) -> bool {
    let is_serial = |part: &str| matches!(part.len(), 8 | 12 | 17) && part.bytes().all(|byte| byte.is_ascii_hexdigit());
    let is_plain = id.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-');
    id.starts_with("arn:") || is_plain && id.rsplit_once('-').is_some_and(|(_, last)| is_serial(last))
}
