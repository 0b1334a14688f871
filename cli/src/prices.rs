//! `plangate prices`: downloads the prices of the catalog's keys into one file.

mod products;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use aws_smithy_types::error::metadata::ProvideErrorMetadata as _;
use plangate_aws::{CallError, PriceList};
use plangate_base::digest::Digest;
use plangate_base::display::count;
use plangate_files::FileError;
use plangate_policy_checks::prices::PriceFile;
use serde_json::json;

use self::products::Product;
use crate::api::credentials;
use crate::args::prices::PricesArguments;
use crate::clock;
use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;

pub(crate) fn prices(console: &Console, args: &PricesArguments) -> Result<Exit, CliError> {
    let (runtime, config) = credentials::load(None)?;
    let mut regions: BTreeSet<String> = args.regions.iter().cloned().collect();
    if regions.is_empty() {
        regions.insert(config.region().ok_or(CliError::NoRegion)?.to_string());
    }

    let api = PriceList::new(&config);
    let mut file = PriceFile::new(clock::now()?);
    let mut without_price = BTreeMap::new();
    let mut total = 0;
    for region in &regions {
        console.status(&format!("downloading the prices of {region}"));
        let (prices, missing) = runtime.block_on(download(&api, region)).map_err(|error| failed(&error))?;
        // A misspelled region would still have the global prices.
        let mut regional = plangate_catalog::price_keys().iter().filter(|(_, key)| !key.global);
        if regional.all(|(name, _)| missing.contains(name)) {
            return Err(CliError::Usage(format!("AWS has no prices in US dollars for the region `{region}`")));
        }
        total += prices.len() as u64;
        prices.into_iter().for_each(|(key, usd)| file.insert(region, key, usd));
        without_price.insert(region, missing);
    }
    console.clear_status();

    let bytes = [serde_json::to_vec_pretty(&file).unwrap_or_default(), b"\n".to_vec()].concat();
    if args.output == Path::new("-") {
        console.out_exact(&bytes)?;
        return Ok(Exit::Success);
    }
    std::fs::write(&args.output, &bytes).map_err(|error| FileError::write(&args.output, error))?;
    if console.json {
        let (file, digest) = (args.output.to_string_lossy(), Digest::of(&bytes));
        console
            .out_json(&json!({ "file": file, "digest": digest, "prices": total, "without_price": without_price }))?;
        return Ok(Exit::Success);
    }
    for (region, keys) in without_price.iter().filter(|(_, keys)| !keys.is_empty()) {
        console.note(&format!("note: no price in {region} for {}", plangate_base::display::list_some(keys, 10)));
    }
    console.note(&format!("wrote {} to {}", count(total, "price"), args.output.display()));
    Ok(Exit::Success)
}

/// Returns the prices of a region by key, and the keys that match no price or several.
async fn download(api: &PriceList, region: &str) -> Result<(BTreeMap<String, String>, Vec<String>), CallError> {
    // Keys can share a long query.
    let mut queries: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (name, key) in plangate_catalog::price_keys() {
        let mut filters: Vec<_> = key.filters.iter().map(|(field, value)| (field.as_str(), value.as_str())).collect();
        if !key.global {
            filters.push(("regionCode", region));
        }
        queries.entry((&key.service, filters)).or_default().push((name, key));
    }

    let (mut prices, mut missing) = (BTreeMap::new(), Vec::new());
    for ((service, filters), keys) in queries {
        let products = query_products(api, service, &filters).await?;
        for (name, key) in keys {
            let found = products::prices_by_key(name, key, &products);
            if found.is_empty() {
                missing.push(name.clone());
            }
            for (key, price) in found {
                match price {
                    Some(usd) => drop(prices.insert(key, usd)),
                    None => missing.push(key),
                }
            }
        }
    }
    missing.sort();
    Ok((prices, missing))
}

async fn query_products(api: &PriceList, service: &str, filters: &[(&str, &str)]) -> Result<Vec<Product>, CallError> {
    match api.products(service, filters).await {
        Ok(texts) => Ok(texts.iter().filter_map(|text| serde_json::from_str(text).ok()).collect()),
        // AWS has renamed the service or an attribute. The other keys are still worth having.
        Err(error) if matches!(error.code(), Some("NotFoundException" | "InvalidParameterException")) => Ok(Vec::new()),
        Err(error) => Err(error),
    }
}

fn failed(error: &CallError) -> CliError {
    CliError::store_with(
        "AWS's price list",
        error,
        "check the connection to AWS, and your permission `pricing:GetProducts`",
    )
}
