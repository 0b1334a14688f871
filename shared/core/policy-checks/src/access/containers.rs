//! Compares what the containers of a task or job definition may do. A setting that is not known to be harmless counts.
//!
//! Names are compared in lower case and without underscores. So `hostPath` of a JSON text is `host_path` of a block.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::words::has_word;
use plangate_findings::{Grade, Severity, Text};
use plangate_plan::value::Value;
use serde_json::{Map, Value as Json};

use crate::description::{Description, codes};
use crate::sentence::{Sentence, say};
use crate::sides::Change;

/// The types, and their attributes that define containers.
pub(super) const TYPES: [(&str, &str); 2] = [
    ("aws_batch_job_definition", "container_properties ecs_properties eks_properties node_properties"),
    ("aws_ecs_task_definition", "container_definitions ipc_mode network_mode pid_mode volume"),
];
/// Settings that give a container no rights.
pub(super) const HARMLESS: &str = "args autoprovision command configureatlaunch cpu dependson disablenetworking dnspolicy \
    dockerlabels driver emptydir entrypoint env environment ephemeralstorage essential fargateplatformconfiguration \
    firelensconfiguration healthcheck hostname image imagepullpolicy initprocessenabled instancetype instancetypes \
    interactive labels logdriver mainnode maxswap memory memoryreservation metadata name numnodes options platformversion \
    portmappings pseudoterminal resourcerequirements resources restartpolicy runtimeplatform scope sharedmemorysize \
    starttimeout stoptimeout swappiness targetnodes tmpfs ulimits vcpus versionconsistency workingdirectory";
/// The drivers with which logs stay in the account.
const OWN_LOG_DRIVERS: [&str; 4] = ["awslogs", "journald", "json-file", "local"];
/// Settings that only contain others.
const GROUPS: &str = "capabilities container containerdefinitions containerproperties containers \
    dockervolumeconfiguration ecsproperties eksproperties initcontainers linuxparameters logconfiguration nodeproperties \
    noderangeproperties podproperties securitycontext taskproperties volume volumes";

pub(super) fn has_type(kind: &str) -> bool {
    TYPES.iter().any(|(listed, _)| *listed == kind)
}

/// What the attribute `name` newly allows, and which confinements it loses.
pub(super) fn privileges(change: Change<'_>, name: &str) -> Vec<Description> {
    let is_listed = TYPES.iter().any(|(kind, names)| *kind == change.kind && has_word(names, name));
    if !is_listed {
        return Vec::new();
    }
    let [old, new] = [change.before, change.after].map(|side| {
        let mut settings = Settings::default();
        settings.read("", name, side.get(name));
        settings
    });
    let mut all: Vec<Description> =
        new.privileges.into_iter().filter(|(key, _)| !old.privileges.contains_key(key)).map(|(_, one)| one).collect();
    // A new name must not hide a loss, so a new container succeeds all that are gone.
    let gone = old.confinements.iter().filter(|(container, _)| !new.confinements.contains_key(*container));
    let of_gone: BTreeSet<Sentence> = gone.flat_map(|(_, losses)| losses).cloned().collect();
    for (container, kept) in &new.confinements {
        let mut lost = old.confinements.get(container).unwrap_or(&of_gone).iter().filter(|one| !kept.contains(*one));
        all.extend(lost.next().map(|loss| graded(of_container(container, loss.clone()))));
    }
    all
}

/// Returns an object with only the attribute `name` of `resource`. If that is JSON, it lacks the harmless settings of its containers.
pub(super) fn without_harmless<'v>(name: &str, resource: &Value<'v>) -> Value<'v> {
    let containers =
        resource.get(name).text().and_then(|text| serde_json::from_str::<Vec<Map<String, Json>>>(text).ok());
    let reduced = containers.map(|mut containers| {
        containers
            .iter_mut()
            .for_each(|one| one.retain(|key, _| !HARMLESS.split(' ').any(|word| word.eq_ignore_ascii_case(key))));
        Value::String(Json::from(containers).to_string().into())
    });
    Value::Object([(name.to_owned().into(), reduced.unwrap_or_else(|| resource.get(name).clone()))].into())
}

#[derive(Default)]
struct Settings {
    /// By container, name and value.
    privileges: BTreeMap<String, Description>,
    /// By container, each as the sentence for its loss.
    confinements: BTreeMap<String, BTreeSet<Sentence>>,
}

impl Settings {
    fn read(&mut self, container: &str, name: &str, value: &Value<'_>) {
        let key = name.to_lowercase().replace('_', "");
        let is_in = |words: &str| has_word(words, &key);
        if is_in(HARMLESS) || value.is_empty() || *value == Value::Bool(false) {
            return;
        }
        if key == "logconfiguration" {
            self.logs(container, value);
        }
        if is_in(GROUPS) {
            return self.group(container, name, value);
        }
        for one in value.as_list() {
            let text = one.text().map_or_else(|| one.to_json(), str::to_owned);
            let is_root = matches!(text.split(':').next(), Some("0" | "root"));
            match key.as_str() {
                _ if one.is_unseen() => self.allow(container, &key, one, unseen(name)),
                "readonlyrootfilesystem" => {
                    self.confine(container, say!("root-writable", "Makes the root file system writable"))
                }
                "drop" => self.confine(
                    container,
                    say!("undropped", "Stops dropping capability {capability}", capability = Text::name(&text)),
                ),
                "runasnonroot" => self.confine(container, say!("allows-root", "Allows running as root")),
                "user" | "runasuser" if !is_root => {
                    self.confine(container, say!("unset-user", "No longer sets a non-root user"))
                }
                "networkmode" | "pidmode" | "ipcmode" if ["awsvpc", "bridge", "none", "task"].contains(&&*text) => {}
                _ => self.allow(container, &key, one, privilege(container, name, &key, one)),
            }
        }
    }

