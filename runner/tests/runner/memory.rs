//! The cloud in memory: objects with versions, parameters, one caller.

use std::collections::BTreeMap;
use std::io::{Cursor, Read};
use std::sync::Mutex;
use std::time::{Duration, SystemTime};

use plangate_base::digest::Digest;
use plangate_base::outside_call::Denial;
use plangate_plan::document::{Answer, Lookup};
use plangate_runner::cloud::{
    Cloud, Fetched, FunctionVariables, LISTED, LargeObjects, Listed, LocalFile, LockItem, ObjectVersion, Place,
    Protection, Put, Secret, Session, Token,
};
use plangate_runner::error::{Result, RunnerError};
use plangate_runner::stop::Stop;

/// One version of an object.
#[derive(Clone, Debug)]
pub(crate) struct Version {
    pub(crate) id: String,
    pub(crate) bytes: Vec<u8>,
    /// The key it was written under, if the writer named one.
    pub(crate) key_arn: Option<String>,
    /// The name that the writer gave himself.
    pub(crate) writer: Option<String>,
}

#[derive(Default)]
struct Inside {
    objects: BTreeMap<(String, String), Vec<Version>>,
    versions: u64,
    /// What is written to a key once it has been read for the first time.
    moves: BTreeMap<String, Vec<u8>>,
    /// An object that appears just before the claim is written.
    before_claim: Option<(String, Vec<u8>)>,
    after_claim: Vec<(String, String, String)>,
    broken: Vec<(&'static str, String, usize)>,
    lost: Vec<String>,
    recovering: Vec<(&'static str, String, usize)>,
}

/// The store.
#[derive(Default)]
pub(crate) struct Memory {
    inside: Mutex<Inside>,
    pub(crate) caller: Mutex<String>,
    pub(crate) parameters: Mutex<BTreeMap<String, String>>,
    /// The roles that were assumed, each with the external id and the source identity.
    pub(crate) assumed: Mutex<Vec<[String; 3]>>,
    /// The audiences of the identity tokens that were issued.
    pub(crate) audiences: Mutex<Vec<String>>,
    /// How long sessions and tokens last, if not an hour.
    pub(crate) lifetime: Mutex<Option<Duration>>,
    /// The number of the one call of `assume` that fails, counted from 1.
    pub(crate) failing_assume: Mutex<usize>,
    /// When all objects were written, as lists tell it, in seconds since 1970.
    pub(crate) written: Mutex<i64>,
    /// The signatures that receipts were written with, by their keys.
    pub(crate) signatures: Mutex<BTreeMap<String, String>>,
    /// The keys of the objects that were renewed.
    pub(crate) renewed: Mutex<Vec<String>>,
    /// What Lambda says about every function. Without it, Lambda cannot be reached.
    pub(crate) function_variables: Mutex<Option<FunctionVariables>>,
    /// The names that were looked up. The account has none of them.
    pub(crate) looked_up: Mutex<Vec<String>>,
    /// How long the latest lookups were allowed to take.
    pub(crate) lookup_time: Mutex<Duration>,
}

impl Memory {
    fn expiry(&self) -> SystemTime {
        SystemTime::now() + self.lifetime.lock().unwrap().unwrap_or(Duration::from_secs(3600))
    }

    /// Writes an object, whatever stands there.
    pub(crate) fn put(&self, bucket: &str, key: &str, bytes: &[u8], key_arn: Option<&str>) -> String {
        self.put_by(bucket, key, bytes, key_arn, None)
    }

    /// The same, by a writer who names himself.
    pub(crate) fn put_by(
        &self,
        bucket: &str,
        key: &str,
        bytes: &[u8],
        key_arn: Option<&str>,
        writer: Option<&str>,
    ) -> String {
        let mut inside = self.inside.lock().unwrap();
        inside.versions += 1;
        let id = format!("v{}", inside.versions);
        let (key_arn, writer) = (key_arn.map(str::to_owned), writer.map(str::to_owned));
        let version = Version { id: id.clone(), bytes: bytes.to_vec(), key_arn, writer };
        inside.objects.entry((bucket.to_owned(), key.to_owned())).or_default().push(version);
        id
    }

    fn versions(&self, place: Place<'_>) -> Vec<Version> {
        let inside = self.inside.lock().unwrap();
        inside.objects.get(&(place.bucket.to_owned(), place.key.to_owned())).cloned().unwrap_or_default()
    }

    /// Writes an object as a bucket without versioning does.
    pub(crate) fn put_unversioned(&self, bucket: &str, key: &str, bytes: &[u8], key_arn: Option<&str>) {
        let version =
            Version { id: "null".to_owned(), bytes: bytes.to_vec(), key_arn: key_arn.map(str::to_owned), writer: None };
        self.inside.lock().unwrap().objects.insert((bucket.to_owned(), key.to_owned()), vec![version]);
    }

    /// These versions of an object are written once the apply is claimed. An empty one is listed as a delete marker.
    pub(crate) fn put_after_claim(&self, bucket: &str, key: &str, versions: &[String]) {
        let versions = versions.iter().map(|text| (bucket.to_owned(), key.to_owned(), text.clone()));
        self.inside.lock().unwrap().after_claim = versions.collect();
    }

    pub(crate) fn delete(&self, bucket: &str, key: &str) {
        self.inside.lock().unwrap().objects.remove(&(bucket.to_owned(), key.to_owned()));
    }

    pub(crate) fn get(&self, bucket: &str, key: &str) -> Option<Version> {
        let inside = self.inside.lock().unwrap();
        inside.objects.get(&(bucket.to_owned(), key.to_owned()))?.last().cloned()
    }

    pub(crate) fn keys(&self) -> Vec<(String, String)> {
        self.inside.lock().unwrap().objects.keys().cloned().collect()
    }

    /// Every byte that is stored, by bucket and key.
    pub(crate) fn everything(&self) -> Vec<((String, String), Vec<u8>)> {
        let inside = self.inside.lock().unwrap();
        let all = inside.objects.iter();
        all.flat_map(|(at, versions)| versions.iter().map(|v| (at.clone(), v.bytes.clone()))).collect()
    }

    /// Somebody else writes `bytes` to `key` right after it was first read.
    pub(crate) fn move_after_first_read(&self, key: &str, bytes: &[u8]) {
        self.inside.lock().unwrap().moves.insert(key.to_owned(), bytes.to_vec());
    }

    /// Somebody else writes `bytes` to `key` at the last moment at which they find no claim.
    pub(crate) fn put_before_claim(&self, key: &str, bytes: &[u8]) {
        self.inside.lock().unwrap().before_claim = Some((key.to_owned(), bytes.to_vec()));
    }

    /// From the call after `good` more on, `call` on keys that begin with `prefix` fails.
    pub(crate) fn break_after(&self, call: &'static str, prefix: &str, good: usize) {
        self.inside.lock().unwrap().broken.push((call, prefix.to_owned(), good));
    }

    /// The first `bad` of `call` on keys that begin with `prefix` fail.
    pub(crate) fn recover_after(&self, call: &'static str, prefix: &str, bad: usize) {
        self.inside.lock().unwrap().recovering.push((call, prefix.to_owned(), bad));
    }

    /// Requests to write keys that begin with `prefix` are carried out, and their answers are lost.
    pub(crate) fn lose_answers(&self, prefix: &str) {
        self.inside.lock().unwrap().lost.push(prefix.to_owned());
    }

    /// Whether this call is to be answered at all.
    pub(crate) fn check(&self, call: &str, key: &str) -> Result<()> {
        let mut inside = self.inside.lock().unwrap();
        for (recovering, prefix, bad) in &mut inside.recovering {
            if *recovering == call && key.starts_with(prefix.as_str()) && *bad > 0 {
                *bad -= 1;
                return Err(RunnerError::gate(format!("{call} of `{key}`: SlowDown (503)")));
            }
        }
        for (broken, prefix, good) in &mut inside.broken {
            if *broken == call && key.starts_with(prefix.as_str()) {
                if *good == 0 {
                    let denial = Denial { resource: Some(key.to_owned()), ..Denial::new(call) };
                    return Err(
                        RunnerError::gate(format!("{call} of `{key}`: AccessDenied (403)")).with_denials([denial])
                    );
                }
                *good -= 1;
            }
        }
        Ok(())
    }
}

impl LargeObjects for Memory {
    fn list(&self, prefix: Place<'_>) -> Result<Vec<Listed>> {
        self.check("list", prefix.key)?;
        let written = *self.written.lock().unwrap();
        // The last version of each wins.
        let found: BTreeMap<String, u64> = self
            .everything()
            .into_iter()
            .filter(|((bucket, key), _)| bucket == prefix.bucket && key.starts_with(prefix.key))
            .map(|((_, key), bytes)| (key, bytes.len() as u64))
            .collect();
        Ok(found.into_iter().map(|(key, bytes)| Listed { key, bytes, written }).take(LISTED).collect())
    }

    fn open(&self, place: Place<'_>) -> Result<Option<Box<dyn Read + Send>>> {
        self.check("open", place.key)?;
        Ok(self.get(place.bucket, place.key).map(|version| Box::new(Cursor::new(version.bytes)) as _))
    }

    fn replace(&self, place: Place<'_>, file: LocalFile<'_>, _: &Stop) -> Result<()> {
        self.check("replace", place.key)?;
        let bytes = std::fs::read(file.path).unwrap();
        assert_eq!((Digest::of(&bytes), bytes.len() as u64), (file.digest, file.bytes));
        self.put(place.bucket, place.key, &bytes, None);
        Ok(())
    }

    fn renew(&self, place: Place<'_>) -> Result<()> {
        self.check("renew", place.key)?;
        self.renewed.lock().unwrap().push(place.key.to_owned());
        Ok(())
    }
}

impl Cloud for Memory {
    fn caller(&self) -> Result<String> {
        Ok(self.caller.lock().unwrap().clone())
    }

    fn role_policies(
        &self,
        _: &str,
        _: Option<&Session>,
        _: Duration,
    ) -> Result<plangate_plan::document::RolePolicies> {
        Err(RunnerError::gate("not here"))
    }

    fn look_up(
        &self,
        lookups: &[&Lookup],
        _: Option<&Session>,
        timeout: Duration,
    ) -> Vec<std::result::Result<Answer, String>> {
        *self.lookup_time.lock().unwrap() = timeout;
        self.looked_up.lock().unwrap().extend(lookups.iter().map(|lookup| lookup.object.name.clone()));
        vec![Ok(Answer::Missing); lookups.len()]
    }

    fn function_variables(&self, _: &str, _: Option<&Session>) -> Result<FunctionVariables> {
        self.function_variables.lock().unwrap().clone().ok_or_else(|| RunnerError::gate("not here"))
    }

    fn assume(&self, role: &str, external_id: &str, run: &str) -> Result<Session> {
        self.check("assume", role)?;
        let mut assumed = self.assumed.lock().unwrap();
        assumed.push([role, external_id, run].map(str::to_owned));
        if assumed.len() == *self.failing_assume.lock().unwrap() {
            return Err(RunnerError::gate(format!("AssumeRole of `{role}`: Throttling (400)")));
        }
        let (account, name) = (role.split(':').nth(4).unwrap(), role.rsplit('/').next().unwrap());
        let secret = |what: &str| Secret::new(format!("{what}-{}-of-{name}", assumed.len()));
        Ok(Session {
            caller: format!("arn:aws:sts::{account}:assumed-role/{name}/{run}"),
            access_key_id: "ASIAESTATE".to_owned(),
            secret_access_key: secret("key"),
            session_token: secret("token"),
            expires: self.expiry(),
        })
    }

    fn identity_token(&self, audience: &str) -> Result<Token> {
        self.check("identity_token", audience)?;
        let mut audiences = self.audiences.lock().unwrap();
        audiences.push(audience.to_owned());
        Ok(Token { value: Secret::new(format!("jwt-{}-for-{audience}", audiences.len())), expires: self.expiry() })
    }

    fn parameters(&self, names: &[String]) -> Result<BTreeMap<String, Secret>> {
        names.iter().try_for_each(|name| self.check("parameters", name))?;
        let parameters = self.parameters.lock().unwrap();
        let found = names.iter().filter_map(|name| Some((name.clone(), Secret::new(parameters.get(name)?.clone()))));
        Ok(found.collect())
    }

    fn versions_since(&self, place: Place<'_>, since: Option<&str>) -> Result<Option<Vec<ObjectVersion>>> {
        if self.check("versions", place.key).is_err() {
            return Ok(None);
        }
        let newer = self.versions(place).into_iter().rev().take_while(|version| Some(version.id.as_str()) != since);
        Ok(Some(newer.map(|version| ObjectVersion { id: version.id, is_deletion: version.bytes.is_empty() }).collect()))
    }

    fn fetch_version(&self, place: Place<'_>, id: &str, _: u64) -> Result<Option<Fetched>> {
        self.check("fetch_version", place.key)?;
        let found = self.versions(place).into_iter().find(|version| version.id == id);
        Ok(found.map(|version| Fetched {
            bytes: version.bytes,
            version_id: Some(version.id),
            kms_key: version.key_arn,
        }))
    }

    fn fetch_as(&self, _: &Session, place: Place<'_>, limit: u64) -> Result<Option<Fetched>> {
        self.fetch(place, limit)
    }

    fn fetch(&self, place: Place<'_>, limit: u64) -> Result<Option<Fetched>> {
        self.check("fetch", place.key)?;
        let found = self.get(place.bucket, place.key);
        let moved = self.inside.lock().unwrap().moves.remove(place.key);
        if let Some(bytes) = moved {
            self.put(place.bucket, place.key, &bytes, None);
        }
        match found {
            Some(version) if version.bytes.len() as u64 > limit => {
                Err(RunnerError::TooLarge { place: place.to_string(), limit })
            }
            other => Ok(other.map(|version| Fetched {
                bytes: version.bytes,
                version_id: Some(version.id),
                kms_key: version.key_arn,
            })),
        }
    }

    fn put_new(&self, place: Place<'_>, bytes: &[u8], protection: Protection<'_>) -> Result<Put> {
        self.check("put", place.key)?;
        let lost = self.inside.lock().unwrap().lost.iter().any(|prefix| place.key.starts_with(prefix.as_str()));
        if self.get(place.bucket, place.key).is_some() {
            return Ok(if lost { Put::Perhaps } else { Put::Exists });
        }
        let key_arn = match protection {
            Protection::Bucket => None,
            Protection::Key(arn) => Some(arn),
        };
        let version = self.put(place.bucket, place.key, bytes, key_arn);
        Ok(if lost { Put::Perhaps } else { Put::Written { version_id: Some(version) } })
    }

    fn put_receipt(&self, place: Place<'_>, bytes: &[u8], _: bool, signature: Option<&str>) -> Result<Put> {
        let put = self.put_new(place, bytes, Protection::Bucket)?;
        self.signatures.lock().unwrap().extend(signature.map(|signature| (place.key.to_owned(), signature.to_owned())));
        Ok(put)
    }

    fn sign(&self, key_arn: &str, digest: &Digest) -> Result<String> {
        self.check("sign", key_arn)?;
        Ok(format!("{digest} by {key_arn}"))
    }

    fn delete_same(&self, place: Place<'_>, bytes: &[u8]) -> Result<bool> {
        self.check("delete", place.key)?;
        let is_same = self.get(place.bucket, place.key).is_some_and(|found| found.bytes == bytes);
        if is_same {
            self.delete(place.bucket, place.key);
        }
        Ok(is_same)
    }

    /// An item is kept like an object, with its table as the bucket.
    fn lock_item(&self, item: LockItem<'_>) -> Result<Option<String>> {
        let found = self.fetch(Place { bucket: item.table, key: item.id }, u64::MAX)?;
        Ok(found.map(|found| String::from_utf8(found.bytes).unwrap()))
    }

    fn delete_same_lock_item(&self, item: LockItem<'_>, info: &str) -> Result<bool> {
        self.delete_same(Place { bucket: item.table, key: item.id }, info.as_bytes())
    }

    fn claim(&self, place: Place<'_>, bytes: &[u8]) -> Result<Put> {
        self.check("claim", place.key)?;
        let earlier = self.inside.lock().unwrap().before_claim.take();
        if let Some((key, bytes)) = earlier {
            self.put(place.bucket, &key, &bytes, None);
        }
        let later = std::mem::take(&mut self.inside.lock().unwrap().after_claim);
        for (bucket, key, text) in later {
            self.put(&bucket, &key, text.as_bytes(), None);
        }
        self.put_new(place, bytes, Protection::Bucket)
    }
}
