//! What all predictions about one plan share.

mod holes;
mod places;
mod resources;
pub(super) mod site;
mod templates;

use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::rc::Rc;

use plangate_hcl::Expression;
use plangate_hcl::exact::{Budget, ExactScope, ExactValue, Form};
use plangate_plan::document::PlanDocument;
use plangate_plan::references::SettledValues;
use plangate_plan::value::Value;
use plangate_secrets::{Configuration, SecretSearch};

use self::holes::Holes;
use self::site::Site;
use self::templates::{read_steady, written_files};
use crate::modules::{Calls, Modules};
use crate::objects::Objects;
use crate::steadiness::{IsSettled, Steadiness};

pub(super) const MAX_STEPS_PER_VALUE: usize = 1_000_000;

/// A plan, and what it was made from.
#[derive(Clone, Copy)]
pub struct Sources<'s> {
    /// The plan, with its proofs and with the marks of computed secrets.
    pub plan: &'s PlanDocument<'s>,
    pub modules: &'s Modules,
    pub files: &'s Configuration,
    pub secrets: &'s SecretSearch,
}

/// What an evaluation has read. It covers every branch that was looked at, so a condition cannot leak a secret.
#[derive(Clone, Default)]
pub(super) struct Taint {
    pub(super) is_secret: bool,
    pub(super) reads: BTreeSet<(String, String)>,
}

/// What an [`ExactValue::Lazy`] stands for.
#[derive(Clone)]
pub(super) enum Lazy {
    /// The object at this address, or the part of it at this path.
    Object(String, Vec<String>),
    Module(Calls),
}

pub(super) struct Predictor<'p> {
    pub(super) sources: Sources<'p>,
    pub(super) objects: Objects<'p>,
    pub(super) budget: Budget,
    pub(super) holes: Holes,
    pub(super) steadiness: RefCell<Steadiness<'p>>,
    pub(super) common_account: OnceCell<Option<String>>,
    /// With `for_each`, one provider configuration acts in several places.
    pub(super) has_repeated_provider: bool,
    root_values: OnceCell<BTreeMap<String, (Value<'p>, bool)>>,
    written_files: OnceCell<Option<Vec<String>>>,
    templates: RefCell<HashMap<String, Option<Rc<Expression>>>>,
    taint: RefCell<Taint>,
    lazies: RefCell<Vec<Lazy>>,
    values: RefCell<HashMap<String, (ExactValue, Taint)>>,
}

impl<'p> Predictor<'p> {
    pub(super) fn new(sources: Sources<'p>, is_settled: IsSettled<'p>) -> Self {
        let files =
            sources.files.modules.iter().filter(|module| module.prefix.is_empty()).flat_map(|module| &module.files);
        let mut providers = files.flat_map(|file| file.blocks_of("provider"));
        Self {
            sources,
            objects: Objects::of(sources.plan),
            budget: Budget::default(),
            holes: Holes::default(),
            steadiness: RefCell::new(Steadiness::of(sources.modules, is_settled)),
            common_account: OnceCell::new(),
            has_repeated_provider: providers.any(|provider| provider.body.value("for_each").is_some()),
            root_values: OnceCell::new(),
            written_files: OnceCell::new(),
            templates: RefCell::default(),
            taint: RefCell::default(),
            lazies: RefCell::default(),
            values: RefCell::default(),
        }
    }

    pub(super) fn record_secret(&self) {
        self.taint.borrow_mut().is_secret = true;
    }

    pub(super) fn record_read(&self, kind: &str, attribute: &str) {
        self.taint.borrow_mut().reads.insert((kind.to_owned(), attribute.to_owned()));
    }

    /// Returns what `work` has read beside its result, and not as a part of the present taint.
    pub(super) fn with_taint<T>(&self, work: impl FnOnce() -> T) -> (T, Taint) {
        let outer = self.taint.take();
        let result = work();
        (result, self.taint.replace(outer))
    }

