//! Taint analysis of a unit, and of the files that it includes or reads. It starts no process.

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

use plangate_bundle::unit_support::{UNIT_FILE, file_names, parse_hcl};
use plangate_bundle::{BundleError, Limits, STACK_FILE, Source};
use plangate_hcl::eval::{AbstractValue, EvalScope, OriginSet, ValueOrigin, normalize_nfc};
use plangate_hcl::{Block, Body};

use self::merges::{deep_merge, merge_configurations};
use crate::references::{DEPENDENCY, OutputReference, find_output_references};
use crate::stack_files::{AUTOINCLUDE_FILE, VALUES_FILE};

/// The maximum nesting of expressions, counted through locals and other files.
const MAX_NESTING_LEVELS: usize = 100;

/// A parsed Terragrunt configuration file.
pub(crate) struct ConfigFile {
    pub(crate) path: PathBuf,
    pub(crate) content: Vec<u8>,
    pub(crate) body: Body,
}

/// A byte range in a file.
type FileSpan = (PathBuf, Range<usize>);

/// A `dependency` block, merged across includes.
pub(crate) struct DependencyBlock {
    pub(crate) name: String,
    pub(crate) arguments: AbstractValue,
    /// The directory of the other unit, if it is known.
    pub(crate) directory: Option<PathBuf>,
    pub(crate) blocks: Vec<FileSpan>,
    /// The outputs that Terragrunt computes with.
    pub(crate) computed: BTreeSet<String>,
    /// Whether Terragrunt can compute with any output.
    pub(crate) computes_all: bool,
}

/// The files, dependencies and environment that an evaluation used.
#[derive(Default)]
pub(crate) struct EvalTrace {
    pub(crate) files: BTreeMap<PathBuf, Rc<ConfigFile>>,
    /// The files that the unit itself includes.
    pub(crate) included: BTreeSet<PathBuf>,
    /// The files and directories that decide a value, whether they exist or not.
    pub(crate) read: BTreeSet<PathBuf>,
    /// The files read that can contain secrets.
    pub(crate) private: BTreeMap<PathBuf, ValueOrigin>,
    /// The missing files that would be read if they existed.
    pub(crate) absent: BTreeSet<PathBuf>,
    /// The names that `find_in_parent_folders` has not found.
    pub(crate) not_found: BTreeSet<String>,
    pub(crate) dependencies: Vec<DependencyBlock>,
    pub(crate) bound_by_runner: Vec<BoundReference>,
    /// The environment variables that the unit reads.
    pub(crate) environment: BTreeSet<String>,
    /// The environment variables that have neither a value nor a default.
    pub(crate) unset: BTreeSet<String>,
    /// The environment variables that the CI job withholds, and that the unit computes with or uses outside its inputs.
    /// Origins cannot track these, because they also decide which fields are absent, as in
    /// `get_env("STAGE", "") == "live" ? { size = 9 } : {}`.
    pub(crate) needed_from_job: BTreeSet<String>,
    pub(crate) commands: OriginSet,
    /// The byte range of each `get_aws_account_id()` call, by file.
    pub(crate) account_calls: BTreeMap<PathBuf, BTreeSet<(usize, usize)>>,
    /// The directories that stacks generate from files in git.
    pub(crate) generated: BTreeSet<PathBuf>,
    /// The local directories from which stacks copy them.
    pub(crate) stack_sources: BTreeSet<PathBuf>,
    /// Whether a function can use AWS credentials.
    pub(crate) needs_credentials: bool,
    /// The errors that prevent the unit from running, as pairs of location and message.
    pub(crate) errors: BTreeSet<(String, String)>,
}

/// A reference to an output that the runner binds.
#[derive(Debug)]
pub(crate) struct BoundReference {
    pub(crate) file: PathBuf,
    pub(crate) reference: OutputReference,
    /// The index among the unit's dependencies.
    pub(crate) dependency: usize,
}

/// The evaluation state of one file within a configuration.
struct FileFrame {
    file: Rc<ConfigFile>,
    /// The directory of the configuration. For an included file, that is the directory of the including one.
    directory: PathBuf,
    includes: Vec<IncludeBlock>,
    /// The sibling file that Terragrunt merges over this one.
    autoinclude: Option<Box<Self>>,
    locals: RefCell<BTreeMap<String, AbstractValue>>,
    /// `dependency`, `feature` and `values`, which all files of a configuration share.
    shared: Rc<RefCell<BTreeMap<&'static str, AbstractValue>>>,
}

