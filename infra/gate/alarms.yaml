# The table of alarms. Each has a section in docs/reference/alarms.md. The alarms on the errors of functions are made from functions.yaml.
# `Alarm` in infra/render.py explains the columns and has their defaults.

# Audit
Tampering:
  name: audit-tampering
  description: An event in plangate's audit log was changed, replaced or removed.
  metric: AuditTampering
Gap:
  name: audit-gaps
  description: The audit table's stream did not deliver some events to the audit archive. A scheduled backfill has copied them.
  metric: AuditGaps
  period: 3600
ArchiveBehind:
  name: audit-behind
  description: The audit archive is at least 15 minutes behind the audit table.
  metric: AWS/Lambda IteratorAge
  by: {FunctionName: "!Ref ArchiveFunction"}
  statistic: Maximum
  threshold: 900000
ArchiveFailures:
  name: archive-failures
  description: The Lambda function `archive` stopped retrying a batch of audit events that it could not copy to the audit archive.
  metric: AWS/SQS ApproximateNumberOfMessagesVisible
  by: {QueueName: "!GetAtt ArchiveFailures.QueueName"}
  statistic: Maximum

# Runs
RunsFailing:
  name: runs-failing
  description: A run failed because of an error in plangate itself.
  metric: RunsFailed
  by: {Class: gate}
TasksFailing:
  name: tasks-failing
  description: The ECS task or the Step Functions execution of a run stopped prematurely. Nothing was applied.
  metric: RunsFailed
  by: {Class: task}
RunsUnsound:
  name: runs-unsound
  description: plangate stopped a run because a stored object, the runner's work order or receipt, or an identity did not match the run's record.
  metric: RunsFailed
  by: {Class: integrity}
WorkspaceClosed:
  name: workspace-closed
  description: The result of an apply is unknown, so its workspace is quarantined.
  metric: LocksClosed
StateLocked:
  name: state-locked
  description: After an apply, the state was still locked. Further applies of the workspace fail until the lock is removed.
  metric: StatesLeftLocked
Unreadable:
  name: items-unreadable
  description: The record of an open run or the lock of its workspace is corrupt, and has to be repaired by hand.
  metric: ItemsUnreadable
LockHeld:
  name: locks-held
  description: A run has held its workspace's lock for at least 15 minutes past the run's time limit.
  metric: LockOverdue
  statistic: Maximum
  threshold: 900

# The sweeper
RunsReaped:
  name: runs-reaped
  description: plangate's periodic cleanup (the function `sweep`) closed a run whose Step Functions execution had stopped without finishing the run.
  metric: RunsReaped
SweepFailing:
  name: runs-not-seen-to
  description: For the last 15 minutes, every pass of plangate's periodic cleanup (the function `sweep`) failed to process at least one unfinished run.
  metric: RunsNotSeenTo
  statistic: Minimum
  period: 900
SweeperSilent:
  name: sweeper-silent
  description: plangate's periodic cleanup (the function `sweep`) has not finished a pass in the last 15 minutes, so crashed runs keep their locks.
  metric: Sweeps
  period: 900
  comparison: LessThanThreshold
  missing_data: breaching

# The API, and functions as a whole
ApiFailing:
  name: api-failing
  description: A request to plangate's API failed with an internal error.
  metric: Refusals
  by: {Reason: internal}
Throttled:
  name: functions-throttled
  description: Lambda has throttled functions in this account and region for 15 minutes, because the concurrency limit is reached.
  metric: AWS/Lambda Throttles
  evaluation_periods: 3

# Pull requests
PullRequestsFailures:
  name: pull-requests-failures
  description: The Lambda function `pull-requests` stopped retrying some updates, so pull requests may show an outdated status.
  condition: HasForge
  metric: AWS/SQS ApproximateNumberOfMessagesVisible
  by: {QueueName: "!GetAtt PullRequestsFailures.QueueName"}
  statistic: Maximum
PullRequestsBehind:
  name: pull-requests-behind
  description: plangate's updates to pull requests are at least 15 minutes behind.
  condition: HasForge
  metric: AWS/Lambda IteratorAge
  by: {FunctionName: "!Ref PullRequestsFunction"}
  statistic: Maximum
  threshold: 900000

# Announcements, Slack and forges
AnnounceFailures:
  name: announce-failures
  description: The Lambda function `announce` stopped retrying some status changes of runs, so they were not published to EventBridge.
  metric: AWS/SQS ApproximateNumberOfMessagesVisible
  by: {QueueName: "!GetAtt AnnounceFailures.QueueName"}
  statistic: Maximum
AnnounceBehind:
  name: announce-behind
  description: Status changes of runs are published to EventBridge at least 15 minutes late.
  metric: AWS/Lambda IteratorAge
  by: {FunctionName: "!Ref AnnounceFunction"}
  statistic: Maximum
  threshold: 900000
CallbacksRefused:
  name: callbacks-refused
  description: plangate rejected ten or more requests from Slack, GitHub or GitLab in five minutes (bad signature, replay, invalid content or unknown user).
  condition: HasSlackOrForge
  metric: CallbacksRefused
  threshold: 10
NotificationsFailing:
  name: notifications-failed
  description: Slack, GitHub or GitLab did not accept a message about a run.
  condition: HasSlackOrForge
  metric: NotificationsFailed
SlackThrottled:
  name: slack-throttled
  description: More Slack interactions arrived at once than SlackConcurrency allows.
  condition: HasSlack
  metric: AWS/Lambda Throttles
  by: {FunctionName: "!Ref SlackFunction"}
