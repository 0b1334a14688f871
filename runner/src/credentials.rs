//! What the providers of a phase get (`R16`, `R18`, `R19`): sessions of roles as AWS profiles, environment variables, and identity tokens.
//!
//! An AWS configuration file could have the engine assume roles by itself. But it cannot give a session a source identity, which names the
//! run in everything that the session does. So the runner assumes each role, and renews its session in a file while the engine runs.

pub(crate) mod process;
mod profiles;

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::ffi::OsString;
use std::time::{Duration, Instant, SystemTime};

use plangate_plan::provider_target::account_of;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::identity::is_session_of;
use plangate_records::protocol::order::WorkOrder;
use plangate_records::settings::environment::{self, Origin};

use crate::cloud::{Cloud, Secret, Session, Token};
use crate::error::{Result, RunnerError};
use crate::folder::Folder;
use crate::log::Log;
use crate::phase_context::PhaseContext;

/// The pause after a renewal has failed, unless the first pause was shorter.
const RETRY: Duration = Duration::from_secs(30);

/// No further renewal begins after this time, because the engine is not watched meanwhile.
const RENEWING: Duration = Duration::from_secs(2);

/// Returns a session of a role that the workspace has for plans in `account`, or `None` if that is the task's own role.
pub(crate) fn session_in(context: &PhaseContext<'_>, account: &str) -> Result<Option<Session>> {
    let order = context.order;
    let is_in_account = |role: &&str| account_of(role) == Some(account);
    match order.aws_profiles().into_values().flatten().find(is_in_account) {
        Some(role) => context.cloud.assume(role, order.workspace.as_str(), order.run.as_str()).map(Some),
        None if is_in_account(&order.roles.plan.as_str()) => Ok(None),
        None => Err(RunnerError::gate("the workspace has no plan role in that account")),
    }
}

/// The credentials of a phase.
#[derive(Default)]
pub(crate) struct Credentials {
    /// The engine's variables, which win over its usual ones.
    pub(crate) environment: Vec<(OsString, OsString)>,
    /// Whether the engine finds all AWS credentials by profiles.
    pub(crate) has_profiles: bool,
    leases: Vec<Lease>,
    /// The parameters and identity tokens.
    secrets: RefCell<Vec<Secret>>,
    /// The secrets of all leases so far.
    leased: RefCell<Vec<Secret>>,
}

/// A file with credentials that expire.
struct Lease {
    grant: Grant,
    file: String,
    due: Cell<Instant>,
    retry: Duration,
}

enum Grant {
    /// A session of this role.
    Session(String),
    /// An identity token for this audience.
    Token(String),
}

/// A new content for the file of a lease.
struct Issued {
    content: Vec<u8>,
    secrets: Vec<Secret>,
    expires: SystemTime,
}

impl Issued {
    fn of_session(session: Session) -> Self {
        let content = process::answer(&session);
        Self { content, secrets: vec![session.secret_access_key, session.session_token], expires: session.expires }
    }

    fn of_token(Token { value, expires }: Token) -> Self {
        Self { content: value.expose().into(), secrets: vec![value], expires }
    }

    /// Half of its time, so that a renewal can fail for a while.
    fn usable(&self) -> Duration {
        self.expires.duration_since(SystemTime::now()).unwrap_or(RETRY * 2) / 2
    }
}

/// A lease whose file is not written yet.
struct NewLease {
    grant: Grant,
    file: String,
    issued: Issued,
}

impl Credentials {
    /// Gets all that the order names for its phase, and hides it in the log.
    ///
    /// # Errors
    /// `estate-unavailable` for a role, `secret-unavailable` for a parameter or a token.
    pub(crate) fn obtain(context: &mut PhaseContext<'_>, folder: &Folder) -> Result<Self> {
        let (mut credentials, mut issued) = (Self::default(), Vec::new());
        credentials.assume_roles(context, folder, &mut issued)?;
        credentials.read_environment(context, folder, &mut issued)?;
        let secrets = issued.iter().flat_map(|lease| &lease.issued.secrets);
        // The log hides a secret before the engine can read its file.
        context.log.learn(secrets.chain(credentials.secrets.get_mut().iter()));
        for NewLease { grant, file, issued: one } in issued {
            folder.give(&file, &one.content)?;
            credentials.leased.get_mut().extend(one.secrets.iter().cloned());
            let usable = one.usable();
            credentials.leases.push(Lease {
                grant,
                file,
                due: Cell::new(Instant::now() + usable),
                retry: RETRY.min(usable / 4),
            });
        }
        Ok(credentials)
    }

    fn assume_roles(
        &mut self,
        context: &mut PhaseContext<'_>,
        folder: &Folder,
        issued: &mut Vec<NewLease>,
    ) -> Result<()> {
        let order = context.order;
        let profiles = order.aws_profiles();
        if profiles.is_empty() {
            return Ok(());
        }
        let roles = Vec::from_iter(profiles.values().flatten().copied().collect::<BTreeSet<_>>());
        for (number, role) in roles.iter().enumerate() {
            context.check_stop()?;
            let session = assume(context.cloud, order, role)?;
            context.log.text(&format!("plangate: identity in the target account: {}", session.caller));
            if order.estate.as_ref().is_some_and(|estate| estate.role(order.phase) == *role) {
                context.evidence.estate_caller = Some(session.caller.clone());
            }
            issued.push(NewLease {
                grant: Grant::Session((*role).to_owned()),
                file: process::session_file(number),
                issued: Issued::of_session(session),
            });
        }
        let session = |role: &str| roles.iter().position(|one| *one == role);
        let profiles = Vec::from_iter(profiles.iter().map(|(name, role)| (name.as_str(), role.and_then(session))));
        self.environment = profiles::write(&profiles, context, folder)?;
        self.has_profiles = true;
        Ok(())
    }

