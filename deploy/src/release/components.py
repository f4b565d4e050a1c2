"""Trims the libraries of a distribution, and describes them in an SBOM and in third-party notices.

Usage: components.py MAVEN_BOM LICENSES TREE PLATFORM

LICENSES is a directory with the standard license texts, named by their SPDX identifiers.
PLATFORM is linux-x86_64, linux-aarch64 or portable. TREE has the jars of all of them, and no lib/native.

Maven's BOM describes the artifacts that were resolved. The SBOM describes the files that are shipped: it has their
locations and digests, and adds the unpacked native libraries and the Java runtime.
"""

import hashlib
import io
import json
import os
import re
import sys
import uuid
import zipfile
from pathlib import Path
from typing import NamedTuple
from urllib.parse import parse_qs, quote, urlsplit

import notices

# RocksDB, SQLite and Zstandard include 95 MB of libraries for other platforms, and PDF.js 7 MB of builds and source
# maps that the console does not serve. Signatures slow down each start. Other jars keep their files and digests.
LARGE_LIBRARY = re.compile(r"librocksdbjni-|org/sqlite/native/|.*/libzstd-jni-")
UNUSED_FILE = re.compile(
    r"META-INF/[^/]*\.(SF|DSA|RSA)$"
    r"|.*/pdfjs-dist/[^/]+/(?!build/pdf(\.worker)?\.min\.mjs$)(build|legacy|web|types|image_decoders)/"
)
LEGAL_FILE = re.compile(r"(^|/)((licen[cs]e|notice|copying)[^/]*|[^/]*-(license|notice)|about\.html)(?<!\.class)$", re.I)
# Jars whose libraries are shipped unpacked on Linux, so that processes do not extract them at every start.
UNPACKED_JAR = re.compile(r"AmazonCorretto|netty-|rocksdbjni-|sqlite-jdbc-|zstd-jni-")


class Platform(NamedTuple):
    classifier: str  # of the jars that exist for each platform
    libraries: str  # matches the paths of its native libraries in jars

    def uses_jar(self, name):
        return "-linux-" not in name or name.endswith(f"-{self.classifier}.jar")

    def uses_file(self, name):
        return not UNUSED_FILE.match(name) and (not LARGE_LIBRARY.match(name) or self.is_library(name))

    def is_library(self, name):
        return re.search(f"({self.libraries}).*(so|dylib|dll)$", name, re.I)


PLATFORMS = {
    "linux-x86_64": Platform("linux-x86_64", r"linux[-/](x86.64|amd64)/|linux64\.|x86_64\.|libamazon"),
    "linux-aarch64": Platform("linux-aarch_64", r"linux[-/]aarch64[/.]|aarch_64\.|libamazon"),
    "portable": Platform("none", r"(darwin|mac|win|windows|linux)/(x86_64|amd64|aarch64)/"),
}


def sha256(data):
    return {"alg": "SHA-256", "content": hashlib.sha256(data).hexdigest()}


def occurrences(tree, paths):
    return {"occurrences": [{"location": str(path.relative_to(tree))} for path in paths]}


def describe_file(tree, path):
    return {"type": "file", "name": str(path.relative_to(tree)), "hashes": [sha256(path.read_bytes())]}


def jar_name(component):
    classifier = parse_qs(urlsplit(component["purl"]).query).get("classifier", [])
    return "-".join([component["name"], component["version"], *classifier]) + ".jar"


def link_duplicates(tree):
    """Replaces copies of a jar with symbolic links. Returns the paths for each name, starting with the regular file."""
    jars = {}
    for path in sorted(tree.glob("lib/*/*.jar")):
        jars.setdefault(path.name, []).append(path)
    for original, *copies in jars.values():
        for copy in copies:
            if copy.read_bytes() != original.read_bytes():
                sys.exit(f"{copy} differs from {original}")
            copy.unlink()
            copy.symlink_to(os.path.relpath(original, copy.parent))
    return jars


