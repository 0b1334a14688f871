//! Assembles the parts of a projection from the entries of plan JSON.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use plangate_base::types::PlanOptions;
use plangate_plan::actions::Actions;
use plangate_plan::document::{Additions, Import, Invocation, PlanDocument, Row, RowChange, RowDetails};
use plangate_plan::drift::{self, Drifted};
use plangate_plan::value::Value;
use plangate_secrets::change::DiffNode;
use plangate_secrets::{
    DisplayedAddresses, Omissions, Omitter, RedactionPolicy, SecretSearch, manifest_secret_paths, redact_variables,
};

use crate::attributes::ChangeProjector;
use crate::changes::{
    ActionInvocation, Attribute, DeferredChange, Details, PlanWide, ResourceChange, Shown, VariableValue,
};
use crate::omitted::omit_in_attributes;

/// The attributes that identify an object. An object that is only moved or imported is shown with these.
const IDENTIFYING_ATTRIBUTES: [&str; 3] = ["arn", "id", "name"];

/// Builds the redacted parts of a projection.
#[derive(Clone, Copy)]
pub(super) struct Assembler<'s> {
    pub(super) search: &'s SecretSearch,
    pub(super) policy: &'s RedactionPolicy,
    pub(super) addresses: &'s DisplayedAddresses,
    pub(super) omissions: &'s Omissions<'s>,
}

/// The additions of plan JSON with their parsed values, which the parts of a projection borrow.
pub(super) struct ParsedAdditions<'m, 'd> {
    drift: Vec<(Drifted<'m, 'd>, RowChange<'m, 'd>)>,
    invocations: Vec<(&'m Invocation<'d>, RowChange<'m, 'd>)>,
}

impl<'m, 'd> ParsedAdditions<'m, 'd> {
    /// Parses the values of those additions that a projection shows.
    pub(super) fn from_plan(plan: &'m PlanDocument<'d>) -> Self {
        let Additions { drift, invocations, .. } = plan.additions();
        let all = plan.options().is_some_and(|options| options.refresh_only);
        let shown = if all {
            drift.iter().map(|row| Drifted { row, explained: BTreeSet::new() }).collect()
        } else {
            drift::of(plan)
        };

        Self {
            drift: shown.into_iter().map(|one @ Drifted { row, .. }| (one, row.change())).collect(),
            invocations: invocations.iter().map(|invocation| (invocation, invocation.change())).collect(),
        }
    }
}

