//! The sources of secrets. [`SecretSources::collect`] reads them in order, and each later one builds on the secrets found so far.

pub(crate) mod credentials;
pub(crate) mod declared;
mod helm;
pub(crate) mod marks;
pub(crate) mod objects;
pub(crate) mod provider_results;
pub(crate) mod random;
pub(crate) mod remote_state;
pub(crate) mod rotated;
mod templates;
mod user_data;

use std::cell::LazyCell;

use plangate_base::parallel;
use plangate_plan::document::PlanDocument;
use plangate_plan::provider_target::{MAX_TARGETS, Setting, account_of};
use plangate_plan::state::State;
use plangate_plan::value::Value;

use crate::policy::RedactionPolicy;
use crate::search::{SecretSearch, SensitiveText};
use crate::set::{NOWHERE, SecretCause, SecretSet};
use credentials::{CredentialScanner, Sign};
use marks::MarkVisitor;
use objects::ScannedObject;
use remote_state::RemoteOutputRule;

/// The inputs of one pass. [`crate::SecretInputs`] describes the fields.
#[derive(Clone, Copy)]
pub(crate) struct SecretSources<'s> {
    pub(crate) policy: &'s RedactionPolicy,
    pub(crate) plan: Option<&'s PlanDocument<'s>>,
    pub(crate) state: Option<&'s State<'s>>,
    pub(crate) sensitive_values: &'s [String],
    pub(crate) known: &'s [SensitiveText],
    pub(crate) workspace_secrets: &'s [SensitiveText],
    /// Old values that may have been secrets, by the configuration.
    pub(crate) outdated: &'s [String],
    pub(crate) account: Option<&'s str>,
    pub(crate) only_certain: bool,
    pub(crate) remote_outputs: RemoteOutputRule<'s>,
}

/// The result of one pass.
pub(crate) struct CollectedSecrets<'s> {
    pub(crate) set: SecretSet<'s>,
    pub(crate) texts: Vec<SensitiveText>,
    pub(crate) search: SecretSearch,
}

impl<'s> CollectedSecrets<'s> {
    /// Calls `add`, and rebuilds the search if that has added a secret.
    fn extend(&mut self, add: impl FnOnce(&mut Self)) {
        let count = self.set.len();
        add(self);

        if self.set.len() > count {
            // A search for many secrets is large, so the old one is freed first.
            (self.texts, self.search) = Default::default();
            (self.texts, self.search) = self.set.compile();
        }
    }
}

impl<'s> SecretSources<'s> {
    pub(crate) const fn from_plan(plan: &'s PlanDocument<'s>, policy: &'s RedactionPolicy) -> Self {
        Self {
            policy,
            plan: Some(plan),
            state: None,
            sensitive_values: &[],
            known: &[],
            workspace_secrets: &[],
            outdated: &[],
            account: None,
            only_certain: false,
            remote_outputs: RemoteOutputRule::FromPlan,
        }
    }

