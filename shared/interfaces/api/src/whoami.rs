//! Who a caller is to plangate.

use plangate_base::ids::{DocumentId, Person};
use plangate_records::settings::grant::GrantSpec;
use plangate_records::settings::principal::IamMatch;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// `GET /v1/whoami`. Callers without a principal get a response too.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.WhoamiAnswer")]
pub struct WhoamiAnswer {
    /// The ARN that AWS has authenticated.
    pub identity: String,
    /// The person or bot whose principal has this identity, if there is one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub person: Option<Person>,
    /// Whether the principal is a bot.
    #[serde(default)]
    pub bot: bool,
    /// Whether the caller has the role in `AdministratorRoleArn`, which can administer plangate before any principals
    /// exist.
    #[serde(default)]
    pub first_administrator: bool,
    /// The person's grants, including those of their groups.
    #[serde(default)]
    pub grants: Vec<GrantSpec>,
    /// The groups of the person.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub groups: Vec<DocumentId>,
    /// The `iam` entry that a principal needs to match exactly this identity. Absent if no entry can match it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub iam: Option<IamMatch>,
}