struct IncludeBlock {
    /// The block's label, or an empty string if it has none.
    name: String,
    frame: FileFrame,
    strategy: String,
}

/// The contribution of a `unit` or `stack` block to the directory that it generates.
#[derive(Clone)]
struct StackBlock {
    /// The block's `values`.
    values: AbstractValue,
    /// The origins of the block's `source`, and of the file copied from there.
    source: OriginSet,
    /// The origins of the block's `autoinclude`, if it has one.
    autoinclude: Option<OriginSet>,
    /// Whether a git diff shows every change to the stack file and to a local source.
    is_in_git: bool,
}

/// Evaluates one unit.
struct UnitEvaluator<'a> {
    source: &'a Source,
    /// The root of the git checkout. The repository root, which has `plangate.yaml`, can be a subdirectory.
    root: &'a Path,
    limits: &'a Limits,
    trace: RefCell<EvalTrace>,
    /// The output references that are passed unchanged to inputs, by file and byte offset.
    passed_references: RefCell<BTreeSet<(PathBuf, usize)>>,
    /// The files whose inputs other expressions can use.
    exposed: RefCell<BTreeSet<PathBuf>>,
    configurations: RefCell<BTreeMap<PathBuf, AbstractValue>>,
    /// Memoized stack blocks, keyed by the directory that they generate.
    stack_blocks: RefCell<BTreeMap<PathBuf, Option<StackBlock>>>,
    depth: Cell<usize>,
}

/// The context for evaluating the expressions of one file.
#[derive(Clone, Copy)]
struct FileContext<'a> {
    evaluation: &'a UnitEvaluator<'a>,
    frame: &'a FileFrame,
}

/// Evaluates the unit in `source` to the value that `read_terragrunt_config` would return.
pub(crate) fn evaluate(
    source: &Source,
    root: &Path,
    limits: &Limits,
) -> Result<(AbstractValue, EvalTrace), BundleError> {
    let evaluation = UnitEvaluator {
        source,
        root,
        limits,
        trace: RefCell::default(),
        passed_references: RefCell::default(),
        exposed: RefCell::default(),
        configurations: RefCell::default(),
        stack_blocks: RefCell::default(),
        depth: Cell::new(0),
    };

    let frame = evaluation.load(&normalize_path(&source.planned().join(UNIT_FILE)))?;
    let mut passed_references = Vec::new();
    for member in frame.all() {
        for reference in find_output_references(&member.file.body, &member.file.content) {
            evaluation.passed_references.borrow_mut().insert((member.file.path.clone(), reference.offset));
            passed_references.push((member, reference));
        }
    }

    let indexes = evaluation.define_shared_names(&frame);
    let configuration = evaluation.evaluate_merged(&frame);
    let mut needed_from_job = std::mem::take(&mut evaluation.trace.borrow_mut().needed_from_job);

    // A value that reaches the engine as a whole can contain any output.
    let passed = ["inputs", "generate", "terraform", "remote_state"].map(|name| configuration.fields().remove(name));
    evaluation.context(&frame).scope().record_uses(passed.iter().flatten());

    let is_deep = frame.includes.iter().any(|include| include.strategy == "deep");
    let inputs: Vec<AbstractValue> = frame.all().map(|member| evaluation.context(member).attribute("inputs")).collect();
    let mut trace = evaluation.trace.take();

    let mut settings = configuration.fields();
    // Inputs are checked later, against their variables. `locals`, the backend and `iam_*` do not reach the plan.
    settings
        .retain(|name, _| !["inputs", "locals", "remote_state"].contains(&name.as_str()) && !name.starts_with("iam_"));
    let arguments = trace.dependencies.iter().map(|dependency| &dependency.arguments);
    for origin in settings.values().chain(arguments).flat_map(AbstractValue::all_origins) {
        if let ValueOrigin::Withheld(name) = origin {
            needed_from_job.insert(name);
        }
    }
    trace.needed_from_job = needed_from_job;

    for (member, reference) in passed_references {
        let Some(&index) = indexes.get(&reference.dependency) else { continue };
        // A deep merge looks into the values.
        let is_merged =
            is_deep && inputs.iter().filter(|inputs| inputs.get(&reference.input).can_be_present()).count() > 1;
        if is_merged || evaluation.exposed.borrow().contains(&member.file.path) {
            if let Some(dependency) = trace.dependencies.get_mut(index) {
                dependency.computed.extend(reference.path.first().cloned());
            }
        } else {
            trace.bound_by_runner.push(BoundReference { file: member.file.path.clone(), reference, dependency: index });
        }
    }

    trace.included = frame.includes.iter().map(|include| include.frame.file.path.clone()).collect();
    Ok((configuration, trace))
}

