"""Tests the site in WORK/www/manual for the docs-site check. Arguments: SKERRY WORK"""
import base64
import functools
import html.parser
import http.server
import signal
import sys
import threading
from pathlib import Path
from urllib.parse import unquote, urljoin, urlsplit

from browser import start_browser, wait_for

WORK = Path(sys.argv[2])
ROOT = WORK / "www"
# What a reader types, and a page that must be among the first results.
SEARCHES = {"migrate nfs": "docs/migration/nfs/", "checklist": "docs/operations/checklist/", "threat model": "SECURITY/"}
FIRST_RESULTS = 3


class Page(html.parser.HTMLParser):
    def __init__(self, path):
        super().__init__()
        self.ids, self.links = {""}, set()
        self.feed(path.read_text())

    def handle_starttag(self, tag, attributes):
        attributes = dict(attributes)
        self.ids.add(attributes.get("id"))
        link = attributes.get("href") or attributes.get("src") or ""
        if not urlsplit(link).netloc:
            self.links.add(link)
        elif tag != "a":
            sys.exit(f"the site loads {link} from another host")


class QuietHandler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


def check_links():
    pages = {path: Page(path) for path in ROOT.rglob("index.html")}
    for path, page in pages.items():
        for link in page.links:
            url = urlsplit(urljoin(str(path), link))
            target = Path(unquote(url.path))
            target = target / "index.html" if target.is_dir() else target
            if not target.is_file() or target in pages and unquote(url.fragment) not in pages[target].ids:
                sys.exit(f"{path.relative_to(ROOT)} has a broken link to {link}")
    print(f"all links of {len(pages)} pages resolve")


def screenshot(browser, name):
    image = browser.call("/goog/cdp/execute", cmd="Page.captureScreenshot", params={})
    (WORK / f"{name}.png").write_bytes(base64.b64decode(image["data"]))


def search(browser, home, words, page):
    browser.load(home)
    screenshot(browser, "home")
    browser.call(browser.find("[name=query]") + "/value", text=words)
    links = "[...document.querySelectorAll('.md-search-result__item > a:first-child')].map(it => it.href)"
    wait_for(f"{page} among the results for '{words}'",
             lambda: any(it.startswith(home + page) for it in browser.evaluate(links)[:FIRST_RESULTS]), 60)
    screenshot(browser, "search")
    foreign = [it for it in browser.evaluate("performance.getEntriesByType('resource').map(it => it.name)")
               if not it.startswith(home)]
    if foreign:
        sys.exit(f"the site requested {foreign}")
    print(f"a search for '{words}' finds {page}")


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    check_links()
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(QuietHandler, directory=ROOT))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    with start_browser(WORK) as browser:
        for words, page in SEARCHES.items():
            search(browser, f"http://127.0.0.1:{server.server_port}/manual/", words, page)


main()
