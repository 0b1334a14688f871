//! The one line about cost, for one plan or several.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use plangate_base::display::{and_more, inert, list_some};
use plangate_policy_checks::cost::{CostEstimate, CostItem};

use crate::fact::{Fact, FactKind, Weight};

/// For the amounts, and again for what is not priced.
const MAX_NAMED_ITEMS: usize = 3;

/// Sums the estimates, each with the name of its workspace. `None` if none is worth a line.
pub(crate) fn to_fact(estimates: &[(&str, &CostEstimate)]) -> Option<Fact> {
    let all = || estimates.iter().map(|(_, estimate)| *estimate);
    if !all().any(|estimate| estimate.is_notable) {
        return None;
    }

    let mut parts = Vec::new();
    if let Some(amount) = CostEstimate::total(all()) {
        let left_out: BTreeSet<_> = all().flat_map(|estimate| &estimate.left_out).map(|text| inert(text)).collect();
        let without =
            if left_out.is_empty() { String::new() } else { format!(", not counting {}", list_some(left_out, 3)) };
        parts.push(format!("{amount} USD a month at list prices{without}"));
    } else if all().any(|estimate| estimate.monthly_usd.or(estimate.withheld_usd).is_some()) {
        parts.push("may rise or fall".to_owned());
    }
    match all().map(|estimate| estimate.depends_on_use).sum() {
        0 => {}
        1 => parts.push("1 depends on use".to_owned()),
        number => parts.push(format!("{number} depend on use")),
    }
    let not_priced: u64 = all().map(|estimate| estimate.not_priced).sum();
    if not_priced > 0 {
        parts.push(format!("{not_priced} not priced"));
    }
    if let Some(day) = all().filter(|estimate| estimate.prices_are_old).map(|estimate| &estimate.prices_date).min() {
        parts.push(format!("the prices are old, from {}", inert(day)));
    }

    let fact = Fact::new("cost", parts.join("; "), Weight::Plain).with_kind(FactKind::Cost);
    Some(Fact { detail: describe_items(estimates, not_priced), ..fact })
}

fn describe_items(estimates: &[(&str, &CostEstimate)], not_priced: u64) -> String {
    let name = |workspace: &str, item: &CostItem| {
        let address = format!("`{}`", inert(&item.address).replace('`', "'"));
        if estimates.len() > 1 { format!("{address} in {workspace}") } else { address }
    };
    let items = || estimates.iter().flat_map(|(workspace, one)| one.items.iter().map(move |item| (*workspace, item)));

    let mut priced: Vec<_> =
        items().filter_map(|(workspace, item)| Some((workspace, item, item.monthly_usd?))).collect();
    priced.sort_by_key(|(.., amount)| Reverse(amount.size()));
    let largest: Vec<_> = priced
        .iter()
        .take(MAX_NAMED_ITEMS)
        .map(|(workspace, item, amount)| {
            format!("{} {}{amount}", name(workspace, item), if item.not_priced.is_some() { "at least " } else { "" })
        })
        .collect();
    let gaps = items().filter_map(|(workspace, item)| {
        Some(format!("{} ({})", name(workspace, item), inert(item.not_priced.as_ref()?)))
    });
    let gaps: Vec<_> = gaps.take(MAX_NAMED_ITEMS).collect();

    let mut sentences = Vec::new();
    if !largest.is_empty() {
        sentences.push(format!("{}.", and_more(&largest.join(", "), priced.len() - largest.len())));
    }
    if !gaps.is_empty() {
        let omitted = not_priced.saturating_sub(gaps.len() as u64);
        sentences.push(format!("Not priced: {}.", and_more(&gaps.join(", "), omitted)));
    }
    sentences.join(" ")
}