impl FileFrame {
    /// Returns the included files, this file and its autoinclude, in increasing precedence.
    fn all(&self) -> impl Iterator<Item = &Self> {
        self.includes.iter().map(|include| &include.frame).chain([self]).chain(self.autoinclude.as_deref())
    }

    /// Returns the directory that contains the file itself.
    fn own_directory(&self) -> &Path {
        self.file.path.parent().unwrap_or(&self.directory)
    }
}

impl<'a> UnitEvaluator<'a> {
    const fn context(&'a self, frame: &'a FileFrame) -> FileContext<'a> {
        FileContext { evaluation: self, frame }
    }

    /// Formats a path for messages, relative to the repository root.
    fn display_path(&self, path: &Path) -> String {
        path.strip_prefix(self.source.top()).unwrap_or(path).to_string_lossy().into_owned()
    }

    fn parse(&self, path: &Path) -> Result<Rc<ConfigFile>, BundleError> {
        if let Some(file) = self.trace.borrow().files.get(path) {
            return Ok(Rc::clone(file));
        }

        self.trace.borrow_mut().read.insert(path.to_owned());
        let shown = self.display_path(path);
        if !path.starts_with(self.root) || shown.ends_with(".json") {
            let rule = "plangate reads only Terragrunt files that are inside the repository and are not JSON";
            return Err(BundleError::unit(format!("the Terragrunt unit uses `{shown}`, but {rule}")));
        }

        let content = fs::read(path).map_err(BundleError::io("read", &shown))?;
        let file =
            Rc::new(ConfigFile { path: path.to_owned(), body: parse_hcl(&shown, &content, self.limits)?, content });
        self.trace.borrow_mut().files.insert(path.to_owned(), Rc::clone(&file));
        Ok(file)
    }

    /// Loads a configuration file with its values, includes and autoinclude.
    fn load(&self, path: &Path) -> Result<FileFrame, BundleError> {
        let directory = path.parent().unwrap_or(path);
        let shared = Rc::default();
        let frame = |file| FileFrame {
            file,
            directory: directory.to_owned(),
            includes: Vec::new(),
            autoinclude: None,
            locals: RefCell::default(),
            shared: Rc::clone(&shared),
        };

        let own = frame(self.parse(path)?);
        let mut includes = Vec::new();
        if directory.join(VALUES_FILE).is_file() {
            let values = frame(self.parse(&directory.join(VALUES_FILE))?);
            let values = self.with_stack_origins(&directory.join(VALUES_FILE), self.context(&values).evaluate_file());
            own.shared.borrow_mut().insert("values", values);
        }

        for block in own.file.body.blocks_of("include") {
            let context = self.context(&own);
            let arguments = evaluate_body(&context.scope(), &block.body);
            let resolved = arguments.get("path").to_exact_string().map(|path| normalize_path(&directory.join(path)));
            let Some(included) = resolved.filter(|path| path.is_file()) else {
                let location = context.location(block.line);
                return Err(BundleError::unit(format!("{location}: the file that `include` points to was not found")));
            };

            let name = block.label().unwrap_or_default().to_owned();
            let strategy = arguments.get("merge_strategy");
            let strategy = if strategy.can_be_present() {
                strategy.to_exact_string().unwrap_or("deep".to_owned())
            } else {
                String::new()
            };

            if self.find_autoinclude(&included).is_some() {
                let location = context.location(block.line);
                let rule = "plangate reads such a file only in a unit's own directory: move its content into the included file";
                return Err(BundleError::unit(format!(
                    "{location}: there is a `{AUTOINCLUDE_FILE}` next to the included file, but {rule}"
                )));
            }
            includes.push(IncludeBlock { name, frame: frame(self.parse(&included)?), strategy });
        }

        let mut autoinclude = None;
        if let Some(path) = self.find_autoinclude(path) {
            let file = self.parse(&path)?;
            if file.body.blocks_of("include").next().is_some() {
                let shown = self.display_path(&path);
                return Err(BundleError::unit(format!(
                    "`{shown}` has an `include` block, which plangate does not support there: move the block into `{UNIT_FILE}`"
                )));
            }
            autoinclude = Some(Box::new(frame(file)));
        }

        Ok(FileFrame { includes, autoinclude, ..own })
    }

    /// Finds the file that Terragrunt merges over the configuration at `path`. It applies to every configuration in
    /// that directory, not only to a unit.
    fn find_autoinclude(&self, path: &Path) -> Option<PathBuf> {
        if path.ends_with(AUTOINCLUDE_FILE) || path.ends_with(STACK_FILE) {
            return None;
        }

        let autoinclude = path.with_file_name(AUTOINCLUDE_FILE);
        self.trace.borrow_mut().read.insert(autoinclude.clone());
        if !autoinclude.is_file() {
            self.trace.borrow_mut().absent.insert(autoinclude);
            return None;
        }
        Some(autoinclude)
    }

    /// Evaluates the `feature` and `dependency` blocks, and returns the index of each dependency.
    fn define_shared_names(&self, frame: &FileFrame) -> BTreeMap<String, usize> {
        let features = self.merge_blocks(frame, "feature").into_iter().map(|(name, (arguments, _))| {
            (name, AbstractValue::object([("value".to_owned(), arguments.get("default"))]))
        });
        frame.shared.borrow_mut().insert("feature", AbstractValue::object(features));

        let mut indexes = BTreeMap::new();
        let mut all = BTreeMap::new();
        for (name, (arguments, blocks)) in self.merge_blocks(frame, DEPENDENCY) {
            let directory = arguments
                .get("config_path")
                .to_exact_string()
                .map(|path| resolve_unit_directory(&frame.directory, &path));
            let dependencies = &mut self.trace.borrow_mut().dependencies;
            let outputs = AbstractValue::unknown().with_origins([ValueOrigin::Outputs(dependencies.len())]);
            let others = ValueOrigin::Unclear(format!("an argument of the dependency `{name}`"));
            let dependency =
                AbstractValue::object([("outputs".to_owned(), outputs)]).with_other_fields([others].into());

            all.insert(name.clone(), dependency);
            indexes.insert(name.clone(), dependencies.len());
            dependencies.push(DependencyBlock {
                name,
                arguments,
                directory,
                blocks,
                computed: BTreeSet::new(),
                computes_all: false,
            });
        }

        frame.shared.borrow_mut().insert(DEPENDENCY, AbstractValue::object(all));
        indexes
    }

    /// Merges the blocks of one kind across all files of a configuration, by label.
    fn merge_blocks(&self, frame: &FileFrame, kind: &str) -> BTreeMap<String, (AbstractValue, Vec<FileSpan>)> {
        let mut merged: BTreeMap<String, (AbstractValue, Vec<_>)> = BTreeMap::new();
        let strategies = frame.includes.iter().map(|include| (&include.frame, include.strategy == "deep"));
        let own = frame.autoinclude.as_deref().into_iter().chain([frame]).map(|member| (member, false));

        for (member, is_deep) in own.chain(strategies.rev()) {
            for block in member.file.body.blocks_of(kind) {
                let name = block.label().unwrap_or_default().to_owned();
                let own = evaluate_body(&self.context(member).scope(), &block.body);
                let (arguments, blocks) = merged.entry(name).or_insert_with(|| (AbstractValue::failure(), Vec::new()));
                if blocks.is_empty() {
                    *arguments = own;
                } else if is_deep {
                    *arguments = deep_merge(&own, arguments);
                }
                blocks.push((member.file.path.clone(), block.span.clone()));
            }
        }

        merged
    }

    /// Evaluates a configuration, and merges it with its includes and autoinclude.
    fn evaluate_merged(&self, frame: &FileFrame) -> AbstractValue {
        let mut merged = self.context(frame).evaluate_file();
        if let Some(autoinclude) = &frame.autoinclude {
            let mut added = self.context(autoinclude).evaluate_file().fields();
            added.remove("locals");
            merged = merge_configurations(&merged, &AbstractValue::object(added), false);
        }

        for include in frame.includes.iter().rev() {
            let included = self.context(&include.frame).evaluate_file();
            if include.strategy != "no_merge" {
                merged = merge_configurations(&included, &merged, include.strategy == "deep");
            }
        }

        merged
    }

    /// Loads and evaluates another configuration, and memoizes the result.
    fn load_configuration(&self, path: &Path) -> Result<AbstractValue, BundleError> {
        if let Some(known) = self.configurations.borrow().get(path) {
            return Ok(known.clone());
        }

        let frame = self.load(path)?;
        self.exposed.borrow_mut().extend(frame.all().map(|member| member.file.path.clone()));
        self.define_shared_names(&frame);
        let whole = with_other_fields(&self.evaluate_merged(&frame));

        self.configurations.borrow_mut().insert(path.to_owned(), whole.clone());
        Ok(whole)
    }
}

