"""Runs the clusters, writers and faults of the mirror check, and verifies the result.

Usage: mirror-sites.py SKERRY WORK SEED SECONDS true|false one-way|two-way|site...

WORK/real holds the initial files. The fifth argument enables sabotage. The mirror service runs at site a.
"""
import contextlib
import copy
import ctypes
import errno
import hashlib
import itertools
import json
import os
import random
import shutil
import signal
import stat
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from pathlib import Path

TIMEOUT = 180
# Sizes that yield an inline file, a chunk, and a file large enough for delta transfer.
SIZES = [100] * 40 + [70_000] * 8 + [2_000_000]
launcher, work, seed, seconds = sys.argv[1], Path(sys.argv[2]), sys.argv[3], int(sys.argv[4])
rng, sabotage = random.Random(seed), sys.argv[5] == "true"
cleanup = contextlib.ExitStack()
# Processes are started by a thread with its own descriptor table. A child that inherited a writer's open file would
# flush it before exec, and so wait for the very server that it is about to become.
CLONE_FILES = 0x400
spawner = ThreadPoolExecutor(1)
assert spawner.submit(ctypes.CDLL(None).unshare, CLONE_FILES).result() == 0


def require(condition, message):
    if not condition:
        sys.exit(message)


def wait_for(description, condition, interval=0.2):
    deadline = time.monotonic() + TIMEOUT
    while not condition():
        require(time.monotonic() < deadline, f"timed out waiting for {description}")
        time.sleep(interval)


