//! The entry point: alternates between the search and the taint analysis until neither finds more.

use std::collections::BTreeSet;

use plangate_base::hashing::HashMap;
use plangate_plan::address::{block_of_address, is_data_source, steps_of_address};
use plangate_plan::document::{MarkedSides, PlanDocument};
use plangate_plan::json::Reader;
use plangate_plan::mask::Mask;
use plangate_plan::state::State;
use plangate_plan::value::Value;

use crate::declared::arguments::SecretArgument;
use crate::guesses::GuessFilter;
use crate::log::MessageFilter;
use crate::omission::uuids;
use crate::outdated::find_outdated;
use crate::policy::RedactionPolicy;
use crate::recorded::HiddenPlaces;
use crate::search::{SecretSearch, SensitiveText};
use crate::set::SecretCause;
use crate::set::documents::DocumentValues;
use crate::set::exceptions::{is_arn, is_exempt};
use crate::set::parts::is_word;
use crate::sources::remote_state::RemoteOutputRule;
use crate::sources::{CollectedSecrets, SecretSources};
use crate::taint::{ComputedPlaces, Configuration, EngineMarks, TaintAnalysis, TaintSources};

/// The inputs of [`find_secrets`]. Each one reveals further secrets.
#[derive(Default)]
pub struct SecretInputs<'i, 'p, 's> {
    /// The plan, unless there is none yet. Its computed values get marks.
    pub plan: Option<&'i mut PlanDocument<'p>>,
    /// A state in plain text. Its computed values get marks.
    pub state: Option<&'i mut State<'s>>,
    /// The configuration. Without it, there is no taint analysis.
    pub configuration: Option<&'i Configuration>,
    /// The secrets of the workspace and of its roles.
    pub workspace_secrets: &'i [SensitiveText],
    /// Values that count as marked, such as the defaults of sensitive variables.
    pub sensitive_values: &'i [String],
    /// The secrets that an earlier call has found.
    pub known: &'i [SensitiveText],
    /// Present if parts of the `configuration` are guessed. The plan must have the marks of the other parts already.
    pub guesses: Option<&'i GuessFilter>,
    /// The places of computed values that the last apply has recorded.
    pub formerly_computed: Option<&'i ComputedPlaces>,
    /// The AWS account of the workspace, if the plan does not record it.
    pub account: Option<&'i str>,
    /// Whether to leave out what only a name or a doubt suggests, as published outputs and recorded places do.
    pub only_certain: bool,
    /// What is known about the outputs that `terraform_remote_state` has read.
    pub remote_outputs: RemoteOutputRule<'i>,
}

/// Everything that must be redacted, besides the marked and the withheld places.
pub struct FoundSecrets {
    /// The secrets and their parts, sorted.
    pub texts: Vec<SensitiveText>,
    /// The search for copies of these texts.
    pub search: SecretSearch,
    /// Whether some secret is only an output of another state that nobody has checked, or an old value that may have been one.
    pub has_unchecked_outputs: bool,
    /// The texts that Helm has rendered.
    rendered: BTreeSet<String>,
    analysis: TaintAnalysis,
    pub(crate) taint_sources: TaintSources,
}

