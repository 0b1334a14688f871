//! Tells harmless text from what may be a key. Harmless is a public form, or only words and short numbers between punctuation.
//!
//! No dictionary has the words of every team, so a word is judged by its letters. Each rare pair of letters, each switch between
//! letters, digits and cases, and each unusual symbol adds to a score, and each common pair takes from it.

use std::ops::Range;

use plangate_base::words::has_word;

use crate::free_text::{NOT_SHOWN, is_public};
use crate::set::exceptions::{is_host, is_region};

/// For each letter, how rare each next letter is: `-log2` of its share, rounded, from 1 to 9. Counted once for each distinct word
/// that the manual and the catalog have at least twice.
const RARITY: [&[u8; 26]; 26] = [
    b"85449759596353949343577868",
    b"39672977368287399449399969",
    b"39583993594489289463599969",
    b"35752658398667479548578869",
    b"47436669799553857334856579",
    b"38873488288488388464478869",
    b"49882854398564468348488989",
    b"27762997389769278565599968",
    b"66454559999452359543959896",
    b"57771577574777377747355777",
    b"56771579399555679736579779",
    b"37952799398389399955579949",
    b"25882889399658339857597989",
    b"48443539487785579732669979",
    b"66559769686442549345454879",
    b"39683876499388349354599989",
    b"68868888888388888668188888",
    b"38552969395756389545568959",
    b"49492794396768557832487979",
    b"39692784299688479435597969",
    b"54544869599443749333999797",
    b"39791879279979469979899989",
    b"29872794399684399446989999",
    b"48353868388888628663868658",
    b"65554957499644437724955995",
    b"38881688486658388868586884",
];
/// The rarity of a letter that is drawn at random.
const RANDOM_RARITY: i32 = 5;
/// What a switch inside a run of letters and digits adds, unless a word begins there.
const SWITCH_SCORE: i32 = 5;
/// The same in an abbreviation such as `k8s`.
const SHORT_SWITCH_SCORE: i32 = 3;
const MAX_ABBREVIATION_BYTES: usize = 5;
const SYMBOL_SCORE: i32 = 4;
/// The highest score of any stretch of a harmless word.
const MAX_SCORE: i32 = 15;
/// A run of this length must have about as many common pairs as rare ones.
const LONG_RUN_BYTES: usize = 10;
const MAX_LONG_RUN_SCORE: i32 = 2;
/// Anything shorter is too short for a key.
const MIN_KEY_BYTES: usize = 8;
const MAX_SHORT_NUMBER_DIGITS: usize = 6;
/// These separate the words of ordinary names, paths and assignments.
const JOINERS: &[u8] = b"-_./:=,\"'$%";

/// Says whether a run of letters and digits is known to be public.
pub(crate) type IsReadable<'r> = &'r dyn Fn(&str) -> bool;

/// Whether all of `text` has a harmless form.
pub fn is_harmless(text: &str) -> bool {
    doubtful_parts(text, &|_| false).is_empty()
}

/// Iterates over the words that have no harmless form.
pub fn doubtful_words(text: &str) -> impl Iterator<Item = &str> {
    doubtful_parts(text, &|_| false).into_iter().filter_map(|part| text.get(part))
}

/// Redacts a message that can quote any value, in a place where nothing tells which of its words are public.
pub fn redact_words(message: &str) -> String {
    replace_doubtful(message, |_| NOT_SHOWN.to_owned())
}

/// Returns `text` with a replacement for each word that has no harmless form.
pub fn replace_doubtful(text: &str, replace: impl FnMut(&str) -> String) -> String {
    replace_parts(text, doubtful_parts(text, &|_| false), replace)
}

pub(crate) fn replace_parts(text: &str, parts: Vec<Range<usize>>, mut replace: impl FnMut(&str) -> String) -> String {
    let mut replaced = String::new();
    let mut copied = 0;
    for part in parts {
        replaced.push_str(text.get(copied..part.start).unwrap_or_default());
        copied = part.end;
        replaced.push_str(&replace(text.get(part).unwrap_or_default()));
    }
    replaced + text.get(copied..).unwrap_or_default()
}

/// Locates the words without a harmless form, in order. The name before a value, and the host of a URL, are no part of them.
pub(crate) fn doubtful_parts(text: &str, is_readable: IsReadable<'_>) -> Vec<Range<usize>> {
    let mut parts = Vec::new();
    let mut judge = |word: &str| {
        if !is_plain(word, is_readable) {
            let part = without_frame(word, is_readable);
            let start = part.as_ptr().addr() - text.as_ptr().addr();
            parts.push(start..start + part.len());
        }
    };

    for word in text.split_whitespace().filter(|word| word.len() >= MIN_KEY_BYTES) {
        // Starting a search for a text costs more than judging a word, and few words have JSON or a URL.
        if word.contains('"') || word.contains("://") {
            let items = word.split("\",\"").flat_map(|item| item.split("\":\""));
            items.flat_map(around_hosts).for_each(&mut judge);
        } else {
            judge(word);
        }
    }
    parts
}

