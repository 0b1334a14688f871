//! Follows the expressions of a unit, of the files that it includes, and of those that it reads. It starts no program.

mod files;
mod functions;
mod merges;
mod names;
mod stacks;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::{OsStr, OsString};
use std::fs;
use std::ops::Range;
use std::path::{Component, Path, PathBuf};
use std::rc::Rc;

use plangate_hcl::eval::{AbstractValue, EvalScope, OriginSet, ValueOrigin, normalize_nfc};
use plangate_hcl::{Block, Body};

use self::merges::{deeply_merged, merged_configuration};
use self::stacks::Generator;
use super::references::{DEPENDENCY, Reference, references};
use crate::analysis::definitions::file_names;
use crate::configuration::config::parse_hcl;
use crate::content::names::{AUTOINCLUDE_FILE, STACK_FILE, UNIT_FILE, VALUES_FILE};
use crate::{BundleError, Limits, Source};

/// The most expressions inside each other, including local values and other files.
const DEPTH: usize = 100;

/// A file in Terragrunt's language.
pub(super) struct File {
    pub(super) path: PathBuf,
    pub(super) content: Vec<u8>,
    pub(super) body: Body,
}

/// A file and bytes in it.
type Span = (PathBuf, Range<usize>);

/// A dependency, after the merge of its blocks.
pub(super) struct Dependency {
    pub(super) name: String,
    pub(super) arguments: AbstractValue,
    /// The folder of the other unit, if it is known.
    pub(super) folder: Option<PathBuf>,
    pub(super) blocks: Vec<Span>,
    /// The outputs that Terragrunt computes with.
    pub(super) computed: BTreeSet<String>,
    /// Whether that can be any of them.
    pub(super) computes_all: bool,
}

/// All that the evaluation has used, besides the values.
#[derive(Default)]
pub(super) struct Trace {
    pub(super) files: BTreeMap<PathBuf, Rc<File>>,
    /// The files that the unit itself includes.
    pub(super) included: BTreeSet<PathBuf>,
    /// The files and folders that decide a value, whether they exist or not.
    pub(super) read: BTreeSet<PathBuf>,
    /// Those that can be secrets.
    pub(super) private: BTreeMap<PathBuf, ValueOrigin>,
    /// The files whose content it would use if they existed.
    pub(super) absent: BTreeSet<PathBuf>,
    /// The names that `find_in_parent_folders` has not found.
    pub(super) not_found: BTreeSet<String>,
    pub(super) dependencies: Vec<Dependency>,
    /// The references that the runner binds, each with its file and the number of its dependency.
    pub(super) bound_by_runner: Vec<(PathBuf, Reference, usize)>,
    /// The environment variables that it reads.
    pub(super) environment: BTreeSet<String>,
    /// Those that have neither a value nor a default.
    pub(super) unset: BTreeSet<String>,
    /// Those that the CI job withholds, and that it computes with or that set anything but an input. An origin cannot account for
    /// these, because they also decide what is absent, as in `get_env("STAGE", "") == "live" ? { size = 9 } : {}`.
    pub(super) needed_from_job: BTreeSet<String>,
    pub(super) commands: OriginSet,
    /// The first byte and the end of each `get_aws_account_id()`, by its file.
    pub(super) account_calls: BTreeMap<PathBuf, BTreeSet<(usize, usize)>>,
    /// The folders that stacks generate from files that git has, and the local folders that they are copies of.
    pub(super) generated: BTreeSet<PathBuf>,
    pub(super) stack_sources: BTreeSet<PathBuf>,
    /// Whether a function can use AWS credentials.
    pub(super) needs_credentials: bool,
    /// What keeps the unit from running, each with its place.
    pub(super) refusals: BTreeSet<(String, String)>,
}

/// A file, as a part of one configuration.
struct Frame {
    file: Rc<File>,
    /// The folder of the configuration. For an included file, that is the folder of the including one.
    folder: PathBuf,
    includes: Vec<Include>,
    /// The file beside it that Terragrunt merges over it.
    autoinclude: Option<Box<Self>>,
    locals: RefCell<BTreeMap<String, AbstractValue>>,
    /// `dependency`, `feature` and `values`, which all files of a configuration share.
    shared: Rc<RefCell<BTreeMap<&'static str, AbstractValue>>>,
}