/// Finds what must be redacted in a plan, a state and the logs about them.
///
/// The added marks are those that the engine would set if every secret were marked. They exist only in plangate's copies: declaring
/// a variable as sensitive would change the plan, and fail one that has an output or a `for_each` of it.
pub fn find_secrets(policy: &RedactionPolicy, mut inputs: SecretInputs<'_, '_, '_>) -> FoundSecrets {
    if let Some((plan, places)) = inputs.plan.as_deref_mut().zip(inputs.formerly_computed) {
        plan.add_marks(MarkedSides::Before, |address| places.marker(address));
    }
    if let Some((plan, state)) = inputs.plan.as_deref().zip(inputs.state.as_deref_mut()) {
        copy_data_source_marks(plan, state);
    }

    if let Some((plan, configuration)) = inputs.plan.as_deref_mut().zip(inputs.configuration) {
        plan.text_origins_mut().public.extend(literal_uuids(configuration));
    }

    let configuration = inputs.configuration;
    let analyze = |sources: &TaintSources| {
        configuration
            .map(|files| TaintAnalysis::run(files, sources, EngineMarks::Ignore).with_default_tags(files, sources))
            .unwrap_or_default()
    };
    let mut taint_sources = TaintSources::default();
    let mut analysis = analyze(&taint_sources);
    let mut known = [inputs.known, inputs.workspace_secrets].concat();
    let mut outdated = None;

    // A provider can copy a value that was just marked, and the configuration can compute from that copy.
    loop {
        inputs.add_marks(&analysis);
        let sources = SecretSources {
            known: &known,
            outdated: outdated.as_deref().unwrap_or_default(),
            ..inputs.to_sources(policy)
        };
        let found = sources.collect();
        if let Some(configuration) = configuration {
            add_taint_sources(&sources, &found, &mut taint_sources);
            add_unsearched_results(&sources, configuration, &found, &mut taint_sources);
        }

        let previous = std::mem::replace(&mut analysis, analyze(&taint_sources));
        let fields = found.texts.iter().flat_map(|secret| analysis.selected_fields(&secret.text));
        let is_new = |field: &String| {
            found.set.is_searched(field, SecretCause::Marked)
                && found.texts.binary_search_by(|secret| secret.text.cmp(field)).is_err()
        };
        let fields = BTreeSet::from_iter(fields.filter(is_new));
        if previous == analysis && fields.is_empty() {
            if outdated.is_none()
                && let texts @ [_, ..] = inputs.find_outdated(&taint_sources, &found).as_slice()
            {
                drop(found);
                outdated = Some(texts.to_vec());
                continue;
            }

            let CollectedSecrets { set, texts, search } = found;
            let has_unchecked_outputs = set.has_cause(SecretCause::RemoteOutput) || outdated.is_some();
            return FoundSecrets {
                texts,
                search,
                has_unchecked_outputs,
                rendered: set.rendered,
                analysis,
                taint_sources,
            };
        }

        drop(found);
        match &mut inputs.plan {
            Some(plan) => plan.add_secret_texts(fields),
            None => known.extend(fields.into_iter().map(SensitiveText::new)),
        }
    }
}

impl SecretSearch {
    /// Builds the search that [`find_secrets`] returns for a plan alone, or for one that it has marked already.
    pub fn from_plan(plan: &PlanDocument<'_>, policy: &RedactionPolicy) -> Self {
        SecretSources::from_plan(plan, policy).collect().search
    }
}

impl SecretInputs<'_, '_, '_> {
    fn to_sources<'s>(&'s self, policy: &'s RedactionPolicy) -> SecretSources<'s> {
        SecretSources {
            policy,
            plan: self.plan.as_deref(),
            state: self.state.as_deref(),
            sensitive_values: self.sensitive_values,
            known: self.known,
            workspace_secrets: self.workspace_secrets,
            outdated: &[],
            account: self.account,
            only_certain: self.only_certain,
            remote_outputs: self.remote_outputs,
        }
    }

    /// Only a plan without a runner needs this.
    fn find_outdated(&self, taint_sources: &TaintSources, found: &CollectedSecrets<'_>) -> Vec<String> {
        let plan = self
            .plan
            .as_deref()
            .filter(|plan| plan.is_bare() && matches!(self.remote_outputs, RemoteOutputRule::FromPlan));
        let Some((plan, configuration)) = plan.zip(self.configuration) else { return Vec::new() };

        let texts = find_outdated(plan, configuration, taint_sources, &found.set.rendering_blocks).into_iter();
        texts.filter(|text| !found.set.contains(text) && !found.set.rendered.contains(text.trim())).collect()
    }

    fn add_marks(&mut self, analysis: &TaintAnalysis) {
        if !analysis.places.is_empty()
            && let Some(plan) = self.plan.as_deref_mut()
        {
            let guesses = self.guesses;
            plan.add_marks(MarkedSides::Both, |address| {
                let mark = analysis.places.marker(address)?;
                Some(move |arguments: &_| match guesses {
                    Some(guesses) => guesses.narrow(arguments, &mark(arguments)),
                    None => mark(arguments),
                })
            });
            let texts = find_unmarkable(plan, analysis).into_iter();
            plan.add_secret_texts(texts.filter(|text| guesses.is_none_or(|guesses| guesses.hides(text))));
        }
        for object in self.state.iter_mut().flat_map(|state| &mut state.objects) {
            if let Some(mark) = analysis.places.marker(&object.address) {
                object.add_marks(&mark(&object.attributes()));
            }
        }
    }
}

impl FoundSecrets {
    /// Returns the blocks that have a secret without a mark, which others could compute from. Needs a [`Configuration`].
    pub fn blocks_with_unmarked_copies(&self) -> BTreeSet<String> {
        self.taint_sources.blocks_with_copies().cloned().collect()
    }

