//! What plangate knows about resource types. Each fact stands once, in the files of `types/`, which `README.md` explains.
//!
//! The build script indexes those files, and an entry is parsed when it is first asked for. This crate only holds facts.
//! The checks that compare them with a plan are in `policy-checks`.
//!
//! ```text
//! find("aws_alb") ──► the entry of aws_lb ──► its name, access class, deletion, ...
//! harms("aws_alb") ─► the rules of that entry, then those of its provider, then those of every provider
//! ```

pub mod access;
pub mod constraint;
pub mod cost;
pub mod data_reads;
pub mod deletion;
mod entry;
pub mod harm;
mod index;
pub mod lookups;
pub mod name;
pub mod need;
mod noun;
pub mod plan_needs;
pub mod reference;
mod secret_arguments;
pub mod summary;
pub mod terms;
pub mod texts;
pub mod unsent;

pub use entry::{ResourceType, SharedRules};
pub use index::{canonical, common, costs, digest, find, lookups, plan_needs, price_keys, provider_of, texts, types};
pub use noun::noun;
pub use secret_arguments::secret_arguments;

use plangate_base::hashing::NameCache;
use plangate_base::pattern::Pattern;

use crate::access::Sentence;
use crate::harm::HarmRule;
use crate::name::Owner;
use crate::summary::SummaryRule;

/// The rules about harmful changes of a type. The most specific come first.
pub fn harms(kind: &str) -> impl Iterator<Item = &'static HarmRule> {
    let kind = find(kind).and_then(|entry| entry.same_harms_as.as_deref()).unwrap_or(canonical(kind));
    let own = find(kind).into_iter().flat_map(|entry| &entry.harms);
    own.chain(shared(kind).flat_map(|rules| &rules.harms).filter(move |rule| covers(&rule.types, kind)))
}

/// The sentences for the access findings of a type. The most specific come first.
pub fn access_sentences(kind: &str) -> impl Iterator<Item = &'static Sentence> {
    let kind = canonical(kind);
    let own = find(kind).into_iter().flat_map(|entry| &entry.access_sentences);
    own.chain(shared(kind).flat_map(|rules| &rules.access_sentences).filter(move |one| covers(&one.types, kind)))
}

/// The object that a type only configures, if sentences should name that object instead.
pub fn owner(kind: &str) -> Option<&'static Owner> {
    thread_local!(static KNOWN: NameCache<Option<&'static Owner>> = NameCache::new(|kind| {
        shared(kind).flat_map(|rules| &rules.owners).find(|owner| covers(&owner.types, canonical(kind)))
    }));
    KNOWN.with(|known| known.get(kind))
}

/// The rule by which a summary names a type, with its position among all rules.
pub fn summary_rule(kind: &str) -> Option<(usize, &'static SummaryRule)> {
    thread_local!(static KNOWN: NameCache<Option<(usize, &'static SummaryRule)>> = NameCache::new(|kind| {
        let name = canonical(kind);
        shared(kind).flat_map(|rules| &rules.summaries).enumerate().find(|(_, rule)| covers(&rule.types, name))
    }));
    KNOWN.with(|known| known.get(kind))
}

/// The fields that name an element of a list. The first that an element has is its key.
pub fn block_keys() -> &'static [String] {
    common().map_or(&[], |rules| &rules.block_keys)
}

/// Whether the `arn` of a type is that of another object.
pub fn has_foreign_arn(kind: &str) -> bool {
    find(kind).is_some_and(|entry| entry.arn_is_argument)
}

/// Whether nobody can set `attribute`, so that its change is neither drift nor written by an apply.
pub fn is_reading(kind: &str, attribute: &str) -> bool {
    find(kind).is_some_and(|entry| entry.readings.iter().any(|name| name == attribute))
}

/// Whether a type holds no data, serves no traffic and grants nothing, so that the configuration can create it again.
pub fn is_disposable(kind: &str) -> bool {
    find(kind).is_some_and(|entry| entry.deletion.disposable)
        || shared(kind).flat_map(|rules| &rules.disposable).any(|pattern| pattern.matches(canonical(kind)))
}

fn shared(kind: &str) -> impl Iterator<Item = &'static SharedRules> + use<> {
    provider_of(kind).into_iter().chain(common())
}

fn covers(types: &[Pattern], kind: &str) -> bool {
    types.is_empty() || types.iter().any(|pattern| pattern.matches(kind))
}

#[cfg(test)]
mod tests;
