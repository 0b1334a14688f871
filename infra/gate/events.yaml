# sweep runs on a schedule. Three events start it earlier for one run: its execution has failed or was stopped, its runner has written a receipt, or
# its task has failed or was stopped. The execution continues at the receipt, or at the end of a task without one or without an apply. The execution of a canceled run ends
# before its task, and the workspace is free only after both.
SweepRule:
  Type: AWS::Events::Rule
  Properties:
    Name: !Sub ${GateName}-sweep
    ScheduleExpression: rate(5 minutes)
    Targets: [{Id: sweep, Arn: !GetAtt SweepFunction.Arn, Input: "{}"}]
SweepPermission:
  Type: AWS::Lambda::Permission
  Properties: {FunctionName: !Ref SweepFunction, Action: lambda:InvokeFunction, Principal: events.amazonaws.com, SourceArn: !GetAtt SweepRule.Arn}
DeadRunRule:
  Type: AWS::Events::Rule
  Properties:
    Name: !Sub ${GateName}-dead-run
    EventPattern:
      source: [aws.states]
      detail-type: [Step Functions Execution Status Change]
      detail:
        status: [FAILED, ABORTED, TIMED_OUT]
        stateMachineArn: [!Ref MachinePlanOnly, !Ref MachineApplicable]
    Targets: [{Id: sweep, Arn: !GetAtt SweepFunction.Arn, InputTransformer: {InputPathsMap: {run: $.detail.name}, InputTemplate: '{"run": <run>}'}}]
DeadRunPermission:
  Type: AWS::Lambda::Permission
  Properties: {FunctionName: !Ref SweepFunction, Action: lambda:InvokeFunction, Principal: events.amazonaws.com, SourceArn: !GetAtt DeadRunRule.Arn}
ReceiptRule:
  Type: AWS::Events::Rule
  Properties:
    Name: !Sub ${GateName}-receipt
    EventPattern:
      source: [aws.s3]
      detail-type: [Object Created]
      detail:
        bucket: {name: [!Ref ExchangeBucket]}
        object: {key: [{prefix: receipts/}, {prefix: waiting/}]} # and the heartbeats of tasks that were started ahead
    Targets: [{Id: sweep, Arn: !GetAtt SweepFunction.Arn, InputTransformer: {InputPathsMap: {receipt: $.detail.object.key}, InputTemplate: '{"receipt": <receipt>}'}}]
ReceiptPermission:
  Type: AWS::Lambda::Permission
  Properties: {FunctionName: !Ref SweepFunction, Action: lambda:InvokeFunction, Principal: events.amazonaws.com, SourceArn: !GetAtt ReceiptRule.Arn}
StoppedTaskRule:
  Type: AWS::Events::Rule
  Properties:
    Name: !Sub ${GateName}-stopped-task
    EventPattern:
      source: [aws.ecs]
      detail-type: [ECS Task State Change]
      detail:
        clusterArn: [!GetAtt Cluster.Arn]
        lastStatus: [STOPPED]
        $or: # the runner ends with 0 only if the execution does not wait for that
        - stopCode: [{anything-but: EssentialContainerExited}]
        - containers: {exitCode: [{anything-but: 0}]}
    Targets: [{Id: sweep, Arn: !GetAtt SweepFunction.Arn, InputPath: $.detail}]
StoppedTaskPermission:
  Type: AWS::Lambda::Permission
  Properties: {FunctionName: !Ref SweepFunction, Action: lambda:InvokeFunction, Principal: events.amazonaws.com, SourceArn: !GetAtt StoppedTaskRule.Arn}

DriftRule:
  Type: AWS::Events::Rule
  Properties:
    Name: !Sub ${GateName}-drift
    ScheduleExpression: rate(15 minutes)
    Targets: [{Id: drift, Arn: !GetAtt DriftFunction.Arn, Input: "{}"}]
DriftPermission:
  Type: AWS::Lambda::Permission
  Properties: {FunctionName: !Ref DriftFunction, Action: lambda:InvokeFunction, Principal: events.amazonaws.com, SourceArn: !GetAtt DriftRule.Arn}

# drift is also called at the end of each execution that may have applied something. The schedule finds the applies of lost events.
ConfirmRule:
  Type: AWS::Events::Rule
  Properties:
    Name: !Sub ${GateName}-confirm
    EventPattern:
      source: [aws.states]
      detail-type: [Step Functions Execution Status Change]
      detail:
        status: [SUCCEEDED]
        stateMachineArn: [!Ref MachineApplicable]
    Targets: [{Id: drift, Arn: !GetAtt DriftFunction.Arn, InputTransformer: {InputPathsMap: {run: $.detail.name}, InputTemplate: '{"run": <run>}'}}]
