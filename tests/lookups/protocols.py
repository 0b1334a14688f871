"""The server's side of AWS's five protocols, derived from botocore's models."""

import dataclasses
import datetime
import functools
import json
import re
import urllib.parse
from collections.abc import Iterable
from typing import Any
from xml.sax.saxutils import escape

import botocore.parsers
import botocore.session
from botocore.model import OperationModel, ServiceModel, Shape
from botocore.validate import ParamValidator

Json = dict[str, Any]
# Their models list few errors or none, so the codes are from their API references.
WITHOUT_MODELED_ERRORS = ("ec2", "s3")
# By protocol, from the page "Common Errors" of the API references.
DENIALS = {"ec2": ("UnauthorizedOperation", 403), "query": ("AccessDenied", 403), "rest-xml": ("AccessDenied", 403),
           "json": ("AccessDeniedException", 400), "rest-json": ("AccessDeniedException", 403)}


class Misfit(Exception):
    """A request or a response that the model does not allow."""


@dataclasses.dataclass
class AwsError(Exception):
    """`name` is that of a shape, or a code of a service without modeled errors."""

    name: str
    status: int = 400


@dataclasses.dataclass(frozen=True)
class Request:
    method: str
    target: str
    # With lowercase names.
    headers: dict[str, str]
    body: bytes


@dataclasses.dataclass(frozen=True)
class Response:
    status: int
    headers: dict[str, str]
    body: bytes


@functools.cache
def load_model(service: str) -> ServiceModel:
    return _session().get_service_model(service)


@functools.cache
def _session() -> botocore.session.Session:
    return botocore.session.Session()


def read_scope(request: Request, services: Iterable[str]) -> tuple[ServiceModel, str]:
    """Returns the service and the region for which a request is signed."""
    scope = re.search(r"Credential=[^/]+/\d{8}/([^/]+)/([^/]+)/aws4_request", request.headers.get("authorization", ""))
    for model in map(load_model, services):
        if scope and model.signing_name == scope[2]:
            return model, scope[1]
    raise Misfit(f"no service signs like this: {scope and scope[2]}")


def decode(model: ServiceModel, request: Request) -> tuple[OperationModel, Json]:
    """Returns the operation and its valid parameters."""
    if model.protocol.startswith("rest"):
        operation, parameters = _decode_rest(model, request)
    elif (request.method, request.target) != ("POST", "/"):
        raise Misfit(f"{model.service_name} takes only POST /")
    else:
        operation, parameters = (_decode_json if model.protocol == "json" else _decode_query)(model, request)

    report = ParamValidator().validate(parameters, operation.input_shape)
    if report.has_errors():
        raise Misfit(f"{operation.name}: {report.generate_report()}")
    return operation, parameters


def _expect(what: str, given: str | None, wanted: str) -> None:
    if given != wanted:
        raise Misfit(f"{what} is {given}, not {wanted}")


def _find_operation(model: ServiceModel, name: str) -> OperationModel:
    if name not in model.operation_names:
        raise Misfit(f"{model.service_name} has no operation {name}")
    return model.operation_model(name)


def _decode_json(model: ServiceModel, request: Request) -> tuple[OperationModel, Json]:
    prefix, _, name = request.headers.get("x-amz-target", "").rpartition(".")
    _expect("the target", prefix, model.metadata["targetPrefix"])
    _expect("the content type", request.headers.get("content-type"), f"application/x-amz-json-{model.metadata['jsonVersion']}")
    return _find_operation(model, name), json.loads(request.body)


