"""Connects the console to the identity provider in `ConsoleIssuer`. The provider needs the console's URL first, so this follows the stack's creation."""

import dataclasses
import re
import sys

from .. import secret
from ..account import Account, say
from ..settings import Settings

ISSUER, CLIENT, SECRET = "ConsoleIssuer", "ConsoleClientId", "ConsoleClientSecretParameter"


def own_name(settings: Settings) -> str:
    """Where the client secret is stored."""
    return f"/{settings.stack}-console/client-secret"


def _is_pending(settings: Settings) -> bool:
    return bool(settings.parameters.get(ISSUER)) and not settings.parameters.get(CLIENT)


def as_checked(settings: Settings, deployed: dict[str, str]) -> Settings:
    """The settings for the preflight checks. They refuse an issuer without a client, unless `connect` can ask for its first one."""
    if _is_pending(settings) and sys.stdin.isatty() and not deployed.get(CLIENT):
        return dataclasses.replace(settings, parameters=settings.parameters | {CLIENT: "asked-for-later"})
    return settings


def held_back(settings: Settings) -> dict[str, str]:
    """Without a client, the console must not offer the provider."""
    return {ISSUER: ""} if _is_pending(settings) else {}


def show(settings: Settings) -> list[str]:
    """What `connect` will do."""
    return [f"+ single sign-on with {settings.parameters[ISSUER]}, where you register the console as an application"] if _is_pending(settings) else []


def connect(account: Account, settings: Settings, stack: dict[str, str]) -> bool:
    """Asks for the client, and adds it to the parameters. Returns False if the person postpones it."""
    if "ConsoleUrl" not in stack:
        say("The console gets its URL with this update. Run the command again to connect single sign-on.")
        return False
    say(f"At {settings.parameters[ISSUER]}, register a web application with this redirect URL (docs/guides/single-sign-on.md):\n"
        f"  {stack['ConsoleUrl']}/sign-in/callback\nTo do this later, press Enter.")
    while not re.fullmatch("[!-~]*", client := input("Client ID: ").strip() if sys.stdin.isatty() else ""):
        say("  a client ID has no spaces")
    if not client:
        return False

    if not settings.parameters.get(SECRET) and (value := secret.line("Client secret, or Enter if it has none", "[!-~]+", "has no spaces")):
        secret.store(account, own_name(settings), value, stack["GateKeyArn"])
        settings.parameters[SECRET] = own_name(settings)
    settings.parameters[CLIENT] = client
    return True
