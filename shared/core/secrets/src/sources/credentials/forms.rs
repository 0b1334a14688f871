//! Recognizes credentials by their format.
//!
//! Each token prefix comes from its issuer's own documentation or source code, where some appear only as examples.

use std::sync::LazyLock;

use aho_corasick::{AhoCorasick, AhoCorasickKind, MatchKind};

use crate::search::encodings::{truncate, unescape};
use crate::search::layers::decode_whole;
use crate::sources::credentials::names::is_placeholder;
use crate::sources::credentials::{OnCredential, Sign};

/// Well-known token prefixes.
const TOKEN_PREFIXES: &str = "\
    AGE-SECRET-KEY- AIza NRAK SG. bedrock-api-key- dapi dckr_pat_ doo_v1_ dop_v1_ dor_v1_ \
    dp.audit. dp.ct. dp.pt. dp.sa. dp.said. dp.scim. dp.st. gho_ ghp_ ghr_ ghs_ ghu_ github_pat_ \
    glagent- glcbt- gldt- glffct- glft- glimt- gloas- glpat- glptt- glrt- glrtr- glsoat- glwt- glsa_ \
    hf_ hvb. hvr. hvs. npm_ npms_ pul- pypi- rk_live_ rk_test_ sk_live_ sk_test_ whsec_ shpat_ shpca_ shppa_ shpss_ \
    sk-ant- sk-proj- sntrya_ sntryi_ sntrym_ sntrys_ sntryu_ tskey- xapp- xoxb- xoxe- xoxe. xoxp-";
/// The middle of an HCP Terraform token.
const TERRAFORM_INFIX: &str = ".atlasv1.";
/// The start of each of the first two parts of a JSON Web Token.
const JWT_PREFIX: &str = "eyJ";
const BEARER: &str = "Bearer ";
const BASIC: &str = "Basic ";
const KEY_BEGIN: &str = "-----BEGIN ";
const SCHEME_END: &str = "://";
/// Hosts whose webhook URLs contain a key, but not the word `hook`.
const WEBHOOK_HOSTS: [&str; 3] = ["chat.googleapis.com", "events.pagerduty.com", "events.eu.pagerduty.com"];

/// A token has at least this many characters behind its prefix.
const MIN_TOKEN_BYTES: usize = 16;

/// The body of a private key begins within this many bytes.
const MAX_KEY_HEAD_BYTES: usize = 256;
/// Of a longer URL, only this many bytes are read.
const MAX_URL_BYTES: usize = 2048;

/// Finds the credentials in `text`, which is the value of `name`.
pub(super) fn find(name: &str, text: &str, found: OnCredential<'_>) {
    static STARTS: LazyLock<Option<AhoCorasick>> = LazyLock::new(|| {
        let starts = TOKEN_PREFIXES.split_whitespace().chain([
            TERRAFORM_INFIX,
            JWT_PREFIX,
            BEARER,
            BASIC,
            KEY_BEGIN,
            SCHEME_END,
        ]);
        // A DFA takes longer to build than a usual plan takes to search.
        AhoCorasick::builder()
            .kind(Some(AhoCorasickKind::ContiguousNFA))
            .match_kind(MatchKind::LeftmostLongest)
            .build(starts)
            .ok()
    });

    // Each byte is read once as a part of a token, and once as a part of a URL.
    let mut end_of_token = 0;
    let mut end_of_url = 0;
    for hit in STARTS.iter().flat_map(|starts| starts.find_iter(text)) {
        let (before, here) = text.split_at(hit.start());
        let (start, rest) = here.split_at(hit.len());
        if start == SCHEME_END && hit.start() >= end_of_url {
            let url = leading(truncate(rest, MAX_URL_BYTES), |c| !c.is_whitespace() && !"\"'<>`".contains(c));
            // A list can have several URLs without a space between them.
            let url = url.split_once(SCHEME_END).map_or(url, |(first, _)| first);
            end_of_url = hit.end() + url.len();
            scan_url(name, url, found);
        } else if start != SCHEME_END && hit.start() >= end_of_token {
            let (token, length) = parse_token(before, start, here);
            end_of_token = hit.start() + length;
            token.into_iter().for_each(|token| found(token, Sign::Form));
        }
    }
}

