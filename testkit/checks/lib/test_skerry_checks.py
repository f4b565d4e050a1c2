import signal
import unittest
from pathlib import Path

from skerry_checks import Failure, Process, run, wait_for


def has_ended(pid):
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] == "Z"
    except (FileNotFoundError, ProcessLookupError):
        return True


class RunTest(unittest.TestCase):
    def test_passes_input_directory_and_environment(self):
        script = 'cat; pwd; echo "$WORD"; echo ignored >&2'
        self.assertEqual("in\n/\nset\n", run("sh", "-c", script, stdin="in\n", cwd=Path("/"), env={"WORD": "set"}))

    def test_failure_has_the_status_and_the_output(self):
        with self.assertRaisesRegex(Failure, "exited with status 3\nout\nerr$"):
            run("sh", "-c", "echo out; echo err >&2; exit 3")

    def test_missing_program_is_a_failure(self):
        with self.assertRaisesRegex(Failure, "cannot start no-such-program"):
            run("no-such-program")

    def test_deadline(self):
        with self.assertRaisesRegex(Failure, "sleep 600 still runs after 0.01 s"):
            run("sleep", "600", seconds=0.01)


class ProcessTest(unittest.TestCase):
    def test_leaving_the_block_stops_the_children_too(self):
        with Process("sh", "-c", "sleep 600 & echo child $! >&2; wait") as process:
            child = process.wait_for_output(r"child (\d+)\n")[1]
            self.assertFalse(has_ended(child))
        self.assertEqual(-signal.SIGTERM, process.wait())
        wait_for("the child to end", lambda: has_ended(child))

    def test_kills_a_command_that_ignores_sigterm(self):
        with Process("sh", "-c", "trap '' TERM; echo ready; sleep 600") as process:
            process.wait_for_output("ready")
            process.stop(grace_seconds=0.01)
            self.assertEqual(-signal.SIGKILL, process.wait())

    def test_exit_ends_the_wait_for_output(self):
        with Process("false") as process, self.assertRaisesRegex(Failure, "status 1 before it printed 'ready'"):
            process.wait_for_output("ready")


class WaitForTest(unittest.TestCase):
    def test_returns_the_first_true_value(self):
        self.assertEqual("done", wait_for("a value", iter([None, "", "done"]).__next__))

    def test_deadline_reports_the_last_error(self):
        with self.assertRaisesRegex(Failure, "timed out after 0 s waiting for a number: invalid literal"):
            wait_for("a number", lambda: int("x"), seconds=0, retry_on=(ValueError,))

    def test_other_errors_end_the_wait(self):
        with self.assertRaises(ValueError):
            wait_for("a number", lambda: int("x"), retry_on=(OSError,))