def _decode_query(model: ServiceModel, request: Request) -> tuple[OperationModel, Json]:
    def take(shape: Shape, prefix: str) -> Any:
        if shape.type_name == "structure":
            keys = {name: f"{prefix}.{key_of(name, member)}".lstrip(".") for name, member in shape.members.items()}
            return {name: take(shape.members[name], key) for name, key in keys.items() if is_given(key)}
        if shape.type_name == "list":
            if model.protocol == "query" and not shape.serialization.get("flattened"):
                prefix += f".{_wire_name('member', shape.member)}"
            items = []
            while is_given(key := f"{prefix}.{len(items) + 1}"):
                items.append(take(shape.member, key))
            return items
        return _parse_scalar(shape, form.pop(prefix))

    def key_of(name: str, member: Shape) -> str:
        name = _wire_name(name, member)
        return member.serialization.get("queryName", name[0].upper() + name[1:]) if model.protocol == "ec2" else name

    def is_given(key: str) -> bool:
        return any(f"{each}.".startswith(f"{key}.") for each in form)

    form = dict(urllib.parse.parse_qsl(request.body.decode(), keep_blank_values=True))
    _expect("the content type", request.headers.get("content-type", "").partition(";")[0], "application/x-www-form-urlencoded")
    _expect("the version", form.pop("Version", None), model.api_version)
    operation = _find_operation(model, form.pop("Action", ""))
    parameters = take(operation.input_shape, "")
    if form:
        raise Misfit(f"{operation.name} has no {', '.join(form)}")
    return operation, parameters


def _decode_rest(model: ServiceModel, request: Request) -> tuple[OperationModel, Json]:
    path, _, text = request.target.partition("?")
    query = dict(urllib.parse.parse_qsl(text, keep_blank_values=True))
    routes = []
    for operation in map(model.operation_model, model.operation_names):
        template, _, text = operation.http["requestUri"].partition("?")
        fixed = dict(urllib.parse.parse_qsl(text, keep_blank_values=True))
        pattern = re.sub(r"\{([\w-]+)(\+?)\}", lambda label: f"(?P<{label[1].replace('-', '_')}>{'.+' if label[2] else '[^/]+'})", template)
        if operation.http["method"] == request.method and fixed.items() <= query.items() and (labels := re.fullmatch(pattern, path)):
            routes.append((operation, fixed, labels.groupdict()))
    if not routes:
        raise Misfit(f"{model.service_name} has no operation at {request.method} {request.target}")
    if model.service_name == "s3" and "x-amz-content-sha256" not in request.headers:
        raise Misfit("S3 requires x-amz-content-sha256")

    # S3 tells the operations of one path apart by their query.
    operation, fixed, labels = max(routes, key=lambda route: len(route[1]))
    given = {"uri": {name: urllib.parse.unquote(value) for name, value in labels.items()},
             "querystring": {name: value for name, value in query.items() if name not in fixed}}
    parameters = {}
    for name, member in operation.input_shape.members.items():
        if (value := given.get(member.serialization.get("location"), {}).pop(_wire_name(name, member), None)) is not None:
            parameters[name] = _parse_scalar(member, value)
    if given["querystring"] or request.body:
        raise Misfit(f"{operation.name} has no {', '.join(given['querystring']) or 'body'}")
    return operation, parameters


def _wire_name(name: str, shape: Shape) -> str:
    return shape.serialization.get("name", name)


def _parse_scalar(shape: Shape, text: str) -> Any:
    """What cannot be parsed stays a text, which the validator refuses."""
    if shape.type_name == "boolean":
        return {"true": True, "false": False}.get(text, text)
    return int(text) if shape.type_name in ("integer", "long") and text.isdigit() else text


def encode(operation: OperationModel, output: Json) -> Response:
    """Serializes a result, which botocore must read back unchanged."""
    model, shape = operation.service_model, operation.output_shape
    headers = {_wire_name(name, member): output[name] for name, member in _members(shape, output) if member.serialization.get("location") == "header"}
    content = {name: output[name] for name, member in _members(shape, output) if "location" not in member.serialization}
    namespace = model.metadata.get("xmlNamespace", f"https://{model.endpoint_prefix}.amazonaws.com/doc/{model.api_version}/")

    if operation.http["method"] == "HEAD":
        body = ""
    elif model.protocol.endswith("json"):
        body = json.dumps(_to_json(shape, content))
    elif payload := shape.serialization.get("payload"):
        body = f'<{payload} xmlns="{namespace}">{_to_xml(shape.members[payload], content[payload])}</{payload}>'
    else:
        inner = _to_xml(shape, content)
        if wrapper := shape.serialization.get("resultWrapper"):
            inner = _element(wrapper, inner) + "<ResponseMetadata><RequestId>1</RequestId></ResponseMetadata>"
        body = f'<?xml version="1.0" encoding="UTF-8"?>\n<{operation.name}Response xmlns="{namespace}">{inner}</{operation.name}Response>'

    response = Response(200, headers, body.encode())
    if (parsed := _read_back(operation, response)) != output:
        raise Misfit(f"{operation.name}: botocore reads {parsed}, not {output}")
    return response


