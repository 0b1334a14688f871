//! Which texts the reader accepts, and at what cost.

use super::*;

fn skips(text: &str) -> bool {
    Reader::new(text.as_bytes()).and_then(|mut r| r.skip().and_then(|()| r.end())).is_ok()
}

#[test]
fn skipped_values_must_be_valid_json() {
    for good in ["null", " [ ] ", "{}", r#"{"a":[1,-0.5e+7,"\u00e9\n"],"b":{"c":true}}"#, "0", r#""\ud83d\ude00""#] {
        assert!(skips(good), "`{good}`");
    }
    for bad in [
        "",
        "nul",
        "[1,]",
        "{\"a\":1,}",
        "{a:1}",
        "01",
        "1.",
        "-",
        "+1",
        "[1 2]",
        "{\"a\" 1}",
        "\"\t\"",
        "\"\\x\"",
        "\"",
        "[}",
        "1 1",
    ] {
        assert!(!skips(bad), "`{bad}`");
    }
}

#[test]
fn deep_nesting_needs_no_stack() {
    let deep = "[".repeat(2_000_000) + &"]".repeat(2_000_000);
    assert!(skips(&deep));
    assert!(!skips(&"{\"a\":".repeat(2_000_000)));
}

#[test]
fn strings_are_borrowed_unless_an_escape_forces_a_copy() {
    let mut reader = Reader::new(r#""plain and long enough" "es\u0063aped\ud83d\ude00""#.as_bytes()).unwrap();
    assert!(matches!(reader.string().unwrap(), Cow::Borrowed("plain and long enough")));
    assert_eq!(reader.string().unwrap(), "escaped😀");
    assert!(Reader::new(br#""\ud83d""#).unwrap().string().is_err());
}

#[test]
fn the_fast_scan_and_the_slow_one_agree() {
    for filler in 0..20 {
        for stop in ["\"", "\\n\"", "\u{1}"] {
            let text = format!("\"{}é{stop}", "x".repeat(filler));
            let mut reader = Reader::new(text.as_bytes()).unwrap();
            assert_eq!(reader.string().is_ok(), stop != "\u{1}", "{filler} {stop:?}");
        }
    }
}

#[test]
fn a_duplicate_key_is_an_error_even_if_it_is_escaped() {
    let read = |text: &str| Reader::new(text.as_bytes()).unwrap().object(|r, _| r.skip());
    assert!(read(r#"{"a":1,"b":2}"#).is_ok());
    assert_eq!(read(r#"{"a":1,"\u0061":2}"#).unwrap_err().problem, "a duplicate key in an object");
}

#[test]
fn skipping_accepts_what_serde_json_accepts_at_any_depth() {
    let mut rng = fastrand::Rng::with_seed(1);
    for _ in 0..3000 {
        let mut text = String::from("1");
        for _ in 0..rng.usize(..200) {
            let [open, close] =
                [["[", "]"], ["[[],", ", \"\\n\"]"], ["{\"a\":", "}"], ["{\"a\": ", ",\"b\":{}}"]][rng.usize(..4)];
            text = format!("{open}{text}{close}");
        }
        for _ in 0..rng.usize(..2) {
            let at = rng.usize(..text.len());
            text.replace_range(at..=at, ["]", "}", ",", " ", "\"", "\\"][rng.usize(..6)]);
        }
        assert_eq!(skips(&text), serde_json::from_str::<serde::de::IgnoredAny>(&text).is_ok(), "{text}");
    }
}

#[test]
fn duplicate_keys_are_found_among_few_and_many_in_any_order() {
    let mut rng = fastrand::Rng::with_seed(2);
    for _ in 0..3000 {
        let key = |_| (0..rng.usize(..9)).map(|_| ['a', 'b', 'c', 'é', '\0'][rng.usize(..5)]).collect::<String>();
        let distinct: std::collections::BTreeSet<String> = (0..3 * FEW_KEYS).map(key).collect();
        let mut keys: Vec<Cow<'_, str>> = distinct.iter().take(rng.usize(1..3 * FEW_KEYS)).map(Cow::from).collect();
        let is_twice = rng.bool();
        if is_twice {
            let at = rng.usize(..keys.len());
            keys.insert(at, keys[at].clone());
        }
        if rng.bool() {
            rng.shuffle(&mut keys);
        }
        assert!(keys.windows(2).all(|pair| key_order(&pair[0], &pair[1]) == pair[0].cmp(&pair[1])), "{keys:?}");
        assert_eq!(has_duplicate(&mut keys), is_twice, "{keys:?}");
    }
}

#[test]
fn only_a_whole_container_is_a_repetition() {
    for (text, known, expected) in [(" [1],", "[1]", 4), ("12", "1", 0), ("[1]", "", 0), ("[1,2]", "[1]", 0)] {
        let mut reader = Reader::of(text);
        assert_eq!((reader.skip_repeated(known), reader.offset()), (expected > 0, expected), "{text}");
    }
}

#[test]
fn a_failed_look_at_a_value_skips_it_all_the_same() {
    let skipped = |text| {
        let mut reader = Reader::of(text);
        reader.skip_with(|r| r.array(|r, _| r.bool().map(drop))).map(|()| reader.offset()).ok()
    };
    assert_eq!(["[true],", "[true,1],", "{},", "[true,"].map(skipped), [Some(6), Some(8), Some(2), None]);
}
