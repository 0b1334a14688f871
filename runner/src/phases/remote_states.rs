//! Checks what `terraform_remote_state` has read against the states themselves, which still have the sensitive marks. An output that
//! cannot be checked is redacted unless its form is public, so no failure here fails the plan.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::WorkspaceId;
use plangate_base::outputs::{HEAD_LIMIT, Outputs, Withheld};
use plangate_plan::address::block_of_address;
use plangate_plan::document::RemoteOutputs;
use plangate_plan::state::{State, StateObject};
use plangate_plan::value::Value;
use plangate_records::protocol::keys::state_owner_key;
use plangate_records::settings::aws_roles::DEFAULT_PROFILE;
use plangate_secrets::{RedactionPolicy, SecretInputs, find_doubtful_outputs, is_remote_state};

use crate::cloud::Place;
use crate::error::{Result, RunnerError};
use crate::phase_context::PhaseContext;
use crate::phases::live_outputs::{confirmed_outputs, publishable_outputs, read_confirmed, texts};
use crate::phases::publish::head_of;

/// What is known about the outputs that a plan reads.
pub(super) struct RemoteStates {
    pub(super) outputs: RemoteOutputs,
    /// The possible secrets that the blocks read at the last apply, and no longer do. Resources still have them as old values.
    pub(super) former: BTreeSet<String>,
    /// The possible secrets at the last apply, by block, each with the name of its output.
    stored: BTreeMap<String, Vec<(String, String)>>,
}

/// A state in S3, and the role with which a block reads it. `None` is the workspace's own role.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct StateSource {
    bucket: String,
    key: String,
    role: Option<String>,
}

impl RemoteStates {
    /// Starts with the outputs that the order has, and with the workspace's `state` before the plan.
    pub(super) fn new(context: &PhaseContext<'_>, state: &State<'_>) -> Self {
        let mut outputs = RemoteOutputs::default();
        for source in context.order.sources.iter().filter(|source| !source.remote_states.is_empty()) {
            // The engine has also got the outputs that a live state takes from a third one.
            let confirmed = source.live.as_ref().map(|live| read_confirmed(context, live));
            let published = confirmed.as_ref().map_or(source.outputs.get().ok(), Option::as_ref);
            outputs.published.extend(published.into_iter().flat_map(published_texts));
        }

        let mut stored = BTreeMap::<_, Vec<_>>::new();
        for object in state.objects.iter().filter(|object| is_remote_state(&object.kind)) {
            let attributes = object.attributes();
            let doubtful = find_doubtful_outputs(attributes.get("outputs")).into_iter();
            let doubtful = doubtful.map(|(name, text)| (name.to_owned(), text.to_owned()));
            stored.entry(block_of_address(&object.address)).or_default().extend(doubtful);
        }
        Self { outputs, former: BTreeSet::new(), stored }
    }

    /// Checks the blocks in `planned`, the state of the plan file.
    pub(super) fn check(&mut self, context: &mut PhaseContext<'_>, planned: &State<'_>) {
        let mut states = BTreeMap::new();
        let mut blocks = BTreeMap::<_, BTreeMap<String, bool>>::new();
        let mut current = BTreeSet::new();

        for object in planned.objects.iter().filter(|object| is_remote_state(&object.kind)) {
            let attributes = object.attributes();
            let read = attributes.get("outputs");
            current.extend(read.texts().map(str::to_owned));

            // Side by side, all outputs of a state that `reads` does not map are redacted anyway.
            let source =
                if context.order.beside.is_none() { StateSource::from_block(context, &attributes) } else { None };
            let offered = source.and_then(|source| {
                states.entry(source).or_insert_with_key(|source| source.read_outputs(context, object)).as_ref()
            });

            let published = offered.map(published_texts).unwrap_or_default();
            let is_public = blocks.entry(block_of_address(&object.address)).or_default();
            for (name, value) in read.fields() {
                let why = offered.and_then(|offered| offered.withheld.get(name.as_ref()));
                let is_withheld = why.is_some_and(|why| *why != Withheld::TooLarge);

                // Values count and not names: the state can have changed since the engine read it, and the public part of a sensitive
                // object, such as its host, can have an output of its own.
                let (public, others): (Vec<_>, Vec<_>) =
                    value.scalars().map(str::to_owned).partition(|text| published.contains(text));
                self.outputs.published.extend(public);
                if is_withheld {
                    self.outputs.withheld.extend(others);
                }

                let is_published = !is_withheld && value.texts().all(|text| self.outputs.published.contains(text));
                *is_public.entry(name.to_string()).or_insert(true) &= is_published;
            }
        }

        for (block, is_public) in &blocks {
            let stored = self.stored.get(block).into_iter().flatten();
            let gone = stored.filter(|(name, text)| is_public.get(name) != Some(&true) && !current.contains(text));
            self.former.extend(gone.map(|(_, text)| text.clone()));
        }
    }
}

