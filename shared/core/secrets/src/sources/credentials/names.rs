//! The names under which people put credentials, and the values under them that only say where a credential is.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use crate::search::layers::{has_encoding, has_random_part};
use crate::set::exceptions::is_exempt;
use crate::sources::credentials::Sign;

const MAX_NAME_BYTES: usize = 100;
/// The most digits of a number that is a setting, such as a lifetime in seconds.
const MAX_SETTING_DIGITS: usize = 6;

/// A name that ends in one of these is about a credential: `DB_SECRET_NAME`, `password_policy`.
const DESCRIPTIONS: &str = "\
    age algorithm alias arn arns backend count days description dir enabled endpoint engine env expiry field file format header hint id \
    ids kind label length location manager message mode name names namespace param parameter path policy prefix provider ref region \
    required rotation selector source stage stages status stdin store suffix template ttl type uri url var version";
/// These words before `key` make it a credential. Other keys belong to maps, tags and objects.
const KEY_KINDS: [&str; 9] = ["access", "api", "app", "auth", "encryption", "license", "master", "private", "signing"];
/// These attributes and settings only sound like credentials.
const HARMLESS_NAMES: [&str; 13] = [
    "change_token",
    "client_token",
    "creation_token",
    "existingSecret",
    "idempotency_token",
    "lock_token",
    "next_token",
    "proxy_pass",
    "policy_update_token",
    "request_token",
    "update_token",
    "version_token",
    "view_version_token",
];
/// These values are settings, such as the unit of a token's lifetime, or names of fields.
const HARMLESS_VALUES: &str = "\
    active api_key auto days disabled enabled hours minutes none optional password required seconds secret string token undefined";

/// Returns the sign if `name` suggests that its `value` is a credential.
pub(crate) fn classify(name: &str, value: &str) -> Option<Sign> {
    if !may_name_credential(name) {
        return None;
    }
    let sign = classify_words(name, value)?;
    if value == name || is_harmless(value) { None } else { Some(sign) }
}

/// Whether `name` suggests one or more credentials, whatever its value is.
pub(crate) fn is_telling(name: &str) -> bool {
    let mut forms = std::iter::once(name).chain(name.strip_suffix(['s', 'S']));
    may_name_credential(name) && forms.any(|name| classify_words(name, "").is_some())
}

/// The code in `text`, if that is a whole DNS record such as `1password-site-verification=CODE`. It is published, and its name is that
/// of a company.
pub(super) fn domain_proof(text: &str) -> Option<&str> {
    let record = text.trim_matches('"');
    let company_length = record.bytes().take_while(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit()).count();
    let rest = record.get(company_length..)?;
    let code = rest.strip_prefix("-site-verification=").or_else(|| rest.strip_prefix("-domain-verification="))?;
    code.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte)).then_some(code)
}

fn classify_words(name: &str, value: &str) -> Option<Sign> {
    let spaced = separate_words(name);
    let words = Vec::from_iter(spaced.split_ascii_whitespace());
    let has = |endings: &[&str]| words.iter().any(|word| endings.iter().any(|ending| word.ends_with(ending)));
    let (&last, others) = words.split_last()?;
    let is_password = has(&["password", "passwd", "passphrase"]);
    let is_secret = has(&["secret"]);
    if is_description(last) {
        // Vault calls the password of a role its secret id.
        let is_credential = || has_encoding(value) || (last == "id" && has(&["vault", "approle"]));
        return ((is_password || is_secret) && is_credential()).then_some(Sign::Name);
    }

    let is_key = KEY_KINDS.iter().any(|kind| match last.strip_suffix("key") {
        Some("") => others.last().is_some_and(|word| word == kind),
        beginning => beginning == Some(kind),
    });

    let is_short_for_password = matches!(last, "pass" | "pwd") && (!others.is_empty() || !value.starts_with('/'));
    if is_password || is_short_for_password || last.ends_with("token") || (is_key && !has(&["kms"])) {
        Some(Sign::Name)
    } else {
        (is_secret || last == "secretkey").then_some(Sign::AmbiguousName)
    }
}

