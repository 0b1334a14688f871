//! Tells which Terragrunt units have failed. Their common log names no unit, so each has to show a complete plan from the same run.

use std::collections::BTreeMap;
use std::path::{Component, Path, PathBuf};
use std::time::{Duration, SystemTime};

use plangate_files::FileError;
use serde::Deserialize;
use walkdir::WalkDir;

use crate::configuration::{TERRAGRUNT_CACHE, TERRAGRUNT_FILE, is_visible, unit_of};
use crate::engine_log::parse_time;
use crate::inputs::PlanInput;
use crate::plan_json::{PlanJson, directory_of};

/// A file gets its time from a coarser clock than the log, and a plan has whole seconds.
const FILE_CLOCK_TICK: Duration = Duration::from_millis(10);
const PLAN_CLOCK_TICK: Duration = Duration::from_secs(1);

/// Of several files of one unit, the last variant counts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum UnitResult {
    NoPlan,
    OldPlan,
    Planned,
    Errored,
}

/// The units of one run of Terragrunt.
pub(crate) struct Units {
    start: SystemTime,
    /// By their canonical directories, each with the path that the user knows.
    all: BTreeMap<PathBuf, (PathBuf, UnitResult)>,
}

impl Units {
    /// Finds the units below `directories`, and those of the `inputs`. Returns `None` if there are none.
    pub(crate) fn find<'p>(
        start: SystemTime,
        directories: impl Iterator<Item = &'p PathBuf>,
        inputs: &[PlanInput],
    ) -> Option<Self> {
        let entries = directories.flat_map(|top| WalkDir::new(top).into_iter().filter_entry(is_visible).flatten());
        let files = entries.filter(|entry| entry.file_name() == TERRAGRUNT_FILE);
        let found = Vec::from_iter(files.filter_map(|file| file.path().parent().map(Path::to_owned)));
        // The file that the units below it include can have the same name.
        let is_unit = |one: &&PathBuf| {
            one.join(TERRAGRUNT_CACHE).is_dir() || !found.iter().any(|other| other != *one && other.starts_with(one))
        };

        let mut units = Self { start, all: BTreeMap::new() };
        let directories =
            found.iter().filter(is_unit).map(PathBuf::as_path).chain(inputs.iter().filter_map(unit_of_input));
        directories.for_each(|unit| units.record(unit, UnitResult::NoPlan));
        (!units.all.is_empty()).then_some(units)
    }

    /// Whether the run has written the file. It is not opened.
    pub(crate) fn is_new(&mut self, input: &PlanInput) -> bool {
        let modified = input.path.metadata().and_then(|metadata| metadata.modified()).ok();
        if modified.is_some()
            && let Some(unit) = unit_of_input(input)
        {
            self.record(unit, UnitResult::OldPlan);
        }
        modified.is_some_and(|time| time + FILE_CLOCK_TICK >= self.start)
    }

    /// Whether the plan is complete, and from the run. A copy of an old file is a new file.
    pub(crate) fn is_planned(&mut self, input: &PlanInput, json: &PlanJson) -> bool {
        #[derive(Default, Deserialize)]
        #[serde(default)]
        struct Head {
            errored: bool,
            timestamp: String,
        }

        let head: Head = serde_json::from_slice(&json.bytes).unwrap_or_default();
        let result = match parse_time(&head.timestamp) {
            Some(time) if time + PLAN_CLOCK_TICK <= self.start => UnitResult::OldPlan,
            _ if head.errored => UnitResult::Errored,
            _ => UnitResult::Planned,
        };
        unit_of_input(input).into_iter().for_each(|unit| self.record(unit, result));
        result == UnitResult::Planned
    }

    /// Lists the units, each with whether it lacks a plan.
    pub(crate) fn roots(&self) -> Vec<(PathBuf, bool)> {
        self.all.values().map(|(unit, result)| (unit.clone(), *result != UnitResult::Planned)).collect()
    }

    /// Names the failed units. Unless the run `has_failed`, one without any plan was only left out.
    pub(crate) fn failed(&self, has_failed: bool) -> Vec<(String, FileError)> {
        let failed = self.all.values().filter_map(|(unit, result)| {
            let why = match result {
                UnitResult::Errored => "planning failed, so this unit is not reviewed",
                UnitResult::OldPlan => {
                    "this unit has failed or did not run; its plan is older than the log, and is not reviewed"
                }
                UnitResult::NoPlan if has_failed => "this unit has failed or did not run, and has no plan",
                UnitResult::NoPlan | UnitResult::Planned => return None,
            };
            Some((unit.to_string_lossy().into_owned(), FileError::invalid(unit, why)))
        });
        failed.collect()
    }

    fn record(&mut self, unit: &Path, result: UnitResult) {
        let short = PathBuf::from_iter(unit.components().filter(|step| *step != Component::CurDir));
        let short = if short.as_os_str().is_empty() { ".".into() } else { short };
        let (_, known) =
            self.all.entry(short.canonicalize().unwrap_or_else(|_| short.clone())).or_insert((short, result));
        *known = result.max(*known);
    }
}

pub(crate) fn unit_of_input(input: &PlanInput) -> Option<&Path> {
    let mut directories =
        [unit_of(&input.path), directory_of(&input.path), input.configuration.as_deref()].into_iter().flatten();
    directories.find(|directory| directory.join(TERRAGRUNT_FILE).is_file())
}
