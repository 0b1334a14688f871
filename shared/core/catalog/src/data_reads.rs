//! The objects and items that plans read, and the entries of the workspace setting `plan_reads` that allow it.
//!
//! `plan_needs.yaml` gives a type its [`DataKind`]. Configurations, states and plans all become [`DataRead`]s here, so `repo init`, the
//! finding before a merge and the advice after a denial name the same entries.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::pattern::Pattern;
use serde::Deserialize;

/// Stands for a part of a name that is not known.
pub const ANY: &str = "*";

/// With more objects in one bucket, the entries are for their directories.
const MAX_ENTRIES_PER_BUCKET: usize = 5;
const DIRECTORY_BUCKET_SUFFIX: &str = "--x-s3";
/// The policies of these buckets decide who reads them, so they need no entry.
const SEALED_BUCKET_PREFIX: &str = "plangate-ws-";
const STATE_EXTENSION: &str = "tfstate";

/// What the blocks of a type read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum DataKind {
    /// The object `key` in `bucket`.
    Object,
    /// Items of the table `table_name`.
    Table,
    /// The directory bucket `bucket`, whose description takes a session that also opens its objects.
    DirectoryBucket,
    /// The state that `config` and `workspace` name, if `backend` is `s3`.
    State,
}

/// What one block reads. Its texts are IAM patterns.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct DataRead {
    pub kind: DataKind,
    /// The name or the ARN of the bucket or the table.
    pub container: String,
    /// Empty for a table or a directory bucket.
    pub key: String,
    pub region: Option<String>,
}

/// Returns the pattern for exactly this text. A character that a policy or a stack's parameter cannot hold becomes `?`.
pub fn literal(text: &str) -> String {
    text.chars()
        .map(|character| if is_pattern_character(character) && character != '*' { character } else { '?' })
        .collect()
}

/// Whether an entry can have this character. `,` separates the entries of a parameter, and `$` begins a policy variable.
pub const fn is_pattern_character(character: char) -> bool {
    character.is_ascii_graphic() && !matches!(character, ',' | '$' | '"' | '\\')
}

/// Whether `entry` allows all that `other` does. A `?` counts as an ordinary character, which errs towards "no".
pub fn includes(entry: &str, other: &str) -> bool {
    Pattern::new(entry).is_ok_and(|entry| entry.matches(other))
}

impl DataKind {
    /// The arguments that name what is read.
    pub const ARGUMENTS: [&str; 7] = ["backend", "bucket", "config", "key", "region", "table_name", "workspace"];

    /// What a block reads. `argument` returns the pattern for the value at a path, or `None` if that is unset.
    pub fn read(self, argument: impl Fn(&[&str]) -> Option<String>) -> Option<DataRead> {
        let optional = |path: &[&str]| argument(path).filter(|text| !text.is_empty());
        let required = |path: &[&str]| optional(path).unwrap_or_else(|| ANY.to_owned());

        let (container, key) = match self {
            Self::Object => (required(&["bucket"]), clean_key(&required(&["key"]))),
            Self::Table => (required(&["table_name"]), String::new()),
            Self::DirectoryBucket => (required(&["bucket"]), String::new()),
            Self::State => {
                optional(&["backend"]).filter(|backend| backend == "s3")?;
                let mut key = required(&["config", "key"]);
                if let Some(workspace) = optional(&["workspace"]).filter(|name| name != "default") {
                    let prefix = optional(&["config", "workspace_key_prefix"]).unwrap_or_else(|| "env:".to_owned());
                    key = format!("{prefix}/{workspace}/{key}");
                }
                (required(&["config", "bucket"]), key)
            }
        };
        if container.starts_with(SEALED_BUCKET_PREFIX) {
            return None;
        }

        let region = optional(&["region"]).or_else(|| optional(&["config", "region"]));
        let region = region.filter(|region| region != ANY);
        if container.ends_with(DIRECTORY_BUCKET_SUFFIX) && self != Self::Table {
            return Some(DataRead { kind: Self::DirectoryBucket, container, key: String::new(), region });
        }
        Some(DataRead { kind: self, container, key, region })
    }
}

/// The provider drops empty steps and a leading `./`.
fn clean_key(key: &str) -> String {
    let key = key.strip_prefix("./").unwrap_or(key);
    let steps: Vec<&str> = key.split('/').filter(|step| !step.is_empty()).collect();
    steps.join("/") + if key.ends_with('/') { "/" } else { "" }
}

impl DataRead {
    /// The state at a known location.
    pub fn state(bucket: &str, key: &str) -> Self {
        Self { kind: DataKind::State, container: literal(bucket), key: literal(key), region: None }
    }