fn is_description(word: &str) -> bool {
    static ALL: LazyLock<BTreeSet<&str>> = LazyLock::new(|| DESCRIPTIONS.split_whitespace().collect());
    ALL.contains(word)
}

/// A prefilter, which most names fail.
pub(super) fn may_name_credential(name: &str) -> bool {
    let has_word_at = |at: usize| {
        let here = name.as_bytes().get(at..).unwrap_or_default();
        let begins = |word: &[u8]| here.get(..word.len()).is_some_and(|start| start.eq_ignore_ascii_case(word));
        match here.first().map(u8::to_ascii_lowercase) {
            Some(b'p') => begins(b"pass") || begins(b"pwd"),
            Some(b's') => begins(b"secret"),
            Some(b't') => begins(b"token"),
            Some(b'k') => begins(b"key"),
            _ => false,
        }
    };
    name.len() <= MAX_NAME_BYTES
        && (0..name.len()).any(has_word_at)
        && !HARMLESS_NAMES.contains(&name.rsplit('.').next().unwrap_or(name))
}

/// The words of `dbPassword2` or `DB_PASSWORD_2`, in lower case and without numbers.
fn separate_words(name: &str) -> String {
    let mut spaced = String::with_capacity(name.len() + 4);
    let mut last = ' ';
    for letter in name.chars() {
        if last.is_ascii_lowercase() && letter.is_ascii_uppercase() {
            spaced.push(' ');
        }
        spaced.push(if letter.is_ascii_alphabetic() { letter.to_ascii_lowercase() } else { ' ' });
        last = letter;
    }
    spaced
}

fn is_harmless(value: &str) -> bool {
    static SETTINGS: LazyLock<Vec<&str>> = LazyLock::new(|| HARMLESS_VALUES.split_whitespace().collect());
    let is_short_number = value.len() <= MAX_SETTING_DIGITS && value.bytes().all(|byte| byte.is_ascii_digit());
    let is_setting = SETTINGS.iter().any(|word| word.eq_ignore_ascii_case(value));
    is_short_number
        || is_setting
        || is_exempt(&value.to_ascii_lowercase())
        || is_placeholder(value)
        || is_reference(value)
}

/// Whether a program puts something else in the place of `value`: `$DB_PASSWORD`, `{{resolve:ssm:/a}}`, `<password>`.
pub(super) fn is_placeholder(value: &str) -> bool {
    let is_variable = |name: &str| {
        let is_name = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_');
        is_name && (name == name.to_ascii_uppercase() || name == name.to_ascii_lowercase())
    };
    let is_between = |(open, close): &(&str, &str)| value.starts_with(open) && value.ends_with(close);
    ["${", "$(", "{{", "%{", "%(", "$.", "`"].iter().any(|start| value.starts_with(start))
        || [("<", ">"), ("(", ")"), ("@Microsoft.KeyVault(", ")")].iter().any(is_between)
        || value.strip_prefix('$').is_some_and(is_variable)
        || value.strip_prefix('{').and_then(|rest| rest.strip_suffix('}')).is_some_and(is_variable)
        || value.bytes().all(|byte| byte == b'*')
}

/// An ARN, or a path such as `/shop/DbPassword`, `prod/db` or `vault:secret/db#key`. Base64 has slashes too, but no words.
fn is_reference(value: &str) -> bool {
    let fits = value.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"/_-.:#~!*".contains(&byte));
    let is_rooted = value.starts_with(['/', '.', '~']) || value.contains(":/");
    let is_path = value.contains('/') && (is_rooted || !value.bytes().any(|byte| byte.is_ascii_uppercase()));
    let is_arn = value.starts_with("arn:") && !value.contains(char::is_whitespace);
    is_arn || (fits && is_path && !has_random_part(value))
}
