# The table of functions. Each row makes a role, a function, an alarm on its errors, and two outputs (function.yaml.j2).
# `infra/README.md` has the recipe for a new one; `Function` in infra/render.py explains the columns.
functions:
  # Steps of a run, in their order
  admit:
    description: checks that the bundle is present and intact, and takes the workspace's lock or a place in its queue.
    step: true
    memory: 512
    timeout: 120
    shared_policies: [MissingObjectsPolicy, RunEnderPolicy, RecallPolicy]
  prepare:
    description: writes the plan's work order.
    step: true
    memory: 256
    timeout: 60
    shared_policies: [MissingObjectsPolicy]
  intake:
    description: verifies and records the plan's receipt.
    step: true
    memory: 512
    timeout: 60
    shared_policies: [MissingObjectsPolicy, RunEnderPolicy]
    variables: [PLANGATE_LONGEST_PLAN_EXPIRY]
  project:
    description: makes the projection of a plan document. Only project and guard read plan documents.
    step: true
    memory: 3008
    timeout: 300
    shared_policies: [MissingObjectsPolicy, RunEnderPolicy]
  guard:
    description: >-
      applies the guardrails to the plan document. It makes the projection again and does not trust the stored one. For api, it tries a
      policy on a past run, and records nothing.
    step: true
    memory: 3008
    timeout: 300
    shared_policies: [MissingObjectsPolicy, RunEnderPolicy]
    variables: [PLANGATE_RESOURCES]
  review:
    description: sends the projection to the workspace's reviewer, and records automatic approvals.
    step: true
    memory: 512
    timeout: 300
    variables: [PLANGATE_AUTOMATIC_APPROVALS]
    shared_policies: [MissingObjectsPolicy]
  request-approval:
    description: >-
      records the task token of a run that waits, and resumes the run if it was decided meanwhile. It proposes the check before an apply, and
      the fresh run after a check that differs.
    step: true
    memory: 256
    timeout: 60
    shared_policies: [RunEnderPolicy]
    variables: [PLANGATE_MACHINE_PLAN_ONLY, PLANGATE_MACHINE_APPLICABLE]
  authorize:
    description: writes and signs the apply order. No other role can sign with its key.
    step: true
    memory: 256
    timeout: 60
    shared_policies: [MissingObjectsPolicy, RunEnderPolicy, RecallPolicy]
    variables: [PLANGATE_ORDER_KEY]
  conclude:
    description: determines the final status of a run from its record and the exchange.
    step: true
    memory: 512
    timeout: 300
    shared_policies: [MissingObjectsPolicy, RunEnderPolicy, OutcomePolicy]
    own_policy: false
    variables: [PLANGATE_CLUSTER, PLANGATE_LOG_GROUP]

  # Requests of people and clients
  api:
    description: answers the HTTP API.
    memory: 512
    timeout: 29
    concurrency: Api
    shared_policies: [MissingObjectsPolicy, RecallPolicy]
    variables:
    - PLANGATE_MACHINE_PLAN_ONLY
    - PLANGATE_MACHINE_APPLICABLE
    - PLANGATE_CLUSTER
    - PLANGATE_LOG_GROUP
    - PLANGATE_ADMINISTRATOR
    - PLANGATE_ENGINES
    - PLANGATE_PLATFORM
    - PLANGATE_LONGEST_PLAN_EXPIRY
    - PLANGATE_LINK_KEY
    - PLANGATE_PAGES
    - PLANGATE_FORGES
    - PLANGATE_CONFIGURATION_REVIEW
    - PLANGATE_CONSOLE
    - PLANGATE_CONSOLE_DECISIONS
    - PLANGATE_CONSOLE_ISSUER
    - PLANGATE_PULL_REQUEST_DECISIONS
    - PLANGATE_SLACK_BOT_TOKEN
    - PLANGATE_SLACK_REVIEW_LINKS
    - PLANGATE_SLACK_FAILURE_LINKS
  console:
    description: shows runs and workspaces to people who have signed in. It changes a run only with ConsoleDecisions or ConsoleActions, and never a document.
    condition: HasConsole
    calls_out: true
    memory: 1024 # for processor time, as page
    timeout: 29
    shared_policies: [MissingObjectsPolicy]
    variables:
    - PLANGATE_CONSOLE
    - PLANGATE_CONSOLE_ACTIONS
    - PLANGATE_CONSOLE_DECISIONS
    - PLANGATE_CONSOLE_ERRORS
    - PLANGATE_CONSOLE_LOGS
    - PLANGATE_CONSOLE_ISSUER
    - PLANGATE_CONSOLE_CLIENT
    - PLANGATE_CONSOLE_SECRET
    - PLANGATE_CONSOLE_READERS
    - PLANGATE_PULL_REQUEST_DECISIONS
    - PLANGATE_SLACK_BOT_TOKEN
    - PLANGATE_SLACK_REVIEW_LINKS
    - PLANGATE_SLACK_FAILURE_LINKS
    - PLANGATE_ADMINISTRATOR
    - PLANGATE_MACHINE_PLAN_ONLY
    - PLANGATE_MACHINE_APPLICABLE
    - PLANGATE_CLUSTER
    - PLANGATE_LOG_GROUP
  page:
    description: shows the change of a run to people who have its link. It verifies the link before it reads anything, and writes nothing.
    condition: HasPages
    memory: 1024 # for processor time: it draws thousands of changes while a person waits
    timeout: 29
    variables: [PLANGATE_PAGE_KEY, PLANGATE_CONSOLE]
  purge:
    description: deletes bundles, plans and logs with a secret, for the first administrator, and on a schedule the bundles that were never planned. No other role may.
    memory: 256
    timeout: 300
    variables: [PLANGATE_ADMINISTRATOR]
  test-reviewer:
    description: asks the reviewer of a workspace once about a made-up plan, for an administrator. It changes nothing.
    memory: 512
    timeout: 29
    variables: [PLANGATE_ADMINISTRATOR]
  slack:
    description: >-
      handles interactions in Slack. The role reads the signing secrets, and the bot's token for dialogs and review links.
    condition: HasSlack
    calls_out: true
    memory: 1024 # for processor time, which Lambda assigns by memory: a cold start must answer within Slack's three seconds
    timeout: 120 # for a batch of 100 runs. The function itself ends a request of Slack in time
    concurrency: Slack
    shared_policies: [RecallPolicy]
    variables:
    - PLANGATE_MACHINE_APPLICABLE
    - PLANGATE_SLACK_SIGNING_SECRET
    - PLANGATE_SLACK_PREVIOUS_SECRET
    - PLANGATE_SLACK_BOT_TOKEN
    - PLANGATE_SLACK_API
    - PLANGATE_SLACK_REVIEW_LINKS
    - PLANGATE_SLACK_FAILURE_LINKS
    - PLANGATE_CONSOLE
    - PLANGATE_CONFIGURATION_REVIEW
  webhook:
    description: >-
      verifies requests of GitHub and GitLab about pull requests, and writes an item that wakes pull-requests. It reads no other item.
    condition: HasForge
    memory: 512 # for processor time: the forges wait ten seconds for an answer, also of a cold start
    timeout: 9
    variables: [PLANGATE_GITHUB_HOST, PLANGATE_GITHUB_SECRET, PLANGATE_GITLAB_URL, PLANGATE_GITLAB_SECRET]

  # Background work
  sweep:
    description: ends crashed runs, resumes runs whose wake-up was lost, and starts runs that never started.
    memory: 512
    timeout: 280
    concurrency: Sweep
    shared_policies: [MissingObjectsPolicy, RunEnderPolicy, OutcomePolicy]
    variables: [PLANGATE_MACHINE_PLAN_ONLY, PLANGATE_MACHINE_APPLICABLE, PLANGATE_CLUSTER, PLANGATE_LOG_GROUP, PLANGATE_TASK_DEFINITION]
  drift:
    description: proposes plan-only runs for periodic drift checks, after changed outputs, and to confirm applies. It starts nothing else, and writes neither locks nor documents.
    memory: 512
    timeout: 280
    shared_policies: [MissingObjectsPolicy]
    variables: [PLANGATE_MACHINE_PLAN_ONLY]
  configure:
    description: >-
      carries out the changes of the configuration that a second person has accepted, and ends those that were rejected or have lapsed. At an
      upgrade, it migrates the stored data.
    memory: 512
    timeout: 280
    shared_policies: [RecallPolicy]
    variables: [PLANGATE_MACHINE_PLAN_ONLY, PLANGATE_MACHINE_APPLICABLE, PLANGATE_CONFIGURATION_REVIEW]
  archive:
    description: copies each event from the audit table's stream to the locked bucket and, on a schedule, the events that the stream did not deliver.
    memory: 512
    timeout: 300
    variables: [PLANGATE_ARCHIVE]
  witness:
    description: records on a schedule, in the locked bucket, where the audit chains end, and copies these records to another account if there is a bucket.
    memory: 512
    timeout: 280
    variables: [PLANGATE_ARCHIVE, PLANGATE_WITNESSES]
  announce:
    description: publishes each change of a run's status on an event bus. It reads the same stream as archive; a stream serves these two readers and no third.
    memory: 256
    timeout: 60
    variables: [PLANGATE_EVENT_BUS]
  notify:
    description: sends messages to Slack. It follows the main table's stream; nothing waits for it, and it changes no run.
    condition: HasSlack
    calls_out: true
    memory: 256
    timeout: 60 # shorter than HOLD_SECONDS in functions/src/notify, for which a message is reserved
    shared_policies: [MissingObjectsPolicy]
    variables:
    - PLANGATE_SLACK_BOT_TOKEN
    - PLANGATE_SLACK_API
    - PLANGATE_SLACK_RETRY_SECONDS
    - PLANGATE_SLACK_REVIEW_LINKS
    - PLANGATE_SLACK_FAILURE_LINKS
    - PLANGATE_CONSOLE_DECISIONS
    - PLANGATE_CONFIGURATION_CHANNEL
    - PLANGATE_LINK_KEY
    - PLANGATE_PAGES
    - PLANGATE_CONSOLE
  pull-requests:
    description: >-
      shows plans and applies in pull requests, carries out the commands in their comments, and ends replaced runs. It follows the main
      table's stream, and looks again on a schedule.
    condition: HasForge
    calls_out: true
    memory: 512
    timeout: 280
    shared_policies: [MissingObjectsPolicy, RecallPolicy]
    variables:
    - PLANGATE_MACHINE_PLAN_ONLY
    - PLANGATE_MACHINE_APPLICABLE
    - PLANGATE_LONGEST_PLAN_EXPIRY
    - PLANGATE_LINK_KEY
    - PLANGATE_PAGES
    - PLANGATE_CONSOLE
    - PLANGATE_GITHUB_APP
    - PLANGATE_GITHUB_HOST
    - PLANGATE_GITHUB_API
    - PLANGATE_GITHUB_KEY
    - PLANGATE_GITLAB_URL
    - PLANGATE_GITLAB_TOKEN
    - PLANGATE_CONSOLE_DECISIONS
    - PLANGATE_CONSOLE_ISSUER
    - PLANGATE_SLACK_BOT_TOKEN
    - PLANGATE_SLACK_REVIEW_LINKS
    - PLANGATE_SLACK_FAILURE_LINKS
    - PLANGATE_PULL_REQUEST_DECISIONS
    - PLANGATE_CONDENSE_PULL_REQUESTS

