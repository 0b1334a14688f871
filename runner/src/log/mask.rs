//! Hiding resolved secrets in everything that leaves the process (`R21`, `R22`): in one text, and over the seams of a
//! text that comes in pieces.
//!
//! Hidden are a secret as it stands, as JSON and the engine's own syntax write it, and in base64 wherever it stands in
//! what was encoded. A line with a copy in another encoding that projections know is hidden as a whole. So are the credentials that
//! projections find without a mark. A script can still print a secret in its own cipher, which is why one is only given to those
//! who may change the configuration.

use std::ops::Range;
use std::sync::Arc;

use aho_corasick::AhoCorasick;
use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE};
use plangate_plan::projection::{Secrets, SensitiveText, credentials_in};

use crate::cloud::Secret;
use crate::error::{Result, RunnerError};

/// What stands where a secret was.
pub const MASK: &str = "(secret)";

/// Shorter values would hide half of the language and protect nothing.
const SHORTEST: usize = 4;

/// The same for one line of a secret that has several: those hold words like `null` and `data`.
const SHORTEST_LINE: usize = 8;

/// Only this many bytes at the start of a form are searched for. The rest is compared where they are found, so that memory does
/// not grow with the length of the secrets.
const SEED: usize = 16;

/// The most bytes of a text that can be the beginning of a secret.
const LONGEST_BEGINNING: usize = 64 * 1024;

/// Base64 of a shorter sensitive text is too common to search for.
const SHORTEST_ENCODED: usize = 5;

/// Base64 of sensitive texts is searched for until they have this many bytes together, the shortest first. It takes several
/// times their memory.
const ENCODED_BYTES: usize = 8 * 1024 * 1024;

/// Knows the secrets of a phase in every form in which an engine repeats them.
#[derive(Debug, Clone, Default)]
pub struct Masker {
    /// Sorted, so that the forms with the same seed are neighbours.
    forms: Vec<Form>,
    /// The forms of each seed.
    groups: Vec<Range<usize>>,
    search: Option<AhoCorasick>,
    longest: usize,
    /// All secrets, sorted, and the search of projections for them.
    texts: Vec<SensitiveText>,
    copies: Arc<Secrets>,
    /// Those among them that come from the workspace and its roles, and not from a plan or a state.
    given: Vec<SensitiveText>,
}

/// One way to write a secret.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Form {
    bytes: Vec<u8>,
    /// Whether it only counts where no letter and no digit touches it.
    is_word: bool,
    /// The longest other form of the same group with which this one begins.
    beginning: Option<usize>,
}

/// Shows no text: it is that of a secret.
impl std::fmt::Debug for Form {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Form").field("bytes", &self.bytes.len()).finish_non_exhaustive()
    }
}

impl Form {
    const fn new(bytes: Vec<u8>, is_word: bool) -> Self {
        Self { bytes, is_word, beginning: None }
    }

    fn seed(&self) -> &[u8] {
        self.bytes.get(..SEED).unwrap_or(&self.bytes)
    }
}

