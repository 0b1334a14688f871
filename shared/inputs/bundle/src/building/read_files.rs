//! The rule for the files that a configuration reads: they are in the bundle, or it is refused.

use std::collections::BTreeSet;
use std::path::PathBuf;

use crate::BundleError;
use crate::analysis::listings::Listings;
use crate::analysis::pattern::Pattern;
use crate::analysis::reads::{Access, Analysis, Place};
use crate::building::collector::Collector;
use crate::content::names::{MODULES, check_path, is_value_file, printable};
use crate::content::tree::is_above;

pub(super) fn include(
    collector: &mut Collector<'_>,
    listings: &Listings,
    analysis: &Analysis,
) -> Result<(), BundleError> {
    let written = analysis.paths.keys().filter(|(pattern, access)| *access == Access::Written && pattern.is_exact());
    let written: BTreeSet<&str> = written.map(|(pattern, _)| pattern.base.as_str()).collect();
    let mut paths: Vec<_> =
        analysis.paths.iter().filter(|((pattern, _), _)| !written.contains(pattern.base.as_str())).collect();
    // A file that is named exactly is no guess for another expression.
    paths.sort_by_key(|((pattern, _), _)| (pattern.is_guess(), !pattern.is_exact()));
    for ((pattern, access), place) in paths {
        match access {
            Access::Written | Access::Computed => {}
            // `fileexists(a) ? file(a) : ...` misses nothing.
            Access::Required if analysis.paths.contains_key(&(pattern.clone(), Access::Optional)) => {}
            Access::Mentioned | Access::Passed if is_above(&pattern.base, &collector.tree.planned) => {}
            Access::Mentioned | Access::Passed => mention(collector, listings, pattern, place)?,
            Access::Optional | Access::Required => read(collector, listings, pattern, *access, place).map_err(|error| match error {
                BundleError::TooManyFiles { .. } | BundleError::FilesTooLarge { .. } if pattern.is_guess() => {
                    refusal(place, "a path that plangate cannot determine in advance, and the files that could match are too many or too \
                        large to upload: write the directory part of the path as a literal")
                }
                other => other,
            })?,
        }
    }
    for ((path, access), place) in
        analysis.outside.iter().filter(|((path, access), _)| *access <= Access::Required && !path.is_empty())
    {
        let home = path.strip_prefix("~/").and_then(|rest| Some(PathBuf::from(std::env::var_os("HOME")?).join(rest)));
        let exists = home.unwrap_or_else(|| collector.source.planned().join(path)).exists();
        let error = refusal(
            place,
            &format!(
                "`{}`, which is outside the repository: move the file into the repository",
                printable(path.as_bytes())
            ),
        );
        match access {
            // The runner's image can have a file with an absolute path.
            Access::Required if !exists || path.starts_with('/') => collector.remarks.extend([error.to_string()]),
            _ if exists => return Err(error),
            _ => {}
        }
    }
    Ok(())
}

/// Adds what the paths from results can mean, and refuses nothing. The tracked files cover a path that can mean any file, unless they
/// are omitted.
pub(super) fn include_computed(
    collector: &mut Collector<'_>,
    listings: &Listings,
    analysis: &Analysis,
    omits_tracked: bool,
) {
    for ((pattern, access), place) in analysis.paths.iter().filter(|((_, access), _)| *access == Access::Computed) {
        let is_wide = is_above(&pattern.base, &collector.tree.planned);
        // Without a known ending, it means the whole repository, which has not fitted.
        if is_wide && !(omits_tracked && pattern.has_known_ending()) {
            continue;
        }

        let before = (collector.tree.layout.clone(), collector.included.clone(), collector.remarks.clone());
        if read(collector, listings, pattern, *access, place).is_err() {
            (collector.tree.layout, collector.included, collector.remarks) = before;
        }
    }
}

fn refusal((file, line): &Place, what: &str) -> BundleError {
    BundleError::FileNotBundled { file: file.clone(), line: *line, what: what.to_owned() }
}

