"""A fake AWS account on the loopback interface, which judges the calls of lookups.yaml by botocore's models.

Its contents are a list of entries `{type: TERRAFORM_TYPE, name: NAME, ...facts}`. What is not listed does not exist. `name` is the id of an object
that AWS finds by its id, and the ARN of a policy, topic, certificate or listener. Any entry can have `region` (default: eu-west-1) and `arn`.
An object is usable unless a fact says otherwise. These types have further facts:

    aws_acm_certificate             status, in_use_by (a list of ARNs)
    aws_ami                         architecture, state, deprecated
    aws_cloudwatch_event_rule       event_bus_name
    aws_ec2_instance_type           architecture (one, or a list)
    aws_ecr_image                   none: its name is REPOSITORY:TAG or REPOSITORY@DIGEST
    aws_ecs_cluster                 status
    aws_ecs_service                 cluster, status
    aws_eks_addon_version           addon_name
    aws_instance, aws_kms_key, aws_nat_gateway, aws_vpc_peering_connection
                                    state
    aws_kms_alias                   target_key_id
    aws_network_interface           subnet_id, security_groups, instance_id, description, status (default: in-use), hidden (a managed resource)
    aws_rds_engine_version, aws_rds_orderable_db_instance
                                    engine
    aws_route53_record              zone_id, record_type
    aws_s3_bucket                   kms_key
    aws_s3_object                   bucket
    aws_secretsmanager_secret       deleted
    aws_security_group              group_name, vpc_id
"""

import contextlib
import copy
import dataclasses
import http.server
import json
import subprocess
import threading
from collections.abc import Iterator

from local.deploy import binary
from tests.lookups import protocols
from tests.lookups.operations import ACCOUNT, OPERATIONS, REGION, Call
from tests.lookups.protocols import AwsError, Json, Misfit, Request, Response
from tests.lookups.state import contents_of_state

SECTION = "plangate_lookups"
# These have one endpoint, which accepts only a signature for us-east-1.
GLOBAL_SERVICES = ("iam", "route53")


@dataclasses.dataclass
class FakeAccount:
    contents: list[Json]
    denies: bool = False
    # The requests that AWS would refuse, and the responses that it could not give.
    misfits: list[str] = dataclasses.field(default_factory=list)

    def respond(self, request: Request) -> Response:
        try:
            return self._respond(request)
        # The caller of a broken handler would see only a lookup without an answer.
        except Exception as error:
            self.misfits.append(f"{error!r} for {request.method} {request.target} {request.body.decode()}")
            return Response(400, {}, b"")

    def _respond(self, request: Request) -> Response:
        model, region = protocols.read_scope(request, OPERATIONS)
        if model.service_name in GLOBAL_SERVICES and region != "us-east-1":
            raise Misfit(f"{model.service_name} is not in {region}")
        operation, parameters = protocols.decode(model, request)
        if not (handle := OPERATIONS[model.service_name].get(operation.name)):
            raise Misfit(f"add {operation.name} to tests/lookups/operations.py")

        call = Call(parameters, region, self.contents)
        try:
            response = protocols.encode_denial(operation) if self.denies else protocols.encode(operation, handle(call))
        except AwsError as error:
            response = protocols.encode_error(operation, error)
        # "Regardless of the permissions on the bucket, you will receive a response header with the correct bucket location."
        if operation.name == "HeadBucket" and (bucket := call.find("aws_s3_bucket", call["Bucket"])):
            response.headers["x-amz-bucket-region"] = bucket.get("region", REGION)
        return response

    @contextlib.contextmanager
    def serve(self) -> Iterator[str]:
        """Gives the URL of the endpoint."""
        respond, lock = self.respond, threading.Lock()

        class Handler(http.server.BaseHTTPRequestHandler):
            def handle_any(self) -> None:
                headers = {name.lower(): value for name, value in self.headers.items()}
                request = Request(self.command, self.path, headers, self.rfile.read(int(headers.get("content-length", 0))))
                with lock:  # botocore's models are filled on first use
                    response = respond(request)
                self.send_response(response.status)
                for name, value in {**response.headers, "content-length": str(len(response.body))}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(response.body)

            do_GET = do_HEAD = do_POST = do_PUT = do_DELETE = handle_any

            def log_message(self, *_: object) -> None:
                pass

        class Server(http.server.ThreadingHTTPServer):
            request_queue_size = 64

        # Loading takes seconds on a busy machine, which would count against the time limit of the lookups.
        for service in OPERATIONS:
            protocols.load_model(service)
        with Server(("127.0.0.1", 0), Handler) as server:
            threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
            try:
                yield f"http://127.0.0.1:{server.server_port}"
            finally:
                server.shutdown()


def look_up_at(endpoint: str, plan: Json, seconds: int) -> list[Json]:
    command = [binary("plangate-test-lookups", "dev"), endpoint, ACCOUNT, str(seconds)]
    return json.loads(subprocess.check_output(command, input=json.dumps(plan), text=True))


def look_up(plan: Json, contents: list[Json], denies: bool = False) -> list[Json]:
    """Returns the rows of `plangate-test-lookups` for an account with only these contents. A misfit is an error."""
    account = FakeAccount(contents, denies)
    with account.serve() as endpoint:
        rows = look_up_at(endpoint, plan, seconds=60)
    if account.misfits:
        raise Misfit("\n".join(account.misfits))
    return rows


def answered(plan: Json, contents: list[Json]) -> Json:
    """Returns a plan with the answers of an account that has `contents` and the objects of the plan's state."""
    plan = copy.deepcopy(plan)
    providers = plan.setdefault("configuration", {}).setdefault("provider_config", {})
    of_aws = [each for each in providers.values() if each.get("name") == "aws"]
    for provider in of_aws or [providers.setdefault("aws", {"name": "aws", "full_name": "registry.opentofu.org/hashicorp/aws"})]:
        arguments = provider.setdefault("expressions", {})
        arguments.setdefault("region", {"constant_value": REGION})
        # With the made-up keys of a recording, the provider's account would be unknown.
        for key in ("access_key", "secret_key"):
            arguments.pop(key, None)

    rows = look_up(plan, [*contents, *contents_of_state(plan)])
    return plan | {SECTION: {row["key"]: row["answer"] for row in rows}}
