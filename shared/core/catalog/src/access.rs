//! How a type and its attributes affect access.

use std::collections::BTreeMap;

use plangate_base::pattern::Pattern;
use plangate_findings::Grade;
use serde::{Deserialize, Deserializer};

use crate::terms::Clauses;

/// How a type affects access, and so which of its changes are findings.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AccessClass {
    /// Opens access or grants it: its creation and most changes widen access, its removal does not.
    Grant,
    /// Opens access when it is created. Later changes are evaluated as for `attributes`.
    Exposes,
    /// Limits access: its removal and most changes widen access, its creation does not.
    Limits,
    /// Allows or denies, depending on its content: every change may widen access.
    Either,
    /// Has no other purpose than access, but grants only through its `access_rules`, as a role does.
    Object,
    /// The same for a part of an object that remains, such as a bucket policy. Its removal unsets its attributes.
    Part,
    /// Has another purpose. Attributes without a rule are evaluated by their names.
    Attributes,
    /// No attribute is known to affect access. They are checked all the same, because a newer provider may have more.
    None,
}

/// How the attributes of a type affect access. In a type that has no other purpose, any other attribute is not understood.
#[derive(Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct AccessRules {
    /// The grant or rule that the resource represents as a whole.
    pub shape: RowShape,
    /// Attributes that identify the resource or the object that it belongs to. A change of one of them removes the old
    /// grant and creates another.
    pub targets: Vec<String>,
    /// Attributes that affect access.
    pub attributes: BTreeMap<String, AttributeRule>,
    /// Attributes that neither grant nor limit access.
    pub harmless: Vec<String>,
}

/// What AWS permits if a policy is missing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum WithoutPolicy {
    /// Nothing more is permitted or denied.
    Nothing,
    /// Everything is permitted: the policy is only a limit.
    Everything,
    /// The default policy of the service, which is not known here. It permits something, but not everything.
    Default,
}

/// How an attribute affects access, and so when its change widens access.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AttributeRule {
    /// An IAM policy as JSON, and what is permitted without it.
    Document(WithoutPolicy),
    /// Blocks that each contain an IAM policy (`policy`). The policies apply together.
    Documents,
    /// A limit. Setting it for the first time is harmless; every other change widens access.
    Limit,
    /// A grant. Removing it is harmless; every other change widens access.
    Grant,
    /// Every change widens access.
    Exact,
    /// A list of authorized principals. A new element widens access.
    Members,
    /// A list of groups whose rules apply. A new element widens access, and so does an empty list, because AWS then uses
    /// the default group.
    Groups,
    /// A flag that opens access while it is true.
    Opens,
    /// A flag that closes access while it is true.
    Closes,
    /// A word. These words close access, and any other word widens it. The empty word represents an attribute that is
    /// not set.
    Closed(#[serde(deserialize_with = "static_words")] &'static [&'static str]),
    /// Blocks of address ranges (`cidr`), as a set.
    Ranges,
    /// Blocks of security group rules.
    GroupRules,
    /// Blocks of network ACL rules.
    AclRules,
}

/// The grant or rule that a resource represents as a whole, in addition to its single attributes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RowShape {
    /// None.
    #[default]
    Attributes,
    /// A statement in the policy of a Lambda function.
    LambdaPermission,
    /// A security group rule of the older form (`aws_security_group_rule`).
    GroupRule,
    /// A security group rule of the newer form, with one peer.
    SingleRule,
    /// A rule of a network ACL.
    AclRule,
}

impl RowShape {
    /// The attributes that the grant or rule consists of.
    pub const fn attributes(self) -> &'static [&'static str] {
        match self {
            Self::Attributes => &[],
            Self::LambdaPermission => &[
                "action",
                "event_source_token",
                "function_url_auth_type",
                "invoked_via_function_url",
                "principal",
                "principal_org_id",
                "source_account",
                "source_arn",
            ],
            Self::GroupRule => &[
                "cidr_blocks",
                "from_port",
                "ipv6_cidr_blocks",
                "prefix_list_ids",
                "protocol",
                "self",
                "source_security_group_id",
                "to_port",
            ],
            Self::SingleRule => &[
                "cidr_ipv4",
                "cidr_ipv6",
                "from_port",
                "ip_protocol",
                "prefix_list_id",
                "referenced_security_group_id",
                "to_port",
            ],
            Self::AclRule => &[
                "cidr_block",
                "from_port",
                "icmp_code",
                "icmp_type",
                "ipv6_cidr_block",
                "protocol",
                "rule_action",
                "to_port",
            ],
        }
    }
}

/// An entry is parsed once and then kept, so leaking costs nothing, and a rule can be copied.
fn static_words<'de, D: Deserializer<'de>>(deserializer: D) -> Result<&'static [&'static str], D::Error> {
    let words = Vec::<String>::deserialize(deserializer)?;
    Ok(Vec::from_iter(words.into_iter().map(|word| &*word.leak())).leak())
}

/// What an access finding says, and its grade.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Sentence {
    /// In shared rules: the types, if it is not for all.
    #[serde(default)]
    pub types: Vec<Pattern>,
    /// The attribute of the finding. Without one, the sentence is for the creation of the resource.
    pub attribute: Option<String>,
    /// What the change makes true. A value that is unknown or redacted counts as `set`.
    #[serde(rename = "if")]
    pub conditions: Option<Clauses>,
    /// The grade that is certain.
    pub grade: Option<Grade>,
    /// The grade that cannot be excluded.
    pub may_be: Option<PossibleGrade>,
    /// `{a,b}` has the values of the first path that is set and visible. Without one the sentence does not fit, or only
    /// its part in `[ ]` is left out. `<the bucket>` becomes the name of the resource, or of the bucket that it belongs to.
    /// `uses|use` gives a word its plural.
    pub text: String,
    /// Sentences with the same claim and values say the same, so their findings count as one. Without it, only one sentence's findings do.
    pub claim: Option<String>,
}

/// A grade that a plan cannot exclude.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum PossibleGrade {
    /// Every grade.
    Any,
    /// [`Grade::Public`].
    Public,
    /// [`Grade::Administrative`].
    Administrative,
    /// [`Grade::OtherAccount`].
    OtherAccount,
}

impl Sentence {
    /// The grades that cannot be excluded.
    pub const fn possible_grades(&self) -> &'static [Grade] {
        match self.may_be {
            None => &[],
            Some(PossibleGrade::Any) => Grade::ALL,
            Some(PossibleGrade::Public) => &[Grade::Public],
            Some(PossibleGrade::Administrative) => &[Grade::Administrative],
            Some(PossibleGrade::OtherAccount) => &[Grade::OtherAccount],
        }
    }
}

/// The largest policy that AWS accepts.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PolicySize {
    /// The attribute with the policy.
    pub attribute: String,
    /// The limit.
    pub max: usize,
    /// What it counts.
    pub unit: SizeUnit,
    /// Whether AWS raises it on request.
    #[serde(default)]
    pub is_quota: bool,
}

/// How AWS measures a policy.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SizeUnit {
    /// Without any white space.
    Characters,
    /// Without the white space between tokens.
    Bytes,
}

/// The data that a type sends to the destinations in some of its attributes.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Sends {
    /// In words for people.
    pub what: String,
    pub to: Vec<String>,
    /// Whether it is judged only if the plan's own account is known. Otherwise nearly every new alarm would be a finding.
    #[serde(default)]
    pub only_with_account: bool,
}
