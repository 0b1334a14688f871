"""The pages of commands, routes, reasons and metrics."""

from collections.abc import Iterator
from typing import Any

from local.generate.fields import value
from local.generate.markdown import codes, page, prose, table

Json = dict[str, Any]


def commands(program: Json) -> str:
    index = table(["command", "purpose"], [
        (f"[`{each['name']}`](#{each['name'].replace(' ', '-')})", each["about"].split("\n")[0]) for each in program["commands"]])
    introduction = prose("`plangate COMMAND --help` prints the same text as this page. "
                         "docs/guides/approving.md describes what all commands have in common.")
    return page("Commands", "cli/src/args", introduction, index, *command_blocks(program, []))


def command_blocks(command: Json, inherited: list[Json]) -> Iterator[str]:
    yield f"{'###' if command['name'].count(' ') > 1 else '##'} {command['name']}"
    yield command["about"]
    yield f"```text\n{command['usage']}\n```"
    shared = {each["name"] for each in inherited if each["global"]}
    yield table(["argument", "meaning"], [argument_row(each) for each in command["arguments"] if each["name"] not in shared])
    if command["after"]:
        yield f"```text\n{command['after'].rstrip()}\n```"
    for below in command["commands"]:
        yield from command_blocks(below, command["arguments"])


def argument_row(argument: Json) -> tuple[str, str]:
    sentences = [part.rstrip(".") for part in (argument["help"] or "").split("\n\n")]
    sentences += [f"{label}: {codes(argument[key])}" for key, label in (("values", "Values"), ("defaults", "Default")) if argument[key]]
    return (f"`-{argument['short']}`, " if argument["short"] else "") + f"`{argument['name']}`", ". ".join(sentences) + "."


def routes(api: Json, schemas: Json) -> str:
    blocks = [prose("docs/guides/api.md explains how to sign and send requests. "
                    "[openapi.json](../openapi.json) has the request and response bodies, and the errors of each route.")]
    operations = [(method, path, each) for path, item in api["paths"].items() for method, each in item.items() if method != "parameters"]
    for tag in api["tags"]:
        rows = []
        for method, path, operation in operations:
            if tag["name"] in operation["tags"]:
                more, _, needs = operation["description"].rpartition("Needs: ")
                rows.append((f"`{method.upper()} {path}`", needs.rstrip("."), f"{operation['summary']} {more}", "<br>".join(inputs(api, schemas, operation))))
        blocks += [f"## {tag['name'].capitalize()}", table(["route", "requires", "description", "query parameters or body fields"], rows)]
    return page("API routes", "shared/interfaces/api/src/routes.rs", *blocks)


def inputs(api: Json, schemas: Json, operation: Json) -> Iterator[str]:
    for each in operation.get("parameters", []):
        if each["in"] == "query":
            default = f", default {str(each['schema']['default']).lower()}" if "default" in each["schema"] else ""
            yield f"`?{each['name']}`: {value(schemas, '', each['schema'])}{default}. {each['description']}"
    for body in operation.get("requestBody", {}).get("content", {}).values():
        if "$ref" in body["schema"]:
            yield codes(api["components"]["schemas"][body["schema"]["$ref"].rpartition("/")[2]]["properties"])


def reasons(code: Json) -> str:
    def coded(name: str) -> list[list[object]]:
        return [[f"`{first}`", *rest] for first, *rest in code[name]]

    findings = [(reason, meaning, f"`{setting}`" if setting else "none") for reason, meaning, setting in coded("findings")]
    return page(
        "Reason codes", "the lists of codes in shared/core/records, shared/core/policy-checks and shared/interfaces/api",
        "plangate reports API errors, failed runs, findings, automated reviews and what a change still needs with the codes on this page. "
        "The codes are stable, so scripts can match on them, but a later release can add new ones.",
        "## API errors",
        prose("When an API request fails, `error.reason` in the response has one of these codes. See docs/guides/api.md#send-requests."),
        table(["reason", "HTTP status", "meaning", "what to do next"], coded("refusals")),
        "## Failures", "When a run fails, `failure.reason` in the run's record has one of these codes. `plangate show RUN` prints it with the details.",
        table(["reason", "meaning", "what to do next"], coded("failures")),
        "## Findings",
        prose("Any finding prevents a plan from being auto-approved. The last column shows the policy field that controls the finding. "
              "Where it says none, no policy setting turns the finding off. See docs/guides/findings.md."),
        table(["reason", "meaning", "policy field"], findings),
        "## Automated review results",
        prose("When a plan without findings still requires manual approval after its automated review, `review.cause` in the run's record says why. "
              "See docs/guides/reviewer.md."),
        table(["cause", "meaning"], coded("causes")),
        "## States and steps",
        prose("A pull request has one state and one list of steps in each workspace. The API and `plangate show --json` have them as `checklist` "
              "of its run. Of several workspaces, the one whose state comes first here has the next step. "
              "docs/reference/waiting.md says how to take each step."),
        table(["state", "heading", "meaning"], coded("states")),
        table(["step", "who takes it", "meaning"], coded("steps")))


def waiting(help_page: Json) -> str:
    blocks = [help_page["introduction"]]
    for entry in help_page["entries"]:
        blocks += [f'<a name="{entry["code"]}"></a>', f"## {entry['title']}", prose(entry["text"]), "\n".join(f"- {prose(case)}" for case in entry["cases"])]
    return page(help_page["title"], "shared/interfaces/api/src/checklist", *blocks)


def metrics(published: Json) -> str:
    def dimension(by: Json | None) -> str:
        return f"`{by['dimension']}`" + (f": {codes(by['values'])}" if by["values"] else "") if by else ""

    rows = [(f"`{each['name']}`", each["unit"], dimension(each["by"]), each["meaning"]) for each in published["metrics"]]
    introduction = (f"plangate publishes these CloudWatch metrics in the namespace `{published['namespace']}`. "
                    f"Each metric has the dimension `{published['gate']}`, which is the name of the installation. See docs/operate/monitoring.md#metrics.")
    return page("Metrics", "shared/core/records/src/audit/measure.rs", prose(introduction), table(["metric", "unit", "second dimension", "meaning"], rows))