def select_jars(tree, platform):
    """Removes the jars of other platforms, and on Linux unpacks the native libraries of the rest."""
    for path in tree.glob("lib/*/*.jar"):
        if not platform.uses_jar(path.name):
            path.unlink()
        elif UNPACKED_JAR.match(path.name) and platform is not PLATFORMS["portable"]:
            jar = zipfile.ZipFile(path)
            (tree / "lib/native").mkdir(exist_ok=True)
            for name in filter(platform.is_library, jar.namelist()):
                (tree / "lib/native" / os.path.basename(name)).write_bytes(jar.read(name))


def repack(jar, platform):
    """Returns a jar without unused files, modes and timestamps."""
    result = io.BytesIO()
    with zipfile.ZipFile(result, "w") as output:
        for name in jar.namelist():
            if platform.uses_file(name):
                output.writestr(zipfile.ZipInfo(name), jar.read(name), zipfile.ZIP_DEFLATED)
    return result.getvalue()


def package_jar(tree, platform, component, paths):
    """Trims a jar and updates its component. Returns the license and notice texts that it contains."""
    data = paths[0].read_bytes()
    jar = zipfile.ZipFile(io.BytesIO(data))
    original = [digest for digest in component.get("hashes", []) if digest["alg"] == "SHA-256"]
    if component["group"] == "io.skerry":
        # Maven copies the modes of the files, which depend on the umask.
        data = repack(jar, platform)
        paths[0].write_bytes(data)
    elif original != [sha256(data)] or not all(map(platform.uses_file, jar.namelist())):
        data = repack(jar, platform)
        paths[0].write_bytes(data)
        ancestor = {key: component[key] for key in ("type", "group", "name", "version", "purl")}
        component["pedigree"] = {
            "ancestors": [{**ancestor, "hashes": original}],
            "notes": "Repacked without signatures and without files that Skerry does not use.",
        }
    component.update(hashes=[sha256(data)], evidence=occurrences(tree, paths))
    names = {os.path.basename(name) for name in jar.namelist()}
    nested = [describe_file(tree, path) for path in sorted(tree.glob("lib/native/*")) if path.name in names]
    if component["group"] in ("org.webjars.npm", "org.mvnpm"):
        # Vulnerability databases list web assets under their npm names.
        name, version = component["name"], component["version"]
        nested.append({"type": "library", "name": name, "version": version, "purl": f"pkg:npm/{name}@{version}"})
    if nested:
        component["components"] = nested
    return [jar.read(name).decode(errors="replace") for name in sorted(jar.namelist()) if LEGAL_FILE.search(name)]


def describe_runtime(tree):
    release = dict(re.findall(r'(\w+)="(.*)"', (tree / "runtime/release").read_text()))
    purl = "pkg:generic/openjdk@" + quote(release["JAVA_RUNTIME_VERSION"])
    return {
        "type": "platform",
        "bom-ref": purl,
        "publisher": release["IMPLEMENTOR"],
        "name": "openjdk",
        "version": release["JAVA_RUNTIME_VERSION"],
        "description": "Java runtime with the modules " + release["MODULES"],
        "licenses": [{"expression": "GPL-2.0-only WITH Classpath-exception-2.0"}],
        "purl": purl,
        "cpe": f"cpe:2.3:a:oracle:openjdk:{release['JAVA_VERSION']}:*:*:*:*:*:*:*",
        "externalReferences": [{"type": "vcs", "url": release.get("SOURCE_REPO", "https://openjdk.org")}],
        "components": [describe_file(tree, path) for path in sorted(tree.glob("runtime/**/*")) if path.is_file()],
    }


def apply_notice(entry, components):
    """Replaces the licenses that the POMs offer with the chosen one. The first jar lists the embedded projects."""
    for component in components:
        component["licenses"] = [{"expression": entry.license()}]
    for name, license, copyright in entry.includes():
        embedded = {"type": "library", "name": name, "licenses": [{"expression": license}], "copyright": copyright}
        components[0].setdefault("components", []).append(embedded)


