# Rendered by `make templates` from infra/gate/. Change the sources, not this file.
AWSTemplateFormatVersion: "2010-09-09"
Description: plangate, the control plane of one account and region.

# IAM does not see the condition of a DynamoDB write. Inside a transaction, a stolen function role can overwrite the items that it writes anyway,
# those of all runs, and their audit items. Point-in-time recovery, the streams and the chain of digests show that afterwards.
# IAM does not see the command and environment that RunTask overrides either. The image's entry point is fixed and accepts only workspace, run and
# phase.
# Each release needs another CodePrefix, because CloudFormation does not notice that an object in the bucket has changed.

Metadata:
  Reasons: # for each statement with Resource "*", by its Sid
    AnyTaskToken: A callback names a task token, and states:SendTaskSuccess knows no narrower resource. A token only wakes; the record decides.
    AnyTokenOfAFailedStart: states:SendTaskFailure knows no narrower resource. The execution then starts a task again, or concludes from the record.
    AnyTaskOfTheCluster: ecs:ListTasks has no task resource; the condition holds it to the gate's cluster.
    AnyWorkgroupName: Athena's console lists workgroups and catalogs, and these actions know no resource. They return names.
    ConnectToTheSubnets: Lambda creates the network interfaces, whose names nobody knows before, and ec2:Describe* knows no resource. The function's own code is refused.
    SendTraces: X-Ray knows no resource of a trace. What is sent is times, names of functions and states, and ids.
    AnyRegistryToken: ecr:GetAuthorizationToken knows no resource; what may be pulled is named in the next statement.

Parameters:
  GateName:
    Type: String
    Default: plangate
    AllowedPattern: "[a-z][a-z0-9]{1,15}"
    Description: >-
      Name of this plangate installation, and the prefix of all its resource names. It must be unique in the account across all regions, because IAM roles are
      global.
  CodeBucket:
    Type: String
    Description: S3 bucket in this region that holds the release, which includes the Lambda packages and the state machine definition (run.asl.json).
  CodePrefix:
    Type: String
    AllowedPattern: ".*[^/]"
    Description: Key prefix of one release in CodeBucket, for example releases/1.0.0.
  Architecture: {Type: String, Default: arm64, AllowedValues: [arm64, x86_64], Description: "CPU architecture of the Lambda functions and of the runner, the container that runs OpenTofu or Terraform. `plangate-install` sets this."}
  RunnerImage:
    Type: String
    Description: Container image that runs OpenTofu or Terraform (the runner image), referenced by its digest. `plangate-install` sets this.
  RunnerRepository:
    Type: String
    Default: plangate-runner
    Description: ECR repository in this account from which the runner image is pulled.
  RunnerEngines:
    Type: String
    Default: ""
    Description: >-
      OpenTofu and Terraform versions in the runner image, for example "opentofu 1.11.4,terraform 1.11.4". Unless this list is empty, the API warns about a
      workspace whose `engine` is not in it. `plangate-install` sets this.
  # A parameter, because that is where the deployment tools of older releases look before they refuse a downgrade.
  RecordFormat:
    Type: String
    Default: "9"
    AllowedValues: ["9"]
    Description: Version of the stored data that this release reads. It is not a setting, and has only this value.
  EarlierTaskDefinitions:
    Type: CommaDelimitedList
    Default: ""
    AllowedPattern: "|arn:[a-z-]+:ecs:[a-z0-9-]+:[0-9]{12}:task-definition/.+:[0-9]+"
    Description: >-
      Earlier ECS task definitions of the runner that stay allowed after an update, because runs in progress still use them. Each is a previous value of the
      output TaskDefinition. `plangate-install` sets this.
  OrderKeys:
    Type: String
    Default: first
    AllowedValues: [first, first-second, second-first, second]
    Description: >-
      Which of the two KMS keys for signing work orders exist. A work order tells the runner to apply an approved plan. plangate signs with the key that the value
      lists first. Change this to rotate the key (docs/operate/key-rotation.md).
  RunnerCpu: {Type: String, Default: "1024", Description: "CPU units of the Fargate task that runs a plan or an apply, unless the workspace sets `task_size`. 1024 units are one vCPU."}
  RunnerMemory: {Type: String, Default: "4096", Description: "Memory in MiB of the Fargate task that runs a plan or an apply, unless the workspace sets `task_size`."}
  AdministratorRoleArn:
    Type: String
    AllowedPattern: "arn:[a-z-]+:iam::[0-9]{12}:role/.+"
    Description: IAM role of the first administrator, which is allowed to create and change workspaces, policies and grants (permissions in plangate).
  ConfigurationReview:
    Type: String
    Default: DISABLED
    AllowedValues: [ENABLED, DISABLED]
    Description: >-
      Whether a change that relaxes a control requires a second administrator. This covers changes to workspaces, policies, grants and principals
      (docs/guides/second-administrator.md). `plangate-install` enables this when you choose a production installation.
  VpcId: {Type: String, Default: "", Description: "VPC in which plans and applies run. If empty, the stack creates a VPC with two public subnets in the region's first two availability zones, and allows only outbound HTTPS. Some zones of us-west-1 and ap-northeast-1 do not have Fargate, so specify a VPC in those regions (docs/operate/network.md#use-your-own-subnets)."}
  Subnets: {Type: CommaDelimitedList, Default: "", Description: "Subnets of VpcId in which plans and applies run."}
  FunctionSubnets:
    Type: String
    Default: ""
    AllowedPattern: "|subnet-[0-9a-f]+(,subnet-[0-9a-f]+){0,15}"
    Description: >-
      Subnets for the functions that call GitHub, GitLab, Slack or the identity provider, separated by commas. They must reach these services and the APIs of AWS.
      If empty, the functions are in no VPC.
  FunctionSecurityGroups:
    Type: String
    Default: ""
    AllowedPattern: "|sg-[0-9a-f]+(,sg-[0-9a-f]+){0,4}"
    Description: One to five security groups for the functions in FunctionSubnets, separated by commas. Required with FunctionSubnets.
  TrustedAuthoritiesParameter:
    Type: String
    Default: ""
    AllowedPattern: "(/(?!plangate/)[A-Za-z0-9_./-]+)?"
    Description: >-
      Name of an SSM parameter of type String with PEM certificates. The functions that call GitHub, GitLab, Slack or the identity provider trust these
      authorities beside the public ones. The name must not start with /plangate/.
  SecurityGroups:
    Type: String
    Default: ""
    AllowedPattern: "|sg-[0-9a-f]+(,sg-[0-9a-f]+){0,3}"
    Description: >-
      Up to four additional security groups for the runner tasks, separated by commas, for providers that need ports other than 443. They must be in the VPC of
      the output RunnerVpcId, and apply to all workspaces.
  AssignPublicIp:
    Type: String
    Default: DISABLED
    AllowedValues: [ENABLED, DISABLED]
    Description: >-
      Whether runner tasks in your own Subnets get public IP addresses. In a VPC that the stack creates, tasks always get one, because that VPC has no NAT
      gateway.
  ReviewModelArns:
    Type: CommaDelimitedList
    Default: ""
    Description: >-
      ARNs of the Bedrock foundation models and inference profiles that workspaces can use as automated reviewers. For an inference profile, also list the ARNs of
      its models in each of its regions.
  DocumentDays: {Type: Number, Default: 90, MinValue: 8, Description: "Days after which the unredacted plan JSON of a run is deleted, because it contains secrets. No plan is valid for more than 7 days."}
  ArchiveDays:
    Type: Number
    Default: 2557
    MinValue: 1
    Description: Days for which an archived audit event cannot be deleted, not even by the account's root user. A change applies only to new events.
  WitnessRate: {Type: String, Default: rate(1 hour), AllowedPattern: "rate\\(.+\\)|cron\\(.+\\)", Description: "How often plangate writes an audit checkpoint to the archive, as an EventBridge schedule expression. A checkpoint records where each audit hash chain ends, so that events removed later can be detected."}
  WitnessCopyBucket:
    Type: String
    Default: ""
    AllowedPattern: "|[a-z0-9][a-z0-9-]{1,61}[a-z0-9]"
    Description: >-
      S3 bucket in another account that receives a copy of each audit checkpoint (a record of where the audit hash chains end). Use the output Bucket of
      infra/witness-copy.yaml.
  AuditorPrincipalArns:
    Type: CommaDelimitedList
    Default: ""
    Description: >-
      IAM users or roles that can assume the auditor role, with MFA. To give other identities the same access, for example through a permission set, attach the
      policy in the output AuditorPolicyArn.
  EventBusName:
    Type: String
    Default: default
    AllowedPattern: "[A-Za-z0-9._-]{1,256}"
    Description: EventBridge bus in this account and region that receives each status change of a run. See docs/guides/events.md.
  AlarmTopicArn:
    Type: String
    Default: ""
    AllowedPattern: "|arn:[a-z-]+:sns:[a-z0-9-]+:[0-9]{12}:.+"
    Description: SNS topic that receives all alarms. If this and AlarmEmail are empty, alarms send no notifications.
  AlarmEmail:
    Type: String
    Default: ""
    AllowedPattern: "|[^@ ]+@[^@ ]+"
    Description: Email address for all alarms if AlarmTopicArn is empty. The stack creates a topic, and SNS asks the address to confirm the subscription.
  PageLinks:
    Type: String
    Default: ENABLED
    AllowedValues: [ENABLED, DISABLED]
    Description: >-
      Whether plangate creates signed links to a web page that shows a run's redacted plan. Anyone who has such a link can read the page until the plan expires.
  # The console (docs/guides/console.md).
  Console:
    Type: String
    Default: DISABLED
    AllowedValues: [ENABLED, DISABLED]
    Description: Whether the web console is deployed. `plangate-install` enables it for a new installation. See docs/guides/console.md.
  ConsoleDecisions:
    Type: String
    Default: DISABLED
    AllowedValues: [ENABLED, DISABLED]
    Description: >-
      Whether people can approve, reject and renew runs in the web console. If disabled, the console's Lambda function has no permission to record a decision.
  ConsoleActions:
    Type: String
    Default: DISABLED
    AllowedValues: [ENABLED, DISABLED]
    Description: >-
      Whether people can cancel, interrupt and retry runs, dismiss stopped (rejected, canceled or rolled-back) changes, and check for drift in the web console. If
      enabled, the console's Lambda function gets the permissions for these actions.
  ConsoleErrors:
    Type: String
    Default: DISABLED
    AllowedValues: [ENABLED, DISABLED]
    Description: >-
      Whether the web console shows the first redacted error of a failed run to people with the `read-logs` permission. `plangate-install` enables this for a new
      installation.
  ConsoleLogs:
    Type: String
    Default: DISABLED
    AllowedValues: [ENABLED, DISABLED]
    Description: >-
      Whether the web console shows the redacted plan and apply logs, and all errors of a run, to people with the `read-logs` permission. `plangate-install`
      enables this for a new installation.
  ConsoleIssuer:
    Type: String
    Default: ""
    AllowedPattern: "(https://[!-~]{1,247}|http://(localhost|127.0.0.1):[0-9]+(/[!-~]{0,220})?)?"
    Description: >-
      URL of the OpenID Connect provider through which people sign in to the web console. It must match the provider's `issuer` exactly. If empty, people sign in
      by running `plangate console`.
  ConsoleClientId:
    Type: String
    Default: ""
    AllowedPattern: "[!-~]*"
    Description: Client ID of the web console at the OpenID Connect provider in ConsoleIssuer.
  ConsoleClientSecretParameter:
    Type: String
    Default: ""
    AllowedPattern: "(/(?!plangate/)[A-Za-z0-9_./-]+)?"
    Description: >-
      Name of the SSM parameter with the web console's OpenID Connect client secret, if the client has one. It must be a SecureString encrypted with the key in
      the output GateKeyArn, and its name must not start with /plangate/.
  ConsoleReaderGroup:
    Type: String
    Default: ""
    MaxLength: 256
    Description: >-
      A group in the ID tokens of ConsoleIssuer. Its members can read all workspaces in the web console without a principal, and can do nothing else. See
      docs/guides/single-sign-on.md#let-a-group-read.
  # Slack (docs/guides/slack.md#cards-and-buttons). Without SlackSigningSecretParameter and SlackBotTokenParameter there is no route, no function and no message.
  SlackSigningSecretParameter:
    Type: String
    Default: ""
    AllowedPattern: "(/(?!plangate/)[A-Za-z0-9_./-]+)?"
    Description: >-
      Name of the SSM parameter with the Slack app's signing secret. It must be a SecureString encrypted with the key in the output GateKeyArn. Its name must not
      start with /plangate/, which is reserved for workspaces. If empty, the Slack integration is disabled. See docs/guides/slack.md#cards-and-buttons.
  SlackPreviousSecretParameter:
    Type: String
    Default: ""
    AllowedPattern: "(/(?!plangate/)[A-Za-z0-9_./-]+)?"
    Description: >-
      Name of the SSM parameter with the Slack app's previous signing secret, while you rotate that secret. It must be a SecureString encrypted with the key in
      the output GateKeyArn, and its name must not start with /plangate/.
  SlackBotTokenParameter:
    Type: String
    Default: ""
    AllowedPattern: "(/(?!plangate/)[A-Za-z0-9_./-]+)?"
    Description: >-
      Name of the SSM parameter with the Slack app's bot token. It must be a SecureString encrypted with the key in the output GateKeyArn, and its name must not
      start with /plangate/. If empty, the Slack integration is disabled.
  SlackReviewLinks:
    Type: String
    Default: DISABLED
    AllowedValues: [ENABLED, DISABLED]
    Description: >-
      Whether a run's message in Slack is a short card whose Review button gives an approver a one-time link, to read the whole plan in the web console, and a
      dialog to decide in Slack. It needs Slack and Console, but not ConsoleDecisions. `plangate-install` enables this for a new installation with Slack. See
      docs/guides/slack.md#cards-and-buttons.
  SlackFailureLinks:
    Type: String
    Default: DISABLED
    AllowedValues: [ENABLED, DISABLED]
    Description: >-
      Whether the card of a failed run has the button See why, which gives a person with `read-logs` a one-time link to its errors and log, as far as
      ConsoleErrors and ConsoleLogs allow. A pull request whose plan fails then gets a card too. It needs SlackReviewLinks. `plangate-install` enables this
      for a new installation with Slack. See docs/guides/slack.md#see-why-a-run-failed.
  SlackApiUrl:
    Type: String
    Default: https://slack.com/api
    AllowedPattern: "https?://[A-Za-z0-9.:-]+/api"
    Description: URL of Slack's Web API. Change this for GovSlack.
  SlackRetrySeconds: {Type: Number, Default: 900, MinValue: 0, MaxValue: 3600, Description: "Seconds for which plangate retries a Slack message that cannot be sent, before it records the failure."}
  SlackConcurrency: {Type: Number, Default: 0, MinValue: 0, Description: "Reserved concurrency of the Lambda function that handles Slack interactions. The reservation is also its limit. 0 reserves nothing and sets no limit."}
  ConfigurationChannel:
    Type: String
    Default: ""
    AllowedPattern: "([CG][A-Z0-9]{2,31})?"
    Description: >-
      ID of the Slack channel that is notified when a change to plangate's configuration is waiting for a second administrator. If empty, no such messages are
      sent.
  # Pull requests (docs/guides/pull-requests.md). GitHub needs GitHubAppId and GitHubWebhookSecretParameter, and GitLab its two parameters of SSM. Without them there is
  # no route, no function and no key.
  GitHubAppId:
    Type: String
    Default: ""
    AllowedPattern: "[0-9]*"
    Description: >-
      App ID of the GitHub App that shows plans in pull requests. `plangate-install github-app` imports the App's private key into KMS. If empty, the GitHub
      integration is disabled. See docs/guides/pull-requests.md.
  GitHubWebhookSecretParameter:
    Type: String
    Default: ""
    AllowedPattern: "(/(?!plangate/)[A-Za-z0-9_./-]+)?"
    Description: >-
      Name of the SSM parameter with the GitHub App's webhook secret. It must be a SecureString encrypted with the key in the output GateKeyArn. Its name must not
      start with /plangate/, which is reserved for workspaces.
  GitHubHost:
    Type: String
    Default: github.com
    AllowedPattern: "[a-z0-9][a-z0-9.-]*"
    Description: Host name in the URLs of your GitHub repositories. Change this for GitHub Enterprise.
  GitHubApiUrl:
    Type: String
    Default: https://api.github.com
    AllowedPattern: "https?://[A-Za-z0-9.-]+(:[0-9]+)?(/[A-Za-z0-9./_-]*[A-Za-z0-9])?"
    Description: URL of GitHub's REST API, without a trailing slash. For GitHub Enterprise Server, use https://HOST/api/v3.
  GitHubAppKey:
    Type: String
    Default: first
    AllowedValues: [first, first-second, second-first, second]
    Description: >-
      Which of the two KMS keys for the GitHub App's private key exist. plangate signs with the key that the value lists first. Change this to rotate the private
      key (docs/operate/key-rotation.md).
  GitLabTokenParameter:
    Type: String
    Default: ""
    AllowedPattern: "(/(?!plangate/)[A-Za-z0-9_./-]+)?"
    Description: >-
      Name of the SSM parameter with the GitLab access token that plangate uses to show plans in merge requests. It must be a SecureString encrypted with the key
      in the output GateKeyArn, and its name must not start with /plangate/. If empty, the GitLab integration is disabled.
  GitLabWebhookSecretParameter:
    Type: String
    Default: ""
    AllowedPattern: "(/(?!plangate/)[A-Za-z0-9_./-]+)?"
    Description: >-
      Name of the SSM parameter with the secret token of your GitLab webhooks. It must be a SecureString encrypted with the key in the output GateKeyArn, and its
      name must not start with /plangate/.
  GitLabUrl:
    Type: String
    Default: https://gitlab.com
    AllowedPattern: "https?://[a-z0-9][a-z0-9.-]*(:[0-9]+)?(/[A-Za-z0-9._/-]*[A-Za-z0-9_-])?"
    Description: URL of your GitLab instance, without a trailing slash.
  CondenseWidePullRequests:
    Type: String
    Default: DISABLED
    AllowedValues: [ALWAYS, ENABLED, DISABLED]
    Description: >-
      Which pull requests get only the status `plangate`. With ALWAYS all do, and with ENABLED those that affect more than 20 workspaces. With either, those
      wide ones show progress every five minutes. Workspaces with `always_status` set to true keep their status. `plangate-install` sets ALWAYS for a new
      installation.
  PullRequestDecisions:
    Type: String
    Default: DISABLED
    AllowedValues: [ENABLED, DISABLED]
    Description: >-
      Whether people can approve and reject runs in pull requests, in workspaces with `pull_requests.decide`: by a comment, or with `pull_requests.apply: on-merge`
      also by an approving review. Whoever controls GitHub or GitLab can then approve in an approver's name. If disabled, the Lambda function `pull-requests` has
      no permission to record decisions.
  LogRetentionDays: {Type: Number, Default: 365, AllowedValues: [30, 60, 90, 180, 365, 400, 731, 1096, 1827, 3653], Description: "Days for which the CloudWatch logs of the Lambda functions, the runner and the API are kept. The plan and apply logs of runs are stored in S3 (output ExchangeBucket), and do not expire."}
  # Limits for all workspaces, and resources that an account already has (docs/operate/network.md).
  AthenaQueries:
    Type: String
    Default: ENABLED
    AllowedValues: [ENABLED, DISABLED]
    Description: Whether the stack has an Athena workgroup and Glue tables for queries of the audit log. The log itself does not depend on them.
  CloudWatchDashboard:
    Type: String
    Default: ENABLED
    AllowedValues: [ENABLED, DISABLED]
    Description: Whether the stack has a dashboard. Metrics and alarms do not depend on it.
  LogLevel:
    Type: String
    Default: INFO
    AllowedValues: [INFO, DEBUG]
    Description: With DEBUG, the functions log each call of another service, with its result and time. They always log denials and failed connections.
  LongestPlanExpirySeconds:
    Type: Number
    Default: 604800
    MinValue: 60
    MaxValue: 604800
    Description: >-
      Maximum age in seconds at which a plan can still be approved and applied, in any workspace. Workspace settings with a longer `plan_expiry_seconds` are
      rejected, and new plans of an existing workspace are capped at this limit. Changing the limit does not affect existing plans.
  AutomaticApprovalsPerDay:
    Type: Number
    Default: 0
    MinValue: 0
    MaxValue: 1000000
    Description: >-
      Maximum number of auto-approvals per day (UTC) across all workspaces; 0 means no limit. Further runs require manual approval, so that a change to a shared
      module cannot be auto-approved everywhere (docs/guides/reviewer.md). `plangate-install` sets 20 for a new installation.
  FunctionMemoryLimit:
    Type: Number
    Default: 3008
    AllowedValues: [512, 1024, 3008]
    Description: >-
      Maximum memory in MB of each of plangate's Lambda functions. Lower it in new AWS accounts where Lambda allows less than the default. With a lower value,
      large plans can fail. `plangate-install` lowers it if Lambda rejects the default.
  ApiConcurrency:
    Type: Number
    Default: 0
    MinValue: 0
    Description: >-
      Reserved concurrency of the API's Lambda function. The reservation is also its limit. 0 reserves nothing and sets no limit. A new AWS account has little
      concurrency to reserve.
  SweepConcurrency:
    Type: Number
    Default: 0
    MinValue: 0
    Description: >-
      Reserved concurrency of the Lambda function `sweep`, which resumes runs and cleans up after crashed runs. A reservation keeps other functions in the account
      from blocking it; 0 reserves nothing. The reservation is also its limit, and every plan and apply invokes it once on finishing, so reserve at least 10.
  TransactionKeys:
    Type: String
    Default: ITEM
    AllowedValues: [ITEM, TABLE]
    Description: >-
      Which partition keys plangate's IAM policies expect AWS to check for a write in a DynamoDB transaction: only the key of the item being written (ITEM), or
      the keys of all the transaction's items in that table (TABLE). Use TABLE only if plangate's functions fail with AccessDenied, because it allows some
      functions to write more (docs/operate/refused-permissions.md).
  IndexKeys:
    Type: String
    Default: CHECKED
    AllowedValues: [CHECKED, UNCHECKED]
    Description: >-
      Whether plangate's IAM policies restrict queries on a DynamoDB index to specific partition keys. Use UNCHECKED only if plangate's functions fail with
      AccessDenied (docs/operate/refused-permissions.md).
  PermissionsBoundaryArn:
    Type: String
    Default: ""
    AllowedPattern: "|arn:[a-z-]+:iam::([0-9]{12}|aws):policy/.+"
    Description: Permissions boundary for every IAM role of this stack. It must allow everything that the roles' own policies allow.
  ExistingGateKeyArn:
    Type: String
    Default: ""
    AllowedPattern: "|arn:[a-z-]+:kms:[a-z0-9-]+:[0-9]{12}:key/.+"
    Description: >-
      Your own KMS key for plangate's tables, logs and exchange bucket (the S3 bucket shared with the runner). Its key policy needs the statements of GateKey in
      this template. If empty, the stack creates a key. Do not change this after the first deployment.
  ExistingDocumentKeyArn:
    Type: String
    Default: ""
    AllowedPattern: "|arn:[a-z-]+:kms:[a-z0-9-]+:[0-9]{12}:key/.+"
    Description: >-
      Your own KMS key for unredacted plan JSON. Its key policy needs exactly the statements of DocumentKey in this template. If empty, the stack creates a key.
      Do not change this after the first deployment.

