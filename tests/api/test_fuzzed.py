"""The API asked at random, as schemathesis draws it from docs/openapi.json: whatever is asked, by whomever, it answers as it says there.

So many requests, drawn from fixed seeds: as the description wants them, with ids of real runs and workspaces in them, until an operation has
done what it is for and has refused somebody; and as many others. Each answer is held against the description by schemathesis and by
tests/e2e/published.py, which closes what is open.
"""

import collections
import dataclasses
import http.client
import json
import os
import re
import secrets
import urllib.parse

import botocore.auth
import botocore.awsrequest
import hypothesis
import pytest
import requests.auth
import schemathesis
from hypothesis import strategies
from hypothesis.internal.conjecture import providers
from schemathesis.generation import GenerationMode
from schemathesis.specs.openapi import checks

import published
from local.stack import ACCOUNT, REGION, ROOT

pytestmark = pytest.mark.xdist_group("api")
# Hypothesis would also draw constants of this repository's modules. The same seed would draw something else after each change of a module.
providers.is_local_module_file = lambda _path: False
DESCRIBED = schemathesis.openapi.from_path(ROOT / "docs/openapi.json")
CHECKS = [
    schemathesis.checks.not_a_server_error, checks.status_code_conformance, checks.content_type_conformance, checks.response_schema_conformance,
    checks.response_headers_conformance]
OPERATIONS = {f"{method.upper()} {path}": described for method, path, described in published.operations()}
IAM = [label for label in OPERATIONS if " /v1/" in label]
# How many requests are drawn for an operation, in either mode. `make test-deep` sets PLANGATE_DEEP.
MANY = 12 if os.environ.get("PLANGATE_DEEP") else 4
# How often so many are drawn at the most.
TURNS = 24
# Requests are drawn and asked once: none is kept, and none is made smaller by asking again.
DRAWN = hypothesis.settings(database=None, deadline=None, phases=[hypothesis.Phase.generate], suppress_health_check=list(hypothesis.HealthCheck))
# What random requests do not come to: a lock is quarantined only where a runner has died at the wrong moment, and a state is adopted
# only where no run has made one. Nobody here has the role that purges. A random profile makes no valid workspace.
OUT_OF_REACH = {
    "POST /v1/workspaces/{workspace}/acknowledge", "POST /v1/workspaces/{workspace}/adopt", "POST /v1/runs/{run}/purge-bundle", "PUT /v1/profiles/{id}",
    "POST /v1/sign-in-codes"}  # a code comes only from a refused sign-in at an identity provider: functions/src/console/tests/linking.rs
# What needs the etag of a document, or a report that fits a run. The last test does it, once each.
PLAYED = {label for label in IAM if label.startswith("DELETE ")} | {"POST /v1/{kind}/{id}/transfer", "PUT /v1/pull-requests", "PUT /v1/workspaces/{workspace}"}
PLAYED |= {"POST /v1/workspaces/{workspace}/dismiss"}
# Callers without a principal get an answer too.
FOR_EVERYBODY = {"GET /v1/whoami"}


PROFILE = json.loads((ROOT / "docs/schemas/examples/profile.v1.json").read_text())[0]
PROFILE["workspace"]["policy"] = "default"


class Signed(requests.auth.AuthBase):
    """Signs a request as a person of the gate's."""

    def __init__(self, person):
        self._session = person.session

    def __call__(self, request):
        signed = botocore.awsrequest.AWSRequest(request.method, request.url, data=request.body or b"", headers={"Host": request.headers["Host"]})
        botocore.auth.SigV4Auth(self._session.get_credentials(), "execute-api", REGION).add_auth(signed)
        request.headers.update(dict(signed.headers))
        return request


