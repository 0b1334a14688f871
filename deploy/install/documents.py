"""The principals and grants that the installer writes. Each function returns False while its change is up to somebody else."""

from typing import Any

from ..onboard import Administrator


def put(administrator: Administrator, kind: str, identity: str, fields: dict[str, Any]) -> bool:
    """Sets these fields of a document's spec, and keeps the others."""
    found = administrator.ask(kind, "get", identity, missing=True)
    document: dict[str, Any] = found["document"] if found else {"id": identity, "namespace": "platform", "owner": "platform", "spec": {}}
    different = {name: value for name, value in fields.items() if document["spec"].get(name, []) != value}
    if not different:
        return True
    document["spec"] |= fields
    return bool(administrator.change(f"the {kind} `{identity}`", kind, "put", "-", *([] if found else ["--etag", "none"]), document=document))


def delete(administrator: Administrator, kind: str, identity: str) -> bool:
    """Deletes a document, if it exists."""
    if not administrator.ask(kind, "get", identity, missing=True):
        return True
    return bool(administrator.change(f"the deletion of the {kind} `{identity}`", kind, "delete", identity, "--yes"))
