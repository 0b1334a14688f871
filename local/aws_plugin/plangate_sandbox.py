"""A plugin for version 1 of the AWS CLI, which the profiles of the sandbox's shells name. It imports nothing of plangate, so any Python can load it.

For `sqs`, `emr`, `health` and others, that CLI prefers a built-in address to AWS_ENDPOINT_URL. Some operations also put a prefix before the host.
"""

import os
import pathlib
from typing import Any


def awscli_initialize(cli: Any) -> None:
    """The CLI calls this first."""
    cli.register("top-level-args-parsed", use_emulator)


def use_emulator(parsed_args: Any, **_: Any) -> None:
    """Names the emulator as `--endpoint-url` would. The sandbox's proxy resolves its prefixed hosts, and refuses all others."""
    parsed_args.endpoint_url = parsed_args.endpoint_url or os.environ["AWS_ENDPOINT_URL"]
    proxy = pathlib.Path(os.environ["AWS_CONFIG_FILE"]).with_name("proxy.url").read_text()
    os.environ.update(http_proxy=proxy, https_proxy=proxy, no_proxy="", AWS_DISABLE_HOST_PREFIX_INJECTION="true")