    fn read_environment(
        &mut self,
        context: &PhaseContext<'_>,
        folder: &Folder,
        issued: &mut Vec<NewLease>,
    ) -> Result<()> {
        let (order, cloud) = (context.order, context.cloud);
        let variables = || environment::of_phase(&order.environment, order.phase);
        let names = variables()
            .filter_map(|(_, origin)| if let Origin::Parameter(name) = origin { Some(name.to_owned()) } else { None });
        let names = Vec::from_iter(names.collect::<BTreeSet<_>>());
        let unavailable = |error: RunnerError| error.because(FailureReason::SecretUnavailable);
        let parameters =
            if names.is_empty() { Default::default() } else { cloud.parameters(&names).map_err(unavailable)? };
        let file = |name: &str| format!("token-{name}");
        let path = |name: &str| folder.given().join(file(name)).to_string_lossy().into_owned();
        for (name, origin) in variables() {
            let (value, secret) = match origin {
                Origin::Value(text) => {
                    (Some(environment::with_paths(text, &order.environment, order.phase, path)), None)
                }
                Origin::Parameter(parameter) => {
                    let detail = format!(
                        "the Parameter Store parameter `{parameter}` for the environment variable `{name}` does not exist, or the \
                         workspace's role is not allowed to read it"
                    );
                    let value = parameters
                        .get(parameter)
                        .ok_or_else(|| RunnerError::failed(FailureReason::SecretUnavailable, detail))?;
                    (None, Some(Secret::new(environment::without_line_end(value.expose()).to_owned())))
                }
                Origin::Token(audience) => (None, Some(cloud.identity_token(audience).map_err(unavailable)?.value)),
                Origin::TokenFile(audience) => {
                    let token = cloud.identity_token(audience).map_err(unavailable)?;
                    let secret = token.value.clone();
                    let grant = Grant::Token(audience.to_owned());
                    issued.push(NewLease { grant, file: file(name), issued: Issued::of_token(token) });
                    (Some(path(name)), Some(secret))
                }
            };
            let value = value.or_else(|| secret.as_ref().map(|secret| secret.expose().to_owned()));
            self.environment.push((name.into(), value.unwrap_or_default().into()));
            self.secrets.get_mut().extend(secret);
        }
        Ok(())
    }

    /// Renews what is due. After a failure, the engine goes on with what it has, and a later call tries again.
    pub(crate) fn renew(&self, cloud: &dyn Cloud, order: &WorkOrder, folder: &Folder, log: &mut Log) {
        let (now, mut renewed) = (Instant::now(), Vec::new());
        for lease in self.leases.iter().filter(|lease| lease.due.get() <= now) {
            if now.elapsed() >= RENEWING {
                break;
            }
            let issued = match &lease.grant {
                Grant::Session(role) => assume(cloud, order, role).map(Issued::of_session),
                Grant::Token(audience) => cloud.identity_token(audience).map(Issued::of_token),
            };
            lease.due.set(Instant::now() + lease.retry);
            match issued {
                Ok(issued) => renewed.push((lease, issued)),
                Err(error) => log.text(&format!("plangate: credentials were not renewed, trying again: {error}")),
            }
        }
        if renewed.is_empty() {
            return;
        }
        // The log hides a secret before the engine can print it.
        log.learn(renewed.iter().flat_map(|(_, issued)| &issued.secrets));
        let given: Result<()> = renewed.iter().try_for_each(|(lease, issued)| {
            if matches!(lease.grant, Grant::Token(_)) {
                self.secrets.borrow_mut().extend(issued.secrets.iter().cloned());
            }
            self.leased.borrow_mut().extend(issued.secrets.iter().cloned());
            folder.give_anew(&lease.file, &issued.content)?;
            lease.due.set(Instant::now() + issued.usable());
            Ok(())
        });
        if let Err(error) = given {
            log.text(&format!("plangate: credentials were not renewed, trying again: {error}"));
        }
    }

    /// The secrets that the environment has had so far.
    pub(crate) fn secrets(&self) -> Vec<Secret> {
        self.secrets.borrow().clone()
    }

    /// These, and the secrets of all sessions.
    pub(crate) fn all(&self) -> Vec<Secret> {
        [self.secrets(), self.leased.borrow().clone()].concat()
    }
}

/// A session of `role` that names the run, with the workspace as external id.
fn assume(cloud: &dyn Cloud, order: &WorkOrder, role: &str) -> Result<Session> {
    let session = cloud.assume(role, order.workspace.as_str(), order.run.as_str());
    let session = session.map_err(|error| error.because(FailureReason::EstateUnavailable))?;
    if !is_session_of(&session.caller, role) {
        let detail =
            format!("the assumed session is `{}`, but the role in the target account is `{role}`", session.caller);
        return Err(RunnerError::failed(FailureReason::EstateUnavailable, detail));
    }
    Ok(session)
}
