//! Estimates how a plan changes the fixed monthly cost, and compares that with the policy's limit.
//!
//! ```text
//! redacted values ── catalog ── Charges (price keys and quantities) before and after ── Prices ── CostEstimate
//! ```
//!
//! Nothing here sees a redacted value. What is unknown or redacted is "not priced", and never zero.

mod charges;
mod estimate;

use std::collections::BTreeMap;

use plangate_base::arn;
use plangate_catalog::cost::{CostClass, PriceRule};
use plangate_findings::{Detail, Finding, FindingCode};
use plangate_plan::actions::Actions;
use plangate_plan::document::PlanDocument;
use plangate_plan::value::Value;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;

use self::charges::Charges;
use crate::objects::places::{Place, Places};
use crate::prices::Prices;
use crate::workspace::{Object, Side, Workspace};

pub use estimate::{CostEstimate, CostItem, Usd};

/// What the change of one resource does to the bill.
#[derive(Default)]
struct Effect {
    monthly: Usd,
    /// Why all or a part of it is not priced.
    gap: Option<String>,
    depends_on_use: bool,
    /// Whether its type is known to have a fixed price.
    is_costly: bool,
    left_out: Option<&'static str>,
}

/// Estimates a plan. The result depends only on its redacted values and the `prices`.
pub fn estimate(
    document: &PlanDocument<'_>,
    projection: &RedactedPlan,
    redactions: &RedactionPolicy,
    prices: &Prices,
) -> CostEstimate {
    estimate_with_gaps(Workspace::new(document, projection, redactions), prices).0
}

/// Reports an increase over `limit` dollars a month, and whatever could hide one.
pub(crate) fn check(workspace: Workspace<'_, '_>, prices: Option<&Prices>, limit: u32, findings: &mut Vec<Finding>) {
    let Some(prices) = prices else {
        findings.push(Finding::plan(FindingCode::CostUnknown).with(Detail::NoPrices));
        return;
    };

    let (estimate, unpriced) = estimate_with_gaps(workspace, prices);
    if let Some(increase) = estimate.monthly_usd.filter(|increase| *increase > Usd::from_dollars(limit.into())) {
        let amounts = format!("{} USD, over the limit of {limit}", increase.beyond(limit));
        findings.push(Finding::plan(FindingCode::CostExceeded).with(Detail::CostIncrease(amounts)));
    }
    findings.extend(unpriced.into_iter().map(|address| Finding::at(FindingCode::CostUnknown, address)));
}

/// Also returns the unredacted addresses of the resources that can cost more than the estimate says.
fn estimate_with_gaps(workspace: Workspace<'_, '_>, prices: &Prices) -> (CostEstimate, Vec<String>) {
    let workspace = workspace.with_defaults();
    let places = Places::of(workspace.document, workspace.excerpts.secrets(), None);
    let estimator = Estimator { workspace: &workspace, places, prices };

    let mut estimate = CostEstimate::empty(prices);
    let mut unpriced = Vec::new();
    for (kind, objects) in workspace.kinds() {
        let class = plangate_catalog::costs().class(kind);
        for object in objects {
            let effect = estimator.effect(object, class);
            if effect.monthly == Usd::ZERO && effect.gap.is_none() && !effect.depends_on_use {
                continue;
            }
            if effect.gap.is_some() && object.exists(Side::After) {
                unpriced.push(object.address().to_owned());
            }

            let has_amount = effect.monthly != Usd::ZERO;
            estimate.is_notable |= effect.is_costly && effect.gap.is_some();
            if has_amount {
                estimate.left_out.extend(effect.left_out.map(str::to_owned));
            }
            estimate.add(CostItem {
                address: workspace.displayed(object),
                monthly_usd: has_amount.then_some(effect.monthly),
                depends_on_use: effect.depends_on_use,
                not_priced: effect.gap,
            });
        }
    }
    estimate.is_notable |= estimate.monthly_usd.is_some_and(|sum| sum != Usd::ZERO);
    estimate.may_cost_more = !unpriced.is_empty() || estimate.depends_on_use > 0;
    if CostEstimate::total([&estimate]).is_none() {
        estimate.withheld_usd = estimate.monthly_usd.take();
    }
    estimate.sort_items();
    (estimate, unpriced)
}

struct Estimator<'w, 'm, 'd> {
    workspace: &'w Workspace<'m, 'd>,
    places: Places<'m>,
    prices: &'w Prices,
}