fn mention(
    collector: &mut Collector<'_>,
    listings: &Listings,
    pattern: &Pattern,
    place: &Place,
) -> Result<(), BundleError> {
    if pattern.base == collector.tree.planned || check_path(pattern.base.as_bytes(), collector.rules.limits).is_err() {
        return Ok(());
    }
    if !pattern.is_exact() {
        return [pattern, &pattern.below()]
            .into_iter()
            .try_for_each(|pattern| read(collector, listings, pattern, Access::Mentioned, place));
    }
    collector.require_checked_out(&pattern.base)?;
    collector.include(&pattern.base).map(drop)
}

fn read(
    collector: &mut Collector<'_>,
    listings: &Listings,
    pattern: &Pattern,
    access: Access,
    place: &Place,
) -> Result<(), BundleError> {
    let (source, checkout, (file, line)) = (collector.source, collector.source.checkout(), place);
    if let Some(path) = checkout.absent.iter().find(|path| pattern.has(path) || pattern.enters(path)) {
        return Err(BundleError::NotCheckedOut { path: path.clone() });
    }
    collector.require_target_checked_out(&pattern.base)?;
    let is_wide = pattern.is_guess() && is_above(&pattern.base, &collector.tree.planned);
    let files = pattern.files(&collector.tree, listings);
    if files.is_empty()
        && pattern.is_exact()
        && access == Access::Required
        && !collector.tree.disk(&pattern.base).exists()
    {
        let path = printable(pattern.base.as_bytes());
        collector
            .remarks
            .insert(format!("`{file}` line {line} reads `{path}`, which is not in the uploaded configuration"));
    }
    for path in files {
        if collector.tree.layout.resolve(&path).is_some() {
            continue;
        }
        let path = check_path(path.as_bytes(), collector.rules.limits)?;
        let real = collector.tree.real(&path).unwrap_or_else(|| path.clone());
        let is_private =
            |path: &String| !path.starts_with(MODULES) && (source.has_credentials(path) || is_value_file(path));
        let is_unnamed = pattern.is_guess() || !pattern.is_exact() && collector.rules.withholds(&real);
        let doubt = if collector.rules.leaves_out(&path).unwrap_or(true) {
            None
        } else if is_unnamed && (is_private(&path) || is_private(&real)) {
            Some("may contain variable values or credentials")
        } else if is_wide && !checkout.tracked.contains(&real) {
            Some("git does not track")
        } else if collector.include(&path)? {
            let remark = || {
                format!(
                    "the path in `{file}` line {line} cannot be determined in advance, so the uploaded configuration includes \
                     every tracked file that could match"
                )
            };
            collector.remarks.extend(is_wide.then(remark));
            continue;
        } else {
            None
        };
        // Without a file that it requires, the engine fails by itself.
        let is_needed = access == Access::Optional || pattern.is_exact();
        // Excluding an untracked or private file is how people answer the doubt about it.
        let is_data = checkout.tracked.contains(&real) && !is_private(&real) && collector.rules.excludes(&real);
        let what = match doubt {
            Some(doubt)
                if is_needed || access == Access::Required && !is_wide && !is_above(&collector.tree.planned, &path) =>
            {
                format!(
                    "`{path}`, which {doubt}: to upload that file, write `include: [{path}]` in `plangate.yaml`; if the \
                     configuration does not read it, list it in `.terraformignore`"
                )
            }
            None if is_needed && (!pattern.is_guess() || is_data) => {
                if collector.rules.excludes(&path) || collector.rules.excludes(&real) {
                    format!("`{path}`, which `.terraformignore` excludes: change the path or that rule")
                } else {
                    format!(
                        "`{path}`, but state files, plan files and test files are never uploaded: change the path, or move the file"
                    )
                }
            }
            _ => {
                collector.remarks.insert(format!("the path in `{file}` line {line} could match files that are not uploaded: to upload such a file, list it \
                    under `include` in `plangate.yaml`"));
                continue;
            }
        };
        return Err(refusal(place, &what));
    }
    Ok(())
}
