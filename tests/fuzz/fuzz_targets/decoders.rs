//! Passes arbitrary text to the decoders of escapes, base64, hex, gzip, MIME and YAML, and to the search for harmless forms.
//! No text before a secret may conceal it.

#![no_main]

use std::sync::LazyLock;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use libfuzzer_sys::fuzz_target;
use plangate_secrets::harmless::{is_harmless, redact_words};
use plangate_secrets::log::Masker;
use plangate_secrets::{RedactionPolicy, SecretInputs, SecretSearch, decode_user_data, find_secrets};

const SECRET: &str = "walnut7-kettle";
/// It has no harmless form.
const KEY: &str = "Qx7f2LmZ9vKd4TnB";
/// The secret in gzip and base64.
const COMPRESSED: &str = "H4sIAAAAAAACAytPzMkrLTHXzU4tKclJBQCMYB9ODgAAAA==";

static MASKER: LazyLock<Masker> = LazyLock::new(|| Masker::default().with_workspace_secrets([SECRET]));
static SEARCH: LazyLock<SecretSearch> = LazyLock::new(|| SecretSearch::from_texts(MASKER.texts()));

fuzz_target!(|bytes: &[u8]| {
    let sensitive_values = &[String::from_utf8_lossy(bytes).into_owned()];
    drop(find_secrets(&RedactionPolicy::default(), SecretInputs { sensitive_values, ..SecretInputs::default() }));

    // Encoding the input lets the fuzzer reach the decompressors.
    for text in [String::from_utf8_lossy(bytes).into_owned(), STANDARD.encode(bytes)] {
        drop(decode_user_data("user_data", &text));
        assert!(SEARCH.is_in(&format!("{text} A={COMPRESSED}")));
        assert!(!MASKER.mask(&format!("{text}{SECRET}")).contains(SECRET));
        assert!(!is_harmless(&text) || redact_words(&text) == text);
        assert!(!redact_words(&format!("{text} {KEY}")).ends_with(KEY));
    }
});