impl<'m, 'd> Estimator<'_, 'm, 'd> {
    fn effect(&self, object: &Object<'m, 'd>, class: CostClass<'static>) -> Effect {
        match class {
            CostClass::Free => Effect::default(),
            CostClass::ByUse => Effect { depends_on_use: is_added(object), ..Effect::default() },
            CostClass::Priced(rule) => self.priced(object, rule),
            CostClass::Costly | CostClass::Unclassified => Effect {
                gap: self.may_change_cost(object).then(|| "plangate cannot price this type".to_owned()),
                is_costly: class == CostClass::Costly,
                ..Effect::default()
            },
        }
    }

    /// Without a rule, any attribute can be a size, except those that only describe a resource.
    fn may_change_cost(&self, object: &Object<'m, 'd>) -> bool {
        if object.row.actions != Actions::Update {
            return object.is_changed();
        }
        let harmless = plangate_catalog::common().map_or(&[][..], |rules| &rules.access_rules.harmless);
        object.changed_attributes().iter().any(|name| !harmless.contains(name))
    }

    /// Unchanged resources count too, because a launch template or a task definition can change their size.
    fn priced(&self, object: &Object<'m, 'd>, rule: &'static PriceRule) -> Effect {
        let side = if object.exists(Side::After) { Side::After } else { Side::Before };
        if let Some((kind, link)) = &rule.paid_by
            && !self.workspace.parts_of(object, (kind, link), side).0.is_empty()
        {
            return Effect { depends_on_use: rule.by_use.is_some() && is_added(object), ..Effect::default() };
        }

        let former = self.workspace.values(object, Side::Before);
        let (mut before, mut after) = (Charges::default(), Charges::default());
        if !is_added(object) {
            before = Charges::read(self.workspace, Side::Before, former, &Value::Null, rule);
        }
        if object.exists(Side::After) {
            after = Charges::read(self.workspace, Side::After, &self.values_after(object, rule), former, rule);
        }

        let regions = [Side::Before, Side::After].map(|side| self.region(object, side));
        let stays = !is_added(object) && object.exists(Side::After);
        let is_bought_otherwise = stays && before.purchase != after.purchase;
        let keeps_size = stays && !is_bought_otherwise && before.inputs == after.inputs && regions[0] == regions[1];
        // A service that names one revision of a task definition stays on it.
        let keeps_revision = !object.is_changed() && after.has_broken_link;
        if keeps_size || keeps_revision {
            return Effect::default();
        }

        let of_purchase =
            is_bought_otherwise.then(|| "its purchase option changes, such as to or from Spot".to_owned());
        let mut effect = Effect {
            gap: of_purchase.or(after.gap.clone()).or(before.gap.clone()),
            is_costly: true,
            left_out: rule.left_out.as_deref(),
            ..Effect::default()
        };
        let mut quantities = BTreeMap::<_, f64>::new();
        for (sign, region, charges) in [(-1.0, &regions[0], &before), (1.0, &regions[1], &after)] {
            for (key, quantity) in &charges.quantities {
                *quantities.entry((region.as_deref(), key)).or_default() += sign * quantity;
            }
        }

        let mut monthly = 0.0;
        for ((region, key), quantity) in quantities.into_iter().filter(|(_, quantity)| *quantity != 0.0) {
            match self.prices.monthly(region, key) {
                Ok(price) => monthly += price * quantity,
                Err(gap) => effect.gap = effect.gap.or(Some(gap)),
            }
        }
        // Whether a group or a service takes up a smaller template or definition is not in the plan, so only a larger one counts.
        if stays && before.links == after.links && before.linked != after.linked {
            monthly = f64::max(monthly, 0.0);
        }
        let ends_fixed_price = after.quantities.is_empty() && !before.quantities.is_empty();
        effect.depends_on_use = after.depends_on_use && (!before.depends_on_use || ends_fixed_price);
        // The known part of a new resource is the least that it costs. That of any other change could look like a saving.
        if effect.gap.is_none() || is_added(object) {
            effect.monthly = Usd::from_dollars(monthly);
        }
        effect
    }

    /// A redacted value that stays is the same as before, so that it is no resize. A count that another one has outdated is unset.
    fn values_after(&self, object: &Object<'m, 'd>, rule: &PriceRule) -> Value<'m> {
        let mut values = self.workspace.values(object, Side::After).clone();
        let former = self.workspace.values(object, Side::Before);
        let outdated = match &rule.alternatives {
            Some([one, other]) if object.exists(Side::Before) => {
                let changed = object.changed_attributes();
                let changes = |names: &[String]| names.iter().any(|name| changed.contains(name));
                match (changes(one), changes(other)) {
                    (true, false) => other.as_slice(),
                    (false, true) => one,
                    _ => &[],
                }
            }
            _ => &[],
        };

        let changed = former.has_redacted().then(|| object.changed_attributes());
        if let Value::Object(fields) = &mut values {
            for (name, value) in fields {
                if outdated.iter().any(|one| one == name) {
                    *value = Value::Null;
                } else if changed.as_ref().is_some_and(|changed| !changed.iter().any(|one| one == name)) {
                    *value = former.get(name).clone();
                }
            }
        }
        values
    }

    fn region(&self, object: &Object<'m, 'd>, side: Side) -> Option<String> {
        let side = if object.exists(side) { side } else { side.other() };
        let values = self.workspace.values(object, side);
        // Since version 6 of the provider, each resource has a region of its own.
        if let Some(region) = values.field("region").filter(|region| **region != Value::Null) {
            return region.text().map(str::to_owned);
        }

        let arn = self.workspace.values(object, Side::Before).get("arn").text();
        let of_arn = arn.and_then(arn::region);
        let of_provider = match self.places.region(object.address(), None) {
            Some(Place::Known(region)) => Some(region),
            _ => None,
        };
        of_arn.or(of_provider).or(self.prices.only_region()).map(str::to_owned)
    }
}

fn is_added(object: &Object<'_, '_>) -> bool {
    let actions = &object.row.actions;
    *actions == Actions::Create || (actions.replaces() && actions.forgets())
}
