"""Reads deploy/THIRD-PARTY.txt. As a program, fails unless that file describes exactly the jars of a distribution.

Usage: notices.py TREE
"""

import re
import sys
import zipfile
from pathlib import Path
from typing import NamedTuple

CATALOG = Path(__file__).resolve().parents[2] / "THIRD-PARTY.txt"
# Files that suggest code of further projects: native libraries, relocated packages and nested jars.
EMBEDDED_FILE = re.compile(r"\.(so|dll|dylib|jnilib|wasm|jar)$|/(shaded|thirdparty|repackaged)/")


class Entry(NamedTuple):
    text: str

    def values(self, field):
        return re.findall(f"(?m)^  {field}: (.*)", self.text)

    def artifacts(self):
        return " ".join(self.values("Jars")).split()

    def license(self):
        return self.values("License")[0]

    def includes(self):
        """Returns the name, license and copyright of each embedded project."""
        return [line.split("; ") for line in self.values("Includes")]

    def license_ids(self):
        expressions = [self.license(), *(license for _, license, _ in self.includes())]
        return {id for expression in expressions for id in expression.split(" AND ")}


def read_catalog():
    """Returns the introduction and the entries."""
    paragraphs = CATALOG.read_text().strip().split("\n\n")
    entries = [Entry(it) for it in paragraphs if "\n  " in it]
    for entry in entries:
        if not all(map(entry.values, ["Jars", "License", "Copyright"])) or any(len(it) != 3 for it in entry.includes()):
            sys.exit(f"this entry of {CATALOG} is incomplete:\n{entry.text}")
    return [it for it in paragraphs if "\n  " not in it], entries


def verify(tree):
    entries = {artifact: entry for entry in read_catalog()[1] for artifact in entry.artifacts()}
    jars = {re.split(r"-\d", jar.name)[0]: jar for jar in tree.glob("lib/*/*.jar") if not jar.name.startswith("skerry-")}
    problems = [f"{artifact} has an entry, but is not shipped" for artifact in entries.keys() - jars.keys()]
    for artifact, jar in jars.items():
        if artifact not in entries:
            problems.append(f"{jar.name} has no entry")
        elif not entries[artifact].includes():
            embedded = list(filter(EMBEDDED_FILE.search, zipfile.ZipFile(jar).namelist()))
            problems += [f"{jar.name} embeds {name}, but its entry includes nothing" for name in embedded[:1]]
    if problems:
        sys.exit("\n  ".join([f"update {CATALOG}:", *sorted(problems)]))


if __name__ == "__main__":
    verify(Path(sys.argv[1]))
