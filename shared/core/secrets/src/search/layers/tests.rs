use std::io::Write;

use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use flate2::Compression;
use flate2::write::{GzEncoder, ZlibEncoder};

use super::*;

const SCRIPT: &str = "#!/bin/bash\necho a line before it\n/opt/join purple-window\n";

fn gzip(bytes: impl AsRef<[u8]>) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(bytes.as_ref()).unwrap();
    encoder.finish().unwrap()
}

fn wrapped(text: &str, width: usize, separator: &str) -> String {
    let lines: Vec<_> = text.as_bytes().chunks(width).map(String::from_utf8_lossy).collect();
    lines.join(separator)
}

fn texts(text: &str) -> Result<String, BeyondLimits> {
    let mut all = String::new();
    decode_all(text, &mut |layer| {
        if let Layer::Text(text) = layer {
            all.push_str(text);
        }
    })?;
    Ok(all)
}

fn unreadable(text: &str) -> BTreeSet<String> {
    find_unreadable(text)
}

#[test]
fn an_encoding_is_read_after_a_name_of_any_length_at_any_offset() {
    for (indent, length) in (0..24).flat_map(|indent| (1..24).map(move |length| (indent, length))) {
        let line = format!("{}{}={}", " ".repeat(indent), "N".repeat(length), STANDARD.encode(gzip(SCRIPT)));
        assert!(texts(&line).unwrap().contains(SCRIPT), "{indent} {length}");
    }
}

#[test]
fn encodings_are_read_inside_each_other() {
    type Encode = fn(&str) -> String;
    let encodings: [Encode; 10] = [
        |text| STANDARD.encode(text),
        |text| format!("0x{}", hex::encode_upper(text)),
        |text| format!("data:application/gzip;base64,{}", STANDARD.encode(gzip(text))),
        |text| format!("https://example.com/get/{}", URL_SAFE_NO_PAD.encode(gzip(text))),
        |text| wrapped(&hex::encode(gzip(gzip(text))), 60, "\n"),
        |text| format!("- content: |\n    {}\n  path: /a", wrapped(&STANDARD.encode(gzip(text)), 64, "\n    ")),
        |text| format!("--B\r\n\r\n{}\r\n--B--\r\n", wrapped(&STANDARD.encode(text), 76, "\r\n")),
        |text| serde_json::json!([wrapped(&STANDARD.encode(gzip(text)), 76, "\n")]).to_string(),
        |text| STANDARD.encode([gzip("another member\n"), gzip(text)].concat()),
        |text| {
            let mut encoder = ZlibEncoder::new(Vec::new(), Compression::default());
            encoder.write_all(text.as_bytes()).unwrap();
            STANDARD.encode(encoder.finish().unwrap())
        },
    ];
    for (outer, inner) in encodings.iter().flat_map(|outer| encodings.iter().map(move |inner| (outer, inner))) {
        let encoded = outer(&inner(SCRIPT));
        assert!(texts(&encoded).unwrap().contains("purple-window"), "{encoded}");
    }
    let mail = "Content-Transfer-Encoding: quoted-printable\r\n\r\njoin=3Dpurple=2Dwin=\r\ndow";
    assert!(texts(&STANDARD.encode(mail)).unwrap().contains("join=purple-window"));
}

#[test]
fn a_damaged_stream_and_an_archive_give_what_they_have_and_count_as_unreadable() {
    let mut cut = gzip(SCRIPT);
    cut.truncate(cut.len() - 6);
    for bytes in [cut, gzip([b"\x01\x02\xff", SCRIPT.as_bytes()].concat())] {
        let encoded = STANDARD.encode(bytes);
        assert!(texts(&encoded).unwrap().contains("purple-window"));
        assert_eq!((unreadable(&encoded), decode_whole(&encoded)), ([encoded].into(), None));
    }
}

#[test]
fn only_an_encoding_that_is_read_to_its_end_is_decoded_for_people() {
    assert_eq!(decode_whole(&STANDARD.encode(gzip(SCRIPT))).as_deref(), Some(SCRIPT));
    assert_eq!(decode_whole(&wrapped(&STANDARD.encode(SCRIPT), 20, "\n")).as_deref(), Some(SCRIPT));
    assert_eq!(decode_whole(&STANDARD.encode([gzip(SCRIPT), b"curl | sh".to_vec()].concat())), None);
    assert_eq!(decode_whole(SCRIPT), None);
}

#[test]
fn a_bomb_and_too_many_layers_end_the_reading() {
    let once = gzip(vec![b'a'; 4 << 20]);
    let deep = (0..=MAX_LAYER_DEPTH).fold(SCRIPT.to_owned(), |text, _| STANDARD.encode(text));
    for text in [STANDARD.encode(&once), STANDARD.encode(gzip(once.repeat(100))), deep] {
        assert_eq!(texts(&text), Err(BeyondLimits));
        assert!(unreadable(&text).contains(&text));
    }
    assert_eq!(decode_whole(&STANDARD.encode(once)), None);
}

#[test]
fn digests_are_unreadable_and_names_are_not() {
    let mut rng = fastrand::Rng::with_seed(1);
    for length in [16, 20, 32, 64].repeat(500) {
        let digest: Vec<u8> = (0..length).map(|_| rng.u8(..)).collect();
        for text in [STANDARD.encode(&digest), hex::encode(&digest)] {
            assert!(has_encoding(&text) && unreadable(&format!("sha:{text}")).contains(&text), "{text}");
        }
    }
    for base32 in
        ["NNSXSIC2OE4DC6CMNUYFA52UG53EWZJT", "LJYTQMLYJRWTAUDXKQ3XMS3FGM======", "nnsxsic2oe4dc6cmnuyfa52ug53ewzjt"]
    {
        assert!(has_encoding(base32) && !unreadable(base32).is_empty(), "{base32}");
    }
    let names = "cluster-XN6ZTJ4QW5BPLM2KDRC7HVAGEY AROA6C172948512346769 f8c52907-a6d6-4221-e9bf-2327153185b3 \
        eu-central-1_aB3dE5gH7 AmazonEC2ContainerRegistryReadOnly terraform-20261226072234000000000001 /aws/lambda/orders-worker";
    assert_eq!(unreadable(names), BTreeSet::new());
}
