//! The kinds of wider access, by which a policy selects findings.

use plangate_base::coded_enum;
use schemars::JsonSchema;

coded_enum! {
    /// The kind of access that a change adds, from most to least severe. See docs/reference/access-findings.md#grades.
    #[derive(JsonSchema)]
    #[schemars(inline)]
    pub enum Grade {
        /// Anyone, or the internet, gains access.
        Public = "public",
        /// A principal can do everything in a service, or can grant permissions.
        Administrative = "administrative",
        /// A principal or network outside the account gains access.
        OtherAccount = "other-account",
        /// Any other new action, resource, principal or port.
        FurtherActions = "further-actions",
    }
}

impl Grade {
    /// Whether access of this grade is also access of the `other` one.
    pub fn includes(self, other: Self) -> bool {
        self == other || (self, other) == (Self::Public, Self::OtherAccount)
    }
}