    /// The IAM action that reads it.
    pub const fn action(&self) -> &'static str {
        match self.kind {
            DataKind::Object | DataKind::State => "s3:GetObject",
            DataKind::Table => "dynamodb:GetItem",
            DataKind::DirectoryBucket => "s3express:CreateSession",
        }
    }

    /// The pattern for its ARN.
    pub fn arn(&self, partition: &str) -> String {
        let Self { container, key, .. } = self;
        let region = self.region.as_deref().unwrap_or(ANY);
        match (self.kind, container.starts_with("arn:")) {
            // An access point.
            (DataKind::Object | DataKind::State, true) => format!("{container}/object/{key}"),
            (DataKind::Object | DataKind::State, false) => format!("arn:{partition}:s3:::{container}/{key}"),
            (DataKind::Table | DataKind::DirectoryBucket, true) => container.clone(),
            (DataKind::Table, false) => format!("arn:{partition}:dynamodb:{region}:*:table/{container}"),
            (DataKind::DirectoryBucket, false) => format!("arn:{partition}:s3express:{region}:*:bucket/{container}"),
        }
    }

    /// Whether both name the same object or table.
    pub fn is_same(&self, other: &Self) -> bool {
        (&self.container, &self.key) == (&other.container, &other.key)
    }
}

/// Returns few entries that allow `reads`, in order. `states` are the known states, whether they are read or not.
///
/// In a bucket of states, no entry opens a state that is not read. A read that would need such an entry gets none.
pub fn entries(reads: &[DataRead], states: &[DataRead], partition: &str) -> Vec<String> {
    let is_state = |read: &&DataRead| read.kind == DataKind::State || extension(&read.key) == Some(STATE_EXTENSION);
    let states: Vec<&DataRead> = states.iter().chain(reads.iter().filter(is_state)).collect();

    let mut found = BTreeSet::new();
    let mut buckets: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for read in reads {
        match read.kind {
            DataKind::Object => buckets.entry(&read.container).or_default().extend([read.key.as_str()]),
            DataKind::State if read.arn(partition).contains(ANY) => {}
            DataKind::State | DataKind::Table | DataKind::DirectoryBucket => found.extend([read.arn(partition)]),
        }
    }

    for (bucket, keys) in buckets {
        let inside = states.iter().filter(|state| includes(bucket, &state.container));
        let state_keys: Vec<&str> = inside.map(|state| state.key.as_str()).collect();
        let keys = if state_keys.is_empty() { by_directory(&keys) } else { beside_states(&keys, &state_keys) };
        for key in keys {
            let read = DataRead { kind: DataKind::Object, container: bucket.to_owned(), key, region: None };
            found.insert(read.arn(partition));
        }
    }

    let patterns: Vec<&String> = found.iter().filter(|entry| entry.contains(ANY)).collect();
    let is_implied = |entry: &String| patterns.iter().any(|wide| *wide != entry && includes(wide, entry));
    found.iter().filter(|entry| !is_implied(entry)).cloned().collect()
}

/// The keys themselves, or else the deepest directories that are few enough.
fn by_directory(keys: &BTreeSet<&str>) -> BTreeSet<String> {
    let cut = |key: &str, depth: usize| match key.match_indices('/').nth(depth) {
        Some((at, _)) => format!("{}/*", key.split_at(at).0),
        None => key.to_owned(),
    };
    let deepest = keys.iter().map(|key| key.matches('/').count()).max().unwrap_or_default();

    let mut candidates = (0..=deepest).rev().map(|depth| keys.iter().map(|key| cut(key, depth)).collect());
    let fitting = candidates.find(|keys: &BTreeSet<String>| keys.len() <= MAX_ENTRIES_PER_BUCKET);
    fitting.unwrap_or_else(|| BTreeSet::from([ANY.to_owned()]))
}

/// Other teams' states can lie anywhere in the bucket, so a pattern keeps the extension of its objects.
fn beside_states(keys: &BTreeSet<&str>, state_keys: &[&str]) -> BTreeSet<String> {
    let is_safe = |pattern: &str| {
        let has_other_extension =
            |own: &str| own != STATE_EXTENSION && state_keys.iter().all(|key| extension(key) != Some(own));
        extension(pattern).is_some_and(has_other_extension) && !state_keys.iter().any(|key| includes(pattern, key))
    };
    let widened = |key: &str| {
        let directory = key.split_inclusive('/').next().filter(|step| step.ends_with('/')).unwrap_or_default();
        let pattern = format!("{directory}*.{}", extension(key)?);
        (keys.len() > MAX_ENTRIES_PER_BUCKET && is_safe(&pattern)).then_some(pattern)
    };

    let allowed = keys.iter().filter(|key| !key.contains(ANY) || is_safe(key));
    allowed.map(|key| widened(key).unwrap_or_else(|| (*key).to_owned())).collect()
}

