//! `GET /v1/whoami`: the identity that plangate sees, and what it may do. Callers without a principal get an answer too, which only has
//! what they know already.

use plangate_api::{ErrorCode, WhoamiAnswer};
use plangate_control::access::{CallerIdentity, identify, not_permitted};
use plangate_control::documents::groups_of;
use plangate_control::{Error, Refusal};
use plangate_records::settings::grant::GrantSpec;
use plangate_records::settings::principal::{IamMatch, SINGLE_SIGN_ON};

use crate::api::context::RequestContext;
use crate::events::api_gateway::{HttpAnswer, HttpRequest};

pub(crate) async fn whoami(context: &RequestContext<'_>, event: &HttpRequest) -> Result<HttpAnswer, Error> {
    let arn = event.identity().ok_or_else(not_permitted)?;
    let mut answer = WhoamiAnswer {
        identity: arn.to_owned(),
        person: None,
        bot: false,
        first_administrator: false,
        grants: Vec::new(),
        groups: Vec::new(),
        iam: None,
    };
    // Users of IAM are nobody to plangate, because they have long-lived keys.
    if let Some(identity) = event.caller() {
        match identify(context.store, &identity, context.administrator, context.now).await {
            Ok(caller) => {
                answer.person = Some(caller.person().clone());
                answer.bot = caller.is_bot();
                answer.first_administrator = caller.is_first_administrator();
                // Every client expects a person in a grant.
                let own = |grant: &GrantSpec| GrantSpec { person: answer.person.clone(), group: None, ..grant.clone() };
                answer.grants = caller.grants().map(own).collect();
                answer.groups = groups_of(context.store, caller.person()).await?;
            }
            Err(Error::Refused(Refusal { reason: ErrorCode::NotPermitted, .. })) => {}
            Err(error) => return Err(error),
        }
        answer.iam = Some(entry(identity));
    }
    Ok(HttpAnswer::of(200, &answer)?)
}

/// The entry with which a principal names an identity. Only the session names of single sign-on can be trusted, because the caller chooses
/// all others.
fn entry(identity: CallerIdentity) -> IamMatch {
    let CallerIdentity { account, role, session, .. } = identity;
    let session = role.starts_with(SINGLE_SIGN_ON).then_some(session);
    IamMatch { account, role, role_id: None, session }
}