Conditions:
  MakesVpc: !Equals [!Ref VpcId, ""]
  HasSecurityGroups: !Not [!Equals [!Ref SecurityGroups, ""]]
  HasAuditors: !Not [!Equals [!Join ["", !Ref AuditorPrincipalArns], ""]]
  HasWitnessCopies: !Not [!Equals [!Ref WitnessCopyBucket, ""]]
  MakesAlarmTopic: !And [!Equals [!Ref AlarmTopicArn, ""], !Not [!Equals [!Ref AlarmEmail, ""]]]
  HasAlarmTopic: !Or [!Condition MakesAlarmTopic, !Not [!Equals [!Ref AlarmTopicArn, ""]]]
  HasBoundary: !Not [!Equals [!Ref PermissionsBoundaryArn, ""]]
  MakesGateKey: !Equals [!Ref ExistingGateKeyArn, ""]
  MakesDocumentKey: !Equals [!Ref ExistingDocumentKeyArn, ""]
  ReservesApi: !Not [!Equals [!Ref ApiConcurrency, 0]]
  ReservesSweep: !Not [!Equals [!Ref SweepConcurrency, 0]]
  ReservesSlack: !Not [!Equals [!Ref SlackConcurrency, 0]]
  HasAthenaQueries: !Equals [!Ref AthenaQueries, ENABLED]
  HasDashboard: !Equals [!Ref CloudWatchDashboard, ENABLED]
  ChecksWholeTransactions: !Equals [!Ref TransactionKeys, TABLE]
  ChecksIndexKeys: !Equals [!Ref IndexKeys, CHECKED]
  HasLeastMemory: !Equals [!Ref FunctionMemoryLimit, 512]
  HasMostMemory: !Equals [!Ref FunctionMemoryLimit, 3008]
  IsArm: !Equals [!Ref Architecture, arm64]
  RunsAnEarlierImage: !Not [!Equals [!Join ["", !Ref EarlierTaskDefinitions], ""]]
  FirstOrderKey: !Not [!Equals [!Ref OrderKeys, second]]
  SecondOrderKey: !Not [!Equals [!Ref OrderKeys, first]]
  FirstSigns: !Or [!Equals [!Ref OrderKeys, first], !Equals [!Ref OrderKeys, first-second]]
  TwoOrderKeys: !And [!Condition FirstOrderKey, !Condition SecondOrderKey]
  HasPages: !Equals [!Ref PageLinks, ENABLED]
  HasConsole: !Equals [!Ref Console, ENABLED]
  DecidesInConsole: !Equals [!Ref ConsoleDecisions, ENABLED]
  ActsInConsole: !Equals [!Ref ConsoleActions, ENABLED]
  ChangesRunsInConsole: !Or [!Condition DecidesInConsole, !Condition ActsInConsole]
  HasConsoleSecret: !Not [!Equals [!Ref ConsoleClientSecretParameter, ""]]
  HasSlack: !And [!Not [!Equals [!Ref SlackSigningSecretParameter, ""]], !Not [!Equals [!Ref SlackBotTokenParameter, ""]]]
  HasReviewLinks: !And [!Condition HasSlack, !Condition HasConsole, !Equals [!Ref SlackReviewLinks, ENABLED]]
  HasFailureLinks: !And [!Condition HasReviewLinks, !Equals [!Ref SlackFailureLinks, ENABLED]]
  HasPreviousSecret: !Not [!Equals [!Ref SlackPreviousSecretParameter, ""]]
  HasReviewModels: !Not [!Equals [!Join ["", !Ref ReviewModelArns], ""]]
  HasGitHub: !And [!Not [!Equals [!Ref GitHubAppId, ""]], !Not [!Equals [!Ref GitHubWebhookSecretParameter, ""]]]
  HasGitLab: !And [!Not [!Equals [!Ref GitLabTokenParameter, ""]], !Not [!Equals [!Ref GitLabWebhookSecretParameter, ""]]]
  HasForge: !Or [!Condition HasGitHub, !Condition HasGitLab]
  FirstGitHubKey: !And [!Condition HasGitHub, !Not [!Equals [!Ref GitHubAppKey, second]]]
  SecondGitHubKey: !And [!Condition HasGitHub, !Not [!Equals [!Ref GitHubAppKey, first]]]
  FirstSignsForGitHub: !Or [!Equals [!Ref GitHubAppKey, first], !Equals [!Ref GitHubAppKey, first-second]]
  TwoGitHubKeys: !And [!Condition FirstGitHubKey, !Condition SecondGitHubKey]
  HasFunctionSubnets: !And [!Not [!Equals [!Ref FunctionSubnets, ""]], !Not [!Equals [!Ref FunctionSecurityGroups, ""]]]
  HasTrustedAuthorities: !Not [!Equals [!Ref TrustedAuthoritiesParameter, ""]]
  HasSlackOrForge: !Or [!Condition HasSlack, !Condition HasForge]
  DecidesInPullRequests: !And [!Condition HasForge, !Equals [!Ref PullRequestDecisions, ENABLED]]

