//! The lock of a state in a team's DynamoDB table, as the `s3` backend keeps it: `LockID` names the state, and `Info` the holder.

use aws_config::Region;
use aws_sdk_dynamodb::Client;
use aws_sdk_dynamodb::types::AttributeValue;

use super::{Aws, failed, failed_on};
use crate::cloud::LockItem;
use crate::error::Result;

const ID: &str = "LockID";
const INFO: &str = "Info";

impl Aws {
    fn dynamodb(&self, item: LockItem<'_>) -> Client {
        let config = aws_sdk_dynamodb::config::Builder::from(&self.shared).region(Region::new(item.region.to_owned()));
        Client::from_conf(config.build())
    }

    pub(super) fn get_lock(&self, item: LockItem<'_>) -> Result<Option<String>> {
        let request = self.dynamodb(item).get_item().table_name(item.table).key(ID, AttributeValue::S(item.id.into()));
        let found = self.wait(request.consistent_read(true).send());
        let found = found.map_err(|error| failed_on("GetItem", &item.table, Some(item.table.to_owned()), &error))?;

        // The item alone is the lock, whatever it says about its holder.
        Ok(found.item.map(|lock| lock.get(INFO).and_then(|info| info.as_s().ok()).cloned().unwrap_or_default()))
    }

    pub(super) fn delete_lock(&self, item: LockItem<'_>, info: &str) -> Result<bool> {
        let request = self
            .dynamodb(item)
            .delete_item()
            .table_name(item.table)
            .key(ID, AttributeValue::S(item.id.into()))
            .condition_expression(format!("{INFO} = :info"))
            .expression_attribute_values(":info", AttributeValue::S(info.into()));

        match self.wait(request.send()) {
            Ok(_) => Ok(true),
            Err(error) if error.as_service_error().is_some_and(|one| one.is_conditional_check_failed_exception()) => {
                Ok(false)
            }
            Err(error) => Err(failed("DeleteItem", &item.table, &error)),
        }
    }
}