class Process:
    def __init__(self, name, *command):
        self.name, self.command, self.log = name, command, work / f"{name}.log"

    def spawn(self):
        with open(self.log, "a") as log:
            return log.tell(), subprocess.Popen(self.command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def start(self, ready=""):
        offset, self.process = spawner.submit(self.spawn).result()
        cleanup.callback(self.process.wait)
        cleanup.callback(self.process.kill)
        wait_for(self.name, lambda: self.check() and ready.encode() in self.log.read_bytes()[offset:])
        return self

    def check(self):
        require(self.process.poll() is None, f"{self.name} has exited:\n{self.log.read_text()[-2000:]}")
        return True

    def kill(self, number=signal.SIGKILL):
        self.check()
        self.process.send_signal(number)
        self.process.wait(TIMEOUT)


class Site:
    def __init__(self, name, port, *prefix):
        self.name = name
        self.command = *prefix, "env", f"SKERRY_DIR={work / name}", f"XDG_STATE_HOME={work}/state-{name}", launcher
        server = "server", "standalone", "--no-loopback-tls", "--port", port
        self.server = Process(f"server-{name}", *self.command, *server).start("is ready")

    def skerry(self, *arguments, input=""):
        command = [*self.command, *arguments]
        result = subprocess.run(command, input=input, capture_output=True, text=True, timeout=TIMEOUT)
        require(result.returncode == 0, f"{self.name}: {arguments[:3]} failed\n{result.stdout}{result.stderr}")
        return result.stdout

    def mirror(self, *arguments):
        return json.loads(self.skerry("mirror", *arguments, "--json"))

    def add_user(self, name):
        """Returns a copy of this site whose commands run on the device of a new user."""
        self.skerry("user", "create", name)
        device = copy.copy(self)
        device.name = name
        variables = f"SKERRY_CONFIG={work}/{name}.yaml", f"XDG_STATE_HOME={work}/state-{name}"
        device.command = "env", "-u", "SKERRY_DIR", *variables, launcher
        device.skerry("join", "-", input=self.skerry("token", "create", "user", name))
        return device

    def mount(self, namespace):
        root = work / f"{namespace}-{self.name}"
        root.mkdir()
        mount = Process(root.name, *self.command, "--timeout", "90", "mount", "--foreground", f"/{namespace}", root)
        cleanup.callback(subprocess.run, ["umount", "--lazy", root])
        mount.start()
        wait_for(root, lambda: mount.check() and root.is_mount())
        return root


def digest(data):
    return hashlib.sha256(data).hexdigest()


def contents(root):
    return {str(path.relative_to(root)): digest(path.read_bytes()) for path in root.rglob("*") if path.is_file()}


def attributes(path):
    status = path.lstat()
    if stat.S_ISLNK(status.st_mode):
        return os.readlink(path)
    extended = sorted((name, os.getxattr(path, name)) for name in os.listxattr(path) if name.startswith("user."))
    data = (status.st_mtime_ns, status.st_nlink, digest(path.read_bytes())) if stat.S_ISREG(status.st_mode) else ()
    return status.st_mode, *extended, *data


def require_equal(expected, found, description):
    different = sorted({str(path) for path, _ in expected.items() ^ found.items()})
    require(not different, f"{description}: {len(different)} paths differ: {different[:10]}")


def save(path, data, mode="wb"):
    with open(path, mode) as file:
        file.write(data)
        file.flush()
        os.fsync(file.fileno())


def is_writable(root):
    try:
        os.setxattr(root, "user.probe", os.urandom(8))
        return True
    except OSError as error:
        require(error.errno == errno.EROFS, f"{root}: {error}")
        return False


class Writer:
    """Makes atomic changes to one directory, at whichever root is writable.

    The ledger has an entry for each acknowledged change: its time, and the digests of all files after it. It is
    computed from the changes, never from what a cluster returns.
    """

    def __init__(self, directory, *roots, follows=False):
        """`follows` is for a mount that finds the primary itself. Only its open files can become read-only."""
        self.directory, self.roots, self.follows = directory, list(roots), follows
        self.rng, self.numbers = random.Random(seed + directory), itertools.count()
        self.ledger, self.hashes = [(0, {})], {}
        for name in directory, f"{directory}-staging":
            (roots[0] / name).mkdir()

    @property
    def files(self):
        return self.ledger[-1][1]

    def path(self, name):
        return self.roots[0] / self.directory / name

    def extend(self, state, data):
        state.update(data)
        self.hashes[state.hexdigest()] = state
        return state.hexdigest()

    def publish(self, name, data):
        staged = self.roots[0] / f"{self.directory}-staging/{next(self.numbers)}"
        save(staged, data)
        self.move(staged, name)

    def move(self, source, name):
        self.path(name).parent.mkdir(exist_ok=True)
        source.rename(self.path(name))

    def plan(self):
        """Returns a random change, and the files that it leaves."""
        files, new = dict(self.files), f"d{self.rng.randrange(8)}/f{next(self.numbers)}"
        weights = dict(create=6, replace=3, append=3, rename=3, delete=3, rename_directory=0.3)
        kind = self.rng.choices(list(weights), list(weights.values()))[0] if files else "create"
        name = new if kind == "create" else self.rng.choice(sorted(files))
        if kind in ("create", "replace"):
            data = self.rng.randbytes(self.rng.choice(SIZES))
            files[name] = self.extend(hashlib.sha256(), data)
            return lambda: self.publish(name, data), files
        if kind == "append":
            data = self.rng.randbytes(32)
            files[name] = self.extend(self.hashes[files[name]].copy(), data)
            return lambda: save(self.path(name), data, "ab"), files
        if kind == "rename":
            files[new] = files.pop(name)
            return lambda: self.move(self.path(name), new), files
        if kind == "delete":
            del files[name]
            return lambda: self.path(name).unlink(), files
        old, new = name.split("/")[0] + "/", f"r{next(self.numbers)}/"
        return lambda: self.move(self.path(old), new), {path.replace(old, new): it for path, it in files.items()}

    def change(self):
        apply, files = self.plan()
        try:
            apply()
        except OSError as error:
            if error.errno == errno.EROFS and not self.follows:
                return self.follow_primary()
            print(f"a change was not acknowledged: {error}")
            if (found := self.read_during_handover()) != files:
                return require_equal(self.files, found, "after a failed change")
        self.ledger.append((time.time(), files))

    def read_during_handover(self):
        """A file that is open when the mount moves to the new primary must be opened again."""
        try:
            return contents(self.path(""))
        except OSError as error:
            if error.errno != errno.ESTALE or not self.follows:
                raise
            return contents(self.path(""))

    def follow_primary(self):
        require(len(self.roots) == 2, f"{self.roots[0]} is read-only")
        if is_writable(self.roots[1]):
            require(not is_writable(self.roots[0]), "both sides are writable")
            self.roots.reverse()

    def write_until(self, stop):
        while not stop.wait(0.05):
            self.change()

    @contextlib.contextmanager
    def running(self):
        """Writes in the background. Some changes are acknowledged both before and after the body."""
        def await_changes():
            count = len(self.ledger) + 10
            wait_for("writes", lambda: len(self.ledger) >= count or task.done())

        stop = threading.Event()
        with ThreadPoolExecutor(1) as pool:
            task = pool.submit(self.write_until, stop)
            try:
                await_changes()
                yield
                await_changes()
            finally:
                stop.set()
            task.result()

    def tamper(self):
        if sabotage:
            save(self.path(min(self.files)), b"sabotage")
            print(f"sabotage: altered {min(self.files)}")

    def verify(self, root):
        require_equal(self.files, contents(root / self.directory), f"{root.name} and the ledger")


@contextlib.contextmanager
def partition():
    link.process.send_signal(signal.SIGUSR1)
    yield
    link.process.send_signal(signal.SIGUSR2)


def inject_faults():
    """Injects each fault at least once."""
    victims, done = rng.sample([link, service, a.server, b.server], 4), []
    deadline = time.monotonic() + seconds
    while len(done) < len(victims) or time.monotonic() < deadline:
        victim = victims[len(done) % len(victims)]
        if victim is link:
            with partition():
                time.sleep(rng.uniform(2, 6))
        else:
            victim.kill()
            victim.start("" if victim is service else "is ready")
        done.append(victim.name)
        time.sleep(rng.uniform(2, 5))
    print("faults: " + ", ".join(done))


def pair(namespace, *options):
    a.skerry("namespace", "create", namespace)
    a.mirror("create", namespace, "--token", b.mirror("token", namespace)["token"], *options)
    return a.mount(namespace), b.mount(namespace)


def recovery_time(status):
    point = status["recoveryPoint"]
    return datetime.fromisoformat(point["sourceTime"]).timestamp() if point else 0


def await_recovery_point(root):
    now = time.time()
    save(root / "marker", str(now).encode())
    wait_for("a recovery point", lambda: service.check() and recovery_time(b.mirror("status", "one")[0]) >= now, 1)


def read_tree(root):
    return {path.relative_to(root): attributes(path) for path in root.rglob("*")}


def copy_initial_files(at_a, at_b):
    a.skerry("put", "-r", work / "real", "/one/real")
    with open(at_a / "sparse", "wb") as file:
        file.seek(8 << 20)
        file.write(b"end")
    os.link(at_a / "sparse", at_a / "hard")
    os.symlink("nowhere", at_a / "soft")
    os.setxattr(at_a / "sparse", "user.color", b"blue")
    # The link must give carol another ID at b.
    for site, users in (a, ["carol", "dave"]), (b, ["erin"]):
        for user in users:
            site.skerry("user", "create", user)
    a.skerry("namespace", "grant", "one", "everybody", "reader")
    a.skerry("setfacl", "-m", "u:dave:r,u:admin:r", "/one/sparse")
    a.skerry("chown", "carol", "/one/sparse")
    service.start()
    wait_for("the first files", lambda: service.check() and any(path.is_file() for path in at_b.rglob("*")))
    service.kill()
    service.start()
    await_recovery_point(at_a)
    require(not is_writable(at_b), "the replica is writable")
    acls = [site.skerry("getfacl", "/one/hard") for site in (a, b)]
    require(acls[0] == acls[1], f"the owner or ACL differs: {acls}")
    with open(at_b / "sparse", "rb") as file:
        require(os.lseek(file.fileno(), 0, os.SEEK_DATA) > 0, "a hole was filled")
    print("initial copy: service killed, then completed")


def switch_over(writer, primary, root):
    first = len(writer.ledger)
    with writer.running():
        primary.mirror("switchover", "one", "--to-peer")
    require(writer.roots[0] == root, "the old primary is still writable")
    writer.verify(root)
    pause = max(later[0] - earlier[0] for earlier, later in itertools.pairwise(writer.ledger[first:]))
    print(f"switchover from {primary.name}: nothing lost, writes paused for {pause:.1f} s")


def fail_over(writer, at_b):
    """Loses site a during a round. Returns its last files and rewinds the ledger to the recovery point."""
    with contextlib.ExitStack() as outage:
        with writer.running():
            time.sleep(rng.uniform(2, 4))
            outage.enter_context(partition())
            time.sleep(1)
        service.kill()
        a.server.kill()
        point = b.mirror("failover", "one", "--yes")["details"]["recoveryPoint"]
    require(point, "failover stated no recovery point")
    stated = datetime.fromisoformat(point).timestamp()
    found, last = contents(at_b / writer.directory), writer.files
    matches = [index for index, (_, files) in enumerate(writer.ledger) if files == found]
    require(matches, "the promoted tree is not a state that the primary ever had")
    missing = writer.ledger[matches[-1] + 1:]
    require(missing, "changes crossed a link that was cut")
    require(missing[0][0] >= stated, "a change from before the stated recovery point is missing")
    print(f"failover: b has exactly the first {matches[-1]} changes; {len(missing)} followed the recovery point")
    del writer.ledger[matches[-1] + 1:]
    writer.roots.reverse()
    return last


def fail_back(writer, at_a, last):
    base = set(writer.files.values())
    unreplicated = set(last.values()) - base
    with writer.running():
        a.server.start("is ready")
        service.start()
        wait_for("the old primary to freeze", lambda: a.mirror("status", "one")[0]["config"]["role"] == "frozen", 1)
        require(not is_writable(at_a), "the old primary is still writable")
    require(b.mirror("failback", "one")["state"] == "waiting", "one administrator was enough for a failback")
    a.mirror("failback", "one")
    found = set(contents(at_a / writer.directory).values())
    from_a, from_b = set(last.values()), set(writer.files.values())
    require(from_b - (base - from_a) <= found, "failback lost contents of b that a had not replaced")
    require(unreplicated <= found, f"failback lost {[name for name in last if last[name] in unreplicated - found]}")
    require(found <= from_a | from_b, "failback produced contents that neither site had")
    print(f"failback: all changes at b and the {len(unreplicated)} contents that only a had are present")


def one_way():
    at_a, at_b = pair("one")
    copy_initial_files(at_a, at_b)
    writer = Writer("live", at_a, at_b)
    with writer.running():
        inject_faults()
    writer.tamper()
    await_recovery_point(at_a)
    writer.verify(at_b)
    print(f"the replica has all {len(writer.ledger) - 1} changes")
    switch_over(writer, a, at_b)
    switch_over(writer, b, at_a)
    fail_back(writer, at_a, fail_over(writer, at_b))
    await_recovery_point(at_a)
    require(not is_writable(at_b), "both sides are writable")
    finish("one", at_a, at_b)


def await_convergence(at_a, at_b):
    deadline = time.monotonic() + TIMEOUT
    while service.check() and time.monotonic() < deadline:
        with contextlib.suppress(OSError):  # the service is changing the trees
            if read_tree(at_a) == read_tree(at_b):
                return
        if "mass deletion" in a.mirror("status", "two")[0]["status"]["report"]["error"]:  # with few --files
            print("confirming deletions: " + a.mirror("confirm", "two")["message"])
        time.sleep(2)
    require_equal(read_tree(at_a), read_tree(at_b), "no convergence")


def make_conflicts(at_a, at_b):
    """Returns the contents that must survive."""
    (at_a / "deleted").unlink()
    (at_a / "directory").rename(at_a / "renamed")
    paths = [at_a / "edited", at_b / "edited", at_a / "new", at_b / "new", at_b / "deleted", at_b / "directory/file"]
    for path in paths:
        save(path, bytes(path))
    return {digest(bytes(path)) for path in paths}


def two_way():
    at_a, at_b = roots = pair("two", "--two-way")
    service.start()
    (at_a / "shared/directory").mkdir(parents=True)
    for name in "edited", "deleted", "directory/file":
        save(at_a / "shared" / name, name.encode())
    b.skerry("put", "-r", work / "real", "/two/real")
    writers = Writer("from-a", at_a), Writer("from-b", at_b)
    await_convergence(*roots)
    with writers[0].running(), writers[1].running():
        inject_faults()
    with partition(), writers[0].running(), writers[1].running():
        expected = make_conflicts(at_a / "shared", at_b / "shared")
    writers[1].tamper()
    await_convergence(*roots)
    for writer, root in itertools.product(writers, roots):
        writer.verify(root)
    found = contents(at_a / "shared")
    require(expected <= set(found.values()), f"a conflicting edit was lost; found {sorted(found)}")
    print(f"both sites have all {sum(len(it.ledger) - 1 for it in writers)} changes and every conflicting edit")
    finish("two", *roots)


def finish(name, at_a, at_b):
    tree = read_tree(at_a)
    require_equal(tree, read_tree(at_b), "the two sites")
    require_equal(contents(work / "real"), contents(at_b / "real"), "the initial files")
    b.mirror("verify", name)
    service.kill(signal.SIGTERM)
    require("\n\tat " not in service.log.read_text(), f"{service.log} contains a stack trace")
    print(f"{name}-way: both sites hold the same {len(tree)} entries, and mirror verify agrees")


def active_service():
    return b.mirror("status", "team")[0]["status"]["service"]


def await_copy(user, namespace):
    now = time.time()
    user.skerry("put", "-", f"/{namespace}/marker-{now}")
    wait_for("a recovery point", lambda: recovery_time(b.mirror("status", namespace)[0]) >= now, 1)


def link_site():
    """Returns the device of an ordinary user, who joined before the links existed."""
    alice = a.add_user("alice")
    for name, writers in ("team", "everybody"), ("notes", "user:alice"):
        a.skerry("namespace", "create", name)
        a.skerry("namespace", "grant", name, writers, "writer")
        a.skerry("chmod", "777", f"/{name}")
    a.skerry("mkdir", "/notes/bucket")
    a.skerry("put", "-", "/notes/bucket/object", input="text")
    a.skerry("s3", "export", "/notes/bucket", "notes")
    a.skerry("mirror", "create", "--all", "--token", "-", input=b.skerry("mirror", "token", "team", "notes", "s3"))
    return alice


def use_standby(writer):
    """Returns the standby, which has taken over from the service."""
    shutil.copytree(work / "state-a/skerry/mirror", work / "standby")
    service.start()
    wait_for("the service", lambda: recovery_time(b.mirror("status", "team")[0]), 1)
    standby = Process("standby", *a.command, "mirror", "run", "--dir", work / "standby").start("standing by")
    with writer.running():
        require("standby" not in active_service(), "the standby interrupted the service")
        service.kill()
        killed = time.time()
        wait_for("the standby", lambda: recovery_time(b.mirror("status", "team")[0]) >= killed, 1)
        print(f"standby: a new recovery point {time.time() - killed:.0f} s after the service was killed")
        service.start("standing by")
    require("standby" in active_service(), "the service interrupted the standby")
    service.kill()
    return standby


def copy_locked_snapshot(writer):
    a.skerry("snapshot", "create", "team", "release")
    expected = writer.files
    a.skerry("snapshot", "lock", "team", "release", "--until", "1d")

    def is_copied():
        listed = json.loads(b.skerry("snapshot", "list", "team", "--json"))
        return any(it["name"] == "release" and it["lockedUntil"] for it in listed)

    with writer.running():
        wait_for("the locked snapshot", is_copied, 1)
    b.skerry("get", "-r", f"/team/.snapshots/release/{writer.directory}", work / "release")
    require_equal(expected, contents(work / "release"), "the copied snapshot")


def status_at_b(key):
    """Returns the HTTP status of a read at the replica's S3 gateway."""
    command = *at_distance, "curl", "-s", "-o", os.devnull, "-w", "%{http_code}", "--aws-sigv4", "aws:amz:us-east-1:s3"
    request = "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "http://127.0.0.1:9530/notes/object"
    user = "--user", f"{key['accessKeyId']}:{key['secretAccessKey']}"
    return subprocess.run([*command, *user, *request], capture_output=True, text=True, timeout=TIMEOUT).stdout


def measure_revocation(description, key, *command):
    wait_for("the replica to accept a key", lambda: status_at_b(key) == "200")
    a.skerry(*command)
    revoked = time.monotonic()
    wait_for("the replica to refuse a key", lambda: status_at_b(key) == "403")
    delay = time.monotonic() - revoked
    require(delay <= 60, f"b refused {description} only after {delay:.1f} s")
    print(f"revocation: b refused {description} after {delay:.1f} s")


def revoke_access(writer):
    a.skerry("user", "create", "bob")
    a.skerry("namespace", "grant", "notes", "user:bob", "reader")
    first, second = (json.loads(a.skerry("s3", "key", "create", "bob", "--json")) for _ in range(2))
    with writer.running():
        measure_revocation("a revoked key", first, "s3", "key", "revoke", first["accessKeyId"])
        measure_revocation("a user without a role", second, "namespace", "grant", "notes", "user:bob", "none")


def synchronized(folder):
    return {name: it for name, it in contents(folder).items() if not name.startswith(".skerry-sync/")}


def lose_site(alice, mount):
    """Loses site a with changes that only it and alice's folder have. Returns the folder's contents."""
    folder = work / "folder"
    folder.mkdir()
    for name in "edited", "deleted", *map(str, range(10)):
        save(folder / name, name.encode())
    alice.skerry("sync", folder, "/notes/folder")
    await_copy(alice, "notes")
    with partition():
        save(folder / "edited", b"after the recovery point")
        (folder / "deleted").unlink()
        alice.skerry("sync", folder, "/notes/folder")
        alice.skerry("put", "-", "/notes/isolated", input="only at a")
        a.server.kill()
    disconnected = b.mirror("failover", "--all", "--dry-run")["disconnected"]
    require("alice" not in json.dumps(disconnected), f"the dry run says that alice cannot connect: {disconnected}")
    b.mirror("failover", "--all", "--yes")
    promoted = time.monotonic()

    def is_written():
        with contextlib.suppress(OSError):
            save(mount / "after-failover", b"")
            return True

    wait_for("the mount to follow", is_written)
    delay = time.monotonic() - promoted
    require(delay <= 15, f"the mount wrote only {delay:.1f} s after the failover")
    print(f"failover: the mount wrote at b after {delay:.1f} s")
    expected = synchronized(folder)
    alice.skerry("sync", folder, "/notes/folder")
    require_equal(expected, synchronized(folder), "the folder after the failover")
    require_notes(b, expected, "after-failover")
    return expected


def require_notes(site, expected, label):
    site.skerry("get", "-r", "/notes/folder", work / label)
    require_equal(expected, contents(work / label), f"the folder at {site.name}, {label}")


def whole_site():
    alice = link_site()
    mount = alice.mount("team")
    writer = Writer("live", mount, follows=True)
    standby = use_standby(writer)
    copy_locked_snapshot(writer)
    revoke_access(writer)
    for primary in a, b:
        with writer.running():
            primary.mirror("switchover", "--all", "--to-peer")
        writer.verify(mount)
    print(f"switchovers: one mount followed both, and kept all {len(writer.ledger) - 1} changes")
    await_copy(alice, "team")
    expected = lose_site(alice, mount)
    with writer.running():
        a.server.start("is ready")
        for site in a, b:
            site.mirror("failback", "--all")
    writer.tamper()
    require(a.mirror("status", "team")[0]["config"]["role"] == "primary", "a is not the primary again")
    a.skerry("get", "-r", f"/team/{writer.directory}", work / "returned")
    require_equal(writer.files, contents(work / "returned"), "site a and the ledger")
    require_notes(a, expected, "after-failback")
    require(alice.skerry("cat", "/notes/isolated") == "only at a", "a file that only a had lost its name")
    standby.kill(signal.SIGTERM)
    print("failback: every change is at a under its own name, and nothing has a conflict name")


os.umask(0o022)
signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
with cleanup:
    link = Process("link", sys.executable, Path(__file__).with_name("wan-link.py"), "50", "9500", "9501", "9510")
    link.start("ready")
    at_distance = "nsenter", "--net", f"--target={link.process.pid}"
    a, b = Site("a", "9400"), Site("b", "9500", *at_distance)
    service = Process("service", *a.command, "mirror", "run")
    for part in sys.argv[6:]:
        {"one-way": one_way, "two-way": two_way, "site": whole_site}[part]()