ConfirmPermission:
  Type: AWS::Lambda::Permission
  Properties: {FunctionName: !Ref DriftFunction, Action: lambda:InvokeFunction, Principal: events.amazonaws.com, SourceArn: !GetAtt ConfirmRule.Arn}

ConfigureRule:
  Type: AWS::Events::Rule
  Properties:
    Name: !Sub ${GateName}-configure
    ScheduleExpression: rate(15 minutes)
    Targets: [{Id: configure, Arn: !GetAtt ConfigureFunction.Arn, Input: "{}"}]
ConfigurePermission:
  Type: AWS::Lambda::Permission
  Properties: {FunctionName: !Ref ConfigureFunction, Action: lambda:InvokeFunction, Principal: events.amazonaws.com, SourceArn: !GetAtt ConfigureRule.Arn}

# archive: a batch that fails is halved until the failing record is alone. After twelve hours at most, that record goes to the
# failure queue, and a backfill copies it from the table.
ArchiveMapping:
  Type: AWS::Lambda::EventSourceMapping
  Properties:
    FunctionName: !Ref ArchiveFunction
    EventSourceArn: !GetAtt AuditTable.StreamArn
    StartingPosition: TRIM_HORIZON
    BatchSize: 100
    BisectBatchOnFunctionError: true
    MaximumRetryAttempts: 100
    MaximumRecordAgeInSeconds: 43200
    DestinationConfig: {OnFailure: {Destination: !GetAtt ArchiveFailures.Arn}}
ArchiveFailures:
  Type: AWS::SQS::Queue
  Properties: {QueueName: !Sub "${GateName}-archive-failures", SqsManagedSseEnabled: true, MessageRetentionPeriod: 1209600}
# Each comparison of an event costs a request to KMS. So the hourly backfill looks back two hours, and only the daily one three days.
BackfillRule:
  Type: AWS::Events::Rule
  Properties:
    Name: !Sub ${GateName}-backfill
    ScheduleExpression: rate(1 hour)
    Targets: [{Id: archive, Arn: !GetAtt ArchiveFunction.Arn, Input: '{"hours": 2}'}]
BackfillPermission:
  Type: AWS::Lambda::Permission
  Properties: {FunctionName: !Ref ArchiveFunction, Action: lambda:InvokeFunction, Principal: events.amazonaws.com, SourceArn: !GetAtt BackfillRule.Arn}
DailyBackfillRule:
  Type: AWS::Events::Rule
  Properties:
    Name: !Sub ${GateName}-daily-backfill
    ScheduleExpression: rate(1 day)
    Targets: [{Id: archive, Arn: !GetAtt ArchiveFunction.Arn, Input: "{}"}]
DailyBackfillPermission:
  Type: AWS::Lambda::Permission
  Properties: {FunctionName: !Ref ArchiveFunction, Action: lambda:InvokeFunction, Principal: events.amazonaws.com, SourceArn: !GetAtt DailyBackfillRule.Arn}

ExpiryRule:
  Type: AWS::Events::Rule
  Properties:
    Name: !Sub ${GateName}-expiry
    ScheduleExpression: rate(1 day)
    Targets: [{Id: purge, Arn: !GetAtt PurgeFunction.Arn, Input: "{}"}]
ExpiryPermission:
  Type: AWS::Lambda::Permission
  Properties: {FunctionName: !Ref PurgeFunction, Action: lambda:InvokeFunction, Principal: events.amazonaws.com, SourceArn: !GetAtt ExpiryRule.Arn}

WitnessRule:
  Type: AWS::Events::Rule
  Properties:
    Name: !Sub ${GateName}-witness
    ScheduleExpression: !Ref WitnessRate
    Targets: [{Id: witness, Arn: !GetAtt WitnessFunction.Arn, Input: "{}"}]
WitnessPermission:
  Type: AWS::Lambda::Permission
  Properties: {FunctionName: !Ref WitnessFunction, Action: lambda:InvokeFunction, Principal: events.amazonaws.com, SourceArn: !GetAtt WitnessRule.Arn}

