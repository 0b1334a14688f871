//! `plangate bundle`

use plangate_plan::setup::{CheckoutPaths, is_folder_name};
use serde::Serialize;

use crate::args::offline::BundleFolder;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{bytes, inert};
use crate::output::console::Console;
use crate::proposals::{engine, terragrunt};
use crate::repository::Repository;

/// The output of `bundle --json`.
#[derive(Serialize)]
struct BundleOutput {
    digest: String,
    entries: usize,
    bytes: usize,
    unpacked_bytes: u64,
    lock_file: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    paths: Option<Vec<String>>,
}

/// Builds the bundle of a folder.
///
/// # Errors
/// The folder cannot be bundled, or the archive cannot be written.
pub(crate) fn bundle(console: &Console, args: &BundleFolder) -> Result<Exit, CliError> {
    let paths = match args.top_folder.as_deref() {
        Some("") => None,
        Some(name) if !is_folder_name(name) => {
            return Err(CliError::Usage("`--top-folder` must be a single directory name, not a path".to_owned()));
        }
        _ => Some(CheckoutPaths { top_folder: args.top_folder.clone() }),
    };
    terragrunt::generate_stacks(std::slice::from_ref(&args.folder), console)?;
    let source = terragrunt::rendered(Repository::of(&args.folder)?.source, None, console)?;
    let bundle = engine::build_bundle(source, None, console, |_| Ok(paths))?;
    if let Some(path) = &args.output {
        std::fs::write(path, bundle.bytes())
            .map_err(|source| CliError::Write { path: inert(&path.to_string_lossy()), source })?;
    }
    let digest = bundle.digest();
    if console.json {
        console.out_json(&BundleOutput {
            digest: digest.to_string(),
            entries: bundle.files(),
            bytes: bundle.bytes().len(),
            unpacked_bytes: bundle.unpacked_bytes(),
            paths: args.list.then(|| bundle.paths().to_vec()),
            lock_file: bundle.lock_file_digest().map(|digest| digest.to_string()),
        })?;
        return Ok(Exit::Success);
    }
    if args.list {
        console.out(&bundle.paths().iter().map(|path| inert(path) + "\n").collect::<String>())?;
        return Ok(Exit::Success);
    }
    let files = engine::file_count(&bundle);
    let (packed, unpacked) = (bytes(bundle.bytes().len() as u64), bytes(bundle.unpacked_bytes()));
    console.out(&format!("{digest}\n{files}, {packed} packed, {unpacked} unpacked\n"))?;
    Ok(Exit::Success)
}
