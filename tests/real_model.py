"""Serves a small model with Ollama on the loopback interface, and runs a command with its address in PLANGATE_MODEL_URL: `make test-model` does so.

Ollama comes from conda-forge, and the model (269 MB, Apache-2.0) from Hugging Face. Both stay in target/tools.
"""

import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request

from local.tools import FOLDER

OLLAMA, PACKAGE = FOLDER / "ollama", "ollama=0.24.0=cpu*"
MODEL, WEIGHTS = "HuggingFaceTB/SmolLM2-135M-Instruct", FOLDER / "model"
FILES = ("config.json", "generation_config.json", "special_tokens_map.json", "tokenizer.json", "tokenizer_config.json", "model.safetensors")
# The default of Ollama on a machine with little graphics memory.
CONTEXT = 4096


def install() -> None:
    if not (OLLAMA / "bin/ollama").exists():
        subprocess.run(["micromamba", "create", "--yes", "--quiet", "--override-channels", "--channel", "conda-forge", "--prefix", OLLAMA, PACKAGE], check=True)
    WEIGHTS.mkdir(parents=True, exist_ok=True)
    for name in FILES:
        if not (WEIGHTS / name).exists():
            partial = WEIGHTS / f"{name}.part"
            with urllib.request.urlopen(f"https://huggingface.co/{MODEL}/resolve/main/{name}", timeout=300) as answer, open(partial, "wb") as file:
                shutil.copyfileobj(answer, file)
            partial.rename(WEIGHTS / name)


def wait_for(port: int, server: subprocess.Popen[bytes]) -> None:
    while server.poll() is None:
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) == 0:
                return
        time.sleep(0.1)
    sys.exit("Ollama has ended before it listened")


def main() -> int:
    install()
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    with tempfile.TemporaryDirectory(prefix="plangate-model-") as home:
        environment = {"PATH": os.defpath, "HOME": home, "OLLAMA_HOST": f"127.0.0.1:{port}", "OLLAMA_NO_CLOUD": "1", "OLLAMA_CONTEXT_LENGTH": str(CONTEXT)}
        recipe = pathlib.Path(home, "Modelfile")
        recipe.write_text(f"FROM {WEIGHTS}\nPARAMETER num_predict 200\n")
        with subprocess.Popen([OLLAMA / "bin/ollama", "serve"], env=environment, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as server:
            try:
                wait_for(port, server)
                subprocess.run([OLLAMA / "bin/ollama", "create", "small", "--file", recipe], env=environment, capture_output=True, check=True)
                return subprocess.run(sys.argv[1:], env={**os.environ, "PLANGATE_MODEL_URL": f"http://127.0.0.1:{port}/v1"}, check=False).returncode
            finally:
                server.terminate()


if __name__ == "__main__":
    sys.exit(main())
