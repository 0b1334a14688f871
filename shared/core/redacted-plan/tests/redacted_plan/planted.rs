//! Resources with masked values, and with copies of them in the encodings that providers use.

use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, STANDARD_NO_PAD, URL_SAFE};
use serde_json::{Map, Value, json};

/// A small random number generator (splitmix64), because every run must test the same documents.
pub(crate) struct Dice(fastrand::Rng);

impl Dice {
    pub(crate) fn with_seed(seed: u64) -> Self {
        Self(fastrand::Rng::with_seed(seed))
    }

    fn below(&mut self, end: usize) -> usize {
        self.0.usize(..end)
    }

    fn pick<'t>(&mut self, from: &[&'t str]) -> &'t str {
        from[self.below(from.len())]
    }

    fn text(&mut self, alphabet: &str, length: usize) -> String {
        let letters: Vec<char> = alphabet.chars().collect();
        (0..length).map(|_| letters[self.below(letters.len())]).collect()
    }
}

const LOWER: &str = "abcdefghijklmnopqrstuvwxyz";
const HEX: &str = "0123456789abcdef";
const ALPHANUMERIC: &str = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
const ALL: &str = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789!@#$%&*()-_=+[]{}<>:?/\\\"'";
const CHOSEN: [&str; 16] = [
    "summer", "winter", "dragon", "monkey", "hunter", "letmein", "sunshine", "football", "shadow", "purple", "banana",
    "ninja", "hamster", "phoenix", "cookie", "tiger",
];
const PHRASE: [&str; 12] = [
    "correct", "horse", "battery", "staple", "wrinkle", "gravel", "oxygen", "pumpkin", "zebra", "lantern", "violin",
    "marble",
];

fn capitalized(word: &str) -> String {
    word[..1].to_uppercase() + &word[1..]
}

/// A secret as people choose it or as programs generate it.
pub(crate) fn secret(dice: &mut Dice) -> String {
    let word = dice.pick(&CHOSEN);
    match dice.below(18) {
        0 => format!("{}20{}{}!", capitalized(word), dice.below(3), dice.below(10)),
        1 => format!("{word}{}", 1 + dice.below(99)),
        2 => format!("{word}!"),
        3 => word.replace('e', "3").replace('o', "0").replace('a', "@") + "7",
        4 => (0..4).map(|_| dice.pick(&PHRASE)).collect::<Vec<_>>().join(dice.pick(&[" ", "-"])),
        5 => dice.text(HEX, 32),
        6 => dice.text(ALPHANUMERIC, 20),
        7 => format!("{}!7{}", dice.text(ALL, 3), dice.text(ALPHANUMERIC, 2)),
        8 => {
            let lines: Vec<String> = (0..3).map(|_| dice.text(ALPHANUMERIC, 64)).collect();
            format!("-----BEGIN MADE UP KEY-----\n{}\n-----END MADE UP KEY-----\n", lines.join("\n"))
        }
        9 => format!("x{}{}", dice.text(LOWER, 1), dice.text("0123456789", 12)),
        10 => word.to_owned(),
        11 => format!("{word}{0}{1}{0}{2}", dice.pick(&["-", " ", "&", "."]), dice.pick(&PHRASE), dice.below(9999)),
        12 => format!("Our{}Pass", capitalized(word)),
        13 => format!("https://chat.example.org/hooks/{word}/{}", dice.below(9999)),
        14 => (7000 + dice.below(2999)).to_string(),
        15 => format!("{word}-größe-ключ"),
        16 => format!("{word} one\n{} two", dice.pick(&PHRASE)),
        _ => format!("k9{}", dice.text(ALL, 14)),
    }
}

fn percent_encoded(text: &str, is_upper: bool) -> String {
    let encode = |byte: u8| match byte {
        byte if byte.is_ascii_alphanumeric() || b"-_.~".contains(&byte) => char::from(byte).to_string(),
        byte if is_upper => format!("%{byte:02X}"),
        byte => format!("%{byte:02x}"),
    };
    text.bytes().map(encode).collect()
}

fn html_encoded(text: &str) -> String {
    [("&", "&amp;"), ("<", "&lt;"), (">", "&gt;"), ("\"", "&#34;"), ("'", "&#39;")]
        .iter()
        .fold(text.to_owned(), |text, (from, to)| text.replace(from, to))
}

fn wrapped(text: &str, width: usize) -> String {
    let lines: Vec<&str> = text.as_bytes().chunks(width).map(|line| std::str::from_utf8(line).unwrap()).collect();
    lines.join("\n")
}

