"""`repo init` reads the settings of a backend as the engine's `init` does: the same values, or a refusal by both."""

import http.server
import json
import os
import subprocess
import threading

import pytest

from local import deploy

BLOCK = 'bucket = "old"\nkey = "block"\nregion = "eu-central-1"\nskip_credentials_validation = true\nskip_requesting_account_id = true\nuse_path_style = true\n'
FLAGS = ("true", "false", "1", "0", "True", "yes", '"true"', '"1"', '"True"', '"yes"', "null", "[]")
# Each is a line for the block, and the values of `-backend-config`. A pair is a file with its content.
SPELLINGS = [
    *((f"encrypt = {value}", []) for value in FLAGS),
    *(("", [f"use_lockfile={value}"]) for value in (*FLAGS, "", " true")),
    *(("encrypt = true", [("a.tfbackend", f"encrypt = {value}\n")]) for value in FLAGS),
    *(("", [entry]) for entry in ('key="quoted"', "key = spaced", " key=spaced", "key=a=b", "key=5", "key=%{a}")),
    *(("", [("a.tfbackend", text)]) for text in (
        "key = 5", "key = null", "key = shop/terraform.tfstate", "region = eu-central-1", 'key = ["a"]', 'key = "a"\nkey = "b"', "key = 'a'", "key =",
        '\ufeff# ours\r\nkey = "a%%{b}" // and\r\n', 'kye = "a"', '{"key": "json"}', "",
        'key = "/a"', 'key = "a/"', 'backend "s3" {\nkey = "a"\n}')),
    *((line, []) for line in ("use_lock_file = true", "max_retries = 2")),
    *(("", [entry]) for entry in ("dynamodb_tabel=locks", "region=Frankfurt", "region=us-gov-west-1")),
    ("", [("a.json", '{"key": "json", "encrypt": true}')]),
    ("", [("a.json", '{"encrypt": 1}')]),
    ('encrypt = "yes"', ["encrypt=true"]),
    ("", ["key=first", ("a.tfbackend", 'key = "second"')]),
    ("", [("a.tfbackend", 'key = "first"'), "key=second"]),
]


class EmptyBucket(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        code = "ServerSideEncryptionConfigurationNotFoundError" if "encryption" in self.path else "NoSuchKey"
        status, body = (200, "<ListBucketResult/>") if "list-type" in self.path else (404, f"<Error><Code>{code}</Code></Error>")
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body.encode() * (self.command == "GET"))

    do_HEAD = do_GET

    def log_message(self, *_):
        pass


@pytest.fixture(scope="module")
def environment():
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), EmptyBucket) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield {"PATH": os.defpath, "HOME": "/nonexistent", "AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "key", "AWS_EC2_METADATA_DISABLED": "true",
               "AWS_ENDPOINT_URL": f"http://127.0.0.1:{server.server_port}", "CHECKPOINT_DISABLE": "1"}
        server.shutdown()


@pytest.fixture(scope="module")
def engine():
    return deploy.find_engine()


def settings(backend):
    return {"key": backend["key"], "encrypt": bool(backend.get("encrypt")), "use_lockfile": bool(backend.get("use_lockfile"))}


@pytest.mark.parametrize(("line", "entries"), SPELLINGS, ids=map(ascii, SPELLINGS))
def test_a_spelling_means_what_it_means_to_the_engine(tmp_path, environment, engine, line, entries):
    (tmp_path / "main.tf").write_text(f'terraform {{\nbackend "s3" {{\n{BLOCK}{line}\n}}\n}}\n')
    for name, text in (entry for entry in entries if isinstance(entry, tuple)):
        (tmp_path / name).write_text(text)
    values = [entry[0] if isinstance(entry, tuple) else entry for entry in entries]
    (tmp_path / "plangate.yaml").write_text(json.dumps({"folders": {".": {"workspace": "app", "backend_config": values}}}))
    (tmp_path / "deploy.json").write_text(json.dumps({"image": {"engines": [{"name": "opentofu", "version": "1.11.5"}]}}))

    def run(*command):
        return subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)

    ours = run(deploy.binary("plangate", "dev"), "repo", "init", "--keep-state", "--no-lock")
    theirs = run(engine.path, "init", "-input=false", *(f"-backend-config={value}" for value in values))
    assert ours.returncode == (3 if theirs.returncode else 0), ours.stdout + ours.stderr + theirs.stderr
    if not theirs.returncode:
        kept = json.loads((tmp_path / "deploy.json").read_text())["workspaces"]["app"]["backend"]
        assert settings(kept) == settings(json.loads((tmp_path / ".terraform/terraform.tfstate").read_text())["backend"]["config"])


def test_the_check_knows_every_setting_of_the_engine(tmp_path, environment, engine):
    (tmp_path / "main.tf").write_text(f'terraform {{\nbackend "s3" {{\n{BLOCK}}}\n}}\n')
    subprocess.run([engine.path, "init", "-input=false"], cwd=tmp_path, env=environment, capture_output=True, check=True)
    names = json.loads((tmp_path / ".terraform/terraform.tfstate").read_text())["backend"]["config"]
    (tmp_path / "all.tfbackend").write_text("".join(f"{name} = null\n" for name in names))
    (tmp_path / "plangate.yaml").write_text(json.dumps({"folders": {".": {"workspace": "app", "backend_config": ["all.tfbackend"]}}}))
    checked = subprocess.run([deploy.binary("plangate", "dev"), "repo", "check"], cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
    assert checked.returncode == 0 and len(names) > 40, checked.stdout + checked.stderr
