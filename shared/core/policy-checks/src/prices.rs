//! The price file that `plangate prices` writes.

use std::collections::BTreeMap;

use plangate_base::digest::Digest;
use plangate_base::schema_tag;
use plangate_base::time::Timestamp;
use plangate_base::untrusted::{self, UntrustedError};
use serde::{Deserialize, Serialize};

/// About three times the file for all regions.
pub const MAX_PRICE_FILE_BYTES: usize = 32 * 1024 * 1024;

const HOURS_A_MONTH: f64 = 730.0;
const MAX_AGE_SECONDS: u32 = 90 * 24 * 3600;

schema_tag!(pub PricesSchema = "plangate.prices.v1");

/// AWS's on-demand prices at one time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PriceFile {
    schema: PricesSchema,
    downloaded_at: Timestamp,
    /// By region and price key, in US dollars for one unit.
    regions: BTreeMap<String, BTreeMap<String, Price>>,
}

/// A decimal number, as the text that AWS has sent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String")]
struct Price(String);

impl TryFrom<String> for Price {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let is_price = text.parse::<f64>().is_ok_and(|price| price.is_finite() && price >= 0.0);
        if is_price { Ok(Self(text)) } else { Err("expected a price such as \"0.045\"") }
    }
}

impl PriceFile {
    pub const fn new(downloaded_at: Timestamp) -> Self {
        Self { schema: PricesSchema::V1, downloaded_at, regions: BTreeMap::new() }
    }

    /// Adds a price, unless it is no amount.
    pub fn insert(&mut self, region: &str, key: String, usd: String) {
        self.regions.entry(region.to_owned()).or_default().extend(Price::try_from(usd).ok().map(|price| (key, price)));
    }
}

/// A price file that was read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Prices {
    file: PriceFile,
    pub digest: Digest,
    pub(crate) is_old: bool,
}

impl Prices {
    pub fn parse_untrusted(bytes: &[u8], now: Timestamp) -> Result<Self, UntrustedError> {
        let file: PriceFile = untrusted::parse("price file", bytes, MAX_PRICE_FILE_BYTES)?;
        let is_old = file.downloaded_at.seconds_until(now) > MAX_AGE_SECONDS;
        Ok(Self { file, digest: Digest::of(bytes), is_old })
    }

    pub(crate) fn day(&self) -> String {
        self.file.downloaded_at.day()
    }

    /// Whoever has downloaded one region means that one, if a plan names none.
    pub(crate) fn only_region(&self) -> Option<&str> {
        let mut regions = self.file.regions.keys();
        match (regions.next(), regions.next()) {
            (Some(only), None) => Some(only),
            _ => None,
        }
    }

    /// The price of one unit for a month, or why there is none.
    pub(crate) fn monthly(&self, region: Option<&str>, key: &str) -> Result<f64, String> {
        let region = region.ok_or("the plan does not show its region")?;
        let prices = self.file.regions.get(region).ok_or_else(|| format!("the price file lacks region `{region}`"))?;
        let price = prices.get(key).and_then(|price| price.0.parse::<f64>().ok());
        let product = plangate_catalog::price_keys().get(key.split('/').next().unwrap_or_default());
        let (price, product) = price.zip(product).ok_or_else(|| format!("the price file lacks `{key}`"))?;
        Ok(if product.hourly { price * HOURS_A_MONTH } else { price })
    }
}