# What the environment variables contain. Every function has PLANGATE_TABLE, PLANGATE_AUDIT_TABLE and PLANGATE_BUCKET.
variables:
  PLANGATE_ADMINISTRATOR: "!Ref AdministratorRoleArn"
  PLANGATE_ARCHIVE: "!Ref ArchiveBucket"
  PLANGATE_AUTOMATIC_APPROVALS: "!Ref AutomaticApprovalsPerDay"
  PLANGATE_CLUSTER: "!Ref Cluster"
  PLANGATE_CONDENSE_PULL_REQUESTS: "!Ref CondenseWidePullRequests"
  PLANGATE_CONFIGURATION_CHANNEL: "!Ref ConfigurationChannel"
  PLANGATE_CONFIGURATION_REVIEW: "!Ref ConfigurationReview"
  PLANGATE_CONSOLE: {value: "!GetAtt ConsoleApi.ApiEndpoint", condition: HasConsole} # otherwise empty
  PLANGATE_CONSOLE_ACTIONS: "!Ref ConsoleActions"
  PLANGATE_CONSOLE_CLIENT: "!Ref ConsoleClientId"
  PLANGATE_CONSOLE_DECISIONS: "!Ref ConsoleDecisions"
  PLANGATE_CONSOLE_ERRORS: "!Ref ConsoleErrors"
  PLANGATE_CONSOLE_LOGS: "!Ref ConsoleLogs"
  PLANGATE_CONSOLE_ISSUER: "!Ref ConsoleIssuer"
  PLANGATE_CONSOLE_READERS: "!Ref ConsoleReaderGroup"
  PLANGATE_CONSOLE_SECRET: "!Ref ConsoleClientSecretParameter"
  PLANGATE_ENGINES: "!Ref RunnerEngines"
  PLANGATE_EVENT_BUS: "!Ref EventBusName"
  # The hosts of GitHub and GitLab, as far as plangate shows plans there
  PLANGATE_FORGES: >-
    !If [HasForge, !Join [",", [!If [HasGitHub, !Ref GitHubHost, !Ref AWS::NoValue],
    !If [HasGitLab, !Select [0, !Split [":", !Select [2, !Split ["/", !Ref GitLabUrl]]]], !Ref AWS::NoValue]]], !Ref AWS::NoValue]
  PLANGATE_GITHUB_API: "!Ref GitHubApiUrl"
  PLANGATE_GITHUB_APP: '!If [HasGitHub, !Ref GitHubAppId, ""]'
  PLANGATE_GITHUB_HOST: "!Ref GitHubHost"
  PLANGATE_GITHUB_KEY: '!If [HasGitHub, !If [FirstSignsForGitHub, !GetAtt GitHubKey.Arn, !GetAtt SecondGitHubKey.Arn], ""]'
  PLANGATE_GITHUB_SECRET: '!If [HasGitHub, !Ref GitHubWebhookSecretParameter, ""]'
  PLANGATE_GITLAB_SECRET: '!If [HasGitLab, !Ref GitLabWebhookSecretParameter, ""]'
  PLANGATE_GITLAB_TOKEN: '!If [HasGitLab, !Ref GitLabTokenParameter, ""]'
  PLANGATE_GITLAB_URL: "!Ref GitLabUrl"
  PLANGATE_LINK_KEY: '!If [HasPages, !GetAtt PageKey.Arn, ""]'
  PLANGATE_LOG_GROUP: "!Ref RunnerLogGroup"
  PLANGATE_LONGEST_PLAN_EXPIRY: "!Ref LongestPlanExpirySeconds"
  PLANGATE_MACHINE_APPLICABLE: "!Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable"
  PLANGATE_MACHINE_PLAN_ONLY: "!Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only"
  PLANGATE_ORDER_KEY: "!If [FirstSigns, !GetAtt OrderKey.Arn, !GetAtt SecondOrderKey.Arn]"
  PLANGATE_PAGES: '!If [HasPages, !GetAtt Api.ApiEndpoint, ""]'
  PLANGATE_PAGE_KEY: "!GetAtt PageKey.Arn"
  PLANGATE_PLATFORM: "!If [IsArm, linux_arm64, linux_amd64]"
  PLANGATE_PULL_REQUEST_DECISIONS: "!Ref PullRequestDecisions"
  # Resources of this stack whose names do not begin with GateName, by ARN
  PLANGATE_RESOURCES: >-
    !Join [",", [!Sub "arn:${AWS::Partition}:ecr:${AWS::Region}:${AWS::AccountId}:repository/${RunnerRepository}",
    !Sub "arn:${AWS::Partition}:apigateway:${AWS::Region}::/apis/${Api}",
    !If [HasConsole, !Sub "arn:${AWS::Partition}:apigateway:${AWS::Region}::/apis/${ConsoleApi}", !Ref AWS::NoValue],
    !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn],
    !If [MakesDocumentKey, !GetAtt DocumentKey.Arn, !Ref ExistingDocumentKeyArn],
    !If [FirstOrderKey, !GetAtt OrderKey.Arn, ""], !If [SecondOrderKey, !GetAtt SecondOrderKey.Arn, ""],
    !If [HasPages, !GetAtt PageKey.Arn, ""],
    !If [FirstGitHubKey, !GetAtt GitHubKey.Arn, !Ref AWS::NoValue], !If [SecondGitHubKey, !GetAtt SecondGitHubKey.Arn, !Ref AWS::NoValue]]]
  PLANGATE_SLACK_API: "!Ref SlackApiUrl"
  PLANGATE_SLACK_BOT_TOKEN: "!Ref SlackBotTokenParameter"
  PLANGATE_SLACK_FAILURE_LINKS: "!If [HasFailureLinks, ENABLED, DISABLED]"
  PLANGATE_SLACK_PREVIOUS_SECRET: "!Ref SlackPreviousSecretParameter"
  PLANGATE_SLACK_RETRY_SECONDS: "!Ref SlackRetrySeconds"
  PLANGATE_SLACK_REVIEW_LINKS: "!If [HasReviewLinks, ENABLED, DISABLED]"
  PLANGATE_SLACK_SIGNING_SECRET: "!Ref SlackSigningSecretParameter"
  PLANGATE_TASK_DEFINITION: "!Ref TaskDefinition"
  PLANGATE_WITNESSES: "!Ref WitnessCopyBucket"
