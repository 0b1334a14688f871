//! The AWS clients of a function, created once per process. The function's IAM role decides which calls are allowed.

use std::num::NonZeroU32;
use std::sync::atomic::{AtomicBool, Ordering};

use aws_config::SdkConfig;
use plangate_auto_approval::rules::AcceptanceEngine;
use plangate_automated_reviewer::Network;
use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_control::ports::parameters::Parameters as _;
use plangate_control::settings::document_write::ConfigurationRules;
use plangate_control::table::metered::MeteredStore;
use plangate_control::{Error, StepContext, upgrade};
use plangate_records::settings::workspace::LONGEST_PLAN_EXPIRY;

use crate::aws;
use crate::aws::{
    AwsReviewers, CloudWatchLogs, DynamoStore, EcsTasks, Encryption, EventBridge, KmsAppKey, KmsPageKey, KmsSigner,
    OwnFunction, S3Objects, SsmParameters, StepFunctions,
};
use crate::runtime::env::{InvalidEnv, limit_env, optional_env, required_env, seconds_env};
use crate::runtime::log::installation_and_function;

/// The clients of most functions. Clients that few functions need are created by methods, so that the other programs do not
/// contain their code.
#[derive(Debug)]
pub struct Clients {
    config: SdkConfig,
    has_current_format: AtomicBool,
    /// The table and the audit table.
    pub store: MeteredStore<DynamoStore>,
    /// The exchange bucket.
    pub objects: S3Objects,
    /// The executions of the two state machines.
    pub workflow: StepFunctions,
    /// The runner's tasks.
    pub tasks: EcsTasks,
    /// The runner's logs.
    pub logs: CloudWatchLogs,
    /// The key that signs apply orders.
    pub signer: KmsSigner,
    /// The ARN of the role that administers before there are any principals.
    pub administrator: String,
    /// The longest plan expiry of this installation, in seconds (`R13`).
    pub longest_plan_expiry: u32,
    /// The most automatic approvals of all workspaces in a day, if there is a limit.
    pub automatic_approvals_per_day: Option<NonZeroU32>,
}

impl Clients {
    /// Creates the clients. `required` names the environment variables that only this function needs.
    pub async fn from_environment(required: &[&'static str]) -> Result<Self, InvalidEnv> {
        for name in required {
            required_env(name)?;
        }
        let config = aws::configuration(&optional_env("AWS_LAMBDA_FUNCTION_NAME")).await;
        let tasks = EcsTasks::new(&config, optional_env("PLANGATE_CLUSTER"));
        let group = optional_env("PLANGATE_LOG_GROUP");
        Ok(Self {
            store: MeteredStore::new(DynamoStore::new(
                aws_sdk_dynamodb::Client::new(&config),
                required_env("PLANGATE_TABLE")?,
                required_env("PLANGATE_AUDIT_TABLE")?,
            )),
            objects: S3Objects::new(
                aws_sdk_s3::Client::new(&config),
                required_env("PLANGATE_BUCKET")?,
                gate_encryption(),
            ),
            workflow: StepFunctions::new(
                aws_sdk_sfn::Client::new(&config),
                optional_env("PLANGATE_MACHINE_PLAN_ONLY"),
                optional_env("PLANGATE_MACHINE_APPLICABLE"),
            ),
            logs: CloudWatchLogs::new(&config, tasks.clone(), group),
            tasks,
            signer: KmsSigner::new(&config, optional_env("PLANGATE_ORDER_KEY")),
            administrator: optional_env("PLANGATE_ADMINISTRATOR"),
            longest_plan_expiry: seconds_env("PLANGATE_LONGEST_PLAN_EXPIRY", LONGEST_PLAN_EXPIRY)?,
            automatic_approvals_per_day: limit_env("PLANGATE_AUTOMATIC_APPROVALS")?,
            has_current_format: AtomicBool::new(false),
            config,
        })
    }

    /// Requires that the stored data was migrated to this release. Once is enough: the next migration begins only when
    /// the functions of its release have replaced this one.
    pub async fn require_current_format(&self) -> Result<(), Error> {
        if !self.has_current_format.load(Ordering::Relaxed) {
            upgrade::require_current_format(&self.store).await?;
            self.has_current_format.store(true, Ordering::Relaxed);
        }
        Ok(())
    }

    /// What a step gets that is called at `now`.
    pub fn context(&self, now: Timestamp) -> StepContext<'_> {
        StepContext { store: &self.store, objects: &self.objects, workflow: &self.workflow, now }
    }

