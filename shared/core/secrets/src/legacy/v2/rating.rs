//! How release 0.2 guessed which sensitive strings are secrets. The guess misses chosen passwords, and decides nothing today.

use std::collections::HashSet;
use std::sync::LazyLock;

/// How copies of a sensitive string are searched for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Secrecy {
    /// An ordinary word. Its copies are redacted only where a password belongs.
    Ordinary,
    /// A short secret or a single word that is a password. It is redacted where no letter or digit touches it.
    Delimited,
    /// A secret that is redacted anywhere inside a text.
    Anywhere,
}

/// The kind of value that an attribute's name suggests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Naming {
    /// `password`, `client_secret`
    Secret,
    /// `username`, `region`
    Name,
    /// `value`, `content`: the name of the container counts.
    Value,
    /// Any other name.
    Other,
    /// The policy withholds the value, whatever its name is. Then all copies are redacted, those of ordinary words too.
    Withheld,
}

/// Shorter strings are too common to search for.
const MIN_CHARS: usize = 4;
/// A secret with fewer characters must not touch a letter or a digit.
const MIN_ANYWHERE_CHARS: usize = 8;
/// The number of digits in an AWS account id, which is not a secret.
const ACCOUNT_ID_DIGITS: usize = 12;

/// A name with one of these words is that of a secret.
const SECRET_NAMES: &str = " password passwords passwd passphrase passcode pwd pass secret secrets token tokens credential \
    credentials apikey pin ";
/// A name that ends in one of these words is that of a name, a place or a kind.
const ORDINARY_NAMES: &str = " account address addresses arn bucket class cluster database db dbname department description \
    domain email endpoint engine env environment family group host hostname id label location login mode name namespace owner \
    path policy port prefix project protocol region role schema size stage team type user username version zone ";
/// Names that reveal less about a value than the name of its container.
const VALUE_NAMES: &str = " content contents data input output plaintext result string text value values ";

/// Words of infrastructure, and the most frequent words of English. A digit after them is a version or a number, and a
/// phrase with many of them is a description.
const VOCABULARY: &str = " a access account acl admin administrator agent alb alert alias all allow amazon amd and any apache \
    api app application apps archive arm arn asg asia assets at auth aurora auto aws az azure backend backup base basic batch be \
    beta billing blob block blue bot bucket build by cache cdn central cert ci class client cloud cluster code com common config \
    connection container controller copy core cpu cron custom data database db debian default deny deploy dev develop \
    development device disable disabled disk dns docker domain east ec ecr ecs edge efs eks elastic elb email enable enabled \
    endpoint engine env environment eu event events example external false file files for free from front frontend function \
    gateway gb gcp general git github global google green group guest ha health helm high home host hosted http https iam id \
    image in index info infra infrastructure ingress instance int internal internet io is it job jobs json k kafka key kms \
    kubernetes lambda large latest lb legacy level lib linux list live load local localhost log logging logs low machine mail \
    main manage managed manager master max medium memcached memory metrics micro migration min mobile model mongo mongodb \
    monitor monitoring ms mssql mysql name nano nat net network new nginx nlb no node none north not of off old on ops oracle \
    org os owner page pci perf pg platform policy pool port postgres postgresql preprod preview primary private prod production \
    project proxy public python qa queue rabbitmq rds read readonly redis redshift region registry release replica repo report \
    reports resource rhel role root route router rsa rule run runner runtime s sandbox schema scheduler search secondary secret \
    security server service services session sha shared site small sns source south spot sql sqs ssd ssh ssl staging standard \
    state static storage store stream subnet support svc system table tag target task team temp terraform test testing tests \
    tier time tls tmp to token tool tools true type ubuntu ui uk unit us use user users v value vault version vm volume vpc vpn \
    web west windows with worker workers workspace www x xlarge yes zone ";