impl StateSource {
    /// Reads the arguments of a block. Returns `None` for another backend.
    fn from_block(context: &PhaseContext<'_>, block: &Value<'_>) -> Option<Self> {
        (block.get("backend").text()? == "s3").then_some(())?;
        let config = block.get("config");
        let key = config.get("key").text()?;
        let key = match block.get("workspace").text().filter(|name| *name != "default") {
            None => key.to_owned(),
            Some(workspace) => {
                let prefix = config.get("workspace_key_prefix").text().unwrap_or("env:").trim_end_matches('/');
                format!("{prefix}/{workspace}/{key}").trim_start_matches('/').to_owned()
            }
        };

        // The runner assumes only roles that the order gives to this plan.
        let profiles = context.order.aws_profiles();
        let assumed = config.get("assume_role").get("role_arn").text().or(config.get("role_arn").text());
        let assumed = assumed.filter(|role| profiles.values().any(|own| *own == Some(*role)));
        let profile = config.get("profile").text().unwrap_or(DEFAULT_PROFILE);
        let role = assumed.or(profiles.get(profile).copied().flatten());
        Some(Self { bucket: config.get("bucket").text()?.to_owned(), key, role: role.map(str::to_owned) })
    }

    /// Returns what an apply would publish from this state. The log names only the block, because its arguments can have a secret.
    fn read_outputs(&self, context: &mut PhaseContext<'_>, block: &StateObject<'_>) -> Option<Outputs> {
        let outputs = self.fetch(context).and_then(|bytes| {
            let mut outputs = confirmed_outputs(&bytes, &RedactionPolicy::default())?;
            if !self.agrees_with_its_workspace(context, &bytes) {
                outputs.values.clear();
            }
            Some(outputs)
        });

        if outputs.is_none() {
            context.log.text(&format!(
                "plangate: the outputs of {} are redacted unless their form is public, because the plan's role cannot read that state \
                 in S3, or the state is encrypted (docs/guides/redacted-changes.md#read-outputs-of-another-state)",
                block_of_address(&block.address)
            ));
        }
        outputs
    }

    fn fetch(&self, context: &PhaseContext<'_>) -> Option<Vec<u8>> {
        let (order, cloud) = (context.order, context.cloud);
        let place = Place { bucket: &self.bucket, key: &self.key };
        let limit = context.config.limits.document_bytes;
        let found = match &self.role {
            None => cloud.fetch(place, limit),
            Some(role) => {
                let session = cloud.assume(role, order.workspace.as_str(), order.run.as_str()).ok()?;
                cloud.fetch_as(&session, place, limit)
            }
        };
        Some(found.ok()??.bytes)
    }

    /// The state of a workspace does not mark that workspace's secrets, or what its policy withholds. Its own apply knew them, so the
    /// digest of what that has published decides.
    fn agrees_with_its_workspace(&self, context: &PhaseContext<'_>, state: &[u8]) -> bool {
        let workspace = match self.workspace(context) {
            Ok(Some(workspace)) => workspace,
            Ok(None) => return true,
            Err(_) => return false,
        };
        let head = head_of(context, &workspace);

        let inputs = SecretInputs { only_certain: true, ..SecretInputs::default() };
        let expected = publishable_outputs(state, &RedactionPolicy::default(), inputs);
        head.zip(expected).is_some_and(|(head, expected)| head.current.digest == expected.digest())
    }

    /// The workspace that applies this state, in its own bucket or in a team's.
    fn workspace(&self, context: &PhaseContext<'_>) -> Result<Option<WorkspaceId>> {
        let id = self.bucket.strip_prefix("plangate-").and_then(|rest| rest.rsplit_once('-'));
        if let Some(workspace) = id.and_then(|(id, _account)| id.parse().ok()) {
            return Ok(Some(workspace));
        }

        let key = state_owner_key(&self.bucket, &self.key);
        let place = Place { bucket: &context.config.exchange_bucket, key: &key };
        let Some(found) = context.cloud.fetch_unlisted(place, HEAD_LIMIT as u64)? else { return Ok(None) };
        String::from_utf8_lossy(&found.bytes).parse().map(Some).map_err(RunnerError::gate)
    }
}

fn published_texts(outputs: &Outputs) -> BTreeSet<String> {
    let values = outputs.values.values().map(|output| &output.value);
    texts(values.collect()).iter().map(|text| text.expose().to_owned()).collect()
}