impl FileContext<'_> {
    fn scope(&self) -> EvalScope<Self> {
        EvalScope::new(*self)
    }

    fn location(&self, line: usize) -> String {
        format!("{}:{line}", self.evaluation.display_path(&self.frame.file.path))
    }

    /// Returns the origin for a construct that plangate cannot analyze.
    fn unclear_origin(&self, subject: &str, line: usize) -> ValueOrigin {
        ValueOrigin::Unclear(format!("{subject} in {}", self.location(line)))
    }

    /// Returns the origins that apply to everything written in this file.
    fn file_origins(&self) -> OriginSet {
        let file = &self.frame.file.path;
        self.evaluation
            .generated_origins(file)
            .unwrap_or_else(|| self.evaluation.private_file_origin(file).into_iter().collect())
    }

    fn attribute(&self, name: &str) -> AbstractValue {
        self.frame.file.body.value(name).map_or_else(AbstractValue::failure, |value| self.scope().evaluate(value))
    }

    /// Evaluates the file's own arguments and blocks, without its includes.
    fn evaluate_file(&self) -> AbstractValue {
        let mut fields = evaluate_body(&self.scope(), &self.frame.file.body).with_origins(self.file_origins()).fields();
        fields.insert("locals".to_owned(), self.evaluate_locals());
        fields.extend(self.frame.shared.borrow().get(DEPENDENCY).map(|all| (DEPENDENCY.to_owned(), all.clone())));
        AbstractValue::object(fields)
    }
}

