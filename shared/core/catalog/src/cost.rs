//! How resource types are priced (`costs.yaml`), and which product of AWS each price key means (`price_keys.yaml`).
//! `costs.md` explains both files.

use std::collections::BTreeMap;

use plangate_base::pattern::Pattern;
use serde::Deserialize;
use serde_json::Value as Json;

use crate::terms::{Clauses, Term};

#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Costs {
    pub priced: BTreeMap<String, PriceRule>,
    /// Types with a fixed price that plangate cannot compute.
    pub costly: Vec<Pattern>,
    pub by_use: Vec<Pattern>,
    pub free: Vec<Pattern>,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum CostClass<'c> {
    Priced(&'c PriceRule),
    Costly,
    ByUse,
    Free,
    /// The catalog does not say, so it can cost anything.
    Unclassified,
}

impl Costs {
    /// The first list that has the type decides, so a wide pattern never makes a costly type free.
    pub fn class(&self, kind: &str) -> CostClass<'_> {
        if let Some(rule) = self.priced.get(kind) {
            return CostClass::Priced(rule);
        }
        let lists =
            [(&self.costly, CostClass::Costly), (&self.by_use, CostClass::ByUse), (&self.free, CostClass::Free)];
        let found = lists.into_iter().find(|(patterns, _)| patterns.iter().any(|pattern| pattern.matches(kind)));
        found.map_or(CostClass::Unclassified, |(_, class)| class)
    }
}

/// The fixed prices of one type.
#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct PriceRule {
    /// Names that the lines can use like attributes.
    pub values: BTreeMap<String, NamedValue>,
    pub lines: Vec<PriceLine>,
    /// The ways to buy it at another price, such as Spot. Only `if` and `sized_by` count. A change between them is not priced.
    pub purchase_options: Vec<PriceLine>,
    /// Two groups of attributes that count the same thing. The state has both, and a plan changes only the one that is configured.
    pub alternatives: Option<[Vec<String>; 2]>,
    /// A type, and its attribute that names this resource. If the workspace has such resources, they pay in its place.
    pub paid_by: Option<(String, String)>,
    /// When its use is charged too. Without clauses: always.
    pub by_use: Option<Clauses>,
    /// A fixed charge that the lines leave out, in words for people.
    pub left_out: Option<String>,
}

#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct NamedValue {
    /// The first term that has a value decides.
    pub from: Vec<Term>,
    /// Whether all terms count instead. Of several numbers, the largest holds.
    pub takes_all: bool,
    /// What AWS uses if the configuration sets none of them. An unknown value never gets it.
    pub default: Option<Json>,
    /// Keeps only this part of a text with dots, counted from 1.
    pub part: Option<usize>,
    /// Translates the provider's words into those of the price list.
    #[serde(rename = "as")]
    pub words: BTreeMap<String, String>,
}

#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct PriceLine {
    #[serde(rename = "if")]
    pub condition: Clauses,
    /// The price key, in which `{NAME}` inserts a value. A line with neither `price` nor `each` cannot be priced.
    pub price: Option<String>,
    /// For such a line: the values whose change is a resize, besides those of `if`.
    pub sized_by: Vec<Term>,
    /// Blocks that are each priced like the type `like`.
    pub each: Option<Term>,
    pub like: Option<String>,
    /// Factors. Without any, the quantity is 1.
    pub quantity: Vec<Term>,
    /// Their sum is the part of the first factor that is not charged here.
    pub above: Vec<Term>,
}

/// The products of the Price List API behind the keys that begin with one name.
#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct PriceKey {
    pub service: String,
    pub filters: BTreeMap<String, String>,
    /// Whether one price holds for all regions.
    pub global: bool,
    /// A regular expression for `usagetype` without its region. Its groups complete the key.
    pub usage: Option<String>,
    /// The attributes whose values complete the key.
    pub by: Vec<String>,
    /// The spellings of the unit.
    pub unit: Vec<String>,
    /// Whether the price is for an hour, and not for a month.
    pub hourly: bool,
    pub tiered: Option<Tier>,
    /// The recorded response or the documentation that has such a product.
    pub source: String,
}

/// Which of a product's prices counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Tier {
    First,
    Last,
}
