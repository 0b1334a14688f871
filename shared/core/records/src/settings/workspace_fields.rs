//! Which fields of a workspace a profile can leave to a team. Every field is in the table, and a test fails for a new one, so that no field
//! becomes settable by accident.

/// Who chooses the value of a field in workspaces with a profile.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Choice {
    /// The team, if the profile allows it.
    Settable,
    /// Always the profile. The field protects the infrastructure, or says where it is.
    Fixed,
}

use Choice::{Fixed, Settable};

/// Every field of a workspace. `[]` stands for each entry of a list.
const FIELDS: &[(&str, Choice)] = &[
    ("name", Settable),
    ("engine.name", Settable),
    ("engine.version", Settable),
    ("state.bucket", Fixed),
    ("state.key", Fixed),
    ("state.region", Fixed),
    ("backend.bucket", Fixed),
    ("backend.key", Fixed),
    ("backend.region", Fixed),
    ("backend.encrypt", Fixed),
    ("backend.kms_key_id", Fixed),
    ("backend.kms_alias", Fixed),
    ("backend.acl", Fixed),
    ("backend.use_lockfile", Fixed),
    ("backend.dynamodb_table", Fixed),
    ("backend.no_lock", Fixed),
    ("beside.bucket", Fixed),
    ("beside.key", Fixed),
    ("beside.region", Fixed),
    ("old_state", Fixed),
    ("default_region", Settable),
    ("plan_role", Fixed),
    ("apply_role", Fixed),
    ("estate.plan_role", Fixed),
    ("estate.apply_role", Fixed),
    ("aws_roles[].profile", Fixed),
    ("aws_roles[].role", Fixed),
    ("aws_roles[].plan_role", Fixed),
    ("aws_roles[].apply_role", Fixed),
    ("environment[].name", Fixed),
    ("environment[].phase", Fixed),
    ("environment[].value", Fixed),
    ("environment[].parameter", Fixed),
    ("environment[].identity_token", Fixed),
    ("environment[].identity_token_file", Fixed),
    ("sealed_bucket", Fixed),
    // AWS gives each workspace's key a random id, so a profile cannot know it. The bucket accepts no other key.
    ("sealed_key", Settable),
    ("secrets[].variable", Settable),
    ("secrets[].parameter", Settable),
    // The key of the state contains it.
    ("engine_workspace", Fixed),
    ("top_folder", Fixed),
    ("variables", Settable),
    ("var_files", Settable),
    ("providers.credentials[].host", Fixed),
    ("providers.credentials[].parameter", Fixed),
    ("providers.network_mirror", Fixed),
    ("reads[].workspace", Settable),
    ("reads[].remote_state.backend", Settable),
    ("reads[].remote_state.config", Settable),
    ("reads[].remote_state.workspace", Settable),
    ("output_readers", Settable),
    ("plan_reads", Fixed),
    ("policy", Fixed),
    ("plan_minutes", Settable),
    ("apply_minutes", Settable),
    ("apply_ahead_minutes", Settable),
    ("task_size.cpu", Settable),
    ("task_size.memory", Settable),
    ("parallelism", Settable),
    ("plan_expiry_seconds", Fixed),
    ("automatic_approval", Fixed),
    ("automatic_approval_budget.runs", Fixed),
    ("automatic_approval_budget.changes", Fixed),
    ("shadow_review", Fixed),
    ("manages_gate", Fixed),
    ("distinct_approver", Fixed),
    ("known_proposer", Fixed),
    ("reviewer", Fixed),
    ("review_policy", Fixed),
    ("warning_model", Fixed),
    ("slack.channel", Settable),
    ("slack.private_messages", Settable),
    ("drift_hours", Settable),
    ("confirm_applies", Fixed),
    ("pull_requests.repository", Settable),
    ("pull_requests.apply", Fixed),
    ("pull_requests.require", Fixed),
    ("pull_requests.checks", Fixed),
    ("pull_requests.merge_checks", Fixed),
    ("pull_requests.decide", Fixed),
    ("pull_requests.critical_needs_reason", Fixed),
    ("pull_requests.branch", Fixed),
    ("pull_requests.only", Fixed),
    ("pull_requests.propose_on_merge", Fixed),
    ("pull_requests.reviewer_may_merge", Fixed),
    ("pull_requests.reviewer_may_merge_bots", Fixed),
    ("pull_requests.reserve", Fixed),
    ("pull_requests.always_status", Settable),
    ("variants", Settable),
];

/// Whether a profile can leave the field `path` to a team, such as `drift_hours`, `engine.version` or `variables.region`. A field with parts
/// can be left to it if every part can.
pub(super) fn can_be_settable(path: &str) -> bool {
    if path.strip_prefix("variables.").is_some_and(|name| !name.is_empty()) {
        return true;
    }
    let is_in = |field: &str| {
        field.strip_prefix(path).is_some_and(|rest| rest.is_empty() || rest.starts_with('.') || rest.starts_with("[]"))
    };
    let mut parts = FIELDS.iter().filter(|(field, _)| is_in(field)).peekable();
    !path.contains("[]") && parts.peek().is_some() && parts.all(|(_, choice)| *choice == Settable)
}

