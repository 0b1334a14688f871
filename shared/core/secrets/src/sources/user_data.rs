//! Finds the removed lines of user data that may have held a secret, when no apply has recorded where secrets were.

use std::borrow::Cow;
use std::collections::BTreeMap;

use plangate_base::hashing::HashSet;
use plangate_base::parallel;
use plangate_plan::document::PlanDocument;
use plangate_plan::json::{JsonKind, ReadResult, Reader};
use plangate_plan::path::{self, PathStep};

use crate::search::user_data::is_user_data;
use crate::search::{SecretSearch, layers};
use crate::set::exceptions::is_exempt;
use crate::set::{SecretCause, SecretSet};

/// A shorter line, such as `done`, is in every script.
const MIN_LINE_BYTES: usize = 6;
/// A word with letters and digits that is this long may be a key.
const MIN_KEY_BYTES: usize = 16;

/// Redacts the lines of former user data that lose a word, because nothing records whether it was a secret. If no runner made the plan and
/// the script has no other secret, the word must look like a key.
pub(super) fn add_unrecorded(plan: &PlanDocument<'_>, secrets: &SecretSearch, set: &mut SecretSet<'_>) {
    let planned = plan.planned().rows.iter().filter(|row| !row.is_unchanged()).map(|row| (row, true));
    let rows = Vec::from_iter(planned.chain(plan.additions().drift.iter().map(|row| (row, false))));

    // Each distinct script comes with whether the configuration has it now, and with its first address.
    let scripts = parallel::map_halves(&rows, |rows| {
        let mut scripts = BTreeMap::new();
        for (row, is_planned) in rows {
            if row.sources().any(|json| json.contains("ata\"") || json.contains("_base64\"")) {
                for (json, is_current) in row.sides().into_iter().zip([false, *is_planned]) {
                    drop(visit_scripts(&mut Reader::of_checked(json.unwrap_or("null")), "", &mut |script| {
                        scripts.entry((script, is_current)).or_insert(&row.address);
                    }));
                }
            }
        }
        let decode = |text: &str| layers::decode_whole(text).unwrap_or_else(|| text.to_owned());
        scripts.into_iter().map(|((script, is_current), address)| (decode(&script), is_current, address)).collect()
    });

    let (current, former): (Vec<_>, Vec<_>) = scripts.iter().partition(|(_, is_current, _)| *is_current);
    let kept: HashSet<&str> = current.iter().flat_map(|(script, ..)| words(script)).collect();
    for (script, _, address) in former {
        let is_strict = plan.origin().is_some() || secrets.is_in(script);
        let is_lost = |word: &str| !kept.contains(word) && !is_exempt(word) && (is_strict || looks_like_key(word));
        for line in
            script.lines().map(str::trim).filter(|line| line.len() >= MIN_LINE_BYTES && words(line).any(is_lost))
        {
            set.add((address, ""), line.to_owned(), SecretCause::Unrecorded);
        }
    }
}

/// Visits the user data in the next value, which is the field `key`.
fn visit_scripts<'d>(reader: &mut Reader<'d>, key: &str, visit: &mut dyn FnMut(Cow<'d, str>)) -> ReadResult<()> {
    let is_script = || {
        key.ends_with(['a', 'A', '4', ']'])
            && path::descend(&mut String::new(), PathStep::Key(key), |path| is_user_data(path))
    };
    match reader.kind()? {
        JsonKind::Object => reader.object(|reader, key| visit_scripts(reader, &key, visit)),
        JsonKind::Array => reader.array(|reader, _| visit_scripts(reader, key, visit)),
        JsonKind::String if is_script() => reader.string().map(visit),
        scalar => reader.skip_scalar(scalar),
    }
}

fn words(script: &str) -> impl Iterator<Item = &str> {
    script.split(|c: char| c.is_whitespace() || "=\"'".contains(c))
}

fn looks_like_key(word: &str) -> bool {
    let is_key = |part: &str| {
        part.len() >= MIN_KEY_BYTES && part.contains(|c: char| c.is_ascii_digit()) && part.contains(char::is_alphabetic)
    };
    word.split(['/', ':', '.', '@']).any(is_key)
}
