//! The event bus.

use async_trait::async_trait;
use aws_config::SdkConfig;
use plangate_aws::{Names, Service};
use plangate_control::ports::event_bus::{Accepted, EventBus};
use plangate_control::ports::workflow::WorkflowError;
use plangate_records::audit::announce::{Announcement, SOURCE};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::aws::error::kind;

const EVENTS: Names = Names { id: "EventBridge", host: "events", target: "AWSEvents" };

/// A bus of EventBridge.
#[derive(Debug, Clone)]
pub struct EventBridge {
    events: Service,
    bus: String,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Put {
    entries: Option<Vec<PutEntry>>,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
struct PutEntry {
    event_id: Option<String>,
    error_code: Option<String>,
}

impl EventBridge {
    /// The bus with this name.
    pub fn new(config: &SdkConfig, bus: String) -> Self {
        Self { events: Service::new(config, EVENTS), bus }
    }

    fn entry(&self, announcement: &Announcement) -> Result<Value, WorkflowError> {
        let detail = serde_json::to_string(announcement)
            .map_err(|_| WorkflowError { call: "PutEvents", error: "an announcement is not valid JSON".to_owned() })?;
        Ok(json!({
            "EventBusName": self.bus,
            "Source": SOURCE,
            "DetailType": announcement.detail_type(),
            "Time": announcement.at.unix_seconds(),
            "Detail": detail,
        }))
    }
}

#[async_trait]
impl EventBus for EventBridge {
    async fn put(&self, announcements: &[&Announcement]) -> Result<Vec<Accepted>, WorkflowError> {
        let entries = announcements.iter().map(|each| self.entry(each)).collect::<Result<Vec<_>, _>>()?;
        let answer: Result<Put, _> = self.events.call("PutEvents", &json!({ "Entries": entries })).await;
        let answer = answer.map_err(|error| WorkflowError { call: "PutEvents", error: kind(&error) })?;
        let entries = answer.entries.unwrap_or_default();
        // One result for each entry, in the same order. An entry without a result was not taken.
        let taken = |place: usize| match entries.get(place) {
            Some(PutEntry { event_id: Some(_), error_code: None }) => Ok(()),
            Some(entry) => Err(entry.error_code.clone().unwrap_or_else(|| "unknown".to_owned())),
            None => Err("unanswered".to_owned()),
        };
        Ok((0..announcements.len()).map(taken).collect())
    }
}
