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