/// How rare each letter is after another one in English words, in half bits: `a` is 0, `z` is at least 12.5. A row has the
/// letters `a` to `z` and the end of a word. The first row is for the start of a word.
const LETTER_PAIRS: [&[u8; 27]; 27] = [
    b"ikhiijkljnnjjkkiqihjkmlnqqz",
    b"sjijqpksktmgjgsjugiflmopmsk",
    b"hmlmhplphmpflohlsjinhqrnmpi",
    b"gqkogprhjtijnrfnujlhkqstnui",
    b"ilomfooqgqqlnojoslkokppsoud",
    b"joihmmmqotrjkhplpggjrmokotf",
    b"ipmmhhqtezsjnogntjkjjsqtlzg",
    b"jpmmfplkirukmjkntiknkrquqod",
    b"fqoofsrsgtpmmngppjmjkvnwmwf",
    b"kjikjkkutuqijehlukihrkxoxll",
    b"fmjmgnpninnllmfknojmhslysyi",
    b"innmemlphwqlmljntnhlltosnse",
    b"hqolfoqtfvphqqhowrkkkostisg",
    b"fknnfrqtgupmkphgtpjnksuspuh",
    b"iqiihlgqjsmoqmkorqhgmmrtpsg",
    b"mmjjomlqnrniiekjzgjjikkoqsj",
    b"gsnngpokjxohpnhjtgkiksqrmxh",
    b"xpssnxqrnxxmpmsxxlmocsxssxd",
    b"gplleomshxnmklhnulijmnrylvg",
    b"krkphppkiuomnpkkrqigjqpumvd",
    b"hqmoforjfuqmoqiouhjlltpsksf",
    b"kjjljmltjuqhignizhhgsstourl",
    b"fqnodpptfztpmojnxpmnqrtqrth",
    b"follgppjgvnknihosijoozpsrtg",
    b"jpimhmqnizpmlqngsnjgmoqlnqe",
    b"lnmolpptkzqlkjmhwniknrosqoc",
    b"gmmmdnnngpplnnjptplnpqrtmlh",
];
/// The average rarity of the pairs in a word, in half bits. Nine of ten English words are below it, and 3 % of random texts
/// of eight letters.
const MAX_RARITY_HALF_BITS: usize = 9;

fn is_listed(list: &str, word: &str) -> bool {
    list.split_ascii_whitespace().any(|one| one.eq_ignore_ascii_case(word))
}

/// Whether a word is in [`VOCABULARY`]. A document may have many sensitive strings, so the list is a set here.
fn is_common(word: &str) -> bool {
    static WORDS: LazyLock<HashSet<&str>> = LazyLock::new(|| VOCABULARY.split_ascii_whitespace().collect());
    WORDS.contains(word.to_ascii_lowercase().as_str())
}

impl Naming {
    /// Classifies the name of an attribute.
    pub(super) fn from_attribute(name: &str) -> Self {
        let words: Vec<&str> = words(name).collect();
        let is_last = |list| words.last().is_some_and(|last| is_listed(list, last));
        if is_last(ORDINARY_NAMES) {
            Self::Name
        } else if words.iter().any(|word| is_listed(SECRET_NAMES, word)) {
            Self::Secret
        } else if is_last(VALUE_NAMES) {
            Self::Value
        } else {
            Self::Other
        }
    }

    /// Classifies a resource type or an output name, for values whose own names reveal nothing.
    pub(super) fn from_container(name: &str) -> Self {
        if words(name).any(|word| is_listed(SECRET_NAMES, word)) { Self::Secret } else { Self::Other }
    }

    /// The naming of an attribute inside a container with this one.
    pub(super) fn inside(self, name: &str) -> Self {
        match Self::from_attribute(name) {
            _ if self == Self::Withheld => self,
            Self::Value => self,
            own => own,
        }
    }
}

/// The words of a name or a token: `db_password`, `dbPassword` and `db-password` have two.
fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric()).flat_map(camel_words).filter(|word| !word.is_empty())
}

/// Splits a token before each upper-case letter that follows a lower-case one.
fn camel_words(token: &str) -> impl Iterator<Item = &str> {
    let mut rest = token;
    std::iter::from_fn(move || {
        if rest.is_empty() {
            return None;
        }
        let mut lower = false;
        let end = rest.char_indices().find_map(|(at, c)| {
            let starts = lower && c.is_uppercase();
            lower = c.is_lowercase();
            starts.then_some(at)
        });
        let (word, tail) = rest.split_at(end.unwrap_or(rest.len()));
        rest = tail;
        Some(word)
    })
}