/// Evaluates a body to an object. Arguments are keyed by name, and blocks by kind and labels.
fn evaluate_body(scope: &EvalScope<FileContext<'_>>, body: &Body) -> AbstractValue {
    let arguments = body.attributes.iter().map(|argument| (argument.key.clone(), scope.evaluate(&argument.value)));
    let is_open = |block: &&Block| !matches!(block.kind.as_str(), "locals" | "include" | "feature" | DEPENDENCY);
    body.blocks.iter().filter(is_open).fold(AbstractValue::object(arguments), |all, block| {
        let names = [&block.kind].into_iter().chain(&block.labels).rev();
        let nested =
            names.fold(evaluate_body(scope, &block.body), |inner, name| AbstractValue::object([(name.clone(), inner)]));
        all.merge_with(&nested, &|_, earlier, later| earlier.merge(later))
    })
}

/// Adds the unknown fields that Terragrunt exposes on a configuration. They can repeat any of its values.
fn with_other_fields(configuration: &AbstractValue) -> AbstractValue {
    let fields = configuration.fields();
    let origins = fields.iter().filter(|(name, _)| *name != DEPENDENCY).flat_map(|(_, field)| field.all_origins());
    configuration.with_other_fields(origins.collect())
}

/// Resolves a dependency's `path`, relative to `directory`, to the other unit's directory.
pub(crate) fn resolve_unit_directory(directory: &Path, path: &str) -> PathBuf {
    let mut resolved = normalize_path(&directory.join(path));
    if resolved.ends_with(UNIT_FILE) {
        resolved.pop();
    }
    resolved
}

/// Removes `.` and `..` from an absolute path, without following symlinks.
pub(crate) fn normalize_path(path: &Path) -> PathBuf {
    let mut normalize_path = PathBuf::new();
    for part in path.components() {
        if part == Component::ParentDir {
            normalize_path.pop();
        } else {
            normalize_path.push(spelling_on_disk(&normalize_path, part.as_os_str()));
        }
    }
    normalize_path
}

/// Returns the spelling of `name` on disk. HCL strings are in Unicode NFC, while macOS often stores decomposed names
/// and accepts both forms.
fn spelling_on_disk(directory: &Path, name: &OsStr) -> OsString {
    if name.is_ascii() {
        return name.to_owned();
    }

    let mut names = file_names(directory);
    if names.iter().any(|stored| name == stored.as_str()) {
        return name.to_owned();
    }

    names.retain(|stored| name == normalize_nfc(stored.clone()).as_str());
    names.pop().map_or_else(|| name.to_owned(), OsString::from)
}
