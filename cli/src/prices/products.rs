//! Finds the price of each key among the products that the Price List API has returned.

use std::collections::BTreeMap;

use plangate_catalog::cost::{PriceKey, Tier};
use regex_lite::Regex;
use serde::Deserialize;

/// `USE1-`, `EU-` or `us-east-1-`. Other prefixes mean other products: `TS-LoadBalancerUsage` is a trust store.
const REGION_PREFIX: &str = "(?:(?:[A-Z]{3,4}[0-9]|EU|[a-z]{2}(?:-[a-z]+)+-[0-9])-)?";

#[derive(Deserialize)]
pub(super) struct Product {
    product: Description,
    terms: Terms,
}

#[derive(Deserialize)]
struct Description {
    attributes: BTreeMap<String, String>,
}

#[derive(Deserialize)]
struct Terms {
    #[serde(rename = "OnDemand", default)]
    on_demand: BTreeMap<String, Offer>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Offer {
    price_dimensions: BTreeMap<String, Dimension>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Dimension {
    unit: String,
    begin_range: Option<String>,
    price_per_unit: BTreeMap<String, String>,
}

/// Returns the whole keys that begin with `name`. One with several different prices has `None`.
pub(super) fn prices_by_key(name: &str, key: &PriceKey, products: &[Product]) -> BTreeMap<String, Option<String>> {
    let usage = key.usage.as_deref().unwrap_or(".*");
    let Ok(usage) = Regex::new(&format!("^{REGION_PREFIX}(?:{usage})$")) else { return BTreeMap::new() };

    let mut found = BTreeMap::<String, Option<String>>::new();
    for product in products {
        let Some(parts) = product.key_parts(key, &usage) else { continue };
        let whole_key = [name].into_iter().chain(parts).collect::<Vec<_>>().join("/").to_lowercase();
        for price in product.prices(key) {
            let known = found.entry(whole_key.clone()).or_insert_with(|| Some(price.to_owned()));
            if known.as_deref() != Some(price) {
                *known = None;
            }
        }
    }
    found
}

impl Product {
    fn key_parts(&self, key: &PriceKey, usage: &Regex) -> Option<Vec<&str>> {
        let attribute = |name: &str| self.product.attributes.get(name).map(String::as_str);
        let groups = usage.captures(attribute("usagetype").unwrap_or_default())?;
        let groups = groups.iter().skip(1).map(|group| group.map(|group| group.as_str()));
        groups.chain(key.by.iter().map(|name| attribute(name))).collect()
    }

    /// AWS lists some products at 0, such as the instances of a dedicated host. No key means one of those.
    fn prices(&self, key: &PriceKey) -> Vec<&str> {
        let start = |dimension: &&Dimension| dimension.begin_range.as_ref().and_then(|text| text.parse::<u64>().ok());
        let mut prices = Vec::new();
        for offer in self.terms.on_demand.values() {
            let in_unit = offer.price_dimensions.values();
            let in_unit = in_unit.filter(|one| key.unit.iter().any(|unit| unit.eq_ignore_ascii_case(&one.unit)));
            let dimensions: Vec<_> = match key.tiered {
                Some(Tier::First) => in_unit.min_by_key(start).into_iter().collect(),
                Some(Tier::Last) => in_unit.max_by_key(start).into_iter().collect(),
                None => in_unit.collect(),
            };
            prices.extend(
                dimensions.into_iter().filter_map(|one| one.price_per_unit.get("USD")).map(|usd| shortest(usd)),
            );
        }
        prices.retain(|usd| usd.parse::<f64>().is_ok_and(|price| price > 0.0));
        prices
    }
}

/// `0.045` for `0.0450000000`.
fn shortest(decimal: &str) -> &str {
    if decimal.contains('.') { decimal.trim_end_matches('0').trim_end_matches('.') } else { decimal }
}
