"""The roles that `ec2:RunInstances` passes through an instance profile."""

import urllib.parse

from ministack.services import iam

from .request import Request


def passed_roles(request: Request) -> list[str]:
    asked = urllib.parse.parse_qs(request.body.decode("utf-8", "replace"))
    names = [value.rsplit("/", 1)[-1] for key in ("IamInstanceProfile.Name", "IamInstanceProfile.Arn") for value in asked.get(key, [])]
    return [iam._roles[role]["Arn"] for name in names for role in iam._instance_profiles.get(name, {}).get("Roles", [])]
