//! Predicts the unknown attributes of a plan from the arguments of their resources.

mod predictor;

use std::collections::HashMap;

use plangate_hcl::exact::{ExactValue, Limit};
use plangate_plan::actions::Actions;
use plangate_plan::address::is_managed;
use plangate_plan::document::{PlanDocument, Prediction, PredictionLimit, Predictions, Referred, Row, Secrecy};
use plangate_plan::mask::Mask;
use plangate_plan::value::Value;
use serde_json::Value as Json;

use self::predictor::site::Site;
use self::predictor::{MAX_STEPS_PER_VALUE, Predictor};
use crate::modules::{body_with, may_ignore_changes};

pub use self::predictor::Sources;
pub(crate) use self::predictor::{read_file, root_value};

const MAX_STEPS: usize = 20_000_000;
/// Of all predictions, as JSON.
const MAX_BYTES: usize = 256 * 1024;
/// AWS takes no policy or task definition of more than 64 KiB. Other values that are long, such as scripts, are not about access.
const MAX_DOCUMENT_BYTES: usize = 64 * 1024;
const MAX_OTHER_BYTES: usize = 2 * 1024;
/// The most blocks of one type that are paired, because each is compared with each.
const MAX_BLOCKS: usize = 100;

/// Returns the attributes that the configuration determines, holes aside. One that is proven to be a mere reference is left out.
///
/// `is_judged` says whether a check reads the value of a type at a path of names. Nothing else is predicted.
pub fn predict(sources: Sources<'_>, is_judged: fn(&str, &[&str]) -> bool) -> Predictions {
    let wanted = wanted_attributes(sources.plan, is_judged);
    let mut predictions = Predictions::default();
    if wanted.is_empty() {
        return predictions;
    }

    let settled = plangate_plan::references::SettledValues::of(sources.plan);
    let is_settled = |block: &str, attribute: Option<&str>| settled.is_settled(block, attribute);
    let predictor = Predictor::new(sources, &is_settled);
    let (mut steps_left, mut bytes_left) = (MAX_STEPS, MAX_BYTES);
    for (row, name) in wanted {
        let steps = steps_left.min(MAX_STEPS_PER_VALUE);
        predictor.budget.steps.set(steps);
        let predicted = predict_attribute(&predictor, row, name, &mut bytes_left);
        steps_left -= steps - predictor.budget.steps.get();

        match predicted {
            Ok(prediction) => predictions.values.push(prediction),
            Err(Some(limit)) => predictions.limited.push((row.address.to_string(), name.to_owned(), limit)),
            Err(None) => {}
        }
    }
    Predictions { holes: predictor.holes.addresses(), ..predictions }
}

fn wanted_attributes<'p>(
    plan: &'p PlanDocument<'p>,
    is_judged: fn(&str, &[&str]) -> bool,
) -> Vec<(&'p Row<'p>, &'p str)> {
    // The resources of a type have the same unknown attributes.
    let mut answers = HashMap::new();
    let mut wanted = Vec::new();
    for row in plan.planned().rows.iter().filter(|row| !row.is_deposed()) {
        if !row.actions.creates() && row.actions != Actions::Update {
            continue;
        }
        for (name, unknown) in row.unknown().keys() {
            let is_read = marked_paths(unknown, vec![name])
                .into_iter()
                .any(|path| *answers.entry((&row.kind, path)).or_insert_with_key(|(kind, path)| is_judged(kind, path)));
            if is_read && !is_proven(plan, row, name) {
                wanted.push((row, name.as_ref()));
            }
        }
    }
    wanted
}

fn marked_paths<'m>(mask: &'m Mask<'_>, path: Vec<&'m str>) -> Vec<Vec<&'m str>> {
    match mask {
        Mask::Clear => Vec::new(),
        Mask::Whole => vec![path],
        Mask::Items(items) => items.iter().flat_map(|item| marked_paths(item, path.clone())).collect(),
        Mask::Keys(fields) => {
            fields.iter().flat_map(|(key, field)| marked_paths(field, [&path[..], &[key.as_ref()]].concat())).collect()
        }
    }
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

/// The error has the limit that is in the way, if it is one.
fn predict_attribute(
    predictor: &Predictor<'_>,
    row: &Row<'_>,
    name: &str,
    bytes_left: &mut usize,
) -> Result<Prediction, Option<PredictionLimit>> {
    let (evaluated, trace) = predictor.traced(|| {
        let site = Site::of_instance(predictor, &row.address)?;
        let definition =
            site.own_definition().filter(|one| row.actions == Actions::Create || !may_ignore_changes(one, name))?;
        site.argument(body_with(definition, name)?, name)
    });
    let limit = trace.limit.map(|limit| match limit {
        Limit::Steps => PredictionLimit::Steps,
        Limit::Nesting => PredictionLimit::Nesting,
        Limit::Size => PredictionLimit::ValueSize,
    });
    let evaluated = evaluated.ok_or(limit)?;
    let has_many_blocks = evaluated.as_list().is_some_and(|list| list.items.len() > MAX_BLOCKS);
    let value = to_attribute(predictor, row, name, &evaluated)
        .ok_or(limit.or(has_many_blocks.then_some(PredictionLimit::Blocks)))?;

    let is_document = value.as_str().is_none_or(|text| text.trim_start().starts_with(['{', '[']));
    let bytes = value.to_string().len();
    if bytes > if is_document { MAX_DOCUMENT_BYTES } else { MAX_OTHER_BYTES } {
        return Err(Some(PredictionLimit::ValueSize));
    }
    *bytes_left = bytes_left.checked_sub(bytes).ok_or(Some(PredictionLimit::PlanSize))?;

    let secrecy = match evaluated.has_secret() {
        false => Secrecy::Public,
        true if value.is_null() => Secrecy::Secret,
        true => to_attribute(predictor, row, name, &evaluated.masked()).map_or(Secrecy::Secret, Secrecy::Masked),
    };
    Ok(Prediction { address: row.address.to_string(), attribute: name.to_owned(), value, secrecy, reads: trace.reads })
}

/// Converts the value of an argument to the one that the plan would have.
fn to_attribute(predictor: &Predictor<'_>, row: &Row<'_>, name: &str, evaluated: &ExactValue) -> Option<Json> {
    let unknown = row.unknown().field(name);
    let is_unset =
        matches!(evaluated, ExactValue::Null { .. }) || evaluated.as_list().is_some_and(|list| list.items.is_empty());
    if is_unset {
        return (row.actions.creates() && *unknown == Mask::Whole).then_some(Json::Null);
    }
    let planned = row.excerpt(|key| key == name).after?;
    fill(predictor, planned.get(name), unknown, evaluated)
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