/// Iterates over the runs of letters and digits.
pub(crate) fn runs(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_ascii_alphanumeric()).filter(|run| !run.is_empty())
}

/// These separate the items of a list, each of which can have a public form.
const fn is_separator(c: char) -> bool {
    matches!(c, ',' | ';' | '"' | '\'' | '=' | '(' | ')' | '[' | ']' | '{' | '}' | '|' | '\\')
}

/// Splits a word at the hosts of its URLs, and leaves those out.
fn around_hosts(word: &str) -> Vec<&str> {
    let mut pieces = word.split("://");
    let mut parts = Vec::from_iter(pieces.next());
    for piece in pieces {
        let end = piece.find(|c| matches!(c, '/' | '?' | '#') || is_separator(c)).unwrap_or(piece.len());
        let (authority, rest) = piece.split_at(end);
        let (user, host) = authority.rsplit_once('@').unwrap_or(("", authority));
        // Without a dot, it can be a user and a password that has a separator.
        if is_host(host) && host.contains('.') {
            parts.extend([user, rest]);
        } else {
            parts.push(piece);
        }
    }
    parts
}

/// Takes off what tells a reader where a value stands: `--key=`, the first directories of a path, and quotes.
fn without_frame<'w>(word: &'w str, is_readable: IsReadable<'_>) -> &'w str {
    const MAX_NAMES: usize = 16;
    let is_name = |name: &str| {
        let is_one_case = !name.contains(char::is_uppercase) || !name.contains(char::is_lowercase);
        let has_only_words = || runs(name).all(|run| score_run(run, &mut 0).is_some_and(|score| score < 0));
        name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
            && is_plain(name, is_readable)
            && (is_one_case || has_only_words())
    };

    let mut rest = word;
    for _ in 0..MAX_NAMES {
        let Some(at) = rest.find(['=', ':', '/', '?', '&', '"', '\'', ',', '{', '[', '(']) else { break };
        let (name, value) = (rest.get(..at).unwrap_or_default(), rest.get(at + 1..).unwrap_or_default());
        if !is_name(name) || is_plain(value, is_readable) {
            break;
        }
        rest = value;
    }
    rest.trim_end_matches(['"', '\'', ',', ';', '\\', '}', ']', ')'])
}

fn is_plain(word: &str, is_readable: IsReadable<'_>) -> bool {
    let mut score = 0;
    word.len() < MIN_KEY_BYTES
        || word.split_inclusive(is_separator).all(|item| {
            let bare = item.trim_end_matches(is_separator);
            (bare.len() >= MIN_KEY_BYTES && (is_public(bare) || has_known_form(bare)))
                || score_item(item, is_readable, &mut score).is_some()
        })
}

/// Ordinary settings whose letters look like a key: a phone number, a distribution's host, a user pool, and options of the JVM.
fn has_known_form(text: &str) -> bool {
    const MAX_PHONE_DIGITS: usize = 15;
    const POOL_ID_BYTES: usize = 9;
    let is_number = |part: &str| part.len() <= MAX_PHONE_DIGITS && part.bytes().all(|byte| byte.is_ascii_digit());
    let is_run = |part: &str| part.bytes().all(|byte| byte.is_ascii_alphanumeric());
    let memory = ["-Xms", "-Xmx", "-Xmn", "-Xss"].iter().find_map(|option| text.strip_prefix(option));

    text.strip_prefix('+').is_some_and(is_number)
        || text.strip_suffix(".cloudfront.net").is_some_and(is_distribution)
        || text.split_once('_').is_some_and(|(region, id)| is_region(region) && id.len() == POOL_ID_BYTES && is_run(id))
        || memory.is_some_and(|size| is_number(size.trim_end_matches(['k', 'm', 'g', 'K', 'M', 'G'])))
        || text.strip_prefix("-XX:").and_then(|flag| flag.strip_prefix(['+', '-'])).is_some_and(is_jvm_flag)
}

/// CloudFront generates names such as `d111111abcdef8`.
fn is_distribution(name: &str) -> bool {
    matches!(name.len(), 13 | 14)
        && name.starts_with('d')
        && name.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit())
}

/// A flag such as `UseG1GC` consists of ordinary words and the JVM's abbreviations.
fn is_jvm_flag(flag: &str) -> bool {
    const SHORT_WORDS: &str =
        "AES At CDS CMS CPU GC In JIT JNI JVM JVMCI NMT NUMA Of On OOM OS OSR PLAB SHA TLAB To VM Z ZGC";
    let flag = flag.replace("G1", "");
    if !flag.starts_with(|c: char| c.is_ascii_uppercase()) || !flag.bytes().all(|byte| byte.is_ascii_alphabetic()) {
        return false;
    }
    let words: String = pieces(&flag).filter(|piece| !has_word(SHORT_WORDS, piece)).collect();
    score_run(&words, &mut 0).is_some()
}

