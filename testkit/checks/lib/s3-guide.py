"""Executes the examples of the S3 guide on a new standalone server. Arguments: SKERRY WORK GUIDE

A comment in the first line of a block names its user. Comments such as `prints "TEXT"` and `fails with "TEXT"` state
the expected output, as in the guides that the tests execute.
"""
import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path

SKERRY, WORK, GUIDE = map(Path, sys.argv[1:])
SERVER = WORK / "standalone"
BLOCK = re.compile(r"```(sh|python|sql)\n(?:#|--) (\w+)\n(.*?)```", re.S)
EXPECTED = re.compile(r'(prints|fails with) "([^"]+)"')
TIMEOUT = 180
# The extension comes from conda-forge, unsigned, instead of the Internet.
DUCKDB = """import duckdb, sys
connection = duckdb.connect(
    config={"extension_directory": sys.prefix + "/duckdb/extensions", "allow_unsigned_extensions": True})
print(connection.execute(sys.argv[1]).fetchall())"""
exports = {}


def run(user, text, *command):
    home = WORK / "homes" / user
    home.mkdir(parents=True, exist_ok=True)
    env = os.environ | dict(HOME=str(home), PATH=f"{SKERRY.parent}:{os.environ['PATH']}") | exports.get(user, {})
    del env["SKERRY_DIR"]
    if user == "administrator":
        env["SKERRY_DIR"] = str(SERVER)
    result = subprocess.run([*command, text], cwd=home, env=env, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                            stderr=subprocess.STDOUT, text=True, timeout=TIMEOUT)
    expected = EXPECTED.findall(text)
    if (result.returncode != 0) != ("fails with" in text) or any(it not in result.stdout for _, it in expected):
        sys.exit(f"{result.stdout}\nunexpected result, with status {result.returncode}: {text.splitlines()[-1]}")
    return result.stdout


def fill_in(user, text):
    """Replaces the placeholders with the values that the guide tells the reader to look up."""
    def setting(name, profile="skerry"):
        return run(user, f"aws configure get {name} --profile {profile}", "bash", "-c").strip()

    if text.endswith("revoke KEY"):
        return text.replace("KEY", setting("aws_access_key_id", "viewer"))
    if "CREATE SECRET" in text:
        text = text.replace("'KEY'", repr(setting("aws_access_key_id")))
        text = text.replace("'FILE'", repr(setting("ca_bundle")))
        text = text.replace("'SECRET'", repr(setting("aws_secret_access_key")))
        return text.replace("127.0.0.1:9430", setting("endpoint_url").removeprefix("https://"))
    return text


def shell(user, line):
    if variable := re.fullmatch(r"export (\w+)=(\S+)", line):
        exports.setdefault(user, {})[variable[1]] = variable[2]
    return run(user, fill_in(user, line), "bash", "-eo", "pipefail", "-c")


def share_team_folder():
    """Creates the state in which the guide starts."""
    for user in "alice", "bob":
        invitation = shell("administrator", f"skerry user invite {user} --groups team")
        shell(user, re.search("skerry join .*", invitation)[0])
    shell("administrator", "skerry mkdir /data/team; skerry share add /data/team group:team --write")


def main():
    text = GUIDE.read_text()
    blocks = BLOCK.findall(text)
    if len(blocks) != text.count("```") // 2:
        sys.exit("an example in the guide does not name its user")
    share_team_folder()
    for language, user, code in blocks:
        if language == "sh":
            for line in code.replace("\\\n", "").splitlines():
                shell(user, line)
        else:
            run(user, fill_in(user, code), sys.executable, "-c", *[DUCKDB] * (language == "sql"))
    print(f"the guide's {len(blocks)} examples work")


signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
with open(WORK / "standalone.log", "w") as log:
    server = subprocess.Popen([SKERRY, "server", "standalone", "--dir", SERVER, "--port=0"], stdout=log, stderr=log)
try:
    deadline = time.monotonic() + TIMEOUT
    while not (SERVER / "standalone.ready").exists():
        if server.poll() is not None or time.monotonic() > deadline:
            sys.exit("the standalone server did not start")
        time.sleep(0.2)
    main()
finally:
    server.kill()
    server.wait()
