"""A WebDriver client for headless Chromium, which can reach only 127.0.0.1."""
import contextlib
import http.client
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time

TIMEOUT_SECONDS = 120
FLAGS = [
    "--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
    "--disable-component-update", "--disable-sync", "--disable-dev-shm-usage", "--no-proxy-server",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", "--window-size=1360,860",
    *(["--no-sandbox"] if os.geteuid() == 0 else []),
]


def wait_for(description, probe, seconds=TIMEOUT_SECONDS):
    deadline = time.monotonic() + seconds
    while not (result := probe()):
        if time.monotonic() > deadline:
            sys.exit(f"timed out after {seconds} s waiting for {description}")
        time.sleep(0.2)
    return result


class Browser:
    def __init__(self, port, work):
        self.port = port
        self.session = "/session"
        capabilities = {
            "goog:chromeOptions": {"binary": shutil.which("chromium"), "args": [*FLAGS, f"--user-data-dir={work}/profile"]},
            "timeouts": {"implicit": TIMEOUT_SECONDS * 1000},
        }
        self.session += "/" + self.call("", capabilities={"alwaysMatch": capabilities})["sessionId"]

    def call(self, path, **body):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, 2 * TIMEOUT_SECONDS)) as connection:
            connection.request("POST", self.session + path, json.dumps(body))
            response = connection.getresponse()
            value = json.load(response)["value"]
        if response.status != 200:
            sys.exit(f"chromedriver: {value['message']}")
        return value

    def devtools(self, command, **params):
        self.call("/goog/cdp/execute", cmd=command, params=params)

    def evaluate(self, expression):
        return self.call("/execute/sync", script=f"return {expression}", args=[])

    def find(self, selector):
        (element,) = self.call("/element", using="css selector", value=selector).values()
        return f"/element/{element}"

    def load(self, url):
        self.call("/url", url="about:blank")
        self.call("/url", url=url)


@contextlib.contextmanager
def start_browser(work):
    log = work / "chromedriver.log"
    with log.open("w") as out:
        driver = subprocess.Popen(["chromedriver", "--port=0"], stdout=out, stderr=out, start_new_session=True)
    try:
        yield Browser(int(wait_for("chromedriver", lambda: re.search(r"on port ([1-9]\d*)", log.read_text()))[1]), work)
    finally:
        os.killpg(driver.pid, signal.SIGKILL)
