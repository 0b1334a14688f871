"""Reads a team's `.gitlab-ci.yml`, so that plangate's job fits into it."""

import dataclasses
import pathlib
import re
from typing import Any

import yaml

MAIN_FILE = ".gitlab-ci.yml"
# GitLab's own limit.
MAX_INCLUDES = 150


@dataclasses.dataclass
class Pipeline:
    """What the main file and its local includes say. `is_whole` is false if a part is elsewhere, or cannot be read."""

    stages: list[str] | None = None
    rules: list[dict[str, Any]] | None = None
    is_whole: bool = True

    @property
    def stage(self) -> str:
        """The last stage, because the jobs of later ones would wait for plangate, and not run after its failure.

        `.post` will not do: GitLab starts no pipeline with only that stage. An unknown pipeline most likely has `test`.
        """
        own = [stage for stage in self.stages or [] if stage not in (".pre", ".post")]
        return own[-1] if own else "deploy" if self.is_whole else "test"

    def runs_for(self, merge_requests: bool) -> bool:
        """Whether the rules seem to start pipelines for merge requests, or else for pushes. It is a guess for a note, and evaluates no condition."""
        for rule in self.rules or []:
            condition = str(rule.get("if", "")).lower().replace("open_merge_requests", "")
            is_for_requests = "merge_request" in condition and not re.search(r"!= *.merge_request_event", condition)
            if condition and is_for_requests != merge_requests:
                continue
            if rule.get("when") != "never":
                return True
            # A rule that refuses only some pipelines, such as those of drafts, decides nothing.
            if merge_requests and not re.search("&&|=~", condition):
                return False
        return self.rules is None

    def notes(self, job_file: str) -> list[str]:
        """What the team has to check."""
        notes = []
        if self.stages is None and not self.is_whole:
            notes.append(f"a part of your pipeline cannot be read here. If it has no stage `{self.stage}`, name its last stage in {job_file}")
        if missing := [name for name, is_request in (("merge requests", True), ("pushes", False)) if not self.runs_for(is_request)]:
            notes.append(f"the `workflow` rules of {MAIN_FILE} seem to start no pipeline for {' or '.join(missing)}, which plangate needs. "
                         "Before you change them, give your own jobs rules, or they run there too (docs/guides/gitlab.md)")
        return notes


def read(top: pathlib.Path, job_file: str) -> Pipeline:
    """A later include wins over an earlier one, and a file over its includes."""
    pipeline, seen = Pipeline(), {top / job_file}

    def visit(path: pathlib.Path) -> None:
        if path in seen:
            return
        seen.add(path)
        settings = _load(path) if len(seen) <= MAX_INCLUDES else None
        if settings is None:
            pipeline.is_whole = False
            return
        includes = settings.get("include", [])
        for include in includes if isinstance(includes, list) else [includes]:
            local = include.get("local") if isinstance(include, dict) else include
            if isinstance(local, str) and local.lstrip("/") == job_file:
                continue
            # With `rules`, most pipelines may lack the file's stages.
            files = _find(top, local) if isinstance(local, str) and not (isinstance(include, dict) and "rules" in include) else []
            pipeline.is_whole &= bool(files)
            for file in files:
                visit(file)
        if "stages" in settings:
            pipeline.stages = _stage_names(settings["stages"])
            pipeline.is_whole &= pipeline.stages is not None
        if isinstance(workflow := settings.get("workflow"), dict) and isinstance(workflow.get("rules"), list):
            pipeline.rules = [rule if isinstance(rule, dict) else {} for rule in workflow["rules"]]

    if (top / MAIN_FILE).exists():
        visit(top / MAIN_FILE)
    return pipeline


def _stage_names(stages: Any) -> list[str] | None:
    """None if GitLab fills in a part, from a reference or an input."""
    if isinstance(stages, str):
        return None if "$[[" in stages or not stages else [stages]
    parts = [_stage_names(each) for each in stages] if isinstance(stages, list) else [None]
    return None if None in parts else [name for part in parts for name in part or []]


def _find(top: pathlib.Path, pattern: str) -> list[pathlib.Path]:
    try:
        return sorted(path for path in top.glob(pattern.lstrip("/").replace("**.", "**/*.")) if path.is_file())
    except ValueError:
        return []


class _Loader(yaml.BaseLoader):
    """Reads every scalar as text, and a `!reference` as None."""


_Loader.add_constructor("!reference", lambda *_: None)


def _load(path: pathlib.Path) -> dict[str, Any] | None:
    """The last document, after a header with `spec`."""
    try:
        documents = [each for each in yaml.load_all(path.read_bytes(), _Loader) if each]
    except (OSError, yaml.YAMLError):
        return None
    return documents[-1] if documents and isinstance(documents[-1], dict) else {}
