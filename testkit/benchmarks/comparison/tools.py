"""Locates the peers, or installs them in testkit/benchmarks/target without changing the system."""
import functools
import os
import shutil
import sys
import tempfile
from pathlib import Path

from harness import BENCHMARKS, progress, run

SOURCES = Path(__file__).resolve().parent
TARGET = BENCHMARKS / "target"
HADOOP_VERSION = "3.5.0"
SEAWEEDFS_VERSION = "4.18"


def install(name, program, arguments):
    """Runs the program with arguments(directory) unless it has succeeded before, and returns the directory."""
    directory = TARGET / name
    if not (directory / "installed").exists():
        if not shutil.which(program):
            sys.exit(f"{program} is needed to install {name}; see testkit/benchmarks/README.md")
        progress(f"installing {name} in {directory}")
        shutil.rmtree(directory, ignore_errors=True)
        TARGET.mkdir(exist_ok=True)
        run(program, *arguments(directory))
        (directory / "installed").touch()
    return directory


def hadoop_jars():
    return install(f"hadoop-{HADOOP_VERSION}", "mvn", lambda directory: (
        "-q", "-B", "-f", SOURCES / "pom.xml", "dependency:copy-dependencies", f"-Dhadoop.version={HADOOP_VERSION}",
        f"-DoutputDirectory={directory}")) / "*"


def weed():
    if "WEED" in os.environ:
        return shutil.which(os.environ["WEED"]) or sys.exit(f"WEED: {os.environ['WEED']} is not an executable")
    return shutil.which("weed") or install(f"seaweedfs-{SEAWEEDFS_VERSION}", "micromamba", lambda directory: (
        "create", "-y", "-p", directory, "-c", "conda-forge", f"seaweedfs={SEAWEEDFS_VERSION}")) / "bin/weed"


def moosefs(program="mfsmaster"):
    if all(map(shutil.which, ("mfsmaster", "mfschunkserver", "mfsmount"))):
        return program
    unpack = ('mkdir "$0"; cd "$0"; apt-get download moosefs-master moosefs-chunkserver moosefs-client; '
              'for package in *.deb; do dpkg -x "$package" .; done')
    return next(install("moosefs", "sh", lambda directory: ("-ec", unpack, directory)).glob(f"usr/*bin/{program}"))


@functools.cache
def jdk(distribution):
    """Returns the bin directory of a JDK 25, which runs every Java process."""
    script = '. "$0"; find_java || { echo "$java_missing"; exit 1; }; echo "$java_home"'
    return Path(run("sh", "-c", script, distribution / "bin/find-java").strip(), "bin")


@functools.cache
def compile_java(context, sources, class_path):
    """Compiles the Java files below a directory, and returns the class path extended by the result."""
    classes = tempfile.mkdtemp(dir=context.scratch)
    run(jdk(context.distribution) / "javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-cp", class_path,
        "-d", classes, *sources.rglob("*.java"))
    return f"{classes}:{class_path}"
