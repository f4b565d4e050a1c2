"""Verifies that an unpacked archive matches its SBOM and its platform.

Usage: package-contents.py TREE x86_64|aarch64|portable
"""

import hashlib
import json
import re
import sys
import zipfile
from pathlib import Path



def require(condition, problem):
    if not condition:
        sys.exit(problem)


def flatten(parent):
    for component in parent.get("components", []):
        yield component
        yield from flatten(component)


def verify_sbom(tree, sbom):
    listed = set()
    for component in flatten(sbom):
        paths = [it["location"] for it in component.get("evidence", {}).get("occurrences", [])]
        for path in [component["name"]] if component["type"] == "file" else paths:
            listed.add((path, component["hashes"][0]["content"]))
    shipped = {
        (str(path.relative_to(tree)), hashlib.sha256(path.read_bytes()).hexdigest())
        for path in [*tree.glob("lib/**/*"), *tree.glob("runtime/**/*")]
        if path.is_file() and path != tree / "lib/build-id"  # a hash of the other files
    }
    require(listed == shipped, f"the SBOM and the archive differ in {sorted({path for path, _ in listed ^ shipped})}")
    require(any(it.get("purl", "").startswith("pkg:npm/") for it in flatten(sbom)), "the SBOM lists no web assets")
    notices = (tree / "THIRD-PARTY-NOTICES").read_text()
    for it in sbom["components"]:
        name = f"{it['name']} {it['version']}"
        require(it.get("group") == "io.skerry" or name in notices, f"the notices omit {name}")


def verify_linux(tree, architecture):
    machine = {"x86_64": 62, "aarch64": 183}[architecture]
    for path in filter(Path.is_file, tree.rglob("*")):
        header = path.read_bytes()[:20]
        require(header[:4] != b"\x7fELF" or header[18] == machine, f"{path} is for another architecture")
    names = [path.name for path in tree.glob("lib/native/*")]
    for part in "Corretto", "tcnative", "epoll", "rocksdb", "sqlite", "zstd":
        require(sum(part in name for name in names) == 1, f"lib/native needs one library for {part}, but has {names}")


def verify_portable(tree):
    names = {name for jar in tree.glob("lib/*/*.jar") for name in zipfile.ZipFile(jar).namelist()}
    for system in "darwin|Mac", "win|win32|Windows":
        for architecture in "amd64|x86.64", "aarch64":
            for library in "zstd", "sqlite":
                pattern = re.compile(f"({system})[-/]({architecture})/.*{library}")
                require(any(map(pattern.search, names)), f"no library matches {pattern.pattern}")
    require(not any(name.startswith(("org/rocksdb/", "io/skerry/metadata/")) for name in names), "it includes a server")
    require(not any(map(Path.is_symlink, tree.rglob("*"))), "it includes symbolic links, which Windows cannot unpack")
    require(not re.search(rb"[^\r]\n", (tree / "bin/skerry.cmd").read_bytes()), "skerry.cmd needs CRLF line endings")


def main(tree, platform):
    sbom = json.loads((tree / "sbom.cdx.json").read_text())
    verify_sbom(tree, sbom)
    if platform == "portable":
        verify_portable(tree)
    else:
        verify_linux(tree, platform)


if __name__ == "__main__":
    main(Path(sys.argv[1]), *sys.argv[2:])
