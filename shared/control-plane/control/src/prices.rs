//! The price file that the installer has stored.

use std::sync::Arc;

use plangate_policy_checks::prices::{MAX_PRICE_FILE_BYTES, Prices};
use plangate_records::protocol::keys::PRICES_KEY;

use crate::context::StepContext;
use crate::error::Error;
use crate::ports::objects::ObjectError;

/// A file that cannot be used counts as missing, which is a finding wherever a policy limits the cost.
pub(crate) async fn load(context: &StepContext<'_>) -> Result<Option<Arc<Prices>>, Error> {
    let prices = match context.objects.get(PRICES_KEY, None, MAX_PRICE_FILE_BYTES as u64).await {
        Ok(None) => return Ok(None),
        Ok(Some(object)) => Prices::parse_untrusted(&object.bytes, context.now).ok(),
        Err(ObjectError::TooLarge { .. }) => None,
        Err(error) => return Err(error.into()),
    };
    if prices.is_none() {
        tracing::warn!(key = PRICES_KEY, "the price file cannot be used");
    }
    Ok(prices.map(Arc::new))
}
