"""Modules in private repositories: what happens when git's ssh has a question. A program in place of ssh asks it."""

import os
import pathlib
import pty
import select
import subprocess
import time

import pytest

from local.deploy import binary, find_engine

# It asks as OpenSSH does: on the terminal, and not at all in batch mode. Then it runs what git wants to run on the server.
SSH = """#!/bin/sh
case " $* " in
*" BatchMode=yes "*) echo "git@git.example.com: Permission denied (publickey)." >&2; exit 255 ;;
esac
printf "Enter passphrase for key 'id_ed25519': " > /dev/tty || exit 255
read -r answer < /dev/tty
[ "$answer" = open ] || exit 255
for command; do :; done
exec sh -c "$command"
"""


@pytest.fixture
def repository(tmp_path) -> pathlib.Path:
    """A configuration with a module in another repository, which only ssh reaches."""
    module = tmp_path / "module"
    module.mkdir()
    (module / "main.tf").write_text('resource "terraform_data" "queue" {}\n')
    git = ["git", "-c", "user.name=alice", "-c", "user.email=alice@example.com"]
    for arguments in (["init", "-q"], ["add", "-A"], ["commit", "-qm", "first"]):
        subprocess.run([*git, *arguments], cwd=module, check=True)
    program = tmp_path / "bin/ssh"
    program.parent.mkdir()
    program.write_text(SSH)
    program.chmod(0o755)
    folder = tmp_path / "queues"
    folder.mkdir()
    (folder / "main.tf").write_text(f'module "queue" {{\n  source = "git::ssh://git@git.example.com{module}"\n}}\n')
    return folder


def bundle(folder: pathlib.Path, answer: str, **environment: str) -> tuple[int, str]:
    """Runs `plangate bundle` on a terminal. `answer` is typed after each question. The result is what the terminal shows."""
    environment = {
        "PATH": f"{folder.parent / 'bin'}:{os.environ['PATH']}", "HOME": str(folder.parent), "TERM": "xterm", "PLANGATE_ENGINE": str(find_engine().path),
        "GIT_CONFIG_NOSYSTEM": "1", **environment,
    }
    program = str(binary("plangate", "dev"))
    child, terminal = pty.fork()
    if child == 0:
        os.execve(program, [program, "bundle", str(folder), "--output", str(folder.parent / "bundle")], environment)
    shown, answered, until = b"", 0, time.monotonic() + 60
    try:
        while select.select([terminal], [], [], max(0.0, until - time.monotonic()))[0]:
            if not (more := os.read(terminal, 4096)):
                break
            shown += more
            while answer and answered < shown.count(b"passphrase"):
                os.write(terminal, f"{answer}\n".encode())
                answered += 1
    except OSError:
        pass  # The terminal is closed, because the command has ended.
    finally:
        os.close(terminal)
    return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]), shown.decode()


def test_a_person_at_a_terminal_sees_the_question_and_answers_it(repository):
    code, shown = bundle(repository, "open")
    assert code == 0, shown
    question = next(line for line in shown.splitlines() if "passphrase" in line)
    assert question.lstrip("\r").startswith("Enter passphrase for key"), "nothing stands before the question"


@pytest.mark.parametrize("own", [{}, {"GIT_SSH_COMMAND": "ssh -i key"}])
def test_a_job_with_a_terminal_and_nobody_there_fails_with_the_reason(repository, own):
    code, shown = bundle(repository, "", CI="true", **own)
    assert code != 0
    words = " ".join(shown.split())
    assert "Permission denied (publickey)" in words and "ssh-add" in words, shown
    assert "passphrase" not in words


def test_the_download_gets_past_a_wrapper_and_is_given_the_variables_for_modules(repository):
    programs, engine = repository.parent / "bin", pathlib.Path(find_engine().path)
    (programs / "ssh").write_text('#!/bin/sh\n[ "$GH_TOKEN" = right-token ] || { echo "denied: $GH_TOKEN" >&2; exit 255; }\n'
                                  'for command; do :; done\nexec sh -c "$command"\n')
    # As the setup actions leave them.
    name = "tofu" if find_engine().name == "opentofu" else "terraform"
    (programs / name).write_text("#!/bin/sh\necho the wrapper was started >&2; exit 1\n")
    (programs / name).chmod(0o755)
    (programs / f"{name}-bin").symlink_to(engine)
    job = {"PATH": f"{programs}:{os.defpath}", "PLANGATE_ENGINE": "", f"{name.upper()}_CLI_PATH": str(programs), "CI": "true"}

    code, shown = bundle(repository, "", PLANGATE_MODULE_ENV_GH_TOKEN="wrong-token", **job)
    assert code != 0 and "denied" in shown and "wrong-token" not in shown, shown
    code, shown = bundle(repository, "", PLANGATE_MODULE_ENV_GH_TOKEN="right-token", **job)
    assert code == 0, shown
