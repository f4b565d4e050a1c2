"""Reads the header of a check; see ../README.md. As a program, exits with an error if the given check cannot run."""
import dataclasses
import difflib
import os
import re
import shutil
import sys
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[3]
FIELD = re.compile(r"# (\w+): (.*)")
NAMES = "Summary", "Requires", "Quick", "Limit", "Sabotage"


class InvalidHeader(Exception):
    pass


@dataclasses.dataclass(frozen=True)
class Check:
    path: Path
    summary: str
    requires: list
    quick: list
    limit_seconds: int
    sabotage: str

    @property
    def name(self):
        return self.path.name

    @staticmethod
    def read(path):
        fields = {}
        for line in path.read_text(errors="replace").splitlines():
            if not line.startswith("#"):
                break
            if match := FIELD.fullmatch(line):
                if match[1] not in NAMES and (similar := difflib.get_close_matches(match[1].title(), NAMES, 1, 0.8)):
                    raise InvalidHeader(f"{path}: unknown header line '{match[1]}'; did you mean '{similar[0]}'?")
                fields[match[1]] = f"{fields.get(match[1], '')} {match[2]}".strip()
        limit = re.fullmatch(r"(\d+) min", fields.get("Limit", ""))
        if "Summary" not in fields or not limit:
            raise InvalidHeader(f"{path}: the header needs the lines '# Summary: TEXT' and '# Limit: N min'")
        return Check(path, fields["Summary"], fields.get("Requires", "").split(), fields.get("Quick", "").split(),
                     60 * int(limit[1]), fields.get("Sabotage", ""))

    def missing(self):
        """Returns a sentence that names the missing prerequisites and how to get them, or an empty string."""
        names, remedies = [], {}
        for requirement in self.requires:
            name, _, package = requirement.partition(":")
            if remedy := remedy_for(name, package or name):
                names.append(name)
                remedies.setdefault(remedy[0], {})[remedy[1]] = None
        advice = "; ".join(" ".join([command, *packages]).strip() for command, packages in remedies.items())
        return f"needs {', '.join(names)} ({advice})" if names else ""


def remedy_for(name, package):
    """Returns the command and package that provide a prerequisite, or None if it is present."""
    if name == "root":
        return None if os.geteuid() == 0 else ("run as root", "")
    if name == "fuse":
        if not os.access("/dev/fuse", os.R_OK | os.W_OK):
            return "grant access to /dev/fuse", ""
        name, package = "fusermount3", "fuse3"
    if name == "release":
        built = (REPOSITORY / "deploy/target/packages/SHA256SUMS").exists()
        return None if built else ("mvn package -Prelease -DskipTests", "")
    if shutil.which(name):
        return None
    if name == "mvn":
        return "add the bin directory of the Maven home that ./mvnw -v prints to PATH", ""
    if package.startswith("conda-forge/"):
        return "add DIR/bin to PATH after micromamba create -p DIR -c conda-forge", package.partition("/")[2]
    return "apt-get install", package


if __name__ == "__main__":
    check = Check.read(Path(sys.argv[1]))
    if problem := check.missing():
        print(f"{check.name}: {problem}", file=sys.stderr)
        sys.exit(2)
