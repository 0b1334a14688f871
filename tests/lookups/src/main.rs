//! `plangate-test-lookups ENDPOINT ACCOUNT SECONDS < plan.json` prints the answers that a plan phase would record, each with its kind and name.

use std::error::Error;
use std::io::{Read as _, Write as _};
use std::time::Duration;

use aws_config::{BehaviorVersion, SdkConfig};
use aws_credential_types::Credentials;
use aws_credential_types::provider::SharedCredentialsProvider;
use plangate_plan::document::{Answer, PlanDocument};
use plangate_policy_checks::references;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;
use serde_json::{Value, json};

fn main() -> Result<(), Box<dyn Error>> {
    let mut arguments = std::env::args().skip(1);
    let (endpoint, account) = arguments.next().zip(arguments.next()).ok_or("give an endpoint and an account")?;
    let time_limit = Duration::from_secs(arguments.next().ok_or("give a time limit")?.parse()?);
    let mut json = Vec::new();
    std::io::stdin().read_to_end(&mut json)?;

    let plan = PlanDocument::parse_untrusted(&json)?;
    let redactions = RedactionPolicy::default();
    let lookups = references::lookups(&plan, &RedactedPlan::from_plan(&plan, &redactions), &redactions, Some(&account));
    let lookups: Vec<_> = lookups.iter().collect();

    let config = SdkConfig::builder()
        .behavior_version(BehaviorVersion::latest())
        .endpoint_url(endpoint)
        .credentials_provider(SharedCredentialsProvider::new(Credentials::new(
            "made-up", "made-up", None, None, "test",
        )))
        .http_client(aws_smithy_http_client::Builder::new().build_http())
        .build();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let results = runtime.block_on(plangate_aws::look_up(&config, &lookups, time_limit));

    let rows = lookups.iter().zip(results).map(|(lookup, result)| {
        let (kind, operation, name) = (&lookup.kind.key, &lookup.call.operation, &lookup.object.name);
        let (answer, error) = (result.as_ref().unwrap_or(&Answer::NotChecked), result.as_ref().err());
        json!({ "key": lookup.key, "kind": kind, "operation": operation, "name": name, "answer": answer, "error": error })
    });
    Ok(writeln!(std::io::stdout(), "{}", rows.collect::<Value>())?)
}