    /// Another driver sends the logs to any host that its options name.
    fn logs(&mut self, container: &str, configuration: &Value<'_>) {
        let driver = configuration.get("logDriver");
        if driver.is_empty() || driver.text().is_some_and(|name| OWN_LOG_DRIVERS.contains(&name)) {
            return;
        }
        let description = match driver.text() {
            Some(name) => {
                let text = of_container(
                    container,
                    say!("log-driver", "Sends logs elsewhere with driver {driver}", driver = Text::name(name)),
                );
                Description::graded(text, [Grade::OtherAccount])
            }
            None => unseen("logDriver"),
        };
        self.allow(container, "logs", configuration, description);
    }

    fn group(&mut self, container: &str, name: &str, value: &Value<'_>) {
        let document = value.text().and_then(Value::of_document);
        for block in document.as_ref().unwrap_or(value).as_list() {
            if !matches!(block, Value::Object(_)) {
                self.allow(container, name, block, unseen(name));
                continue;
            }
            let container = block.get("name").text().unwrap_or(container);
            if block.fields().iter().any(|(name, _)| name.eq_ignore_ascii_case("image")) {
                self.confinements.entry(container.to_owned()).or_default();
            }
            for (name, field) in block.fields() {
                self.read(container, name, field);
            }
        }
    }

    fn allow(&mut self, container: &str, key: &str, value: &Value<'_>, description: Description) {
        self.privileges.insert(format!("{container:?} {key} {}", without_defaults(value)), description);
    }

    fn confine(&mut self, container: &str, loss: Sentence) {
        self.confinements.entry(container.to_owned()).or_default().insert(loss);
    }
}

/// A value as a text. A state has `""`, `0` and `false` where a plan has nothing.
fn without_defaults(value: &Value<'_>) -> String {
    match value {
        Value::Array(items) => format!("{:?}", Vec::from_iter(items.iter().map(without_defaults))),
        Value::Object(fields) => {
            let set = fields.iter().filter(|(_, field)| !field.is_zero());
            let fields: Vec<String> =
                set.map(|(name, field)| format!("{name:?}:{}", without_defaults(field))).collect();
            format!("{{{}}}", fields.join(","))
        }
        _ => value.to_json(),
    }
}

fn privilege(container: &str, name: &str, key: &str, value: &Value<'_>) -> Description {
    if value.has_unseen() {
        return unseen(name);
    }
    let all = codes(value.texts());
    let field = |name: &str| value.get(name).text().map_or_else(|| all.clone(), Text::name);
    let text = match key {
        "privileged" => say!("privileged", "Enables privileged mode"),
        "user" | "runasuser" => say!("root", "Sets the user to root"),
        "add" => say!("capability", "Adds capability {all}", all),
        "secrets" | "secretoptions" => say!("secret", "Reads secret {secret}", secret = field("valueFrom")),
        "repositorycredentials" => say!("registry", "Signs in to the registry with {all}", all),
        "environmentfiles" => say!("variables", "Reads variables from {file}", file = field("value")),
        "hostpath" | "host" => say!("host-path", "Mounts host path {all}", all),
        "mountpoints" => say!("volume", "Mounts volume {volume}", volume = field("sourceVolume")),
        "volumesfrom" => say!("volumes-from", "Mounts the volumes of {all}", all),
        "efsvolumeconfiguration" => say!("file-system", "Mounts file system {id}", id = field("file_system_id")),
        "devices" => say!("device", "Exposes host device {device}", device = field("hostPath")),
        "networkmode" | "hostnetwork" => say!("host-network", "Uses the host's network"),
        "pidmode" => say!("host-pid", "Uses the host's PID namespace"),
        "ipcmode" => say!("host-ipc", "Uses the host's IPC namespace"),
        "jobrolearn" | "taskrolearn" => say!("job-role", "Uses role {all}", all),
        "executionrolearn" => say!("job-execution-role", "Uses execution role {all}", all),
        _ if all.is_empty() => say!("sets", "Sets {name}", name = Text::name(name)),
        _ => say!("sets-to", "Sets {name} to {all}", name = Text::name(name), all),
    };
    let description = graded(of_container(container, text));
    // Such a container controls its host, and with that all other containers there.
    if key == "privileged" { description.with_severity(Severity::High) } else { description }
}

fn of_container(container: &str, mut text: Sentence) -> Sentence {
    if !container.is_empty() {
        text.append(&say!("container", " for {name}", name = Text::name(container)));
    }
    text
}

/// A host or a secret can have any rights.
fn graded(text: Sentence) -> Description {
    Description::graded(text, [Grade::FurtherActions]).possibly(&[Grade::Administrative])
}

fn unseen(name: &str) -> Description {
    let text = say!(
        "unseen-containers",
        "May give containers privileges, secrets or mounts~: {name} is unknown or redacted",
        name = Text::name(name)
    );
    Description { is_certain: false, has_unseen_part: true, ..Description::ungraded(text) }
}
