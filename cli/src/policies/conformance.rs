//! `plangate conformance`

use std::borrow::Cow;
use std::path::{Path, PathBuf};

use include_dir::{Dir, include_dir};
use plangate_conformance::CaseFiles;
use plangate_rego::Sandbox;
use plangate_terminal::style::Tone;
use serde::Serialize;

use crate::args::offline::Conformance;
use crate::error::CliError;
use crate::exit::Exit;
use crate::files::text_file::{invalid, read_file};
use crate::format::{count, inert};
use crate::output::console::Console;

/// The maximum size of a file in a case, in bytes.
const FILE_LIMIT: u64 = 64 * 1024 * 1024;

/// The result of one case, as `--json` prints it.
#[derive(Serialize)]
struct CaseResult {
    case: String,
    holds: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    title: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    broken: Option<String>,
}

/// The cases of this version, for use without a checkout.
static BUILT_IN: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/../vectors");

/// Runs cases on the decision core of this program. Prints a line for each, and a summary.
///
/// Without an argument the cases are those in `vectors`, or the built-in ones if there is no such folder.
///
/// # Errors
/// A file cannot be read, or the folder has no case. A failed case is an exit code and not an error.
pub(crate) fn conformance(console: &Console, args: &Conformance) -> Result<Exit, CliError> {
    let engine = Sandbox::of_this_program();
    let default = Path::new("vectors");
    let cases = match &args.folder {
        Some(folder) => Cases::Folder(folder),
        None if default.is_dir() => Cases::Folder(default),
        None => Cases::BuiltIn,
    };
    let mut results = Vec::new();
    for path in cases.paths()? {
        let result = cases.run(&engine, &path)?;
        if !console.json {
            let (tone, text) = if result.holds { (Tone::Good, "holds") } else { (Tone::Bad, "BROKEN") };
            let detail = inert(result.title.as_deref().or(result.broken.as_deref()).unwrap_or_default());
            console.out(&format!("{} {}  {detail}\n", console.paint.tone(tone, text), inert(&result.case)))?;
        }
        results.push(result);
    }
    let broken = results.iter().filter(|result| !result.holds).count();
    if console.json {
        console.out_json(&serde_json::json!({"cases": results, "broken": broken}))?;
    } else {
        console.out(&format!("{}, {broken} broken\n", count(results.len() as u64, "case")))?;
    }
    Ok(if broken == 0 { Exit::Success } else { Exit::Error })
}

fn subfolders(folder: &Path) -> Result<Vec<PathBuf>, CliError> {
    let entries = std::fs::read_dir(folder).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    let entries = entries.map_err(|source| CliError::read(inert(&folder.to_string_lossy()), source))?;
    Ok(entries.iter().filter(|entry| entry.path().is_dir()).map(|entry| entry.file_name().into()).collect())
}

/// Cases, one folder each, which may be in a folder of their subject.
enum Cases<'a> {
    Folder(&'a Path),
    BuiltIn,
}

impl Cases<'_> {
    /// The relative paths of the cases, sorted by their names. There is at least one.
    fn paths(&self) -> Result<Vec<PathBuf>, CliError> {
        let mut paths: Vec<PathBuf> = match self {
            Self::BuiltIn => BUILT_IN.dirs().flat_map(Dir::dirs).map(|case| case.path().to_owned()).collect(),
            Self::Folder(folder) => {
                let is_case = |path: &PathBuf| folder.join(path).join("case.json").is_file();
                let (mut paths, groups): (Vec<_>, Vec<_>) = subfolders(folder)?.into_iter().partition(is_case);
                for group in groups {
                    paths.extend(subfolders(&folder.join(&group))?.iter().map(|name| group.join(name)).filter(is_case));
                }
                if paths.is_empty() {
                    return Err(invalid(folder, "no subdirectory contains a `case.json`"));
                }
                paths
            }
        };
        paths.sort_by(|left, right| (left.file_name(), left).cmp(&(right.file_name(), right)));
        Ok(paths)
    }

    /// A file of a case, if the case has it.
    fn file(&self, case: &Path, name: &str) -> Result<Option<Cow<'static, [u8]>>, CliError> {
        match self {
            Self::BuiltIn => Ok(BUILT_IN.get_file(case.join(name)).map(|file| file.contents().into())),
            Self::Folder(folder) => {
                let path = folder.join(case).join(name);
                if path.is_file() { read_file(&path, FILE_LIMIT).map(|bytes| Some(bytes.into())) } else { Ok(None) }
            }
        }
    }

    fn run(&self, engine: &Sandbox, path: &Path) -> Result<CaseResult, CliError> {
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        let file = |file: &str| self.file(path, file);
        let (case, document, policy) = (file("case.json")?, file("document.json")?, file("policy.json")?);
        let (verdict, projection) = (file("verdict.json")?, file("projection.json")?);
        let files = CaseFiles {
            case: case.as_deref().unwrap_or_default(),
            document: document.as_deref(),
            policy: policy.as_deref(),
            verdict: verdict.as_deref(),
            projection: projection.as_deref(),
        };
        Ok(match files.run(engine) {
            Ok(held) => CaseResult { case: name, holds: true, title: Some(held.title), broken: None },
            Err(broken) => CaseResult { case: name, holds: false, title: None, broken: Some(broken.to_string()) },
        })
    }
}
