//! A directory to review in, and plans to put there.

use std::path::PathBuf;
use std::process::{Command, Stdio};

use serde_json::{Value, json};

pub(crate) const SECRET: &str = "walnut7-kettle";
pub(crate) const FORMATS: [&str; 5] = ["", "--json", "--markdown", "--sarif", "--html -"];

pub(crate) struct Project(tempfile::TempDir);

#[derive(Debug)]
pub(crate) struct Printed {
    pub(crate) code: i32,
    pub(crate) out: String,
    pub(crate) err: String,
}

impl Project {
    pub(crate) fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    pub(crate) fn with_plan(plan: &Value) -> Self {
        let project = Self::new();
        project.write("plan.json", plan.to_string());
        project
    }

    pub(crate) fn write(&self, name: &str, content: impl AsRef<[u8]>) -> PathBuf {
        let path = self.0.path().join(name);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(&path, content).unwrap();
        path
    }

    /// Standard input is `plan.json`, and `PATH` has only `bin`.
    pub(crate) fn review(&self, arguments: &str) -> Printed {
        self.review_in("", arguments)
    }

    pub(crate) fn review_in(&self, directory: &str, arguments: &str) -> Printed {
        let stdin = std::fs::File::open(self.0.path().join("plan.json")).map_or_else(|_| Stdio::null(), Stdio::from);
        let mut command = Command::new(env!("CARGO_BIN_EXE_plangate-review"));
        command
            .args(arguments.split_whitespace())
            .current_dir(self.0.path().join(directory))
            .env_clear()
            .env("PATH", "bin");

        let output = command.stdin(stdin).output().unwrap();
        let [out, err] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
        assert!(!out.contains(SECRET) && !err.contains(SECRET), "{out}{err}");
        Printed { code: output.status.code().unwrap(), out, err }
    }

    pub(crate) fn json(&self, arguments: &str) -> Value {
        serde_json::from_str(&self.review(&format!("--json {arguments}")).out).unwrap()
    }
}

pub(crate) fn plan(rows: impl IntoIterator<Item = Value>) -> Value {
    json!({ "format_version": "1.2", "resource_changes": Vec::from_iter(rows) })
}

pub(crate) fn row(address: &str, action: &str, before: &Value, after: &Value) -> Value {
    let kind = plangate_plan::address::type_of_address(address);
    json!({ "address": address, "type": kind, "change": { "actions": [action], "before": before, "after": after } })
}

pub(crate) fn create(address: &str, after: &Value) -> Value {
    row(address, "create", &Value::Null, after)
}

pub(crate) fn open_ssh(address: &str) -> Value {
    let rule = json!({ "from_port": 22, "to_port": 22, "protocol": "tcp", "cidr_blocks": ["0.0.0.0/0"] });
    row(address, "update", &json!({ "ingress": [] }), &json!({ "ingress": [rule] }))
}

pub(crate) fn log_group(name: &str) -> Value {
    create(&format!("aws_cloudwatch_log_group.{name}"), &json!({ "name": name }))
}