/// The credential at the beginning of `here`, and how many bytes were read for it.
fn parse_token<'t>(before: &str, start: &str, here: &'t str) -> (Option<&'t str>, usize) {
    let rest = here.get(start.len()..).unwrap_or_default();
    if start == KEY_BEGIN {
        return parse_private_key(here);
    }
    if start != TERRAFORM_INFIX && before.ends_with(|c: char| c.is_ascii_alphanumeric()) && !before.ends_with("\\n") {
        return (None, 0);
    }

    // These tokens are in standard base64.
    let others = if matches!(start, BEARER | BASIC | "sntrys_" | "bedrock-api-key-") { "_-.+/=" } else { "_-." };
    let body = leading(rest, |c| c.is_ascii_alphanumeric() || others.contains(c)).trim_end_matches('.');
    let length = start.len() + body.len();
    let token = match start {
        BASIC => decode_whole(body).filter(|login| login.contains(':')).map(|_| body),
        BEARER => is_generated(body).then_some(body),
        JWT_PREFIX if body.matches('.').count() >= 2 && body.contains(".eyJ") => here.get(..length),
        JWT_PREFIX => None,
        _ if is_generated(body) => here.get(..length),
        _ => None,
    };
    (token, length)
}

/// Whether a text is long enough for a token, and no name such as the rest of `npm_config_registry` or `pypi-mirror-eu-west-1`.
fn is_generated(text: &str) -> bool {
    let is_no_word = |part: &str| part.len() >= 10 && !part.bytes().all(|byte| byte.is_ascii_lowercase());
    let is_too_long_for_a_word = |part: &str| part.len() >= 20;
    let mut parts = text.split(|c: char| !c.is_ascii_alphanumeric());
    text.len() >= MIN_TOKEN_BYTES && parts.any(|part| is_no_word(part) || is_too_long_for_a_word(part))
}

/// A private key in PEM, up to its last line or to the end of the text.
fn parse_private_key(here: &str) -> (Option<&str>, usize) {
    let label = leading(truncate(here, MAX_KEY_HEAD_BYTES).trim_start_matches(KEY_BEGIN), |c| {
        c.is_ascii_alphanumeric() || c == ' '
    });
    if !label.contains("PRIVATE KEY") {
        return (None, 0);
    }

    let footer = format!("-----END {label}-----");
    // A script can name the first line alone, to recognize a key.
    let beginning = truncate(here, MAX_KEY_HEAD_BYTES);
    let has_body = beginning
        .split(|c: char| !c.is_ascii_alphanumeric() && !"+/".contains(c))
        .any(|part| part.len() >= 2 * MIN_TOKEN_BYTES);
    if !has_body && !beginning.contains(&footer) {
        return (None, 0);
    }
    let end = here.find(&footer).map_or(here.len(), |at| at + footer.len());
    (here.get(..end), end)
}

/// Finds the credentials in a URL without its scheme.
fn scan_url(name: &str, url: &str, found: OnCredential<'_>) {
    let (authority, path) = url.split_at(url.find(['/', '?', '#']).unwrap_or(url.len()));
    // People also write a password with `#`, `?` or `/` as it is.
    let login = authority.rsplit_once('@').or_else(|| if has_no_port(authority) { url.split_once('@') } else { None });
    if let Some((_, password)) = login.and_then(|(login, _)| login.split_once(':'))
        && !is_placeholder(password)
    {
        found(&unescape(password).unwrap_or_else(|| password.to_owned()), Sign::Form);
    }

    // A token can stand in the place of the user.
    if let Some((user, _)) = authority.rsplit_once('@').filter(|(user, _)| !user.contains(':') && is_generated(user)) {
        found(user, Sign::Form);
    }

    let has_key = path.split(|c: char| !c.is_ascii_alphanumeric()).any(|part| part.len() >= 12 && is_no_word(part));
    let is_for_hooks = authority.starts_with("hooks.") && path.matches('/').count() >= 3;
    if is_for_hooks || (has_key && (mentions_hook(url) || WEBHOOK_HOSTS.contains(&authority))) {
        found(url, Sign::Form);
    } else if has_key && mentions_hook(name) {
        found(url, Sign::Name);
    }
}

pub(super) fn mentions_hook(text: &str) -> bool {
    text.as_bytes().windows(4).any(|here| here.eq_ignore_ascii_case(b"hook"))
}

/// Whether something else than a port follows a colon.
fn has_no_port(authority: &str) -> bool {
    let is_port = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit()) || is_placeholder(text);
    !authority.starts_with('[') && authority.split_once(':').is_some_and(|(_, rest)| !is_port(rest))
}

fn is_no_word(part: &str) -> bool {
    part.bytes().any(|byte| byte.is_ascii_digit())
        || part.bytes().filter(u8::is_ascii_uppercase).count() > part.len() / 4
}

/// The first characters of `text` that fit.
pub(super) fn leading(text: &str, fits: impl Fn(char) -> bool) -> &str {
    text.split(|c: char| !fits(c)).next().unwrap_or_default()
}