@dataclasses.dataclass
class Estate:
    """What there is to ask about, and by whom; what came of it."""

    world: object
    people: dict
    runs: list
    open: list
    expired: list
    workspaces: list
    digests: list
    projections: list
    etags: dict
    change: dict
    seen: collections.Counter = dataclasses.field(default_factory=collections.Counter)

    def has_met(self, label, out_of_reach=OUT_OF_REACH):
        """Whether an operation has done what it is for, where that can be, and has refused somebody."""
        good = next(status for status in OPERATIONS[label]["responses"] if status[0] == "2")
        return (self.seen[label, 403] or label in FOR_EVERYBODY) and (self.seen[label, int(good)] or label in out_of_reach)

    @property
    def base(self):
        return f"http://127.0.0.1:{urllib.parse.urlsplit(self.world.gate.api).port}"

    @property
    def host(self):
        return urllib.parse.urlsplit(self.world.gate.api).netloc


def waiting_change(world):
    """A change of the configuration that waits, because a pipeline has asked for it."""
    world.document("principal", "fuzzed", {"person": "fuzzed", "bot": True, "iam": [{"account": ACCOUNT, "role": "fuzzed"}]})
    limits = {"kinds": ["grant"], "names": ["*"]}
    world.document("grant", "fuzzed", {"person": "fuzzed", "namespaces": ["fuzzed"], "actions": ["configure"], "limits": limits})
    spec = {"person": "carol", "namespaces": ["fuzzed"], "actions": ["read"]}
    body = {"etag": None, "request_id": secrets.token_hex(8), "namespace": "fuzzed", "owner": "nobody", "spec": spec}
    change = world.stranger("fuzzed").ask("PUT", "/v1/grants/waits", body)["change"]
    return world.person("olga").ask("GET", f"/v1/configuration/changes/{change}")["change"]


@pytest.fixture(scope="module")
def estate(world, tmp_path_factory):
    """A workspace with runs at all stages, another with two that nobody decides on, and people: one who may do everything, an approver, one without a grant, a stranger."""
    folder = tmp_path_factory.mktemp("fuzzed")
    operator = world.person("olga")
    world.grant("olga", ["*"], ["read", "read-logs", "read-outputs", "propose", "urgent", "approve", "administer"])
    shop, spare = world.workspace(folder / "shop"), world.workspace(folder / "spare")
    applied = shop.applied()
    shop.edit("Summer", "Winter")
    waiting, looked = shop.waiting(), shop.propose("--plan-only")
    queued = [shop.propose() for _ in range(2)]
    left = [spare.propose() for _ in range(2)]  # open until somebody withdraws them
    looked.end()
    expired = world.workspace(folder / "late").waiting()
    expired.edit(lambda record: record["plan"].update(expires_at=record["plan"]["received_at"]))
    world.sweep()
    expired.wait("expired")
    etags = {("workspaces", spare.id): spare.etag}
    for kind, identity, spec in (
            ("policy", "spare", {"schema": "plangate.policy.v1"}), ("grant", "spare", {"person": "carol", "workspaces": [spare.id], "actions": ["read"]}),
            ("group", "spare", {"members": ["nobody"]}), ("profile", "spare", PROFILE), ("principal", "spare", {"person": "nobody", "iam": [{"account": "999988887777", "role": "nobody"}]})):
        plural = {"policy": "policies"}.get(kind, f"{kind}s")
        etags[plural, identity] = world.document(kind, identity, spec)["document"]["etag"]
    people = {"operator": operator, "approver": world.person("bob"), "without a grant": world.person("carol"), "stranger": world.stranger("trudy")}
    yield Estate(
        world, people, [run.id for run in (waiting, *queued, applied, looked)], [run.id for run in left], [expired.id], [shop.id, spare.id],
        [applied.record["bundle"]["digest"], waiting.record["bundle"]["digest"]], [waiting.digest, applied.digest], etags, waiting_change(world))
    world.scan_for_secrets()


def whole(value):
    """What was drawn with its whole numbers written as such: `6.0` is one to a schema, and no number to the gate."""
    if isinstance(value, dict):
        return {key: whole(each) for key, each in value.items()}
    if isinstance(value, list):
        return [whole(each) for each in value]
    return int(value) if isinstance(value, float) and value.is_integer() else value