impl Masker {
    /// A masker that knows `secrets` besides what it knew.
    ///
    /// # Errors
    /// More or longer secrets than can be searched for.
    pub fn with<'s>(&self, secrets: impl IntoIterator<Item = &'s Secret>) -> Result<Self> {
        let secrets: Vec<&str> = secrets.into_iter().map(Secret::expose).collect();
        let forms = secrets.iter().flat_map(|secret| forms_of(secret));
        let texts = secrets.iter().map(|secret| SensitiveText { text: secret.trim().to_owned(), is_word: false });
        let texts: Vec<_> = texts.filter(|secret| secret.text.len() >= SHORTEST).collect();
        let masker = self.with_forms(&texts, forms.map(|form| Form::new(form.into_bytes(), false)))?;
        Ok(Self { given: [self.given.as_slice(), &texts].concat(), ..masker })
    }

    /// The same for texts that the engine marks as sensitive.
    ///
    /// # Errors
    /// More or longer texts than can be searched for.
    pub fn with_sensitive(&self, mut texts: Vec<SensitiveText>) -> Result<Self> {
        texts.sort_unstable_by_key(|sensitive| sensitive.text.len());
        let mut encoded = 0;
        let forms = texts.iter().flat_map(|SensitiveText { text, is_word }| {
            encoded += text.len();
            let is_searched = encoded <= ENCODED_BYTES && text.len() >= SHORTEST_ENCODED;
            let in_base64 = is_searched.then(|| base64_of(text.as_bytes())).into_iter().flatten();
            // A log gets the lines of a text one by one.
            let lines = text.lines().map(str::trim).filter(|line| (SHORTEST_LINE..text.len()).contains(&line.len()));
            let written = written_forms(text)
                .into_iter()
                .chain(lines.map(str::to_owned))
                .map(|form| Form::new(form.into_bytes(), *is_word));
            // In base64, the text beside a word touches it.
            written.chain(in_base64.map(|form| Form::new(form.into_bytes(), false)))
        });
        self.with_forms(&texts, forms)
    }

    fn with_forms(&self, texts: &[SensitiveText], new: impl Iterator<Item = Form>) -> Result<Self> {
        let mut forms: Vec<Form> =
            new.chain(self.forms.iter().map(|form| Form::new(form.bytes.clone(), form.is_word))).collect();
        // Of two equal forms the first stays: the one that is hidden everywhere.
        forms.sort_unstable();
        forms.dedup_by(|later, first| later.bytes == first.bytes);
        if forms.len() == self.forms.len() && forms.iter().zip(&self.forms).all(|(new, old)| new.is_word == old.is_word)
        {
            return Ok(self.clone());
        }
        let mut groups: Vec<Range<usize>> = Vec::new();
        for at in 0..forms.len() {
            let Some(form) = forms.get(at) else { break };
            let is_alike =
                |group: &Range<usize>| forms.get(group.start).is_some_and(|first| first.seed() == form.seed());
            if !groups.last().is_some_and(is_alike) {
                groups.push(at..at + 1);
                continue;
            }
            // The form before this one begins as this one does, or one of those with which it begins.
            let mut beginning = at.checked_sub(1);
            while let Some(shorter) = beginning.and_then(|at| forms.get(at)) {
                if form.bytes.starts_with(&shorter.bytes) {
                    break;
                }
                beginning = shorter.beginning;
            }
            if let Some(group) = groups.last_mut() {
                group.end = at + 1;
            }
            if let Some(form) = forms.get_mut(at) {
                form.beginning = beginning;
            }
        }
        let longest = forms.iter().map(|form| form.bytes.len()).max().unwrap_or(0);
        let seeds = groups.iter().filter_map(|group| forms.get(group.start)).map(Form::seed);
        let search = if forms.is_empty() {
            None
        } else {
            Some(AhoCorasick::new(seeds).map_err(|_| RunnerError::gate("the secrets are too large to mask"))?)
        };
        let mut texts = [texts, &self.texts].concat();
        texts.sort_unstable();
        texts.dedup();
        Ok(Self {
            forms,
            groups,
            search,
            longest,
            copies: Arc::new(Secrets::of_texts(&texts)),
            texts,
            given: self.given.clone(),
        })
    }

    /// The length of the longest secret of a group with which `text` begins at `start`.
    fn length_at(&self, text: &[u8], start: usize, group: &Range<usize>, follows_word: bool) -> Option<usize> {
        let (forms, here) = (self.forms.get(group.clone())?, text.get(start..)?);
        let is_in_word = |at: usize| text.get(at).is_some_and(u8::is_ascii_alphanumeric);
        let touched_before =
            |first: &u8| first.is_ascii_alphanumeric() && start.checked_sub(1).map_or(follows_word, is_in_word);
        // In sorted order, the last form that is not greater than the text is the longest with which it can begin.
        let last = forms.partition_point(|form| form.bytes.as_slice() <= here).checked_sub(1)?;
        let mut candidate = Some(group.start + last);
        while let Some(form) = candidate.and_then(|at| self.forms.get(at)) {
            let length = form.bytes.len();
            let is_touched = || {
                form.bytes.first().is_some_and(touched_before)
                    || (form.bytes.last().is_some_and(u8::is_ascii_alphanumeric) && is_in_word(start + length))
            };
            if here.starts_with(&form.bytes) && !(form.is_word && is_touched()) {
                return Some(length);
            }
            candidate = form.beginning;
        }
        None
    }

    /// The secrets that it knows.
    pub(crate) fn texts(&self) -> &[SensitiveText] {
        &self.texts
    }

    /// The secrets of the workspace and of its roles.
    pub(crate) fn given(&self) -> &[SensitiveText] {
        &self.given
    }

    /// `text` with every secret replaced by [`MASK`].
    #[must_use]
    pub fn mask(&self, text: &str) -> String {
        let mut seam = StreamMasker::default();
        let mut bytes = seam.push(self, text.as_bytes());
        bytes.extend(seam.finish(self));
        let masked = String::from_utf8_lossy(&bytes);
        let masked = masked.split(MASK).map(|rest| self.copies.hide_lines(rest, MASK)).collect::<Vec<_>>().join(MASK);
        without_credentials(masked)
    }

    /// Where secrets stand in `text`, joined where they overlap, in order. `covered` bytes at the front are known to
    /// belong to one, and `follows_word` tells whether a letter or a digit stood before the text.
    pub(crate) fn ranges(&self, text: &[u8], covered: usize, follows_word: bool) -> Vec<Range<usize>> {
        let mut found: Vec<Range<usize>> = (covered > 0).then_some(0..covered).into_iter().collect();
        if let Some(search) = &self.search {
            found.extend(search.find_overlapping_iter(text).filter_map(|hit| {
                let group = self.groups.get(hit.pattern().as_usize())?;
                let length = self.length_at(text, hit.start(), group, follows_word)?;
                Some(hit.start()..hit.start() + length)
            }));
        }
        found.sort_by_key(|range| (range.start, range.end));
        let mut joined: Vec<Range<usize>> = Vec::new();
        for range in found {
            match joined.last_mut() {
                Some(last) if range.start < last.end => last.end = last.end.max(range.end),
                _ => joined.push(range),
            }
        }
        joined
    }

    /// Where the end of `text` begins that can be the beginning of a secret. It is the length of the text if there is none.
    pub(crate) fn unfinished(&self, text: &[u8]) -> usize {
        let can_go_on = |start: &usize| {
            let end = text.get(*start..).unwrap_or_default();
            // In sorted order, what begins with this end and is longer follows it at once.
            let next = self.forms.partition_point(|form| form.bytes.as_slice() <= end);
            self.forms.get(next).is_some_and(|form| form.bytes.starts_with(end))
        };
        (text.len().saturating_sub(self.longest.min(LONGEST_BEGINNING))..text.len())
            .find(can_go_on)
            .unwrap_or(text.len())
    }
}

