use super::*;
use crate::search::{SecretSearch, SensitiveText};

/// Made up, and in two parts, so that scanners of repositories do not report this file.
const TAIL: &str = "MadeUp0000aaaaBBBBccccDDDDeeee111122";

fn under(name: &str, text: &str) -> Vec<(String, Sign)> {
    let mut all = Vec::new();
    scan_text(name, text, &mut |credential, sign| all.push((credential.to_owned(), sign)));
    all
}

#[test]
fn tokens_keys_passwords_of_urls_and_webhooks_are_found_by_their_form() {
    let key = format!("-----BEGIN OPENSSH PRIVATE KEY-----\n{TAIL}\n-----END OPENSSH PRIVATE KEY-----");
    let tokens = ["ghp_", "github_pat_11AB_", "glpat-", "xoxb-1-2-", "hvs.", "SG.a.", ".atlasv1.", "eyJhbGc.eyJzdWI."];
    let mut cases = Vec::from(tokens.map(|prefix| ("run ", format!("{prefix}{TAIL}"), " now")));
    cases.extend([
        ("a\n", key, "\nb"),
        ("mysql://app:", "purple".into(), "@db.internal/app"),
        ("a://b,redis://:", "pur#ple/1".into(), "@cache:6379"),
        ("-H 'Authorization: Bearer ", TAIL.into(), "'"),
        ("git clone https://", TAIL.into(), "@example.com/acme/shop"),
        ("https://", format!("events.pagerduty.com/integration/{TAIL}/enqueue"), ""),
        ("Basic ", "c3ZjOnB1cnBsZQ==".into(), ""),
        ("https://", "hooks.example.com/services/T0/B0/x".into(), ""),
        ("curl https://", format!("chat.example.com/api/webhooks/12/{TAIL}"), " -d x"),
    ]);
    for (before, secret, after) in cases {
        assert_eq!(under("", &format!("{before}{secret}{after}")), [(secret, Sign::Form)]);
    }
}

#[test]
fn only_a_whole_verification_record_is_public() {
    let record = format!("1password-site-verification={TAIL}");
    for text in [&record, &format!("\"{record}\""), &format!("topsecret-domain-verification={TAIL}")] {
        assert_eq!(under("records", text), [], "{text}");
    }

    for (name, text) in [
        ("password", record.clone()),
        ("records", format!("1password-site-verification=ghp_{TAIL}")),
        ("records", format!("{record} DB_PASSWORD={TAIL}")),
        ("records", format!("password-verification={TAIL}")),
        ("records", format!("admin-password-site-verification={TAIL}")),
        ("records", format!("site-verification-token={TAIL}")),
    ] {
        assert!(under(name, &text).iter().any(|(credential, _)| credential.contains(TAIL)), "{text}");
    }
}

#[test]
fn values_are_found_by_their_names_in_every_usual_syntax() {
    let names = "GITHUB_TOKEN PARTNER_SECRET_KEY SECRET_KEY_BASE PGPASSWORD DB_PASSWORD_2 dbPassword DB_PASS MYSQL_PWD DD_API_KEY \
        X-Api-Key apikey client_secret VAULT_SECRET_ID";
    let syntaxes = [
        "NAME=VALUE /opt/start",
        "export NAME=\"VALUE\"",
        "a:\n  NAME: VALUE # note\nb: 1",
        "- name: NAME\n  value: 'VALUE'",
        "[default]\nNAME = VALUE\n",
        "join --NAME VALUE --quiet",
        "https://example.com/?NAME=VALUE&page=2",
        "Server=db;NAME=VALUE;User=app",
        "a:\n  NAME: |\n    VALUE\n  b: 1",
        "join --NAME \\\n  VALUE",
        "A=${NAME:-VALUE}",
        "ENV NAME VALUE\n",
        "<a><NAME>VALUE</NAME></a>",
        "define('NAME', 'VALUE');",
        r#"[{"ParameterKey":"NAME","ParameterValue":"VALUE"}]"#,
        r#"{"http_header_name":"NAME","values":["VALUE"]}"#,
        r#"{"name":"/shop/NAME","insecure_value":"VALUE"}"#,
        "curl -d '{\"NAME\":\"VALUE\"}'",
        r#"[{"name":"NAME","value":"VALUE"}]"#,
        r#"{"command":["join","--NAME","VALUE"]}"#,
    ];
    for name in names.split_whitespace() {
        assert_eq!(under(name, "purple-7")[0].0, "purple-7", "{name}");
        for text in syntaxes.map(|syntax| syntax.replace("NAME", name).replace("VALUE", "purple-7")) {
            let mut found = under("", &text);
            found.dedup();
            assert!(
                matches!(&found[..], [(value, sign)] if value == "purple-7" && sign.is_name()),
                "{text}: {found:?}"
            );
        }
    }
    assert_eq!(under("", "CREATE USER app WITH PASSWORD 'purple-7';")[0].0, "purple-7");
    assert_eq!(under("", "- password: >-\n    one\n\n    two\n  b: 1")[0].0, "one\n\n    two");
    for value in ["/wJalrK7MDENGbPxRfiCYzzTESTKEY0001", "MadeUp/wJalrK7MD", "48213377", "two words", "$ecretWord"] {
        assert_eq!(under("APP_SECRET", value).len(), 1, "{value}");
    }
}

