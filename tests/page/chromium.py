"""Drives Chromium by its DevTools protocol, through a pipe. https://chromedevtools.github.io/devtools-protocol/"""

import base64
import fcntl
import json
import os
import pathlib
import select
import shutil
import subprocess
import tempfile
from types import TracebackType
from typing import Any

PROGRAM = next(filter(None, map(shutil.which, ("chromium", "chromium-browser", "google-chrome"))), None)
MISSING = "Chromium is not installed (Debian: apt-get install chromium)"
# The pages need nothing from elsewhere, so the browser reaches only this machine.
OPTIONS = [
    "--headless=new", "--remote-debugging-pipe", "--no-first-run", "--disable-gpu", "--disable-dev-shm-usage", "--disable-background-networking",
    "--disable-component-update", "--disable-extensions", "--disable-sync", "--hide-scrollbars",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE *.localhost, EXCLUDE localhost"]
# What a call gets if its page is replaced before the answer.
NAVIGATED = "Inspected target navigated or closed"
SILENT_SECONDS = 120


class Chromium:
    """A browser with one tab."""

    def __init__(self) -> None:
        if PROGRAM is None:
            raise RuntimeError(MISSING)
        self.profile = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        commands, self._write = os.pipe()
        self._read, answers = os.pipe()
        # Chromium reads from descriptor 3 and writes to 4. Higher copies cannot collide with these.
        ends = [fcntl.fcntl(end, fcntl.F_DUPFD, 10) for end in (commands, answers)]
        # Chromium refuses its sandbox to root, which containers often run as.
        sandbox = ["--no-sandbox"] if os.geteuid() == 0 else []
        self._process = subprocess.Popen(
            [PROGRAM, *OPTIONS, *sandbox, f"--user-data-dir={self.profile.name}", "about:blank"],
            pass_fds=(3, 4), preexec_fn=lambda: [os.dup2(end, number) for number, end in zip((3, 4), ends, strict=True)],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        for end in (commands, answers, *ends):
            os.close(end)
        self._buffer, self._number, self._session = b"", 0, ""
        self.events: list[dict[str, Any]] = []
        target = next(one for one in self.call("Target.getTargets")["targetInfos"] if one["type"] == "page")
        self._session = self.call("Target.attachToTarget", targetId=target["targetId"], flatten=True)["sessionId"]
        for domain in ("Page", "Log", "Runtime"):
            self.call(f"{domain}.enable")
        self.call("Page.setLifecycleEventsEnabled", enabled=True)

    def __enter__(self) -> Chromium:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        self._session = ""
        self.call("Browser.close")
        self._process.wait(30)
        os.close(self._write)
        os.close(self._read)
        self.profile.cleanup()

    def _message(self) -> dict[str, Any]:
        while b"\0" not in self._buffer:
            if not select.select([self._read], [], [], SILENT_SECONDS)[0]:
                raise RuntimeError(f"Chromium has been silent for {SILENT_SECONDS} seconds")
            part = os.read(self._read, 1 << 20)
            if not part:
                raise RuntimeError(f"Chromium has ended with {self._process.wait(30)}")
            self._buffer += part
        message, _, self._buffer = self._buffer.partition(b"\0")
        return json.loads(message)

    def call(self, method: str, **parameters: Any) -> dict[str, Any]:
        """Calls a method and returns its result. Events that arrive meanwhile are kept."""
        self._number += 1
        message = {"id": self._number, "method": method, "params": parameters, **({"sessionId": self._session} if self._session else {})}
        os.write(self._write, json.dumps(message).encode() + b"\0")
        while True:
            answer = self._message()
            if answer.get("id") == self._number:
                if "error" in answer:
                    raise RuntimeError(f"{method}: {answer['error']}")
                return answer["result"]
            self.events.append(answer)

    def view(self, width: int, height: int, dark: bool = False, scripts: bool = True) -> None:
        """Sets the size of the window in CSS pixels, the reader's colours, and whether scripts run."""
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=width < 600)
        self.call("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": "dark" if dark else "light"}])
        self.call("Emulation.setScriptExecutionDisabled", value=not scripts)

    def open(self, address: str | pathlib.Path) -> None:
        """Opens a file or an address, and waits until it is loaded."""
        self.events.clear()
        answer = self.call("Page.navigate", url=address.resolve().as_uri() if isinstance(address, pathlib.Path) else address)
        if "errorText" in answer:
            raise RuntimeError(f"{address}: {answer['errorText']}")
        # The load event of the page before can still arrive.
        loaded = {"loaderId": answer["loaderId"], "name": "load"}
        while not any(one.get("method") == "Page.lifecycleEvent" and loaded.items() <= one["params"].items() for one in self.events):
            self.events.append(self._message())

    def click(self, selector: str) -> None:
        """Clicks an element that leads to another page, and waits until that is loaded."""
        before = self._loader()
        self.events.clear()
        try:
            self.evaluate(f"document.querySelector({json.dumps(selector)}).click()")
        except RuntimeError as error:
            if NAVIGATED not in str(error):
                raise
        self._wait_for_a_page_other_than(before)

    def _loader(self) -> str:
        """The id of the page that is open."""
        return self.call("Page.getFrameTree")["frameTree"]["frame"]["loaderId"]

    def _wait_for_a_page_other_than(self, before: str) -> None:
        """Only listens, because a page that is being replaced cannot be asked."""
        def is_loaded(event: dict[str, Any]) -> bool:
            return event.get("method") == "Page.lifecycleEvent" and event["params"]["name"] == "load" and event["params"]["loaderId"] != before
        while not any(map(is_loaded, self.events)):
            self.events.append(self._message())

    def evaluate(self, expression: str) -> Any:
        """The value of an expression in the page. A promise is awaited."""
        answer = self.call("Runtime.evaluate", expression=expression, returnByValue=True, awaitPromise=True)
        if "exceptionDetails" in answer:
            raise RuntimeError(answer["exceptionDetails"])
        return answer["result"].get("value")

    def key(self, key: str, text: str = "") -> None:
        """Presses a key, such as `Tab`."""
        codes = {"Tab": 9, "Enter": 13, " ": 32}
        common = {"key": key, "code": "Space" if key == " " else key, "windowsVirtualKeyCode": codes.get(key, 0)}
        self.call("Input.dispatchKeyEvent", type="keyDown", **common, **({"text": text} if text else {}))
        self.call("Input.dispatchKeyEvent", type="keyUp", **common)

    def write(self, text: str) -> None:
        """Writes into the element that has the focus."""
        self.call("Input.insertText", text=text)

    def picture(self, file: pathlib.Path, whole: bool = False) -> None:
        """Saves what is visible, or the whole page, as PNG."""
        file.write_bytes(base64.b64decode(self.call("Page.captureScreenshot", captureBeyondViewport=whole)["data"]))