/// `text` without the credentials that are in neither the plan nor the state, such as one that a script prints.
fn without_credentials(text: String) -> String {
    let credentials = credentials_in(&text).into_iter().filter(|credential| credential.len() >= SHORTEST);
    let texts: Vec<_> = credentials.map(|text| SensitiveText { text, is_word: false }).collect();
    if texts.is_empty() { text } else { Secrets::of_texts(&texts).hide_lines(&text, MASK) }
}

/// The forms of a secret worth hiding: itself, as JSON strings write it, as the engine's own syntax quotes it, in base64,
/// and each line of one that has several.
fn forms_of(value: &str) -> impl Iterator<Item = String> {
    let mut plain: Vec<&str> = vec![value, value.trim()];
    plain.extend(value.lines().map(str::trim).filter(|line| line.len() >= SHORTEST_LINE));
    plain.retain(|text| text.len() >= SHORTEST);
    plain.into_iter().flat_map(|text| written_forms(text).into_iter().chain(base64_of(text.as_bytes())))
}

/// The secret if `content` has all of it, as text or in base64. Otherwise those of its lines and JSON strings that `content` has. So the result
/// reveals nothing that `content` lacks.
pub(crate) fn copied_parts(secret: &str, content: &str) -> Vec<String> {
    let is_in = |text: &str| {
        let encoded = (text.len() >= SHORTEST_LINE).then(|| base64_of(text.as_bytes())).into_iter().flatten();
        written_forms(text).into_iter().chain(encoded).any(|form| content.contains(&form))
    };
    let whole = secret.trim();
    if whole.len() >= SHORTEST && is_in(whole) {
        return vec![whole.to_owned()];
    }
    let fields: serde_json::Map<String, serde_json::Value> = serde_json::from_str(secret).unwrap_or_default();
    let texts = fields.values().filter_map(serde_json::Value::as_str).chain([secret]);
    let lines = texts.flat_map(str::lines).map(str::trim);
    lines.filter(|line| line.len() >= SHORTEST_LINE && is_in(line)).map(str::to_owned).collect()
}