struct Include {
    /// Empty for a block without a label.
    name: String,
    frame: Frame,
    strategy: String,
}

/// Evaluates one unit.
struct Evaluation<'a> {
    source: &'a Source,
    /// The top of the checkout. The top of the repository can be below it.
    root: &'a Path,
    limits: &'a Limits,
    found: RefCell<Trace>,
    /// The references to outputs that are only passed on to inputs, by their files and bytes.
    passed_references: RefCell<BTreeSet<(PathBuf, usize)>>,
    /// The files whose inputs other expressions can use.
    exposed: RefCell<BTreeSet<PathBuf>>,
    configurations: RefCell<BTreeMap<PathBuf, AbstractValue>>,
    /// By the folders that stacks generate.
    generators: RefCell<BTreeMap<PathBuf, Option<Generator>>>,
    depth: Cell<usize>,
}

/// The place of an expression.
#[derive(Clone, Copy)]
struct InFile<'a> {
    evaluation: &'a Evaluation<'a>,
    frame: &'a Frame,
}

/// The configuration of the unit in `source`, as `read_terragrunt_config` would give it.
pub(super) fn evaluate(source: &Source, root: &Path, limits: &Limits) -> Result<(AbstractValue, Trace), BundleError> {
    let evaluation = Evaluation {
        source,
        root,
        limits,
        found: RefCell::default(),
        passed_references: RefCell::default(),
        exposed: RefCell::default(),
        configurations: RefCell::default(),
        generators: RefCell::default(),
        depth: Cell::new(0),
    };
    let frame = evaluation.open(&clean(&source.planned().join(UNIT_FILE)))?;
    let passed_references: Vec<(&Frame, Reference)> = frame
        .all()
        .flat_map(|one| references(&one.file.body, &one.file.content).into_iter().map(move |found| (one, found)))
        .collect();
    evaluation
        .passed_references
        .replace(passed_references.iter().map(|(one, found)| (one.file.path.clone(), found.offset)).collect());
    let numbers = evaluation.define_shared_names(&frame);
    let configuration = evaluation.merged(&frame);
    let mut needed_from_job = std::mem::take(&mut evaluation.found.borrow_mut().needed_from_job);
    // What goes to the engine as a whole can have any output.
    let passed = ["inputs", "generate", "terraform", "remote_state"].map(|name| configuration.fields().remove(name));
    evaluation.in_file(&frame).scope().record_uses(passed.iter().flatten());
    let is_deep = frame.includes.iter().any(|include| include.strategy == "deep");
    let inputs: Vec<AbstractValue> = frame.all().map(|one| evaluation.in_file(one).attribute("inputs")).collect();
    let mut found = evaluation.found.take();
    let mut settings = configuration.fields();
    // Each input is judged with its variable, and `locals`, the backend and `iam_*` do not reach the plan.
    settings
        .retain(|name, _| !["inputs", "locals", "remote_state"].contains(&name.as_str()) && !name.starts_with("iam_"));
    for origin in settings
        .values()
        .chain(found.dependencies.iter().map(|one| &one.arguments))
        .flat_map(AbstractValue::all_origins)
    {
        if let ValueOrigin::Withheld(name) = origin {
            needed_from_job.insert(name);
        }
    }
    found.needed_from_job = needed_from_job;
    for (one, reference) in passed_references {
        let Some(&number) = numbers.get(&reference.dependency) else { continue };
        // A deep merge looks into the values.
        let is_merged =
            is_deep && inputs.iter().filter(|inputs| inputs.get(&reference.input).can_be_present()).count() > 1;
        if is_merged || evaluation.exposed.borrow().contains(&one.file.path) {
            let dependency = found.dependencies.get_mut(number);
            dependency.into_iter().for_each(|dependency| dependency.computed.extend(reference.path.first().cloned()));
        } else {
            found.bound_by_runner.push((one.file.path.clone(), reference, number));
        }
    }
    found.included = frame.includes.iter().map(|include| include.frame.file.path.clone()).collect();
    Ok((configuration, found))
}