impl<'s> Assembler<'s> {
    /// Projects an entry of `resource_changes` or `resource_drift`.
    pub(super) fn resource<'d>(
        self,
        row: &'s Row<'d>,
        change: &'s RowChange<'s, 'd>,
    ) -> ResourceChange<'s, &'s Value<'d>> {
        let mut withheld = self.policy.paths_for(&row.kind);
        withheld.extend(manifest_secret_paths(change));
        let projector = ChangeProjector::new(self.search, &withheld);

        let mut attributes = projector.attributes(change);
        if row.actions.is_no_op() {
            attributes.retain(|attribute| IDENTIFYING_ATTRIBUTES.contains(&attribute.path.as_str()));
        }

        let details = row.details.as_deref().map(|details| self.details(details, change, &projector));
        ResourceChange {
            address: self.address(&row.address),
            kind: row.kind.as_ref().into(),
            actions: row.actions.clone(),
            attributes,
            details: details.unwrap_or_default(),
        }
    }

    fn details<'d>(
        self,
        details: &'s RowDetails<'d>,
        change: &RowChange<'_, 'd>,
        projector: &ChangeProjector<'_>,
    ) -> Details<'s, &'s Value<'d>> {
        let import = details.import.as_ref().map(|Import { id, identity }| match id.as_ref().or(identity.as_ref()) {
            Some(value)
                if projector.redactor.is_import_redacted(&DiffNode::from_change(change), value)
                    || self.omissions.outside().is_in_value(value) =>
            {
                Shown::Sensitive
            }
            Some(value) => Shown::Known(value),
            None => Shown::Unknown,
        });

        let causes =
            details.replaced_by.iter().filter(|path| !self.search.is_in(path) && !self.omissions.outside().is_in(path));
        Details {
            deposed: details.deposed.as_deref().map(Cow::Borrowed),
            import,
            previous_address: details.previous.as_deref().map(|address| self.address(address)),
            reason: details.reason.as_deref().map(Cow::Borrowed),
            replaced_by: causes.cloned().collect(),
            users: None,
        }
    }

    /// Projects everything other than resource and output changes.
    pub(super) fn plan_wide<'d>(
        self,
        plan: &'s PlanDocument<'d>,
        parsed: &'s ParsedAdditions<'s, 'd>,
    ) -> PlanWide<'s, Value<'d>> {
        let additions = plan.additions();
        let drift = self.drift(plan, parsed);

        let deferred = additions.deferred.iter().map(|change| DeferredChange {
            actions: change.actions.clone(),
            address: self.address(&change.address),
            reason: change.reason.as_deref().map(Cow::Borrowed),
        });

        let invocations = parsed.invocations.iter().map(|(invocation, change)| ActionInvocation {
            address: self.address(invocation.address.as_deref().unwrap_or_default()),
            config: omitted(
                &ChangeProjector::new(self.search, &[]).attributes(change),
                &mut Omitter::new(self.omissions, ""),
            ),
            event: invocation.event.as_deref().map(Cow::Borrowed),
            resource: invocation.resource.as_deref().map(|address| self.address(address)),
        });

        PlanWide {
            deferred: deferred.collect(),
            drift,
            errored: plan.errored(),
            incomplete: additions.complete == Some(false),
            invocations: invocations.collect(),
            options: plan.options().map(|options| self.options(options)).unwrap_or_default(),
            variables: redact_variables(plan, self.search)
                .into_iter()
                .map(|(variable, value)| VariableValue {
                    name: variable.name.as_ref().into(),
                    source: variable.source,
                    value: value
                        .filter(|value| !self.omissions.outside().is_in_value(value))
                        .cloned()
                        .map_or(Shown::Sensitive, Shown::Known),
                })
                .collect(),
        }
    }

    fn drift<'d>(
        self,
        plan: &'s PlanDocument<'d>,
        parsed: &'s ParsedAdditions<'s, 'd>,
    ) -> Vec<ResourceChange<'s, Value<'d>>> {
        // The engine prints all drift only if the plan exists to accept it.
        let omits = !plan.options().is_some_and(|options| options.refresh_only);
        let changed = plan.planned().rows.iter().filter(|row| !parsed.drift.is_empty() && !row.actions.is_no_op());
        let planned = BTreeMap::from_iter(changed.map(|row| (row.object(), row)));

        let drift = parsed.drift.iter().map(|(Drifted { row, explained }, change)| {
            let mut drifted = self.resource(row, change);
            drifted.attributes.retain(|one| !one.keeps_value() && !explained.contains(one.name()));

            // The placeholders of the planned change come first, so that both have the same numbers.
            let mut omitter = Omitter::new(self.omissions, &row.kind);
            if let Some(planned) = planned.get(&row.object()) {
                let planned_change = planned.change();
                omit_in_attributes(&self.resource(planned, &planned_change).attributes, &mut omitter);
                omitter.keep_changed(planned_change.before.as_ref(), planned_change.after.as_ref());
            }
            if row.actions == Actions::Delete
                && let Some(deleted) = &change.before
            {
                IDENTIFYING_ATTRIBUTES.iter().for_each(|name| omitter.keep_changed(deleted.field(name), None));
            }
            if omits {
                omitter.omit_free_text();
            }
            let attributes = omitted(&drifted.attributes, &mut omitter);
            drifted.with_attributes(attributes)
        });
        drift.collect()
    }

    fn options(self, options: &PlanOptions) -> PlanOptions {
        let displayed = |all: &[String]| all.iter().map(|one| self.addresses.displayed(one).to_owned()).collect();
        PlanOptions {
            destroy: options.destroy,
            refresh_only: options.refresh_only,
            replace: displayed(&options.replace),
            target: displayed(&options.target),
            exclude: displayed(&options.exclude),
            unlock: options.unlock.clone(),
        }
    }

    fn address(self, address: &'s str) -> Cow<'s, str> {
        self.addresses.displayed(address).into()
    }
}

fn omitted<'d>(attributes: &[Attribute<&Value<'d>>], omitter: &mut Omitter<'_>) -> Vec<Attribute<Value<'d>>> {
    omit_in_attributes(attributes, omitter).unwrap_or_else(|| attributes.iter().map(Attribute::cloned).collect())
}
