"""Drives Chromium over WebDriver for the console check. Arguments: SKERRY WORK MIB SABOTAGE."""
import contextlib
import hashlib
import http.client
import json
import os
import re
import shutil
import signal
import statistics
import subprocess
import sys
import time
from pathlib import Path

WORK = Path(sys.argv[2])
MIB = int(sys.argv[3])
SABOTAGE = sys.argv[4] == "true"
TIMEOUT_SECONDS = 120
TRANSFER_SECONDS = TIMEOUT_SECONDS + MIB // 2
PAGE_LOADS = 6
FLAGS = [
    "--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
    "--disable-component-update", "--disable-sync", "--disable-dev-shm-usage", "--no-proxy-server",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", "--window-size=1360,860",
    f"--user-data-dir={WORK}/profile", *(["--no-sandbox"] if os.geteuid() == 0 else []),
]
# A timer that is set in an animation frame runs after that frame is painted.
PAINT_PROBE = """
new MutationObserver((changes, observer) => {
  if (!document.querySelector('.listing tbody tr')) return;
  observer.disconnect();
  requestAnimationFrame(() => setTimeout(() => (window.paintedMillis = performance.now())));
}).observe(document, { childList: true, subtree: true });
"""


def wait_for(description, probe, seconds=TIMEOUT_SECONDS):
    deadline = time.monotonic() + seconds
    while not (result := probe()):
        if time.monotonic() > deadline:
            sys.exit(f"timed out after {seconds} s waiting for {description}")
        time.sleep(0.2)
    return result


class Browser:
    def __init__(self, port):
        self.port = port
        self.session = "/session"
        capabilities = {
            "goog:chromeOptions": {"binary": shutil.which("chromium"), "args": FLAGS},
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
def start_browser():
    log = WORK / "chromedriver.log"
    with log.open("w") as out:
        driver = subprocess.Popen(["chromedriver", "--port=0"], stdout=out, stderr=out, start_new_session=True)
    try:
        yield Browser(int(wait_for("chromedriver", lambda: re.search(r"on port ([1-9]\d*)", log.read_text()))[1]))
    finally:
        os.killpg(driver.pid, signal.SIGKILL)


def measure(browser, name, url):
    millis = []
    for _ in range(PAGE_LOADS):
        browser.load(url)
        millis.append(wait_for("the first page", lambda: browser.evaluate("window.paintedMillis")))
    rows = browser.evaluate("document.querySelectorAll('.listing tbody tr').length")
    print(f"{name}, {rows} rows, including loading the application: {millis[0]:.0f} ms at first, "
          f"then a median of {statistics.median(millis[1:]):.0f} ms")


def digest(path):
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def generate(path):
    with path.open("wb") as file:
        for _ in range(MIB):
            file.write(os.urandom(1 << 20))
    expected = digest(path)
    if SABOTAGE:
        with path.open("r+b") as file:
            os.pwrite(file.fileno(), bytes([file.read(1)[0] ^ 1]), 0)
    return expected


@contextlib.contextmanager
def timed(name):
    started = time.monotonic()
    yield
    seconds = time.monotonic() - started
    print(f"{name}: {MIB} MiB in {seconds:.1f} s, {MIB * 1.048576 / seconds:.1f} MB/s")


def round_trip(browser, url):
    path = WORK / "big.dat"
    expected = generate(path)
    browser.load(url)
    picker = browser.find("[type=file]")
    with timed("upload"):
        browser.call(f"{picker}/value", text=str(path))
        result = "document.querySelector('.uploads li:is(.tone-ok, .tone-danger)')?.innerText"
        outcome = wait_for("the upload", lambda: browser.evaluate(result), TRANSFER_SECONDS)
        if "Uploaded" not in outcome:
            sys.exit(f"the upload failed: {outcome}")
    path.unlink()

    browser.devtools("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(WORK))
    button = browser.find(f"[aria-label='Download {path.name}']")
    with timed("download"):
        browser.call(f"{button}/click")
        wait_for("the download", lambda: path.exists() and path.stat().st_size, TRANSFER_SECONDS)
    actual = digest(path)
    print(f"digest in {expected[:16]}, digest out {actual[:16]}")
    if actual != expected:
        sys.exit("the digests differ")


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    link = (WORK / "link").read_text().strip()
    demo = link.split("#")[0] + "#/files?path=/demo"
    with start_browser() as browser:
        browser.load(link)
        browser.find(".sidebar")
        browser.devtools("Page.addScriptToEvaluateOnNewDocument", source=PAINT_PROBE)
        measure(browser, "first page", f"{demo}/large")
        measure(browser, "sorted by time", f"{demo}/large&sort=-time")
        measure(browser, "search", f"{demo}/tree&q=needle")
        round_trip(browser, demo)


main()
