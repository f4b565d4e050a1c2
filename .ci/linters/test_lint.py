"""Runs .ci/lint on a copy of the console with added files. The tools must already be installed."""

import re
import shutil
import tempfile
import unittest
from pathlib import Path

from skerry_checks import Process, run

ROOT = Path(__file__).resolve().parents[2]
RESOURCES = "client/services/console/src/main/resources"
WEB = f"{RESOURCES}/io/skerry/console/web"

# Name, content, and what the report must say about the file.
BAD = [
    (f"{WEB}/old-path.js", "export { html } from './lib/htlm.js';", "TS2307"),
    (f"{WEB}/old-name.js", "import { htlm } from './lib/html.js'; htlm``;", "TS2305|TS2724"),
    (f"{WEB}/new-path.js", "export { twice } from './godo.js';", "TS2307"),
    (f"{WEB}/new-name.js", "import { twcie } from './good.js'; twcie(1);", "TS2305|TS2724"),
    (f"{WEB}/library-path.js", "export { useState } from 'preact/hoks';", "TS2307"),
    (f"{WEB}/library-name.js", "export { useStaet } from 'preact/hooks';", "TS2305|TS2724"),
    (f"{WEB}/side-effect.js", "import './lib/thme.js';", "TS2307|TS2882"),
    (f"{WEB}/dynamic.js", "await import('./lib/thme.js');", "TS2307"),
    (f"{WEB}/extension.js", "export { html } from './lib/html';", "no-restricted-syntax"),
    (f"{WEB}/untyped.js", "export const same = (value) => value;", "TS7006"),
    ("module/src/test/unused.js", "const unused = 1;", "no-unused-vars"),
    ("tools/untyped", "#!/usr/bin/env python3\ndef same(value):\n    return value", "no-untyped-def"),
    ("tools/test_unused.py", "import os", "F401"),
    ("tools/unquoted", "#!/bin/sh\nls $1", "SC2086"),
]
GOOD = {
    f"{WEB}/good.js": """
        import './app.js';
        export { default as htm } from 'htm';
        export { h } from 'preact';
        export { useState } from 'preact/hooks';
        export { default as uPlot } from 'uplot';
        export { lexer } from '/vendor/marked.js';
        export { getDocument } from '/vendor/pdf.js';
        /** @param {number} value */
        export const twice = (value) => 2 * value;""",
    "module/src/test/plain.js": "export const same = (value) => value;",
    "tools/test_plain.py": "def same(value):\n    return value",
    "tools/typed": "#!/usr/bin/env python3\nimport header\n\nprint(header.Check.read(header.REPOSITORY))",
}


class LintTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        tree = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        for name in ".ci", RESOURCES, "testkit/checks/lib":
            shutil.copytree(ROOT / name, tree / name)
        for name, content in [*GOOD.items(), *(it[:2] for it in BAD)]:
            (tree / name).parent.mkdir(parents=True, exist_ok=True)
            (tree / name).write_text(content + "\n")
        (tree / "target").mkdir()
        (tree / "target/linters").symlink_to(ROOT / "target/linters")
        run("git", "init", tree)
        with Process(tree / ".ci/lint") as lint:
            cls.status = lint.wait(600)
            cls.report = lint.stdout + lint.stderr

    def test_reports_each_mistake(self):
        self.assertEqual(1, self.status)
        for name, _, expected in BAD:
            with self.subTest(name):
                # ESLint prints the name on a line of its own.
                self.assertRegex(self.report, rf"{re.escape(name)}\n?.*({expected})")

    def test_omits_correct_and_exempt_files(self):
        exempt = (ROOT / ".ci/linters/exempt.txt").read_text().splitlines()
        for name in [*GOOD, *exempt]:
            with self.subTest(name):
                self.assertNotRegex(self.report, rf"(?m)(^|/){re.escape(name)}([:(]|$)")
