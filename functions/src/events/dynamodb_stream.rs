//! A batch of changes from the stream of a DynamoDB table.

use std::collections::HashMap;

use plangate_control::ports::store::Key;
use plangate_control::ports::stream::{Image, TableChange};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// A batch, or the event of a schedule, which has no records.
#[derive(Debug, Deserialize)]
pub struct StreamEvent {
    #[serde(rename = "Records", default)]
    records: Option<Vec<Record>>,
    /// How many hours a schedule looks back, if it says so.
    pub hours: Option<u16>,
}

#[derive(Debug, Deserialize)]
struct Record {
    #[serde(rename = "eventID", default)]
    id: String,
    #[serde(rename = "eventName", default)]
    name: String,
    dynamodb: Change,
}

/// An item in DynamoDB's own JSON: `{"name": {"S": "text"}}`.
type Item = HashMap<String, HashMap<String, Value>>;

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Change {
    keys: Item,
    #[serde(default)]
    sequence_number: String,
    #[serde(default)]
    old_image: Option<Item>,
    #[serde(default)]
    new_image: Option<Item>,
}

/// The answer that makes Lambda deliver the records again from the named one on.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct StreamAnswer {
    batch_item_failures: Vec<Failure>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct Failure {
    item_identifier: String,
}

fn text<'a>(item: &'a Item, name: &str) -> Option<&'a str> {
    item.get(name)?.get("S")?.as_str()
}

impl StreamEvent {
    /// The changes with their images, in their order; `None` if the event comes from a schedule.
    ///
    /// # Errors
    /// A record has no keys or no image.
    pub fn changes(&self) -> Result<Option<Vec<TableChange>>, String> {
        self.records.as_ref().map(|records| records.iter().map(Record::change).collect()).transpose()
    }

    /// Whether the event comes from a schedule.
    pub const fn is_scheduled(&self) -> bool {
        self.records.is_none()
    }

    /// The keys of the items that were written and not deleted, in their order.
    pub fn written(&self) -> impl Iterator<Item = Key> {
        self.not_removed().filter_map(|(_, keys)| Some(Key::new(text(keys, "pk")?, text(keys, "sk")?)))
    }

    /// Their partition keys, each with the position of its record in the batch.
    pub fn written_at(&self) -> impl Iterator<Item = (usize, &str)> {
        self.not_removed().filter_map(|(position, keys)| Some((position, text(keys, "pk")?)))
    }

    fn not_removed(&self) -> impl Iterator<Item = (usize, &Item)> {
        let written = self.records.iter().flatten().enumerate().filter(|(_, record)| record.name != "REMOVE");
        written.map(|(position, record)| (position, &record.dynamodb.keys))
    }

    /// The answer that makes Lambda deliver the records again from the position `again_from` on.
    pub fn answer(&self, again_from: Option<usize>) -> StreamAnswer {
        let failed = again_from.and_then(|position| self.records.as_ref()?.get(position));
        let failure = |record: &Record| Failure { item_identifier: record.dynamodb.sequence_number.clone() };
        StreamAnswer { batch_item_failures: failed.into_iter().map(failure).collect() }
    }
}

impl Record {
    fn change(&self) -> Result<TableChange, String> {
        let Change { keys, old_image, new_image, .. } = &self.dynamodb;
        let key = |name: &str| {
            text(keys, name).map(str::to_owned).ok_or_else(|| format!("a record of the stream has no `{name}`"))
        };
        let (pk, sk) = (key("pk")?, key("sk")?);
        if old_image.is_none() && new_image.is_none() {
            return Err("a record of the stream has no image: the stream must carry both".to_owned());
        }
        let field = |item: &Item, name| text(item, name).map(str::to_owned);
        let image = |item: &Item| Image { event: field(item, "event"), digest: field(item, "digest") };
        let (before, after) = (old_image.as_ref().map(image), new_image.as_ref().map(image));
        Ok(TableChange { id: self.id.clone(), pk, sk, before, after })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn batch() -> StreamEvent {
        let event = json!({ "Records": [
            { "eventID": "1", "eventName": "INSERT", "eventSource": "aws:dynamodb", "dynamodb": {
                "Keys": { "pk": { "S": "gate" }, "sk": { "S": "0000000001" } }, "SequenceNumber": "101",
                "NewImage": { "pk": { "S": "gate" }, "sk": { "S": "0000000001" }, "event": { "S": "{}" }, "digest": { "S": "d" } } } },
            { "eventID": "2", "eventName": "REMOVE", "dynamodb": {
                "Keys": { "pk": { "S": "gone" }, "sk": { "S": "0000000001" } }, "SequenceNumber": "102",
                "OldImage": { "version": { "N": "1" } } } },
        ] });
        serde_json::from_value(event).unwrap()
    }

    #[test]
    fn a_batch_has_changes_and_a_schedule_has_none() {
        let changes = batch().changes().unwrap().unwrap();
        let image = Image { event: Some("{}".to_owned()), digest: Some("d".to_owned()) };
        let key = |pk: &str| (pk.to_owned(), "0000000001".to_owned());
        let ((pk, sk), (gone, first)) = (key("gate"), key("gone"));
        assert_eq!(
            changes,
            [
                TableChange { id: "1".to_owned(), pk, sk, before: None, after: Some(image) },
                TableChange { id: "2".to_owned(), pk: gone, sk: first, before: Some(Image::default()), after: None },
            ]
        );
        let schedule: StreamEvent = serde_json::from_str(r#"{"time":"2026-11-30T05:00:00Z"}"#).unwrap();
        assert!(schedule.changes().unwrap().is_none());
        let keys_only = r#"{"Records":[{"dynamodb":{"Keys":{"pk":{"S":"gate"},"sk":{"S":"1"}}}}]}"#;
        assert!(serde_json::from_str::<StreamEvent>(keys_only).unwrap().changes().is_err());
    }

    #[test]
    fn deleted_items_are_not_among_the_written_ones() {
        assert_eq!(batch().written().collect::<Vec<_>>(), [Key::new("gate", "0000000001")]);
    }

    #[test]
    fn the_answer_names_the_record_from_which_the_batch_is_repeated() {
        let answer = |position| serde_json::to_value(batch().answer(position)).unwrap();
        assert_eq!(answer(None), json!({ "batchItemFailures": [] }));
        assert_eq!(answer(Some(1)), json!({ "batchItemFailures": [{ "itemIdentifier": "102" }] }));
    }
}
