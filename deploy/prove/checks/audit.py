"""The archive, and what is stored for a time."""

import datetime
import json

from ... import errors
from ...onboard import CommandFailed
from ..results import NotHeld
from ..trial import Trial
from .denials import DENIED


def archived(trial: Trial) -> list[str]:
    """The events of the first run in the archive."""
    return trial.until(lambda: [key for key in trial.keys("ArchiveBucket", "events/run/") if trial.run in key], 120, "an event of the run in the archive")


def verify(trial: Trial) -> str:
    """With the caller's identity, as an auditor would."""
    events = archived(trial)
    if not trial.keys("ArchiveBucket", "witnesses/"):
        raise NotHeld("the audit archive has no audit checkpoint (`witness`)")
    try:
        trial.administrator().ask("audit", "verify", as_deployer=True)
    except CommandFailed as failed:
        raise NotHeld(f"{failed} {json.dumps(failed.answer)}") from None
    return f"the audit table, the archive and the audit checkpoint agree. The run has {len(events)} events"


def object_lock(trial: Trial) -> str:
    """Asks to end the lock of an event a minute earlier."""
    s3, event = trial.client("s3"), {"Bucket": trial.gate["ArchiveBucket"], "Key": archived(trial)[0]}
    retention = s3.get_object_retention(**event)["Retention"]
    if retention["Mode"] != "COMPLIANCE":
        raise NotHeld(f"the object lock mode is {retention['Mode']}, not COMPLIANCE")
    try:
        s3.put_object_retention(**event, Retention={**retention, "RetainUntilDate": retention["RetainUntilDate"] - datetime.timedelta(minutes=1)})
    except errors.AWS as error:
        if errors.code(error) not in DENIED:
            raise
        return "an archived audit event is locked in COMPLIANCE mode, and you cannot shorten the lock"
    raise NotHeld("the object lock of an archived audit event could be shortened")


def expiry(trial: Trial) -> str:
    """Nothing expires within hours, but S3 answers a write with the day on which it will."""
    written = trial.client("s3").put_object(Bucket=trial.gate["ExchangeBucket"], Key="queries/prove", Body=b"", ServerSideEncryption="aws:kms",
                                            SSEKMSKeyId=trial.gate["GateKeyArn"])
    if "expiry-date" not in written.get("Expiration", ""):
        raise NotHeld("S3 reports no expiration date for a query result")
    for group in trial.pages("logs", "describe_log_groups", "logGroups", logGroupNamePrefix=f"/{trial.name}/"):
        if str(group.get("retentionInDays")) != trial.gate["LogRetentionDays"]:
            raise NotHeld(f"{group['logGroupName']} has the retention {group.get('retentionInDays')}")
    return "S3 reports an expiration date for a new object, and the log groups have the configured retention"


def athena(trial: Trial) -> str:
    """Counts the events of the first run."""
    def ended() -> dict[str, str] | None:
        status = client.get_query_execution(QueryExecutionId=query)["QueryExecution"]["Status"]
        return None if status["State"] in ("QUEUED", "RUNNING") else status

    client, day = trial.client("athena"), archived(trial)[0].split("/")[2]
    text = f"SELECT count(*) FROM {trial.name}_audit.runs WHERE day = '{day}' AND chain LIKE '%{trial.run}'"
    query = client.start_query_execution(QueryString=text, WorkGroup=f"{trial.name}-audit")["QueryExecutionId"]
    status = trial.until(ended, 300, "the end of the query")
    if status["State"] != "SUCCEEDED":
        raise NotHeld(status.get("StateChangeReason", status["State"]))
    # The first row has the names of the columns.
    count = client.get_query_results(QueryExecutionId=query)["ResultSet"]["Rows"][1]["Data"][0]["VarCharValue"]
    if count == "0":
        raise NotHeld("the query finds no event of the run")
    return f"the query finds {count} events of the run"
