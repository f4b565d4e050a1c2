"""Inspects the artifacts in a Maven repository directory, and prints the size of the library."""
import re
import sys
import zipfile
from pathlib import Path
from xml.etree import ElementTree

DEPENDENCIES = {
    "skerry-bom": set(),
    "skerry-client": {"zstd-jni"},
    "skerry-sync": {"skerry-client", "sqlite-jdbc", "slf4j-api"},
    "skerry-junit": {"skerry-client", "skerry-test-server", "junit-jupiter-api"},
    "skerry-test-server": set(),
}
REQUIRED_BY_CENTRAL = ["name", "description", "url", "licenses/license/name", "developers/developer/name",
                       "scm/connection", "scm/url"]
MAX_LIBRARY_BYTES = 25_000_000


def require(condition, message):
    if not condition:
        sys.exit(message)


def names(jar):
    with zipfile.ZipFile(jar) as archive:
        return [name for name in archive.namelist() if not name.endswith("/")]


def inspect_pom(artifact, file):
    pom = ElementTree.parse(file).getroot()
    require(pom.find("{*}parent") is None, f"{artifact} has a parent")
    for path in REQUIRED_BY_CENTRAL:
        require(pom.findtext("{*}" + path.replace("/", "/{*}")), f"{artifact} has no {path}")
    visible = {it.text for it in pom.findall("{*}dependencies/{*}dependency/{*}artifactId")}
    require(visible == DEPENDENCIES[artifact], f"{artifact} depends on {sorted(visible)}")


def inspect_jars(artifact, base, owners):
    require(any(it.endswith(".java") for it in names(base + "-sources.jar")), f"{artifact} has no sources")
    # A tool that ignores /// comments still documents the implicit methods of records and enums, but not the classes.
    with zipfile.ZipFile(base + "-javadoc.jar") as javadoc:
        require(b'<div class="block">' in javadoc.read("allclasses-index.html"), f"{artifact} has no Javadoc")
    for name in names(base + ".jar"):
        if name.endswith(".class") and name != "module-info.class":
            require(name.startswith("io/skerry/"), f"{artifact} contains {name}, which is not relocated")
            require(artifact != "skerry-test-server", f"{artifact} adds {name} to the class path")
            package = name.rpartition("/")[0]
            require(owners.setdefault(package, artifact) == artifact, f"{package} is in two jars")
        elif name.startswith("META-INF/services/"):
            require(name.split("/")[2].startswith(("io.skerry.", "java.nio.")), f"{artifact} registers {name}")
        elif name.startswith("META-INF/native/"):
            require("io_skerry_shaded" in name, f"{artifact} contains {name}, which is not renamed")


def inspect_references(jar):
    """The build leaves out most stored formats; no remaining class may need one of them."""
    with zipfile.ZipFile(jar) as archive:
        present = set(archive.namelist())
        for name in present:
            for used in re.findall(rb"io/skerry/proto/stored/\w+(?=[;$\x01-\x0c])", archive.read(name)):
                require(used.decode() + ".class" in present, f"{name} needs {used.decode()}, which is missing")


def main():
    group = Path(sys.argv[1], "io/skerry")
    published = {it.name for it in group.iterdir()}
    require(published == set(DEPENDENCIES), f"the repository contains {sorted(published)}")
    poms = {artifact: max((group / artifact).glob("*/*.pom")) for artifact in published}
    owners = {}
    for artifact, pom in poms.items():
        inspect_pom(artifact, pom)
        if artifact != "skerry-bom":
            inspect_jars(artifact, str(pom.with_suffix("")), owners)
    library = poms["skerry-client"].with_suffix(".jar")
    inspect_references(library)
    size = library.stat().st_size
    require(size <= MAX_LIBRARY_BYTES, f"skerry-client has {size} bytes; the limit is {MAX_LIBRARY_BYTES}")
    print(f"the artifacts are relocated and complete; skerry-client has {size / 1e6:.1f} MB")


main()
