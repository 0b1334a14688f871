//! Names the plans of a review.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Component, Path, PathBuf};

use crate::configuration::unit_of;

/// File names that say nothing about their plan.
const GENERIC_STEMS: [&str; 3] = ["plan", "tfplan", "default"];

/// Names plans by what differs in their paths: `out/prod/tfplan.json` is `prod`. Each has its number, if its file has several.
pub(crate) fn short_names(plans: &[(&Path, Option<usize>)]) -> Vec<String> {
    let files = Vec::from_iter(BTreeSet::from_iter(plans.iter().map(|(path, _)| *path)));
    let names = BTreeMap::from_iter(files.iter().zip(names_of_files(&files)));

    let name = |(path, number): &(&Path, Option<usize>)| {
        let number = number.map(|number| format!(" #{number}")).unwrap_or_default();
        names.get(path).cloned().unwrap_or_default() + &number
    };
    plans.iter().map(name).collect()
}

/// Names a plan by its path in its git repository, which is the same from every directory. `None` outside a repository.
pub(crate) fn in_repository(path: &Path, number: Option<usize>) -> Option<String> {
    if path == Path::new("-") {
        return None;
    }

    // Links stay, because a build system's link can lead to another directory each time.
    let file = std::path::absolute(path).ok()?;
    let file = file.components().fold(PathBuf::new(), |mut file, step| {
        if step == Component::ParentDir {
            file.pop();
        } else {
            file.push(step);
        }
        file
    });
    let file = unit_of(&file).zip(file.file_name()).map_or_else(|| file.clone(), |(unit, name)| unit.join(name));

    let top = file.ancestors().skip(1).find(|directory| directory.join(".git").exists())?;
    let number = number.map(|number| format!(" #{number}")).unwrap_or_default();
    Some(whole(file.strip_prefix(top).ok()?) + &number)
}

fn names_of_files(files: &[&Path]) -> Vec<String> {
    // The directories in Terragrunt's cache have random names.
    let in_units = files.iter().map(|file| Some(unit_of(file)?.join(file.file_name()?)));
    let in_units = Vec::from_iter(in_units.zip(files).map(|(moved, file)| moved.unwrap_or_else(|| file.to_path_buf())));

    let all = Vec::from_iter(in_units.iter().map(|path| steps(path)));
    let first = all.first().into_iter().flatten().enumerate();
    let common = first.take_while(|(index, step)| all.iter().all(|other| other.get(*index) == Some(step))).count();
    let common = if matches!(files, [only] if unit_of(only).is_some()) { 0 } else { common };

    let short = all.iter().map(|steps| steps.get(common..).unwrap_or_default().join("/")).collect();
    let are_distinct =
        |names: &Vec<String>| BTreeSet::from_iter(names.iter().filter(|name| !name.is_empty())).len() == files.len();
    let found = [short, in_units.iter().map(PathBuf::as_path).map(whole).collect()].into_iter().find(are_distinct);
    found.unwrap_or_else(|| files.iter().copied().map(whole).collect())
}

fn whole(path: &Path) -> String {
    if path == Path::new("-") { "standard input".to_owned() } else { path.to_string_lossy().into_owned() }
}

fn steps(path: &Path) -> Vec<String> {
    let components = path.components().filter(|component| *component != Component::CurDir);
    let mut steps =
        Vec::from_iter(components.map(|component| component.as_os_str().to_string_lossy().replace('/', "")));
    let file = steps.pop().unwrap_or_default();
    let stem = file.trim_end_matches(".json").trim_end_matches(".tfplan");
    steps.extend((!GENERIC_STEMS.contains(&stem)).then(|| stem.to_owned()));
    steps
}
