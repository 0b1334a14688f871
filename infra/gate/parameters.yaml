GateName:
  Type: String
  Default: plangate
  AllowedPattern: "[a-z][a-z0-9]{1,15}"
  Description: Prefix of all resource names. It must be unique in the account, across all regions, because roles have no region.
CodeBucket:
  Type: String
  Description: Bucket in this region with the function archives and run.asl.json.
CodePrefix:
  Type: String
  AllowedPattern: ".*[^/]"
  Description: Folder of one release in CodeBucket, e.g. releases/1.0.0.
Architecture: {Type: String, Default: arm64, AllowedValues: [arm64, x86_64], Description: "Processor of functions and runner. `plangate-install` sets it."}
RunnerImage:
  Type: String
  Description: Image of the runner, referenced by its digest.
    `plangate-install` sets it.
RunnerRepository:
  Type: String
  Default: plangate-runner
  Description: ECR repository in this account from which the runner's image is pulled.
RunnerEngines:
  Type: String
  Default: ""
  Description: Engines in the runner's image, e.g. "opentofu 1.11.4,terraform 1.11.4". The API warns of a workspace whose engine is missing there, unless this list is empty. `plangate-install` sets it.
RecordFormat:
  Type: String
  Default: "1"
  AllowedValues: ["1", "2", "3", "4", "5"]
  Description: Newest format of records that the functions write. Raising it closes the way back to a release that cannot read it (docs/operate/upgrade.md#record-formats). `plangate-install` sets this.
OldestClient:
  Type: String
  Default: "0.2"
  AllowedValues: ["0.1", "0.2"]
  Description: Release whose answers a client gets that states none, as the command lines of 0.1 and 0.2 do. `plangate-install` sets 0.1 in an update from release 0.1.
EarlierTaskDefinitions:
  Type: CommaDelimitedList
  Default: ""
  AllowedPattern: "|arn:[a-z-]+:ecs:[a-z0-9-]+:[0-9]{12}:task-definition/.+:[0-9]+"
  Description: Earlier revisions of the runner (output TaskDefinition before an update) that runs in flight still start. `plangate-install` sets this.
OrderKeys:
  Type: String
  Default: first
  AllowedValues: [first, first-second, second-first, second]
  Description: Which signing keys for apply orders exist. The function authorize signs with the key named first. See docs/operate/key-rotation.md.
RunnerCpu: {Type: String, Default: "1024", Description: "CPU units of a task, unless its workspace has `task_size`. 1024 are one vCPU."}
RunnerMemory: {Type: String, Default: "4096", Description: "MiB of memory of a task, unless its workspace has `task_size`."}
AdministratorRoleArn:
  Type: String
  AllowedPattern: "arn:[a-z-]+:iam::[0-9]{12}:role/.+"
  Description: Role of the first administrator, which can write workspaces, policies and grants.
ConfigurationReview:
  Type: String
  Default: DISABLED
  AllowedValues: [ENABLED, DISABLED]
  Description: Whether a second person must accept changes of workspaces, policies, grants and principals that loosen control (docs/guides/administration.md).
    deploy/example.json enables it.
VpcId: {Type: String, Default: "", Description: "VPC of the runner. If empty, the stack creates one with two public subnets in the region's first two zones. Fargate is missing in some zones of us-west-1 and ap-northeast-1, so give a VPC there (docs/operate/aws-account.md#own-subnets). The created VPC allows only outgoing HTTPS."}
Subnets: {Type: CommaDelimitedList, Default: "", Description: Subnets of the runner in VpcId.}
SecurityGroups:
  Type: String
  Default: ""
  AllowedPattern: "|sg-[0-9a-f]+(,sg-[0-9a-f]+){0,3}"
  Description: Up to four further security groups of the runner, separated by commas, in the VPC of the output RunnerVpcId, for providers that need other ports than 443. They apply to all workspaces.
AssignPublicIp:
  Type: String
  Default: DISABLED
  AllowedValues: [ENABLED, DISABLED]
  Description: Whether tasks in the given Subnets get public IP addresses. In a VPC that the stack creates they always do, because it has no NAT.
ReviewModelArns:
  Type: CommaDelimitedList
  Default: ""
  Description: "Bedrock models that workspaces can use as reviewers: ARNs of foundation models and inference profiles. An inference profile also needs the ARNs of its models in each of its regions."
DocumentDays: {Type: Number, Default: 90, MinValue: 8, Description: "Days after which plan documents are deleted, because they contain secrets. No plan is valid for more than 7 days."}
ArchiveDays:
  Type: Number
  Default: 2557
  MinValue: 1
  Description: Days for which an audit event cannot be deleted, not even by the account's root user. A change applies to new events only.
WitnessRate: {Type: String, Default: rate(1 hour), AllowedPattern: "rate\\(.+\\)|cron\\(.+\\)", Description: How often the archive records where each audit chain ends.}
WitnessCopyBucket:
  Type: String
  Default: ""
  AllowedPattern: "|[a-z0-9][a-z0-9-]{1,61}[a-z0-9]"
  Description: Bucket in another account that receives a copy of each record of the ends of the audit chains, an output of infra/witness-copy.yaml.
AuditorPrincipalArns:
  Type: CommaDelimitedList
  Default: ""
  Description: IAM users or roles that can assume the auditor role, with MFA. Other identities can use the policy in the output AuditorPolicyArn, e.g. in a permission set.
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
  Description: Whether plangate makes links to a page with the change of a run. Whoever has such a link can read the page until the plan ends.
# The console (docs/guides/console.md).
Console:
  Type: String
  Default: DISABLED
  AllowedValues: [ENABLED, DISABLED]
  Description: Whether there is a web console. `plangate-install` enables it for a new control plane. See docs/guides/console.md.
ConsoleDecisions:
  Type: String
  Default: DISABLED
  AllowedValues: [ENABLED, DISABLED]
  Description: Whether people can approve, reject and renew runs in the console. Otherwise its function has no permission to record a decision.
ConsoleActions:
  Type: String
  Default: DISABLED
  AllowedValues: [ENABLED, DISABLED]
  Description: Whether people can cancel, interrupt and retry runs, dismiss stopped changes and check for drift in the console. Its function gets the permissions for that.
ConsoleErrors:
  Type: String
  Default: DISABLED
  AllowedValues: [ENABLED, DISABLED]
  Description: Whether the console shows the redacted error of a failed run to people with `read-logs`. `plangate-install` enables it for a new control plane.
ConsoleIssuer:
  Type: String
  Default: ""
  AllowedPattern: "(https://[!-~]{1,247}|http://(localhost|127.0.0.1):[0-9]+)?"
  Description: The OpenID Connect provider at which people sign in, exactly as it writes its `issuer`. If empty, they need `plangate console`.
ConsoleClientId:
  Type: String
  Default: ""
  AllowedPattern: "[!-~]*"
  Description: The console's client id at ConsoleIssuer.
ConsoleClientSecretParameter:
  Type: String
  Default: ""
  AllowedPattern: "(/(?!plangate/)[A-Za-z0-9_./-]+)?"
  Description: SSM parameter with the secret of that client, if it has one. The rules of SlackSigningSecretParameter apply.
# Slack (docs/guides/slack.md). Without SlackSigningSecretParameter and SlackBotTokenParameter there is no route, no function and no message.
SlackSigningSecretParameter:
  Type: String
  Default: ""
  AllowedPattern: "(/(?!plangate/)[A-Za-z0-9_./-]+)?"
  Description: SSM parameter with the signing secret of the Slack app, a SecureString under the key in the output GateKeyArn. Its name must not begin with /plangate/, which is for workspaces.
    If empty, Slack is off. See docs/guides/slack.md.
SlackPreviousSecretParameter:
  Type: String
  Default: ""
  AllowedPattern: "(/(?!plangate/)[A-Za-z0-9_./-]+)?"
  Description: SSM parameter with the previous signing secret while it is being replaced. The rules of SlackSigningSecretParameter apply.
SlackBotTokenParameter:
  Type: String
  Default: ""
  AllowedPattern: "(/(?!plangate/)[A-Za-z0-9_./-]+)?"
  Description: SSM parameter with the bot token. The rules of SlackSigningSecretParameter apply.
SlackApiUrl:
  Type: String
  Default: https://slack.com/api
  AllowedPattern: "https?://[A-Za-z0-9.:-]+/api"
  Description: Address of Slack's Web API. GovSlack has a different one.
SlackRetrySeconds: {Type: Number, Default: 900, MinValue: 0, MaxValue: 3600, Description: Seconds for which a failing message is retried before the failure is recorded.}
SlackConcurrency: {Type: Number, Default: 0, MinValue: 0, Description: Lambda concurrency that is reserved for Slack interactions and is also their limit. 0 reserves nothing and sets no limit.}
ConfigurationChannel:
  Type: String
  Default: ""
  AllowedPattern: "([CG][A-Z0-9]{2,31})?"
  Description: Id of the Slack channel for changes of the configuration that wait for a second person. If empty, there are no such messages.
# Pull requests (docs/guides/pull-requests.md). GitHub needs GitHubAppId and GitHubWebhookSecretParameter, and GitLab its two parameters of SSM. Without them there is
# no route, no function and no key.
GitHubAppId:
  Type: String
  Default: ""
  AllowedPattern: "[0-9]*"
  Description: Number of the GitHub App (App ID) that shows plans in pull requests. `plangate-install github-app` imports its private key into KMS.
    If empty, GitHub is off. See docs/guides/pull-requests.md#setting-it-up.
GitHubWebhookSecretParameter:
  Type: String
  Default: ""
  AllowedPattern: "(/(?!plangate/)[A-Za-z0-9_./-]+)?"
  Description: SSM parameter with the webhook secret of the GitHub App, a SecureString under the key in the output GateKeyArn. Its name must not begin with /plangate/, which is for workspaces.
GitHubHost:
  Type: String
  Default: github.com
  AllowedPattern: "[a-z0-9][a-z0-9.-]*"
  Description: Host in the web addresses of repositories on GitHub. GitHub Enterprise has a different one.
GitHubApiUrl:
  Type: String
  Default: https://api.github.com
  AllowedPattern: "https?://[A-Za-z0-9.-]+(:[0-9]+)?(/[A-Za-z0-9./_-]*[A-Za-z0-9])?"
  Description: Address of GitHub's REST API without a slash at its end. For GitHub Enterprise Server, it is https://HOST/api/v3.
GitHubAppKey:
  Type: String
  Default: first
  AllowedValues: [first, first-second, second-first, second]
  Description: Which KMS keys for private keys of the GitHub App exist. plangate signs with the key named first. See docs/operate/key-rotation.md.
GitLabTokenParameter:
  Type: String
  Default: ""
  AllowedPattern: "(/(?!plangate/)[A-Za-z0-9_./-]+)?"
  Description: SSM parameter with the GitLab access token that shows plans in merge requests. The rules of GitHubWebhookSecretParameter apply.
    If empty, GitLab is off.
GitLabWebhookSecretParameter:
  Type: String
  Default: ""
  AllowedPattern: "(/(?!plangate/)[A-Za-z0-9_./-]+)?"
  Description: SSM parameter with the secret token of GitLab's webhooks. The rules of GitHubWebhookSecretParameter apply.
GitLabUrl:
  Type: String
  Default: https://gitlab.com
  AllowedPattern: "https?://[a-z0-9][a-z0-9.-]*(:[0-9]+)?(/[A-Za-z0-9._/-]*[A-Za-z0-9_-])?"
  Description: Address of GitLab without a slash at its end.
PullRequestDecisions:
  Type: String
  Default: DISABLED
  AllowedValues: [ENABLED, DISABLED]
  Description: Whether people can approve and reject runs with comments on pull requests, in workspaces that allow it. Otherwise the function pull-requests has no right to record decisions.
LogRetentionDays: {Type: Number, Default: 365, AllowedValues: [30, 60, 90, 180, 365, 400, 731, 1096, 1827, 3653], Description: "Days for which logs of functions, runner and API are kept. The logs of runs are in the exchange bucket and do not expire."}
# Limits for all workspaces, and resources that an account already has (docs/operate/aws-account.md).
SharedRolePaths:
  Type: String
  Default: ENABLED
  AllowedValues: [ENABLED, DISABLED]
  Description: Whether runs can use workspace roles directly below /plangate/plan/ and /plangate/apply/, which every control plane of the account can use. Upgraded workspaces can have such roles (docs/operate/upgrade.md). `plangate-install` disables this for a new control plane.
LongestPlanExpirySeconds:
  Type: Number
  Default: 604800
  MinValue: 60
  MaxValue: 604800
  Description: Age up to which a plan can be approved and applied, whatever its workspace allows. A change does not affect existing plans.
    A workspace document with a longer `plan_expiry_seconds` is refused. New plans of an existing workspace get this limit.
AutomaticApprovalsPerDay:
  Type: Number
  Default: 0
  MinValue: 0
  MaxValue: 1000000
  Description: The most automatic approvals in a day (UTC), in all workspaces together; 0 is no limit. Further runs wait for a person, so a change of
    a shared module cannot pass everywhere (docs/guides/reviewer.md). `plangate-install` sets 20.
FunctionMemoryLimit:
  Type: Number
  Default: 3008
  AllowedValues: [512, 1024, 3008]
  Description: Most MB of memory that a function gets, for new accounts in which Lambda allows less. With a lower value, large plans can fail. `plangate-install` sets it after such a refusal.
ApiConcurrency:
  Type: Number
  Default: 0
  MinValue: 0
  Description: Lambda concurrency that is reserved for the API and is also its limit. 0 reserves nothing and sets no limit.
    A new account has little concurrency to reserve.
SweepConcurrency:
  Type: Number
  Default: 0
  MinValue: 0
  Description: Lambda concurrency that is reserved for the sweeper, so that other functions of the account cannot block it. 0 reserves nothing.
    The reservation is also its limit, and each plan and apply calls it once at its end, so reserve at least 10.
TransactionKeys:
  Type: String
  Default: ITEM
  AllowedValues: [ITEM, TABLE]
  Description: Which keys AWS compares with the policies of an item in a DynamoDB transaction, those of this ITEM or of all items of the TABLE. Use TABLE only if functions fail with AccessDenied (docs/operate/aws-account.md), because some can then write more.
IndexKeys:
  Type: String
  Default: CHECKED
  AllowedValues: [CHECKED, UNCHECKED]
  Description: Whether policies restrict queries of a DynamoDB index by its keys. Use UNCHECKED only if functions fail with AccessDenied (docs/operate/aws-account.md).
PermissionsBoundaryArn:
  Type: String
  Default: ""
  AllowedPattern: "|arn:[a-z-]+:iam::([0-9]{12}|aws):policy/.+"
  Description: Permissions boundary of every role of this stack. It must allow what the policies of these roles allow.
ExistingGateKeyArn:
  Type: String
  Default: ""
  AllowedPattern: "|arn:[a-z-]+:kms:[a-z0-9-]+:[0-9]{12}:key/.+"
  Description: KMS key for tables, logs and the exchange bucket. Its policy needs the statements of GateKey in this template. If empty, the stack creates a key. Do not change this later.
ExistingDocumentKeyArn:
  Type: String
  Default: ""
  AllowedPattern: "|arn:[a-z-]+:kms:[a-z0-9-]+:[0-9]{12}:key/.+"
  Description: KMS key for plan documents. Its policy needs exactly the statements of DocumentKey in this template. If empty, the stack creates a key. Do not change this later.
