//! The attributes from which the taint analysis starts: those in which a plan or a state has a secret.

use std::collections::BTreeMap;

use plangate_plan::address::{block_of_address, type_of_address};
use plangate_plan::mask::Mask;
use plangate_plan::path::PathStep;
use plangate_plan::provider_target::account_of;
use plangate_plan::value::Value;

use crate::search::{SecretSearch, SensitiveText};
use crate::set::exceptions::is_too_short;
use crate::sources::CollectedSecrets;
use crate::taint::paths::{Taint, TaintKind, TaintStep};

/// Tainted attributes, by the addresses of their blocks.
#[derive(Clone, Default)]
pub(crate) struct TaintSources {
    /// Copies that a provider returns without a mark, such as `rendered` of a template.
    unmarked: BTreeMap<String, Taint>,
    marked: BTreeMap<String, Taint>,
    /// Results that only the apply will know. They count if a secret reaches their block.
    unknown: BTreeMap<String, Taint>,
}

impl TaintSources {
    /// Adds the secrets in the `attributes` of the object at `address`, whose sensitivity mask is `mask`.
    pub(crate) fn add(
        &mut self,
        address: &str,
        attributes: &Value<'_>,
        mask: &Mask<'_>,
        secrets: &CollectedSecrets<'_>,
    ) {
        let mut unmarked = classify("", attributes, mask, &|name, value, is_marked| match value {
            _ if is_marked || secrets.search.is_readable_runtime(name, value) => Some(Taint::default()),
            // An object with a secret key is tainted as a whole, so that no stored path has a secret.
            _ if !value
                .scalar()
                .map_or_else(|| secrets.search.is_in_node(value), |text| secrets.search.is_in(text)) =>
            {
                None
            }
            Value::String(text) if only_account_is_secret(text, &secrets.search) => None,
            Value::String(text) if is_json_secret(text.trim(), secrets) => Some(Taint::whole(TaintKind::Exact)),
            _ => Some(Taint::whole(TaintKind::Copy)),
        });

        // Its `output` repeats the `input` without the marks, even the letters of `split("", var.token)`.
        if type_of_address(address) == Some("terraform_data") {
            let unsearchable = classify("", attributes.get("input"), mask.field("input"), &|_, value, is_marked| {
                let is_short = is_marked && value.scalars().any(|text| !text.is_empty() && is_too_short(text));
                is_short.then(|| Taint::whole(TaintKind::Computed))
            });
            unmarked.grow(unsearchable.below_key("output"));
        }

        let marked =
            classify("", &mask.to_value(), mask, &|_, _, is_marked| is_marked.then(|| Taint::whole(TaintKind::Exact)));
        insert(&mut self.unmarked, address, unmarked);
        insert(&mut self.marked, address, marked);
    }

    /// Adds a variable or a local value that has a secret without a mark, such as `var.token`.
    pub(crate) fn add_value(&mut self, address: String) {
        self.unmarked.insert(address, Taint::whole(TaintKind::Copy));
    }

    /// Iterates over those values.
    pub(super) fn values(&self) -> impl Iterator<Item = (String, Taint)> {
        let is_value = |address: &str| matches!(address.rsplit('.').nth(1), Some("var" | "local"));
        self.unmarked
            .iter()
            .filter(move |(address, _)| is_value(address))
            .map(|(one, taint)| (one.clone(), taint.clone()))
    }

    /// Adds one attribute of the object at `address`.
    pub(crate) fn add_computed(&mut self, address: &str, name: &str) {
        insert(&mut self.unmarked, address, Taint::whole(TaintKind::Computed).below_key(name));
    }

    /// Adds all attributes of the object at `address`.
    pub(crate) fn add_whole(&mut self, address: &str) {
        insert(&mut self.unmarked, address, Taint::whole(TaintKind::Computed));
    }

    /// Adds the attributes of the object at `address` that are unknown in the plan, and not `sensitive`.
    pub(crate) fn add_unknown(&mut self, address: &str, unknown: &Mask<'_>, sensitive: &Mask<'_>) {
        let unmarked = unknown.keys().iter().filter(|(name, _)| *sensitive.field(name) != Mask::Whole);
        let taint = unmarked.map(|(name, _)| Taint::whole(TaintKind::Copy).below_key(name)).collect();
        insert(if sensitive.is_clear() { &mut self.unknown } else { &mut self.unmarked }, address, taint);
    }

    /// Returns sources that count as computed, so that every use of them gets a mark: the copies in the blocks that `is_kept` accepts,
    /// and all of the `whole` blocks.
    pub(crate) fn to_computed(&self, is_kept: impl Fn(&str) -> bool, whole: impl Iterator<Item = String>) -> Self {
        let raise = |taint: &Taint| taint.paths().map(|(path, _)| (path, TaintKind::Computed)).collect();
        let kept = self
            .unmarked
            .iter()
            .filter(|(block, _)| is_kept(block))
            .map(|(block, taint)| (block.clone(), raise(taint)));
        let whole = whole.map(|block| (block, Taint::whole(TaintKind::Computed)));
        Self { unmarked: kept.chain(whole).collect(), ..Self::default() }
    }

    pub(crate) fn blocks_with_copies(&self) -> impl Iterator<Item = &String> {
        self.unmarked.keys()
    }

    /// Whether there is no unmarked copy.
    pub(super) fn is_empty(&self) -> bool {
        self.unmarked.is_empty()
    }

    /// Adds the tainted attributes of `block` to the taint of its `arguments`.
    pub(super) fn add_to(&self, block: &str, arguments: Taint, follows_marks: bool) -> Taint {
        let marked = if follows_marks { self.marked.get(block) } else { None };
        let known = self.unmarked.get(block).into_iter().chain(marked);
        let object = known.cloned().fold(arguments, Taint::or);
        let unknown = if object.is_empty() { None } else { self.unknown.get(block) };
        object.or(unknown.cloned().unwrap_or_default())
    }
}

fn insert(blocks: &mut BTreeMap<String, Taint>, address: &str, taint: Taint) {
    if !taint.is_empty() {
        blocks.entry(block_of_address(address)).or_default().grow(taint);
    }
}

/// Builds a taint from the top down. `decide` gets a part's name, its value and whether it is marked, and returns `None` to descend.
fn classify(
    name: &str,
    value: &Value<'_>,
    mask: &Mask<'_>,
    decide: &impl Fn(&str, &Value<'_>, bool) -> Option<Taint>,
) -> Taint {
    let children = value.children().map(|(step, child)| match step {
        PathStep::Key(key) => classify(key, child, mask.child(step), decide).below_key(key),
        PathStep::Position(_) => classify(name, child, mask.child(step), decide).below(TaintStep::Element),
    });
    decide(name, value, *mask == Mask::Whole).unwrap_or_else(|| children.collect())
}

/// Whether `text` is a whole secret in JSON, other than a workspace secret or a withheld value.
fn is_json_secret(text: &str, secrets: &CollectedSecrets<'_>) -> bool {
    Value::of_document(text).is_some()
        && secrets.texts.binary_search(&SensitiveText::new(text)).is_ok()
        && secrets.set.may_relax(text)
}

/// Whether `text` is an ARN whose only secret is its account. That is in every ARN, and `split("/", arn)[1]` has to stay readable. The
/// search still finds each copy of the account.
fn only_account_is_secret(text: &str, search: &SecretSearch) -> bool {
    text.starts_with("arn:")
        && account_of(text).is_some_and(|id| search.is_in(id) && !search.is_in(&text.replacen(id, "", 1)))
}
