//! The part of a recording that one plan needs. The provider for AWS has over 2,000 types, and an engine takes a second to read them all.
//!
//! Only the outermost level of the answer is read. Whole types are left out, and all other bytes stay as the provider has sent them.

use std::collections::BTreeSet;

use aho_corasick::AhoCorasick;

use crate::schemas::Recordings;
use crate::schemas::recording::Recording;

/// The numbers of the fields that map names to schemas: of resources, data sources and ephemeral resources. Both protocols have the same.
const MAPS_OF_TYPES: [u64; 3] = [2, 3, 8];

/// Recordings without the types that a plan does not name.
pub(crate) struct Excerpt {
    pub(crate) recordings: Recordings,
    /// Finds the names of those types.
    left_out: AhoCorasick,
}

impl Excerpt {
    /// Keeps each type whose name stands anywhere in `texts`, also as a part of a longer word. None if an answer cannot be read.
    pub(crate) fn of(recordings: &Recordings, texts: impl Iterator<Item = Vec<u8>>) -> Option<Self> {
        let mut answers = Vec::new();
        for recording in recordings.values() {
            answers.push(fields(message(&recording.schema)?)?);
        }
        let names: BTreeSet<&[u8]> = answers.iter().flatten().filter_map(Field::type_name).collect();
        let names = Vec::from_iter(names);
        let finder = AhoCorasick::new(&names).ok()?;
        let mut is_named = vec![false; names.len()];
        for text in texts {
            for found in finder.find_overlapping_iter(&text) {
                *is_named.get_mut(found.pattern().as_usize())? = true;
            }
        }
        let unnamed = names.into_iter().zip(is_named).filter(|(_, is_named)| !is_named);
        let left_out: BTreeSet<&[u8]> = unnamed.map(|(name, _)| name).collect();

        let mut excerpts = Recordings::new();
        for ((source, recording), fields) in recordings.iter().zip(&answers) {
            let kept = fields.iter().filter(|field| field.type_name().is_none_or(|name| !left_out.contains(name)));
            let schema = framed(&Vec::from_iter(kept.map(|field| field.encoded)).concat())?.into();
            excerpts.insert(source.clone(), Recording { schema, ..recording.clone() });
        }
        Some(Self { recordings: excerpts, left_out: AhoCorasick::new(left_out).ok()? })
    }

    /// Whether the engine had the schema of each type that its `document` names. Engines fail without one, but this does not rely on it.
    pub(crate) fn suffices_for(&self, document: &[u8]) -> bool {
        !self.left_out.is_match(document)
    }
}

/// The only message in the body of a gRPC response. It follows a flag for compression, and its length.
fn message(body: &[u8]) -> Option<&[u8]> {
    let ([0, length @ ..], message) = body.split_first_chunk::<5>()? else { return None };
    (usize::try_from(u32::from_be_bytes(*length)) == Ok(message.len())).then_some(message)
}

fn framed(message: &[u8]) -> Option<Vec<u8>> {
    let length = u32::try_from(message.len()).ok()?.to_be_bytes();
    Some([&[0][..], &length, message].concat())
}

/// A field of a message in Protocol Buffers that has a length: a text or another message.
struct Field<'a> {
    number: u64,
    content: &'a [u8],
    /// The field with its number and length.
    encoded: &'a [u8],
}

impl<'a> Field<'a> {
    /// The name of the type whose schema this is. An entry of a map is a message with the key as field 1, and the value as field 2.
    fn type_name(&self) -> Option<&'a [u8]> {
        if !MAPS_OF_TYPES.contains(&self.number) {
            return None;
        }
        match fields(self.content)?.as_slice() {
            [Field { number: 1, content: name, .. }, Field { number: 2, .. }] if !name.is_empty() => Some(name),
            _ => None,
        }
    }
}

/// The fields of a message. None if one of them is cut off or has no length, as no field of these messages does.
fn fields(mut rest: &[u8]) -> Option<Vec<Field<'_>>> {
    const HAS_LENGTH: u64 = 2;
    let mut fields = Vec::new();
    while !rest.is_empty() {
        let (tag, behind_tag) = varint(rest).filter(|(tag, _)| tag & 7 == HAS_LENGTH)?;
        let (length, behind_length) = varint(behind_tag)?;
        let (content, behind) = behind_length.split_at_checked(length.try_into().ok()?)?;
        fields.push(Field { number: tag >> 3, content, encoded: rest.get(..rest.len() - behind.len())? });
        rest = behind;
    }
    Some(fields)
}

/// A number with seven bits in each byte, the lowest first, and the bytes behind it.
fn varint(bytes: &[u8]) -> Option<(u64, &[u8])> {
    let last = bytes.iter().take(9).position(|byte| byte & 0x80 == 0)?;
    let (digits, behind) = bytes.split_at_checked(last + 1)?;
    Some((digits.iter().rev().fold(0, |number, byte| number << 7 | u64::from(byte & 0x7f)), behind))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schemas::recording::Protocol;

    /// A field of less than 16,384 bytes.
    fn field(number: u8, content: &[u8]) -> Vec<u8> {
        [&[number << 3 | 2, content.len() as u8 | 0x80, (content.len() >> 7) as u8][..], content].concat()
    }

    fn entry(number: u8, name: &str) -> Vec<u8> {
        field(number, &[field(1, name.as_bytes()), field(2, &[7; 200])].concat())
    }

    fn recordings(schema: Vec<u8>) -> Recordings {
        let recording = Recording { protocol: Protocol::V5, schema: schema.into(), identities: None };
        Recordings::from([("a/b/c".to_owned(), recording)])
    }

    fn excerpt(schema: Vec<u8>, text: &str) -> Option<Excerpt> {
        Excerpt::of(&recordings(schema), [text.as_bytes().to_vec()].into_iter())
    }

    #[test]
    fn only_types_that_the_plan_does_not_name_are_left_out() {
        let (provider, function, newer) = (field(1, b"settings"), entry(7, "parse"), entry(15, "x_future"));
        let (bucket, policy, region) = (entry(2, "x_bucket"), entry(2, "x_bucket_policy"), entry(3, "x_region"));
        let all =
            [&provider[..], &bucket, &entry(2, "x_queue"), &policy, &region, &entry(8, "x_token"), &function, &newer];
        let found = excerpt(framed(&all.concat()).unwrap(), "Ax_bucket_policy.a data.x_region").unwrap();
        let kept = [provider, bucket, policy, region, function, newer].concat();
        assert_eq!(found.recordings, recordings(framed(&kept).unwrap()));
        assert!(found.suffices_for(br#"{"type":"x_bucket"}"#));
        assert!(!found.suffices_for(br#"{"type":"x_queue"}"#));
    }

    #[test]
    fn a_damaged_answer_is_refused_or_keeps_every_byte_of_what_is_named() {
        let whole = framed(&[field(1, b"settings"), entry(2, "x"), entry(3, "y")].concat()).unwrap();
        let mut random = fastrand::Rng::with_seed(1);
        let mut refused = 0;
        for _ in 0..2_000 {
            let mut damaged = whole.clone();
            for _ in 0..random.usize(1..4) {
                damaged[random.usize(..30)] = random.u8(..);
            }
            let recordings = recordings(damaged.clone());
            match Excerpt::of(&recordings, [damaged].into_iter()) {
                Some(excerpt) => assert_eq!(excerpt.recordings, recordings),
                None => refused += 1,
            }
        }
        assert!((100..1_900).contains(&refused), "{refused}");
    }
}
