"""Drives Chromium over WebDriver for the console check. Arguments: SKERRY WORK MIB SABOTAGE."""
import contextlib
import hashlib
import os
import signal
import statistics
import sys
import time
from pathlib import Path

from browser import TIMEOUT_SECONDS, start_browser, wait_for

WORK = Path(sys.argv[2])
MIB = int(sys.argv[3])
SABOTAGE = sys.argv[4] == "true"
TRANSFER_SECONDS = TIMEOUT_SECONDS + MIB // 2
PAGE_LOADS = 6
# A timer that is set in an animation frame runs after that frame is painted.
PAINT_PROBE = """
new MutationObserver((changes, observer) => {
  if (!document.querySelector('.listing tbody tr')) return;
  observer.disconnect();
  requestAnimationFrame(() => setTimeout(() => (window.paintedMillis = performance.now())));
}).observe(document, { childList: true, subtree: true });
"""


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
    with start_browser(WORK) as browser:
        browser.load(link)
        browser.find(".sidebar")
        browser.devtools("Page.addScriptToEvaluateOnNewDocument", source=PAINT_PROBE)
        measure(browser, "first page", f"{demo}/large")
        measure(browser, "sorted by time", f"{demo}/large&sort=-time")
        measure(browser, "search", f"{demo}/tree&q=needle")
        round_trip(browser, demo)


main()
