# The table of alarms. Each has a section in docs/operate/monitoring.md. The alarms on the errors of functions are made from functions.yaml.
# `Alarm` in infra/render.py explains the columns and has their defaults.

# Audit
Tampering:
  name: audit-tampering
  description: An audit event was changed, replaced or removed.
  metric: AuditTampering
Gap:
  name: audit-gaps
  description: The audit table's stream did not deliver events to the archive. A backfill has copied them.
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
  description: The function archive has given up on a batch of audit events.
  metric: AWS/SQS ApproximateNumberOfMessagesVisible
  by: {QueueName: "!GetAtt ArchiveFailures.QueueName"}
  statistic: Maximum

# Runs
RunsFailing:
  name: runs-failing
  description: A run failed because of a fault in plangate.
  metric: RunsFailed
  by: {Class: gate}
TasksFailing:
  name: tasks-failing
  description: A task or an execution of a run ended too early. Nothing was applied.
  metric: RunsFailed
  by: {Class: task}
RunsUnsound:
  name: runs-unsound
  description: An object, an order, an identity or a receipt of a run differs from its record, so plangate stopped the run.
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
  description: A run has held the lock of its workspace at least 15 minutes longer than it should.
  metric: LockOverdue
  statistic: Maximum
  threshold: 900

# The sweeper
RunsReaped:
  name: runs-reaped
  description: The sweeper ended a run whose execution had stopped without ending it.
  metric: RunsReaped
SweepFailing:
  name: runs-not-seen-to
  description: Every sweep of the last 15 minutes failed to process at least one open run.
  metric: RunsNotSeenTo
  statistic: Minimum
  period: 900
SweeperSilent:
  name: sweeper-silent
  description: No sweep has finished in the last 15 minutes.
  metric: Sweeps
  period: 900
  comparison: LessThanThreshold
  missing_data: breaching

# The API, and functions as a whole
ApiFailing:
  name: api-failing
  description: A request to the API failed with an internal error.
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
  description: The function pull-requests has given up on changes, so pull requests may show an earlier state.
  condition: HasForge
  metric: AWS/SQS ApproximateNumberOfMessagesVisible
  by: {QueueName: "!GetAtt PullRequestsFailures.QueueName"}
  statistic: Maximum
PullRequestsBehind:
  name: pull-requests-behind
  description: Pull requests show the state of at least 15 minutes ago.
  condition: HasForge
  metric: AWS/Lambda IteratorAge
  by: {FunctionName: "!Ref PullRequestsFunction"}
  statistic: Maximum
  threshold: 900000

# Announcements, Slack and forges
AnnounceFailures:
  name: announce-failures
  description: The function announce has given up on status changes of runs, so they are not announced.
  metric: AWS/SQS ApproximateNumberOfMessagesVisible
  by: {QueueName: "!GetAtt AnnounceFailures.QueueName"}
  statistic: Maximum
AnnounceBehind:
  name: announce-behind
  description: Status changes of runs are announced at least 15 minutes late.
  metric: AWS/Lambda IteratorAge
  by: {FunctionName: "!Ref AnnounceFunction"}
  statistic: Maximum
  threshold: 900000
CallbacksRefused:
  name: callbacks-refused
  description: Ten or more requests of Slack, GitHub or GitLab were refused in five minutes (bad signature, replay, invalid content or unknown user).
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
