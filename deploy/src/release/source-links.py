"""Replaces the links of packaged pages to files that only the source tree has with the names of those files.

Usage: source-links.py DISTRIBUTION
"""
import os
import re
import sys
from pathlib import Path

LINK = re.compile(r"\[([^]]*)]\((?![a-z]+:)([^)#\s]+)[^)\s]*\)")
root = Path(sys.argv[1]).absolute()


def replace(page, link):
    target = os.path.normpath(page.parent / link[2])
    if os.path.exists(target):
        return link[0]
    name = f"`{os.path.relpath(target, root)}`"
    return f"{name} (in the source tree)" if link[1] == name else f"{link[1]} ({name} in the source tree)"


for path in [*root.glob("*.md"), *root.glob("docs/**/*.md")]:
    path.write_text(LINK.sub(lambda it: replace(path, it), path.read_text()))
