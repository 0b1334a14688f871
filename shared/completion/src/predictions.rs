//! Predicts the unknown attributes of a plan from the arguments of their resources.

mod predictor;

use plangate_hcl::exact::ExactValue;
use plangate_plan::actions::Actions;
use plangate_plan::address::is_managed;
use plangate_plan::document::{PlanDocument, Prediction, Referred, Row};
use plangate_plan::mask::Mask;
use plangate_plan::value::Value;
use serde_json::Value as Json;

use self::predictor::site::Site;
use self::predictor::{MAX_STEPS_PER_VALUE, Predictor};

pub use self::predictor::Sources;
pub(crate) use self::predictor::{read_file, root_values};

const MAX_STEPS: usize = 20_000_000;
/// Of all predictions, as JSON.
const MAX_BYTES: usize = 256 * 1024;
/// AWS takes no policy or task definition of more than 64 KiB. Other values that are long, such as scripts, are not about access.
const MAX_DOCUMENT_BYTES: usize = 64 * 1024;
const MAX_OTHER_BYTES: usize = 2 * 1024;
/// The most blocks of one type that are paired, because each is compared with each.
const MAX_BLOCKS: usize = 100;

/// Returns the attributes that the configuration determines, holes aside. One that is proven to be a mere reference is left out.
#[must_use]
pub fn predict(sources: Sources<'_>) -> Vec<Prediction> {
    let rows = sources.plan.planned().rows.iter().filter(|row| !row.unknown().is_clear() && !row.is_deposed());
    let rows = Vec::from_iter(rows.filter(|row| row.actions.creates() || row.actions == Actions::Update));
    if rows.is_empty() {
        return Vec::new();
    }

    let settled = plangate_plan::references::SettledValues::of(sources.plan);
    let is_settled = |block: &str, attribute: Option<&str>| settled.is_settled(block, attribute);
    let predictor = Predictor::new(sources, &is_settled);
    let (mut steps_left, mut bytes_left) = (MAX_STEPS, MAX_BYTES);
    let mut predictions = Vec::new();
    for row in rows {
        for (name, unknown) in row.unknown().keys().iter().filter(|(name, _)| !is_proven(sources.plan, row, name)) {
            let steps = steps_left.min(MAX_STEPS_PER_VALUE);
            predictor.budget.steps.set(steps);
            let (value, taint) = predictor.with_taint(|| predict_attribute(&predictor, row, name, unknown));
            steps_left -= steps - predictor.budget.steps.get();

            let Some(value) = value else { continue };
            let is_document = value.as_str().is_none_or(|text| text.trim_start().starts_with(['{', '[']));
            let bytes = value.to_string().len();
            if bytes <= bytes_left.min(if is_document { MAX_DOCUMENT_BYTES } else { MAX_OTHER_BYTES }) {
                bytes_left -= bytes;
                let (address, attribute) = (row.address.to_string(), name.to_string());
                predictions.push(Prediction {
                    address,
                    attribute,
                    value,
                    is_secret: taint.is_secret,
                    reads: taint.reads,
                });
            }
        }
    }
    predictions
}

/// Whether a proof says it all. The address of a resource says more than its generated id.
fn is_proven(plan: &PlanDocument<'_>, row: &Row<'_>, name: &str) -> bool {
    if plan.is_proven_null(&row.address, name) {
        return true;
    }
    let proof = plan.sole_references().and_then(|all| all.0.get(row.address.as_ref())?.get(name));
    proof.is_some_and(|referred| {
        !matches!(referred, Referred::Policy { .. }) && referred.all().iter().all(|one| is_managed(&one.address))
    })
}

fn predict_attribute(predictor: &Predictor<'_>, row: &Row<'_>, name: &str, unknown: &Mask<'_>) -> Option<Json> {
    let site = Site::of_instance(predictor, &row.address)?;
    let definition =
        site.own_definition().filter(|one| row.actions == Actions::Create || !one.ignores_changes_of(name))?;
    let evaluated = site.argument(definition.body_with(name)?, name)?;
    let is_unset =
        matches!(evaluated, ExactValue::Null { .. }) || evaluated.as_list().is_some_and(|list| list.items.is_empty());
    if is_unset {
        return (row.actions.creates() && *unknown == Mask::Whole).then_some(Json::Null);
    }
    let planned = row.excerpt(|key| key == name).after?;
    fill(predictor, planned.get(name), unknown, &evaluated)
}

/// Returns `planned` with `evaluated` in its unknown parts, if that has them all.
fn fill(predictor: &Predictor<'_>, planned: &Value<'_>, unknown: &Mask<'_>, evaluated: &ExactValue) -> Option<Json> {
    if unknown.is_clear() {
        return serde_json::from_str(&planned.to_json()).ok();
    }
    // A provider computes what is null or empty.
    let text = |value: &ExactValue| predictor.holes.to_text(&value.scalar().filter(|one| !one.text.is_empty())?.text);
    let is_block = |value: &Value<'_>| matches!(value, Value::Object(_));

    match planned {
        Value::Object(fields) if !unknown.makes_unknown(Some(planned)) => {
            let names = fields.iter().map(|(name, _)| name).chain(unknown.keys().iter().map(|(name, _)| name));
            let field = |name: &str| {
                let evaluated = evaluated.as_map()?.get(name).unwrap_or(&ExactValue::Unknown);
                Some((name.to_owned(), fill(predictor, planned.get(name), unknown.field(name), evaluated)?))
            };
            names.map(|name| field(name)).collect::<Option<_>>().map(Json::Object)
        }
        Value::Array(blocks) if blocks.iter().any(is_block) && !unknown.makes_unknown(Some(planned)) => {
            let paired = pair(blocks, &evaluated.as_list()?.items)?.into_iter().zip(blocks).enumerate();
            paired.map(|(at, (evaluated, block))| fill(predictor, block, unknown.element(at), evaluated)).collect()
        }
        _ => match evaluated.as_list().filter(|list| !list.items.is_empty()) {
            Some(list) => list.items.iter().map(|item| text(item).map(Json::String)).collect(),
            None => text(evaluated).map(Json::String),
        },
    }
}

/// For each planned block, the evaluated one that it comes from. A plan orders the blocks of a set in its own way.
fn pair<'e>(planned: &[Value<'_>], evaluated: &'e [ExactValue]) -> Option<Vec<&'e ExactValue>> {
    if planned.len() != evaluated.len() || planned.len() > MAX_BLOCKS {
        return None;
    }
    let fits = |block: &Value<'_>, candidate: &ExactValue| {
        let mut fields = candidate.as_map().into_iter().flatten();
        fields.all(|(name, field)| block.get(name).scalar().zip(field.plain()).is_none_or(|(one, other)| one == other))
    };

    let mut positions = Vec::new();
    for block in planned {
        let mut fitting =
            evaluated.iter().enumerate().filter(|(_, candidate)| fits(block, candidate)).map(|(at, _)| at);
        positions.push(fitting.next().filter(|at| fitting.next().is_none() && !positions.contains(at))?);
    }
    positions.into_iter().map(|at| evaluated.get(at)).collect()
}
