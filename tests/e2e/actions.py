"""Runs the guide's workflows and action.yml as a runner of GitHub Actions does. Other actions are replaced by their effect on files."""

import dataclasses
import json
import pathlib
import re
import shutil
import subprocess

import yaml

ROOT = pathlib.Path(__file__).parents[2]
ACTION = yaml.safe_load((ROOT / "action.yml").read_text())


def recipes(heading):
    """The YAML blocks of a pipeline's guide, or of a section of the further recipes."""
    if guide := {"GitHub Actions": "on-github", "GitLab": "on-gitlab", "Atlantis": "in-atlantis"}.get(heading):
        section = (ROOT / f"docs/guides/review-{guide}.md").read_text()
    else:
        section = re.search(rf"^#+ {heading}\n(.*?)(^##|\Z)", (ROOT / "docs/reference/review-recipes.md").read_text(), re.DOTALL | re.MULTILINE)[1]
    return re.findall(r"```yaml\n(.*?)```", section, re.DOTALL)


def recipe(heading):
    return yaml.safe_load(recipes(heading)[0])


def evaluate(expression, context):
    """Handles names, strings, calls and the logical operators."""
    def translate(token):
        if token[0].endswith("(") or token[0].startswith("'"):
            return token[0]
        return {"&&": " and ", "||": " or ", "!": " not "}.get(token[0]) or repr(context.get(token[0], ""))

    functions = {"always": lambda: True, "cancelled": lambda: False, "toJSON": lambda value: json.dumps(value or None, indent=2),
                 "hashFiles": lambda name: "hash" if pathlib.Path(context["github.workspace"], name).exists() else ""}
    return eval(re.sub(r"'[^']*'|&&|\|\||!(?!=)|[a-zA-Z][\w.-]*\(?", translate, expression).strip(), functions)


def expand(value, context):
    text = json.dumps(value) if isinstance(value, bool) else str(value)
    return re.sub(r"\$\{\{(.*?)\}\}", lambda found: str(evaluate(found[1], context)), text)


@dataclasses.dataclass
class Result:
    code: int
    outputs: dict


class Runner:
    """A runner for pull request 12 of acme/shop. `store` has the caches and artifacts, and outlives a job."""

    def __init__(self, workspace, forge, environment, store):
        self.workspace, self.store, self.log, self.sarif = workspace, store, "", None
        self.temporary = workspace.with_name(f"{workspace.name}-temporary")
        shutil.rmtree(self.temporary, ignore_errors=True)
        self.temporary.mkdir()
        self.event, self.summary = self.temporary / "event", self.temporary / "summary"
        self.event.write_text(json.dumps({"pull_request": {"number": 12, "head": {"sha": forge.head}, "body": "an outdated description"}}))
        self.context = {"github.token": forge.comment_token, "github.workspace": str(workspace), "github.action_repository": "org/plangate"}
        self.environment = {
            "GITHUB_API_URL": forge.address, "GITHUB_SERVER_URL": forge.address, "GITHUB_REPOSITORY": "acme/shop", "GITHUB_EVENT_PATH": str(self.event),
            "GITHUB_STEP_SUMMARY": str(self.summary), "GITHUB_WORKFLOW": "ci", "GITHUB_JOB": "review", "GITHUB_SHA": "1" * 40,
            "GITHUB_ACTION_PATH": str(ROOT), "RUNNER_TEMP": str(self.temporary)} | environment

    def job(self, job, context=None):
        context = self.context | (context or {})
        directory = expand(job.get("defaults", {}).get("run", {}).get("working-directory", "."), context)
        return self._steps(job["steps"], job.get("outputs", {}), context, directory)

    def action(self, inputs, context=None):
        assert set(inputs) <= set(ACTION["inputs"])
        context = self.context | (context or {})
        values = {f"inputs.{name}": inputs[name] if name in inputs else expand(one["default"], context) for name, one in ACTION["inputs"].items()}
        return self._steps(ACTION["runs"]["steps"], {name: one["value"] for name, one in ACTION["outputs"].items()}, self.context | values, ".")

    def _steps(self, steps, outputs, context, directory):
        code, context = 0, dict(context)
        for step in steps:
            condition = step.get("if", "True").removeprefix("${{").removesuffix("}}")
            runs_after_failure = "always()" in condition or "cancelled()" in condition
            result = None
            if (runs_after_failure or not code) and ("if" not in step or evaluate(condition, context)):
                result = self._use(step, context) if "uses" in step else self._run(step, context, directory)
                code = code or result.code
                context |= {f"steps.{step.get('id')}.outputs.{name}": value for name, value in result.outputs.items()}
            context[f"steps.{step.get('id')}.outcome"] = "skipped" if result is None else "failure" if result.code else "success"
        return Result(code, {name: expand(value, context) for name, value in outputs.items()})

    def _run(self, step, context, directory):
        outputs = self.temporary / "outputs"
        outputs.write_text("")
        environment = self.environment | {"GITHUB_OUTPUT": str(outputs)} | {name: expand(value, context) for name, value in step.get("env", {}).items()}
        done = subprocess.run(["bash", "-eo", "pipefail", "-c", expand(step["run"], context)], cwd=self.workspace / directory, env=environment,
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        self.log += done.stdout + done.stderr
        return Result(done.returncode, dict(line.split("=", 1) for line in outputs.read_text().splitlines()))

    def _use(self, step, context):
        inputs = {name: expand(value, context) for name, value in step.get("with", {}).items()}
        path, stored = self.workspace / inputs.get("path", "."), self.store / inputs.get("key", inputs.get("name", ""))
        match step["uses"].partition("@")[0]:
            case "ORG/plangate":
                return self.action(inputs, context)
            case "actions/cache/save":
                shutil.copytree(path, stored)
            case "actions/cache/restore" | "actions/download-artifact" if stored.exists():
                shutil.copytree(stored, path, dirs_exist_ok=True)
            case "actions/upload-artifact":
                stored.mkdir(parents=True)
                shutil.copy(path, stored)
            case "github/codeql-action/upload-sarif":
                self.sarif = json.loads((self.workspace / inputs["sarif_file"]).read_text())
            case other:
                assert other in ("actions/checkout", "actions/cache/restore", "opentofu/setup-opentofu"), other
        return Result(0, {})