def with_real_ones(estate, draw, case):
    """Puts what there is in the place of what was drawn, mostly."""
    among = lambda values: draw(strategies.sampled_from(values))  # noqa: E731
    parameters = dict(case.path_parameters or {})
    runs = {"cancel": estate.open, "interrupt": estate.open, "renew": estate.expired}.get(case.operation.path.rpartition("/")[2], estate.runs)
    for name, real in (("run", runs), ("workspace", estate.workspaces), ("id", ["spare", "default"]), ("change", [estate.change["id"]])):
        if name in parameters and among([True, True, False]):
            parameters[name] = among(real)
    case.path_parameters = parameters
    case.body = whole(case.body)
    if case.query and "workspace" in case.query:
        case.query["workspace"] = among(estate.workspaces)
    if case.query and "address" in case.query and among([True, True, False]):
        case.query = {"address": "terraform_data.banner"}
    body = case.body
    if not isinstance(body, dict):
        return
    for name, real in (("workspace", estate.workspaces), ("bundle", estate.digests), ("projection", estate.projections), ("run", estate.runs),
                       ("digest", [estate.change["digest"]])):
        if name in body and among([True, True, False]):
            body[name] = among(real)
    if case.operation.path == "/v1/runs/{run}/decision" and among([True, False]):
        # Chance seldom draws the waiting run together with its own digest.
        for run in (estate.people["operator"].ask("GET", f"/v1/runs/{each}")["run"] for each in estate.runs):
            if run["status"] == "awaiting_approval":
                parameters["run"], body["projection"] = run["id"], run["whole_projection"]["digest"]
                body.pop("signed", None)
    for name in {"derived_from", "on_behalf_of"} & set(body):
        body[name] = None
    if "corrects" in body and among([True, True, False]):
        body["corrects"] = among([None, 1])
    kind = case.operation.path.split("/")[2]
    identity = parameters.get("workspace") or parameters.get("id")
    if "spec" in body:
        if among([True, True, False]):
            body["etag"] = estate.etags.get((kind, identity))
        if kind == "workspaces" and "profile" not in body["spec"]:
            # A schema cannot express that roles and parameters contain the workspace, and the state's key the engine's workspace.
            for rare in ("engine_workspace", "providers"):
                if among([True, True, False]):
                    body["spec"].pop(rare, None)
            if name := body["spec"].get("engine_workspace"):
                body["spec"]["state"]["key"] = f"state/{name}/terraform.tfstate"
            text = json.dumps({**body["spec"], "policy": among(["default", body["spec"]["policy"]])})
            body["spec"] = json.loads(re.sub(published.WS, identity, text))


def ask(estate, label, mode, turn=0):
    method, path = label.split(" ")
    operation = DESCRIBED[path][method]

    @hypothesis.seed(turn)
    @hypothesis.settings(DRAWN, max_examples=MANY)
    @hypothesis.given(strategies.data())
    def asked(data):
        case = data.draw(operation.as_strategy(generation_mode=mode))
        who = data.draw(strategies.sampled_from(["operator", "operator", "operator", *estate.people]))
        if mode == GenerationMode.POSITIVE:
            with_real_ones(estate, data.draw, case)
            if not estate.seen[label, 403] and label not in FOR_EVERYBODY:
                who = "stranger"  # chance would need many turns for a refusal
        answer = case.call(base_url=estate.base, headers={"Host": estate.host}, auth=Signed(estate.people[who]), timeout=60, allow_redirects=False)
        what = f"as {who}: {case.as_curl_command()}"
        estate.seen[label, answer.status_code] += 1
        case.validate_response(answer, checks=CHECKS)
        target = urllib.parse.urlsplit(answer.request.url)
        published.answered(method, f"{target.path}?{target.query}", answer.status_code, answer.headers["content-type"][0], answer.content)
        if answer.status_code == 200 and method == "PUT" and answer.json()["committed"]:
            document = answer.json()["document"]
            estate.etags[path.split("/")[2], document["id"]] = document["etag"]
        if mode == GenerationMode.POSITIVE and answer.status_code == 400:
            # Only what must agree with something else is refused of what is as the description wants it.
            assert answer.json()["error"]["reason"] == "invalid-document" or re.search("unknown query parameter|`corrects` must be the number of|the directory defines the .+ twice|can be made current|has no applied configuration to compare with|only an urgent run can|the request needs `run`|set either `run` or `pull_request`|a run that removes a state lock must|in `after` must be a run that can be applied|is for the ordinary plan of a bot", answer.text), f"{what}: {answer.text}"

    asked()


