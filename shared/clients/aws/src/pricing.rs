//! Reads products from the Price List Query API.

use aws_config::retry::RetryConfig;
use aws_config::{Region, SdkConfig};
use serde::Deserialize;
use serde_json::json;

use crate::service::{CallError, Names, Service};

const PRICING: Names = Names { id: "Pricing", host: "pricing", target: "AWSPriceListService" };
/// This endpoint has the prices of all regions.
const ENDPOINT: &str = "https://api.pricing.us-east-1.amazonaws.com";
const MAX_RESULTS: u32 = 100;
/// AWS allows five calls a second for the whole account, and a region takes about a hundred.
const MAX_ATTEMPTS: u32 = 8;

#[derive(Debug, Clone)]
pub struct PriceList(Service);

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Page {
    #[serde(default)]
    price_list: Vec<String>,
    next_token: Option<String>,
}

impl PriceList {
    pub fn new(config: &SdkConfig) -> Self {
        let config = config
            .to_builder()
            .region(Region::new("us-east-1"))
            .endpoint_url(config.endpoint_url().unwrap_or(ENDPOINT))
            .use_fips(false)
            .use_dual_stack(false)
            .retry_config(RetryConfig::standard().with_max_attempts(MAX_ATTEMPTS));
        Self(Service::new(&config.build(), PRICING))
    }

    /// Returns each product of a service that has these attributes, as a JSON text.
    pub async fn products(&self, service: &str, attributes: &[(&str, &str)]) -> Result<Vec<String>, CallError> {
        let filter = |(field, value): &(&str, &str)| json!({ "Type": "TERM_MATCH", "Field": field, "Value": value });
        let filters: Vec<_> = attributes.iter().map(filter).collect();

        let mut products = Vec::new();
        let mut token = None;
        loop {
            let mut input = json!({ "ServiceCode": service, "Filters": filters, "FormatVersion": "aws_v1", "MaxResults": MAX_RESULTS });
            if let (Some(fields), Some(token)) = (input.as_object_mut(), token) {
                fields.insert("NextToken".to_owned(), token);
            }
            let page: Page = self.0.call("GetProducts", &input).await?;
            products.extend(page.price_list);
            match page.next_token {
                Some(next) if !next.is_empty() => token = Some(next.into()),
                _ => return Ok(products),
            }
        }
    }
}
