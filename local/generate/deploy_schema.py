"""The schema of `deploy.json`. The workspace fields, the actions and the rule sets come from the schemas of the Rust types.

The values of workspace fields are left to the API, because the file has names and placeholders where a document has ids.
Each rule other than a type, a list of fields or an `enum` has an `errorMessage`, which editors and the installer show.
"""

from typing import Any

from deploy import workspace_fields
from deploy.settings_schema import BOT_LOGIN, LOGIN, NAME, REGION, STACK

Schema = dict[str, Any]
WORKSPACE = "workspace.v1.json"
STRING: Schema = {"type": "string"}
# Set by the installer, from the release and from the runs in flight.
OWN_PARAMETERS = ["GateName", "CodeBucket", "CodePrefix", "Architecture", "EarlierTaskDefinitions", "RunnerEngines"]


def text(pattern: str, message: str) -> Schema:
    """A whole string. In some libraries, `$` also matches before a last line break."""
    return {**STRING, "pattern": rf"^(?:{pattern})$(?!\n)", "errorMessage": message}


def record(properties: dict[str, Schema], *required: str) -> Schema:
    """An object with these fields and no others."""
    return {"type": "object", "properties": properties, **({"required": list(required)} if required else {}), "additionalProperties": False}


def by_name(values: Schema, names: Schema | None = None) -> Schema:
    """An object with any names."""
    return {"type": "object", **({"propertyNames": names} if names else {}), "additionalProperties": values}


def several(items: Schema) -> Schema:
    """A list."""
    return {"type": "array", "items": items}


def about(description: str, schema: Schema) -> Schema:
    """With a description."""
    return {"description": description, **schema}


def ref(name: str) -> Schema:
    """A definition of this schema."""
    return {"$ref": f"#/$defs/{name}"}


STRINGS = by_name({**STRING, "errorMessage": "must be a string, as CloudFormation expects; write a list as one comma-separated string"})
SHA256 = text("[0-9a-f]{64}", "must be the file's SHA-256 as 64 hex digits")


def _image() -> Schema:
    engine = record({"name": {"title": "engine", "enum": ["opentofu", "terraform"]}, "version": STRING, "file": STRING, "sha256": SHA256}, "name", "version")
    # The directories in which the runner's engine looks for programs.
    path = text("/((usr/)?bin/|lib(64)?/ld-)[A-Za-z0-9_][A-Za-z0-9._+-]*", "must be a path such as /bin/sh, /usr/bin/jq or that of a dynamic loader")
    base = text(r"[\w-]+[.:][\w.:-]+/[\w./:-]+@sha256:[0-9a-f]{64}", "must have the form REGISTRY/NAME@sha256:DIGEST, because a tag can be moved")
    return record({
        "engines": about("The OpenTofu and Terraform versions. `file` is a local binary in place of a download. The installer adds `sha256`.", several(engine)),
        "tools": about("Adds bash, git, jq, Python and the AWS CLI.", {"type": "boolean"}),
        "base": about("A base image, as an alternative to `tools`.", base),
        "programs": about("Individual binaries.", several(record({"path": path, "file": STRING, "sha256": SHA256}, "path", "file", "sha256"))),
        "limits": about("Time and size limits for plans and applies.", {"type": "object"}),
        "retired_order_keys": about("Signing keys that the runner must reject.", {"type": "array"})})


def _type(field: Schema, schemas: dict[str, Schema], file: str = WORKSPACE) -> str:
    """The JSON type of a field in `file`, apart from `null`."""
    if "$ref" in field:
        other, _, name = field["$ref"].partition("#/$defs/")
        return _type(schemas[other or file]["$defs"][name], schemas, other or file)
    if "type" in field:
        types = set(field["type"]) if isinstance(field["type"], list) else {field["type"]}
    elif "enum" in field:
        types = {"string"}
    else:
        types = {_type(each, schemas, file) for each in field.get("anyOf") or field["oneOf"] if each.get("type") != "null"}
    only, = types - {"null"}
    return str(only)


