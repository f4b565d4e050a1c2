"""Runs commands, in the foreground or in the background."""

import contextlib
import os
import re
import shlex
import signal
import subprocess
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import IO, Self

from .waiting import DEFAULT_SECONDS, Failure, wait_for

GRACE_SECONDS = 10.0
MAX_REPORTED_CHARACTERS = 3000


class Process:
    """A command that runs in the background. Leaving its `with` block stops it and its process group.

    `env` is added to the caller's environment, and `stdin` is the command's entire input.
    """

    def __init__(
        self, *command: str | Path, cwd: Path | None = None, env: Mapping[str, str] | None = None, stdin: str = ""
    ) -> None:
        self._name = shlex.join(map(str, command))
        # Files, unlike pipes, never block a command whose output is not being read.
        with contextlib.ExitStack() as files, tempfile.TemporaryFile() as source:
            self._stdout = files.enter_context(tempfile.TemporaryFile("a+b"))
            self._stderr = files.enter_context(tempfile.TemporaryFile("a+b"))
            source.write(stdin.encode())
            source.seek(0)
            try:
                self._process = subprocess.Popen(
                    command,
                    cwd=cwd,
                    env={**os.environ, **(env or {})},
                    stdin=source,
                    stdout=self._stdout,
                    stderr=self._stderr,
                    start_new_session=True,
                )
            except OSError as error:
                raise Failure(f"cannot start {self._name}: {error}") from error
            self._files = files.pop_all()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        with self._files:
            self.stop()

    @property
    def stdout(self) -> str:
        """The standard output so far."""
        return _read(self._stdout)

    @property
    def stderr(self) -> str:
        """The error output so far."""
        return _read(self._stderr)

    def wait(self, seconds: float = DEFAULT_SECONDS) -> int:
        """Returns the exit status. Raises Failure if the command still runs after `seconds`."""
        try:
            return self._process.wait(seconds)
        except subprocess.TimeoutExpired:
            raise self._failure(f"still runs after {seconds:g} s") from None

    def result(self, seconds: float = DEFAULT_SECONDS) -> str:
        """Returns the standard output. Raises Failure unless the command succeeds within `seconds`."""
        if status := self.wait(seconds):
            raise self._failure(f"exited with status {status}")
        return self.stdout

    def wait_for_output(self, pattern: str, seconds: float = DEFAULT_SECONDS) -> re.Match[str]:
        """Waits for a match in either output. Raises Failure if the command exits or `seconds` pass without one."""

        def search() -> re.Match[str] | None:
            status = self._process.poll()  # before the output is read, which is then complete
            match = re.search(pattern, self.stdout) or re.search(pattern, self.stderr)
            if not match and status is not None:
                raise self._failure(f"exited with status {status} before it printed '{pattern}'")
            return match

        return wait_for(f"'{pattern}' from {self._name}", search, seconds=seconds)

    def stop(self, grace_seconds: float = GRACE_SECONDS) -> None:
        """Sends SIGTERM to the process group, and SIGKILL once the command has exited or `grace_seconds` have passed.

        Does nothing if the command has already been seen to exit, so a daemon that it started keeps running.
        """
        if self._process.returncode is not None:
            return
        self._signal(signal.SIGTERM)
        with contextlib.suppress(subprocess.TimeoutExpired):
            self._process.wait(grace_seconds)
        self._signal(signal.SIGKILL)
        self.wait()

    def _signal(self, number: signal.Signals) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self._process.pid, number)

    def _failure(self, problem: str) -> Failure:
        output = (self.stdout + self.stderr).strip()[-MAX_REPORTED_CHARACTERS:]
        return Failure(f"{self._name} {problem}\n{output}".strip())


def run(
    *command: str | Path,
    cwd: Path | None = None,
    env: Mapping[str, str] | None = None,
    stdin: str = "",
    seconds: float = DEFAULT_SECONDS,
) -> str:
    """Returns the standard output of a command. Raises Failure unless it succeeds within `seconds`."""
    with Process(*command, cwd=cwd, env=env, stdin=stdin) as process:
        return process.result(seconds)


def _read(file: IO[bytes]) -> str:
    return os.pread(file.fileno(), os.fstat(file.fileno()).st_size, 0).decode(errors="replace")
