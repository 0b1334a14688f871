//! How long a call of AWS may go unanswered. Without a limit, the SDK never repeats a call that has stalled.

use std::time::Duration;

use aws_config::SdkConfig;
use aws_config::timeout::TimeoutConfig;

/// Two attempts fit into the 29 seconds of the API.
pub(super) fn usual() -> TimeoutConfig {
    TimeoutConfig::builder().read_timeout(Duration::from_secs(12)).build()
}

/// For functions and models, which answer when their work is done.
pub(super) fn patient(config: &SdkConfig) -> SdkConfig {
    let timeouts = config.timeout_config().map_or_else(TimeoutConfig::builder, TimeoutConfig::to_builder);
    config.to_builder().timeout_config(timeouts.disable_read_timeout().build()).build()
}
