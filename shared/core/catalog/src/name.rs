//! The name by which AWS knows an object.

use std::collections::BTreeMap;

use plangate_base::pattern::Pattern;
use serde::Deserialize;

use crate::terms::Clauses;

/// Two resources with equal values in these attributes manage one object.
///
/// Workspaces publish digests of such names. So a released rule must not change.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NameRule {
    /// Where the name is unique.
    pub scope: Scope,
    /// Its parts. Without any, each scope has one such object.
    pub attributes: Vec<String>,
    /// The parts in which letter case and a final dot do not count.
    #[serde(default)]
    pub ignore_case: Vec<String>,
    /// The parts that can be null or empty, and the value that they then have.
    #[serde(default)]
    pub defaults: BTreeMap<String, String>,
    /// What a creation does if the object exists.
    pub second_creation: Collision,
    /// When a second creation overwrites instead.
    pub overwrites_if: Option<Clauses>,
}

/// Where a name is unique.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Scope {
    /// The values alone identify the object.
    Global,
    /// In an account.
    Account,
    /// In a region of an account.
    Region,
}

/// What the creation of an object does if one with its name exists.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Collision {
    /// It replaces or takes over the object without an error.
    Overwrites,
    /// It stops the apply.
    Fails,
    /// That depends on the settings, or is not established.
    Either,
}

/// The object that some types configure: for a bucket policy, the bucket.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Owner {
    /// Those types.
    pub types: Vec<Pattern>,
    /// The attribute that names the object.
    pub attribute: String,
    /// What a sentence calls it.
    pub noun: String,
}