#[cfg(test)]
mod tests {
    use std::fmt;

    use serde::de::value::StrDeserializer;
    use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};
    use serde::{Deserialize, forward_to_deserialize_any};

    use super::*;
    use crate::settings::workspace::WorkspaceSpec;

    /// Input that has only the field at a path, and no value there. The reader's first question there is the error.
    #[derive(Clone, Copy)]
    struct OnlyField<'p>(&'p [String]);

    #[derive(Debug, PartialEq)]
    enum Asked {
        /// A structure with these fields.
        Fields(&'static [&'static str]),
        /// The entries of a list.
        Entries,
        /// A value without parts.
        Value,
    }

    impl fmt::Display for Asked {
        fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            write!(f, "{self:?}")
        }
    }

    impl std::error::Error for Asked {}

    impl Error for Asked {
        fn custom<T: fmt::Display>(problem: T) -> Self {
            panic!("the reader refused a field before it was reached: {problem}")
        }
    }

    impl<'de> Deserializer<'de> for OnlyField<'_> {
        type Error = Asked;

        fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Asked> {
            Err(Asked::Value)
        }

        fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Asked> {
            visitor.visit_some(self)
        }

        fn deserialize_struct<V: Visitor<'de>>(
            self,
            _: &'static str,
            fields: &'static [&'static str],
            visitor: V,
        ) -> Result<V::Value, Asked> {
            if self.0.is_empty() { Err(Asked::Fields(fields)) } else { visitor.visit_map(self) }
        }

        fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Asked> {
            if self.0.is_empty() { Err(Asked::Entries) } else { visitor.visit_seq(self) }
        }

        forward_to_deserialize_any! {
            bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf unit unit_struct
            newtype_struct tuple tuple_struct map enum identifier ignored_any
        }
    }

    impl<'de> MapAccess<'de> for OnlyField<'_> {
        type Error = Asked;

        fn next_key_seed<K: DeserializeSeed<'de>>(&mut self, seed: K) -> Result<Option<K::Value>, Asked> {
            seed.deserialize(StrDeserializer::new(&self.0[0])).map(Some)
        }

        fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, Asked> {
            seed.deserialize(OnlyField(&self.0[1..]))
        }
    }

    impl<'de> SeqAccess<'de> for OnlyField<'_> {
        type Error = Asked;

        fn next_element_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>, Asked> {
            seed.deserialize(OnlyField(&self.0[1..])).map(Some)
        }
    }

    /// All fields of `T` below `path`.
    fn fields_of<'de, T: Deserialize<'de>>(path: &[String]) -> Vec<String> {
        let below = |name: &str| fields_of::<T>(&[path, &[name.to_owned()]].concat());
        match T::deserialize(OnlyField(path)).err().unwrap() {
            Asked::Fields(names) => names.iter().flat_map(|name| below(name)).collect(),
            Asked::Entries => below("[]"),
            Asked::Value => vec![path.join(".").replace(".[]", "[]")],
        }
    }

    #[test]
    fn every_field_of_a_workspace_is_classified() {
        let known: Vec<&str> = FIELDS.iter().map(|(field, _)| *field).collect();
        let mut missing = fields_of::<WorkspaceSpec>(&[]);
        // A list of values without parts is a field like any other.
        missing.iter_mut().for_each(|field| *field = field.trim_end_matches("[]").to_owned());
        let gone: Vec<&&str> = known.iter().filter(|field| !missing.iter().any(|other| other == **field)).collect();
        assert!(gone.is_empty(), "no field of a workspace: {gone:?}");
        missing.retain(|field| !known.contains(&field.as_str()));
        assert!(missing.is_empty(), "say in `FIELDS` whether a team may set {missing:?}");
        assert_eq!(known.len(), known.iter().collect::<std::collections::BTreeSet<_>>().len());
    }

    #[test]
    fn a_field_is_settable_only_with_all_of_its_parts() {
        for path in [
            "name",
            "engine",
            "engine.version",
            "secrets",
            "variables",
            "variables.region",
            "slack",
            "pull_requests.repository",
        ] {
            assert!(can_be_settable(path), "{path}");
        }
        for path in [
            "",
            "policy",
            "state",
            "state.key",
            "pull_requests",
            "pull_requests.decide",
            "plan_role",
            "automatic_approval",
            "secrets[].parameter",
            "eng",
            "engine.",
            "name.x",
            "variables.",
            "profile",
            "unknown",
        ] {
            assert!(!can_be_settable(path), "{path}");
        }
    }
}
