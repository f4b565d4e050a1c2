"""Copies COUNT files with distinct contents, each of at most 8 MiB, from /usr to TARGET.

Usage: real-files.py COUNT TARGET
"""
import hashlib
import os
import shutil
import sys
from pathlib import Path


def candidates():
    for tree in "/usr/include", "/usr/share", "/usr/lib":
        for directory, children, names in os.walk(tree):
            children.sort()
            for path in (Path(directory, name) for name in sorted(names)):
                if os.access(path, os.R_OK) and path.is_file() and path.stat().st_size <= 8 << 20:
                    yield path


count, target = int(sys.argv[1]), Path(sys.argv[2])
sizes = {}
for source in candidates():
    data = source.read_bytes()
    digest = hashlib.sha256(data).digest()
    if digest not in sizes:
        sizes[digest] = len(data)
        copy = target / source.relative_to("/usr")
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(source, copy)
        copy.chmod(copy.stat().st_mode & 0o777 | 0o600)
        if len(sizes) == count:
            print(f"{count} files, {sum(sizes.values()) / 1e6:.0f} MB")
            sys.exit()
sys.exit(f"found only {len(sizes)} files in /usr")
