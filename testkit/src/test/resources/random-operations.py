"""Applies random operations to a local directory and a mount, and compares all results.

Usage: random-operations.py LOCAL MOUNT OTHER_MOUNT SEED ROUNDS. The two mounts show the same directory. Each round works
in a new subdirectory and ends by reading it through the other mount, without an fsync.
"""
import os
import random
import stat
import sys


def describe(path):
    status = os.lstat(path)
    size = 0 if stat.S_ISDIR(status.st_mode) else status.st_size
    return status.st_mode, size, status.st_nlink, min(int(status.st_mtime), 10**6)


def read(path):
    with open(path, 'rb') as file:
        return file.read()


def write(path, mode, data):
    with open(path, mode) as file:
        return file.write(data)


def contents(path):
    if os.path.islink(path):
        return describe(path), os.readlink(path)
    if os.path.isdir(path):
        return describe(path), {name: contents(f'{path}/{name}') for name in os.listdir(path)}
    return describe(path), read(path)


def step(root, rng, handles, names):
    """Runs one operation. Equal generator states choose equal operations."""
    old = root + rng.choice(names[-3:] if rng.random() < .7 else names)
    parent = old if os.path.isdir(old) else os.path.dirname(old)
    new = f'{parent}/{rng.randrange(12)}'
    data = rng.randbytes(rng.choice([0, 10, 10, 5000, 5000, 70000, 600000]))
    number = rng.randrange(9000)
    flags = os.O_RDWR | os.O_CREAT | rng.choice([0, 0, os.O_APPEND, os.O_EXCL])
    choices = [
        (12, lambda: write(new, 'wb', data)),
        (6, lambda: os.mkdir(new)),
        (2, lambda: os.symlink('/nonexistent/target', new)),
        (3, lambda: handles.append(os.open(new, flags, 0o640))),
        (3, lambda: handles.append(os.open(old, os.O_RDONLY))),
        (4, lambda: os.rename(old, new)),
        (2, lambda: os.rename(old, f'{root}/top/{number % 12}')),
        (1, lambda: os.link(old, new, follow_symlinks=False)),
        (3, lambda: os.unlink(old)),
        (1, lambda: os.rmdir(new)),
        (4, lambda: os.chmod(old, 0o700 | number % 64)),
        (4, lambda: os.utime(old, (number, number), follow_symlinks=False)),
        (6, lambda: describe(old)),
        (3, lambda: describe(parent)),
        (1, lambda: read(old)),
        (1, lambda: write(old, 'ab', data)),
        (1, lambda: sorted(os.listdir(parent))),
    ]
    if handles:
        handle = handles[-1]
        choices += [
            (16, lambda: os.write(handle, data)),
            (4, lambda: os.close(os.dup(handle))),
            (10, lambda: os.close(handles.pop())),
            (1, lambda: os.pwrite(handle, data, number)),
            (1, lambda: os.pread(handle, 9000, number)),
            (1, lambda: os.ftruncate(handle, number + 1)),
            (1, lambda: os.fsync(handle)),
        ]
    action = rng.choices([action for _, action in choices], [weight for weight, _ in choices])[0]
    try:
        result = action()
    except OSError as error:
        result = error.strerror
    if os.path.lexists(new):
        names.append(new[len(root):])
    return action.__code__.co_firstlineno, old[len(root):], new[len(root):], result


def run(root, seed):
    os.makedirs(f'{root}/top')
    rng, handles, names = random.Random(seed), [], ['/top']
    results = [step(root, rng, handles, names) for _ in range(60)]
    for handle in handles:
        os.close(handle)
    return results


def main(local, mount, other, first_seed, rounds):
    for seed in range(int(first_seed), int(first_seed) + int(rounds)):
        for expected, actual in zip(run(f'{local}/{seed}', seed), run(f'{mount}/{seed}', seed)):
            assert expected == actual, f'seed {seed}: {expected!s:.200} != {actual!s:.200}'
        for root in other, mount:
            assert contents(f'{root}/{seed}') == contents(f'{local}/{seed}'), f'seed {seed}: {root} differs'


main(*sys.argv[1:])