@pytest.mark.parametrize("label", IAM)
def test_whatever_is_asked_is_answered_as_it_is_described(estate, label):
    ask(estate, label, GenerationMode.NEGATIVE)
    for turn in range(TURNS):
        ask(estate, label, GenerationMode.POSITIVE, turn)
        if estate.has_met(label, OUT_OF_REACH | PLAYED):
            break


def test_whatever_comes_to_slack_s_way_in_is_answered_as_it_is_described(estate):
    operation = DESCRIBED["/slack/interactions"]["POST"]

    @hypothesis.settings(DRAWN, max_examples=12, derandomize=True)
    @hypothesis.given(strategies.data(), strategies.binary(max_size=200), strategies.sampled_from(["signed", "unsigned", "drawn"]))
    def asked(data, noise, how):
        if how == "drawn":
            case = data.draw(operation.as_strategy(generation_mode=data.draw(strategies.sampled_from(list(GenerationMode)))))
            answer = case.call(base_url=estate.base, headers={"Host": estate.host}, timeout=60)
            status, kind, body = answer.status_code, answer.headers.get("content-type", [None])[0], answer.content
        else:
            body = b"payload=" + noise
            headers = estate.world.slack.sign(body, secret=None if how == "signed" else "another")
            connection = http.client.HTTPConnection("127.0.0.1", urllib.parse.urlsplit(estate.base).port, timeout=60)
            connection.request("POST", "/slack/interactions", body, {**headers, "Host": estate.host})
            answer = connection.getresponse()
            status, kind, body = answer.status, answer.getheader("content-type"), answer.read()
            connection.close()
        assert status < 500
        assert (status == 401) == (how != "signed") or how == "signed" and status in (400, 409), (how, status)
        published.answered("POST", "/slack/interactions", status, kind, body)

    asked()


def test_a_page_is_shown_for_no_link_but_those_that_were_made(estate):
    word = strategies.text("abcdefghjkmnpqrstvwxyz0123456789-_=.%", min_size=1, max_size=60)

    @hypothesis.settings(DRAWN, max_examples=12, derandomize=True)
    @hypothesis.given(word, word)
    def asked(run, signature):
        connection = http.client.HTTPConnection("127.0.0.1", urllib.parse.urlsplit(estate.base).port, timeout=60)
        path = f"/page/{urllib.parse.quote(run, safe='')}?{urllib.parse.urlencode({'signature': signature})}"
        connection.request("GET", path, headers={"Host": estate.host})
        answer = connection.getresponse()
        status, kind, body = answer.status, answer.getheader("content-type"), answer.read()
        connection.close()
        assert (status, kind) == (404, "text/html; charset=utf-8") and b"This link is not valid" in body, (path, status, kind)

    asked()


@pytest.mark.parametrize("label", IAM)
def test_who_does_not_sign_or_not_well_is_refused_and_nothing_is_done(estate, label):
    method, path = label.split(" ")
    path = path.format(run=estate.runs[0], workspace=estate.workspaces[0], id="spare", phase="plan", change=estate.change["id"], kind="policies")
    body = json.dumps({"request_id": secrets.token_hex(8), "reason": "no", "decision": "reject", "projection": estate.projections[0]}).encode() if method != "GET" else b""
    signed = botocore.awsrequest.AWSRequest(method, f"{estate.world.gate.api}{path}", data=body)
    botocore.auth.SigV4Auth(estate.people["operator"].session.get_credentials(), "execute-api", REGION).add_auth(signed)
    good = dict(signed.headers)
    authorization = good["Authorization"]
    for headers in ({}, {**good, "Authorization": authorization[:-4] + ("0000" if authorization[-4:] != "0000" else "1111")}, {**good, "X-Amz-Date": "20200101T000000Z"}):
        connection = http.client.HTTPConnection("127.0.0.1", urllib.parse.urlsplit(estate.base).port, timeout=60)
        connection.request(method, path, body, {**headers, "Host": estate.host})
        answer = connection.getresponse()
        status, content = answer.status, answer.read()
        connection.close()
        assert status == 403 and "error" not in json.loads(content), (headers, status, content)
        published.answered(method, path, status, answer.getheader("content-type"), content)


