//! Records where a state has secrets after an apply. A later plan has their values, but may lack the mark and the variable.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use aho_corasick::{AhoCorasick, MatchKind};
use plangate_plan::address::{block_of_address, is_data_source, type_of_address};
use plangate_plan::document::FormerSecrets;
use plangate_plan::state::State;
use plangate_plan::value::Value;
use serde::{Deserialize, Serialize};

use crate::addresses::DisplayedAddresses;
use crate::search::automata;
use crate::search::{SecretSearch, SensitiveText, layers};
use crate::sources::objects::ScannedObject;

/// Separates the texts of an attribute.
const SEPARATOR: char = '\0';
/// The start of a redacted instance key in an address.
const REDACTED_KEY: &str = "[\"(sensitive ";

/// Where a state has secrets. It contains no value and no hash of one.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HiddenPlaces {
    /// The serial number of that state.
    serial: u64,
    /// The places of each object, by its displayed address.
    objects: BTreeMap<String, Vec<Place>>,
}

/// The secrets in one attribute. All its keys, numbers and strings count as one text, and base64 also with what it encodes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Place {
    attribute: String,
    /// The length of that text. With another one, the attribute was changed without plangate.
    bytes: usize,
    /// Where the secrets begin and end in it.
    hidden: Vec<[usize; 2]>,
}

impl HiddenPlaces {
    /// Records where `state` contains one of `texts`. `search` must be built from the same texts.
    pub(crate) fn new(state: &State<'_>, texts: &[SensitiveText], search: &SecretSearch) -> Self {
        let mut places = Self { serial: state.serial.unwrap_or_default(), objects: BTreeMap::new() };
        if texts.is_empty() {
            return places;
        }

        let plain =
            automata::builder().match_kind(MatchKind::LeftmostLongest).build(texts.iter().map(|one| &one.text)).ok();
        let addresses = DisplayedAddresses::new(state.objects.iter().map(|object| object.address.as_ref()), search);
        for object in state.objects.iter().map(ScannedObject::from_state).filter(is_kept) {
            let address = addresses.displayed(object.address);
            let mut found = Vec::new();
            for side in object.sides() {
                for (attribute, value) in
                    side.fields().iter().filter(|(name, value)| search.is_in_attribute(name, value))
                {
                    let mut bytes = 0;
                    let mut hidden = Vec::new();
                    for text in AttributeText::from_value(value) {
                        let ranges = text.find_secrets(plain.as_ref(), search);
                        hidden.extend(ranges.into_iter().map(|range| [bytes + range.start, bytes + range.end]));
                        bytes += text.content.len() + SEPARATOR.len_utf8();
                    }
                    found.push(Place { attribute: attribute.to_string(), bytes, hidden });
                }
            }
            if !found.is_empty() || address != object.address {
                places.objects.entry(address.to_owned()).or_default().extend(found);
            }
        }
        places
    }

    /// Takes the places in Helm releases from `other`.
    pub(crate) fn with_releases_of(mut self, other: Self) -> Self {
        let is_release = |address: &str| type_of_address(address) == Some("helm_release");
        self.objects.retain(|address, _| !is_release(address));
        self.objects.extend(other.objects.into_iter().filter(|(address, _)| is_release(address)));
        self
    }

    /// Reads the values of `state` at the `places` of the last apply. Without them, nothing is known about an existing state.
    pub fn recall(places: Option<&Self>, state: &State<'_>) -> FormerSecrets {
        let Some(places) = places else {
            return FormerSecrets { is_incomplete: !state.objects.is_empty(), ..FormerSecrets::default() };
        };

        let mut former = FormerSecrets {
            is_incomplete: places.serial != state.serial.unwrap_or_default(),
            ..FormerSecrets::default()
        };

        // An instance with a redacted key is only known by its block.
        let mut by_block: BTreeMap<String, Vec<&Place>> = BTreeMap::new();
        for (address, places) in places.objects.iter().filter(|(address, _)| address.contains(REDACTED_KEY)) {
            by_block.entry(block_of_address(address)).or_default().extend(places);
        }

        for object in state.objects.iter().map(ScannedObject::from_state).filter(is_kept) {
            if let Some(own) = places.objects.get(object.address) {
                recall_object(&object, &Vec::from_iter(own), &mut former);
            } else if let Some(block_places) = by_block.get(&block_of_address(object.address)) {
                former.secrets.extend(object.address.split("[\"").skip(1).filter_map(parse_leading_key));
                recall_object(&object, block_places, &mut former);
            }
        }
        former
    }
}

