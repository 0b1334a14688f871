//! The texts by which other resources name the resources of one type.

use std::collections::BTreeMap;

use plangate_base::hashing::HashMap;
use plangate_plan::clauses::Subject as _;
use plangate_plan::clauses::values::visible;
use plangate_plan::document::{HOLE_BRACKETS, OWN_ACCOUNT, OWN_ACCOUNT_HOLE, REGION_HOLE};
use plangate_plan::provider_target::is_account;
use plangate_plan::value::Value;

use super::object::{Object, Side};

const RESULTS: [&str; 5] = ["arn", "id", "repository_url", "stream_arn", "url"];
/// A secret's ARN can be followed by a key, a stage and a version.
const MAX_SUFFIXES: usize = 3;

/// Whether a path ends in an attribute that identifies an object, and so has no default.
pub(super) fn is_result(path: &str) -> bool {
    path.rsplit('.').next().is_some_and(|name| RESULTS.contains(&name))
}

/// Positions among the resources of the type.
#[derive(Default)]
pub(super) struct Identifiers {
    by_address: HashMap<String, Vec<usize>>,
    known: HashMap<String, Vec<usize>>,
    /// Those of new resources, without their account and region.
    expected: HashMap<String, Vec<usize>>,
}

impl Identifiers {
    pub(super) fn new<'o, 'm, 'd>(
        objects: &'o [Object<'m, 'd>],
        side: Side,
        values_of: impl Fn(&'o Object<'m, 'd>) -> &'o Value<'m>,
    ) -> Self {
        let mut all = Self::default();
        for (position, object) in objects.iter().enumerate().filter(|(_, object)| object.exists(side)) {
            let values = values_of(object);
            let add = |index: &mut HashMap<_, Vec<_>>, text: String| {
                let positions = index.entry(text).or_default();
                positions.extend((positions.last() != Some(&position)).then_some(position));
            };
            add(&mut all.by_address, object.address().to_owned());

            let rule = plangate_catalog::find(object.kind).and_then(|entry| entry.name.as_ref());
            let names = rule.iter().flat_map(|rule| &rule.attributes).map(String::as_str);
            let own_name = names.filter(|name| *name == "name" || rule.is_some_and(|rule| rule.attributes.len() == 1));
            for attribute in RESULTS.into_iter().chain(own_name) {
                match values.field(attribute).map(visible) {
                    Some(Some("")) | None => {}
                    Some(Some(text)) => add(&mut all.known, text.to_owned()),
                    Some(None) => add(&mut all.expected, without_place(&expected(object, values, attribute))),
                }
            }
        }
        all
    }

    /// `holes` has the address for each hole of a prediction.
    pub(super) fn find(&self, text: &str, holes: &BTreeMap<String, String>) -> &[usize] {
        let address = |hole: &str| self.by_address.get(holes.get(hole).map_or(hole, String::as_str));
        let by_hole = text.split(HOLE_BRACKETS).skip(1).step_by(2).find_map(address);

        let text = object_in(text);
        // A tag, a digest, a qualifier or a key can follow.
        let suffixes = if text.starts_with("arn:") || text.contains(".dkr.ecr.") { MAX_SUFFIXES } else { 0 };
        let starts = std::iter::successors(Some(text), |text| text.get(..text.rfind([':', '@'])?)).take(suffixes + 1);
        let mut by_text =
            starts.filter_map(|text| self.known.get(text).or_else(|| self.expected.get(&without_place(text))));
        by_hole.or_else(|| by_text.next()).map_or(&[], Vec::as_slice)
    }
}

/// The bucket in the ARN of its objects, and the function in the URI by which an API invokes it.
fn object_in(text: &str) -> &str {
    let function = text.split_once("/functions/").and_then(|(_, rest)| rest.strip_suffix("/invocations"));
    let bucket = text.split('/').next().filter(|start| start.starts_with("arn:") && start.contains(":s3:::"));
    function.or(bucket).unwrap_or(text)
}

/// Leaves out the partition, the account and the region of an ARN or a URL.
fn without_place(text: &str) -> String {
    let is_region = |part: &str| {
        let words = Vec::from_iter(part.split('-'));
        matches!(words[..], [area, _, .., number] if area.len() == 2 && number.parse::<u8>().is_ok())
    };
    let is_place = |part: &str| {
        let hole = part.trim_matches(HOLE_BRACKETS);
        is_account(part)
            || is_region(part)
            || ["aws", "aws-cn", "aws-us-gov"].contains(&part)
            || hole != part && (hole == OWN_ACCOUNT_HOLE || hole.starts_with(REGION_HOLE))
    };
    Vec::from_iter(text.split([':', '/', '.']).filter(|part| !is_place(part))).join(":")
}

/// An attribute, or what the catalog expects it to be. Each unknown part is a hole.
pub(super) fn expected(object: &Object<'_, '_>, values: &Value<'_>, attribute: &str) -> String {
    let [open, close] = HOLE_BRACKETS;
    let known = |name: &str| values.field(name).and_then(visible);
    if let Some(text) = known(attribute) {
        return text.to_owned();
    }

    let generated = || format!("{open}{}{close}", object.address());
    let Some(entry) = plangate_catalog::find(object.kind) else { return generated() };
    if values.holds(&entry.results_if) != Some(true) {
        return generated();
    }
    let Some(template) = entry.results.get(attribute) else { return generated() };
    fill(template, |token| match token {
        "generated" => generated(),
        "region" => known(token).map_or_else(|| format!("{open}{REGION_HOLE}{close}"), str::to_owned),
        _ if token.ends_with('?') => known(token.trim_end_matches('?')).unwrap_or_default().to_owned(),
        _ => expected(object, values, token),
    })
}

/// Fills in a template of the catalog's `results`. `part` gives the parts that depend on the resource.
pub(crate) fn fill(template: &str, part: impl Fn(&str) -> String) -> String {
    let pieces = template.split(['{', '}']).enumerate().map(|(position, piece)| match piece {
        _ if position % 2 == 0 => piece.to_owned(),
        // The partition follows from the account.
        "account" | "partition" => OWN_ACCOUNT.to_owned(),
        "dns_suffix" => "amazonaws.com".to_owned(),
        _ => {
            let (start, token) = piece.split_at(piece.rfind('/').map_or(0, |slash| slash + 1));
            let text = part(token);
            text.strip_prefix(start).unwrap_or(&text).to_owned()
        }
    });
    pieces.collect()
}
