//! Finds entries in the text that the build script has written, and parses each at most once.
//!
//! An entry that cannot be parsed counts as missing. The tests parse them all.

use std::collections::BTreeMap;
use std::sync::{LazyLock, OnceLock};

use plangate_base::digest::Digest;
use plangate_base::hashing::NameCache;
use serde::de::DeserializeOwned;

use crate::cost::{Costs, PriceKey};
use crate::entry::{ResourceType, SharedRules};
use crate::lookups::Lookups;
use crate::plan_needs::PlanNeeds;
use crate::texts::Texts;

/// A start and an end in [`TEXT`], or for the name of a type in `ALL_NAMES`. Thousands of `&str` would be relocated at each start of a program.
type Span = (usize, usize);

/// A line for each provider and each type, with its name and its JSON.
static TEXT: &str = include_str!(concat!(env!("OUT_DIR"), "/entries.txt"));

// `SHARED` has the rules of each provider, and under the empty name those of all. `TYPES` has the entries, and `NAMES`
// their positions, also for aliases. All are sorted by name.
include!(concat!(env!("OUT_DIR"), "/index.rs"));

/// The entry of a type, or of the type that `kind` is an alias of.
pub fn find(kind: &str) -> Option<&'static ResourceType> {
    entry_at(position(kind)?)
}

/// The type that `kind` is an alias of, or else `kind` itself.
pub fn canonical(kind: &str) -> &str {
    position(kind).and_then(|position| TYPES.get(position)).map_or(kind, |(name, _)| name_at(*name))
}

/// All entries. This parses the whole catalog.
pub fn types() -> impl Iterator<Item = &'static ResourceType> {
    (0..TYPE_COUNT).filter_map(entry_at)
}

/// The rules of the provider that a type belongs to.
pub fn provider_of(kind: &str) -> Option<&'static SharedRules> {
    shared_rules(kind.split_once('_').filter(|(provider, _)| !provider.is_empty())?.0)
}

/// The rules of every provider.
pub fn common() -> Option<&'static SharedRules> {
    static RULES: LazyLock<Option<&SharedRules>> = LazyLock::new(|| shared_rules(""));
    *RULES
}

/// What plans need.
pub fn plan_needs() -> &'static PlanNeeds {
    static PARSED: LazyLock<PlanNeeds> = LazyLock::new(|| parse_file(PLAN_NEEDS));
    &PARSED
}

/// The kinds of object that resources refer to.
pub fn lookups() -> &'static Lookups {
    static PARSED: LazyLock<Lookups> = LazyLock::new(|| parse_file::<Lookups>(LOOKUPS).with_ids());
    &PARSED
}

/// Where teams leave secrets without a mark.
pub fn texts() -> &'static Texts {
    static PARSED: LazyLock<Texts> = LazyLock::new(|| parse_file(TEXTS));
    &PARSED
}

/// How types are priced.
pub fn costs() -> &'static Costs {
    static PARSED: LazyLock<Costs> = LazyLock::new(|| parse_file(COSTS));
    &PARSED
}

/// The products behind the price keys, by the first part of the key.
pub fn price_keys() -> &'static BTreeMap<String, PriceKey> {
    static PARSED: LazyLock<BTreeMap<String, PriceKey>> = LazyLock::new(|| parse_file(PRICE_KEYS));
    &PARSED
}

fn parse_file<T: DeserializeOwned + Default>((start, end): Span) -> T {
    TEXT.get(start..end).and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default()
}

/// The digest of all facts. Comments, layout, and the file in which an entry stands are no part of it.
pub fn digest() -> Digest {
    Digest::of(TEXT.as_bytes())
}

fn name_at((start, end): Span) -> &'static str {
    ALL_NAMES.get(start..end).unwrap_or_default()
}

fn position(kind: &str) -> Option<usize> {
    thread_local!(static KNOWN: NameCache<Option<usize>> = NameCache::new(|kind| {
        let found = NAMES.binary_search_by(|(name, _)| name_at(*name).cmp(kind)).ok()?;
        NAMES.get(found).map(|(_, position)| *position)
    }));
    KNOWN.with(|known| known.get(kind))
}

fn entry_at(position: usize) -> Option<&'static ResourceType> {
    static PARSED: [OnceLock<Option<Box<ResourceType>>>; TYPE_COUNT] = [const { OnceLock::new() }; TYPE_COUNT];
    let read = || {
        let (kind, (start, end)) = *TYPES.get(position)?;
        let entry = serde_json::from_str(TEXT.get(start..end)?).ok()?;
        Some(Box::new(ResourceType { kind: name_at(kind), ..entry }))
    };
    PARSED.get(position)?.get_or_init(read).as_deref()
}

fn shared_rules(provider: &str) -> Option<&'static SharedRules> {
    static PARSED: [OnceLock<Option<SharedRules>>; SHARED_COUNT] = [const { OnceLock::new() }; SHARED_COUNT];
    let ((_, (start, end)), parsed) = SHARED.iter().zip(&PARSED).find(|((name, _), _)| *name == provider)?;
    parsed.get_or_init(|| serde_json::from_str(TEXT.get(*start..*end)?).ok()).as_ref()
}
