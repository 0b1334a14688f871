//! The result of an estimate, as a judgement stores it and `plangate review --json` prints it.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::fmt;

use plangate_base::digest::Digest;
use serde::{Deserialize, Serialize};

use crate::prices::Prices;

/// How a plan changes the fixed monthly cost. Its texts are redacted, but not escaped.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CostEstimate {
    /// The digest of the price file.
    pub prices: Digest,
    /// The day of its download.
    pub prices_date: String,
    pub prices_are_old: bool,
    /// The sum of the items, as [`Self::total`] gives it.
    pub monthly_usd: Option<Usd>,
    /// A saving that is not shown, because the rest of the plan may outweigh it. The sum of several plans needs it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub withheld_usd: Option<Usd>,
    /// Whether something that the plan adds or changes is not priced, or newly charged by use.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub may_cost_more: bool,
    /// The number of resources whose use is newly charged.
    pub depends_on_use: u64,
    pub not_priced: u64,
    /// Fixed charges that the amounts leave out.
    pub left_out: BTreeSet<String>,
    /// Whether the sum is not zero, or a costly type is not priced. Otherwise people see nothing.
    pub is_notable: bool,
    /// Those that are not priced come first, and then the largest amounts.
    pub items: Vec<CostItem>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CostItem {
    pub address: String,
    /// With `not_priced`, the least that a new resource costs.
    pub monthly_usd: Option<Usd>,
    pub depends_on_use: bool,
    /// Why all or a part of it is not priced.
    pub not_priced: Option<String>,
}

impl CostEstimate {
    pub(super) fn empty(prices: &Prices) -> Self {
        Self {
            prices: prices.digest,
            prices_date: prices.day(),
            prices_are_old: prices.is_old,
            monthly_usd: None,
            withheld_usd: None,
            may_cost_more: false,
            depends_on_use: 0,
            not_priced: 0,
            left_out: BTreeSet::new(),
            is_notable: false,
            items: Vec::new(),
        }
    }

    /// Sums estimates. `None` without any amount, and for a saving that the rest of the change may outweigh.
    pub fn total<'e>(all: impl IntoIterator<Item = &'e Self> + Clone) -> Option<Usd> {
        let sum = Usd::sum(all.clone().into_iter().map(|one| one.monthly_usd.or(one.withheld_usd)))?;
        let is_doubtful = sum < Usd::ZERO && all.into_iter().any(|one| one.may_cost_more);
        if is_doubtful { None } else { Some(sum) }
    }

    pub(super) fn add(&mut self, item: CostItem) {
        self.monthly_usd = Usd::sum([self.monthly_usd, item.monthly_usd]);
        self.depends_on_use += u64::from(item.depends_on_use);
        self.not_priced += u64::from(item.not_priced.is_some());
        self.items.push(item);
    }

    pub(super) fn sort_items(&mut self) {
        self.items.sort_by_key(|item| (item.not_priced.is_none(), Reverse(item.monthly_usd.map(Usd::size))));
    }
}

/// An amount in whole cents. JSON has it in dollars.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(from = "f64", into = "f64")]
pub struct Usd(i64);

impl Usd {
    pub(super) const ZERO: Self = Self(0);

    pub(super) fn from_dollars(dollars: f64) -> Self {
        Self((dollars * 100.0).round() as i64)
    }

    /// `None` if there is no amount at all.
    fn sum(amounts: impl IntoIterator<Item = Option<Self>>) -> Option<Self> {
        amounts.into_iter().flatten().reduce(|sum, amount| Self(sum.0.saturating_add(amount.0)))
    }

    /// Orders increases and savings alike.
    pub const fn size(self) -> u64 {
        self.0.unsigned_abs()
    }

    /// Writes an amount that is over a `limit`, with cents if it would round to that.
    pub(super) fn beyond(self, limit: u32) -> String {
        let dollars = f64::from(self);
        if dollars < f64::from(limit) + 1.0 { format!("{dollars:+.2}") } else { self.to_string() }
    }
}

impl From<f64> for Usd {
    fn from(dollars: f64) -> Self {
        Self::from_dollars(dollars)
    }
}

impl From<Usd> for f64 {
    fn from(amount: Usd) -> Self {
        amount.0 as Self / 100.0
    }
}

/// `+212`, or `-0.40`. Cents would only clutter a larger estimate.
impl fmt::Display for Usd {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let decimals = if self.size() < 1000 && self.0 % 100 != 0 { 2 } else { 0 };
        write!(f, "{:+.decimals$}", f64::from(*self))
    }
}
