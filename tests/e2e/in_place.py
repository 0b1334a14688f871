"""A team whose workspaces keep their states in its own backend."""

import hashlib
import json

from present_tool import ADMINISTRATOR, Team

ONE = 'resource "terraform_data" "one" { input = "first" }\n'
LOCK = json.dumps({"ID": "0b7f", "Operation": "OperationTypeApply", "Who": "ana@laptop", "Version": "1.9.8", "Created": "2026-11-30T05:00:00Z"})


class KeepingTeam(Team):
    def init(self, *arguments: str, expect: int = 0):
        return self.types(" ".join(["plangate repo init --settings", str(self.settings), *arguments]), by="carol", expect=expect)

    def keeps_states(self, *arguments: str) -> dict[str, str]:
        self.init("--keep-state --apply-policy", ADMINISTRATOR, *arguments)
        return self.install_workspaces()

    def kept(self, name: str) -> dict:
        return json.loads(self.settings.read_text())["workspaces"][name]["backend"]

    def proposes(self, folder: str, expect: int = 8) -> dict:
        return self.types(f"plangate --json propose {folder} --watch --interval 0.2", by="alice", expect=expect).json["run"]

    def approves(self, run: dict) -> dict:
        """Returns the run once it has ended."""
        self.types(f"plangate approve {run['id']} --yes --watch --interval 0.2", by="bob", expect=None)
        return self.record(run)

    def record(self, run: dict) -> dict:
        return self.types(f"plangate --json show {run['id']} --no-projection", by="alice").json["run"]

    def plangate_applies(self, folder: str) -> dict:
        run = self.approves(self.proposes(folder))
        assert run["status"] == "applied", run.get("failure")
        return run

    def locks(self) -> list[str]:
        """Those that are held."""
        files = [each["Key"] for each in self.s3.list_objects_v2(Bucket=self.bucket).get("Contents", []) if each["Key"].endswith(".tflock")]
        return files + [each["LockID"]["S"] for each in self.dynamodb.scan(TableName=self.table)["Items"] if "Info" in each]

    def has_right_checksum(self, key: str) -> bool:
        item = self.dynamodb.get_item(TableName=self.table, Key={"LockID": {"S": f"{self.bucket}/{key}-md5"}})["Item"]
        return item["Digest"]["S"] == hashlib.md5(self.object(key)[0]).hexdigest()

    def takes_turns(self, folder: str, key: str) -> None:
        """The team's own plan and apply work before, between and after the applies of plangate. The root module has ONE, and was applied."""
        encryption, value = self.object(key)[1], "first"
        for number, applies in enumerate((self.plangate_applies, self.applies, self.plangate_applies, self.applies)):
            former, value = value, f"turn-{number}"
            self.edit(f"{folder}/main.tf", f'"{former}"', f'"{value}"')
            assert self.engine_plan(folder) == {"terraform_data.one": (["update"], value)}
            applies(folder)
            assert self.engine(folder, "plan -detailed-exitcode").returncode == 0
            assert (self.object(key)[1], self.locks()) == (encryption, [])


def findings(run: dict) -> list[str]:
    return [each["reason"] for each in run["guardrails"]["findings"]]