#[test]
fn references_settings_and_code_are_no_credentials() {
    let arn = "arn:aws:secretsmanager:eu-west-1:111122223333:secret:db-AbC1dE:password::";
    let values = [
        arn,
        "/shop/prod/DbPassword",
        "prod/k8s/db",
        "ssm:/a/b",
        "3600",
        "",
        "True",
        "$DB_PASSWORD",
        "{{resolve:ssm:a}}",
    ];
    for value in values {
        assert_eq!(under("DB_PASSWORD", value), [], "{value}");
    }
    for name in
        ["DB_SECRET_NAME", "secret_id", "creation_token", "TOKEN_ISSUER", "hash_key", "kms_master_key", "http_tokens"]
    {
        assert_eq!(under(name, "orders-db"), [], "{name}");
    }
    for text in [
        "API_KEY=$(aws secretsmanager get-secret-value --secret-id agent) run",
        "TOKEN=`cat /run/token`",
        "const token = request.headers.token;\npassword = read(1)\nif (token == other) {}",
        "random_password.db: Creating...",
        "git clone ssh://git@example.com/acme/shop",
        "Rotates the password: weekly",
        "docker login --password-stdin registry.example.com",
        "postgres://app:${PASSWORD}@db/app https://example.com:8443/a@b registry/app@sha256:12",
        "npm_config_registry_mirror pypi-mirror-eu-west-1 https://example.com/webhooks/orders-v2",
        "secretsmanager:GetSecretValue",
    ] {
        assert_eq!(under("", text), [], "{text}");
    }
}

#[test]
fn whatever_is_found_in_any_text_is_hidden_by_the_search_for_it() {
    let pieces = [
        "password",
        "TOKEN",
        "--",
        "=",
        ": ",
        " ",
        "\n",
        "\"",
        "'",
        "é",
        "://",
        "@",
        "/",
        "ghp_",
        TAIL,
        "%41",
        "\\",
        "&",
        "value",
        ": |\n  ",
        "<",
        ">",
        "{",
        "}",
        "-----BEGIN PRIVATE KEY-----",
        "Bearer ",
        "H4sI",
        "hooks.",
        "cGFzc3dvcmQ9Z3JlZW4tZG9vcg==",
        "quoted-printable",
    ];
    let (mut rng, mut count) = (fastrand::Rng::with_seed(1), 0);
    for _ in 0..20_000 {
        let text: String = (0..rng.usize(..12)).map(|_| pieces[rng.usize(..pieces.len())]).collect();
        for credential in find_credentials(&text).into_iter().filter(|credential| credential.len() >= 4) {
            let secrets = SecretSearch::from_texts(&[SensitiveText { text: credential, is_word: false }]);
            assert!(secrets.is_in(&text), "{text}");
            count += 1;
        }
    }
    assert!(count > 1000, "{count}");
}