fn extension(key: &str) -> Option<&str> {
    let (_, extension) = key.rsplit_once('.')?;
    (!extension.is_empty() && extension.chars().all(|character| character.is_ascii_alphanumeric())).then_some(extension)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(kind: DataKind, arguments: &[(&str, &str)]) -> Option<String> {
        let argument =
            |path: &[&str]| arguments.iter().find(|(name, _)| *name == path.join(".")).map(|(_, text)| literal(text));
        kind.read(argument).map(|read| read.arn("aws"))
    }

    fn keys_for(keys: impl IntoIterator<Item = impl Into<String>>, states: &[&str]) -> Vec<String> {
        let object = |key: String| DataRead { kind: DataKind::Object, container: "b".to_owned(), key, region: None };
        let reads: Vec<DataRead> = keys.into_iter().map(|key| object(key.into())).collect();
        let states: Vec<DataRead> = states.iter().map(|key| DataRead::state("b", key)).collect();
        entries(&reads, &states, "aws").iter().map(|entry| entry.replace("arn:aws:s3:::b/", "")).collect()
    }

    fn many(form: &str) -> impl Iterator<Item = String> {
        (0..300).map(move |number| form.replace('#', &number.to_string()))
    }

    #[test]
    fn each_kind_has_the_arn_that_iam_checks() {
        let object = |bucket, key| read(DataKind::Object, &[("bucket", bucket), ("key", key)]).unwrap();
        assert_eq!(object("site", "/a//b.txt"), "arn:aws:s3:::site/a/b.txt");
        assert_eq!(object("site", "./empty/"), "arn:aws:s3:::site/empty/");
        assert_eq!(object("site", "a, ${b} ü*"), "arn:aws:s3:::site/a???{b}???");
        assert_eq!(object("fast--euc1-az1--x-s3", "a"), "arn:aws:s3express:*:*:bucket/fast--euc1-az1--x-s3");
        let point = "arn:aws:s3:eu-west-1:111122223333:accesspoint/web";
        assert_eq!(object(point, "a"), format!("{point}/object/a"));

        let table = read(DataKind::Table, &[("table_name", "flags"), ("region", "eu-west-1")]);
        assert_eq!(table.unwrap(), "arn:aws:dynamodb:eu-west-1:*:table/flags");

        let state = |backend, bucket, workspace| {
            read(
                DataKind::State,
                &[("backend", backend), ("config.bucket", bucket), ("config.key", "k"), ("workspace", workspace)],
            )
        };
        assert_eq!(state("s3", "states", "default").unwrap(), "arn:aws:s3:::states/k");
        assert_eq!(state("s3", "states", "live").unwrap(), "arn:aws:s3:::states/env:/live/k");
        assert_eq!(state("gcs", "states", ""), None);
        assert_eq!(state("s3", "plangate-ws-0123456789abcdef-111122223333", ""), None);
    }

    #[test]
    fn few_objects_are_named_and_hundreds_get_their_directories() {
        assert_eq!(keys_for(["a/b/one", "two"], &[]), ["a/b/one", "two"]);
        assert_eq!(keys_for(many("site/v1/#.html").chain(["robots.txt".to_owned()]), &[]), ["robots.txt", "site/v1/*"]);
        assert_eq!(keys_for(many("site/#/index.html"), &[]), ["site/*"]);
        assert_eq!(keys_for(many("#.html"), &[]), ["*"]);
        assert_eq!(keys_for(["site/*", "site/index.html"], &[]), ["site/*"]);
    }

    #[test]
    fn no_entry_opens_a_bucket_of_states() {
        let states = ["production/app.tfstate"];
        assert_eq!(keys_for(many("#.json"), &states), ["*.json"]);
        assert_eq!(keys_for(many("production/#/settings.json"), &states), ["production/*.json"]);
        assert_eq!(keys_for(["*", "production/*", "*.tfstate", "notes/*.md", "one"], &states), ["notes/*.md", "one"]);
        assert_eq!(keys_for(many("#"), &states).len(), 300);
        assert_eq!(keys_for(many("#.json"), &["states/app.json"]).len(), 300);
        assert_eq!(keys_for(many("#.tfstate"), &[]).len(), 300);

        let unknown = DataRead { key: ANY.to_owned(), ..DataRead::state("b", "") };
        assert_eq!(entries(&[unknown, DataRead::state("b", "dns")], &[], "aws"), ["arn:aws:s3:::b/dns"]);
    }
}