def _workspace_fields(schemas: dict[str, Schema]) -> dict[str, Schema]:
    described = schemas[WORKSPACE]["properties"]
    # These become part of an IAM policy before the API checks them.
    beside = text("(?!plangate-ws-)[^*?,$]*", "must specify one object in your own bucket, and cannot contain `*`, `?`, `,` or `$`")
    keys = {**several(STRING), "minItems": 1, "errorMessage": "needs a list of SSH public keys"}
    location = {"bucket": beside, "key": text("[^*?,$]*", beside["errorMessage"]), "region": STRING}
    kept = dict.fromkeys(("kms_key_id", "kms_alias", "acl", "dynamodb_table"), STRING)
    kept |= {name: {"type": "boolean"} for name in ("encrypt", "use_lockfile", "no_lock")}
    details = {
        "aws_roles": several(by_name(STRING)),
        "backend": record(location | kept, *location),
        "beside": record(location, *location),
        "engine": record({"name": STRING, "version": STRING}, "name", "version"),
        "engine_workspace": text("(?!default$)[A-Za-z0-9_-]{1,90}", "must consist of up to 90 letters, digits, `-` and `_`. For `default`, leave it out"),
        "environment": several(by_name(STRING)),
        "estate": record({"plan_role": STRING, "apply_role": STRING}, "plan_role", "apply_role"),
        "output_readers": several(STRING),
        "plan_reads": several(text(described["plan_reads"]["items"]["pattern"].strip("^$"),
                                   "must be an ARN such as `arn:aws:s3:::BUCKET/PREFIX/*`, with `?` for a space, `,`, `$` or a character outside ASCII")),
        "reads": several(record({"workspace": STRING, "remote_state": {"type": "object"}}, "workspace")),
        "reviewer": {"properties": {"binding": STRING, "sets": several(ref("rule_set"))}, "required": ["binding"]},
        "secrets": several(record({"variable": STRING, "parameter": STRING}, "variable", "parameter")),
        "state": record(dict.fromkeys(("bucket", "key", "region"), STRING))}

    fields = {name: about(field["description"], {"type": _type(field, schemas), **details.get(name, {})})
              for name, field in described.items() if name not in workspace_fields.DERIVED}
    fields |= {
        "namespace": about("The workspace's namespace. It is set only at creation.", STRING),
        "owner": about("The team that owns the workspace. It is set only at creation.", STRING),
        "parameters": about("The parameters of the workspace's CloudFormation stack.", STRINGS),
        "approvers": about("The first list of people who sign approvals.", record({"required": {"type": "integer"}, "people": by_name(keys)}, "people"))}
    return {name: field | {"type": [field["type"], "null"]} for name, field in sorted(fields.items())}


def _account(pattern: str) -> Schema:
    login = text(pattern, "must be a login, without `@` or a URL")
    return {**login, **record({"login": login, "id": {"type": "integer", "minimum": 1, "errorMessage": "must be the account's numeric ID"}}, "id"),
            "type": ["string", "object"]}


def _bot() -> Schema:
    fields = record({
        "github": about("The bot's GitHub login, such as `dependabot[bot]`. The installer adds the account's numeric `id`.", _account(BOT_LOGIN)),
        "gitlab": about("The bot's GitLab user name. The installer adds the account's numeric `id`.", _account(LOGIN)),
        "writes_on_request": about("Whether a person can ask the bot to write a change, which then needs two approvers. A new bot gets `true`, unless it is "
                                   "Dependabot or Renovate.", {"type": "boolean"})})
    return {**fields, "anyOf": [{"required": ["github"]}, {"required": ["gitlab"]}], "errorMessage": "needs `github` or `gitlab`"}


def _person() -> Schema:
    account = _account(LOGIN)
    return record({
        "actions": about("The person's permissions in all workspaces.", {**several(ref("action")), "minItems": 1, "errorMessage": "must be a list of actions"}),
        "role": about("The IAM role that identifies the person.", STRING),
        "session": about("For a shared IAM Identity Center role, the person's user name.", STRING),
        "user": about("An IAM user, for whom the installer creates `role`.", STRING),
        "github": about("The person's GitHub login. The installer adds the account's numeric `id`, and only that counts.", account),
        "gitlab": about("The person's GitLab user name. The installer adds the account's numeric `id`, and only that counts.", account),
        "slack": about("The person's confirmed email address in Slack, or Slack member ID.", STRING),
        "slack_team": about("The person's Slack team ID, if it differs from that of plangate's Slack app.", STRING)}, "actions")