    /// Computes the value with this address once. One that depends on itself is unknown.
    pub(super) fn memoized(&self, address: String, compute: impl FnOnce() -> Option<ExactValue>) -> ExactValue {
        let known = self.values.borrow().get(&address).cloned();
        let (value, taint) = known.unwrap_or_else(|| {
            self.values.borrow_mut().insert(address.clone(), (ExactValue::Unknown, Taint::default()));
            let (value, taint) = self.with_taint(|| self.budget.descend(compute));
            // No `try` catches an error in another block, so the engine has had none.
            let value = value.filter(|value| !matches!(value, ExactValue::Failed)).unwrap_or(ExactValue::Unknown);
            self.values.borrow_mut().insert(address, (value.clone(), taint.clone()));
            (value, taint)
        });

        let mut present = self.taint.borrow_mut();
        present.is_secret |= taint.is_secret;
        present.reads.extend(taint.reads);
        value
    }

    pub(super) fn lazy(&self, lazy: Lazy) -> ExactValue {
        let mut lazies = self.lazies.borrow_mut();
        lazies.push(lazy);
        ExactValue::Lazy { id: lazies.len() - 1, is_loose: false }
    }

    pub(super) fn part_of_lazy(&self, id: usize, name: &str) -> Option<ExactValue> {
        let lazy = self.lazies.borrow().get(id).cloned()?;
        match lazy {
            Lazy::Object(address, path) if path.is_empty() => Some(self.attribute(&address, name)),
            Lazy::Object(address, path) => self.planned_value(&address, &[path, vec![name.to_owned()]].concat()),
            Lazy::Module(calls) => Some(Site::new(self, calls).output(name)),
        }
    }

    pub(super) fn text_of_plan(&self, text: &str) -> ExactValue {
        if self.sources.secrets.is_in(text) {
            self.record_secret();
        }
        ExactValue::from_text(text)
    }

    /// The plan file fixes it for the apply.
    pub(super) fn root_value(&self, name: &str) -> Option<ExactValue> {
        let (value, is_secret) = self.root_values.get_or_init(|| root_values(self.sources)).get(name)?;
        if *is_secret {
            self.record_secret();
        }
        from_plan(value, Form::List)
    }

    pub(super) fn template(&self, path: &str) -> Option<Rc<Expression>> {
        let written = self.written_files.get_or_init(|| written_files(&self.objects, self.sources.plan)).as_ref()?;
        let read = |path: &String| read_steady(self.sources.files, path, written).map(Rc::new);
        self.templates.borrow_mut().entry(self.holes.to_path(path)?).or_insert_with_key(read).clone()
    }
}

/// Reads the file that the expression `path` names in the module with this key, if that is the same in all its instances.
pub(crate) fn read_file(sources: Sources<'_>, module: &str, path: &Expression) -> Option<Rc<Expression>> {
    let mut is_constant = true;
    path.visit(&mut |part| is_constant &= !matches!(part, Expression::Variable(name) if name != "path"));
    is_constant.then_some(())?;

    let settled = SettledValues::of(sources.plan);
    let is_settled = |block: &str, attribute: Option<&str>| settled.is_settled(block, attribute);
    let predictor = Predictor::new(sources, &is_settled);
    predictor.budget.steps.set(MAX_STEPS_PER_VALUE);
    let site =
        Site::new(&predictor, module.split_terminator('.').map(|call| (call.to_owned(), String::new())).collect());
    predictor.template(&ExactScope::new(&site).evaluate(path).scalar()?.text)
}

pub(super) fn from_plan(value: &Value<'_>, form: Form) -> Option<ExactValue> {
    Some(ExactValue::from_json(&serde_json::from_str(&value.to_json()).ok()?, form, ExactValue::from_text))
}

/// The root variables, each with whether it is a secret.
pub(crate) fn root_values(sources: Sources<'_>) -> BTreeMap<String, (Value<'_>, bool)> {
    let of_plan = sources.plan.sources();
    let mut secret = of_plan.variables_of_sensitive_inputs();
    secret.extend(
        of_plan.sensitive_variables().into_iter().map(String::from).chain(sources.files.secret_variables.clone()),
    );
    let variables = of_plan.variables().into_iter().map(|(name, value)| {
        let is_secret = secret.contains(name.as_ref()) || sources.secrets.is_in_value(&value);
        (name.into_owned(), (value, is_secret))
    });
    variables.collect()
}