    /// Returns the filter for the engine's messages. `plan` is the plan that is about to be applied, if there is one.
    pub fn take_message_filter(
        &mut self,
        configuration: &Configuration,
        plan: Option<&PlanDocument<'_>>,
    ) -> MessageFilter {
        let mut unmarked = std::mem::take(&mut self.analysis.blocks);
        let marked = TaintAnalysis::run(configuration, &self.taint_sources, EngineMarks::Follow);

        // The apply can print a result that is unknown in the plan before any state has it.
        if let Some(plan) = plan {
            for row in plan.planned().rows.iter().filter(|row| !row.unknown().is_clear()) {
                self.taint_sources.add_unknown(&row.address, row.unknown(), row.excerpt(|_| false).after_sensitive);
                if marked.places.is_in(&row.address, &row.unknown().to_value()) {
                    unmarked.all.insert(block_of_address(&row.address));
                }
            }
            unmarked
                .scripts
                .extend(TaintAnalysis::run(configuration, &self.taint_sources, EngineMarks::Ignore).blocks.scripts);
        }

        let fields = self.texts.iter().flat_map(|secret| marked.selected_fields(&secret.text));
        let fields = fields.filter(|text| !is_exempt(text)).map(|text| SensitiveText { is_word: is_word(&text), text });

        let documents = self.texts.iter().filter(|secret| !self.rendered.contains(&secret.text));
        let short = BTreeSet::from_iter(documents.flat_map(|secret| DocumentValues::from_text(&secret.text).short));
        let short = short.into_iter().filter(|text| !is_exempt(text)).map(|text| SensitiveText { text, is_word: true });
        let arguments = SecretArgument::all(configuration).into_iter().collect();
        MessageFilter { json_fields: fields.chain(short).collect(), unmarked, marked: marked.blocks, arguments }
    }

    /// Returns where `state` has secrets, for later plans.
    pub fn hidden_places(&self, state: &State<'_>) -> HiddenPlaces {
        let places = HiddenPlaces::new(state, &self.texts, &self.search);
        if self.rendered.is_empty() {
            return places;
        }

        // Later plans search for the parts of what is recorded, which would be all the values of a release, with its image tag.
        let texts = Vec::from_iter(self.texts.iter().filter(|secret| !self.rendered.contains(&secret.text)).cloned());
        places.with_releases_of(HiddenPlaces::new(state, &texts, &self.search.for_texts(&texts)))
    }

    /// Returns the places of `state` with computed values that are too short or too common for the search.
    pub fn unsearchable_places(&self, state: &State<'_>) -> ComputedPlaces {
        let places = &self.analysis.places;
        let objects = state.objects.iter().filter(|object| {
            places.marker(&object.address).is_some_and(|mark| {
                let attributes = object.attributes();
                self.misses_marked_value(&attributes, &mark(&attributes))
            })
        });
        places.restrict_to(objects.map(|object| object.address.as_str()))
    }

    fn misses_marked_value(&self, value: &Value<'_>, mask: &Mask<'_>) -> bool {
        match mask {
            Mask::Clear => false,
            Mask::Whole => value.scalars().any(|text| !text.is_empty() && !self.search.is_in(text)),
            _ => value.children().any(|(step, child)| self.misses_marked_value(child, mask.child(step))),
        }
    }
}

/// A UUID that stands in the reviewed files is taken for an id.
fn literal_uuids(configuration: &Configuration) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    for module in &configuration.modules {
        module.config.visit(&mut |expression| {
            found.extend(expression.as_str().into_iter().flat_map(uuids).map(str::to_owned));
        });
    }
    found
}

/// OpenTofu stores a data source without the marks of its schema, although it propagates them. Plan JSON has these marks.
fn copy_data_source_marks(plan: &PlanDocument<'_>, state: &mut State<'_>) {
    let read = plan.sources().stored.iter().map(|object| (object.address.as_ref(), &object.sensitive));
    let deferred = plan.planned().rows.iter().filter(|row| row.actions.only_reads());
    let masks: HashMap<_, _> =
        read.chain(deferred.map(|row| (row.address.as_ref(), row.change().after_sensitive))).collect();

    for object in state.objects.iter_mut().filter(|object| is_data_source(&object.address)) {
        // Positions below an attribute can differ between the two.
        let attributes = masks.get(object.address.as_str()).into_iter().flat_map(|mask| mask.keys());
        object.add_marks(&Mask::Keys(attributes.filter(|(_, mask)| *mask == Mask::Whole).cloned().collect()));
    }
}