    pub(crate) fn collect(&self) -> CollectedSecrets<'s> {
        // A role with a secret in its name is not displayed, and then neither is its account.
        let mut targets = self.targets();
        loop {
            let found = self.collect_beside(&targets);
            let count = targets.len();
            targets.retain(|target| !found.search.is_in(target));
            if targets.len() == count {
                return found;
            }
        }
    }

    /// Returns the role ARNs and the account id that are displayed as the targets of the plan's providers.
    fn targets(&self) -> Vec<&'s str> {
        let account = self.account.or_else(|| self.plan?.setup()?.account.as_deref());
        let providers = self.plan.map(|plan| &plan.facts().aws.configured).filter(|providers| !providers.is_empty());
        let Some(providers) = providers else { return Vec::from_iter(account) };

        let targets = providers.values().take(MAX_TARGETS).filter_map(|(role, _)| match role {
            Setting::Workspace => account,
            Setting::Known(arn) => Some(arn.as_str()),
            Setting::Unknown => None,
        });
        targets.collect()
    }

    fn collect_beside(&self, targets: &[&'s str]) -> CollectedSecrets<'s> {
        let mut objects = self.plan.map(ScannedObject::from_plan).unwrap_or_default();
        objects.extend(self.state.iter().flat_map(|state| &state.objects).map(ScannedObject::from_state));
        let names = LazyCell::new(|| objects::resource_names(&objects));

        let mut set = self.collect_marked();
        set.accounts = targets.iter().map(|target| account_of(target).unwrap_or(target)).collect();
        self.add_known(&mut set);
        remote_state::add(&objects, self.plan, self.remote_outputs, &mut set);
        declared::add(&objects, &mut set);
        self.add_credentials(&objects, &mut set);
        if set.needs_resource_names() {
            set.resource_names = names.clone();
        }

        // The second thread is idle here, so it indexes the configuration for the later steps.
        let index_arguments = || drop(self.plan.map(|plan| plan.sources().arguments()));
        let ((texts, search), ()) = parallel::join(objects.len(), || set.compile(), index_arguments);
        let mut found = CollectedSecrets { set, texts, search };
        found.extend(|found| templates::add(&objects, &found.search, &mut found.set));
        found.extend(|found| self.add_replaced(&found.search, &mut found.set));
        if !found.search.is_empty() {
            if objects.iter().any(random::is_random) {
                found.extend(|found| random::add(&objects, &names, &found.texts, &found.search, &mut found.set));
            }
            found.extend(|found| provider_results::add(&objects, self.plan, &found.search, &mut found.set));
        }
        // Last, so that no earlier step takes the public values in an old manifest for secrets.
        found.extend(|found| helm::add(&objects, self.plan, &found.search, &mut found.set));
        found.search.origins = found.set.origins().into();
        found
    }

    /// Collects only the marked and the withheld values.
    pub(crate) fn collect_marked(&self) -> SecretSet<'s> {
        let mut set = SecretSet::new(&self.policy.public_values);
        let mut visitor = MarkVisitor::new(self.policy, |owner, path, value, cause| {
            set.add_value((owner.address, path), value, cause);
        });
        self.plan.into_iter().for_each(|plan| visitor.visit_plan(plan));
        self.state.into_iter().for_each(|state| visitor.visit_state(state));
        set
    }

    /// Adds the secrets that the caller knows, and those that the last apply has recorded.
    fn add_known(&self, set: &mut SecretSet<'s>) {
        self.sensitive_values.iter().for_each(|text| set.add(NOWHERE, text, SecretCause::Marked));
        self.known.iter().for_each(|known| set.add(NOWHERE, &known.text, SecretCause::Credential));
        self.outdated.iter().for_each(|text| set.add(NOWHERE, text, SecretCause::Former));
        for (name, value) in self.plan.into_iter().flat_map(PlanDocument::foreign_outputs) {
            set.add_value((&format!("output.{name} of another plan"), ""), value, SecretCause::Marked);
        }
        set.protected.extend(self.workspace_secrets.iter().map(|secret| secret.text.clone()));

        if let Some(former) = self.plan.and_then(PlanDocument::former_secrets) {
            former.secrets.iter().for_each(|text| set.add(NOWHERE, text, SecretCause::Former));
            if !self.only_certain {
                former.doubtful.iter().for_each(|text| set.add(NOWHERE, text, SecretCause::Former));
            }
        }
    }

    fn add_credentials(&self, objects: &[ScannedObject<'_>], set: &mut SecretSet<'s>) {
        let scanner = CredentialScanner::default();
        let scan = |found: &mut Vec<_>, address: &str, name: &str, value: &Value<'_>| {
            let is_new = |text: &str, sign: Sign| {
                !((sign.cause() == SecretCause::Credential && set.is_marked(text))
                    || (self.only_certain && sign.is_name()))
            };

            // Few values have a new credential, and only they need paths.
            let mut has_new = false;
            scanner.scan_value(name, value, None, &mut |_, text, sign| has_new |= is_new(text, sign));
            if has_new {
                scanner.scan_value(name, value, Some(&mut String::new()), &mut |path, text, sign| {
                    found.extend(is_new(text, sign).then(|| ([address, path, text].map(str::to_owned), sign.cause())));
                });
            }
        };

        let mut found = parallel::map_halves(objects, |objects| {
            let mut found = Vec::new();
            for object in
                objects.iter().filter(|object| object.is_shown || object.sources().any(credentials::may_be_in))
            {
                for side in object.sides() {
                    match object.address.strip_prefix("output.") {
                        Some(name) if object.kind.is_empty() => {
                            scan(&mut found, object.address, name, side.get("value"))
                        }
                        _ => scan(&mut found, object.address, "", &side),
                    }
                    if let Some((_, key)) = object.address.split_once("[\"") {
                        scan(&mut found, "", "", &Value::String(key.into()));
                    }
                }
            }
            found
        });
        if let Some(plan) = self.plan {
            objects::visit_other_values(plan, |address, name, value| scan(&mut found, address, name, value));
        }

        found.into_iter().for_each(|([address, path, text], cause)| set.add((&address, &path), text, cause));
    }

    /// Adds the old values that secrets replace, and the removed lines of user data that may have held one.
    fn add_replaced(&self, search: &SecretSearch, set: &mut SecretSet<'s>) {
        let Some(plan) = self.plan else { return };
        set.add_unmarked("", rotated::find_replaced(plan, search), SecretCause::Former);

        if !self.only_certain && plan.former_secrets().is_none_or(|former| former.is_incomplete) {
            user_data::add_unrecorded(plan, search, set);
        }
    }
}