/// Adds to `score`, which never falls below zero. Returns `None` as soon as the item is doubtful.
fn score_item(item: &str, is_readable: IsReadable<'_>, score: &mut i32) -> Option<()> {
    let has_capital = item.bytes().any(|byte| byte.is_ascii_uppercase());
    if has_capital
        && item
            .split(|c: char| u8::try_from(c).is_ok_and(|byte| JOINERS.contains(&byte)) || is_separator(c))
            .any(|part| follows_password_rules(part) && !is_readable(part))
    {
        return None;
    }

    let chunks = item
        .as_bytes()
        .chunk_by(|one, next| one == next || (one.is_ascii_alphanumeric() && next.is_ascii_alphanumeric()));
    for chunk in chunks {
        match chunk.first()? {
            first if first.is_ascii_alphanumeric() => {
                let run = str::from_utf8(chunk).ok()?;
                if !is_readable(run) {
                    score_run(run, score)?;
                }
            }
            first if first.is_ascii() && !JOINERS.contains(first) => add(score, SYMBOL_SCORE)?,
            _ => {}
        }
    }
    Some(())
}

/// What people make of a word if a password needs a capital and a digit: `Summer2024`, `BlueWhale#7`. A name such as
/// `AmazonLinux2` has several capitals, and no symbol.
fn follows_password_rules(part: &str) -> bool {
    let has = |is_kind: fn(&u8) -> bool| part.as_bytes().iter().any(is_kind);
    let has_one_capital = part.rfind(|c: char| c.is_ascii_uppercase()) == Some(0);
    part.len() >= MIN_KEY_BYTES
        && has(u8::is_ascii_digit)
        && has(u8::is_ascii_lowercase)
        && (has_one_capital || (has(u8::is_ascii_uppercase) && has(|byte| b"!#@*&^".contains(byte))))
}

/// Like [`score_item`], for letters and digits. Also returns the sum for this run.
fn score_run(run: &str, score: &mut i32) -> Option<i32> {
    if is_ordinary_number(run) {
        return Some(0);
    }
    if run.len() >= MIN_KEY_BYTES && run.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        return None;
    }

    let mut total = 0;
    for (position, piece) in pieces(run).enumerate() {
        let is_number = piece.starts_with(|c: char| c.is_ascii_digit());
        if is_number && !is_ordinary_number(piece) {
            return None;
        }
        let mut own = if is_number { 0 } else { piece.as_bytes().windows(2).filter_map(score_pair).sum() };
        let is_word = piece.len() >= 3 && own < 0;
        if position > 0 && !is_word {
            own += if run.len() <= MAX_ABBREVIATION_BYTES { SHORT_SWITCH_SCORE } else { SWITCH_SCORE };
        }
        total += own;
        add(score, own)?;
    }
    (run.len() < LONG_RUN_BYTES || total <= MAX_LONG_RUN_SCORE).then_some(total)
}

fn add(score: &mut i32, more: i32) -> Option<()> {
    *score = (*score + more).max(0);
    (*score <= MAX_SCORE).then_some(())
}

fn score_pair(pair: &[u8]) -> Option<i32> {
    let place = |letter: &u8| usize::from(letter.to_ascii_lowercase().wrapping_sub(b'a'));
    let digit = RARITY.get(place(pair.first()?))?.get(place(pair.get(1)?))?;
    Some(i32::from(digit - b'0') - RANDOM_RARITY)
}

/// Splits `maxHTTPSize2` into `max`, `HTTP`, `Size` and `2`.
fn pieces(run: &str) -> impl Iterator<Item = &str> {
    let mut rest = run;
    std::iter::from_fn(move || {
        let count = |from: usize, is_kind: fn(&u8) -> bool| rest.bytes().skip(from).take_while(is_kind).count();
        let capitals = count(0, u8::is_ascii_uppercase);
        let length = match (capitals, count(capitals, u8::is_ascii_lowercase)) {
            (0, 0) => count(0, u8::is_ascii_digit),
            (0 | 1, small) => capitals + small,
            (_, 0) => capitals,
            _ => capitals - 1,
        };
        let piece;
        (piece, rest) = rest.split_at(length);
        (!piece.is_empty()).then_some(piece)
    })
}

/// A short number, a round one, an account, or a date. The engines begin the suffixes of generated names with one.
fn is_ordinary_number(run: &str) -> bool {
    const ACCOUNT_DIGITS: usize = 12;
    const SUFFIX_BYTES: usize = 26;
    let part = |range: Range<usize>| run.get(range).and_then(|digits| digits.parse::<u32>().ok()).unwrap_or_default();
    let has_date =
        || (2000..2100).contains(&part(0..4)) && (1..=12).contains(&part(4..6)) && (1..=31).contains(&part(6..8));
    if !run.bytes().all(|byte| byte.is_ascii_digit()) {
        return run.len() == SUFFIX_BYTES && has_date() && run.bytes().all(|byte| byte.is_ascii_hexdigit());
    }

    let is_round =
        run.parse::<u64>().is_ok_and(|number| number % 1000 == 0 || number % 1024 == 0 || number % 3600 == 0);
    run.len() <= MAX_SHORT_NUMBER_DIGITS || run.len() == ACCOUNT_DIGITS || is_round || has_date()
}