    /// The rules for changes of the configuration.
    pub fn configuration_rules(&self) -> ConfigurationRules {
        let second_person = optional_env("PLANGATE_CONFIGURATION_REVIEW") == "ENABLED";
        ConfigurationRules { second_person }
    }

    /// The locked bucket of the audit archive.
    pub fn archive(&self) -> S3Objects {
        S3Objects::new(aws_sdk_s3::Client::new(&self.config), optional_env("PLANGATE_ARCHIVE"), gate_encryption())
    }

    /// The bucket of infra/witness-copy.yaml with this name, which can be in another account.
    pub fn witness_copy(&self, name: String) -> S3Objects {
        S3Objects::new(aws_sdk_s3::Client::new(&self.config), name, Encryption::Managed)
    }

    /// The event bus for status changes of runs.
    pub fn bus(&self) -> EventBridge {
        EventBridge::new(&self.config, optional_env("PLANGATE_EVENT_BUS"))
    }

    /// The key with this ARN, which signs links to pages.
    pub fn page_key(&self, arn: String) -> KmsPageKey {
        KmsPageKey::new(&self.config, arn)
    }

    /// The key with this ARN, which signs as the GitHub App.
    pub fn app_key(&self, arn: String) -> KmsAppKey {
        KmsAppKey::new(&self.config, arn)
    }

    /// The secrets of plangate.
    pub fn parameters(&self) -> SsmParameters {
        SsmParameters::new(&self.config)
    }

    /// The function `guard` of this installation.
    pub fn guard_function(&self) -> OwnFunction {
        OwnFunction::new(&self.config, format!("{}-guard", installation_and_function().0))
    }

    /// The function `configure` of this installation.
    pub fn configure_function(&self) -> OwnFunction {
        OwnFunction::new(&self.config, format!("{}-configure", installation_and_function().0))
    }

    /// The function `slack`, which also invokes itself for work that takes longer than Slack waits.
    pub fn slack_function(&self) -> OwnFunction {
        OwnFunction::new(&self.config, format!("{}-slack", installation_and_function().0))
    }

    /// The automatic reviewers. `rules` evaluates those without a model.
    pub fn reviewers(&self, rules: Box<dyn AcceptanceEngine>) -> AwsReviewers {
        AwsReviewers::new(&self.config, random, rules)
    }
}

fn gate_encryption() -> Encryption {
    Some(optional_env("PLANGATE_GATE_KEY")).filter(|arn| !arn.is_empty()).map_or(Encryption::Unknown, Encryption::Key)
}

/// Makes the HTTP clients that are created afterwards trust the company's certificate authorities too, if the installation names some.
///
/// # Errors
/// Their parameter cannot be read, or has no certificate.
pub async fn trust_authorities() -> Result<(), lambda_runtime::Error> {
    let name = optional_env("PLANGATE_AUTHORITIES");
    if name.is_empty() {
        return Ok(());
    }
    let config = aws::configuration(&optional_env("AWS_LAMBDA_FUNCTION_NAME")).await;
    let pem = SsmParameters::new(&config).secret(&name).await?.unwrap_or_default();
    plangate_http::trust_authorities(&pem).map_err(|problem| format!("the SSM parameter `{name}` {problem}").into())
}

/// Reads 16 random bytes from the operating system, if it has any.
pub fn random() -> Option<[u8; 16]> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes).ok().map(|()| bytes)
}

/// The clients of `review-workspace`, which has no access to the tables.
#[derive(Debug)]
pub struct WorkspaceClients {
    /// The exchange bucket.
    pub objects: S3Objects,
    /// The API keys of models.
    pub parameters: SsmParameters,
    /// The workspace of this function.
    pub workspace: WorkspaceId,
    /// The network that the function is connected to.
    pub network: Network,
}

impl WorkspaceClients {
    /// Creates the clients.
    pub(crate) async fn from_environment() -> Result<Self, lambda_runtime::Error> {
        let workspace = required_env("PLANGATE_WORKSPACE")?.parse()?;
        let bucket = required_env("PLANGATE_BUCKET")?;
        let config = aws::configuration(&optional_env("AWS_LAMBDA_FUNCTION_NAME")).await;
        Ok(Self {
            objects: S3Objects::new(aws_sdk_s3::Client::new(&config), bucket, Encryption::Unknown),
            parameters: SsmParameters::new(&config),
            workspace,
            network: match optional_env("PLANGATE_NETWORK").as_str() {
                "private" => Network::Private,
                _ => Network::Internet,
            },
        })
    }
}
