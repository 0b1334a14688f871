//! Identities as ARNs that STS returns (`R16`, `R18`).

use plangate_base::arn::Arn;

/// Whether the ARN `caller` is a session of the role with the ARN `role`: partition, account and role name must match.
/// A session ARN does not contain the path of the role.
///
/// Users, other roles and accounts, and the role itself are not sessions of the role.
pub fn is_session_of(caller: &str, role: &str) -> bool {
    session(caller).is_some_and(|session| self::role(role) == Some(session))
}

/// The name of the role, if the ARN `caller` is a session of one.
pub fn role_of_session(caller: &str) -> Option<&str> {
    session(caller).map(|(_, _, name)| name)
}

/// The account in the ARN of a role.
pub fn account_of_role(arn: &str) -> Option<&str> {
    role(arn).map(|(_, account, _)| account)
}

/// The partition, the account and the name of the role.
type Role<'a> = (&'a str, &'a str, &'a str);

/// `arn:P:sts::A:assumed-role/NAME/SESSION`.
fn session(arn: &str) -> Option<Role<'_>> {
    let Arn { partition, account, resource, .. } = global_arn(arn, "sts")?;
    let (name, session) = resource.strip_prefix("assumed-role/")?.split_once('/')?;
    (!name.is_empty() && !session.is_empty() && !session.contains('/')).then_some((partition, account, name))
}

/// `arn:P:iam::A:role/PATH/NAME`.
fn role(arn: &str) -> Option<Role<'_>> {
    let Arn { partition, account, resource, .. } = global_arn(arn, "iam")?;
    let name = resource.strip_prefix("role/")?.rsplit('/').next()?;
    (!name.is_empty()).then_some((partition, account, name))
}

fn global_arn<'a>(text: &'a str, service: &str) -> Option<Arn<'a>> {
    Arn::parse(text).filter(|arn| arn.service == service && arn.region.is_empty() && !arn.account.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_session_of_exactly_that_role_matches() {
        let role = "arn:aws:iam::123456789012:role/plangate/plan/ws-1-plan";
        assert!(is_session_of("arn:aws:sts::123456789012:assumed-role/ws-1-plan/8f2c", role));
        for stranger in [
            "arn:aws:sts::123456789012:assumed-role/ws-1-apply/8f2c",
            "arn:aws:sts::210987654321:assumed-role/ws-1-plan/8f2c",
            "arn:aws-cn:sts::123456789012:assumed-role/ws-1-plan/8f2c",
            "arn:aws:sts::123456789012:assumed-role/ws-1-plan",
            "arn:aws:sts::123456789012:assumed-role/ws-1-plan/",
            "arn:aws:sts::123456789012:assumed-role/x/ws-1-plan",
            "x:assumed-role/ws-1-plan/8f2c:sts:123456789012:assumed-role/ws-1-plan/8f2c",
            "arn:aws:iam::123456789012:role/plangate/plan/ws-1-plan",
            "arn:aws:iam::123456789012:user/ws-1-plan",
            "arn:aws:iam::123456789012:root",
            "arn:aws:sts::123456789012:federated-user/ws-1-plan",
            "",
        ] {
            assert!(!is_session_of(stranger, role), "`{stranger}`");
        }
        for no_role in ["arn:aws:iam::123456789012:user/ws-1-plan", "ws-1-plan", ""] {
            assert!(!is_session_of("arn:aws:sts::123456789012:assumed-role/ws-1-plan/8f2c", no_role), "`{no_role}`");
        }
    }
}