/// Whether letters follow each other as in a word. Letters outside ASCII are not rated.
fn is_pronounceable(word: &str) -> bool {
    let letters = || word.bytes().map(|byte| byte.to_ascii_lowercase());
    if word.len() < MIN_CHARS || !letters().all(|byte| byte.is_ascii_lowercase()) {
        return true;
    }
    let place = |byte: u8| usize::from(byte.wrapping_sub(b'a'));
    let rows = std::iter::once(0).chain(letters().map(|byte| place(byte) + 1));
    let columns = letters().map(place).chain([26]);
    let rarity = |(row, column)| LETTER_PAIRS.get::<usize>(row).and_then(|row| row.get::<usize>(column)).copied();
    let sum: usize = rows.zip(columns).filter_map(rarity).map(place).sum();
    sum <= MAX_RARITY_HALF_BITS * (word.len() + 1)
}

/// The number of tokens of each kind in a string.
#[derive(Default)]
struct TokenCounts {
    /// Words of [`VOCABULARY`].
    common: usize,
    /// Other words.
    words: usize,
    /// Tokens of letters and digits that are too short to rate, like `t3`.
    codes: usize,
    /// Everything else.
    random: usize,
}

impl TokenCounts {
    fn add(&mut self, token: &str, naming: Naming) {
        let digits = token.chars().filter(char::is_ascii_digit).count();
        let length = token.chars().count();
        if digits == length {
            let is_date = length == MIN_ANYWHERE_CHARS && (token.starts_with("20") || token.starts_with("19"));
            self.random += usize::from(length >= MIN_ANYWHERE_CHARS && length != ACCOUNT_ID_DIGITS && !is_date);
        } else if digits == 0 {
            self.add_letters(token);
        } else if length < MIN_CHARS {
            self.codes += 1;
        } else {
            let stem = token.trim_end_matches(|c: char| c.is_ascii_digit());
            let unit = token.trim_start_matches(|c: char| c.is_ascii_digit());
            let is_numbered = length - stem.chars().count() == digits && digits <= MIN_CHARS;
            // `20gb`, `1a`, and the hour of a time.
            let is_measured = (unit.len() < MIN_CHARS && unit.chars().all(char::is_alphabetic))
                || (token.len() == 5 && token.get(2..3) == Some("T"));
            if is_numbered && camel_words(stem).all(is_common) {
                self.common += 1;
            } else if is_numbered && naming == Naming::Name && is_pronounceable(stem) {
                self.words += 1;
            } else if !is_measured {
                self.random += 1;
            }
        }
    }

    fn add_letters(&mut self, token: &str) {
        let parts = camel_words(token).count();
        if parts > 2 && token.len() < 3 * parts {
            self.random += 1;
            return;
        }

        for word in camel_words(token) {
            let kind = if is_common(word) {
                &mut self.common
            } else if is_pronounceable(word) {
                &mut self.words
            } else {
                &mut self.random
            };
            *kind += 1;
        }
    }
}

/// Whether `text` has a character that names and addresses do not have, as many passwords do.
fn has_password_mark(text: &str) -> bool {
    let at_without_domain = text.rsplit_once('@').is_some_and(|(_, domain)| !domain.contains('.'));
    !text.contains(char::is_whitespace)
        && text.contains(char::is_alphabetic)
        && (at_without_domain || text.contains(|c| "!#$%^&+?~|<>;'\"`\\{}".contains(c)))
}

/// Whether one separator is between all words of `text`, as in a passphrase. The separators of hosts, paths and ARNs do not count.
fn is_phrase(text: &str) -> bool {
    let mut separators = text.chars().filter(|c| !c.is_alphanumeric());
    let first = separators.next();
    first.is_none_or(|first| !"./:".contains(first) && separators.all(|c| c == first))
}