/// Each plan reads data sources anew, and never shows what they had before.
fn is_kept(object: &ScannedObject<'_>) -> bool {
    !is_data_source(object.address)
}

/// Parses the key at the start of `text`, which follows the opening quote.
fn parse_leading_key(text: &str) -> Option<String> {
    serde_json::Deserializer::from_str(&format!("\"{text}")).into_iter().next()?.ok()
}

fn recall_object(object: &ScannedObject<'_>, places: &[&Place], former: &mut FormerSecrets) {
    let attributes: BTreeSet<&str> = places.iter().map(|place| place.attribute.as_str()).collect();
    for side in object.sides() {
        for attribute in &attributes {
            let value = side.get(attribute);
            let mut joined = String::new();
            AttributeText::from_value(value)
                .iter()
                .for_each(|text| joined.extend(text.content.chars().chain([SEPARATOR])));
            let mut matching =
                places.iter().filter(|place| place.attribute == *attribute && place.bytes == joined.len()).peekable();
            if matching.peek().is_none() {
                former.doubtful.extend(value.texts().map(str::to_owned));
            }
            let secrets = matching.flat_map(|place| &place.hidden).filter_map(|[start, end]| joined.get(*start..*end));
            former.secrets.extend(secrets.map(str::to_owned));
        }
    }
}

/// A key, a number or a string.
struct AttributeText {
    content: String,
    /// Whether the next text is what this one encodes.
    is_decoded: bool,
}

impl AttributeText {
    /// Collects the texts of a value, in order.
    fn from_value(value: &Value<'_>) -> Vec<Self> {
        let plain = |content: &str| Self { content: content.to_owned(), is_decoded: false };
        match value {
            Value::Null | Value::Bool(_) | Value::Unknown | Value::Redacted(_) | Value::Reference(_) => Vec::new(),
            Value::Number(digits) => vec![plain(digits)],
            Value::String(text) => match layers::decode_whole(text) {
                Some(decoded) => vec![Self { is_decoded: true, ..plain(text) }, plain(&decoded)],
                None => vec![plain(text)],
            },
            Value::Array(items) => items.iter().flat_map(Self::from_value).collect(),
            Value::Object(fields) => {
                fields.iter().flat_map(|(key, field)| [plain(key)].into_iter().chain(Self::from_value(field))).collect()
            }
        }
    }

    /// Locates the secrets: exactly, if `plain` finds them, and otherwise as the lines or JSON strings with their copies.
    fn find_secrets(&self, plain: Option<&AhoCorasick>, secrets: &SecretSearch) -> Vec<Range<usize>> {
        if !secrets.is_in(&self.content) {
            return Vec::new();
        }

        let hits = plain.into_iter().flat_map(|plain| plain.find_iter(&self.content));
        let mut ranges: Vec<Range<usize>> = hits.map(|hit| hit.range()).collect();
        let mut rest = self.content.clone();
        for range in &ranges {
            rest.replace_range(range.clone(), &"*".repeat(range.len()));
        }
        if self.is_decoded || !secrets.is_in(&rest) {
            return ranges;
        }

        let Some((pieces, is_json)) = secrets.pieces(&rest) else { return Vec::from([0..rest.len(); 1]) };
        let mut start = 0;
        for row in pieces.chunk_by(|one, next| one.is_redacted == next.is_redacted) {
            let end = start + row.iter().map(|piece| piece.text.len()).sum::<usize>();
            if let Some(first) = row.first().filter(|first| first.is_redacted) {
                let quotes = usize::from(is_json && first.text.starts_with('"'));
                ranges.push(start + quotes..end - quotes);
            }
            start = end;
        }
        ranges
    }
}
