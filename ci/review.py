"""Starts `plangate ci review`, whose help describes the job and its variables. A release has this file as `review-job`."""

import os
import shutil

import propose  # type: ignore[import-not-found]

if __name__ == "__main__":
    name = os.environ.get("PLANGATE_CLI") or "plangate"
    propose.launch("review", "plangate-review" if name == "plangate" and shutil.which("plangate-review") else name)
