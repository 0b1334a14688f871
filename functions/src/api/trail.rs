//! Queries for CloudTrail that find who changed a state outside plangate. plangate detects the change, CloudTrail has the identity.

use plangate_api::SuggestedCommand;
use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_records::settings::workspace::WorkspaceSpec;

/// How long before a change its role may have been assumed, in seconds: the longest session that IAM allows.
const SESSION: u32 = 12 * 3600;

/// The queries for a change between `from` and `to`.
pub(crate) fn queries(
    workspace: &WorkspaceId,
    spec: &WorkspaceSpec,
    from: Timestamp,
    to: Timestamp,
) -> Vec<SuggestedCommand> {
    let taken = from.minus_seconds(SESSION);
    let role = format!("role/plangate/break-glass/{workspace}-break-glass");
    let state = spec.applied_state();
    let (region, bucket, key) = (&spec.state.region, &state.bucket, &state.key);
    let events = format!(
        "aws cloudtrail lookup-events --region {region} --start-time {taken} --end-time {to} \
         --lookup-attributes AttributeKey=EventName,AttributeValue=AssumeRole \
         --query \"Events[?contains(CloudTrailEvent, '{role}')].[EventTime, Username, CloudTrailEvent]\" --output text"
    );
    let query = format!(
        "SELECT eventtime, useridentity.arn AS who, eventname, requestparameters, sourceipaddress FROM cloudtrail_logs \
         WHERE (eventname = 'AssumeRole' AND eventtime BETWEEN '{taken}' AND '{to}' \
         AND json_extract_scalar(requestparameters, '$.roleArn') LIKE '%:{role}') \
         OR (eventname IN ('PutObject', 'CopyObject', 'CompleteMultipartUpload', 'DeleteObject', 'DeleteObjects') \
         AND eventtime BETWEEN '{from}' AND '{to}' \
         AND json_extract_scalar(requestparameters, '$.bucketName') = '{}' \
         AND coalesce(json_extract_scalar(requestparameters, '$.key'), '{key}') = '{key}') ORDER BY eventtime",
        quoted(bucket),
        key = quoted(key)
    );
    vec![
        SuggestedCommand {
            what: "sessions of the workspace's break-glass role (covers the last 90 days; repeat the query in the \
                 region of the STS endpoint that your users call, which is us-east-1 for the global endpoint)"
                .to_owned(),
            command: events,
        },
        SuggestedCommand {
            what:
                "break-glass sessions and all writes to the state object, as an Athena query (writes require a trail \
                 that records S3 data events)"
                    .to_owned(),
            command: query,
        },
    ]
}

/// Text inside quotes of SQL.
fn quoted(text: &str) -> String {
    text.replace('\'', "''")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_window_reaches_back_a_session_for_who_took_the_role_and_no_further_for_who_wrote() {
        let id = WorkspaceId::new([5; 10]);
        let spec = serde_json::from_value(serde_json::json!({
            "name": "payments", "engine": {"name": "opentofu", "version": "1.11.6"},
            "state": {"bucket": "plangate-ws-x", "key": "state/it's.tfstate", "region": "eu-central-1"},
            "plan_role": "p", "apply_role": "a", "sealed_bucket": "b", "sealed_key": "k", "policy": "default"
        }));
        let at = |text: &str| text.parse::<Timestamp>().unwrap();
        let asked = queries(&id, &spec.unwrap(), at("2026-11-30T05:00:00Z"), at("2026-11-30T06:00:00Z"));
        let [events, query] = asked.as_slice() else { panic!("{asked:?}") };
        for part in
            ["--start-time 2026-11-29T17:00:00Z", "--end-time 2026-11-30T06:00:00Z", &format!("{id}-break-glass")]
        {
            assert!(events.command.contains(part), "{part}: {}", events.command);
        }
        let written = "BETWEEN '2026-11-30T05:00:00Z' AND '2026-11-30T06:00:00Z'";
        for part in [written, "'$.bucketName') = 'plangate-ws-x'", "'state/it''s.tfstate'"] {
            assert!(query.command.contains(part), "{part}: {}", query.command);
        }
    }
}
