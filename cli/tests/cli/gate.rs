//! A gate of canned answers, and how to run the binary against it.

use std::path::Path;
use std::process::{Command, Stdio};

use plangate_api::{ApiError, ApiErrorBody, ErrorCode};
use plangate_test_support::Server;
pub(crate) use plangate_test_support::{Reply, Request};
use serde::Serialize;
use serde_json::Value;

pub(crate) const ACCESS_KEY: &str = "AKIDEXAMPLE";
pub(crate) const SECRET_KEY: &str = "wJalrXUtnFEMI-EXAMPLEKEY";

pub(crate) fn ok(body: &impl Serialize) -> Reply {
    Reply::new(200, serde_json::to_string(body).unwrap())
}

pub(crate) fn refuse(reason: ErrorCode, message: &str) -> Reply {
    let body = ApiErrorBody { reason, message: message.to_owned(), details: Value::Null };
    Reply::new(reason.status(), serde_json::to_string(&ApiError { error: body }).unwrap())
}

pub(crate) struct Gate(Server);

impl Gate {
    /// A gate that answers as `answer` says; it is also given the gate's own address, for presigned ones.
    pub(crate) fn answering(mut answer: impl FnMut(&Request, &str) -> Reply + Send + 'static) -> Self {
        Self(Server::answering(move |request, address| {
            answer(request, address).with("content-type", "application/json")
        }))
    }

    /// Runs the binary against this gate.
    pub(crate) fn run(&self, arguments: &[&str]) -> Said {
        run(Some(&self.address()), arguments, &[])
    }
}

impl std::ops::Deref for Gate {
    type Target = Server;

    fn deref(&self) -> &Server {
        &self.0
    }
}

/// What the binary said, and how it ended.
#[derive(Debug)]
pub(crate) struct Said {
    pub(crate) out: String,
    pub(crate) err: String,
    pub(crate) code: i32,
}

impl Said {
    pub(crate) fn json(&self) -> Value {
        serde_json::from_str(&self.out).unwrap_or_else(|error| panic!("{error}: {self:?}"))
    }
}

/// Runs the binary in an environment that holds nothing but what is given here.
pub(crate) fn run(api: Option<&str>, arguments: &[&str], variables: &[(&str, &str)]) -> Said {
    let home = tempfile::tempdir().unwrap();
    let output = prepared(api, arguments, variables, home.path()).output().unwrap();
    Said {
        out: String::from_utf8(output.stdout).unwrap(),
        err: String::from_utf8(output.stderr).unwrap(),
        code: output.status.code().unwrap(),
    }
}

/// The binary with these arguments, in an environment that holds nothing but what is given here.
pub(crate) fn prepared(api: Option<&str>, arguments: &[&str], variables: &[(&str, &str)], home: &Path) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_plangate"));
    command.args(arguments).env_clear().stdin(Stdio::null());
    command.env("HOME", home).env("PATH", home).env("AWS_EC2_METADATA_DISABLED", "true").env("TZ", "UTC");
    command.env("AWS_ACCESS_KEY_ID", ACCESS_KEY).env("AWS_SECRET_ACCESS_KEY", SECRET_KEY);
    command.env("AWS_REGION", "eu-central-1");
    command.envs(api.map(|api| ("PLANGATE_API", api))).envs(variables.iter().copied());
    command
}

/// A folder with a configuration.
pub(crate) fn folder() -> tempfile::TempDir {
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), "main.tf", "resource \"terraform_data\" \"greeting\" {\n  input = \"hello\"\n}\n");
    folder
}

pub(crate) fn write(folder: &Path, name: &str, text: &str) {
    let path = folder.join(name);
    std::fs::create_dir_all(path.parent().unwrap()).unwrap();
    std::fs::write(path, text).unwrap();
}