/// Adds the attributes with secrets: those of the state, which is newer, or else those of the plan.
fn add_taint_sources(sources: &SecretSources<'_>, found: &CollectedSecrets<'_>, taint_sources: &mut TaintSources) {
    let has_secrets = !found.search.is_empty();
    // The engine marks such a variable only inside the module, and not at all if another plan's output sets it.
    let has_foreign_outputs = sources.plan.is_some_and(|plan| !plan.foreign_outputs().is_empty());
    if has_secrets && let Some(plan) = sources.plan.map(PlanDocument::sources) {
        let (passed, marked) = (plan.variables_of_sensitive_inputs(), plan.sensitive_variables());
        let variables = plan.variables().into_iter();
        let unmarked = variables
            .filter(|(name, _)| (has_foreign_outputs || passed.contains(name.as_ref())) && !marked.contains(name));
        let secret = unmarked.filter(|(_, value)| found.search.is_in_value(value));
        secret.for_each(|(name, _)| taint_sources.add_value(format!("var.{name}")));
    }

    if let Some(state) = sources.state {
        for object in
            state.objects.iter().filter(|object| object.output_name().is_none() && (has_secrets || object.has_marks()))
        {
            let attributes = object.attributes();
            taint_sources.add(&object.address, &attributes, &object.exact_mask(&attributes), found);
        }
    } else if let Some(plan) = sources.plan {
        let rows =
            plan.planned().rows.iter().chain(&plan.additions().drift).filter(|row| has_secrets || row.is_masked());
        let stored = plan.sources().stored.iter().filter(|object| has_secrets || !object.sensitive.is_clear());
        // Most objects of the prior state are also the first side of their row.
        let by_address = HashMap::<_, _>::from_iter(rows.clone().map(|row| (&row.address, row)));
        let stored = stored.filter(|object| {
            !by_address.get(&object.address).is_some_and(|row| row.has_before(object.values, &object.sensitive))
        });
        let changes = rows.map(|row| (&row.address, row.change()));

        for (address, change) in changes.chain(stored.map(|object| (&object.address, object.change(|_| true)))) {
            let (before, after) = ((change.before, change.before_sensitive), (change.after, change.after_sensitive));
            let after = Some(after).filter(|after| *after != before);
            for (attributes, mask) in [before].into_iter().chain(after) {
                taint_sources.add(address, &attributes.unwrap_or(Value::Null), mask, found);
            }
        }
    }
}

/// A data source drops the marks of its arguments, and the search leaves out one that looks public. That is wrong for
/// `"arn:aws:s3:::${upper(var.token)}"` in a policy document, so a result that repeats such a computed argument is computed too.
fn add_unsearched_results(
    sources: &SecretSources<'_>,
    configuration: &Configuration,
    found: &CollectedSecrets<'_>,
    taint_sources: &mut TaintSources,
) {
    let mut places = None;
    let masked = sources.plan.into_iter().flat_map(|plan| plan.sources().masked_objects());
    for object in masked.filter(|object| is_data_source(&object.address)) {
        let marked = object.marked_values().unwrap_or_default();
        let unsearched = Vec::from_iter(
            marked.iter().flat_map(Value::texts).filter(|text| is_arn(text) && !found.search.is_in(text)),
        );
        if unsearched.is_empty() {
            continue;
        }

        let attributes = object.change(|_| true).before.unwrap_or(Value::Null);
        let places =
            places.get_or_insert_with(|| TaintAnalysis::run(configuration, taint_sources, EngineMarks::Follow).places);
        let results = attributes.fields().iter().filter(|(name, value)| {
            object.sensitive.field(name).is_clear()
                && value.texts().any(|text| unsearched.iter().any(|arn| text.contains(arn)))
        });
        if places.is_in(&object.address, &attributes) {
            results.for_each(|(name, _)| taint_sources.add_computed(&object.address, name));
        }
    }
}

/// Finds computed instance keys and import ids. The engines refuse a sensitive value there, so plan JSON has no mask for them.
fn find_unmarkable(plan: &PlanDocument<'_>, analysis: &TaintAnalysis) -> Vec<String> {
    let mut texts = Vec::new();
    let rows = &plan.planned().rows;

    let addresses =
        rows.iter().map(|row| &row.address).chain(plan.sources().stored.iter().map(|object| &object.address));
    for address in addresses.map(AsRef::as_ref).chain(plan.additions().addresses()) {
        let mut names = Vec::new();
        for (name, key) in steps_of_address(address) {
            names.push(name);
            if key.starts_with("[\"") && analysis.blocks.keyed.contains(&names.join(".")) {
                // A key with an escape that JSON lacks is taken as the address writes it.
                let written = key.trim_start_matches("[\"").trim_end_matches("\"]");
                texts.push(Reader::of(key.trim_start_matches('[')).string().unwrap_or(written.into()).into_owned());
            }
        }
    }

    // An `import` block has no name, so each one stands for all.
    for import in rows.iter().filter_map(|row| row.details.as_ref()?.import.as_ref()) {
        let fields = [("id", &import.id), ("identity", &import.identity)];
        let arguments =
            Value::Object(fields.into_iter().filter_map(|(name, value)| Some((name.into(), value.clone()?))).collect());
        if analysis.places.is_in("import", &arguments) {
            texts.extend(arguments.texts().map(str::to_owned));
        }
    }
    texts
}
