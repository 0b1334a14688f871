//! Endpoints of the services that have no SDK crate here.

use aws_config::{Region, SdkConfig};
use aws_sdk_sts::config::endpoint::{DefaultResolver, Params, ParamsBuilder, ResolveEndpoint as _};
use aws_smithy_runtime_api::client::endpoint::{EndpointFuture, EndpointResolverParams, ResolveEndpoint};
use aws_smithy_types::endpoint::Endpoint;
use aws_types::service_config::ServiceConfigKey;

/// The services with one endpoint and one signing region for each partition.
const GLOBAL: [(&str, &str, &str, &str); 6] = [
    ("iam", "aws", "https://iam.amazonaws.com", "us-east-1"),
    ("iam", "aws-cn", "https://iam.cn-north-1.amazonaws.com.cn", "cn-north-1"),
    ("iam", "aws-us-gov", "https://iam.us-gov.amazonaws.com", "us-gov-west-1"),
    ("route53", "aws", "https://route53.amazonaws.com", "us-east-1"),
    ("route53", "aws-cn", "https://route53.amazonaws.com.cn", "cn-northwest-1"),
    ("route53", "aws-us-gov", "https://route53.us-gov.amazonaws.com", "us-gov-west-1"),
];

pub(crate) fn is_global(host: &str) -> bool {
    GLOBAL.iter().any(|(own, ..)| *own == host)
}

/// The configuration for such a service. `None` for a partition whose endpoint is not known.
pub(crate) fn global_config(config: &SdkConfig, host: &str, partition: &str) -> Option<SdkConfig> {
    let (_, _, endpoint, region) = GLOBAL.into_iter().find(|(own, name, ..)| (*own, *name) == (host, partition))?;
    Some(
        config.to_builder().region(Region::new(region)).endpoint_url(config.endpoint_url().unwrap_or(endpoint)).build(),
    )
}

/// The endpoint of a service: the configured one, else the one in the configured region.
#[derive(Debug)]
pub struct ServiceEndpoint {
    host: &'static str,
    params: ParamsBuilder,
    /// Knows the partitions and their domains, and which settings exclude each other.
    of_sts: DefaultResolver,
}

impl ServiceEndpoint {
    /// The endpoint of the service with this id in the SDK's configuration, and this name in host names.
    pub fn new(config: &SdkConfig, id: &str, host: &'static str) -> Self {
        let params = Params::builder()
            .set_region(config.region().map(ToString::to_string))
            .set_use_fips(config.use_fips())
            .set_use_dual_stack(config.use_dual_stack())
            .set_endpoint(configured_endpoint(config, id));
        Self { host, params, of_sts: DefaultResolver::new() }
    }
}

impl ResolveEndpoint for ServiceEndpoint {
    fn resolve_endpoint<'a>(&'a self, _: &'a EndpointResolverParams) -> EndpointFuture<'a> {
        EndpointFuture::new(async move {
            let params = self.params.clone().build()?;
            let endpoint = self.of_sts.resolve_endpoint(&params).await?;
            let (None, Some((_, domain))) = (params.endpoint(), endpoint.url().split_once('.')) else {
                return Ok(endpoint);
            };
            let plain =
                domain.starts_with("us-gov-") && is_plain_in_govcloud(self.host, params.use_dual_stack() == Some(true));
            let fips = if params.use_fips() == Some(true) && !plain { "-fips" } else { "" };
            Ok(Endpoint::builder().url(format!("https://{}{fips}.{domain}", self.host)).build())
        })
    }
}

/// Whether the name of a service in GovCloud has no part `-fips`, because its usual endpoint meets FIPS 140 there.
fn is_plain_in_govcloud(host: &str, dual_stack: bool) -> bool {
    match host {
        "events" => true,
        "identitystore" | "logs" => !dual_stack,
        _ => false,
    }
}

/// The endpoint that the environment or a profile sets for this service, else for all services.
pub fn configured_endpoint(config: &SdkConfig, id: &str) -> Option<String> {
    let for_all = config.endpoint_url().map(str::to_owned);
    if config.get_origin("endpoint_url").is_client_config() {
        return for_all;
    }
    let key = ServiceConfigKey::builder().service_id(id).env("AWS_ENDPOINT_URL").profile("endpoint_url").build();
    config.service_config().and_then(|services| services.load_config(key.ok()?)).or(for_all)
}
