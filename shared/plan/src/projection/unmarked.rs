//! Adds the secrets that nothing marks, by rules 4.

use std::cell::LazyCell;

use crate::document::PlanDocument;
use crate::projection::echo::v4::MaskedStrings;
use crate::projection::echo::{Cause, Echoes, Secrets};
use crate::projection::objects::{self, Object};
use crate::projection::{computed, credentials, former, random, user_data};
use crate::value::Value;

/// Which secrets count.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Extent {
    /// All: for projections and logs.
    All,
    /// Not those that only a name or a doubt suggests: for published outputs, and for the places that are remembered.
    Certain,
}

/// Where these secrets are looked for.
pub(super) struct Unmarked<'u, 'd> {
    pub(super) document: Option<&'u PlanDocument<'d>>,
    pub(super) objects: &'u [Object<'d>],
    pub(super) public: &'u [String],
    pub(super) extent: Extent,
}

impl<'d> Unmarked<'_, 'd> {
    /// Adds them to what is `masked`, and returns the search for all of it.
    pub(super) fn add_to(&self, masked: &mut MaskedStrings<'d>) -> Echoes {
        self.add_remembered(masked);
        self.add_credentials(masked);
        let names = LazyCell::new(|| objects::names(self.objects));
        if masked.has_parts() {
            masked.set_names(names.clone());
        }
        let mut echoes = Echoes::of(masked.secrets(self.public));
        // Each step starts from the secrets of those before it.
        let mut step = |add: &dyn Fn(&Echoes, &mut MaskedStrings<'d>)| {
            let count = masked.len();
            add(&echoes, masked);
            if masked.len() > count {
                // A search for many secrets is large, so the old one goes first.
                echoes = Echoes::of(Secrets::default());
                echoes = Echoes::of(masked.secrets(self.public));
            }
        };
        step(&|echoes, masked| self.add_former(echoes, masked));
        step(&|echoes, masked| {
            if !masked.is_empty() && self.objects.iter().any(random::is_random) {
                random::add(self.objects, &names, echoes, self.public, masked);
            }
        });
        step(&|echoes, masked| {
            if !masked.is_empty() {
                computed::add(self.objects, self.document, echoes, masked);
            }
        });
        echoes
    }

    fn add_remembered(&self, masked: &mut MaskedStrings<'d>) {
        let Some(former) = self.document.and_then(PlanDocument::former_secrets) else { return };
        masked.at("");
        let doubtful = former.doubtful.iter().filter(|_| self.extent == Extent::All);
        former.secrets.iter().chain(doubtful).for_each(|text| masked.add("", text.clone(), Cause::Former));
    }

    fn add_credentials(&self, masked: &mut MaskedStrings<'d>) {
        let credentials = credentials::Search::default();
        let mut search = |address: &str, name: &str, value: &Value<'_>| {
            masked.at(address);
            credentials.in_value(name, value, &mut |path, text, sign| {
                if self.extent == Extent::All || !sign.is_name() {
                    masked.add(path, text.to_owned(), sign.cause());
                }
            });
        };
        let may_have_one =
            |object: &&Object<'_>| object.is_shown || object.sources.iter().any(|one| credentials::may_be_in(one));
        for object in self.objects.iter().filter(may_have_one) {
            for side in object.sides() {
                match object.address.strip_prefix("output.").filter(|_| object.is_output()) {
                    Some(name) => search(&object.address, name, side.get("value")),
                    None => search(&object.address, "", &side),
                }
                if let Some(key) = object.address.split_once("[\"").map(|(_, key)| Value::String(key.into())) {
                    search("", "", &key);
                }
            }
        }
        let Some(document) = self.document else { return };
        for output in &document.planned().outputs {
            let address = format!("output.{}", output.name);
            output.before.iter().chain(&output.after).for_each(|value| search(&address, &output.name, value));
        }
        for invocation in &document.additions().invocations {
            invocation.config.iter().for_each(|config| search("", "", config));
        }
        for import in document.planned().rows.iter().filter_map(|row| row.details.as_ref()?.import.as_ref()) {
            import.id.iter().chain(&import.identity).for_each(|id| search("", "", id));
        }
        let recorded = document.origin().into_iter().flat_map(|origin| &origin.variables);
        let recorded = recorded.filter_map(|variable| Some((variable.name.clone(), variable.value.clone()?)));
        for (name, value) in document.sources().variables().into_iter().chain(recorded) {
            search(&format!("var.{name}"), &name, &value);
        }
    }

    /// What secrets replace is secret too, wherever else the plan repeats it.
    fn add_former(&self, echoes: &Echoes, masked: &mut MaskedStrings<'d>) {
        let Some(document) = self.document else { return };
        if !masked.is_empty() {
            masked.at("");
            let found = former::in_plan(document, || echoes);
            // A marked secret that is rotated is known with its former value.
            for text in found.into_iter().filter(|text| !masked.is_marked(text)).collect::<Vec<_>>() {
                masked.add("", text, Cause::Former);
            }
        }
        let is_recorded = document.former_secrets().is_some_and(|former| !former.is_incomplete);
        if !is_recorded && self.extent == Extent::All {
            user_data::add_unrecorded(document, echoes.secrets(), masked);
        }
    }
}