# announce: new events of runs only. An overwritten event is no change of a run, and archive reports it. The function returns the record from
# which Lambda has to retry; a record that still fails after twelve hours goes to the failure queue.
AnnounceMapping:
  Type: AWS::Lambda::EventSourceMapping
  Properties:
    FunctionName: !Ref AnnounceFunction
    EventSourceArn: !GetAtt AuditTable.StreamArn
    StartingPosition: TRIM_HORIZON
    BatchSize: 100
    BisectBatchOnFunctionError: true
    FunctionResponseTypes: [ReportBatchItemFailures]
    MaximumRetryAttempts: 100
    MaximumRecordAgeInSeconds: 43200
    FilterCriteria: {Filters: [{Pattern: '{"eventName":["INSERT"],"dynamodb":{"Keys":{"pk":{"S":[{"prefix":"run/"}]}}}}'}]}
    DestinationConfig: {OnFailure: {Destination: !GetAtt AnnounceFailures.Arn}}
AnnounceFailures:
  Type: AWS::SQS::Queue
  Properties: {QueueName: !Sub "${GateName}-announce-failures", SqsManagedSseEnabled: true, MessageRetentionPeriod: 1209600}

# notify: one change at a time, in order for each item. A change that fails delays the later ones only as long as it is retried.
NotifySource:
  Type: AWS::Lambda::EventSourceMapping
  Condition: HasSlack
  Properties:
    FunctionName: !Ref NotifyFunction
    EventSourceArn: !GetAtt MainTable.StreamArn
    StartingPosition: LATEST
    BatchSize: 1
    ParallelizationFactor: 5
    MaximumRecordAgeInSeconds: 7200
    FilterCriteria:
      Filters:
      - Pattern: '{"eventName":["INSERT","MODIFY"],"dynamodb":{"Keys":{"pk":{"S":[{"prefix":"RUN#"},{"prefix":"WORD#"},"CHANGES",{"prefix":"DEC#chg-"}]}}}}'
      - Pattern: '{"eventName":["INSERT"],"dynamodb":{"Keys":{"pk":{"S":[{"prefix":"WS#"}]},"sk":{"S":[{"prefix":"NEWS#"}]}}}}'
      - Pattern: '{"eventName":["INSERT","MODIFY"],"dynamodb":{"Keys":{"pk":{"S":[{"prefix":"PULL#"}]},"sk":{"S":["CHECKLISTS"]}}}}'

# pull-requests: reports of pipelines, wake-ups by webhooks, and changes of runs. Its schedule finds the pull requests of lost webhooks. The main table's stream
# serves notify and pull-requests, and no third reader.
PullRequestsSource:
  Type: AWS::Lambda::EventSourceMapping
  Condition: HasForge
  Properties:
    FunctionName: !Ref PullRequestsFunction
    EventSourceArn: !GetAtt MainTable.StreamArn
    StartingPosition: LATEST
    BatchSize: 100
    MaximumBatchingWindowInSeconds: 1
    ParallelizationFactor: 5
    BisectBatchOnFunctionError: true
    FunctionResponseTypes: [ReportBatchItemFailures]
    MaximumRetryAttempts: 20
    MaximumRecordAgeInSeconds: 3600
    FilterCriteria:
      Filters:
      - Pattern: '{"eventName":["INSERT","MODIFY"],"dynamodb":{"Keys":{"pk":{"S":[{"prefix":"EVENT#"},{"prefix":"REPORT#"},{"prefix":"RUN#"}]}}}}'
      - Pattern: '{"eventName":["INSERT","MODIFY"],"dynamodb":{"Keys":{"pk":{"S":[{"prefix":"NOTICE#"}]},"sk":{"S":["FAILURE#POSTED"]}}}}'
    DestinationConfig: {OnFailure: {Destination: !GetAtt PullRequestsFailures.Arn}}
PullRequestsFailures:
  Type: AWS::SQS::Queue
  Condition: HasForge
  Properties: {QueueName: !Sub "${GateName}-pull-requests-failures", SqsManagedSseEnabled: true, MessageRetentionPeriod: 1209600}
PullRequestsRule:
  Type: AWS::Events::Rule
  Condition: HasForge
  Properties:
    Name: !Sub ${GateName}-pull-requests
    ScheduleExpression: rate(5 minutes)
    Targets: [{Id: pull-requests, Arn: !GetAtt PullRequestsFunction.Arn, Input: "{}"}]
PullRequestsPermission:
  Type: AWS::Lambda::Permission
  Condition: HasForge
  Properties: {FunctionName: !Ref PullRequestsFunction, Action: lambda:InvokeFunction, Principal: events.amazonaws.com, SourceArn: !GetAtt PullRequestsRule.Arn}