def encode_error(operation: OperationModel, error: AwsError) -> Response:
    for shape in operation.error_shapes:
        if shape.name == error.name:
            return _encode_code(operation, shape.error_code, shape.metadata.get("error", {}).get("httpStatusCode", error.status))
    if operation.service_model.service_name not in WITHOUT_MODELED_ERRORS:
        raise Misfit(f"{operation.name} has no error {error.name}")
    return _encode_code(operation, error.name, error.status)


def encode_denial(operation: OperationModel) -> Response:
    if operation.service_model.service_name == "sns":
        return encode_error(operation, AwsError("AuthorizationErrorException"))
    return _encode_code(operation, *DENIALS[operation.service_model.protocol])


def _encode_code(operation: OperationModel, code: str, status: int) -> Response:
    model, error = operation.service_model, f"<Error><Code>{code}</Code><Message>No.</Message></Error>"
    if operation.http["method"] == "HEAD":
        return Response(status, {}, b"")

    headers = {}
    if model.protocol == "json":
        body = json.dumps({"__type": f"com.amazonaws.{model.service_name}#{code}", "message": "No."})
    elif model.protocol == "rest-json":
        headers, body = {"x-amzn-errortype": f"{code}:http://internal.amazon.com/"}, json.dumps({"message": "No."})
    elif model.protocol == "ec2":
        body = f"<Response><Errors>{error}</Errors><RequestID>1</RequestID></Response>"
    else:
        body = error if model.service_name == "s3" else f"<ErrorResponse>{error}<RequestId>1</RequestId></ErrorResponse>"

    response = Response(status, headers, body.encode())
    if (parsed := _read_back(operation, response)["Error"]["Code"]) != code:
        raise Misfit(f"{operation.name}: botocore reads {parsed}, not {code}")
    return response


def _read_back(operation: OperationModel, response: Response) -> Json:
    parser = botocore.parsers.create_parser(operation.service_model.protocol)
    parsed = parser.parse({"status_code": response.status, "headers": response.headers, "body": response.body}, operation.output_shape)
    return {name: value for name, value in parsed.items() if name != "ResponseMetadata"}


def _members(shape: Shape, value: Json) -> list[tuple[str, Shape]]:
    if unknown := value.keys() - shape.members.keys():
        raise Misfit(f"{shape.name} has no {', '.join(unknown)}")
    return [(name, shape.members[name]) for name in value]


def _to_json(shape: Shape, value: Any) -> Any:
    if shape.type_name == "structure":
        return {_wire_name(name, member): _to_json(member, value[name]) for name, member in _members(shape, value)}
    if shape.type_name == "list":
        return [_to_json(shape.member, item) for item in value]
    return value.timestamp() if isinstance(value, datetime.datetime) else value


def _to_xml(shape: Shape, value: Any) -> str:
    match shape.type_name:
        case "structure":
            return "".join(_member_to_xml(_wire_name(name, member), member, value[name]) for name, member in _members(shape, value))
        case "list":
            return "".join(_element(_wire_name("member", shape.member), _to_xml(shape.member, item)) for item in value)
        case "map":
            return "".join(_element("entry", _element("key", escape(key)) + _element("value", _to_xml(shape.value, item))) for key, item in value.items())
        case "boolean":
            return json.dumps(value)
    return escape(str(value))


def _member_to_xml(name: str, shape: Shape, value: Any) -> str:
    if shape.serialization.get("flattened"):
        return "".join(_element(name, _to_xml(shape.member, item)) for item in value)
    return _element(name, _to_xml(shape, value))


def _element(name: str, content: str) -> str:
    return f"<{name}>{content}</{name}>" if content else f"<{name}/>"
