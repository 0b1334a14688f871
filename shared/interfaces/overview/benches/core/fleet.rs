//! Generates plan documents that are hard for the masking: thousands of small instances, each with marked values.
//!
//! Four of seven instances change. Keys are not sorted, and each value is in the state and in the configuration too. The same
//! size gives the same bytes.

use std::fmt::Write as _;

use fastrand::Rng;

/// What the marked values look like.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Secrets {
    /// About one for each instance, which differ in a number.
    Numbered,
    /// Two or three random ones for each instance. An update rotates the password.
    Random,
}

/// The attributes of an instance, as JSON texts.
type Attributes = Vec<(&'static str, String)>;

fn secret(rng: &mut Rng, secrets: Secrets, number: usize) -> String {
    match secrets {
        Secrets::Numbered => format!(r#""s3cr3t-marker-{number}""#),
        Secrets::Random => format!(r#""{}""#, (0..24).map(|_| rng.alphanumeric()).collect::<String>()),
    }
}

fn list(items: impl Iterator<Item = String>) -> String {
    format!("[{}]", items.collect::<Vec<_>>().join(","))
}

fn object<'a>(fields: impl IntoIterator<Item = &'a (&'static str, String)>) -> String {
    format!(
        "{{{}}}",
        fields.into_iter().map(|(key, value)| format!(r#""{key}":{value}"#)).collect::<Vec<_>>().join(",")
    )
}

fn attributes(rng: &mut Rng, secrets: Secrets, number: usize, disks: usize) -> Attributes {
    let (stage, filler) = (["dev", "prod"][rng.usize(..2)], "x".repeat(rng.usize(..40)));
    let disks = list((0..disks).map(|disk| {
        let key = secret(rng, secrets, number + disk);
        format!(r#"{{"size":{},"encrypted":true,"kms_key_id":{key},"tags":{{}}}}"#, 20 + disk)
    }));
    vec![
        ("id", format!(r#""i-{:016x}""#, rng.u64(..))),
        ("arn", format!(r#""arn:aws:ec2:eu-west-1:111122223333:instance/i-{number}""#)),
        ("ami", r#""ami-0abc""#.to_owned()),
        ("instance_type", [r#""t3.micro""#, r#""m7g.large""#][rng.usize(..2)].to_owned()),
        ("ebs_optimized", (number % 2 == 1).to_string()),
        ("monitoring", "null".to_owned()),
        ("count_of", rng.u64(..1 << 40).to_string()),
        ("tags", format!(r#"{{"Name":"n{number}","env":"{stage}","a.b/c":"{filler}"}}"#)),
        ("password", secret(rng, secrets, number)),
        ("root_block_device", disks),
        ("user_data", format!(r##""#!/bin/sh\\n{}""##, r"echo héllo\\n".repeat(rng.usize(..10)))),
        ("cidr_blocks", list((0..rng.usize(1..4)).map(|_| format!(r#""10.{}.0.0/16""#, number % 250)))),
    ]
}

/// A plan document of about `size` bytes.
pub(crate) fn document(size: usize, secrets: Secrets) -> String {
    let rng = &mut Rng::with_seed(size as u64);
    let [mut changes, mut state, mut blocks] = [const { String::new() }; 3];
    let mut number = 0;
    while changes.len() + 2 * state.len() + blocks.len() < size {
        let disks = rng.usize(1..3);
        let old = attributes(rng, secrets, number, disks);
        let action = ["update", "create", "no-op", "no-op", "no-op", "delete", r#"delete","create"#][rng.usize(..7)];
        let mut new = old.clone();
        for (key, value) in &mut new {
            match *key {
                "tags" => *value = value.replace("dev", "stage").replace("prod", "stage"),
                "password" if action == "update" => *value = secret(rng, secrets, number),
                _ => {}
            }
        }
        let disks = list((0..disks).map(|_| r#"{"kms_key_id":true,"tags":{}}"#.to_owned()));
        let mask = format!(r#"{{"password":true,"tags":{{}},"root_block_device":{disks},"cidr_blocks":[]}}"#);
        let absent = ("null".to_owned(), "false");
        let (before, before_mask) = if action == "create" { absent.clone() } else { (object(&old), &*mask) };
        let ((after, after_mask), unknown) = match action {
            "delete" => (absent, "{}"),
            "no-op" => ((object(&old), &*mask), "{}"),
            "update" => ((object(&new), &*mask), "{}"),
            _ => ((object(&new[2..]), &*mask), r#"{"id":true,"arn":true}"#),
        };
        let module = format!("module.m{}", number % 50);
        let address = format!(r#""address":"{module}.aws_instance.web[{number}]""#);
        let head = format!(
            r#"{address},"mode":"managed","type":"aws_instance","name":"web","index":{number},"provider_name":"registry.opentofu.org/hashicorp/aws""#
        );
        let constants: Attributes =
            new.iter().map(|(key, value)| (*key, format!(r#"{{"constant_value":{value}}}"#))).collect();
        let joint = if number == 0 { "" } else { "," };
        let _ = write!(
            changes,
            r#"{joint}{{{head},"module_address":"{module}","change":{{"actions":["{action}"],"before":{before},"after":{after},"after_unknown":{unknown},"before_sensitive":{before_mask},"after_sensitive":{after_mask}}}}}"#
        );
        let _ = write!(
            state,
            r#"{joint}{{{head},"schema_version":1,"values":{},"sensitive_values":{mask}}}"#,
            object(&new)
        );
        let _ = write!(blocks, r#"{joint}{{{address},"expressions":{}}}"#, object(&constants));
        number += 1;
    }
    let [variable, output] = [0, 1].map(|number| secret(rng, secrets, number));
    format!(
        r#"{{"format_version":"1.2","terraform_version":"1.12.6","variables":{{"db_password":{{"value":{variable}}}}},"planned_values":{{"root_module":{{"resources":[{state}]}}}},"resource_changes":[{changes}],"output_changes":{{"o":{{"actions":["create"],"before":null,"after":{output},"after_unknown":false,"before_sensitive":false,"after_sensitive":true}}}},"prior_state":{{"format_version":"1.0","values":{{"root_module":{{"resources":[{state}]}}}}}},"configuration":{{"root_module":{{"resources":[{blocks}]}}}},"errored":false}}"#
    )
}