def test_each_route_was_asked_well_and_badly_and_the_gate_still_stands(estate):
    """And what it has recorded meanwhile is whole."""
    for word in ("freeze", "unfreeze"):  # whatever chance has left there, it can be lifted now
        asked = {"request_id": secrets.token_hex(8), "reason": "for a moment"}
        status, _ = estate.people["operator"].call("POST", f"/v1/workspaces/{estate.workspaces[0]}/{word}", asked)
        estate.seen[f"POST /v1/workspaces/{{workspace}}/{word}", status] += 1
    place = f"/v1/workspaces/{estate.workspaces[0]}"
    document = estate.people["operator"].call("GET", place)[1]["document"]  # and what stands there can be written again
    asked = {"request_id": secrets.token_hex(8), **{name: document[name] for name in ("etag", "namespace", "owner", "spec")}}
    asked["spec"]["pull_requests"] = {"repository": "github.com/acme/shop"}
    status, answer = estate.people["operator"].call("PUT", place, asked)
    assert status == 200, answer
    estate.seen["PUT /v1/workspaces/{workspace}", status] += 1
    reported = {"workspace": estate.workspaces[0], "folder": "shop", "result": {"kind": "waiting"}}
    report = {"pull_request": {"repository": "github.com/acme/shop", "number": 1}, "commit": "a" * 40, "workspaces": [reported]}
    status, answer = estate.people["operator"].call("PUT", "/v1/pull-requests", report)
    assert status == 200, answer
    estate.seen["PUT /v1/pull-requests", status] += 1
    status, answer = estate.people["operator"].call("POST", f"{place}/dismiss", {"pull_request": 1, "reason": "nothing is paused"})
    assert status == 200, answer
    estate.seen["POST /v1/workspaces/{workspace}/dismiss", status] += 1
    throwaway = {"/v1/workspaces/{workspace}": estate.workspaces[1]}
    for kind, plural, spec in (
            ("policy", "policies", {"schema": "plangate.policy.v1"}), ("grant", "grants", {"person": "carol", "workspaces": ["*"], "actions": ["read"]}),
            ("group", "groups", {"members": ["nobody"]}), ("profile", "profiles", PROFILE),
            ("principal", "principals", {"person": "gone", "iam": [{"account": "999988887777", "role": "gone"}]})):
        estate.world.document(kind, "gone", spec)
        throwaway[f"/v1/{plural}/{{id}}"] = "gone"
    for path, identity in throwaway.items():
        place = re.sub(r"\{\w+\}", identity, path)
        etag = estate.people["operator"].ask("GET", place)["document"]["etag"]
        asked = {"etag": etag, "request_id": secrets.token_hex(8), "source": {"channel": "single", "name": "default"}}
        etag = estate.people["operator"].ask("POST", f"{place}/transfer", asked)["document"]["etag"]
        estate.seen["POST /v1/{kind}/{id}/transfer", 200] += 1
        estate.people["operator"].ask("DELETE", f"{place}?{urllib.parse.urlencode({'etag': etag, 'request_id': secrets.token_hex(8)})}")
        estate.seen[f"DELETE {path}", 200] += 1
    for label in IAM:
        assert estate.has_met(label), f"{label} never did what it is for, or refused nobody: {[each for each in estate.seen if each[0] == label]}"
    assert sum(count for (_, status), count in estate.seen.items() if status == 400) > 50
    for chain in ("gate", "strangers", *(f"ws/{each}" for each in estate.workspaces), *(f"run/{each}" for each in estate.runs)):
        assert estate.world.chain(chain) or chain == "strangers"
    estate.world.admin.ask("GET", "/v1/gate")