def runtime_notice(runtime):
    return [
        f"Java runtime: {runtime['name']} {runtime['version']} by {runtime['publisher']}",
        "  License: " + runtime["licenses"][0]["expression"],
        "  Source: " + runtime["externalReferences"][0]["url"],
        "  Notice: The license and the notices for the code that the runtime includes are in runtime/legal.",
        "",
    ]


def format_notices(components, texts, licenses):
    """Lists the catalog's entries for the shipped components, followed by each distinct text once."""
    introduction, entries = notices.read_catalog()
    lines = ["\n\n".join(introduction), ""]
    lines += [line for it in components if it["type"] == "platform" for line in runtime_notice(it)]
    numbers = {}
    for entry in entries:
        if not (shipped := [it for it in components if it["name"] in entry.artifacts()]):
            continue
        own = [text for it in shipped for text in texts[it["bom-ref"]]]
        for path in (licenses / f"{id}.txt" for id in sorted(entry.license_ids())):
            if not path.exists():
                sys.exit(f"no text for the license {path.stem}; add it to the execution license-texts in pom.xml")
            own.append(path.read_text())
        lines += [line for line in entry.text.splitlines() if not line.startswith("  Jars: ")]
        lines += [f"  Jar: {it['group']} {it['name']} {it['version']}" for it in shipped]
        references = sorted({numbers.setdefault(text.strip(), len(numbers) + 1) for text in own})
        lines += ["  Texts below: " + ", ".join(map(str, references)), ""]
    for text, number in numbers.items():
        lines += [f" Text {number} ".center(80, "="), "", *text.splitlines(), ""]
    return "\n".join(lines)


def main(bom, licenses, tree, platform):
    select_jars(tree, platform)
    jars = link_duplicates(tree)
    resolved = {jar_name(component): component for component in bom["components"]}
    is_portable = platform is PLATFORMS["portable"]
    resolved = {name: it for name, it in resolved.items() if (name in jars if is_portable else platform.uses_jar(name))}
    if jars.keys() != resolved.keys():
        sys.exit(f"the distribution and the dependencies in deploy/pom.xml differ in {jars.keys() ^ resolved.keys()}")
    texts = {it["bom-ref"]: package_jar(tree, platform, it, jars[name]) for name, it in resolved.items()}
    for entry in notices.read_catalog()[1]:
        if shipped := [it for name in entry.artifacts() for it in resolved.values() if it["name"] == name]:
            apply_notice(entry, shipped)
    runtimes = [] if is_portable else [describe_runtime(tree)]
    bom["components"] = sorted([*runtimes, *resolved.values()], key=lambda component: component["purl"])
    product = bom["metadata"]["component"]
    product.update(name="skerry", description="A distributed file system")
    shipped = {it["bom-ref"] for it in [product, *bom["components"]]}
    bom["dependencies"] = [it for it in bom["dependencies"] if it["ref"] in shipped]
    for it in bom["dependencies"]:
        it["dependsOn"] = [ref for ref in it.get("dependsOn", []) if ref in shipped]
        if it["ref"] == product["bom-ref"]:
            it["dependsOn"] += [runtime["bom-ref"] for runtime in runtimes]
    bom["serialNumber"] = uuid.uuid5(uuid.NAMESPACE_URL, json.dumps(bom["components"])).urn
    (tree / "sbom.cdx.json").write_text(json.dumps(bom, indent=2) + "\n")
    (tree / "THIRD-PARTY-NOTICES").write_text(format_notices(bom["components"], texts, licenses))


if __name__ == "__main__":
    main(json.loads(Path(sys.argv[1]).read_text()), Path(sys.argv[2]), Path(sys.argv[3]), PLATFORMS[sys.argv[4]])