/// A text as it stands, as JSON strings write it, and as the engine's own syntax quotes it.
fn written_forms(text: &str) -> [String; 5] {
    let json = serde_json::to_string(text).unwrap_or_default();
    let json = json.get(1..json.len().saturating_sub(1)).unwrap_or_default().to_owned();
    let go = json
        .replace('<', "\\u003c")
        .replace('>', "\\u003e")
        .replace('&', "\\u0026")
        .replace('\u{2028}', "\\u2028")
        .replace('\u{2029}', "\\u2029")
        .replace("\\b", "\\u0008")
        .replace("\\f", "\\u000c");
    let quoted = json.replace("${", "$${").replace("%{", "%%{");
    let ascii: String = json.chars().map(escape_beyond_ascii).collect();
    [text.to_owned(), json, go, quoted, ascii]
}

/// What of a secret shows in base64, whatever is encoded before and behind it: the digits that are of the secret alone,
/// for each of the three places in a group at which it can begin; and the whole with its padding, where it stands alone
/// or at the end. Up to two digits beside these are of the secret in part, and stay.
fn base64_of(secret: &[u8]) -> impl Iterator<Item = String> {
    let mut forms = Vec::new();
    for before in [&b""[..], b"-", b"--"] {
        let text = [before, secret].concat();
        // Six bits a digit: the first that holds none of what comes before, and the end of those that are full.
        let (first, full) = ((before.len() * 8).div_ceil(6), text.len() * 8 / 6);
        for whole in [STANDARD.encode(&text), URL_SAFE.encode(&text)] {
            let own = [whole.get(first..), whole.get(first..full)];
            forms.extend(own.into_iter().flatten().map(str::to_owned));
        }
    }
    forms.into_iter()
}

fn escape_beyond_ascii(c: char) -> String {
    if c.is_ascii() {
        return c.to_string();
    }
    let mut units = [0; 2];
    c.encode_utf16(&mut units).iter().map(|unit| format!("\\u{unit:04x}")).collect()
}

/// Masks a text that comes in pieces: what might still become a secret is held back until it is known.
#[derive(Debug, Default)]
pub struct StreamMasker {
    pending: Vec<u8>,
    covered: usize,
    /// Whether the last byte before what is pending is a letter or a digit.
    follows_word: bool,
}

impl StreamMasker {
    /// Takes the next piece and gives what is safe to print.
    pub fn push(&mut self, masker: &Masker, piece: &[u8]) -> Vec<u8> {
        self.pending.extend_from_slice(piece);
        // The byte behind a secret can tell whether it is one.
        let cut = self.pending.len().saturating_sub(masker.longest);
        self.advance(masker, cut)
    }

    /// Gives the rest.
    pub fn finish(&mut self, masker: &Masker) -> Vec<u8> {
        self.advance(masker, self.pending.len())
    }