/// Rates a sensitive string without whitespace around it. `naming` belongs to its attribute.
pub(super) fn secrecy(text: &str, naming: Naming) -> Secrecy {
    if naming == Naming::Withheld {
        return match text.chars().take(MIN_ANYWHERE_CHARS).count() {
            MIN_ANYWHERE_CHARS => Secrecy::Anywhere,
            MIN_CHARS.. => Secrecy::Delimited,
            _ => Secrecy::Ordinary,
        };
    }

    let length = text.chars().take(MIN_ANYWHERE_CHARS).count();
    if length < MIN_CHARS {
        return Secrecy::Ordinary;
    }
    if text.contains('\n') {
        return Secrecy::Anywhere;
    }

    let mut tokens = TokenCounts::default();
    text.split(|c: char| !c.is_alphanumeric()).filter(|token| !token.is_empty()).for_each(|token| {
        tokens.add(token, naming);
    });

    let TokenCounts { common, words, codes, random } = tokens;
    let is_random = random > 0
        || (codes > 1 && common + words == 0)
        || (naming != Naming::Name && has_password_mark(text))
        || (naming != Naming::Name && words >= 3 && common + words >= 4 && is_phrase(text));
    let is_named = naming == Naming::Secret && (words > 0 || common == 0);
    if is_random && length == MIN_ANYWHERE_CHARS {
        Secrecy::Anywhere
    } else if is_random || is_named {
        Secrecy::Delimited
    } else {
        Secrecy::Ordinary
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chosen_and_generated_passwords_are_secrets() {
        for text in [
            "Summer2024!",
            "correct horse battery staple",
            "correct-horse-battery-staple",
            "CorrectHorseBatteryStaple",
            "p@ss/w0rd+9",
            "hunter2-S3cr3t",
            "qzxkvjwpfh",
            "AKIAIOSFODNN7EXAMPLE",
            "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY",
            "4929000000000001",
            "27170574-1309-8ea7-c332-184adafc6a31",
            "-----BEGIN KEY-----\nabc",
        ] {
            assert_eq!(secrecy(text, Naming::Other), Secrecy::Anywhere, "{text}");
        }
        for text in ["hunter2", "k7!tue", "wxyz", "x7-q2"] {
            assert_eq!(secrecy(text, Naming::Other), Secrecy::Delimited, "{text}");
        }
        for text in ["dragon", "letmein", "5432"] {
            assert_eq!(secrecy(text, Naming::Secret), Secrecy::Delimited, "{text}");
        }
    }

    #[test]
    fn words_names_and_places_are_ordinary() {
        for text in [
            "postgres",
            "postgres15",
            "admin",
            "eu-central-1",
            "eu-central-1a",
            "production",
            "acme-corp",
            "example-corp",
            "Example Corp",
            "db.t3.medium",
            "Standard_LRS",
            "TLS1_2",
            "5432",
            "10.0.0.0/16",
            "2024-05-01T10:11:12Z",
            "111122223333",
            "alice@example.com",
            "arn:aws:s3:::example-corp-invoices",
            "https://vault.example.com/v1",
            "Main database of the shop",
            "shop-prod-orders-db",
            "true",
            "abc",
        ] {
            assert_eq!(secrecy(text, Naming::Other), Secrecy::Ordinary, "{text}");
        }
        assert_eq!(secrecy("postgres", Naming::Secret), Secrecy::Ordinary);
        assert_eq!(secrecy("deployer7", Naming::Name), Secrecy::Ordinary);
    }

    #[test]
    fn the_name_of_an_attribute_says_what_it_holds() {
        for (name, naming) in [
            ("password", Naming::Secret),
            ("masterPassword", Naming::Secret),
            ("client_secret", Naming::Secret),
            ("secret_name", Naming::Name),
            ("username", Naming::Name),
            ("value", Naming::Value),
            ("ami", Naming::Other),
        ] {
            assert_eq!(Naming::from_attribute(name), naming, "{name}");
        }
        assert_eq!(Naming::from_container("random_password").inside("result"), Naming::Secret);
        assert_eq!(Naming::Secret.inside("host"), Naming::Name);
    }
}
