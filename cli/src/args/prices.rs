//! The arguments of `plangate prices`.

use std::path::PathBuf;

use clap::Args;
use plangate_plan::provider_target::is_region;

#[derive(Debug, Args)]
pub(crate) struct PricesArguments {
    /// Region whose prices to download. Can be repeated [default: the region of your AWS configuration]
    #[arg(long = "region", value_name = "REGION", value_delimiter = ',', value_parser = region)]
    pub(crate) regions: Vec<String>,
    /// File to write, replacing an existing one; `-` writes to standard output
    #[arg(long, short, value_name = "FILE", default_value = "prices.json")]
    pub(crate) output: PathBuf,
}

fn region(text: &str) -> Result<String, &'static str> {
    let name = text.trim().to_lowercase();
    if is_region(&name) { Ok(name) } else { Err("expected a region such as `eu-west-1`") }
}