    /// Prints up to `cut`. Every secret that begins before it lies wholly in what is pending.
    fn advance(&mut self, masker: &Masker, mut cut: usize) -> Vec<u8> {
        // A character is never printed in halves.
        while self.pending.get(cut).is_some_and(|byte| byte & 0b1100_0000 == 0b1000_0000) {
            cut -= 1;
        }
        if cut == 0 {
            return Vec::new();
        }
        let mut safe = Vec::new();
        let mut printed = 0;
        let mut covered = 0;
        for range in masker.ranges(&self.pending, self.covered, self.follows_word) {
            if range.start >= cut {
                break;
            }
            safe.extend_from_slice(self.pending.get(printed..range.start).unwrap_or_default());
            if range.start > 0 || self.covered == 0 {
                safe.extend_from_slice(MASK.as_bytes());
            }
            printed = range.end;
            covered = range.end.saturating_sub(cut);
        }
        safe.extend_from_slice(self.pending.get(printed..cut).unwrap_or_default());
        self.follows_word = self.pending.get(cut - 1).is_some_and(u8::is_ascii_alphanumeric);
        self.pending.drain(..cut);
        self.covered = covered;
        safe
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn masker(secrets: &[&str]) -> Masker {
        let secrets: Vec<Secret> = secrets.iter().map(|s| Secret::new((*s).to_owned())).collect();
        Masker::default().with(&secrets).unwrap()
    }

    /// The text as it is printed when it comes in pieces of `size` bytes.
    fn in_pieces(masker: &Masker, text: &str, size: usize) -> String {
        let mut seam = StreamMasker::default();
        let mut out = Vec::new();
        for piece in text.as_bytes().chunks(size) {
            let safe = seam.push(masker, piece);
            assert!(std::str::from_utf8(&safe).is_ok(), "a character was cut in two");
            out.extend(safe);
        }
        out.extend(seam.finish(masker));
        String::from_utf8(out).unwrap()
    }

    #[test]
    fn a_secret_is_hidden_wherever_the_reads_cut_it() {
        let masker = masker(&["hunter2-secret", "päßwörd-ключ"]);
        let text = "ü the password=hunter2-secret; then päßwörd-ключ, hunter2-secre and hunter2-secret";
        let hidden = "ü the password=(secret); then (secret), hunter2-secre and (secret)";
        assert_eq!(masker.mask(text), hidden);
        for size in 1..=text.len() {
            assert_eq!(in_pieces(&masker, text, size), hidden, "in pieces of {size} bytes");
        }
    }

    #[test]
    fn escaped_quoted_and_trimmed_forms_are_hidden_too() {
        let value = "a\"b\\c\nd<e>&${f}é";
        let masker = masker(&[value]);
        let json = serde_json::to_string(&serde_json::json!({ "v": value })).unwrap();
        assert_eq!(masker.mask(&json), r#"{"v":"(secret)"}"#);
        for form in [
            r#"a\"b\\c\nd\u003ce\u003e\u0026${f}é"#,
            r#"a\"b\\c\nd<e>&$${f}é"#,
            r#"a\"b\\c\nd<e>&${f}\u00e9"#,
            "d<e>&${f}é",
        ] {
            assert_eq!(masker.mask(&format!("x={form}.")), "x=(secret).", "`{form}`");
        }
    }

    #[test]
    fn a_secret_is_hidden_in_base64_wherever_it_stands_in_what_was_encoded() {
        let secret = "hunter2>secret?ÿÿ";
        let masker = masker(&[secret]);
        for (before, behind) in [("", ""), ("user:", ""), ("a", "b"), ("ab", "cd"), ("abc", "def"), ("", "x")] {
            let text = format!("{before}{secret}{behind}");
            for encoded in [STANDARD.encode(&text), URL_SAFE.encode(&text)] {
                let shown = masker.mask(&format!("Basic {encoded}."));
                // Besides what is encoded before and behind, two digits of the secret at most.
                let (head, tail) = shown.split_once(MASK).unwrap_or_else(|| panic!("`{shown}` of `{text}`"));
                assert!(head.len() <= 6 + (before.len() * 8).div_ceil(6), "`{shown}` of `{text}`");
                assert!(tail.len() <= 1 + 4 + (behind.len() * 8).div_ceil(6), "`{shown}` of `{text}`");
                if before.is_empty() && behind.is_empty() {
                    assert_eq!(shown, "Basic (secret).");
                }
            }
            let unpadded = STANDARD.encode(&text).trim_end_matches('=').to_owned();
            assert!(masker.mask(&unpadded).contains(MASK));
        }
    }

    #[test]
    fn overlapping_secrets_leave_no_remainder() {
        let masker = masker(&["abcdef", "defghi", "ghij"]);
        let text = "-abcdefghij-abcdef-";
        for size in 1..=text.len() {
            assert_eq!(in_pieces(&masker, text, size), "-(secret)-(secret)-", "in pieces of {size} bytes");
        }
    }

    #[test]
    fn a_secret_that_repeats_without_end_is_not_held_without_end() {
        let masker = masker(&["aaaa"]);
        let mut seam = StreamMasker::default();
        let mut out = Vec::new();
        for _ in 0..1000 {
            out.extend(seam.push(&masker, b"aaaaaaaa"));
            assert!(seam.pending.len() < 16);
        }
        out.extend(seam.push(&masker, b"!"));
        out.extend(seam.finish(&masker));
        assert_eq!(String::from_utf8(out).unwrap(), "(secret)!");
    }

    #[test]
    fn a_quote_at_the_end_is_hidden_with_the_rest() {
        assert_eq!(masker(&["hunter\""]).mask(r#"{"v":"hunter\""}"#), r#"{"v":"(secret)"}"#);
    }

    fn sensitive(texts: &[(&str, bool)]) -> Masker {
        let texts = texts.iter().map(|(text, is_word)| SensitiveText { text: (*text).to_owned(), is_word: *is_word });
        Masker::default().with_sensitive(texts.collect()).unwrap()
    }

    #[test]
    fn a_short_sensitive_text_is_hidden_where_it_is_a_word() {
        let masker = sensitive(&[("dragon", true), ("k7!tu", true), ("dragon-and-more-of-the-same", false)]);
        let text =
            "dragon dragonfly snapdragon (dragon) ak7!tue \"k7!tu\" a-dragon-and-more-of-the-same dragon-and-more";
        let hidden = "(secret) dragonfly snapdragon ((secret)) ak7!tue \"(secret)\" a-(secret) (secret)-and-more";
        assert_eq!(masker.mask(text), hidden);
        for size in 1..=text.len() {
            assert_eq!(in_pieces(&masker, text, size), hidden, "in pieces of {size} bytes");
        }
        assert!(masker.mask(&STANDARD.encode("user:dragon")).contains(MASK));
        let known = masker.with([&Secret::new("dragon".to_owned())]).unwrap();
        assert_eq!(known.mask("dragonfly"), "(secret)fly", "a secret from Parameter Store is hidden everywhere");
    }

    #[test]
    fn of_secrets_that_begin_alike_the_longest_is_hidden() {
        let masker = sensitive(&[
            ("0123456789abcdef", false),
            ("0123456789abcdef-one", false),
            ("0123456789abcdef-one-two", false),
            ("0123456789abcdef-other", false),
            ("0123456789abcdef-one-three", true),
        ]);
        for (text, hidden) in [
            ("0123456789abcdef-one-two.", "(secret)."),
            ("0123456789abcdef-one-twice", "(secret)-twice"),
            ("0123456789abcdef-onethree", "(secret)three"),
            ("0123456789abcdef-one-threefold", "(secret)-threefold"),
            ("0123456789abcdef-one-three", "(secret)"),
            ("0123456789abcdef-ouch", "(secret)-ouch"),
            ("0123456789abcde", "0123456789abcde"),
        ] {
            assert_eq!(masker.mask(text), hidden, "{text}");
        }
    }

    #[test]
    fn a_line_with_a_copy_in_another_encoding_is_hidden() {
        for masker in [sensitive(&[("red&apple 19", false)]), masker(&["red&apple 19"])] {
            for copy in ["red%26apple%2019", "red%26apple+19", "red&amp;apple 19", "726564266170706c65203139"] {
                assert_eq!(masker.mask(&format!("Error:\nGET /?p={copy}\nit failed")), "Error:\n(secret)\nit failed");
            }
            assert_eq!(masker.mask("a\nred&apple\n  19\nb"), "a\n(secret)\n(secret)\nb");
        }
        assert_eq!(sensitive(&[("user: app\nlogin: tree", false)]).mask("> login: tree"), "> (secret)");
    }

    #[test]
    fn ten_thousand_secrets_are_found_at_once() {
        let secret = |at: usize| format!("{:016x}{at:016x}", at.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        let texts = (0..10_000).map(|at| SensitiveText { text: secret(at), is_word: false }).collect();
        let masker = Masker::default().with_sensitive(texts).unwrap();
        for at in (0..10_000).step_by(100) {
            assert_eq!(
                masker.mask(&format!("aws_instance.web[{at}]: {}", secret(at))),
                format!("aws_instance.web[{at}]: (secret)")
            );
        }
        assert_eq!(masker.mask(&secret(10_000)), secret(10_000));
    }

    #[test]
    fn what_is_too_short_to_be_a_secret_stays() {
        assert_eq!(masker(&["abc", ""]).mask("abc YWJj"), "abc YWJj");
    }
}