Resources:
  # ---- Keys ----
  # The control plane's key: tables, logs, and the exchange except plan documents. It separates little; access is decided at tables and buckets.
  # AWS requires these permissions of a caller (DynamoDB Developer Guide, encryption usage notes; S3 User Guide, SSE-KMS):
  # - To create a table under the key (the deployer): kms:Encrypt, Decrypt, ReEncrypt*, GenerateDataKey*, DescribeKey and CreateGrant,
  #   through DynamoDB. From then on DynamoDB manages the table keys under the grants that it created.
  # - To read or write items: kms:Decrypt of the table key, checked again after five minutes without use.
  # - To put an object: kms:GenerateDataKey; in a multipart upload also kms:Decrypt. To get an object: kms:Decrypt. For a presigned
  #   request, the permissions of its signer count.
  GateKey:
    Type: AWS::KMS::Key
    Condition: MakesGateKey
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      Description: !Sub "${GateName}: tables, logs, exchange"
      EnableKeyRotation: true
      KeyPolicy:
        Version: "2012-10-17"
        Statement:
        - Sid: AccountByItsPolicies
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: kms:*
          Resource: "*"
        - Sid: PlangateRolesThroughS3
          Effect: Allow
          Principal: {AWS: "*"}
          Action: [kms:Decrypt, kms:GenerateDataKey]
          Resource: "*"
          Condition:
            StringEquals: {kms:CallerAccount: !Ref AWS::AccountId, kms:ViaService: !Sub "s3.${AWS::Region}.amazonaws.com"}
            ArnLike: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/*"}
        - Sid: FunctionsThroughDynamoDB # not the roles of workspaces
          Effect: Allow
          Principal: {AWS: "*"}
          Action: [kms:Decrypt, kms:DescribeKey]
          Resource: "*"
          Condition:
            StringEquals: {kms:CallerAccount: !Ref AWS::AccountId, kms:ViaService: !Sub "dynamodb.${AWS::Region}.amazonaws.com"}
            ArnLike: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/*"}
        - Sid: FunctionsThroughLogs # CloudWatch Logs asks for the rights of its caller, too
          Effect: Allow
          Principal: {AWS: "*"}
          Action: [kms:Encrypt, kms:Decrypt, kms:GenerateDataKey, kms:DescribeKey]
          Resource: "*"
          Condition:
            StringEquals: {kms:CallerAccount: !Ref AWS::AccountId, kms:ViaService: !Sub "logs.${AWS::Region}.amazonaws.com"}
            ArnLike: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/*"}
        - Sid: WorkspacesOpenNoSecrets # also those of other control planes
          Effect: Deny
          Principal: {AWS: "*"}
          Action: kms:Decrypt
          Resource: "*"
          Condition:
            StringEquals: {kms:ViaService: !Sub "ssm.${AWS::Region}.amazonaws.com"}
            ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
        - Sid: LogGroups
          Effect: Allow
          Principal: {Service: !Sub "logs.${AWS::Region}.amazonaws.com"}
          Action: [kms:Encrypt, kms:Decrypt, kms:ReEncryptFrom, kms:ReEncryptTo, kms:GenerateDataKey, kms:GenerateDataKeyWithoutPlaintext, kms:DescribeKey]
          Resource: "*"
          Condition: {ArnLike: {kms:EncryptionContext:aws:logs:arn: !Sub "arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/${GateName}/*"}}
        - Sid: AlarmsThroughTheirTopic
          Effect: Allow
          Principal: {Service: cloudwatch.amazonaws.com}
          Action: [kms:Decrypt, kms:GenerateDataKey]
          Resource: "*"
          Condition:
            StringEquals: {aws:SourceAccount: !Ref AWS::AccountId}
            ArnLike: {aws:SourceArn: !Sub "arn:${AWS::Partition}:cloudwatch:${AWS::Region}:${AWS::AccountId}:alarm:${GateName}-*"}
        - Sid: WorkspacesKeepOut # unless they manage this control plane
          Effect: Deny
          Principal: {AWS: "*"}
          NotAction: [kms:Decrypt, kms:GenerateDataKey, kms:DescribeKey]
          Resource: "*"
          Condition:
            ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
            StringNotEquals: {aws:PrincipalTag/plangate-manages-gate: !Ref GateName}
        - Sid: WorkspacesOnlyThroughS3 # unless they manage this control plane
          Effect: Deny
          Principal: {AWS: "*"}
          Action: [kms:Decrypt, kms:GenerateDataKey]
          Resource: "*"
          Condition:
            ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
            StringNotEquals: {aws:PrincipalTag/plangate-manages-gate: !Ref GateName, kms:ViaService: !Sub "s3.${AWS::Region}.amazonaws.com"}

  # Plan documents: plan roles encrypt, and only project and guard decrypt. Other policies of the account can grant administration, but no use.
  DocumentKey:
    Type: AWS::KMS::Key
    Condition: MakesDocumentKey
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      Description: !Sub "${GateName}: plan documents"
      EnableKeyRotation: true
      KeyPolicy:
        Version: "2012-10-17"
        Statement:
        - Sid: Administration
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: [kms:DescribeKey, kms:GetKeyPolicy, kms:PutKeyPolicy, kms:GetKeyRotationStatus, kms:EnableKeyRotation,
            kms:DisableKeyRotation, kms:EnableKey, kms:DisableKey, kms:UpdateKeyDescription, kms:CreateAlias,
            kms:UpdateAlias, kms:DeleteAlias, kms:ListAliases, kms:ListGrants, kms:RevokeGrant, kms:ListKeyPolicies,
            kms:ListResourceTags, kms:TagResource, kms:UntagResource, kms:ScheduleKeyDeletion, kms:CancelKeyDeletion]
          Resource: "*"
        - Sid: PlanRolesLock
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: [kms:GenerateDataKey, kms:Encrypt]
          Resource: "*"
          Condition:
            StringEquals: {kms:ViaService: !Sub "s3.${AWS::Region}.amazonaws.com"}
            ArnLike: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*"}
        - Sid: ProjectAndGuardOpen
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: kms:Decrypt
          Resource: "*"
          Condition:
            StringEquals: {kms:ViaService: !Sub "s3.${AWS::Region}.amazonaws.com"}
            ArnEquals:
              aws:PrincipalArn:
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-project
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-guard
        - Sid: WorkspacesKeepOut # unless they manage this control plane
          Effect: Deny
          Principal: {AWS: "*"}
          NotAction: [kms:GenerateDataKey, kms:DescribeKey]
          Resource: "*"
          Condition:
            ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
            StringNotEquals: {aws:PrincipalTag/plangate-manages-gate: !Ref GateName}

  # Apply orders: authorize signs; every role with a policy for it can fetch the public key and verify. There are two keys, so that one can
  # replace the other (docs/operate/key-rotation.md).
  OrderKey:
    Type: AWS::KMS::Key
    Condition: FirstOrderKey
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      Description: !Sub "${GateName}: apply orders"
      KeySpec: ECC_NIST_P256
      KeyUsage: SIGN_VERIFY
      KeyPolicy:
        Version: "2012-10-17"
        Statement:
        - Sid: Administration
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: [kms:DescribeKey, kms:GetKeyPolicy, kms:PutKeyPolicy, kms:EnableKey, kms:DisableKey, kms:UpdateKeyDescription,
            kms:CreateAlias, kms:UpdateAlias, kms:DeleteAlias, kms:ListAliases, kms:ListGrants, kms:RevokeGrant,
            kms:ListKeyPolicies, kms:ListResourceTags, kms:TagResource, kms:UntagResource, kms:ScheduleKeyDeletion,
            kms:CancelKeyDeletion]
          Resource: "*"
        - Sid: AuthorizeSigns
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: kms:Sign
          Resource: "*"
          Condition: {ArnEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-authorize"}}
        - Sid: AccountVerifies
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: [kms:GetPublicKey, kms:Verify]
          Resource: "*"
        - Sid: WorkspacesKeepOut # unless they manage this control plane
          Effect: Deny
          Principal: {AWS: "*"}
          NotAction: [kms:GetPublicKey, kms:DescribeKey]
          Resource: "*"
          Condition:
            ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
            StringNotEquals: {aws:PrincipalTag/plangate-manages-gate: !Ref GateName}
  SecondOrderKey:
    Type: AWS::KMS::Key
    Condition: SecondOrderKey
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      Description: !Sub "${GateName}: apply orders, second key"
      KeySpec: ECC_NIST_P256
      KeyUsage: SIGN_VERIFY
      KeyPolicy:
        Version: "2012-10-17"
        Statement:
        - Sid: Administration
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: [kms:DescribeKey, kms:GetKeyPolicy, kms:PutKeyPolicy, kms:EnableKey, kms:DisableKey, kms:UpdateKeyDescription,
            kms:CreateAlias, kms:UpdateAlias, kms:DeleteAlias, kms:ListAliases, kms:ListGrants, kms:RevokeGrant,
            kms:ListKeyPolicies, kms:ListResourceTags, kms:TagResource, kms:UntagResource, kms:ScheduleKeyDeletion,
            kms:CancelKeyDeletion]
          Resource: "*"
        - Sid: AuthorizeSigns
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: kms:Sign
          Resource: "*"
          Condition: {ArnEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-authorize"}}
        - Sid: AccountVerifies
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: [kms:GetPublicKey, kms:Verify]
          Resource: "*"
        - Sid: WorkspacesKeepOut # unless they manage this control plane
          Effect: Deny
          Principal: {AWS: "*"}
          NotAction: [kms:GetPublicKey, kms:DescribeKey]
          Resource: "*"
          Condition:
            ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
            StringNotEquals: {aws:PrincipalTag/plangate-manages-gate: !Ref GateName}

  # Links to pages: api, notify and pull-requests sign, and only page verifies. The key keeps nothing, so it may go with its stack. Without it, no link is valid.
  PageKey:
    Type: AWS::KMS::Key
    Condition: HasPages
    DeletionPolicy: Delete
    UpdateReplacePolicy: Delete
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      Description: !Sub "${GateName}: links to pages"
      KeySpec: HMAC_256
      KeyUsage: GENERATE_VERIFY_MAC
      PendingWindowInDays: 30
      KeyPolicy:
        Version: "2012-10-17"
        Statement:
        - Sid: Administration
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: [kms:DescribeKey, kms:GetKeyPolicy, kms:PutKeyPolicy, kms:GetKeyRotationStatus, kms:EnableKey, kms:DisableKey,
            kms:UpdateKeyDescription, kms:CreateAlias, kms:UpdateAlias, kms:DeleteAlias, kms:ListAliases, kms:ListGrants, kms:RevokeGrant,
            kms:ListKeyPolicies, kms:ListResourceTags, kms:TagResource, kms:UntagResource, kms:ScheduleKeyDeletion,
            kms:CancelKeyDeletion]
          Resource: "*"
        - Sid: ApiAndNotifySign
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: kms:GenerateMac
          Resource: "*"
          Condition:
            ArnEquals:
              aws:PrincipalArn:
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-api
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-notify
              - !If [HasForge, !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-pull-requests", !Ref AWS::NoValue]
        - Sid: PageVerifies
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: kms:VerifyMac
          Resource: "*"
          Condition: {ArnEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-page"}}
        - Sid: WorkspacesKeepOut # unless they manage this control plane
          Effect: Deny
          Principal: {AWS: "*"}
          NotAction: kms:DescribeKey
          Resource: "*"
          Condition:
            ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
            StringNotEquals: {aws:PrincipalTag/plangate-manages-gate: !Ref GateName}

  # For the private key of the GitHub App, which `plangate-install github-app` imports. KMS never replaces an imported key, so there are two KMS keys, as for
  # apply orders (docs/operate/key-rotation.md). They may go with their stack, because GitHub creates a new private key at any time.
  GitHubKey:
    Type: AWS::KMS::Key
    Condition: FirstGitHubKey
    DeletionPolicy: Delete
    UpdateReplacePolicy: Delete
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      Description: !Sub "${GateName}: private key of the GitHub App"
      Origin: EXTERNAL
      KeySpec: RSA_2048
      KeyUsage: SIGN_VERIFY
      PendingWindowInDays: 30
      KeyPolicy:
        Version: "2012-10-17"
        Statement:
        - Sid: Administration
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: [kms:DescribeKey, kms:GetKeyPolicy, kms:PutKeyPolicy, kms:GetKeyRotationStatus, kms:EnableKey, kms:DisableKey,
            kms:UpdateKeyDescription, kms:CreateAlias, kms:UpdateAlias, kms:DeleteAlias, kms:ListAliases, kms:ListGrants, kms:RevokeGrant,
            kms:ListKeyPolicies, kms:ListResourceTags, kms:TagResource, kms:UntagResource, kms:ScheduleKeyDeletion,
            kms:CancelKeyDeletion, kms:GetParametersForImport, kms:ImportKeyMaterial, kms:DeleteImportedKeyMaterial, kms:GetPublicKey]
          Resource: "*"
        - Sid: PullRequestsSigns
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: kms:Sign
          Resource: "*"
          Condition: {ArnEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-pull-requests"}}
        - Sid: WorkspacesKeepOut # unless they manage this control plane
          Effect: Deny
          Principal: {AWS: "*"}
          NotAction: kms:DescribeKey
          Resource: "*"
          Condition:
            ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
            StringNotEquals: {aws:PrincipalTag/plangate-manages-gate: !Ref GateName}
  SecondGitHubKey:
    Type: AWS::KMS::Key
    Condition: SecondGitHubKey
    DeletionPolicy: Delete
    UpdateReplacePolicy: Delete
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      Description: !Sub "${GateName}: private key of the GitHub App, second key"
      Origin: EXTERNAL
      KeySpec: RSA_2048
      KeyUsage: SIGN_VERIFY
      PendingWindowInDays: 30
      KeyPolicy:
        Version: "2012-10-17"
        Statement:
        - Sid: Administration
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: [kms:DescribeKey, kms:GetKeyPolicy, kms:PutKeyPolicy, kms:GetKeyRotationStatus, kms:EnableKey, kms:DisableKey,
            kms:UpdateKeyDescription, kms:CreateAlias, kms:UpdateAlias, kms:DeleteAlias, kms:ListAliases, kms:ListGrants, kms:RevokeGrant,
            kms:ListKeyPolicies, kms:ListResourceTags, kms:TagResource, kms:UntagResource, kms:ScheduleKeyDeletion,
            kms:CancelKeyDeletion, kms:GetParametersForImport, kms:ImportKeyMaterial, kms:DeleteImportedKeyMaterial, kms:GetPublicKey]
          Resource: "*"
        - Sid: PullRequestsSigns
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: kms:Sign
          Resource: "*"
          Condition: {ArnEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-pull-requests"}}
        - Sid: WorkspacesKeepOut # unless they manage this control plane
          Effect: Deny
          Principal: {AWS: "*"}
          NotAction: kms:DescribeKey
          Resource: "*"
          Condition:
            ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
            StringNotEquals: {aws:PrincipalTag/plangate-manages-gate: !Ref GateName}

  # ---- Storage ----
  MainTable:
    Type: AWS::DynamoDB::Table
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      TableName: !Ref GateName
      BillingMode: PAY_PER_REQUEST
      DeletionProtectionEnabled: true
      AttributeDefinitions:
      - {AttributeName: pk, AttributeType: S}
      - {AttributeName: sk, AttributeType: S}
      - {AttributeName: lists_pk, AttributeType: S}
      - {AttributeName: lists_sk, AttributeType: S}
      - {AttributeName: open_pk, AttributeType: S}
      - {AttributeName: open_sk, AttributeType: S}
      KeySchema: [{AttributeName: pk, KeyType: HASH}, {AttributeName: sk, KeyType: RANGE}]
      GlobalSecondaryIndexes:
      - IndexName: lists
        KeySchema: [{AttributeName: lists_pk, KeyType: HASH}, {AttributeName: lists_sk, KeyType: RANGE}]
        Projection: {ProjectionType: ALL}
      - IndexName: open
        KeySchema: [{AttributeName: open_pk, KeyType: HASH}, {AttributeName: open_sk, KeyType: RANGE}]
        Projection: {ProjectionType: ALL}
      TimeToLiveSpecification: {AttributeName: ttl, Enabled: true}
      ResourcePolicy: # in some accounts, IAM ignores the tags of tables
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: WorkspacesKeepOut # unless they manage this control plane
            Effect: Deny
            Principal: {AWS: "*"}
            Action: dynamodb:*
            Resource: "*"
            Condition:
              ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
              StringNotEquals: {aws:PrincipalTag/plangate-manages-gate: !Ref GateName}
      StreamSpecification:
        StreamViewType: KEYS_ONLY # no contents: task tokens and documents stay in the table
        ResourcePolicy:
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
            - Sid: WorkspacesKeepOut # unless they manage this control plane
              Effect: Deny
              Principal: {AWS: "*"}
              Action: dynamodb:*
              Resource: "*"
              Condition:
                ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
                StringNotEquals: {aws:PrincipalTag/plangate-manages-gate: !Ref GateName}
      PointInTimeRecoverySpecification: {PointInTimeRecoveryEnabled: true}
      SSESpecification: {SSEEnabled: true, SSEType: KMS, KMSMasterKeyId: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}

  AuditTable:
    Type: AWS::DynamoDB::Table
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      TableName: !Sub ${GateName}-audit
      BillingMode: PAY_PER_REQUEST
      DeletionProtectionEnabled: true
      AttributeDefinitions: [{AttributeName: pk, AttributeType: S}, {AttributeName: sk, AttributeType: S}]
      KeySchema: [{AttributeName: pk, KeyType: HASH}, {AttributeName: sk, KeyType: RANGE}]
      ResourcePolicy:
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: WorkspacesKeepOut # unless they manage this control plane
            Effect: Deny
            Principal: {AWS: "*"}
            Action: dynamodb:*
            Resource: "*"
            Condition:
              ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
              StringNotEquals: {aws:PrincipalTag/plangate-manages-gate: !Ref GateName}
      StreamSpecification:
        StreamViewType: NEW_AND_OLD_IMAGES
        ResourcePolicy:
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
            - Sid: WorkspacesKeepOut # unless they manage this control plane
              Effect: Deny
              Principal: {AWS: "*"}
              Action: dynamodb:*
              Resource: "*"
              Condition:
                ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
                StringNotEquals: {aws:PrincipalTag/plangate-manages-gate: !Ref GateName}
      PointInTimeRecoverySpecification: {PointInTimeRecoveryEnabled: true}
      SSESpecification: {SSEEnabled: true, SSEType: KMS, KMSMasterKeyId: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}

  ExchangeBucket:
    Type: AWS::S3::Bucket
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      BucketName: !Sub ${GateName}-exchange-${AWS::AccountId}-${AWS::Region}
      VersioningConfiguration: {Status: Enabled}
      OwnershipControls: {Rules: [{ObjectOwnership: BucketOwnerEnforced}]}
      PublicAccessBlockConfiguration: {BlockPublicAcls: true, BlockPublicPolicy: true, IgnorePublicAcls: true, RestrictPublicBuckets: true}
      BucketEncryption:
        ServerSideEncryptionConfiguration:
        - {BucketKeyEnabled: false, ServerSideEncryptionByDefault: {SSEAlgorithm: aws:kms, KMSMasterKeyID: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}}
      LifecycleConfiguration:
        Rules: # records are kept, and purge deletes bundles; the bucket's policy against deletion does not stop the expiry by S3
        - {Id: abandoned-uploads, Status: Enabled, AbortIncompleteMultipartUpload: {DaysAfterInitiation: 1}}
        - {Id: documents, Status: Enabled, Prefix: documents/, ExpirationInDays: !Ref DocumentDays, NoncurrentVersionExpiration: {NoncurrentDays: 1}}
        - {Id: results-of-auditors, Status: Enabled, Prefix: queries/, ExpirationInDays: 7, NoncurrentVersionExpiration: {NoncurrentDays: 1}}
        - {Id: waiting-tasks, Status: Enabled, Prefix: waiting/, ExpirationInDays: 7, NoncurrentVersionExpiration: {NoncurrentDays: 1}}
      NotificationConfiguration: {EventBridgeConfiguration: {EventBridgeEnabled: true}} # for ReceiptRule

  # The denials also apply to administrators of the account. To bypass one, they have to change this policy first, which is logged.
  ExchangeBucketPolicy:
    Type: AWS::S3::BucketPolicy
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      Bucket: !Ref ExchangeBucket
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: TlsOnly
          Effect: Deny
          Principal: "*"
          Action: s3:*
          Resource: [!GetAtt ExchangeBucket.Arn, !Sub "${ExchangeBucket.Arn}/*"]
          Condition: {Bool: {aws:SecureTransport: "false"}}
        # For single uploads and the completion of multipart uploads; the upload of a part cannot have the header.
        - Sid: CreateOnly
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource:
          - !Sub ${ExchangeBucket.Arn}/orders/*
          - !Sub ${ExchangeBucket.Arn}/receipts/*
          - !Sub ${ExchangeBucket.Arn}/documents/*
          - !Sub ${ExchangeBucket.Arn}/projections/*
          - !Sub ${ExchangeBucket.Arn}/claims/*
          - !Sub ${ExchangeBucket.Arn}/results/*
          - !Sub ${ExchangeBucket.Arn}/logs/*
          - !Sub ${ExchangeBucket.Arn}/waiting/*
          Condition: {"Null": {s3:if-none-match: "true"}, Bool: {s3:ObjectCreationOperation: "true"}}
        - Sid: NeverDeleted
          Effect: Deny
          Principal: "*"
          Action: [s3:DeleteObject, s3:DeleteObjectVersion]
          Resource:
          - !Sub ${ExchangeBucket.Arn}/orders/*
          - !Sub ${ExchangeBucket.Arn}/receipts/*
          - !Sub ${ExchangeBucket.Arn}/documents/*
          - !Sub ${ExchangeBucket.Arn}/claims/*
          - !Sub ${ExchangeBucket.Arn}/results/*
          - !Sub ${ExchangeBucket.Arn}/waiting/*
          - !Sub ${ExchangeBucket.Arn}/outputs/*
        - Sid: PurgeAloneDeletesBundlesAndWhatTheyShowed # these can contain a secret
          Effect: Deny
          Principal: "*"
          Action: [s3:DeleteObject, s3:DeleteObjectVersion]
          Resource: [!Sub "${ExchangeBucket.Arn}/bundles/*", !Sub "${ExchangeBucket.Arn}/projections/*", !Sub "${ExchangeBucket.Arn}/logs/*"]
          Condition: {ArnNotEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-purge"}}
        - Sid: PlanRolesAloneWriteDocumentsAndPlanReceipts
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: [!Sub "${ExchangeBucket.Arn}/documents/*", !Sub "${ExchangeBucket.Arn}/receipts/*/plan.json"]
          Condition: {ArnNotLike: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*"}}
        - Sid: ApplyRolesAloneWriteResultsAndApplyReceipts
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: [!Sub "${ExchangeBucket.Arn}/results/*", !Sub "${ExchangeBucket.Arn}/receipts/*/apply.json", !Sub "${ExchangeBucket.Arn}/outputs/*"]
          Condition: {ArnNotLike: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*"}}
        - Sid: ApiAloneSignsForBundles # clients upload with a request that api has signed
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub "${ExchangeBucket.Arn}/bundles/*"
          Condition: {ArnNotEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-api"}}
        - Sid: PrepareAloneOrdersPlans
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub "${ExchangeBucket.Arn}/orders/*/plan.json"
          Condition: {ArnNotEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-prepare"}}
        - Sid: AuthorizeAloneOrdersApplies
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: [!Sub "${ExchangeBucket.Arn}/orders/*/apply.json", !Sub "${ExchangeBucket.Arn}/orders/*/apply.sig.json", !Sub "${ExchangeBucket.Arn}/orders/*/apply.approvals.json", !Sub "${ExchangeBucket.Arn}/orders/*/apply.resumption-*"]
          Condition: {ArnNotEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-authorize"}}
        - Sid: ApiAndConsoleAloneInterrupt
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub "${ExchangeBucket.Arn}/orders/*/apply.interrupt.json"
          Condition:
            ArnNotEquals:
              aws:PrincipalArn:
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-api"
              - !If [ActsInConsole, !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-console", !Ref AWS::NoValue]
        - Sid: PeopleAloneSetPrices # a lower price would pass a policy's cost limit
          Effect: Deny
          Principal: "*"
          Action: [s3:PutObject, s3:DeleteObject, s3:DeleteObjectVersion]
          Resource: !Sub "${ExchangeBucket.Arn}/prices/*"
          Condition: {ArnLike: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/*"}}
        - Sid: PeopleAloneRevoke
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub "${ExchangeBucket.Arn}/orders/*/apply.revocation.json"
          Condition: {ArnLike: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/*"}}
        - Sid: ProjectAloneProjects
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub "${ExchangeBucket.Arn}/projections/*"
          Condition: {ArnNotEquals: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-project", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-guard"]}}
        - Sid: GuardWritesOnlyJudgements
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          NotResource: !Sub "${ExchangeBucket.Arn}/projections/*.judgement.json"
          Condition: {ArnEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-guard"}}
        - Sid: GuardAloneJudges
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub "${ExchangeBucket.Arn}/projections/*.judgement.json"
          Condition: {ArnNotEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-guard"}}
        - Sid: ApplyRolesAndWhatStopsThemAloneClaim
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub "${ExchangeBucket.Arn}/claims/*"
          Condition:
            ArnNotLike:
              aws:PrincipalArn:
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*"
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-admit"
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-api"
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-authorize"
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-conclude"
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-configure"
              - !If [ChangesRunsInConsole, !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-console", !Ref AWS::NoValue]
              - !If [HasForge, !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-pull-requests", !Ref AWS::NoValue]
              - !If [HasSlack, !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-slack", !Ref AWS::NoValue]
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-sweep"
        - Sid: ApplyRolesAndTheirStepsAloneHandOver
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub "${ExchangeBucket.Arn}/waiting/*"
          Condition:
            ArnNotLike:
              aws:PrincipalArn:
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*"
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-authorize"
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-conclude"
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-sweep"
        - Sid: WorkspaceRolesAndConclusionsAloneWriteLogs
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub "${ExchangeBucket.Arn}/logs/*"
          Condition:
            ArnNotLike:
              aws:PrincipalArn:
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*"
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*"
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-conclude"
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-sweep"
        - Sid: DocumentsUnderTheirKey
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub ${ExchangeBucket.Arn}/documents/*
          Condition: {StringNotEquals: {s3:x-amz-server-side-encryption-aws-kms-key-id: !If [MakesDocumentKey, !GetAtt DocumentKey.Arn, !Ref ExistingDocumentKeyArn]}}
        - Sid: ProjectAndGuardAloneReadDocuments
          Effect: Deny
          Principal: "*"
          Action: [s3:GetObject, s3:GetObjectVersion]
          Resource: !Sub ${ExchangeBucket.Arn}/documents/*
          Condition:
            ArnNotEquals:
              aws:PrincipalArn:
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-project
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-guard
        # The roles of a workspace reach only objects under the name of that workspace, however wide their other policies are. The tag
        # belongs to the role, and its trust policy accepts no session tags. Projections are out of reach. With a policy for it, as
        # break-glass roles have, they can list the orders of their workspace.
        - Sid: WorkspacesDoNothingToTheBucket
          Effect: Deny
          Principal: "*"
          NotAction: s3:ListBucket
          Resource: !GetAtt ExchangeBucket.Arn
          Condition: {ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}}
        - Sid: WorkspacesListTheirOwnOrdersAlone
          Effect: Deny
          Principal: "*"
          Action: s3:ListBucket
          Resource: !GetAtt ExchangeBucket.Arn
          Condition:
            ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
            StringNotLike: {s3:prefix: "orders/${aws:PrincipalTag/plangate-workspace}/*"}
        - Sid: WorkspacesKeepToTheirOwn
          Effect: Deny
          Principal: "*"
          Action: s3:*
          NotResource:
          - !GetAtt ExchangeBucket.Arn
          - !Sub ${ExchangeBucket.Arn}/bundles/${!aws:PrincipalTag/plangate-workspace}/*
          - !Sub ${ExchangeBucket.Arn}/orders/${!aws:PrincipalTag/plangate-workspace}/*
          - !Sub ${ExchangeBucket.Arn}/receipts/${!aws:PrincipalTag/plangate-workspace}/*
          - !Sub ${ExchangeBucket.Arn}/documents/${!aws:PrincipalTag/plangate-workspace}/*
          - !Sub ${ExchangeBucket.Arn}/claims/${!aws:PrincipalTag/plangate-workspace}/*
          - !Sub ${ExchangeBucket.Arn}/results/${!aws:PrincipalTag/plangate-workspace}/*
          - !Sub ${ExchangeBucket.Arn}/logs/${!aws:PrincipalTag/plangate-workspace}/*
          - !Sub ${ExchangeBucket.Arn}/waiting/${!aws:PrincipalTag/plangate-workspace}/*
          - !Sub ${ExchangeBucket.Arn}/outputs/${!aws:PrincipalTag/plangate-workspace}/*
          - !Sub ${ExchangeBucket.Arn}/outputs/*/head.json
          Condition: {ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}}
        # A head has only the digest of a workspace's outputs. With it, a reader verifies the values in its order.
        - Sid: WorkspacesOnlyReadTheHeadsOfOthers
          Effect: Deny
          Principal: "*"
          NotAction: s3:GetObject
          NotResource:
          - !GetAtt ExchangeBucket.Arn
          - !Sub ${ExchangeBucket.Arn}/receipts/${!aws:PrincipalTag/plangate-workspace}/*
          - !Sub ${ExchangeBucket.Arn}/documents/${!aws:PrincipalTag/plangate-workspace}/*
          - !Sub ${ExchangeBucket.Arn}/claims/${!aws:PrincipalTag/plangate-workspace}/*
          - !Sub ${ExchangeBucket.Arn}/results/${!aws:PrincipalTag/plangate-workspace}/*
          - !Sub ${ExchangeBucket.Arn}/logs/${!aws:PrincipalTag/plangate-workspace}/*
          - !Sub ${ExchangeBucket.Arn}/waiting/${!aws:PrincipalTag/plangate-workspace}/*
          - !Sub ${ExchangeBucket.Arn}/outputs/${!aws:PrincipalTag/plangate-workspace}/*
          - !Sub ${ExchangeBucket.Arn}/outputs/states/*/head.json # names the workspace that applies a state in a team's own backend
          Condition: {ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}}
        # The review function of a workspace reads the projections of that workspace.
        - Sid: ReviewersKeepToTheirOwnProjections
          Effect: Deny
          Principal: "*"
          Action: s3:*
          NotResource: !Sub ${ExchangeBucket.Arn}/projections/${!aws:PrincipalTag/plangate-workspace}/*
          Condition: {ArnLike: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/review/*"}}
        - Sid: NothingWithoutAWorkspace
          Effect: Deny
          Principal: "*"
          Action: s3:*
          Resource: [!GetAtt ExchangeBucket.Arn, !Sub "${ExchangeBucket.Arn}/*"]
          Condition:
            ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/review/*"]}
            "Null": {aws:PrincipalTag/plangate-workspace: "true"}

  # The archive of the audit: each event once, under an object lock that nobody can lift before it expires. The bucket's policy prevents that
  # an object is overwritten or hidden. If an administrator changes the policy, the oldest version still exists, and only that one counts.
  ArchiveBucket:
    Type: AWS::S3::Bucket
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      BucketName: !Sub ${GateName}-audit-${AWS::AccountId}-${AWS::Region}
      ObjectLockEnabled: true
      ObjectLockConfiguration: {ObjectLockEnabled: Enabled, Rule: {DefaultRetention: {Mode: COMPLIANCE, Days: !Ref ArchiveDays}}}
      VersioningConfiguration: {Status: Enabled}
      OwnershipControls: {Rules: [{ObjectOwnership: BucketOwnerEnforced}]}
      PublicAccessBlockConfiguration: {BlockPublicAcls: true, BlockPublicPolicy: true, IgnorePublicAcls: true, RestrictPublicBuckets: true}
      BucketEncryption:
        ServerSideEncryptionConfiguration:
        - {BucketKeyEnabled: false, ServerSideEncryptionByDefault: {SSEAlgorithm: aws:kms, KMSMasterKeyID: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}}

  ArchiveBucketPolicy:
    Type: AWS::S3::BucketPolicy
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      Bucket: !Ref ArchiveBucket
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: TlsOnly
          Effect: Deny
          Principal: "*"
          Action: s3:*
          Resource: [!GetAtt ArchiveBucket.Arn, !Sub "${ArchiveBucket.Arn}/*"]
          Condition: {Bool: {aws:SecureTransport: "false"}}
        - Sid: CreateOnly
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: [!Sub "${ArchiveBucket.Arn}/events/*", !Sub "${ArchiveBucket.Arn}/witnesses/*", !Sub "${ArchiveBucket.Arn}/tampering/*"]
          Condition: {"Null": {s3:if-none-match: "true"}, Bool: {s3:ObjectCreationOperation: "true"}}
        - Sid: NeverDeleted
          Effect: Deny
          Principal: "*"
          Action: [s3:DeleteObject, s3:DeleteObjectVersion]
          Resource: [!Sub "${ArchiveBucket.Arn}/events/*", !Sub "${ArchiveBucket.Arn}/witnesses/*", !Sub "${ArchiveBucket.Arn}/tampering/*"]
        - Sid: ArchiveAloneWritesEvents
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: [!Sub "${ArchiveBucket.Arn}/events/*", !Sub "${ArchiveBucket.Arn}/tampering/*"]
          Condition: {ArnNotEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-archive"}}
        - Sid: WitnessAloneWitnesses
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub "${ArchiveBucket.Arn}/witnesses/*"
          Condition: {ArnNotEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-witness"}}
        - Sid: ClosedToWorkspaces # however wide their policies are
          Effect: Deny
          Principal: "*"
          Action: s3:*
          Resource: !Sub "${ArchiveBucket.Arn}/*"
          Condition: {ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}}
        - Sid: WorkspacesKeepOut # unless they manage this control plane
          Effect: Deny
          Principal: {AWS: "*"}
          Action: s3:*
          Resource: !GetAtt ArchiveBucket.Arn
          Condition:
            ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
            StringNotEquals: {aws:PrincipalTag/plangate-manages-gate: !Ref GateName}
        - Sid: NothingElse # an object elsewhere would have no owner and be locked for years
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          NotResource: [!Sub "${ArchiveBucket.Arn}/events/*", !Sub "${ArchiveBucket.Arn}/witnesses/*", !Sub "${ArchiveBucket.Arn}/tampering/*"]

  FunctionLogGroup:
    Type: AWS::Logs::LogGroup
    Properties: {Tags: [{Key: "plangate:gate", Value: !Ref GateName}], LogGroupName: !Sub "/${GateName}/functions", RetentionInDays: !Ref LogRetentionDays, KmsKeyId: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}
  RunnerLogGroup:
    Type: AWS::Logs::LogGroup
    Properties: {Tags: [{Key: "plangate:gate", Value: !Ref GateName}], LogGroupName: !Sub "/${GateName}/runner", RetentionInDays: !Ref LogRetentionDays, KmsKeyId: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}
  AccessLogGroup:
    Type: AWS::Logs::LogGroup
    Properties: {Tags: [{Key: "plangate:gate", Value: !Ref GateName}], LogGroupName: !Sub "/${GateName}/access", RetentionInDays: !Ref LogRetentionDays, KmsKeyId: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}

  # ---- Functions, each with a role of its own ----
  # What every function may do, and what none may.
  FunctionBasePolicy:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      ManagedPolicyName: !Sub ${GateName}-function-base
      Path: /plangate/control/
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: ReadRecord # single items by key; a function that queries a partition, an index or the audit has a policy for it
          Effect: Allow
          Action: [dynamodb:GetItem, dynamodb:BatchGetItem]
          Resource: !GetAtt MainTable.Arn
        - Sid: WriteOwnLog
          Effect: Allow
          Action: [logs:CreateLogStream, logs:PutLogEvents]
          Resource: !Sub arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:${FunctionLogGroup}:*
        - Sid: SendTraces
          Effect: Allow
          Action: [xray:PutTraceSegments, xray:PutTelemetryRecords]
          Resource: "*"
        - Sid: NeverStatesOrArtifacts
          Effect: Deny
          Action: s3:*
          Resource: [!Sub "arn:${AWS::Partition}:s3:::plangate-ws-*", !Sub "arn:${AWS::Partition}:s3:::plangate-ws-*/*"]
        - Sid: NeverSecretsOfWorkspaces
          Effect: Deny
          Action: ssm:*
          Resource: !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/plangate/*
        - Sid: NeverWhatTheRunnerWrites
          Effect: Deny
          Action: [s3:PutObject, s3:DeleteObject, s3:DeleteObjectVersion]
          Resource: [!Sub "${ExchangeBucket.Arn}/documents/*", !Sub "${ExchangeBucket.Arn}/receipts/*", !Sub "${ExchangeBucket.Arn}/results/*", !Sub "${ExchangeBucket.Arn}/outputs/*"]
        - Sid: NeverEventsOfOthers # anybody can map a stream or a queue to a function, if its policy admits the function's role
          Effect: Deny
          Action: [dynamodb:GetRecords, kinesis:GetRecords, sqs:ReceiveMessage]
          NotResource: [!Sub "${MainTable.Arn}/stream/*", !Sub "${AuditTable.Arn}/stream/*"]
        - Sid: NeverSomeoneElse
          Effect: Deny
          Action: [sts:AssumeRole, iam:PassRole, ecs:RunTask]
          Resource: "*"

  # For functions that read an object of the exchange that may be missing.
  MissingObjectsPolicy:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      ManagedPolicyName: !Sub ${GateName}-missing-objects
      Path: /plangate/control/
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: TellMissingFromForbidden # without ListBucket, S3 answers 403 in place of 404; keys are ids and digests
          Effect: Allow
          Action: s3:ListBucket
          Resource: !GetAtt ExchangeBucket.Arn

  # Which items each role writes.
  # All writes are transactions: an audit item is written with the change that it records, never alone. Each role has one list of the
  # partition keys (shared/control-plane/control) that it writes. ForAllValues is also true for a request without a key, so Null excludes those.
  # Functions that write other items have a list in their own policy.
  # ConditionCheckItem has statements of its own, without EnclosingOperation: the Service Authorization Reference does not list this key for it, and a
  # missing key would deny the whole transaction. The action exists only in transactions, and writes nothing.
  # AWS does not document whether LeadingKeys has the key of one item of a transaction or the keys of all. Condition checks work in both cases. For the
  # second one, ChecksWholeTransactions adds the checked keys to the written ones.

  # For functions that can end a run. They pass the lock to the next run in the queue, and record that in the workspace's ledger.
  RunEnderPolicy:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      ManagedPolicyName: !Sub ${GateName}-run-ender
      Path: /plangate/control/
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: EndRuns
          Effect: Allow
          Action: [dynamodb:PutItem, dynamodb:DeleteItem]
          Resource: !GetAtt MainTable.Arn
          Condition:
            ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
            ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*"]}
            "Null": {dynamodb:LeadingKeys: "false"}
        - Sid: CheckRunsAndLocks
          Effect: Allow
          Action: dynamodb:ConditionCheckItem
          Resource: !GetAtt MainTable.Arn
          Condition:
            ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*"]}
            "Null": {dynamodb:LeadingKeys: "false"}
        - Sid: AppendAuditOfRunsAndWorkspaces
          Effect: Allow
          Action: dynamodb:PutItem
          Resource: !GetAtt AuditTable.Arn
          Condition:
            ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
            ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*", "ws/*"]}
            "Null": {dynamodb:LeadingKeys: "false"}
        - Sid: ReadTheLine
          Effect: Allow
          Action: dynamodb:Query
          Resource: !GetAtt MainTable.Arn
          Condition:
            ForAllValues:StringLike: {dynamodb:LeadingKeys: ["WS#*"]}
            "Null": {dynamodb:LeadingKeys: "false"}

  # For functions that can stop an ordered apply. They write its claim before a runner does.
  RecallPolicy:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      ManagedPolicyName: !Sub ${GateName}-recall
      Path: /plangate/control/
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: RecallApplies
          Effect: Allow
          Action: [s3:PutObject, s3:GetObject]
          Resource: !Sub "${ExchangeBucket.Arn}/claims/*"

  # For conclude and sweep, which determine how a run ended and stop what is left of it.
  OutcomePolicy:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      ManagedPolicyName: !Sub ${GateName}-outcome
      Path: /plangate/control/
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: ReadOutcomes
          Effect: Allow
          Action: s3:GetObject
          Resource: [!Sub "${ExchangeBucket.Arn}/receipts/*", !Sub "${ExchangeBucket.Arn}/results/*", !Sub "${ExchangeBucket.Arn}/claims/*", !Sub "${ExchangeBucket.Arn}/logs/*"]
        - Sid: CompareWithStopsAndUpstream # a stop also follows the resources that an apply has moved
          Effect: Allow
          Action: s3:GetObject
          Resource: !Sub "${ExchangeBucket.Arn}/projections/*"
        - Sid: CloseClaimsAndKeepLogs
          Effect: Allow
          Action: s3:PutObject
          Resource: [!Sub "${ExchangeBucket.Arn}/claims/*", !Sub "${ExchangeBucket.Arn}/logs/*"]
        - Sid: CloseHandovers
          Effect: Allow
          Action: [s3:PutObject, s3:GetObject]
          Resource: !Sub "${ExchangeBucket.Arn}/waiting/*/handover"
        - Sid: ReadRunnerLog
          Effect: Allow
          Action: logs:GetLogEvents
          Resource: !Sub "arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:${RunnerLogGroup}:*"
        - Sid: AnyTaskOfTheCluster
          Effect: Allow
          Action: ecs:ListTasks
          Resource: "*"
          Condition: {ArnEquals: {ecs:cluster: !GetAtt Cluster.Arn}}
        - Sid: StopTasksAndSeeThem
          Effect: Allow
          Action: [ecs:DescribeTasks, ecs:StopTask]
          Resource: !Sub arn:${AWS::Partition}:ecs:${AWS::Region}:${AWS::AccountId}:task/${Cluster}/*
          Condition: {ArnEquals: {ecs:cluster: !GetAtt Cluster.Arn}}
        - Sid: AnyTaskToken
          Effect: Allow
          Action: states:SendTaskSuccess
          Resource: "*"

  # The reviewer's models: only those of the parameter ReviewModelArns. The Converse API needs bedrock:InvokeModel on the model, and on the
  # account's default project.
  ReviewModelsPolicy:
    Type: AWS::IAM::ManagedPolicy
    Condition: HasReviewModels
    Properties:
      ManagedPolicyName: !Sub ${GateName}-review-models
      Path: /plangate/control/
      Roles: [!Ref ReviewRole, !Ref TestReviewerRole]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: AskTheNamedModels
          Effect: Allow
          Action: bedrock:InvokeModel
          Resource: !Ref ReviewModelArns
        - Sid: AskInTheDefaultProject
          Effect: Allow
          Action: bedrock:InvokeModel
          Resource: !Sub arn:${AWS::Partition}:bedrock:${AWS::Region}:${AWS::AccountId}:project/default

  # admit: checks that the bundle is present and intact, and takes the workspace's lock or a place in its queue.
  AdmitRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-admit
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy, !Ref MissingObjectsPolicy, !Ref RunEnderPolicy, !Ref RecallPolicy]
      Policies:
      - PolicyName: admit
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: ReadBundles
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub "${ExchangeBucket.Arn}/bundles/*"
          - Sid: AnyTaskToken
            Effect: Allow
            Action: states:SendTaskSuccess
            Resource: "*"
  AdmitFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-admit
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/admit.zip"}
      Role: !GetAtt AdmitRole.Arn
      MemorySize: 512
      Timeout: 120
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel

  # prepare: writes the plan's work order.
  PrepareRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-prepare
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy, !Ref MissingObjectsPolicy]
      Policies:
      - PolicyName: prepare
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: WriteRunsAndPinPolicies
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "POLICY#*", CAPACITY, !If [ChecksWholeTransactions, "WS#*", !Ref AWS::NoValue]]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: OrderOnlyUnderTheLockThatWasRead # a freeze rewrites the lock, so no plan is ordered after it
            Effect: Allow
            Action: dynamodb:ConditionCheckItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["WS#*", "RUN#*", "CHAIN#run/*", "POLICY#*", CAPACITY]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: AppendAuditOfRuns
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt AuditTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: WritePlanOrders
            Effect: Allow
            Action: [s3:PutObject, s3:GetObject]
            Resource: !Sub "${ExchangeBucket.Arn}/orders/*/plan.json"
          - Sid: ReadOutputs
            Effect: Allow
            Action: s3:GetObject
            Resource: [!Sub "${ExchangeBucket.Arn}/outputs/*/head.json", !Sub "${ExchangeBucket.Arn}/outputs/*/outputs.json"]
  PrepareFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-prepare
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/prepare.zip"}
      Role: !GetAtt PrepareRole.Arn
      MemorySize: 256
      Timeout: 60
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel

  # intake: verifies and records the plan's receipt.
  IntakeRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-intake
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy, !Ref MissingObjectsPolicy, !Ref RunEnderPolicy]
      Policies:
      - PolicyName: intake
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: ReadPlanReceipts
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub "${ExchangeBucket.Arn}/receipts/*/plan.json"
  IntakeFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-intake
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/intake.zip"}
      Role: !GetAtt IntakeRole.Arn
      MemorySize: 512
      Timeout: 60
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_LONGEST_PLAN_EXPIRY: !Ref LongestPlanExpirySeconds

  # project: makes the projection of a plan document. Only project and guard read plan documents.
  ProjectRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-project
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy, !Ref MissingObjectsPolicy, !Ref RunEnderPolicy]
      Policies:
      - PolicyName: project
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: ReadDocuments
            Effect: Allow
            Action: [s3:GetObject, s3:GetObjectVersion]
            Resource: !Sub "${ExchangeBucket.Arn}/documents/*"
          - Sid: OpenDocuments
            Effect: Allow
            Action: kms:Decrypt
            Resource: !If [MakesDocumentKey, !GetAtt DocumentKey.Arn, !Ref ExistingDocumentKeyArn]
          - Sid: WriteProjections
            Effect: Allow
            Action: [s3:PutObject, s3:GetObject]
            Resource: !Sub "${ExchangeBucket.Arn}/projections/*"
          - Sid: FindUnpublishedOutputs
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub "${ExchangeBucket.Arn}/outputs/*/head.json"
  ProjectFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-project
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/project.zip"}
      Role: !GetAtt ProjectRole.Arn
      MemorySize: !If [HasMostMemory, 3008, !Ref FunctionMemoryLimit]
      Timeout: 300
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel

  # guard: applies the guardrails to the plan document. It makes the projection again and does not trust the stored one. For api, it tries a
  # policy on a past run, and records nothing.
  GuardRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-guard
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy, !Ref MissingObjectsPolicy, !Ref RunEnderPolicy]
      Policies:
      - PolicyName: guard
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: ReadRights # of the proposer of a plan that destroys everything
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["GRANTED#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ReadDocuments
            Effect: Allow
            Action: [s3:GetObject, s3:GetObjectVersion]
            Resource: !Sub "${ExchangeBucket.Arn}/documents/*"
          - Sid: OpenDocuments
            Effect: Allow
            Action: kms:Decrypt
            Resource: !If [MakesDocumentKey, !GetAtt DocumentKey.Arn, !Ref ExistingDocumentKeyArn]
          - Sid: CompareWithStops
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub "${ExchangeBucket.Arn}/projections/*"
          - Sid: ReadPrices
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub "${ExchangeBucket.Arn}/prices/current.json"
          - Sid: StoreJudgements
            Effect: Allow
            Action: s3:PutObject
            Resource: !Sub "${ExchangeBucket.Arn}/projections/*.judgement.json"
          - Sid: FindRemovedOutputs
            Effect: Allow
            Action: s3:GetObject
            Resource: [!Sub "${ExchangeBucket.Arn}/outputs/*/head.json", !Sub "${ExchangeBucket.Arn}/outputs/*/outputs.json"]
          - Sid: ConfirmOwners
            Effect: Allow
            Action: s3:GetObject
            Resource: [!Sub "${ExchangeBucket.Arn}/outputs/*/objects.json", !Sub "${ExchangeBucket.Arn}/outputs/*/uses.json"]
  GuardFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-guard
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/guard.zip"}
      Role: !GetAtt GuardRole.Arn
      MemorySize: !If [HasMostMemory, 3008, !Ref FunctionMemoryLimit]
      Timeout: 300
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_RESOURCES: !Join [",", [!Sub "arn:${AWS::Partition}:ecr:${AWS::Region}:${AWS::AccountId}:repository/${RunnerRepository}", !Sub "arn:${AWS::Partition}:apigateway:${AWS::Region}::/apis/${Api}", !If [HasConsole, !Sub "arn:${AWS::Partition}:apigateway:${AWS::Region}::/apis/${ConsoleApi}", !Ref AWS::NoValue], !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn], !If [MakesDocumentKey, !GetAtt DocumentKey.Arn, !Ref ExistingDocumentKeyArn], !If [FirstOrderKey, !GetAtt OrderKey.Arn, ""], !If [SecondOrderKey, !GetAtt SecondOrderKey.Arn, ""], !If [HasPages, !GetAtt PageKey.Arn, ""], !If [FirstGitHubKey, !GetAtt GitHubKey.Arn, !Ref AWS::NoValue], !If [SecondGitHubKey, !GetAtt SecondGitHubKey.Arn, !Ref AWS::NoValue]]]

  # review: sends the projection to the workspace's reviewer, and records automatic approvals.
  ReviewRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-review
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy, !Ref MissingObjectsPolicy]
      Policies:
      - PolicyName: review
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: WriteRunsAndDecisionsOfNobody # automatic approvals only; decisions of people have the key DEC#
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "AUTO#*", !If [ChecksWholeTransactions, "DOC#workspace#*", !Ref AWS::NoValue], !If [ChecksWholeTransactions, "WS#*", !Ref AWS::NoValue]]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: OnConditionThatTheWorkspaceIsAsItWas
            Effect: Allow
            Action: dynamodb:ConditionCheckItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["DOC#workspace#*", "WS#*", "RUN#*", "CHAIN#run/*", "AUTO#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: AppendAuditOfRuns
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt AuditTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: AskReviewersOfWorkspaces # they hold their own API keys; review parses their answers strictly
            Effect: Allow
            Action: lambda:InvokeFunction
            Resource: !Sub arn:${AWS::Partition}:lambda:${AWS::Region}:${AWS::AccountId}:function:plangate-review-ws-*
            Condition: {StringEqualsIfExists: {"aws:ResourceTag/plangate:gate": !Ref GateName}} # a stack of release 0.2 that was deployed by hand has no tag
          - Sid: ReadProjections
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub "${ExchangeBucket.Arn}/projections/*"
          - Sid: ReadGrants # a review of a pull request counts only if its reviewer may approve
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["GRANTED#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
  ReviewFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-review
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/review.zip"}
      Role: !GetAtt ReviewRole.Arn
      MemorySize: 512
      Timeout: 300
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_AUTOMATIC_APPROVALS: !Ref AutomaticApprovalsPerDay

  # request-approval: records the task token of a run that waits, and resumes the run if it was decided meanwhile. It proposes the check
  # before an apply, and the fresh run after a check that differs.
  RequestApprovalRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-request-approval
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy, !Ref RunEnderPolicy]
      Policies:
      - PolicyName: request-approval
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: ListApprovers # a run that nobody can approve ends
            Effect: Allow
            Action: dynamodb:Query
            Resource: !Sub "${MainTable.Arn}/index/lists"
            Condition: !If
            - ChecksIndexKeys
            - ForAllValues:StringEquals: {dynamodb:LeadingKeys: ["DOCS#grant", "DOCS#principal"]}
              "Null": {dynamodb:LeadingKeys: "false"}
            - !Ref AWS::NoValue
          - Sid: StartChecksAndFreshRuns
            Effect: Allow
            Action: states:StartExecution
            Resource:
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
          - Sid: AnyTaskToken
            Effect: Allow
            Action: states:SendTaskSuccess
            Resource: "*"
  RequestApprovalFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-request-approval
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/request-approval.zip"}
      Role: !GetAtt RequestApprovalRole.Arn
      MemorySize: 256
      Timeout: 60
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_MACHINE_PLAN_ONLY: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
          PLANGATE_MACHINE_APPLICABLE: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable

  # authorize: writes and signs the apply order. No other role can sign with its key.
  AuthorizeRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-authorize
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy, !Ref MissingObjectsPolicy, !Ref RunEnderPolicy, !Ref RecallPolicy]
      Policies:
      - PolicyName: authorize
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: ReadRights # of the approvers, who may have left since
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["GRANTED#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ReadOutputs
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub "${ExchangeBucket.Arn}/outputs/*/outputs.json"
          - Sid: CompareWithStops
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub "${ExchangeBucket.Arn}/projections/*"
          - Sid: WriteApplyOrders
            Effect: Allow
            Action: [s3:PutObject, s3:GetObject]
            Resource: !Sub "${ExchangeBucket.Arn}/orders/*/apply*.json"
          - Sid: SeeWaitingTasks
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub "${ExchangeBucket.Arn}/waiting/*"
          - Sid: CloseHandovers
            Effect: Allow
            Action: s3:PutObject
            Resource: !Sub "${ExchangeBucket.Arn}/waiting/*/handover"
          - Sid: CheckNewForbidRules # only few functions open plan documents, and guard records nothing then
            Effect: Allow
            Action: lambda:InvokeFunction
            Resource: !GetAtt GuardFunction.Arn
          - Sid: SignApplyOrders
            Effect: Allow
            Action: kms:Sign
            # With both keys while there are two, because an update changes the role and the function's variable at different moments.
            Resource: !If [TwoOrderKeys, [!GetAtt OrderKey.Arn, !GetAtt SecondOrderKey.Arn], !If [FirstSigns, !GetAtt OrderKey.Arn, !GetAtt SecondOrderKey.Arn]]
  AuthorizeFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-authorize
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/authorize.zip"}
      Role: !GetAtt AuthorizeRole.Arn
      MemorySize: 256
      Timeout: 60
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_ORDER_KEY: !If [FirstSigns, !GetAtt OrderKey.Arn, !GetAtt SecondOrderKey.Arn]

  # conclude: determines the final status of a run from its record and the exchange.
  ConcludeRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-conclude
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy, !Ref MissingObjectsPolicy, !Ref RunEnderPolicy, !Ref OutcomePolicy]
  ConcludeFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-conclude
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/conclude.zip"}
      Role: !GetAtt ConcludeRole.Arn
      MemorySize: 512
      Timeout: 300
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_CLUSTER: !Ref Cluster
          PLANGATE_LOG_GROUP: !Ref RunnerLogGroup

  # api: answers the HTTP API.
  ApiRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-api
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy, !Ref MissingObjectsPolicy, !Ref RecallPolicy]
      Policies:
      - PolicyName: api
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: WriteRunsLocksAndDocuments
            Effect: Allow
            Action: [dynamodb:PutItem, dynamodb:DeleteItem]
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "CHAIN#gate", "CHAIN#strangers", "DOC#*", "GRANTED#*", "IDENTITY#*", "UNIQUE#*", "REQ#*", "DEC#*", "FREEZE#gate", "WORKSPACES", "REPORT#*", "CHANGES", "CHANGE#*", "ADMINISTRATORS", "SIGNIN#*", "DRIFT#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: CheckRunsLocksAndDocuments
            Effect: Allow
            Action: dynamodb:ConditionCheckItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "CHAIN#gate", "CHAIN#strangers", "DOC#*", "GRANTED#*", "IDENTITY#*", "UNIQUE#*", "REQ#*", "DEC#*", "FREEZE#gate", "WORKSPACES", "REPORT#*", "CHANGES", "CHANGE#*", "ADMINISTRATORS", "SIGNIN#*", "DRIFT#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: AppendAudit
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt AuditTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*", "ws/*", "gate", "strangers"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ReadLinesRightsAndWorkspaces
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["WS#*", "GRANTED#*", "WORKSPACES", "DOC#source/*", "CHANGES", "ADMINISTRATORS"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ReadEvents
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt AuditTable.Arn
          - Sid: ListRunsAndDocuments
            Effect: Allow
            Action: dynamodb:Query
            Resource: [!Sub "${MainTable.Arn}/index/lists", !Sub "${MainTable.Arn}/index/open"]
          - Sid: PresignBundlesAndSeeThem
            Effect: Allow
            Action: [s3:PutObject, s3:GetObject]
            Resource: !Sub "${ExchangeBucket.Arn}/bundles/*"
          - Sid: AskRunnersToInterrupt
            Effect: Allow
            Action: s3:PutObject
            Resource: !Sub "${ExchangeBucket.Arn}/orders/*/apply.interrupt.json"
          - Sid: TryPolicies # on past runs; only few functions open plan documents, and guard records nothing then
            Effect: Allow
            Action: lambda:InvokeFunction
            Resource: !GetAtt GuardFunction.Arn
          - Sid: ReadProjectionsAndLogs
            Effect: Allow
            Action: s3:GetObject
            Resource: [!Sub "${ExchangeBucket.Arn}/projections/*", !Sub "${ExchangeBucket.Arn}/logs/*"]
          - Sid: ReadOutputs
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub "${ExchangeBucket.Arn}/outputs/*"
          - Sid: StartRuns
            Effect: Allow
            Action: states:StartExecution
            Resource:
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
          - Sid: StopCanceledRuns
            Effect: Allow
            Action: states:StopExecution
            Resource:
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-plan-only:*
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-applicable:*
          - Sid: AnyTaskToken
            Effect: Allow
            Action: states:SendTaskSuccess
            Resource: "*"
          - Sid: ReadRunnerLog
            Effect: Allow
            Action: logs:GetLogEvents
            Resource: !Sub "arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:${RunnerLogGroup}:*"
          - Sid: AnyTaskOfTheCluster
            Effect: Allow
            Action: ecs:ListTasks
            Resource: "*"
            Condition: {ArnEquals: {ecs:cluster: !GetAtt Cluster.Arn}}
          - Sid: FindTheRunsTask # by its environment; the log stream has the task's name
            Effect: Allow
            Action: ecs:DescribeTasks
            Resource: !Sub arn:${AWS::Partition}:ecs:${AWS::Region}:${AWS::AccountId}:task/${Cluster}/*
            Condition: {ArnEquals: {ecs:cluster: !GetAtt Cluster.Arn}}
          - !If
            - HasPages
            - Sid: SignLinks
              Effect: Allow
              Action: kms:GenerateMac
              Resource: !GetAtt PageKey.Arn
            - !Ref AWS::NoValue
  ApiFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-api
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/api.zip"}
      Role: !GetAtt ApiRole.Arn
      MemorySize: 512
      Timeout: 29
      ReservedConcurrentExecutions: !If [ReservesApi, !Ref ApiConcurrency, !Ref AWS::NoValue]
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_MACHINE_PLAN_ONLY: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
          PLANGATE_MACHINE_APPLICABLE: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
          PLANGATE_CLUSTER: !Ref Cluster
          PLANGATE_LOG_GROUP: !Ref RunnerLogGroup
          PLANGATE_ADMINISTRATOR: !Ref AdministratorRoleArn
          PLANGATE_ENGINES: !Ref RunnerEngines
          PLANGATE_PLATFORM: !If [IsArm, linux_arm64, linux_amd64]
          PLANGATE_LONGEST_PLAN_EXPIRY: !Ref LongestPlanExpirySeconds
          PLANGATE_LINK_KEY: !If [HasPages, !GetAtt PageKey.Arn, ""]
          PLANGATE_PAGES: !If [HasPages, !GetAtt Api.ApiEndpoint, ""]
          PLANGATE_FORGES: !If [HasForge, !Join [",", [!If [HasGitHub, !Ref GitHubHost, !Ref AWS::NoValue], !If [HasGitLab, !Select [0, !Split [":", !Select [2, !Split ["/", !Ref GitLabUrl]]]], !Ref AWS::NoValue]]], !Ref AWS::NoValue]
          PLANGATE_CONFIGURATION_REVIEW: !Ref ConfigurationReview
          PLANGATE_CONSOLE: !If [HasConsole, !GetAtt ConsoleApi.ApiEndpoint, ""]
          PLANGATE_CONSOLE_DECISIONS: !Ref ConsoleDecisions
          PLANGATE_CONSOLE_ISSUER: !Ref ConsoleIssuer
          PLANGATE_PULL_REQUEST_DECISIONS: !Ref PullRequestDecisions
          PLANGATE_SLACK_BOT_TOKEN: !Ref SlackBotTokenParameter
          PLANGATE_SLACK_REVIEW_LINKS: !If [HasReviewLinks, ENABLED, DISABLED]
          PLANGATE_SLACK_FAILURE_LINKS: !If [HasFailureLinks, ENABLED, DISABLED]

  # console: shows runs and workspaces to people who have signed in. It changes a run only with ConsoleDecisions or ConsoleActions, and never
  # a document.
  ConsoleRole:
    Type: AWS::IAM::Role
    Condition: HasConsole
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-console
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy, !Ref MissingObjectsPolicy]
      Policies:
      - PolicyName: console
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: KeepSessionsAndDecide
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike:
                dynamodb:LeadingKeys: !If
                - ChangesRunsInConsole
                - ["SESSION#*", "USED#*", "CHAIN#strangers", "RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*",
                    !If [DecidesInConsole, "DEC#*", !Ref AWS::NoValue],
                    !If [ActsInConsole, "REQ#*", !Ref AWS::NoValue], !If [ActsInConsole, "DRIFT#*", !Ref AWS::NoValue], !If [ActsInConsole, "EVENT#*", !Ref AWS::NoValue], !If [ChecksWholeTransactions, "DOC#workspace#*", !Ref AWS::NoValue]]
                - ["SESSION#*", "USED#*", "CHAIN#strangers"]
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: EndSessionsAndPassTheLockOn # a rejection deletes the queue entry of the next holder
            Effect: Allow
            Action: dynamodb:DeleteItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike:
                dynamodb:LeadingKeys: !If
                - ChangesRunsInConsole
                - !If [ChecksWholeTransactions, ["SESSION#*", "USED#*", "CHAIN#strangers", "RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*",
                    !If [DecidesInConsole, "DEC#*", !Ref AWS::NoValue],
                    !If [ActsInConsole, "REQ#*", !Ref AWS::NoValue], !If [ActsInConsole, "DRIFT#*", !Ref AWS::NoValue], !If [ActsInConsole, "EVENT#*", !Ref AWS::NoValue], "DOC#workspace#*"], ["SESSION#*", "WS#*"]]
                - ["SESSION#*"]
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: AppendAudit
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt AuditTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: !If [ChangesRunsInConsole, ["strangers", "run/*", "ws/*"], ["strangers"]]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ReadLinesRightsAndWorkspaces
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["WS#*", "GRANTED#*", "WORKSPACES", "CHANGES"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ReadEventsOfRuns
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt AuditTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ListRunsAndDocuments
            Effect: Allow
            Action: dynamodb:Query
            Resource: [!Sub "${MainTable.Arn}/index/lists", !Sub "${MainTable.Arn}/index/open"]
          - Sid: ReadProjectionsAndOutputs
            Effect: Allow
            Action: s3:GetObject
            Resource:
            - !Sub "${ExchangeBucket.Arn}/projections/*"
            - !Sub "${ExchangeBucket.Arn}/outputs/*/head.json"
            - !Sub "${ExchangeBucket.Arn}/outputs/*/outputs.json"
            - !Sub "${ExchangeBucket.Arn}/outputs/*/resources.json"
            - !Sub "${ExchangeBucket.Arn}/outputs/*/inventory.json"
            - !Sub "${ExchangeBucket.Arn}/outputs/*/uses.json"
          - Sid: ReadProgressAndErrors # text of a log leaves the function only with ConsoleErrors or ConsoleLogs
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub "${ExchangeBucket.Arn}/logs/*"
          - Sid: ReadRunnerLog
            Effect: Allow
            Action: logs:GetLogEvents
            Resource: !Sub "arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:${RunnerLogGroup}:*"
          - Sid: AnyTaskOfTheCluster
            Effect: Allow
            Action: ecs:ListTasks
            Resource: "*"
            Condition: {ArnEquals: {ecs:cluster: !GetAtt Cluster.Arn}}
          - Sid: FindTheRunsTask # by its environment; the log stream has the task's name
            Effect: Allow
            Action: ecs:DescribeTasks
            Resource: !Sub arn:${AWS::Partition}:ecs:${AWS::Region}:${AWS::AccountId}:task/${Cluster}/*
            Condition: {ArnEquals: {ecs:cluster: !GetAtt Cluster.Arn}}
          - !If
            - ChangesRunsInConsole
            - Sid: HoldTheWorkspacesDocumentAndLock
              Effect: Allow
              Action: dynamodb:ConditionCheckItem
              Resource: !GetAtt MainTable.Arn
              Condition:
                ForAllValues:StringLike: {dynamodb:LeadingKeys: ["DOC#workspace#*", "SESSION#*", "USED#*", "CHAIN#strangers", "RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*",
                    !If [DecidesInConsole, "DEC#*", !Ref AWS::NoValue],
                    !If [ActsInConsole, "REQ#*", !Ref AWS::NoValue], !If [ActsInConsole, "DRIFT#*", !Ref AWS::NoValue], !If [ActsInConsole, "EVENT#*", !Ref AWS::NoValue]]}
                "Null": {dynamodb:LeadingKeys: "false"}
            - !Ref AWS::NoValue
          - !If
            - ChangesRunsInConsole
            - Sid: StartRenewalsAndRetries
              Effect: Allow
              Action: states:StartExecution
              Resource: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
            - !Ref AWS::NoValue
          - !If
            - ChangesRunsInConsole
            - Sid: AnyTaskToken
              Effect: Allow
              Action: states:SendTaskSuccess
              Resource: "*"
            - !Ref AWS::NoValue
          - !If
            - ActsInConsole
            - Sid: StartPlanOnlyRuns
              Effect: Allow
              Action: states:StartExecution
              Resource: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
            - !Ref AWS::NoValue
          - !If
            - ActsInConsole
            - Sid: StopCanceledRuns
              Effect: Allow
              Action: states:StopExecution
              Resource:
              - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-plan-only:*
              - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-applicable:*
            - !Ref AWS::NoValue
          - !If
            - ChangesRunsInConsole
            - Sid: RecallApplies
              Effect: Allow
              Action: [s3:PutObject, s3:GetObject]
              Resource: !Sub "${ExchangeBucket.Arn}/claims/*"
            - !Ref AWS::NoValue
          - !If
            - ActsInConsole
            - Sid: AskRunnersToInterrupt
              Effect: Allow
              Action: s3:PutObject
              Resource: !Sub "${ExchangeBucket.Arn}/orders/*/apply.interrupt.json"
            - !Ref AWS::NoValue
          - !If
            - HasConsoleSecret
            - Sid: ReadTheClientSecret
              Effect: Allow
              Action: ssm:GetParameter
              Resource: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${ConsoleClientSecretParameter}"
            - !Ref AWS::NoValue
          - !If
            - HasConsoleSecret
            - Sid: OpenTheClientSecret
              Effect: Allow
              Action: kms:Decrypt
              Resource: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
              Condition:
                StringEquals:
                  kms:ViaService: !Sub ssm.${AWS::Region}.amazonaws.com
                  kms:EncryptionContext:PARAMETER_ARN: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${ConsoleClientSecretParameter}"
            - !Ref AWS::NoValue
          - !If
            - HasFunctionSubnets
            - Sid: ConnectToTheSubnets # Lambda does this with the role; requests of the function's own code have the key
              Effect: Allow
              Action: [ec2:CreateNetworkInterface, ec2:DescribeNetworkInterfaces, ec2:DescribeSubnets, ec2:DeleteNetworkInterface,
                ec2:AssignPrivateIpAddresses, ec2:UnassignPrivateIpAddresses]
              Resource: "*"
              Condition: {"Null": {lambda:SourceFunctionArn: "true"}}
            - !Ref AWS::NoValue
          - !If
            - HasTrustedAuthorities
            - Sid: ReadTrustedAuthorities
              Effect: Allow
              Action: ssm:GetParameter
              Resource: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${TrustedAuthoritiesParameter}"
            - !Ref AWS::NoValue
  ConsoleFunction:
    Type: AWS::Lambda::Function
    Condition: HasConsole
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-console
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/console.zip"}
      Role: !GetAtt ConsoleRole.Arn
      MemorySize: !If [HasLeastMemory, 512, 1024]
      Timeout: 29
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      VpcConfig: !If [HasFunctionSubnets, {SubnetIds: !Split [",", !Ref FunctionSubnets], SecurityGroupIds: !Split [",", !Ref FunctionSecurityGroups]}, !Ref AWS::NoValue]
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_AUTHORITIES: !Ref TrustedAuthoritiesParameter
          PLANGATE_CONSOLE: !GetAtt ConsoleApi.ApiEndpoint
          PLANGATE_CONSOLE_ACTIONS: !Ref ConsoleActions
          PLANGATE_CONSOLE_DECISIONS: !Ref ConsoleDecisions
          PLANGATE_CONSOLE_ERRORS: !Ref ConsoleErrors
          PLANGATE_CONSOLE_LOGS: !Ref ConsoleLogs
          PLANGATE_CONSOLE_ISSUER: !Ref ConsoleIssuer
          PLANGATE_CONSOLE_CLIENT: !Ref ConsoleClientId
          PLANGATE_CONSOLE_SECRET: !Ref ConsoleClientSecretParameter
          PLANGATE_CONSOLE_READERS: !Ref ConsoleReaderGroup
          PLANGATE_PULL_REQUEST_DECISIONS: !Ref PullRequestDecisions
          PLANGATE_SLACK_BOT_TOKEN: !Ref SlackBotTokenParameter
          PLANGATE_SLACK_REVIEW_LINKS: !If [HasReviewLinks, ENABLED, DISABLED]
          PLANGATE_SLACK_FAILURE_LINKS: !If [HasFailureLinks, ENABLED, DISABLED]
          PLANGATE_ADMINISTRATOR: !Ref AdministratorRoleArn
          PLANGATE_MACHINE_PLAN_ONLY: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
          PLANGATE_MACHINE_APPLICABLE: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
          PLANGATE_CLUSTER: !Ref Cluster
          PLANGATE_LOG_GROUP: !Ref RunnerLogGroup

  # page: shows the change of a run to people who have its link. It verifies the link before it reads anything, and writes nothing.
  PageRole:
    Type: AWS::IAM::Role
    Condition: HasPages
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-page
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy]
      Policies:
      - PolicyName: page
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: CountQueuedRuns # approvers are told how many runs wait for their decision
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["WS#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ReadProjections
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub "${ExchangeBucket.Arn}/projections/*"
          - Sid: VerifyLinks
            Effect: Allow
            Action: kms:VerifyMac
            Resource: !GetAtt PageKey.Arn
  PageFunction:
    Type: AWS::Lambda::Function
    Condition: HasPages
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-page
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/page.zip"}
      Role: !GetAtt PageRole.Arn
      MemorySize: !If [HasLeastMemory, 512, 1024]
      Timeout: 29
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_PAGE_KEY: !GetAtt PageKey.Arn
          PLANGATE_CONSOLE: !If [HasConsole, !GetAtt ConsoleApi.ApiEndpoint, ""]

  # purge: deletes bundles, plans and logs with a secret, for the first administrator, and on a schedule the bundles that were never planned.
  # No other role may.
  PurgeRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-purge
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy]
      Policies:
      - PolicyName: purge
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: RecordPurges
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["PURGED#*", "CHAIN#run/*", "CHAIN#strangers"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: AppendAudit
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt AuditTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*", "strangers"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ReadGrants
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["GRANTED#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ListRuns
            Effect: Allow
            Action: dynamodb:Query
            Resource: !Sub "${MainTable.Arn}/index/lists"
            Condition: !If
            - ChecksIndexKeys
            - ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUNS#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
            - !Ref AWS::NoValue
          - Sid: FindOpenRuns
            Effect: Allow
            Action: dynamodb:Query
            Resource: !Sub "${MainTable.Arn}/index/open"
          - Sid: FindVersionsToPurge
            Effect: Allow
            Action: s3:ListBucketVersions
            Resource: !GetAtt ExchangeBucket.Arn
            Condition: {StringLike: {s3:prefix: [bundles/*, projections/*, logs/*]}}
          - Sid: DeleteBundlesAndWhatTheyShowed
            Effect: Allow
            Action: s3:DeleteObjectVersion
            Resource: [!Sub "${ExchangeBucket.Arn}/bundles/*", !Sub "${ExchangeBucket.Arn}/projections/*", !Sub "${ExchangeBucket.Arn}/logs/*"]
  PurgeFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-purge
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/purge.zip"}
      Role: !GetAtt PurgeRole.Arn
      MemorySize: 256
      Timeout: 300
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_ADMINISTRATOR: !Ref AdministratorRoleArn

  # test-reviewer: asks the reviewer of a workspace once about a made-up plan, for an administrator. It changes nothing.
  TestReviewerRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-test-reviewer
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy]
      Policies:
      - PolicyName: test-reviewer
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: RecordRefusedCallers
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["CHAIN#strangers"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: AppendAuditOfRefusedCallers
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt AuditTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["strangers"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ReadGrants
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["GRANTED#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: AskReviewersOfWorkspaces
            Effect: Allow
            Action: lambda:InvokeFunction
            Resource: !Sub arn:${AWS::Partition}:lambda:${AWS::Region}:${AWS::AccountId}:function:plangate-review-ws-*
            Condition: {StringEqualsIfExists: {"aws:ResourceTag/plangate:gate": !Ref GateName}} # a stack of release 0.2 that was deployed by hand has no tag
  TestReviewerFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-test-reviewer
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/test-reviewer.zip"}
      Role: !GetAtt TestReviewerRole.Arn
      MemorySize: 512
      Timeout: 29
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_ADMINISTRATOR: !Ref AdministratorRoleArn

  # slack: handles interactions in Slack. The role reads the signing secrets, and the bot's token for dialogs and review links.
  SlackRole:
    Type: AWS::IAM::Role
    Condition: HasSlack
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-slack
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy, !Ref RecallPolicy]
      Policies:
      - PolicyName: slack
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: DecideAndRemember
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "DEC#*", "MAC#*", "ACT#*", "WORD#*", "CHAIN#strangers", !If [ChecksWholeTransactions, "DOC#workspace#*", !Ref AWS::NoValue]]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: PassTheLockOn # after a rejection, which deletes the queue entry of the next holder
            Effect: Allow
            Action: dynamodb:DeleteItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: !If [ChecksWholeTransactions, ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "DEC#*", "MAC#*", "ACT#*", "WORD#*", "CHAIN#strangers", "DOC#workspace#*"], ["WS#*"]]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - !If
            - HasReviewLinks
            - Sid: CreateReviewLinks # no other role may, and this one can create no other link or session
              Effect: Allow
              Action: dynamodb:PutItem
              Resource: !GetAtt MainTable.Arn
              Condition:
                ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
                ForAllValues:StringLike: {dynamodb:LeadingKeys: ["REVIEW#*"]}
                "Null": {dynamodb:LeadingKeys: "false"}
            - !Ref AWS::NoValue
          - Sid: HoldTheWorkspacesDocumentAndLock
            Effect: Allow
            Action: dynamodb:ConditionCheckItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["DOC#workspace#*", "RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "DEC#*", "MAC#*", "ACT#*", "WORD#*", "CHAIN#strangers"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: AppendAuditOfRunsAndWorkspaces
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt AuditTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*", "ws/*", "strangers"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ReadLinesAndRights
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["WS#*", "GRANTED#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ListApprovers # the message names who may approve
            Effect: Allow
            Action: dynamodb:Query
            Resource: !Sub "${MainTable.Arn}/index/lists"
            Condition: !If
            - ChecksIndexKeys
            - ForAllValues:StringEquals: {dynamodb:LeadingKeys: ["DOCS#grant", "DOCS#principal"]}
              "Null": {dynamodb:LeadingKeys: "false"}
            - !Ref AWS::NoValue
          - Sid: StartRenewals
            Effect: Allow
            Action: states:StartExecution
            Resource: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
          - Sid: AnyTaskToken
            Effect: Allow
            Action: states:SendTaskSuccess
            Resource: "*"
          - Sid: HaveChangesCarriedOut # configure finds by itself what was decided, and ignores its input
            Effect: Allow
            Action: lambda:InvokeFunction
            Resource: !GetAtt ConfigureFunction.Arn
          - Sid: DecideBatchesLater # the event is Slack's request, whose signature is checked again
            Effect: Allow
            Action: lambda:InvokeFunction
            Resource: !Sub arn:${AWS::Partition}:lambda:${AWS::Region}:${AWS::AccountId}:function:${GateName}-slack
          - Sid: ReadSlacksSecrets
            Effect: Allow
            Action: ssm:GetParameter
            Resource:
            - !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${SlackSigningSecretParameter}"
            - !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${SlackBotTokenParameter}"
            - !If [HasPreviousSecret, !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${SlackPreviousSecretParameter}", !Ref AWS::NoValue]
          - Sid: OpenSlacksSecrets
            Effect: Allow
            Action: kms:Decrypt
            Resource: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
            Condition:
              StringEquals:
                kms:ViaService: !Sub ssm.${AWS::Region}.amazonaws.com
                kms:EncryptionContext:PARAMETER_ARN:
                - !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${SlackSigningSecretParameter}"
                - !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${SlackBotTokenParameter}"
                - !If [HasPreviousSecret, !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${SlackPreviousSecretParameter}", !Ref AWS::NoValue]
          - !If
            - HasFunctionSubnets
            - Sid: ConnectToTheSubnets # Lambda does this with the role; requests of the function's own code have the key
              Effect: Allow
              Action: [ec2:CreateNetworkInterface, ec2:DescribeNetworkInterfaces, ec2:DescribeSubnets, ec2:DeleteNetworkInterface,
                ec2:AssignPrivateIpAddresses, ec2:UnassignPrivateIpAddresses]
              Resource: "*"
              Condition: {"Null": {lambda:SourceFunctionArn: "true"}}
            - !Ref AWS::NoValue
          - !If
            - HasTrustedAuthorities
            - Sid: ReadTrustedAuthorities
              Effect: Allow
              Action: ssm:GetParameter
              Resource: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${TrustedAuthoritiesParameter}"
            - !Ref AWS::NoValue
  SlackFunction:
    Type: AWS::Lambda::Function
    Condition: HasSlack
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-slack
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/slack.zip"}
      Role: !GetAtt SlackRole.Arn
      MemorySize: !If [HasLeastMemory, 512, 1024]
      Timeout: 120
      ReservedConcurrentExecutions: !If [ReservesSlack, !Ref SlackConcurrency, !Ref AWS::NoValue]
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      VpcConfig: !If [HasFunctionSubnets, {SubnetIds: !Split [",", !Ref FunctionSubnets], SecurityGroupIds: !Split [",", !Ref FunctionSecurityGroups]}, !Ref AWS::NoValue]
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_AUTHORITIES: !Ref TrustedAuthoritiesParameter
          PLANGATE_MACHINE_APPLICABLE: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
          PLANGATE_SLACK_SIGNING_SECRET: !Ref SlackSigningSecretParameter
          PLANGATE_SLACK_PREVIOUS_SECRET: !Ref SlackPreviousSecretParameter
          PLANGATE_SLACK_BOT_TOKEN: !Ref SlackBotTokenParameter
          PLANGATE_SLACK_API: !Ref SlackApiUrl
          PLANGATE_SLACK_REVIEW_LINKS: !If [HasReviewLinks, ENABLED, DISABLED]
          PLANGATE_SLACK_FAILURE_LINKS: !If [HasFailureLinks, ENABLED, DISABLED]
          PLANGATE_CONSOLE: !If [HasConsole, !GetAtt ConsoleApi.ApiEndpoint, ""]
          PLANGATE_CONFIGURATION_REVIEW: !Ref ConfigurationReview

  # webhook: verifies requests of GitHub and GitLab about pull requests, and writes an item that wakes pull-requests. It reads no other item.
  WebhookRole:
    Type: AWS::IAM::Role
    Condition: HasForge
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-webhook
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy]
      Policies:
      - PolicyName: webhook
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: WakePullRequests
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["EVENT#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: NeverTheRecord # everybody can call this function, so it reads nothing but what it has written
            Effect: Deny
            Action: [dynamodb:GetItem, dynamodb:BatchGetItem]
            Resource: !GetAtt MainTable.Arn
            Condition: {ForAnyValue:StringNotLike: {dynamodb:LeadingKeys: ["EVENT#*"]}}
          - Sid: ReadTheWebhooksSecrets
            Effect: Allow
            Action: ssm:GetParameter
            Resource:
            - !If [HasGitHub, !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${GitHubWebhookSecretParameter}", !Ref AWS::NoValue]
            - !If [HasGitLab, !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${GitLabWebhookSecretParameter}", !Ref AWS::NoValue]
          - Sid: OpenTheWebhooksSecrets
            Effect: Allow
            Action: kms:Decrypt
            Resource: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
            Condition:
              StringEquals:
                kms:ViaService: !Sub ssm.${AWS::Region}.amazonaws.com
                kms:EncryptionContext:PARAMETER_ARN:
                - !If [HasGitHub, !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${GitHubWebhookSecretParameter}", !Ref AWS::NoValue]
                - !If [HasGitLab, !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${GitLabWebhookSecretParameter}", !Ref AWS::NoValue]
  WebhookFunction:
    Type: AWS::Lambda::Function
    Condition: HasForge
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-webhook
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/webhook.zip"}
      Role: !GetAtt WebhookRole.Arn
      MemorySize: 512
      Timeout: 9
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_GITHUB_HOST: !Ref GitHubHost
          PLANGATE_GITHUB_SECRET: !If [HasGitHub, !Ref GitHubWebhookSecretParameter, ""]
          PLANGATE_GITLAB_URL: !Ref GitLabUrl
          PLANGATE_GITLAB_SECRET: !If [HasGitLab, !Ref GitLabWebhookSecretParameter, ""]

  # sweep: ends crashed runs, resumes runs whose wake-up was lost, and starts runs that never started.
  SweepRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-sweep
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy, !Ref MissingObjectsPolicy, !Ref RunEnderPolicy, !Ref OutcomePolicy]
      Policies:
      - PolicyName: sweep
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: FindOpenRuns
            Effect: Allow
            Action: dynamodb:Query
            Resource: !Sub "${MainTable.Arn}/index/open"
          - Sid: StartRuns
            Effect: Allow
            Action: states:StartExecution
            Resource:
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
          - Sid: ListRunningRuns
            Effect: Allow
            Action: states:ListExecutions
            Resource:
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
          - Sid: StopRunsAndSeeThem
            Effect: Allow
            Action: [states:DescribeExecution, states:StopExecution]
            Resource:
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-plan-only:*
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-applicable:*
          - Sid: AnyTokenOfAFailedStart
            Effect: Allow
            Action: states:SendTaskFailure
            Resource: "*"
          - Sid: ReadHeartbeats
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub "${ExchangeBucket.Arn}/waiting/*/heartbeat-*"
          - Sid: ReadRights # of people who have approved a run that still waits
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["GRANTED#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ListApprovers # a run that nobody can approve ends
            Effect: Allow
            Action: dynamodb:Query
            Resource: !Sub "${MainTable.Arn}/index/lists"
            Condition: !If
            - ChecksIndexKeys
            - ForAllValues:StringEquals: {dynamodb:LeadingKeys: ["DOCS#grant", "DOCS#principal"]}
              "Null": {dynamodb:LeadingKeys: "false"}
            - !Ref AWS::NoValue
  SweepFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-sweep
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/sweep.zip"}
      Role: !GetAtt SweepRole.Arn
      MemorySize: 512
      Timeout: 280
      ReservedConcurrentExecutions: !If [ReservesSweep, !Ref SweepConcurrency, !Ref AWS::NoValue]
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_MACHINE_PLAN_ONLY: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
          PLANGATE_MACHINE_APPLICABLE: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
          PLANGATE_CLUSTER: !Ref Cluster
          PLANGATE_LOG_GROUP: !Ref RunnerLogGroup
          PLANGATE_TASK_DEFINITION: !Ref TaskDefinition

  # drift: proposes plan-only runs for periodic drift checks, after changed outputs, and to confirm applies. It starts nothing else, and
  # writes neither locks nor documents.
  DriftRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-drift
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy, !Ref MissingObjectsPolicy]
      Policies:
      - PolicyName: drift
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: ProposeRunsAndRememberThat
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "DRIFT#*", "OBJECT#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: AppendAuditOfRunsAndWorkspaces
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt AuditTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*", "ws/*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ReadWorkspaces
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["WORKSPACES"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ListAppliesToConfirm
            Effect: Allow
            Action: dynamodb:Query
            Resource: !Sub "${MainTable.Arn}/index/lists"
            Condition: !If
            - ChecksIndexKeys
            - ForAllValues:StringEquals: {dynamodb:LeadingKeys: [CONFIRMATIONS, READERS]}
              "Null": {dynamodb:LeadingKeys: "false"}
            - !Ref AWS::NoValue
          - Sid: SeeBundles # whether they exist, and their checksum
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub "${ExchangeBucket.Arn}/bundles/*"
          - Sid: StartPlanOnlyRuns
            Effect: Allow
            Action: states:StartExecution
            Resource: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
          - Sid: ReadOutputs
            Effect: Allow
            Action: s3:GetObject
            Resource:
            - !Sub "${ExchangeBucket.Arn}/outputs/*/head.json"
            - !Sub "${ExchangeBucket.Arn}/outputs/*/objects.json"
            - !Sub "${ExchangeBucket.Arn}/outputs/*/resources.json"
            - !Sub "${ExchangeBucket.Arn}/outputs/*/inventory.json"
            - !Sub "${ExchangeBucket.Arn}/outputs/*/uses.json"
            - !Sub "${ExchangeBucket.Arn}/projections/*.uses.json"
  DriftFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-drift
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/drift.zip"}
      Role: !GetAtt DriftRole.Arn
      MemorySize: 512
      Timeout: 280
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_MACHINE_PLAN_ONLY: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only

  # configure: carries out the changes of the configuration that a second person has accepted, and ends those that were rejected or have
  # lapsed. At an upgrade, it migrates the stored data.
  ConfigureRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-configure
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy, !Ref RecallPolicy]
      Policies:
      - PolicyName: configure
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: WriteDocumentsAndCancelRunsOfDeletedWorkspaces
            Effect: Allow
            Action: [dynamodb:PutItem, dynamodb:DeleteItem]
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "CHAIN#gate", "DOC#*", "GRANTED#*", "IDENTITY#*", "UNIQUE#*", "WORKSPACES", "CHANGES", "CHANGE#*", "ADMINISTRATORS"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: Migrate
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["FORMAT", "PULL#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: CheckRunsLocksAndDocuments
            Effect: Allow
            Action: dynamodb:ConditionCheckItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "CHAIN#gate", "DOC#*", "GRANTED#*", "IDENTITY#*", "UNIQUE#*", "WORKSPACES", "CHANGES", "CHANGE#*", "ADMINISTRATORS"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: AppendAudit
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt AuditTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*", "ws/*", "gate"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ReadLinesRightsAndChanges
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["WS#*", "GRANTED#*", "WORKSPACES", "CHANGES", "ADMINISTRATORS"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ReadEventsOfOlderMigrations
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt AuditTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["ws/*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ListRunsAndDocuments
            Effect: Allow
            Action: dynamodb:Query
            Resource: [!Sub "${MainTable.Arn}/index/lists", !Sub "${MainTable.Arn}/index/open"]
          - Sid: StopRunsThatAreCanceledOrUpgraded
            Effect: Allow
            Action: [states:StopExecution, states:DescribeExecution]
            Resource:
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-plan-only:*
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-applicable:*
          - Sid: AnyTaskToken
            Effect: Allow
            Action: states:SendTaskSuccess
            Resource: "*"
  ConfigureFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-configure
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/configure.zip"}
      Role: !GetAtt ConfigureRole.Arn
      MemorySize: 512
      Timeout: 280
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_MACHINE_PLAN_ONLY: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
          PLANGATE_MACHINE_APPLICABLE: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
          PLANGATE_CONFIGURATION_REVIEW: !Ref ConfigurationReview

  # archive: copies each event from the audit table's stream to the locked bucket and, on a schedule, the events that the stream did not
  # deliver.
  ArchiveRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-archive
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy]
      Policies:
      - PolicyName: archive
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: ReadEvents
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt AuditTable.Arn
          - Sid: ReadTheStream
            Effect: Allow
            Action: [dynamodb:DescribeStream, dynamodb:GetRecords, dynamodb:GetShardIterator, dynamodb:ListStreams]
            Resource: !GetAtt AuditTable.StreamArn
          - Sid: FindChainsThatMoved
            Effect: Allow
            Action: dynamodb:Query
            Resource: !Sub "${MainTable.Arn}/index/lists"
            Condition: !If
            - ChecksIndexKeys
            - ForAllValues:StringLike: {dynamodb:LeadingKeys: ["HEADS#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
            - !Ref AWS::NoValue
          - Sid: WriteEventsAndCompareThem
            Effect: Allow
            Action: [s3:PutObject, s3:GetObject]
            Resource: [!Sub "${ArchiveBucket.Arn}/events/*", !Sub "${ArchiveBucket.Arn}/tampering/*"]
          - Sid: TellMissingFromForbiddenInTheArchive
            Effect: Allow
            Action: s3:ListBucket
            Resource: !GetAtt ArchiveBucket.Arn
          - Sid: TellOfFailures
            Effect: Allow
            Action: sqs:SendMessage
            Resource: !GetAtt ArchiveFailures.Arn
  ArchiveFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-archive
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/archive.zip"}
      Role: !GetAtt ArchiveRole.Arn
      MemorySize: 512
      Timeout: 300
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_ARCHIVE: !Ref ArchiveBucket

  # witness: records on a schedule, in the locked bucket, where the audit chains end, and copies these records to another account if there is
  # a bucket.
  WitnessRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-witness
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy]
      Policies:
      - PolicyName: witness
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: FindChainsThatMoved
            Effect: Allow
            Action: dynamodb:Query
            Resource: !Sub "${MainTable.Arn}/index/lists"
            Condition: !If
            - ChecksIndexKeys
            - ForAllValues:StringLike: {dynamodb:LeadingKeys: ["HEADS#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
            - !Ref AWS::NoValue
          - Sid: WriteWitnessesAndReadTheLast
            Effect: Allow
            Action: [s3:PutObject, s3:GetObject]
            Resource: !Sub "${ArchiveBucket.Arn}/witnesses/*"
          - Sid: TellMissingFromForbiddenInTheArchive
            Effect: Allow
            Action: s3:ListBucket
            Resource: !GetAtt ArchiveBucket.Arn
          - !If
            - HasWitnessCopies
            - Sid: CopyWitnessesToTheOtherAccount
              Effect: Allow
              Action: [s3:PutObject, s3:GetObject, s3:ListBucket]
              Resource: [!Sub "arn:${AWS::Partition}:s3:::${WitnessCopyBucket}", !Sub "arn:${AWS::Partition}:s3:::${WitnessCopyBucket}/witnesses/*"]
            - !Ref AWS::NoValue
  WitnessFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-witness
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/witness.zip"}
      Role: !GetAtt WitnessRole.Arn
      MemorySize: 512
      Timeout: 280
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_ARCHIVE: !Ref ArchiveBucket
          PLANGATE_WITNESSES: !Ref WitnessCopyBucket

  # announce: publishes each change of a run's status on an event bus. It reads the same stream as archive; a stream serves these two readers
  # and no third.
  AnnounceRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-announce
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy]
      Policies:
      - PolicyName: announce
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: ReadEvents
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt AuditTable.Arn
          - Sid: ReadTheStream
            Effect: Allow
            Action: [dynamodb:DescribeStream, dynamodb:GetRecords, dynamodb:GetShardIterator, dynamodb:ListStreams]
            Resource: !GetAtt AuditTable.StreamArn
          - Sid: TellInOurName # on one bus, and with no other source
            Effect: Allow
            Action: events:PutEvents
            Resource: !Sub arn:${AWS::Partition}:events:${AWS::Region}:${AWS::AccountId}:event-bus/${EventBusName}
            Condition:
              ForAllValues:StringEquals: {events:source: [plangate]}
              "Null": {events:source: "false"}
          - Sid: TellOfFailures
            Effect: Allow
            Action: sqs:SendMessage
            Resource: !GetAtt AnnounceFailures.Arn
  AnnounceFunction:
    Type: AWS::Lambda::Function
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-announce
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/announce.zip"}
      Role: !GetAtt AnnounceRole.Arn
      MemorySize: 256
      Timeout: 60
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_EVENT_BUS: !Ref EventBusName

  # notify: sends messages to Slack. It follows the main table's stream; nothing waits for it, and it changes no run.
  NotifyRole:
    Type: AWS::IAM::Role
    Condition: HasSlack
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-notify
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy, !Ref MissingObjectsPolicy]
      Policies:
      - PolicyName: notify
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: FollowTheTable
            Effect: Allow
            Action: [dynamodb:DescribeStream, dynamodb:GetRecords, dynamodb:GetShardIterator, dynamodb:ListStreams]
            Resource: !Sub "${MainTable.Arn}/stream/*"
          - Sid: RememberMessages
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["NOTICE#*", "CHAIN#run/*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: AppendAuditOfRuns
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt AuditTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ReadGrantsOfTheProposer # who may not read a workspace gets no message about its runs
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["GRANTED#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ListPrincipals # they contain the proposer's Slack user
            Effect: Allow
            Action: dynamodb:Query
            Resource: !Sub "${MainTable.Arn}/index/lists"
            Condition: !If
            - ChecksIndexKeys
            - ForAllValues:StringEquals: {dynamodb:LeadingKeys: ["DOCS#principal"]}
              "Null": {dynamodb:LeadingKeys: "false"}
            - !Ref AWS::NoValue
          - Sid: CountQueuedRuns # approvers are told how many runs wait for their decision
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["WS#*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ReadProjections
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub "${ExchangeBucket.Arn}/projections/*"
          - Sid: ReadTheToken
            Effect: Allow
            Action: ssm:GetParameter
            Resource: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${SlackBotTokenParameter}"
          - Sid: OpenTheToken
            Effect: Allow
            Action: kms:Decrypt
            Resource: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
            Condition:
              StringEquals:
                kms:ViaService: !Sub ssm.${AWS::Region}.amazonaws.com
                kms:EncryptionContext:PARAMETER_ARN: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${SlackBotTokenParameter}"
          - !If
            - HasPages
            - Sid: SignLinks
              Effect: Allow
              Action: kms:GenerateMac
              Resource: !GetAtt PageKey.Arn
            - !Ref AWS::NoValue
          - !If
            - HasFunctionSubnets
            - Sid: ConnectToTheSubnets # Lambda does this with the role; requests of the function's own code have the key
              Effect: Allow
              Action: [ec2:CreateNetworkInterface, ec2:DescribeNetworkInterfaces, ec2:DescribeSubnets, ec2:DeleteNetworkInterface,
                ec2:AssignPrivateIpAddresses, ec2:UnassignPrivateIpAddresses]
              Resource: "*"
              Condition: {"Null": {lambda:SourceFunctionArn: "true"}}
            - !Ref AWS::NoValue
          - !If
            - HasTrustedAuthorities
            - Sid: ReadTrustedAuthorities
              Effect: Allow
              Action: ssm:GetParameter
              Resource: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${TrustedAuthoritiesParameter}"
            - !Ref AWS::NoValue
  NotifyFunction:
    Type: AWS::Lambda::Function
    Condition: HasSlack
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-notify
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/notify.zip"}
      Role: !GetAtt NotifyRole.Arn
      MemorySize: 256
      Timeout: 60
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      VpcConfig: !If [HasFunctionSubnets, {SubnetIds: !Split [",", !Ref FunctionSubnets], SecurityGroupIds: !Split [",", !Ref FunctionSecurityGroups]}, !Ref AWS::NoValue]
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_AUTHORITIES: !Ref TrustedAuthoritiesParameter
          PLANGATE_SLACK_BOT_TOKEN: !Ref SlackBotTokenParameter
          PLANGATE_SLACK_API: !Ref SlackApiUrl
          PLANGATE_SLACK_RETRY_SECONDS: !Ref SlackRetrySeconds
          PLANGATE_SLACK_REVIEW_LINKS: !If [HasReviewLinks, ENABLED, DISABLED]
          PLANGATE_SLACK_FAILURE_LINKS: !If [HasFailureLinks, ENABLED, DISABLED]
          PLANGATE_CONSOLE_DECISIONS: !Ref ConsoleDecisions
          PLANGATE_CONFIGURATION_CHANNEL: !Ref ConfigurationChannel
          PLANGATE_LINK_KEY: !If [HasPages, !GetAtt PageKey.Arn, ""]
          PLANGATE_PAGES: !If [HasPages, !GetAtt Api.ApiEndpoint, ""]
          PLANGATE_CONSOLE: !If [HasConsole, !GetAtt ConsoleApi.ApiEndpoint, ""]

  # pull-requests: shows plans and applies in pull requests, carries out the commands in their comments, and ends replaced runs. It follows
  # the main table's stream, and looks again on a schedule.
  PullRequestsRole:
    Type: AWS::IAM::Role
    Condition: HasForge
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-pull-requests
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: sts:AssumeRole}}
      ManagedPolicyArns: [!Ref FunctionBasePolicy, !Ref MissingObjectsPolicy, !Ref RecallPolicy]
      Policies:
      - PolicyName: pull-requests
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: FollowTheTable
            Effect: Allow
            Action: [dynamodb:DescribeStream, dynamodb:GetRecords, dynamodb:GetShardIterator, dynamodb:ListStreams]
            Resource: !Sub "${MainTable.Arn}/stream/*"
          - Sid: RememberPullRequestsAndPropose # and cancel replaced runs; it decides only with the parameter PullRequestDecisions
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "REQ#*", "PULL#*", !If [DecidesInPullRequests, "DEC#*", !Ref AWS::NoValue], !If [ChecksWholeTransactions, "DOC#workspace#*", !Ref AWS::NoValue]]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: PassTheLockOn # after the end of a run, which deletes the queue entry of the next holder
            Effect: Allow
            Action: dynamodb:DeleteItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: !If [ChecksWholeTransactions, ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", !If [DecidesInPullRequests, "DEC#*", !Ref AWS::NoValue], "DOC#workspace#*"], ["WS#*"]]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: HoldTheWorkspacesDocumentAndLock
            Effect: Allow
            Action: dynamodb:ConditionCheckItem
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["DOC#workspace#*", "RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "REQ#*", "PULL#*", !If [DecidesInPullRequests, "DEC#*", !Ref AWS::NoValue]]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: AppendAuditOfRunsAndWorkspaces
            Effect: Allow
            Action: dynamodb:PutItem
            Resource: !GetAtt AuditTable.Arn
            Condition:
              ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*", "ws/*"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ReadEventsLinesRightsAndWorkspaces
            Effect: Allow
            Action: dynamodb:Query
            Resource: !GetAtt MainTable.Arn
            Condition:
              ForAllValues:StringLike: {dynamodb:LeadingKeys: ["EVENT#*", "REPORT#*", "WS#*", "GRANTED#*", "WORKSPACES"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - Sid: ListPullRequests # at which it has to look, and who may approve
            Effect: Allow
            Action: dynamodb:Query
            Resource: !Sub "${MainTable.Arn}/index/lists"
            Condition: !If
            - ChecksIndexKeys
            - ForAllValues:StringEquals: {dynamodb:LeadingKeys: [PULLS, PUSHES, "DOCS#grant", "DOCS#principal"]}
              "Null": {dynamodb:LeadingKeys: "false"}
            - !Ref AWS::NoValue
          - Sid: SeeBundles # whether they exist, and their checksum
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub "${ExchangeBucket.Arn}/bundles/*"
          - Sid: ReadProjections
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub "${ExchangeBucket.Arn}/projections/*"
          - Sid: StartRuns
            Effect: Allow
            Action: states:StartExecution
            Resource:
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
          - Sid: StopCanceledRuns
            Effect: Allow
            Action: states:StopExecution
            Resource:
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-plan-only:*
            - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-applicable:*
          - Sid: AnyTaskToken
            Effect: Allow
            Action: states:SendTaskSuccess
            Resource: "*"
          - Sid: TellOfFailures
            Effect: Allow
            Action: sqs:SendMessage
            Resource: !GetAtt PullRequestsFailures.Arn
          - !If
            - HasPages
            - Sid: SignLinks
              Effect: Allow
              Action: kms:GenerateMac
              Resource: !GetAtt PageKey.Arn
            - !Ref AWS::NoValue
          - !If
            - HasGitHub
            - Sid: SignAsTheGitHubApp
              Effect: Allow
              Action: kms:Sign
              Resource: !If [FirstSignsForGitHub, !GetAtt GitHubKey.Arn, !GetAtt SecondGitHubKey.Arn]
            - !Ref AWS::NoValue
          - !If
            - HasGitLab
            - Sid: ReadGitLabsToken
              Effect: Allow
              Action: ssm:GetParameter
              Resource: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${GitLabTokenParameter}"
            - !Ref AWS::NoValue
          - !If
            - HasGitLab
            - Sid: OpenGitLabsToken
              Effect: Allow
              Action: kms:Decrypt
              Resource: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
              Condition:
                StringEquals:
                  kms:ViaService: !Sub ssm.${AWS::Region}.amazonaws.com
                  kms:EncryptionContext:PARAMETER_ARN: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${GitLabTokenParameter}"
            - !Ref AWS::NoValue
          - !If
            - HasFunctionSubnets
            - Sid: ConnectToTheSubnets # Lambda does this with the role; requests of the function's own code have the key
              Effect: Allow
              Action: [ec2:CreateNetworkInterface, ec2:DescribeNetworkInterfaces, ec2:DescribeSubnets, ec2:DeleteNetworkInterface,
                ec2:AssignPrivateIpAddresses, ec2:UnassignPrivateIpAddresses]
              Resource: "*"
              Condition: {"Null": {lambda:SourceFunctionArn: "true"}}
            - !Ref AWS::NoValue
          - !If
            - HasTrustedAuthorities
            - Sid: ReadTrustedAuthorities
              Effect: Allow
              Action: ssm:GetParameter
              Resource: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${TrustedAuthoritiesParameter}"
            - !Ref AWS::NoValue
  PullRequestsFunction:
    Type: AWS::Lambda::Function
    Condition: HasForge
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      FunctionName: !Sub ${GateName}-pull-requests
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref Architecture]
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Sub "${CodePrefix}/pull-requests.zip"}
      Role: !GetAtt PullRequestsRole.Arn
      MemorySize: 512
      Timeout: 280
      LoggingConfig: {LogGroup: !Ref FunctionLogGroup}
      TracingConfig: {Mode: Active}
      VpcConfig: !If [HasFunctionSubnets, {SubnetIds: !Split [",", !Ref FunctionSubnets], SecurityGroupIds: !Split [",", !Ref FunctionSecurityGroups]}, !Ref AWS::NoValue]
      Environment:
        Variables:
          PLANGATE_TABLE: !Ref MainTable
          PLANGATE_AUDIT_TABLE: !Ref AuditTable
          PLANGATE_BUCKET: !Ref ExchangeBucket
          PLANGATE_GATE_KEY: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          PLANGATE_LOG_LEVEL: !Ref LogLevel
          PLANGATE_AUTHORITIES: !Ref TrustedAuthoritiesParameter
          PLANGATE_MACHINE_PLAN_ONLY: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
          PLANGATE_MACHINE_APPLICABLE: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
          PLANGATE_LONGEST_PLAN_EXPIRY: !Ref LongestPlanExpirySeconds
          PLANGATE_LINK_KEY: !If [HasPages, !GetAtt PageKey.Arn, ""]
          PLANGATE_PAGES: !If [HasPages, !GetAtt Api.ApiEndpoint, ""]
          PLANGATE_CONSOLE: !If [HasConsole, !GetAtt ConsoleApi.ApiEndpoint, ""]
          PLANGATE_GITHUB_APP: !If [HasGitHub, !Ref GitHubAppId, ""]
          PLANGATE_GITHUB_HOST: !Ref GitHubHost
          PLANGATE_GITHUB_API: !Ref GitHubApiUrl
          PLANGATE_GITHUB_KEY: !If [HasGitHub, !If [FirstSignsForGitHub, !GetAtt GitHubKey.Arn, !GetAtt SecondGitHubKey.Arn], ""]
          PLANGATE_GITLAB_URL: !Ref GitLabUrl
          PLANGATE_GITLAB_TOKEN: !If [HasGitLab, !Ref GitLabTokenParameter, ""]
          PLANGATE_CONSOLE_DECISIONS: !Ref ConsoleDecisions
          PLANGATE_CONSOLE_ISSUER: !Ref ConsoleIssuer
          PLANGATE_SLACK_BOT_TOKEN: !Ref SlackBotTokenParameter
          PLANGATE_SLACK_REVIEW_LINKS: !If [HasReviewLinks, ENABLED, DISABLED]
          PLANGATE_SLACK_FAILURE_LINKS: !If [HasFailureLinks, ENABLED, DISABLED]
          PLANGATE_PULL_REQUEST_DECISIONS: !Ref PullRequestDecisions
          PLANGATE_CONDENSE_PULL_REQUESTS: !Ref CondenseWidePullRequests

  # ---- Schedules and streams that call functions ----
  # sweep runs on a schedule. Three events start it earlier for one run: its execution has failed or was stopped, its runner has written a receipt, or
  # its task has failed or was stopped. The execution continues at the receipt, or at the end of a task without one or without an apply. The execution of a canceled run ends
  # before its task, and the workspace is free only after both.
  SweepRule:
    Type: AWS::Events::Rule
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      Name: !Sub ${GateName}-sweep
      ScheduleExpression: rate(5 minutes)
      Targets: [{Id: sweep, Arn: !GetAtt SweepFunction.Arn, Input: "{}"}]
  SweepPermission:
    Type: AWS::Lambda::Permission
    Properties: {FunctionName: !Ref SweepFunction, Action: lambda:InvokeFunction, Principal: events.amazonaws.com, SourceArn: !GetAtt SweepRule.Arn}
  DeadRunRule:
    Type: AWS::Events::Rule
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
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
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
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
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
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
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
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
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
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
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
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
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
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
    Properties: {Tags: [{Key: "plangate:gate", Value: !Ref GateName}], QueueName: !Sub "${GateName}-archive-failures", SqsManagedSseEnabled: true, MessageRetentionPeriod: 1209600}
  # Each comparison of an event costs a request to KMS. So the hourly backfill looks back two hours, and only the daily one three days.
  BackfillRule:
    Type: AWS::Events::Rule
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      Name: !Sub ${GateName}-backfill
      ScheduleExpression: rate(1 hour)
      Targets: [{Id: archive, Arn: !GetAtt ArchiveFunction.Arn, Input: '{"hours": 2}'}]
  BackfillPermission:
    Type: AWS::Lambda::Permission
    Properties: {FunctionName: !Ref ArchiveFunction, Action: lambda:InvokeFunction, Principal: events.amazonaws.com, SourceArn: !GetAtt BackfillRule.Arn}
  DailyBackfillRule:
    Type: AWS::Events::Rule
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      Name: !Sub ${GateName}-daily-backfill
      ScheduleExpression: rate(1 day)
      Targets: [{Id: archive, Arn: !GetAtt ArchiveFunction.Arn, Input: "{}"}]
  DailyBackfillPermission:
    Type: AWS::Lambda::Permission
    Properties: {FunctionName: !Ref ArchiveFunction, Action: lambda:InvokeFunction, Principal: events.amazonaws.com, SourceArn: !GetAtt DailyBackfillRule.Arn}

  ExpiryRule:
    Type: AWS::Events::Rule
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      Name: !Sub ${GateName}-expiry
      ScheduleExpression: rate(1 day)
      Targets: [{Id: purge, Arn: !GetAtt PurgeFunction.Arn, Input: "{}"}]
  ExpiryPermission:
    Type: AWS::Lambda::Permission
    Properties: {FunctionName: !Ref PurgeFunction, Action: lambda:InvokeFunction, Principal: events.amazonaws.com, SourceArn: !GetAtt ExpiryRule.Arn}

  WitnessRule:
    Type: AWS::Events::Rule
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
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
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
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
    Properties: {Tags: [{Key: "plangate:gate", Value: !Ref GateName}], QueueName: !Sub "${GateName}-announce-failures", SqsManagedSseEnabled: true, MessageRetentionPeriod: 1209600}

  # notify: one change at a time, in order for each item. A change that fails delays the later ones only as long as it is retried.
  NotifySource:
    Type: AWS::Lambda::EventSourceMapping
    Condition: HasSlack
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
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
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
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
    Properties: {Tags: [{Key: "plangate:gate", Value: !Ref GateName}], QueueName: !Sub "${GateName}-pull-requests-failures", SqsManagedSseEnabled: true, MessageRetentionPeriod: 1209600}
  PullRequestsRule:
    Type: AWS::Events::Rule
    Condition: HasForge
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      Name: !Sub ${GateName}-pull-requests
      ScheduleExpression: rate(5 minutes)
      Targets: [{Id: pull-requests, Arn: !GetAtt PullRequestsFunction.Arn, Input: "{}"}]
  PullRequestsPermission:
    Type: AWS::Lambda::Permission
    Condition: HasForge
    Properties: {FunctionName: !Ref PullRequestsFunction, Action: lambda:InvokeFunction, Principal: events.amazonaws.com, SourceArn: !GetAtt PullRequestsRule.Arn}

  # ---- The workflow of a run ----
  MachineBasePolicy:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      ManagedPolicyName: !Sub ${GateName}-machine-base
      Path: /plangate/control/
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: CallFunctions
          Effect: Allow
          Action: lambda:InvokeFunction
          Resource: [!GetAtt AdmitFunction.Arn, !GetAtt PrepareFunction.Arn, !GetAtt IntakeFunction.Arn, !GetAtt ProjectFunction.Arn, !GetAtt GuardFunction.Arn, !GetAtt ConcludeFunction.Arn]
        - Sid: SendTraces
          Effect: Allow
          Action: [xray:PutTraceSegments, xray:PutTelemetryRecords, xray:GetSamplingRules, xray:GetSamplingTargets]
          Resource: "*"
        - Sid: RunTheRunner
          Effect: Allow
          Action: ecs:RunTask
          Resource: !Ref TaskDefinition
          Condition: {ArnEquals: {ecs:cluster: !GetAtt Cluster.Arn}}
        - Sid: TagTheRunner # the task definition passes the stack's tags on
          Effect: Allow
          Action: ecs:TagResource
          Resource: !Sub arn:${AWS::Partition}:ecs:${AWS::Region}:${AWS::AccountId}:task/${Cluster}/*
          Condition: {StringEquals: {ecs:CreateAction: RunTask}}
        - Sid: PassTheAgentsRole # it pulls the image and writes the log; the runner has another role
          Effect: Allow
          Action: iam:PassRole
          Resource: !GetAtt ExecutionRole.Arn
          Condition: {StringEquals: {iam:PassedToService: ecs-tasks.amazonaws.com}}
        - Sid: PassPlanRoles # R20: those of this gate's workspaces
          Effect: Allow
          Action: iam:PassRole
          Resource: !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/${GateName}/*
          Condition: {StringEquals: {iam:PassedToService: ecs-tasks.amazonaws.com}}
        - !If
          - RunsAnEarlierImage
          - Sid: RunEarlierRunners # revisions that executions from before an update still start
            Effect: Allow
            Action: ecs:RunTask
            Resource: !Ref EarlierTaskDefinitions
            Condition: {ArnEquals: {ecs:cluster: !GetAtt Cluster.Arn}}
          - !Ref AWS::NoValue

  # The machine of plan-only runs (R7): it can pass no apply role and call no function of approval or apply.
  MachinePlanOnlyRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-machine-plan-only
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Effect: Allow
          Principal: {Service: states.amazonaws.com}
          Action: sts:AssumeRole
          Condition:
            StringEquals: {aws:SourceAccount: !Ref AWS::AccountId}
            ArnLike: {aws:SourceArn: !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only"}
      ManagedPolicyArns: [!Ref MachineBasePolicy]

  MachineApplicableRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-machine-applicable
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Effect: Allow
          Principal: {Service: states.amazonaws.com}
          Action: sts:AssumeRole
          Condition:
            StringEquals: {aws:SourceAccount: !Ref AWS::AccountId}
            ArnLike: {aws:SourceArn: !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable"}
      ManagedPolicyArns: [!Ref MachineBasePolicy]
      Policies:
      - PolicyName: apply
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: CallFunctionsOfDecision
            Effect: Allow
            Action: lambda:InvokeFunction
            Resource: [!GetAtt ReviewFunction.Arn, !GetAtt RequestApprovalFunction.Arn, !GetAtt AuthorizeFunction.Arn]
          - Sid: PassApplyRoles
            Effect: Allow
            Action: iam:PassRole
            Resource: !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/${GateName}/*
            Condition: {StringEquals: {iam:PassedToService: ecs-tasks.amazonaws.com}}

  # Two state machines with one definition, which differ in their roles.
  MachinePlanOnly:
    Type: AWS::StepFunctions::StateMachine
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      StateMachineName: !Sub ${GateName}-plan-only
      StateMachineType: STANDARD
      TracingConfiguration: {Enabled: true}
      RoleArn: !GetAtt MachinePlanOnlyRole.Arn
      DefinitionS3Location: {Bucket: !Ref CodeBucket, Key: !Sub "${CodePrefix}/run.asl.json"}
      DefinitionSubstitutions:
        AdmitFunction: !GetAtt AdmitFunction.Arn
        PrepareFunction: !GetAtt PrepareFunction.Arn
        IntakeFunction: !GetAtt IntakeFunction.Arn
        ProjectFunction: !GetAtt ProjectFunction.Arn
        GuardFunction: !GetAtt GuardFunction.Arn
        ReviewFunction: !GetAtt ReviewFunction.Arn
        RequestApprovalFunction: !GetAtt RequestApprovalFunction.Arn
        AuthorizeFunction: !GetAtt AuthorizeFunction.Arn
        ConcludeFunction: !GetAtt ConcludeFunction.Arn
        Cluster: !GetAtt Cluster.Arn
        TaskDefinition: !Ref TaskDefinition
        Subnets: !If [MakesVpc, !Sub "${SubnetA},${SubnetB}", !Join [",", !Ref Subnets]]
        SecurityGroup: !If [HasSecurityGroups, !Sub "${RunnerSecurityGroup.GroupId},${SecurityGroups}", !GetAtt RunnerSecurityGroup.GroupId]
        Partition: !Ref AWS::Partition
        AssignPublicIp: !If [MakesVpc, ENABLED, !Ref AssignPublicIp]
  MachineApplicable:
    Type: AWS::StepFunctions::StateMachine
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      StateMachineName: !Sub ${GateName}-applicable
      StateMachineType: STANDARD
      TracingConfiguration: {Enabled: true}
      RoleArn: !GetAtt MachineApplicableRole.Arn
      DefinitionS3Location: {Bucket: !Ref CodeBucket, Key: !Sub "${CodePrefix}/run.asl.json"}
      DefinitionSubstitutions:
        AdmitFunction: !GetAtt AdmitFunction.Arn
        PrepareFunction: !GetAtt PrepareFunction.Arn
        IntakeFunction: !GetAtt IntakeFunction.Arn
        ProjectFunction: !GetAtt ProjectFunction.Arn
        GuardFunction: !GetAtt GuardFunction.Arn
        ReviewFunction: !GetAtt ReviewFunction.Arn
        RequestApprovalFunction: !GetAtt RequestApprovalFunction.Arn
        AuthorizeFunction: !GetAtt AuthorizeFunction.Arn
        ConcludeFunction: !GetAtt ConcludeFunction.Arn
        Cluster: !GetAtt Cluster.Arn
        TaskDefinition: !Ref TaskDefinition
        Subnets: !If [MakesVpc, !Sub "${SubnetA},${SubnetB}", !Join [",", !Ref Subnets]]
        SecurityGroup: !If [HasSecurityGroups, !Sub "${RunnerSecurityGroup.GroupId},${SecurityGroups}", !GetAtt RunnerSecurityGroup.GroupId]
        Partition: !Ref AWS::Partition
        AssignPublicIp: !If [MakesVpc, ENABLED, !Ref AssignPublicIp]

  # ---- The runner ----
  Cluster:
    Type: AWS::ECS::Cluster
    Properties: {Tags: [{Key: "plangate:gate", Value: !Ref GateName}], ClusterName: !Ref GateName}

  # The role of the ECS agent. It gives the container no credentials; those come only from the task role that the state machine passes.
  ExecutionRole:
    Type: AWS::IAM::Role
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-runner-execution
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Effect: Allow
          Principal: {Service: ecs-tasks.amazonaws.com}
          Action: sts:AssumeRole
          # Without aws:SourceArn: AWS documents that key only for task roles. If ECS does not send it for this role, no task starts.
          Condition: {StringEquals: {aws:SourceAccount: !Ref AWS::AccountId}}
      Policies:
      - PolicyName: runner-execution
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: AnyRegistryToken
            Effect: Allow
            Action: ecr:GetAuthorizationToken
            Resource: "*"
          - Sid: PullTheImage
            Effect: Allow
            Action: [ecr:BatchCheckLayerAvailability, ecr:BatchGetImage, ecr:GetDownloadUrlForLayer]
            Resource: !Sub arn:${AWS::Partition}:ecr:${AWS::Region}:${AWS::AccountId}:repository/${RunnerRepository}
          - Sid: PullTheAgentOfGuardDuty # Runtime Monitoring adds it to each task, from an account of AWS that differs by region
            Effect: Allow
            Action: [ecr:BatchCheckLayerAvailability, ecr:BatchGetImage, ecr:GetDownloadUrlForLayer]
            Resource: !Sub arn:${AWS::Partition}:ecr:${AWS::Region}:*:repository/aws-guardduty-agent-fargate
          - Sid: WriteRunnerLog
            Effect: Allow
            Action: [logs:CreateLogStream, logs:PutLogEvents]
            Resource: !Sub arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:${RunnerLogGroup}:*

  # There is no task role here, so a task that is started without the override has no credentials. A replaced revision stays registered, because
  # runs in flight still start it (EarlierTaskDefinitions).
  TaskDefinition:
    Type: AWS::ECS::TaskDefinition
    DeletionPolicy: Delete
    UpdateReplacePolicy: Retain
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      Family: !Sub ${GateName}-runner
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: !Ref RunnerCpu
      Memory: !Ref RunnerMemory
      RuntimePlatform: {OperatingSystemFamily: LINUX, CpuArchitecture: !If [IsArm, ARM64, X86_64]}
      ExecutionRoleArn: !GetAtt ExecutionRole.Arn
      Volumes: [{Name: work}, {Name: tmp}]
      ContainerDefinitions:
      - Name: runner
        Image: !Ref RunnerImage
        Essential: true
        ReadonlyRootFilesystem: true
        User: "65532:65532" # the image's user, who owns the folders of the volumes
        StopTimeout: 120
        Environment:
        - {Name: PLANGATE_GATE_KEY, Value: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}
        MountPoints:
        - {SourceVolume: work, ContainerPath: /var/lib/plangate, ReadOnly: false}
        - {SourceVolume: tmp, ContainerPath: /tmp, ReadOnly: false}
        LinuxParameters:
          InitProcessEnabled: true
          Capabilities: {Drop: [ALL]}
        LogConfiguration:
          LogDriver: awslogs
          Options:
            awslogs-group: !Ref RunnerLogGroup
            awslogs-region: !Ref AWS::Region
            awslogs-stream-prefix: runner
            # A blocked log must not block an apply. The runner stores the whole log in the exchange at the end.
            mode: non-blocking
            max-buffer-size: 25m

  Vpc:
    Type: AWS::EC2::VPC
    Condition: MakesVpc
    Properties: {CidrBlock: 10.83.0.0/24, EnableDnsSupport: true, EnableDnsHostnames: true, Tags: [{Key: Name, Value: !Ref GateName}, {Key: "plangate:gate", Value: !Ref GateName}]}
  InternetGateway:
    Type: AWS::EC2::InternetGateway
    Condition: MakesVpc
    Properties: {Tags: [{Key: "plangate:gate", Value: !Ref GateName}]}
  InternetGatewayAttachment:
    Type: AWS::EC2::VPCGatewayAttachment
    Condition: MakesVpc
    Properties: {VpcId: !Ref Vpc, InternetGatewayId: !Ref InternetGateway}
  RouteTable:
    Type: AWS::EC2::RouteTable
    Condition: MakesVpc
    Properties: {Tags: [{Key: "plangate:gate", Value: !Ref GateName}], VpcId: !Ref Vpc}
  DefaultRoute:
    Type: AWS::EC2::Route
    Condition: MakesVpc
    DependsOn: InternetGatewayAttachment
    Properties: {RouteTableId: !Ref RouteTable, DestinationCidrBlock: 0.0.0.0/0, GatewayId: !Ref InternetGateway}
  SubnetA:
    Type: AWS::EC2::Subnet
    Condition: MakesVpc
    Properties: {Tags: [{Key: "plangate:gate", Value: !Ref GateName}], VpcId: !Ref Vpc, CidrBlock: 10.83.0.0/25, AvailabilityZone: !Select [0, !GetAZs ""]}
  SubnetB:
    Type: AWS::EC2::Subnet
    Condition: MakesVpc
    Properties: {Tags: [{Key: "plangate:gate", Value: !Ref GateName}], VpcId: !Ref Vpc, CidrBlock: 10.83.0.128/25, AvailabilityZone: !Select [1, !GetAZs ""]}
  SubnetARoute:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Condition: MakesVpc
    Properties: {SubnetId: !Ref SubnetA, RouteTableId: !Ref RouteTable}
  SubnetBRoute:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Condition: MakesVpc
    Properties: {SubnetId: !Ref SubnetB, RouteTableId: !Ref RouteTable}
  RunnerSecurityGroup:
    Type: AWS::EC2::SecurityGroup
    # An organization can forbid the gateway. The remedy is VpcId, which would replace this group, and an incomplete stack replaces nothing.
    Metadata: {CreatedAfter: !If [MakesVpc, !Ref InternetGatewayAttachment, ""]}
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      GroupDescription: plangate runner, nothing in, HTTPS out
      VpcId: !If [MakesVpc, !Ref Vpc, !Ref VpcId]
      SecurityGroupEgress: [{IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: 0.0.0.0/0, Description: HTTPS}]

  # ---- The API ----
  Api:
    Type: AWS::ApiGatewayV2::Api
    Properties: {Tags: {"plangate:gate": !Ref GateName}, Name: !Ref GateName, ProtocolType: HTTP}
  ApiIntegration:
    Type: AWS::ApiGatewayV2::Integration
    Properties: {ApiId: !Ref Api, IntegrationType: AWS_PROXY, IntegrationUri: !GetAtt ApiFunction.Arn, PayloadFormatVersion: "2.0"}
  ApiRoute:
    Type: AWS::ApiGatewayV2::Route
    Properties: {ApiId: !Ref Api, RouteKey: "ANY /v1/{proxy+}", AuthorizationType: AWS_IAM, Target: !Sub "integrations/${ApiIntegration}"}
  # purge has a route of its own, so that api needs no permission to call it.
  PurgeIntegration:
    Type: AWS::ApiGatewayV2::Integration
    Properties: {ApiId: !Ref Api, IntegrationType: AWS_PROXY, IntegrationUri: !GetAtt PurgeFunction.Arn, PayloadFormatVersion: "2.0"}
  PurgeRoute:
    Type: AWS::ApiGatewayV2::Route
    Properties: {ApiId: !Ref Api, RouteKey: "POST /v1/runs/{run}/purge-bundle", AuthorizationType: AWS_IAM, Target: !Sub "integrations/${PurgeIntegration}"}
  PurgePermission:
    Type: AWS::Lambda::Permission
    Properties:
      FunctionName: !Ref PurgeFunction
      Action: lambda:InvokeFunction
      Principal: apigateway.amazonaws.com
      SourceArn: !Sub arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${Api}/*/POST/v1/runs/{run}/purge-bundle
  # test-reviewer has a route of its own, so that api needs no permission to call it, or a model.
  TestReviewerIntegration:
    Type: AWS::ApiGatewayV2::Integration
    Properties: {ApiId: !Ref Api, IntegrationType: AWS_PROXY, IntegrationUri: !GetAtt TestReviewerFunction.Arn, PayloadFormatVersion: "2.0"}
  TestReviewerRoute:
    Type: AWS::ApiGatewayV2::Route
    Properties: {ApiId: !Ref Api, RouteKey: "POST /v1/workspaces/{workspace}/test-reviewer", AuthorizationType: AWS_IAM, Target: !Sub "integrations/${TestReviewerIntegration}"}
  TestReviewerPermission:
    Type: AWS::Lambda::Permission
    Properties:
      FunctionName: !Ref TestReviewerFunction
      Action: lambda:InvokeFunction
      Principal: apigateway.amazonaws.com
      SourceArn: !Sub arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${Api}/*/POST/v1/workspaces/{workspace}/test-reviewer
  # Slack cannot sign requests for IAM, so the function verifies Slack's own signature (R49) before it reads anything else.
  SlackIntegration:
    Type: AWS::ApiGatewayV2::Integration
    Condition: HasSlack
    Properties: {ApiId: !Ref Api, IntegrationType: AWS_PROXY, IntegrationUri: !GetAtt SlackFunction.Arn, PayloadFormatVersion: "2.0"}
  SlackRoute:
    Type: AWS::ApiGatewayV2::Route
    Condition: HasSlack
    Properties: {ApiId: !Ref Api, RouteKey: "POST /slack/interactions", AuthorizationType: NONE, Target: !Sub "integrations/${SlackIntegration}"}
  SlackPermission:
    Type: AWS::Lambda::Permission
    Condition: HasSlack
    Properties:
      FunctionName: !Ref SlackFunction
      Action: lambda:InvokeFunction
      Principal: apigateway.amazonaws.com
      SourceArn: !Sub arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${Api}/*/POST/slack/interactions
  # Browsers cannot sign requests for IAM, so the function verifies the signature of the link before it reads anything.
  PageIntegration:
    Type: AWS::ApiGatewayV2::Integration
    Condition: HasPages
    Properties: {ApiId: !Ref Api, IntegrationType: AWS_PROXY, IntegrationUri: !GetAtt PageFunction.Arn, PayloadFormatVersion: "2.0"}
  PageRoute:
    Type: AWS::ApiGatewayV2::Route
    Condition: HasPages
    Properties: {ApiId: !Ref Api, RouteKey: "GET /page/{run}", AuthorizationType: NONE, Target: !Sub "integrations/${PageIntegration}"}
  PagePermission:
    Type: AWS::Lambda::Permission
    Condition: HasPages
    Properties:
      FunctionName: !Ref PageFunction
      Action: lambda:InvokeFunction
      Principal: apigateway.amazonaws.com
      SourceArn: !Sub arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${Api}/*/GET/page/{run}
  # GitHub and GitLab cannot sign requests for IAM, so the function verifies GitHub's signature or GitLab's token before it reads anything else.
  WebhookIntegration:
    Type: AWS::ApiGatewayV2::Integration
    Condition: HasForge
    Properties: {ApiId: !Ref Api, IntegrationType: AWS_PROXY, IntegrationUri: !GetAtt WebhookFunction.Arn, PayloadFormatVersion: "2.0"}
  GitHubRoute:
    Type: AWS::ApiGatewayV2::Route
    Condition: HasGitHub
    Properties: {ApiId: !Ref Api, RouteKey: "POST /github/events", AuthorizationType: NONE, Target: !Sub "integrations/${WebhookIntegration}"}
  GitHubPermission:
    Type: AWS::Lambda::Permission
    Condition: HasGitHub
    Properties:
      FunctionName: !Ref WebhookFunction
      Action: lambda:InvokeFunction
      Principal: apigateway.amazonaws.com
      SourceArn: !Sub arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${Api}/*/POST/github/events
  GitLabRoute:
    Type: AWS::ApiGatewayV2::Route
    Condition: HasGitLab
    Properties: {ApiId: !Ref Api, RouteKey: "POST /gitlab/events", AuthorizationType: NONE, Target: !Sub "integrations/${WebhookIntegration}"}
  GitLabPermission:
    Type: AWS::Lambda::Permission
    Condition: HasGitLab
    Properties:
      FunctionName: !Ref WebhookFunction
      Action: lambda:InvokeFunction
      Principal: apigateway.amazonaws.com
      SourceArn: !Sub arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${Api}/*/POST/gitlab/events
  ApiStage:
    Type: AWS::ApiGatewayV2::Stage
    Properties:
      Tags: {"plangate:gate": !Ref GateName}
      ApiId: !Ref Api
      # The references create the routes before their settings.
      Description: !Join [" ", ["Open routes:", !If [HasSlack, !Ref SlackRoute, "no Slack"], !If [HasPages, !Ref PageRoute, "no pages"],
        !If [HasGitHub, !Ref GitHubRoute, !Ref AWS::NoValue], !If [HasGitLab, !Ref GitLabRoute, !Ref AWS::NoValue], "and that of tests:", !Ref TestReviewerRoute]]
      StageName: $default
      AutoDeploy: true
      DefaultRouteSettings: {ThrottlingBurstLimit: 100, ThrottlingRateLimit: 50}
      RouteSettings: # each test of a reviewer costs money
        "POST /v1/workspaces/{workspace}/test-reviewer": {ThrottlingBurstLimit: 2, ThrottlingRateLimit: 1}
        "POST /slack/interactions": !If [HasSlack, {ThrottlingBurstLimit: 20, ThrottlingRateLimit: 10}, !Ref AWS::NoValue]
        "GET /page/{run}": !If [HasPages, {ThrottlingBurstLimit: 20, ThrottlingRateLimit: 10}, !Ref AWS::NoValue]
        # A forge sends an event for each status that it shows, so one push to a pull request with many workspaces causes hundreds at once.
        "POST /github/events": !If [HasGitHub, {ThrottlingBurstLimit: 200, ThrottlingRateLimit: 50}, !Ref AWS::NoValue]
        "POST /gitlab/events": !If [HasGitLab, {ThrottlingBurstLimit: 200, ThrottlingRateLimit: 50}, !Ref AWS::NoValue]
      AccessLogSettings:
        DestinationArn: !Sub "arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:${AccessLogGroup}"
        Format: '{"time":"$context.requestTime","request":"$context.requestId","caller":"$context.identity.userArn","method":"$context.httpMethod","path":"$context.path","status":"$context.status","ms":"$context.responseLatency"}'
  ApiPermission:
    Type: AWS::Lambda::Permission
    Properties:
      FunctionName: !Ref ApiFunction
      Action: lambda:InvokeFunction
      Principal: apigateway.amazonaws.com
      SourceArn: !Sub arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${Api}/*/*/v1/{proxy+}

  # ---- The console ----
  # The console has an API of its own, and so an origin of its own: no other function gets its cookies.
  ConsoleApi:
    Type: AWS::ApiGatewayV2::Api
    Condition: HasConsole
    Properties: {Tags: {"plangate:gate": !Ref GateName}, Name: !Sub "${GateName}-console", ProtocolType: HTTP}
  ConsoleIntegration:
    Type: AWS::ApiGatewayV2::Integration
    Condition: HasConsole
    Properties: {ApiId: !Ref ConsoleApi, IntegrationType: AWS_PROXY, IntegrationUri: !GetAtt ConsoleFunction.Arn, PayloadFormatVersion: "2.0"}
  # Browsers cannot sign requests for IAM, so the function asks for a session before it reads anything else.
  ConsoleRoute:
    Type: AWS::ApiGatewayV2::Route
    Condition: HasConsole
    Properties: {ApiId: !Ref ConsoleApi, RouteKey: $default, AuthorizationType: NONE, Target: !Sub "integrations/${ConsoleIntegration}"}
  ConsolePermission:
    Type: AWS::Lambda::Permission
    Condition: HasConsole
    Properties:
      FunctionName: !Ref ConsoleFunction
      Action: lambda:InvokeFunction
      Principal: apigateway.amazonaws.com
      SourceArn: !Sub arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${ConsoleApi}/*
  ConsoleStage:
    Type: AWS::ApiGatewayV2::Stage
    Condition: HasConsole
    Properties:
      Tags: {"plangate:gate": !Ref GateName}
      ApiId: !Ref ConsoleApi
      StageName: $default
      AutoDeploy: true
      DefaultRouteSettings: {ThrottlingBurstLimit: 50, ThrottlingRateLimit: 25}
      AccessLogSettings: # without the query, which has the secret of a link
        DestinationArn: !Sub "arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:${AccessLogGroup}"
        Format: '{"time":"$context.requestTime","request":"$context.requestId","method":"$context.httpMethod","path":"$context.path","status":"$context.status","ms":"$context.responseLatency"}'

  # ---- Audit ----
  # Auditors read the audit from the table and the archive directly, query it with Athena, and read projections, signed approvals and receipts, which contain no
  # secrets. Plan documents and bundles can contain some.
  AuditorPolicy:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      ManagedPolicyName: !Sub ${GateName}-auditor
      Path: /plangate/control/
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: ReadEvents
          Effect: Allow
          Action: [dynamodb:GetItem, dynamodb:Query, dynamodb:Scan]
          Resource: !GetAtt AuditTable.Arn
        - Sid: ReadEndsOfChains
          Effect: Allow
          Action: dynamodb:GetItem
          Resource: !GetAtt MainTable.Arn
          Condition:
            ForAllValues:StringLike: {dynamodb:LeadingKeys: ["CHAIN#*"]}
            "Null": {dynamodb:LeadingKeys: "false"}
        - Sid: ListTheArchiveAndItsLock
          Effect: Allow
          Action: [s3:ListBucket, s3:ListBucketVersions, s3:GetBucketObjectLockConfiguration, s3:GetBucketPolicy, s3:GetBucketLocation]
          Resource: !GetAtt ArchiveBucket.Arn
        - Sid: ReadTheArchive
          Effect: Allow
          Action: [s3:GetObject, s3:GetObjectVersion, s3:GetObjectRetention]
          Resource: !Sub "${ArchiveBucket.Arn}/*"
        - !If
          - HasWitnessCopies
          - Sid: ReadCopiesOfWitnesses # the policy of their bucket, in another account, has to allow it too
            Effect: Allow
            Action: [s3:ListBucket, s3:ListBucketVersions, s3:GetObject, s3:GetObjectVersion, s3:GetObjectRetention]
            Resource: [!Sub "arn:${AWS::Partition}:s3:::${WitnessCopyBucket}", !Sub "arn:${AWS::Partition}:s3:::${WitnessCopyBucket}/*"]
          - !Ref AWS::NoValue
        - Sid: ReadProjectionsSignedApprovalsAndReceipts
          Effect: Allow
          Action: s3:GetObject
          Resource: [!Sub "${ExchangeBucket.Arn}/projections/*", !Sub "${ExchangeBucket.Arn}/orders/*/*/apply.approvals.json", !Sub "${ExchangeBucket.Arn}/orders/*/*/apply.revocation.json", !Sub "${ExchangeBucket.Arn}/receipts/*"]
        - Sid: ReadListsOfApprovers # with the public keys that verify signed approvals and receipts; the secrets of workspaces stay unreadable
          Effect: Allow
          Action: ssm:GetParameters
          Resource: !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/plangate/ws-*/approvers/*
        - Sid: UseTheWorkgroup
          Effect: Allow
          Action: [athena:GetWorkGroup, athena:StartQueryExecution, athena:StopQueryExecution, athena:GetQueryExecution, athena:BatchGetQueryExecution,
            athena:ListQueryExecutions, athena:GetQueryResults, athena:GetQueryResultsStream]
          Resource: !Sub arn:${AWS::Partition}:athena:${AWS::Region}:${AWS::AccountId}:workgroup/${GateName}-audit
        - Sid: FindTablesInTheConsole # with the rights on the Glue catalogue below
          Effect: Allow
          Action: [athena:GetDataCatalog, athena:GetDatabase, athena:ListDatabases, athena:GetTableMetadata, athena:ListTableMetadata]
          Resource: !Sub arn:${AWS::Partition}:athena:${AWS::Region}:${AWS::AccountId}:datacatalog/AwsDataCatalog
        - Sid: AnyWorkgroupName
          Effect: Allow
          Action: [athena:ListWorkGroups, athena:ListDataCatalogs]
          Resource: "*"
        - Sid: ReadTheCatalog
          Effect: Allow
          Action: [glue:GetDatabase, glue:GetDatabases, glue:GetTable, glue:GetTables, glue:GetPartition, glue:GetPartitions]
          Resource:
          - !Sub arn:${AWS::Partition}:glue:${AWS::Region}:${AWS::AccountId}:catalog
          - !Sub arn:${AWS::Partition}:glue:${AWS::Region}:${AWS::AccountId}:database/default # Athena looks at it too
          - !Sub arn:${AWS::Partition}:glue:${AWS::Region}:${AWS::AccountId}:database/${GateName}_audit
          - !Sub arn:${AWS::Partition}:glue:${AWS::Region}:${AWS::AccountId}:table/${GateName}_audit/*
        - Sid: KeepResults # Athena reads and writes with the rights of the person who asks
          Effect: Allow
          Action: [s3:PutObject, s3:GetObject, s3:AbortMultipartUpload, s3:ListMultipartUploadParts]
          Resource: !Sub "${ExchangeBucket.Arn}/queries/*"
        - Sid: FindResults
          Effect: Allow
          Action: s3:ListBucket
          Resource: !GetAtt ExchangeBucket.Arn
          Condition: {StringLike: {s3:prefix: [queries/*, projections/*, orders/*, receipts/*]}} # keys are ids
        - Sid: LocateResults
          Effect: Allow
          Action: [s3:GetBucketLocation, s3:ListBucketMultipartUploads]
          Resource: !GetAtt ExchangeBucket.Arn
        - Sid: OpenThem
          Effect: Allow
          Action: [kms:Decrypt, kms:GenerateDataKey]
          Resource: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          Condition: {StringEquals: {kms:ViaService: [!Sub "s3.${AWS::Region}.amazonaws.com", !Sub "dynamodb.${AWS::Region}.amazonaws.com"]}}
  AuditorRole:
    Type: AWS::IAM::Role
    Condition: HasAuditors
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      RoleName: !Sub ${GateName}-auditor
      Path: /plangate/control/
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: PeopleWithMfa
          Effect: Allow
          Principal: {AWS: !Ref AuditorPrincipalArns}
          Action: [sts:AssumeRole, sts:SetSourceIdentity]
          Condition: {Bool: {aws:MultiFactorAuthPresent: "true"}}
      ManagedPolicyArns: [!Ref AuditorPolicy]

  AuditWorkGroup:
    Type: AWS::Athena::WorkGroup
    Condition: HasAthenaQueries
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      Name: !Sub ${GateName}-audit
      Description: Queries of the audit of plangate. The results are deleted after a week.
      RecursiveDeleteOption: true
      WorkGroupConfiguration:
        EnforceWorkGroupConfiguration: true
        ResultConfiguration:
          OutputLocation: !Sub "s3://${ExchangeBucket}/queries/"
          EncryptionConfiguration: {EncryptionOption: SSE_KMS, KmsKey: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}

  # Tables for Athena; docs/reference/audit-queries.md has queries. Partitions are computed from the object keys, so no crawler is needed.
  AuditDatabase:
    Type: AWS::Glue::Database
    Condition: HasAthenaQueries
    Properties:
      CatalogId: !Ref AWS::AccountId
      DatabaseInput: {Name: !Sub "${GateName}_audit", Description: The audit of plangate as it stands in its locked archive.}
  AuditOfRuns:
    Type: AWS::Glue::Table
    Condition: HasAthenaQueries
    Properties:
      CatalogId: !Ref AWS::AccountId
      DatabaseName: !Ref AuditDatabase
      TableInput:
        Name: runs
        Description: Events of runs. `day` is when the run was proposed, not when the event was.
        TableType: EXTERNAL_TABLE
        PartitionKeys: [{Name: day, Type: string}]
        Parameters:
          projection.enabled: "true"
          projection.day.type: date
          projection.day.format: yyyy-MM-dd
          projection.day.range: 2026-01-01,NOW
          projection.day.interval: "1"
          projection.day.interval.unit: DAYS
          storage.location.template: !Sub "s3://${ArchiveBucket}/events/run/${!day}/"
        StorageDescriptor:
          Location: !Sub "s3://${ArchiveBucket}/events/run/"
          InputFormat: org.apache.hadoop.mapred.TextInputFormat
          OutputFormat: org.apache.hadoop.hive.ql.io.HiveIgnoreKeyTextOutputFormat
          SerdeInfo: {SerializationLibrary: org.openx.data.jsonserde.JsonSerDe}
          Columns:
          - {Name: schema, Type: string}
          - {Name: chain, Type: string}
          - {Name: seq, Type: bigint}
          - {Name: previous, Type: string}
          - {Name: at, Type: string}
          - {Name: actor, Type: string}
          - {Name: what, Type: string}
  AuditOfLedgers:
    Type: AWS::Glue::Table
    Condition: HasAthenaQueries
    Properties:
      CatalogId: !Ref AWS::AccountId
      DatabaseName: !Ref AuditDatabase
      TableInput:
        Name: ledgers
        Description: Events of workspaces, of the gate's configuration, and of strangers, by `kind`.
        TableType: EXTERNAL_TABLE
        PartitionKeys: [{Name: kind, Type: string}]
        Parameters:
          projection.enabled: "true"
          projection.kind.type: enum
          projection.kind.values: ws,gate,strangers
          storage.location.template: !Sub "s3://${ArchiveBucket}/events/${!kind}/"
        StorageDescriptor:
          Location: !Sub "s3://${ArchiveBucket}/events/"
          InputFormat: org.apache.hadoop.mapred.TextInputFormat
          OutputFormat: org.apache.hadoop.hive.ql.io.HiveIgnoreKeyTextOutputFormat
          SerdeInfo: {SerializationLibrary: org.openx.data.jsonserde.JsonSerDe}
          Columns:
          - {Name: schema, Type: string}
          - {Name: chain, Type: string}
          - {Name: seq, Type: bigint}
          - {Name: previous, Type: string}
          - {Name: at, Type: string}
          - {Name: actor, Type: string}
          - {Name: what, Type: string}
  # People who sign approvals store a revocation themselves, so that the control plane cannot withhold it from the runner.
  SignerPolicy:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      ManagedPolicyName: !Sub ${GateName}-signer
      Path: /plangate/control/
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: CreateRevocations # the bucket's policy lets nobody overwrite or delete one
          Effect: Allow
          Action: s3:PutObject
          Resource: !Sub "${ExchangeBucket.Arn}/orders/*/apply.revocation.json"
        - Sid: ReadPlanReceipts # they say who can sign, and whether the runner looks for revocations
          Effect: Allow
          Action: s3:GetObject
          Resource: !Sub "${ExchangeBucket.Arn}/receipts/*/plan.json"
        - Sid: FindClaims
          Effect: Allow
          Action: s3:ListBucket
          Resource: !GetAtt ExchangeBucket.Arn
          Condition: {StringLike: {s3:prefix: claims/*}}
        - Sid: ReadClaims # that of a recalled apply is no runner's
          Effect: Allow
          Action: s3:GetObject
          Resource: !Sub "${ExchangeBucket.Arn}/claims/*"
        - Sid: UseTheKeyForThem
          Effect: Allow
          Action: [kms:Decrypt, kms:GenerateDataKey]
          Resource: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
          Condition:
            StringEquals: {kms:ViaService: !Sub "s3.${AWS::Region}.amazonaws.com"}
            StringLike: {kms:EncryptionContext:aws:s3:arn: [!Sub "${ExchangeBucket.Arn}/orders/*/apply.revocation.json", !Sub "${ExchangeBucket.Arn}/receipts/*/plan.json", !Sub "${ExchangeBucket.Arn}/claims/*"]}

  # ---- Alarms and dashboard: docs/operate/monitoring.md ----
  # The topic of the alarms, unless AlarmTopicArn names one.
  AlarmTopic:
    Type: AWS::SNS::Topic
    Condition: MakesAlarmTopic
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      TopicName: !Sub ${GateName}-alarms
      KmsMasterKeyId: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
      Subscription: [{Protocol: email, Endpoint: !Ref AlarmEmail}]
  AlarmTopicPolicy:
    Type: AWS::SNS::TopicPolicy
    Condition: MakesAlarmTopic
    Properties:
      Topics: [!Ref AlarmTopic]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: AlarmsOfTheGate
          Effect: Allow
          Principal: {Service: cloudwatch.amazonaws.com}
          Action: sns:Publish
          Resource: !Ref AlarmTopic
          Condition:
            StringEquals: {aws:SourceAccount: !Ref AWS::AccountId}
            ArnLike: {aws:SourceArn: !Sub "arn:${AWS::Partition}:cloudwatch:${AWS::Region}:${AWS::AccountId}:alarm:${GateName}-*"}

  # Most metrics are written only when something is wrong, so missing data is good. The sweeper writes Sweeps at the end of each sweep, so there
  # missing data raises the alarm.
  TamperingAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-audit-tampering
      AlarmDescription: An event in plangate's audit log was changed, replaced or removed. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: AuditTampering
      Dimensions: [{Name: Gate, Value: !Ref GateName}]
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  GapAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-audit-gaps
      AlarmDescription: The audit table's stream did not deliver some events to the audit archive. A scheduled backfill has copied them. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: AuditGaps
      Dimensions: [{Name: Gate, Value: !Ref GateName}]
      Statistic: Sum
      Period: 3600
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  ArchiveBehindAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-audit-behind
      AlarmDescription: The audit archive is at least 15 minutes behind the audit table. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: IteratorAge
      Dimensions: [{Name: FunctionName, Value: !Ref ArchiveFunction}]
      Statistic: Maximum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 900000
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  ArchiveFailuresAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-archive-failures
      AlarmDescription: The Lambda function `archive` stopped retrying a batch of audit events that it could not copy to the audit archive. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/SQS
      MetricName: ApproximateNumberOfMessagesVisible
      Dimensions: [{Name: QueueName, Value: !GetAtt ArchiveFailures.QueueName}]
      Statistic: Maximum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  RunsFailingAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-runs-failing
      AlarmDescription: A run failed because of an error in plangate itself. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: RunsFailed
      Dimensions: [{Name: Gate, Value: !Ref GateName}, {Name: Class, Value: gate}]
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  TasksFailingAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-tasks-failing
      AlarmDescription: The ECS task or the Step Functions execution of a run stopped prematurely. Nothing was applied. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: RunsFailed
      Dimensions: [{Name: Gate, Value: !Ref GateName}, {Name: Class, Value: task}]
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  RunsUnsoundAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-runs-unsound
      AlarmDescription: plangate stopped a run because a stored object, the runner's work order or receipt, or an identity did not match the run's record. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: RunsFailed
      Dimensions: [{Name: Gate, Value: !Ref GateName}, {Name: Class, Value: integrity}]
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  WorkspaceClosedAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-workspace-closed
      AlarmDescription: The result of an apply is unknown, so its workspace is quarantined. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: LocksClosed
      Dimensions: [{Name: Gate, Value: !Ref GateName}]
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  StateLockedAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-state-locked
      AlarmDescription: After an apply, the state was still locked. Further applies of the workspace fail until the lock is removed. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: StatesLeftLocked
      Dimensions: [{Name: Gate, Value: !Ref GateName}]
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  UnreadableAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-items-unreadable
      AlarmDescription: The record of an open run or the lock of its workspace is corrupt, and has to be repaired by hand. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: ItemsUnreadable
      Dimensions: [{Name: Gate, Value: !Ref GateName}]
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  LockHeldAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-locks-held
      AlarmDescription: A run has held its workspace's lock for at least 15 minutes past the run's time limit. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: LockOverdue
      Dimensions: [{Name: Gate, Value: !Ref GateName}]
      Statistic: Maximum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 900
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  RunsReapedAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-runs-reaped
      AlarmDescription: plangate's periodic cleanup (the function `sweep`) closed a run whose Step Functions execution had stopped without finishing the run. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: RunsReaped
      Dimensions: [{Name: Gate, Value: !Ref GateName}]
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  SweepFailingAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-runs-not-seen-to
      AlarmDescription: For the last 15 minutes, every pass of plangate's periodic cleanup (the function `sweep`) failed to process at least one unfinished run. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: RunsNotSeenTo
      Dimensions: [{Name: Gate, Value: !Ref GateName}]
      Statistic: Minimum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  SweeperSilentAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-sweeper-silent
      AlarmDescription: plangate's periodic cleanup (the function `sweep`) has not finished a pass in the last 15 minutes, so crashed runs keep their locks. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: Sweeps
      Dimensions: [{Name: Gate, Value: !Ref GateName}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: LessThanThreshold
      TreatMissingData: breaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  ApiFailingAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-api-failing
      AlarmDescription: A request to plangate's API failed with an internal error. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: Refusals
      Dimensions: [{Name: Gate, Value: !Ref GateName}, {Name: Reason, Value: internal}]
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  ThrottledAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-functions-throttled
      AlarmDescription: Lambda has throttled functions in this account and region for 15 minutes, because the concurrency limit is reached. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: Throttles
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 3
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  PullRequestsFailuresAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasForge
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-pull-requests-failures
      AlarmDescription: The Lambda function `pull-requests` stopped retrying some updates, so pull requests may show an outdated status. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/SQS
      MetricName: ApproximateNumberOfMessagesVisible
      Dimensions: [{Name: QueueName, Value: !GetAtt PullRequestsFailures.QueueName}]
      Statistic: Maximum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  PullRequestsBehindAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasForge
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-pull-requests-behind
      AlarmDescription: plangate's updates to pull requests are at least 15 minutes behind. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: IteratorAge
      Dimensions: [{Name: FunctionName, Value: !Ref PullRequestsFunction}]
      Statistic: Maximum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 900000
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  AnnounceFailuresAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-announce-failures
      AlarmDescription: The Lambda function `announce` stopped retrying some status changes of runs, so they were not published to EventBridge. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/SQS
      MetricName: ApproximateNumberOfMessagesVisible
      Dimensions: [{Name: QueueName, Value: !GetAtt AnnounceFailures.QueueName}]
      Statistic: Maximum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  AnnounceBehindAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-announce-behind
      AlarmDescription: Status changes of runs are published to EventBridge at least 15 minutes late. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: IteratorAge
      Dimensions: [{Name: FunctionName, Value: !Ref AnnounceFunction}]
      Statistic: Maximum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 900000
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  CallbacksRefusedAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasSlackOrForge
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-callbacks-refused
      AlarmDescription: plangate rejected ten or more requests from Slack, GitHub or GitLab in five minutes (bad signature, replay, invalid content or unknown user). See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: CallbacksRefused
      Dimensions: [{Name: Gate, Value: !Ref GateName}]
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 10
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  NotificationsFailingAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasSlackOrForge
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-notifications-failed
      AlarmDescription: Slack, GitHub or GitLab did not accept a message about a run. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: NotificationsFailed
      Dimensions: [{Name: Gate, Value: !Ref GateName}]
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  SlackThrottledAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasSlack
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-slack-throttled
      AlarmDescription: More Slack interactions arrived at once than SlackConcurrency allows. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: Throttles
      Dimensions: [{Name: FunctionName, Value: !Ref SlackFunction}]
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  AdmitErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-admit
      AlarmDescription: Three or more invocations of the Lambda function `admit` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: FunctionFailures
      Dimensions: [{Name: Gate, Value: !Ref GateName}, {Name: Function, Value: admit}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  PrepareErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-prepare
      AlarmDescription: Three or more invocations of the Lambda function `prepare` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: FunctionFailures
      Dimensions: [{Name: Gate, Value: !Ref GateName}, {Name: Function, Value: prepare}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  IntakeErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-intake
      AlarmDescription: Three or more invocations of the Lambda function `intake` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: FunctionFailures
      Dimensions: [{Name: Gate, Value: !Ref GateName}, {Name: Function, Value: intake}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  ProjectErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-project
      AlarmDescription: Three or more invocations of the Lambda function `project` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: FunctionFailures
      Dimensions: [{Name: Gate, Value: !Ref GateName}, {Name: Function, Value: project}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  GuardErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-guard
      AlarmDescription: Three or more invocations of the Lambda function `guard` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: FunctionFailures
      Dimensions: [{Name: Gate, Value: !Ref GateName}, {Name: Function, Value: guard}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  ReviewErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-review
      AlarmDescription: Three or more invocations of the Lambda function `review` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: FunctionFailures
      Dimensions: [{Name: Gate, Value: !Ref GateName}, {Name: Function, Value: review}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  RequestApprovalErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-request-approval
      AlarmDescription: Three or more invocations of the Lambda function `request-approval` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: FunctionFailures
      Dimensions: [{Name: Gate, Value: !Ref GateName}, {Name: Function, Value: request-approval}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  AuthorizeErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-authorize
      AlarmDescription: Three or more invocations of the Lambda function `authorize` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: FunctionFailures
      Dimensions: [{Name: Gate, Value: !Ref GateName}, {Name: Function, Value: authorize}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  ConcludeErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-conclude
      AlarmDescription: Three or more invocations of the Lambda function `conclude` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: plangate
      MetricName: FunctionFailures
      Dimensions: [{Name: Gate, Value: !Ref GateName}, {Name: Function, Value: conclude}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  ApiErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-api
      AlarmDescription: Three or more invocations of the Lambda function `api` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: [{Name: FunctionName, Value: !Ref ApiFunction}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  ConsoleErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasConsole
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-console
      AlarmDescription: Three or more invocations of the Lambda function `console` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: [{Name: FunctionName, Value: !Ref ConsoleFunction}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  PageErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasPages
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-page
      AlarmDescription: Three or more invocations of the Lambda function `page` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: [{Name: FunctionName, Value: !Ref PageFunction}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  PurgeErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-purge
      AlarmDescription: Three or more invocations of the Lambda function `purge` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: [{Name: FunctionName, Value: !Ref PurgeFunction}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  TestReviewerErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-test-reviewer
      AlarmDescription: Three or more invocations of the Lambda function `test-reviewer` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: [{Name: FunctionName, Value: !Ref TestReviewerFunction}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  SlackErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasSlack
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-slack
      AlarmDescription: Three or more invocations of the Lambda function `slack` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: [{Name: FunctionName, Value: !Ref SlackFunction}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  WebhookErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasForge
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-webhook
      AlarmDescription: Three or more invocations of the Lambda function `webhook` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: [{Name: FunctionName, Value: !Ref WebhookFunction}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  SweepErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-sweep
      AlarmDescription: Three or more invocations of the Lambda function `sweep` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: [{Name: FunctionName, Value: !Ref SweepFunction}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  DriftErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-drift
      AlarmDescription: Three or more invocations of the Lambda function `drift` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: [{Name: FunctionName, Value: !Ref DriftFunction}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  ConfigureErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-configure
      AlarmDescription: Three or more invocations of the Lambda function `configure` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: [{Name: FunctionName, Value: !Ref ConfigureFunction}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  ArchiveErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-archive
      AlarmDescription: Three or more invocations of the Lambda function `archive` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: [{Name: FunctionName, Value: !Ref ArchiveFunction}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  WitnessErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-witness
      AlarmDescription: Three or more invocations of the Lambda function `witness` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: [{Name: FunctionName, Value: !Ref WitnessFunction}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  AnnounceErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-announce
      AlarmDescription: Three or more invocations of the Lambda function `announce` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: [{Name: FunctionName, Value: !Ref AnnounceFunction}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  NotifyErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasSlack
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-notify
      AlarmDescription: Three or more invocations of the Lambda function `notify` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: [{Name: FunctionName, Value: !Ref NotifyFunction}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]
  PullRequestsErrorsAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasForge
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      AlarmName: !Sub ${GateName}-errors-pull-requests
      AlarmDescription: Three or more invocations of the Lambda function `pull-requests` failed in 15 minutes. See `plangate docs docs/reference/alarms.md`.
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: [{Name: FunctionName, Value: !Ref PullRequestsFunction}]
      Statistic: Sum
      Period: 900
      EvaluationPeriods: 1
      Threshold: 3
      ComparisonOperator: GreaterThanOrEqualToThreshold
      TreatMissingData: notBreaching
      AlarmActions: !If [HasAlarmTopic, [!If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]], !Ref AWS::NoValue]

  Dashboard:
    Type: AWS::CloudWatch::Dashboard
    Condition: HasDashboard
    Properties:
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      DashboardName: !Ref GateName
      DashboardBody: !Sub |
        {"widgets": [
        {"type": "metric", "x": 0, "y": 0, "width": 8, "height": 6, "properties": {"title": "Runs that ended", "region": "${AWS::Region}", "view": "timeSeries", "stacked": true, "period": 3600, "metrics": [[{"expression": "SEARCH('{plangate,Gate,Status} MetricName=\"RunsEnded\" Gate=\"${GateName}\"', 'Sum', 3600)", "label": "${!PROP('Dim.Status')}"}]]}},
        {"type": "metric", "x": 8, "y": 0, "width": 8, "height": 6, "properties": {"title": "Runs that failed, by whose affair it is", "region": "${AWS::Region}", "view": "timeSeries", "stacked": true, "period": 3600, "metrics": [[{"expression": "SEARCH('{plangate,Gate,Class} MetricName=\"RunsFailed\" Gate=\"${GateName}\"', 'Sum', 3600)", "label": "${!PROP('Dim.Class')}"}]]}},
        {"type": "metric", "x": 16, "y": 0, "width": 8, "height": 6, "properties": {"title": "Runs proposed and ended", "region": "${AWS::Region}", "view": "timeSeries", "stacked": false, "period": 3600, "stat": "Sum", "metrics": [["plangate", "RunsProposed", "Gate", "${GateName}"], ["plangate", "RunsEnded", "Gate", "${GateName}"], ["plangate", "RunsReaped", "Gate", "${GateName}"]]}},
        {"type": "metric", "x": 0, "y": 6, "width": 8, "height": 6, "properties": {"title": "Open runs and lines", "region": "${AWS::Region}", "view": "timeSeries", "stacked": false, "period": 300, "stat": "Maximum", "metrics": [["plangate", "RunsOpen", "Gate", "${GateName}"], ["plangate", "RunsInLine", "Gate", "${GateName}"], ["plangate", "LongestLine", "Gate", "${GateName}"]]}},
        {"type": "metric", "x": 8, "y": 6, "width": 8, "height": 6, "properties": {"title": "Time in a phase: the slowest twentieth, seconds", "region": "${AWS::Region}", "view": "timeSeries", "stacked": false, "period": 3600, "metrics": [[{"expression": "SEARCH('{plangate,Gate,Phase} MetricName=\"TimeInPhase\" Gate=\"${GateName}\"', 'p95', 3600)", "label": "${!PROP('Dim.Phase')}"}]]}},
        {"type": "metric", "x": 16, "y": 6, "width": 8, "height": 6, "properties": {"title": "Time waiting: median, seconds", "region": "${AWS::Region}", "view": "timeSeries", "stacked": false, "period": 3600, "metrics": [[{"expression": "SEARCH('{plangate,Gate,For} MetricName=\"TimeWaiting\" Gate=\"${GateName}\"', 'p50', 3600)", "label": "${!PROP('Dim.For')}"}]]}},
        {"type": "metric", "x": 0, "y": 12, "width": 8, "height": 6, "properties": {"title": "Time of runs: median, seconds", "region": "${AWS::Region}", "view": "timeSeries", "stacked": false, "period": 3600, "metrics": [[{"expression": "SEARCH('{plangate,Gate,Status} MetricName=\"TimeOfRun\" Gate=\"${GateName}\"', 'p50', 3600)", "label": "${!PROP('Dim.Status')}"}]]}},
        {"type": "metric", "x": 8, "y": 12, "width": 8, "height": 6, "properties": {"title": "Guardrails", "region": "${AWS::Region}", "view": "timeSeries", "stacked": true, "period": 3600, "metrics": [[{"expression": "SEARCH('{plangate,Gate,Outcome} MetricName=\"GuardrailOutcomes\" Gate=\"${GateName}\"', 'Sum', 3600)", "label": "${!PROP('Dim.Outcome')}"}]]}},
        {"type": "metric", "x": 16, "y": 12, "width": 8, "height": 6, "properties": {"title": "Reviewers", "region": "${AWS::Region}", "view": "timeSeries", "stacked": true, "period": 3600, "metrics": [[{"expression": "SEARCH('{plangate,Gate,Outcome} MetricName=\"Reviews\" Gate=\"${GateName}\"', 'Sum', 3600)", "label": "${!PROP('Dim.Outcome')}"}]]}},
        {"type": "metric", "x": 0, "y": 18, "width": 8, "height": 6, "properties": {"title": "Decisions", "region": "${AWS::Region}", "view": "timeSeries", "stacked": true, "period": 3600, "metrics": [[{"expression": "SEARCH('{plangate,Gate,Choice} MetricName=\"Decisions\" Gate=\"${GateName}\"', 'Sum', 3600)", "label": "${!PROP('Dim.Choice')}"}]]}},
        {"type": "metric", "x": 8, "y": 18, "width": 8, "height": 6, "properties": {"title": "Refusals, by reason", "region": "${AWS::Region}", "view": "timeSeries", "stacked": true, "period": 300, "metrics": [[{"expression": "SEARCH('{plangate,Gate,Reason} MetricName=\"Refusals\" Gate=\"${GateName}\"', 'Sum', 300)", "label": "${!PROP('Dim.Reason')}"}]]}},
        {"type": "metric", "x": 16, "y": 18, "width": 8, "height": 6, "properties": {"title": "Callbacks refused, by reason", "region": "${AWS::Region}", "view": "timeSeries", "stacked": true, "period": 300, "metrics": [[{"expression": "SEARCH('{plangate,Gate,Reason} MetricName=\"CallbacksRefused\" Gate=\"${GateName}\"', 'Sum', 300)", "label": "${!PROP('Dim.Reason')}"}]]}},
        {"type": "metric", "x": 0, "y": 24, "width": 8, "height": 6, "properties": {"title": "Sweeper: runs not seen to, items that cannot be read, workspaces closed, states left locked", "region": "${AWS::Region}", "view": "timeSeries", "stacked": false, "period": 300, "stat": "Sum", "metrics": [["plangate", "RunsNotSeenTo", "Gate", "${GateName}"], ["plangate", "ItemsUnreadable", "Gate", "${GateName}"], ["plangate", "LocksClosed", "Gate", "${GateName}"], ["plangate", "StatesLeftLocked", "Gate", "${GateName}"], ["plangate", "Sweeps", "Gate", "${GateName}"]]}},
        {"type": "metric", "x": 8, "y": 24, "width": 8, "height": 6, "properties": {"title": "Lock that is held longest, and longest past its time, seconds", "region": "${AWS::Region}", "view": "timeSeries", "stacked": false, "period": 300, "stat": "Maximum", "metrics": [["plangate", "LockHeldLongest", "Gate", "${GateName}"], ["plangate", "LockOverdue", "Gate", "${GateName}"]]}},
        {"type": "metric", "x": 16, "y": 24, "width": 8, "height": 6, "properties": {"title": "Messages that could not be told, and changes of the configuration that wait", "region": "${AWS::Region}", "view": "timeSeries", "stacked": false, "period": 300, "stat": "Sum", "metrics": [["plangate", "NotificationsFailed", "Gate", "${GateName}"], ["plangate", "RateLimited", "Gate", "${GateName}"], ["plangate", "ChangesWaiting", "Gate", "${GateName}", {"stat": "Maximum"}]]}},
        {"type": "metric", "x": 0, "y": 30, "width": 8, "height": 6, "properties": {"title": "Archive: lag, seconds", "region": "${AWS::Region}", "view": "timeSeries", "stacked": false, "period": 300, "stat": "Maximum", "metrics": [["plangate", "ArchiveLag", "Gate", "${GateName}"]]}},
        {"type": "metric", "x": 8, "y": 30, "width": 8, "height": 6, "properties": {"title": "Archive: gaps and tampering", "region": "${AWS::Region}", "view": "timeSeries", "stacked": false, "period": 300, "stat": "Sum", "metrics": [["plangate", "AuditGaps", "Gate", "${GateName}"], ["plangate", "AuditTampering", "Gate", "${GateName}"]]}},
        {"type": "metric", "x": 16, "y": 30, "width": 8, "height": 6, "properties": {"title": "Archive: age of the stream, milliseconds; batches given up", "region": "${AWS::Region}", "view": "timeSeries", "stacked": false, "period": 300, "stat": "Sum", "metrics": [["AWS/Lambda", "IteratorAge", "FunctionName", "${ArchiveFunction}", {"stat": "Maximum"}], ["AWS/SQS", "ApproximateNumberOfMessagesVisible", "QueueName", "${ArchiveFailures.QueueName}", {"stat": "Maximum", "yAxis": "right"}]]}},
        {"type": "metric", "x": 0, "y": 36, "width": 8, "height": 6, "properties": {"title": "Functions: calls that failed", "region": "${AWS::Region}", "view": "timeSeries", "stacked": true, "period": 300, "metrics": [[{"expression": "SEARCH('{plangate,Gate,Function} MetricName=\"FunctionFailures\" Gate=\"${GateName}\"', 'Sum', 300)", "label": "${!PROP('Dim.Function')}"}]]}},
        {"type": "metric", "x": 8, "y": 36, "width": 8, "height": 6, "properties": {"title": "Functions: steps put off", "region": "${AWS::Region}", "view": "timeSeries", "stacked": true, "period": 300, "metrics": [[{"expression": "SEARCH('{plangate,Gate,Function} MetricName=\"StepsPutOff\" Gate=\"${GateName}\"', 'Sum', 300)", "label": "${!PROP('Dim.Function')}"}]]}},
        {"type": "metric", "x": 16, "y": 36, "width": 8, "height": 6, "properties": {"title": "Functions: errors, as Lambda counts them, and throttles", "region": "${AWS::Region}", "view": "timeSeries", "stacked": false, "period": 300, "metrics": [[{"expression": "SEARCH('{AWS/Lambda,FunctionName} MetricName=(\"Errors\" OR \"Throttles\") FunctionName=${GateName}', 'Sum', 300)", "label": "${!PROP('Dim.FunctionName')} ${!PROP('MetricName')}"}]]}},
        {"type": "metric", "x": 0, "y": 42, "width": 8, "height": 6, "properties": {"title": "Announcements: age of the stream, milliseconds; batches given up", "region": "${AWS::Region}", "view": "timeSeries", "stacked": false, "period": 300, "stat": "Sum", "metrics": [["AWS/Lambda", "IteratorAge", "FunctionName", "${AnnounceFunction}", {"stat": "Maximum"}], ["AWS/SQS", "ApproximateNumberOfMessagesVisible", "QueueName", "${AnnounceFailures.QueueName}", {"stat": "Maximum", "yAxis": "right"}]]}}
        ]}

Outputs:
  ApiUrl: {Value: !GetAtt Api.ApiEndpoint}
  ApiId: {Value: !Ref Api}
  RecordFormat: {Value: !Ref RecordFormat}
  ConsoleUrl: {Condition: HasConsole, Value: !GetAtt ConsoleApi.ApiEndpoint}
  DashboardName: {Condition: HasDashboard, Value: !Ref Dashboard}
  Table: {Value: !Ref MainTable}
  AuditTable: {Value: !Ref AuditTable}
  ExchangeBucket: {Value: !Ref ExchangeBucket}
  ArchiveBucket: {Value: !Ref ArchiveBucket}
  AuditorPolicyArn: {Value: !Ref AuditorPolicy}
  SignerPolicyArn: {Value: !Ref SignerPolicy}
  AlarmTopicArn: {Condition: HasAlarmTopic, Value: !If [MakesAlarmTopic, !Ref AlarmTopic, !Ref AlarmTopicArn]}
  GateKeyArn: {Value: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}
  DocumentKeyArn: {Value: !If [MakesDocumentKey, !GetAtt DocumentKey.Arn, !Ref ExistingDocumentKeyArn]}
  OrderKeyArn: {Value: !If [FirstSigns, !GetAtt OrderKey.Arn, !GetAtt SecondOrderKey.Arn]}
  OtherOrderKeyArn: {Condition: TwoOrderKeys, Value: !If [FirstSigns, !GetAtt SecondOrderKey.Arn, !GetAtt OrderKey.Arn]}
  PageKeyArn: {Condition: HasPages, Value: !GetAtt PageKey.Arn}
  GitHubKeyArn: {Condition: HasGitHub, Value: !If [FirstSignsForGitHub, !GetAtt GitHubKey.Arn, !GetAtt SecondGitHubKey.Arn]}
  OtherGitHubKeyArn: {Condition: TwoGitHubKeys, Value: !If [FirstSignsForGitHub, !GetAtt SecondGitHubKey.Arn, !GetAtt GitHubKey.Arn]}
  Cluster: {Value: !Ref Cluster}
  RunnerVpcId: {Value: !If [MakesVpc, !Ref Vpc, !Ref VpcId]}
  TaskDefinition: {Value: !Ref TaskDefinition}
  MachinePlanOnlyArn: {Value: !Ref MachinePlanOnly}
  MachineApplicableArn: {Value: !Ref MachineApplicable}
  LogGroup: {Value: !Ref RunnerLogGroup}
  AdmitFunctionArn: {Value: !GetAtt AdmitFunction.Arn}
  AdmitRoleArn: {Value: !GetAtt AdmitRole.Arn}
  PrepareFunctionArn: {Value: !GetAtt PrepareFunction.Arn}
  PrepareRoleArn: {Value: !GetAtt PrepareRole.Arn}
  IntakeFunctionArn: {Value: !GetAtt IntakeFunction.Arn}
  IntakeRoleArn: {Value: !GetAtt IntakeRole.Arn}
  ProjectFunctionArn: {Value: !GetAtt ProjectFunction.Arn}
  ProjectRoleArn: {Value: !GetAtt ProjectRole.Arn}
  GuardFunctionArn: {Value: !GetAtt GuardFunction.Arn}
  GuardRoleArn: {Value: !GetAtt GuardRole.Arn}
  ReviewFunctionArn: {Value: !GetAtt ReviewFunction.Arn}
  ReviewRoleArn: {Value: !GetAtt ReviewRole.Arn}
  RequestApprovalFunctionArn: {Value: !GetAtt RequestApprovalFunction.Arn}
  RequestApprovalRoleArn: {Value: !GetAtt RequestApprovalRole.Arn}
  AuthorizeFunctionArn: {Value: !GetAtt AuthorizeFunction.Arn}
  AuthorizeRoleArn: {Value: !GetAtt AuthorizeRole.Arn}
  ConcludeFunctionArn: {Value: !GetAtt ConcludeFunction.Arn}
  ConcludeRoleArn: {Value: !GetAtt ConcludeRole.Arn}
  ApiFunctionArn: {Value: !GetAtt ApiFunction.Arn}
  ApiRoleArn: {Value: !GetAtt ApiRole.Arn}
  ConsoleFunctionArn: {Condition: HasConsole, Value: !GetAtt ConsoleFunction.Arn}
  ConsoleRoleArn: {Condition: HasConsole, Value: !GetAtt ConsoleRole.Arn}
  PageFunctionArn: {Condition: HasPages, Value: !GetAtt PageFunction.Arn}
  PageRoleArn: {Condition: HasPages, Value: !GetAtt PageRole.Arn}
  PurgeFunctionArn: {Value: !GetAtt PurgeFunction.Arn}
  PurgeRoleArn: {Value: !GetAtt PurgeRole.Arn}
  TestReviewerFunctionArn: {Value: !GetAtt TestReviewerFunction.Arn}
  TestReviewerRoleArn: {Value: !GetAtt TestReviewerRole.Arn}
  SlackFunctionArn: {Condition: HasSlack, Value: !GetAtt SlackFunction.Arn}
  SlackRoleArn: {Condition: HasSlack, Value: !GetAtt SlackRole.Arn}
  WebhookFunctionArn: {Condition: HasForge, Value: !GetAtt WebhookFunction.Arn}
  WebhookRoleArn: {Condition: HasForge, Value: !GetAtt WebhookRole.Arn}
  SweepFunctionArn: {Value: !GetAtt SweepFunction.Arn}
  SweepRoleArn: {Value: !GetAtt SweepRole.Arn}
  DriftFunctionArn: {Value: !GetAtt DriftFunction.Arn}
  DriftRoleArn: {Value: !GetAtt DriftRole.Arn}
  ConfigureFunctionArn: {Value: !GetAtt ConfigureFunction.Arn}
  ConfigureRoleArn: {Value: !GetAtt ConfigureRole.Arn}
  ArchiveFunctionArn: {Value: !GetAtt ArchiveFunction.Arn}
  ArchiveRoleArn: {Value: !GetAtt ArchiveRole.Arn}
  WitnessFunctionArn: {Value: !GetAtt WitnessFunction.Arn}
  WitnessRoleArn: {Value: !GetAtt WitnessRole.Arn}
  AnnounceFunctionArn: {Value: !GetAtt AnnounceFunction.Arn}
  AnnounceRoleArn: {Value: !GetAtt AnnounceRole.Arn}
  NotifyFunctionArn: {Condition: HasSlack, Value: !GetAtt NotifyFunction.Arn}
  NotifyRoleArn: {Condition: HasSlack, Value: !GetAtt NotifyRole.Arn}
  PullRequestsFunctionArn: {Condition: HasForge, Value: !GetAtt PullRequestsFunction.Arn}
  PullRequestsRoleArn: {Condition: HasForge, Value: !GetAtt PullRequestsRole.Arn}
