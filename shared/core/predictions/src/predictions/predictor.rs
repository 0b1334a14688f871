//! What all predictions about one plan share.

mod holes;
mod places;
mod resources;
pub(super) mod site;
mod templates;

use std::borrow::Cow;
use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::rc::Rc;

use plangate_hcl::Expression;
use plangate_hcl::exact::{Budget, ExactScope, ExactValue, Form, Limit};
use plangate_plan::document::PlanDocument;
use plangate_plan::mask::{CLEAR, Mask};
use plangate_plan::references::SettledValues;
use plangate_plan::value::Value;
use plangate_secrets::{Configuration, DeclaredSecrets, SecretSearch};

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
    pub declared: &'s DeclaredSecrets,
}

/// What an evaluation has met, in any branch.
#[derive(Clone, Default)]
pub(super) struct Trace {
    /// The types and attributes of resources. Only the control plane knows which of them the policy withholds.
    pub(super) reads: BTreeSet<(String, String)>,
    pub(super) limit: Option<Limit>,
}

/// What an [`ExactValue::Lazy`] stands for.
#[derive(Clone)]
pub(super) enum Lazy {
    /// The object at this address.
    Object(String),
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
    root_values: OnceCell<BTreeMap<Cow<'p, str>, Value<'p>>>,
    written_files: OnceCell<Option<Vec<String>>>,
    templates: RefCell<HashMap<String, Option<Rc<Expression>>>>,
    reads: RefCell<BTreeSet<(String, String)>>,
    lazies: RefCell<Vec<Lazy>>,
    values: RefCell<HashMap<String, (ExactValue, Trace)>>,
}

impl<'p> Predictor<'p> {
    pub(super) fn new(sources: Sources<'p>, is_settled: IsSettled<'p>) -> Self {
        let mut providers = sources.files.root_blocks().filter(|block| block.kind == "provider");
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
            reads: RefCell::default(),
            lazies: RefCell::default(),
            values: RefCell::default(),
        }
    }

    pub(super) fn record_read(&self, kind: &str, attribute: &str) {
        self.reads.borrow_mut().insert((kind.to_owned(), attribute.to_owned()));
    }

    /// Returns what `work` has met beside its result, and not as a part of the present trace.
    pub(super) fn traced<T>(&self, work: impl FnOnce() -> T) -> (T, Trace) {
        let (reads, limit) = (self.reads.take(), self.budget.reached.take());
        let result = work();
        (result, Trace { reads: self.reads.replace(reads), limit: self.budget.reached.replace(limit) })
    }

    /// Computes the value with this address once. One that depends on itself is unknown.
    pub(super) fn memoized(&self, address: String, compute: impl FnOnce() -> Option<ExactValue>) -> ExactValue {
        let known = self.values.borrow().get(&address).cloned();
        let (value, trace) = known.unwrap_or_else(|| {
            self.values.borrow_mut().insert(address.clone(), (ExactValue::Unknown, Trace::default()));
            let (value, trace) = self.traced(|| self.budget.descend(compute));
            // No `try` catches an error in another block, so the engine has had none.
            let value = value.filter(|value| !matches!(value, ExactValue::Failed)).unwrap_or(ExactValue::Unknown);
            self.values.borrow_mut().insert(address, (value.clone(), trace.clone()));
            (value, trace)
        });

        self.reads.borrow_mut().extend(trace.reads);
        self.budget.reached.set(self.budget.reached.get().or(trace.limit));
        value
    }

    pub(super) fn lazy(&self, lazy: Lazy) -> ExactValue {
        let mut lazies = self.lazies.borrow_mut();
        lazies.push(lazy);
        ExactValue::Lazy { id: lazies.len() - 1, is_loose: false, is_secret: false }
    }

    pub(super) fn part_of_lazy(&self, id: usize, name: &str) -> Option<ExactValue> {
        let lazy = self.lazies.borrow().get(id).cloned()?;
        Some(match lazy {
            Lazy::Object(address) => self.attribute(&address, name),
            Lazy::Module(calls) => Site::new(self, calls).output(name),
        })
    }

    pub(super) fn text_of_plan(&self, text: &str) -> ExactValue {
        ExactValue::from_text(text).secret_if(self.sources.has_secret(text))
    }

    /// The plan file fixes it for the apply.
    pub(super) fn root_value(&self, name: &str) -> Option<ExactValue> {
        let values = self.root_values.get_or_init(|| self.sources.plan.sources().variables().into_iter().collect());
        self.sources.convert(values.get(name)?, &CLEAR, Form::List)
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

impl Sources<'_> {
    /// Whether the plan redacts a copy in `text`, or the files spell out a secret that it has.
    pub(crate) fn has_secret(&self, text: &str) -> bool {
        self.secrets.is_in(text) || self.declared.is_in(text)
    }

    /// Converts a value of the plan, in which all is secret that the plan redacts.
    pub(super) fn convert(&self, value: &Value<'_>, marks: &Mask<'_>, form: Form) -> Option<ExactValue> {
        let converted = match value {
            Value::Array(items) => {
                let items = items.iter().enumerate().map(|(at, item)| self.convert(item, marks.element(at), form));
                ExactValue::list(items.collect::<Option<_>>()?, form, true)
            }
            Value::Object(fields) => {
                let field = |(key, field): &(Cow<'_, str>, Value<'_>)| {
                    Some((ExactValue::from_text(key).plain()?.to_owned(), self.convert(field, marks.field(key), form)?))
                };
                let has_secret_key = fields.iter().any(|(key, _)| self.secrets.is_in(key));
                ExactValue::map(fields.iter().map(field).collect::<Option<Vec<_>>>()?).secret_if(has_secret_key)
            }
            scalar => {
                ExactValue::from_json(&serde_json::from_str(&scalar.to_json()).ok()?, form, ExactValue::from_text)
                    .secret_if(scalar.scalar().is_some_and(|text| self.has_secret(text)))
            }
        };
        Some(converted.secret_if(marks.hides(Some(value))))
    }
}

/// Returns the `value` of the root variable `name`, with its secrets marked.
pub(crate) fn root_value(sources: Sources<'_>, name: &str, value: &Value<'_>) -> Option<ExactValue> {
    Some(sources.declared.mark(&format!("var.{name}"), sources.convert(value, &CLEAR, Form::List)?))
}
