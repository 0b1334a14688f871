//! Generated keys have no harmless form, and what teams write beside them has.

use plangate_secrets::harmless::{is_harmless, redact_words};
use plangate_secrets::redact_credentials;

const LOWER: &str = "abcdefghijklmnopqrstuvwxyz";
const UPPER: &str = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
const DIGITS: &str = "0123456789";

#[test]
fn at_most_one_in_a_hundred_generated_keys_shows_eight_characters() {
    let alphabets: [&[&str]; 11] = [
        &[DIGITS, "abcdef"],
        &[DIGITS, "ABCDEF"],
        &[UPPER, "234567"],
        &[LOWER],
        &[LOWER, DIGITS],
        &[UPPER, DIGITS],
        &[LOWER, UPPER],
        &[LOWER, UPPER, DIGITS],
        &[LOWER, UPPER, DIGITS, "+/"],
        &[LOWER, UPPER, DIGITS, "-_"],
        &[LOWER, UPPER, DIGITS, "!@#$%&*()-_=+[]{}<>:?"],
    ];
    let mut random = fastrand::Rng::with_seed(1);
    for alphabet in alphabets.map(|parts| Vec::from_iter(parts.concat().chars())) {
        let (mut keys, mut shown) = (0, 0);
        for length in 12..=64 {
            for frame in ["KEY", "run --license=KEY now", "https://example.org/v1/KEY", "\"name\": \"KEY\","].repeat(15)
            {
                let key = String::from_iter((0..length).map(|_| random.choice(&alphabet).unwrap()));
                let text = redact_words(&frame.replace("KEY", &key));
                keys += 1;
                shown += usize::from((0..=length - 8).any(|at| text.contains(&key[at..at + 8])));
            }
        }
        assert!(shown * 100 <= keys, "{shown} of {keys} in {}", String::from_iter(alphabet));
    }
}

#[test]
fn ordinary_settings_are_harmless() {
    for text in [
        "shop-production",
        "rbac.authorization.k8s.io/v1beta1",
        "jdbc:postgresql://db.cluster-c9akciq32xyz.eu-west-1.rds.amazonaws.com:5432/shop?sslmode=verify-full",
        "https://sqs.eu-west-1.amazonaws.com/111122223333/orders",
        "arn:aws:kms:eu-west-1:111122223333:key/5d1f7a3c-92be-4c60-8a17-3e6b0c4f9d25",
        "subnet-0a1b2c3d4e5f60718,subnet-0f1e2d3c4b5a69788",
        "mkfs.xfs /dev/nvme1n1 && echo \"ECS_CLUSTER=${CLUSTER_NAME}\" >> /etc/ecs/ecs.config",
        "-XX:MaxRAMPercentage=75.0 en_US.UTF-8 utf8mb4_unicode_ci",
        "2027-01-15T10:00:00Z 104857600 logs-20270115101500123400000001",
        "Größenänderung 設定",
        "-Xmx512m -XX:+UseG1GC +15555550100 d2x7kq9zl4mw0p.cloudfront.net eu-west-1_aB7xK2pQz",
        "-XX:+HeapDumpOnOutOfMemoryError -XX:+UseZGC -XX:+ZGenerational -XX:-UseGCOverheadLimit -XX:+UseContainerSupport",
        "-XX:+UnlockExperimentalVMOptions -XX:+UseConcMarkSweepGC -XX:+PrintGCDateStamps -XX:-OmitStackTraceInFastThrow",
        "-XX:+AlwaysPreTouch -XX:+UseNUMA -XX:+UseStringDeduplication -XX:+UseCompressedOops -XX:+DisableExplicitGC",
        "ELBSecurityPolicy-TLS13-1-2-Ext2-FIPS-2023-04 Policy-Min-TLS-1-2-PFS-2023-10 TLSv1.2_2021",
        "AmazonLinux2 Route53 python312 Europe/Berlin",
    ] {
        assert!(is_harmless(text), "{}", redact_words(text));
    }
}

#[test]
fn only_the_key_is_replaced() {
    for (text, expected) in [
        ("export MAPS_KEY=\"Qx7f2LmZ9vKd4TnB\"", "export MAPS_KEY=\"(not shown)\""),
        ("https://8c1d5e0a9b7f3c2e@errors.example.org/12", "https://(not shown)@errors.example.org/12"),
        ("-d '{\"id\":\"Qx7f2LmZ9vKd4TnB\",\"mode\":\"fast\"}'", "-d '{\"id\":\"(not shown)\",\"mode\":\"fast\"}'"),
        ("btoa(\"Qx7f2LmZ9vKd4TnB\");", "btoa(\"(not shown)\");"),
        ("echo \"ubuntu:Winterfell#19\" | chpasswd", "echo \"ubuntu:(not shown)\" | chpasswd"),
        ("login -p Whales4ever! -q Cachemoney99 -r BlueWhale#7", "login -p (not shown) -q (not shown) -r (not shown)"),
        ("-XX:Key=Qx7f2LmZ9vKd4TnB eu-west-1_Qx7f2LmZ9vKd4TnB", "-XX:Key=(not shown) (not shown)"),
        ("é Qx7f2Lm€Z9vKd4TnB é", "é (not shown) é"),
    ] {
        assert_eq!(redact_words(text), expected);
    }
}

#[test]
fn the_frame_of_a_known_form_shows_no_key() {
    for frame in ["-XX:+KEY", "-XX:-KEY", "-XX:+UseKEY", "KEY.cloudfront.net", "dKEY.cloudfront.net", "TLSv1.KEY"] {
        for key in ["Qx7f2LmZ9vKd4TnB", "QxzfKLmZwvKdjTnB", "8c1d5e0a9b7f3c2e6d4a", "Qx7f2LmZ9vKd4"] {
            let text = redact_words(&frame.replace("KEY", key));
            assert!(!text.contains(&key[2..10]), "{text}");
        }
    }
}

#[test]
fn a_message_loses_its_credentials_and_nothing_else() {
    for (text, expected) in [
        (
            "Rotate it: DB_PASSWORD=walnut7 postgres://app:kettle9@db/shop",
            "Rotate it: DB_PASSWORD=(secret) postgres://app:(secret)@db/shop",
        ),
        ("the new API key is Qx7f2LmZ9vKd4TnB", "the new API key is (secret)"),
    ] {
        assert_eq!(redact_credentials(text), expected);
        assert_eq!(redact_credentials(expected), expected);
    }
    for text in
        ["Revert 8c1d5e0a9b7f3c2e6d4a", "Rotate the password of the database", "fix token: expired sessions (#412)"]
    {
        assert_eq!(redact_credentials(text), text);
    }
}