/// Texts from which a reader gets the secret.
pub(crate) fn copies(secret: &str) -> Vec<(&'static str, String)> {
    let json = serde_json::to_string(&json!({"user": "svc", "password": secret})).unwrap();
    let url = format!("postgres://svc:{}@db/orders", percent_encoded(secret, true));
    let indented: String = secret.lines().map(|line| format!("    {line}\n")).collect();
    vec![
        ("alone", secret.to_owned()),
        ("within", format!("--password={secret} --verbose")),
        ("url", url.clone()),
        ("url_lower", format!("redis://:{}@cache:6379", percent_encoded(secret, false))),
        ("json", json.clone()),
        ("json_twice", serde_json::to_string(&json).unwrap()),
        ("html", format!("<b>{}</b>", html_encoded(secret))),
        ("yaml", format!("files:\n- path: /etc/key\n  content: |\n{indented}")),
        ("windows", format!("password: {}\r\nnext: 1\r\n", secret.replace('\n', "\r\n"))),
        ("base64", STANDARD.encode(secret)),
        ("base64_url", URL_SAFE.encode(secret)),
        ("base64_unpadded", STANDARD_NO_PAD.encode(secret)),
        ("base64_after_one", STANDARD.encode(format!("a{secret}z"))),
        ("base64_after_two", STANDARD.encode(format!("ab{secret}zy"))),
        ("basic", format!("Authorization: Basic {}", STANDARD.encode(format!("svc:{secret}")))),
        ("base64_of_json", STANDARD.encode(&json)),
        ("base64_of_url", STANDARD.encode(&url)),
        ("base64_of_yaml", format!("data: {}", STANDARD.encode(format!("content: |\n{indented}")))),
        (
            "base64_wrapped",
            wrapped(&STANDARD.encode(format!("a longer file that has the secret somewhere:\n{secret}\n")), 64),
        ),
        ("hex", secret.bytes().map(|byte| format!("{byte:02x}")).collect()),
        ("hex_upper", secret.bytes().map(|byte| format!("{byte:02X}")).collect()),
    ]
}

/// A resource with one masked secret and its copies, none of which is masked.
pub(crate) fn secret_row(dice: &mut Dice, number: usize) -> Value {
    let secret = secret(dice);
    let mut after: Map<String, Value> =
        copies(&secret).into_iter().map(|(name, text)| (name.to_owned(), text.into())).collect();
    let name = dice.pick(&[
        "password",
        "value",
        "input",
        "ami",
        "username",
        "login",
        "key",
        "endpoint",
        "region",
        "arn",
        "id",
        "description",
    ]);
    after.insert(name.to_owned(), secret.into());
    json!({"address": format!("planted.secret{number}"), "type": "planted", "change": {
        "actions": ["create"], "before": null, "after": after, "after_sensitive": {name: true}}})
}

/// A resource with masked values that are exceptions. Its other attributes contain the same words.
pub(crate) fn ordinary_row(dice: &mut Dice) -> Value {
    let company =
        dice.pick(&["acme-corp", "example-corp", "initech", "umbrella", "contoso", "globex", "northwind traders"]);
    let user = dice.pick(&["postgres", "admin", "root", "mysql"]);
    let region = dice.pick(&["eu-central-1", "us-east-1", "ap-southeast-2"]);
    let stage = dice.pick(&["production", "staging", "dev"]);
    let number = dice.below(20);
    let slug = company.replace(' ', "-");
    json!({"address": format!("app.ordinary{}", dice.below(1 << 30)), "type": "app", "change": {
        "actions": ["update"],
        "before": {"family": format!("{user}{number}")},
        "after": {
            "username": user,
            "login": {"user": user, "port": "5432", "region": region},
            "tags": {"Stage": stage, "Region": region},
            "engine": user,
            "family": format!("{user}{}", number + 1),
            "bucket": format!("{slug}-invoices-{stage}"),
            "arn": format!("arn:aws:rds:{region}:111122223333:db:{user}-main"),
            "zone": format!("{region}a"),
            "host": format!("db.{stage}.{slug}.example"),
            "description": format!("Database {user} of {company}, {stage}"),
            "image": format!("registry.example/{slug}/{user}:1.{number}"),
            "policy": format!(r#"{{"Resource":["arn:aws:s3:::{slug}-invoices-{stage}/*"],"Action":"s3:GetObject"}}"#),
            "port": 5432},
        "before_sensitive": false,
        "after_sensitive": {"username": true, "login": true, "tags": true}}})
}
