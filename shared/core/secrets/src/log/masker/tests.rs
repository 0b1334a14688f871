use super::*;
use crate::log::StreamMasker;

fn masker(secrets: &[&str]) -> Masker {
    Masker::default().with_workspace_secrets(secrets.iter().copied())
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
    Masker::default().with_sensitive(texts.collect())
}

#[test]
fn a_short_sensitive_text_is_hidden_where_it_is_a_word() {
    let masker = sensitive(&[("dragon", true), ("k7!tu", true), ("dragon-and-more-of-the-same", false)]);
    let text = "dragon dragonfly snapdragon (dragon) ak7!tue \"k7!tu\" a-dragon-and-more-of-the-same dragon-and-more";
    let hidden = "(secret) dragonfly snapdragon ((secret)) ak7!tue \"(secret)\" a-(secret) (secret)-and-more";
    assert_eq!(masker.mask(text), hidden);
    for size in 1..=text.len() {
        assert_eq!(in_pieces(&masker, text, size), hidden, "in pieces of {size} bytes");
    }
    assert!(masker.mask(&STANDARD.encode("user:dragon")).contains(MASK));
    let known = masker.with_workspace_secrets(["dragon"]);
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
    let masker = Masker::default().with_sensitive(texts);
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

#[test]
fn a_stream_of_continuation_bytes_is_passed_on() {
    let masker = masker(&["hunter2"]);
    let mut stream = StreamMasker::default();
    assert_eq!([stream.push(&masker, &[0x80; 40]), stream.finish(&masker)].concat(), [0x80; 40]);
}