impl Frame {
    /// Its included files, itself and its autoinclude, the weakest first.
    fn all(&self) -> impl Iterator<Item = &Self> {
        self.includes.iter().map(|include| &include.frame).chain([self]).chain(self.autoinclude.as_deref())
    }

    /// Where the file itself is.
    fn own_folder(&self) -> &Path {
        self.file.path.parent().unwrap_or(&self.folder)
    }
}

impl<'a> Evaluation<'a> {
    const fn in_file(&'a self, frame: &'a Frame) -> InFile<'a> {
        InFile { evaluation: self, frame }
    }

    /// A path for people.
    fn shown(&self, path: &Path) -> String {
        path.strip_prefix(self.source.top()).unwrap_or(path).to_string_lossy().into_owned()
    }

    fn parse(&self, path: &Path) -> Result<Rc<File>, BundleError> {
        if let Some(file) = self.found.borrow().files.get(path) {
            return Ok(Rc::clone(file));
        }
        self.found.borrow_mut().read.insert(path.to_owned());
        let shown = self.shown(path);
        if !path.starts_with(self.root) || shown.ends_with(".json") {
            let rule = "plangate reads the files of a unit only in the repository, and not as JSON";
            return Err(BundleError::unit(format!("the unit uses `{shown}`, but {rule}")));
        }
        let content = fs::read(path).map_err(BundleError::io("read", &shown))?;
        let file = Rc::new(File { path: path.to_owned(), body: parse_hcl(&shown, &content, self.limits)?, content });
        self.found.borrow_mut().files.insert(path.to_owned(), Rc::clone(&file));
        Ok(file)
    }

    /// A file with those that it includes.
    fn open(&self, path: &Path) -> Result<Frame, BundleError> {
        let (folder, shared) = (path.parent().unwrap_or(path), Rc::default());
        let frame = |file| Frame {
            file,
            folder: folder.to_owned(),
            includes: Vec::new(),
            autoinclude: None,
            locals: RefCell::default(),
            shared: Rc::clone(&shared),
        };
        let (own, mut includes) = (frame(self.parse(path)?), Vec::new());
        if folder.join(VALUES_FILE).is_file() {
            let values = frame(self.parse(&folder.join(VALUES_FILE))?);
            let values = self.with_stack_origins(&folder.join(VALUES_FILE), self.in_file(&values).own());
            own.shared.borrow_mut().insert("values", values);
        }
        for block in own.file.body.blocks_of("include") {
            let in_file = self.in_file(&own);
            let arguments = body_value(&in_file.scope(), &block.body);
            let found = arguments.get("path").to_exact_string().map(|path| clean(&folder.join(path)));
            let Some(included) = found.filter(|path| path.is_file()) else {
                let place = in_file.place(block.line);
                return Err(BundleError::unit(format!("{place}: the file of `include` was not found")));
            };
            let (name, strategy) = (block.label().unwrap_or_default().to_owned(), arguments.get("merge_strategy"));
            let strategy = if strategy.can_be_present() {
                strategy.to_exact_string().unwrap_or("deep".to_owned())
            } else {
                String::new()
            };
            if self.autoinclude_of(&included).is_some() {
                let place = in_file.place(block.line);
                let rule = "plangate reads that file only beside a unit: move its content into the included file";
                return Err(BundleError::unit(format!(
                    "{place}: the included file has a `{AUTOINCLUDE_FILE}`, but {rule}"
                )));
            }
            includes.push(Include { name, frame: frame(self.parse(&included)?), strategy });
        }
        let mut autoinclude = None;
        if let Some(path) = self.autoinclude_of(path) {
            let file = self.parse(&path)?;
            if file.body.blocks_of("include").next().is_some() {
                let shown = self.shown(&path);
                return Err(BundleError::unit(format!("`{shown}` has an `include`: move that into `{UNIT_FILE}`")));
            }
            autoinclude = Some(Box::new(frame(file)));
        }
        Ok(Frame { includes, autoinclude, ..own })
    }

    /// The file that Terragrunt merges over the configuration at `path`. It does so for each one in that folder, not only for a unit.
    fn autoinclude_of(&self, path: &Path) -> Option<PathBuf> {
        if path.ends_with(AUTOINCLUDE_FILE) || path.ends_with(STACK_FILE) {
            return None;
        }
        let autoinclude = path.with_file_name(AUTOINCLUDE_FILE);
        self.found.borrow_mut().read.insert(autoinclude.clone());
        if !autoinclude.is_file() {
            self.found.borrow_mut().absent.insert(autoinclude);
            return None;
        }
        Some(autoinclude)
    }

    /// Evaluates `feature` and `dependency`. Returns the number of each dependency.
    fn define_shared_names(&self, frame: &Frame) -> BTreeMap<String, usize> {
        let features = self.blocks(frame, "feature").into_iter().map(|(name, (arguments, _))| {
            (name, AbstractValue::object([("value".to_owned(), arguments.get("default"))]))
        });
        frame.shared.borrow_mut().insert("feature", AbstractValue::object(features));
        let (mut numbers, mut all) = (BTreeMap::new(), BTreeMap::new());
        for (name, (arguments, blocks)) in self.blocks(frame, DEPENDENCY) {
            let folder = arguments.get("config_path").to_exact_string().map(|path| unit_folder(&frame.folder, &path));
            let dependencies = &mut self.found.borrow_mut().dependencies;
            let outputs = AbstractValue::unknown().with_origins([ValueOrigin::Outputs(dependencies.len())]);
            let others = ValueOrigin::Unclear(format!("an argument of the dependency `{name}`"));
            let dependency =
                AbstractValue::object([("outputs".to_owned(), outputs)]).with_other_fields([others].into());
            all.insert(name.clone(), dependency);
            numbers.insert(name.clone(), dependencies.len());
            dependencies.push(Dependency {
                name,
                arguments,
                folder,
                blocks,
                computed: BTreeSet::new(),
                computes_all: false,
            });
        }
        frame.shared.borrow_mut().insert(DEPENDENCY, AbstractValue::object(all));
        numbers
    }

    /// The blocks of a kind in all files of a configuration, merged by their names.
    fn blocks(&self, frame: &Frame, kind: &str) -> BTreeMap<String, (AbstractValue, Vec<Span>)> {
        let mut merged: BTreeMap<String, (AbstractValue, Vec<_>)> = BTreeMap::new();
        let strategies = frame.includes.iter().map(|include| (&include.frame, include.strategy == "deep"));
        let own = frame.autoinclude.as_deref().into_iter().chain([frame]).map(|one| (one, false));
        for (one, is_deep) in own.chain(strategies.rev()) {
            for block in one.file.body.blocks_of(kind) {
                let (name, own) =
                    (block.label().unwrap_or_default().to_owned(), body_value(&self.in_file(one).scope(), &block.body));
                let (arguments, blocks) = merged.entry(name).or_insert_with(|| (AbstractValue::failure(), Vec::new()));
                if blocks.is_empty() {
                    *arguments = own;
                } else if is_deep {
                    *arguments = deeply_merged(&own, arguments);
                }
                blocks.push((one.file.path.clone(), block.span.clone()));
            }
        }
        merged
    }

    /// A configuration after the merge of its includes.
    fn merged(&self, frame: &Frame) -> AbstractValue {
        let mut merged = self.in_file(frame).own();
        if let Some(autoinclude) = &frame.autoinclude {
            let mut added = self.in_file(autoinclude).own().fields();
            added.remove("locals");
            merged = merged_configuration(&merged, &AbstractValue::object(added), false);
        }
        for include in frame.includes.iter().rev() {
            let included = self.in_file(&include.frame).own();
            if include.strategy != "no_merge" {
                merged = merged_configuration(&included, &merged, include.strategy == "deep");
            }
        }
        merged
    }

    /// The result of `read_terragrunt_config`.
    fn configuration(&self, path: &Path) -> Result<AbstractValue, BundleError> {
        if let Some(known) = self.configurations.borrow().get(path) {
            return Ok(known.clone());
        }
        let frame = self.open(path)?;
        self.exposed.borrow_mut().extend(frame.all().map(|one| one.file.path.clone()));
        self.define_shared_names(&frame);
        let whole = with_other_fields(&self.merged(&frame));
        self.configurations.borrow_mut().insert(path.to_owned(), whole.clone());
        Ok(whole)
    }
}