def _repositories() -> Schema:
    repository = record({
        "subject": about("How the identity tokens of the repository's CI jobs begin. The installer looks it up, and on GitHub keeps it current.",
                         text("(repo|project_path):[A-Za-z0-9_./@-]+", "must name one repository, without wildcards")),
        "branch": about("The default branch. The installer looks it up once.", STRING)})
    return by_name(repository, text("[a-z0-9][a-z0-9.-]*(/[A-Za-z0-9_.-]+){2,}", "must be a host and a path, such as github.com/acme/infrastructure"))


def schema(schemas: dict[str, Schema]) -> Schema:
    """`schemas` are those of the Rust types, by file name."""
    workspace = schemas[WORKSPACE]
    rules = next(each for each in workspace["$defs"]["reviewer"]["oneOf"] if "sets" in each["properties"])
    actions = [each for each in schemas["common.v1.json"]["$defs"]["action"]["enum"] if each != "configure"]
    fields = _workspace_fields(schemas)
    renamed = about("The workspace's previous name in this file. The workspace keeps its ID and its state.", STRING)
    empty = about("Whether the workspace's root module is new, and has no state yet. The installer then starts it empty.", {"type": "boolean"})
    key = {"arn": text("arn:[a-z-]+:kms:[a-z0-9-]+:[0-9]{12}:key/[A-Za-z0-9-]+", "must be the ARN of a KMS key"), "aws_managed": {"type": "boolean"}}
    keys = about("The KMS keys of the workspace's `backend`. `plangate repo init` writes them, and the installer says what their policies must allow.",
                 record({"state": record(key | {"bucket_key": {"type": "boolean"}}, "arn"), "table": record(key, "arn")}))
    own_fields = {"backend_keys": keys, "renamed_from": renamed, "starts_empty": empty}
    underived = {"not": {"enum": list(workspace_fields.DERIVED)}, "errorMessage": "is set by the installer, so leave it out"}
    own_parameters = {**underived, "not": {"enum": OWN_PARAMETERS}}
    tags = text("(?!plangate).*", "is reserved, because plangate's IAM policies rely on tags that start with `plangate`")
    principal_name = text(NAME, "must consist of lowercase letters, digits and hyphens")

    settings = record({
        "$schema": about("The location of this schema, for editors.", STRING),
        "region": about("The AWS region of the installation.", text(REGION, "is not a valid AWS region")),
        "stack": about("The name of the installation and of its CloudFormation stack.", text(
            STACK, "must be a lowercase letter followed by 1 to 15 lowercase letters and digits, because it is the prefix of every resource name")),
        "parameters": about("The CloudFormation parameters of the control plane.", {**STRINGS, "propertyNames": own_parameters}),
        "tags": about("Tags for plangate's AWS resources.", {**STRINGS, "propertyNames": tags}),
        "image": about("The contents of the runner image.", _image()),
        "workspace_defaults": about("Settings for all workspaces that do not override them.", record({name: ref(name) for name in fields})),
        "workspaces": about("The workspaces, by name. `engine` and `policy` are required, here or in `workspace_defaults`.",
                            by_name({**record({name: ref(name) for name in fields} | own_fields), "propertyNames": underived})),
        "repositories": about("The repositories that the installer connects.", _repositories()),
        "people": about("The people who use plangate, by name.", by_name(_person(), principal_name)),
        "bots": about("The bots that open pull requests, such as Dependabot, by name. They get no permissions.", by_name(_bot(), principal_name)),
        "profiles": about("The `parameters` of the stacks of each workspace profile's workspaces.", by_name(record({"parameters": STRINGS}, "parameters"))),
        "slack": about("The Slack channel for approval requests.", record({"channel": STRING, "team": STRING}, "channel")),
        "release": about("The release to install, or the checkout to build.", STRING),
        "trial": about("Allows `plangate-install uninstall` to delete the installation's data.", {"type": "boolean"})}, "region", "stack", "parameters")
    definitions = {"action": {"title": "action", "enum": actions}, "rule_set": {"title": "rule set", "enum": rules["properties"]["sets"]["items"]["enum"]}}
    return {"$schema": "https://json-schema.org/draft/2020-12/schema", "$id": "deploy.v1.json", "title": "The settings of an installation",
            "description": "The file `deploy.json`, from which `plangate-install` creates and updates an installation.", **settings,
            "$defs": definitions | fields}