impl InFile<'_> {
    fn scope(&self) -> EvalScope<Self> {
        EvalScope::new(*self)
    }

    fn place(&self, line: usize) -> String {
        format!("{}:{line}", self.evaluation.shown(&self.frame.file.path))
    }

    /// Something that plangate cannot follow.
    fn unclear(&self, what: &str, line: usize) -> ValueOrigin {
        ValueOrigin::Unclear(format!("{what} in {}", self.place(line)))
    }

    /// The origins of all that the file itself says.
    fn file_origins(&self) -> OriginSet {
        let file = &self.frame.file.path;
        self.evaluation.generated_origins(file).unwrap_or_else(|| self.evaluation.private(file).into_iter().collect())
    }

    fn attribute(&self, name: &str) -> AbstractValue {
        self.frame.file.body.value(name).map_or_else(AbstractValue::failure, |value| self.scope().evaluate(value))
    }

    /// The arguments and blocks of the file, without its includes.
    fn own(&self) -> AbstractValue {
        let mut fields = body_value(&self.scope(), &self.frame.file.body).with_origins(self.file_origins()).fields();
        fields.insert("locals".to_owned(), self.locals());
        fields.extend(self.frame.shared.borrow().get(DEPENDENCY).map(|all| (DEPENDENCY.to_owned(), all.clone())));
        AbstractValue::object(fields)
    }
}

/// Arguments by their names, and blocks by their kinds and labels.
fn body_value(scope: &EvalScope<InFile<'_>>, body: &Body) -> AbstractValue {
    let arguments = body.attributes.iter().map(|argument| (argument.key.clone(), scope.evaluate(&argument.value)));
    let is_open = |block: &&Block| !matches!(block.kind.as_str(), "locals" | "include" | "feature" | DEPENDENCY);
    body.blocks.iter().filter(is_open).fold(AbstractValue::object(arguments), |all, block| {
        let names = [&block.kind].into_iter().chain(&block.labels).rev();
        let nested =
            names.fold(body_value(scope, &block.body), |inner, name| AbstractValue::object([(name.clone(), inner)]));
        all.merge_with(&nested, &|_, earlier, later| earlier.merge(later))
    })
}

/// Terragrunt gives a configuration further fields, which can repeat any of its values.
fn with_other_fields(configuration: &AbstractValue) -> AbstractValue {
    let fields = configuration.fields();
    let origins = fields.iter().filter(|(name, _)| *name != DEPENDENCY).flat_map(|(_, field)| field.all_origins());
    configuration.with_other_fields(origins.collect())
}

/// The folder of the unit that `path` names from `folder`.
pub(super) fn unit_folder(folder: &Path, path: &str) -> PathBuf {
    let mut found = clean(&folder.join(path));
    if found.ends_with(UNIT_FILE) {
        found.pop();
    }
    found
}

/// An absolute path without `.` and `..`.
pub(super) fn clean(path: &Path) -> PathBuf {
    let mut clean = PathBuf::new();
    for part in path.components() {
        if part == Component::ParentDir {
            clean.pop();
        } else {
            clean.push(as_on_disk(&clean, part.as_os_str()));
        }
    }
    clean
}

/// A text has composed letters, while macOS often stores a name with separate accents, and finds it under both.
fn as_on_disk(folder: &Path, name: &OsStr) -> OsString {
    if name.is_ascii() {
        return name.to_owned();
    }
    let mut names = file_names(folder);
    if names.iter().any(|stored| name == stored.as_str()) {
        return name.to_owned();
    }
    names.retain(|stored| name == normalize_nfc(stored.clone()).as_str());
    names.pop().map_or_else(|| name.to_owned(), OsString::from)
}
