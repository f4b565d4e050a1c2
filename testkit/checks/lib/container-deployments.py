"""The scenarios of the containers check. Arguments: SKERRY WORK BASE SABOTAGE PART..."""
import json
import os
import re
import secrets
import shutil
import sys
import urllib.request
from pathlib import Path

sys.dont_write_bytecode = True
from container_runtime import (Container, ControlPlane, Failure, Kubelet, Machine, isolate, refused, require, run,
                               wait_for)

CONTENT = secrets.token_hex(500_000)
JAVA_OPTIONS = "-XX:+UseG1GC -XX:TieredStopAtLevel=1"


def build_image(work, sources, release, base):
    def buildah(*arguments):
        return run("buildah", "--root", work / "images", "--runroot", work / "run", "--storage-driver", "vfs",
                   *arguments).strip()

    container = buildah("from", "scratch")
    run("cp", "-a", f"{base}/.", buildah("mount", container))
    buildah("commit", "--rm", container, "base")
    buildah("build", "--pull-never", "--isolation", "chroot", "--build-arg", "BASE=localhost/base", "-t", "skerry",
            "-f", sources / "Containerfile", release)
    image = json.loads(buildah("inspect", "--type", "image", "skerry"))["OCIv1"]["config"]
    require(re.fullmatch(r"[1-9]\d*:[1-9]\d*", image["User"]), "the image has no numeric non-root user")
    root = Path(buildah("mount", buildah("from", "--pull-never", "skerry")))
    require(not run("find", root / "opt/skerry", "!", "-user", "0"), "root does not own the programs")
    print(f"built the image, which runs as {image['User']}")
    return Machine(work, root, image)


def require_only_storage_secret(container):
    found = container.shell("ls /etc/skerry/secrets").split()
    require(found == ["storage"], f"{container.name} can read these secrets: {found}")


def write_file(admin):
    admin.shell("skerry namespace create team; cat >/tmp/f; skerry put /tmp/f /team/f", stdin=CONTENT)


def write_object(admin, address):
    """Stores an object through the gateway at an IP address, reads it as a file, and returns the registered URL."""
    key = json.loads(admin.shell("skerry s3 key create --json"))
    for path, body in ("bucket", ""), ("bucket/object", CONTENT):
        run("curl", "-fsSk", "--noproxy", "*", "-X", "PUT", "--data-binary", "@-", "-H", "content-type: text/plain",
            "--aws-sigv4", "aws:amz:us-east-1:s3", "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD",
            "-u", f"{key['accessKeyId']}:{key['secretAccessKey']}", f"https://{address}:9430/{path}", stdin=body)
    require(admin.shell("skerry cat /s3/bucket/object") == CONTENT, "the object differs from the file")
    return key["endpoint"]


def sign_in(admin, address):
    """Signs in to the shared console at an IP address with a link from the command line."""
    url, token = wait_for("the console", lambda: admin.shell("skerry console link")).strip().split("/#/login?token=")

    def call(method, path, bearer):
        return json.loads(run("curl", "-fsSk", "--noproxy", "*", "--connect-to", f"::{address}:9440", "-X", method,
                              "-H", f"Authorization: Bearer {bearer}", f"{url}/api/{path}"))

    require(call("GET", "session", call("POST", "login", token)["token"])["role"] == "admin", "wrong session")


def verify(admin, *members):
    """Waits for a healthy cluster in which the members are up, and reads the file."""
    def healthy():
        output = admin.shell("skerry health --timeout 30 --json; skerry node list")
        require(re.search(r'"status":\s*"ok"', output) and "joining" not in output, output)
        require(all(re.search(rf"(?m)^{name} .* up\b", output) for name in members), output)
        return True

    wait_for("a healthy cluster", healthy)
    require(admin.shell("skerry cat /team/f") == CONTENT, "the file has changed")


class HelmScenario:
    def __init__(self, machine, sources):
        self.chart = sources / "chart"
        self.api = ControlPlane(machine.work)
        self.kubelet = Kubelet(machine, self.api)
        self.kubelet.start()
        self.values = {"image.repository": "skerry", "minReadySeconds": 0,
                       "javaOptions": JAVA_OPTIONS, "backup.existingClaim": "backups"}

    def run(self):
        self.install()
        keys = self.secrets()
        self.serve_s3()
        self.scale_up()
        self.refuse_changes()
        self.roll()
        self.lose_volumes()
        self.scale_down()
        self.reinstall()
        self.restore()
        require(self.secrets() == keys, "a Secret has changed")
        self.uninstall()
        run("kubectl", "delete", "secret", "fs-master-key")
        refused("restore the master key", lambda: self.helm({}))
        print("helm: the keys never changed, and a missing master key is not regenerated")
        self.kubelet.stopped.set()
        self.kubelet.join()
        self.api.stop()

    def helm(self, changes):
        values = self.values | changes
        run("helm", "upgrade", "--install", "fs", self.chart, *(f"--set={key}={it}" for key, it in values.items()))
        self.values = values

    def secrets(self):
        return {it["metadata"]["uid"]: it["data"] for it in self.api.call("secrets")["items"] if it["type"] == "Opaque"}

    def container(self, pod, name):
        return wait_for(f"{name} in {pod}", lambda: self.kubelet.pods[pod].containers[name])

    @property
    def admin(self):
        return next(pod for name, pod in self.kubelet.pods.items() if "admin" in name and pod.ready).containers["admin"]

    def await_ready(self):
        run("kubectl", "rollout", "status", "statefulset,deployment", "--timeout=9m")
        wait_for("all pods", lambda: all(pod.ready and not pod.deleted.is_set() for pod in self.kubelet.pods.values()))

    def await_log(self, pod, text):
        wait_for(f"{pod} to report {text!r}", lambda: text in self.container(pod, "enroll").log.read_text())

    def uninstall(self):
        run("helm", "uninstall", "fs")
        wait_for("the pods to stop", lambda: not self.kubelet.pods)

    def install(self):
        run("helm", "lint", "--strict", self.chart,
            "--set=image.repository=skerry,generateSecrets=false,podMonitor.enabled=true")
        refused("replace the master key", lambda: run("helm", "template", self.chart, "--set=image.repository=skerry"))
        wait_for("the service account", lambda: self.api.call("serviceaccounts/default"))
        refused("violates PodSecurity", lambda: run("kubectl", "run", "unrestricted", "--image=skerry"))
        run("kubectl", "create", "-f", "-", stdin=json.dumps({
            "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "backups"},
            "spec": {"accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": "1Gi"}}}}))
        self.helm({})
        require_only_storage_secret(self.container("fs-storage-0", "enroll"))
        self.await_ready()
        write_file(self.admin)
        verify(self.admin, "fs-metadata-0", "fs-metadata-1", "fs-metadata-2", "fs-storage-1", "fs-worker-0")
        for pod in self.kubelet.pods.values():
            require(pod.restarts == 0, f"{pod.name} failed during installation")
            if "server" in pod.containers:
                port = pod.manifest["metadata"]["annotations"]["prometheus.io/port"]
                metrics = urllib.request.urlopen(f"http://{pod.ip}:{port}/metrics", timeout=60).read()
                require(b"skerry_" in metrics, f"{pod.name} has no metrics")
        wait_for("the disruption budgets",
                 lambda: run("kubectl", "get", "pdb", "-o=jsonpath={..disruptionsAllowed}") == "1 1")
        print("helm: the cluster initialized itself under restricted Pod Security and stored a file")

    def serve_s3(self):
        refused("s3.tlsSecret", lambda: self.helm({"s3.replicas": 1}))
        key, certificate = (Path.home() / name for name in ("s3.key", "s3.crt"))
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=s3",
            "-keyout", key, "-out", certificate)
        run("kubectl", "create", "secret", "tls", "s3", f"--cert={certificate}", f"--key={key}")
        self.helm({"s3.replicas": 1, "s3.tlsSecret": "s3", "console.replicas": 1, "console.tlsSecret": "s3"})
        self.await_ready()
        gateway = next(pod for name, pod in self.kubelet.pods.items() if "s3" in name)
        require("https://fs-s3." in write_object(self.admin, gateway.ip), "the gateway has not registered")
        sign_in(self.admin, next(pod for name, pod in self.kubelet.pods.items() if "console" in name).ip)
        self.helm({"s3.replicas": 0, "console.replicas": 0})
        wait_for("the gateways to stop", lambda: not any(re.match("fs-(s3|console)", it) for it in self.kubelet.pods))
        print("helm: an S3 gateway stored an object, and the console signed the administrator in")

    def scale_up(self):
        self.admin.shell("skerry key rotate --ca")
        wait_for("the old CA's retirement", lambda: self.admin.shell("skerry key retire --ca"))
        before = self.kubelet.pods
        self.helm({"storage.replicas": 4})
        self.await_ready()
        verify(self.admin, "fs-storage-3")
        require(before.items() <= self.kubelet.pods.items(), "scaling restarted a pod")
        print("helm: after a CA rotation, a higher replica count added a storage node and restarted nothing")

    def refuse_changes(self):
        for key, value, message in [("storage.replicas", 3, "drain and remove fs-storage-3"),
                                    ("site", "b", "cannot change"), ("storage.volume.size", "1Ti", "cannot change"),
                                    ("metadata.replicas", 4, "schema"), ("storage.replica", 4, "schema")]:
            refused(message, lambda: self.helm({key: value}))
        print("helm: unsupported changes are refused")

    def roll(self):
        self.helm({"metadata.config.nodeOutTimeout": "20m", "backup.every": "1d", "backup.metadataOnly": "true"})
        self.await_ready()
        server = self.container("fs-metadata-0", "server")
        server.shell("grep -x 'nodeOutTimeout: 20m' conf/metadata.yaml")
        wait_for("a scheduled backup", lambda: server.shell("ls /backups/*.skerry"))
        verify(self.admin)
        print("helm: a rolling update changed a setting and scheduled backups")

    def lose_volumes(self):
        lost = "fs-metadata-0", "fs-storage-0"
        run("kubectl", "delete", "pvc", "--wait=false", *(f"data-{name}" for name in lost))
        run("kubectl", "delete", "pod", *lost)
        for name in lost:
            self.await_log(name, f"skerry node remove {name} --lost")
            wait_for(f"the removal of {name}", lambda: self.admin.shell(f"skerry node remove {name} --lost"))
        self.await_ready()
        verify(self.admin, *(f"{name}-r1" for name in lost))
        print("helm: pods without their volumes were refused, and joined under new names after the removal")

    def scale_down(self):
        self.admin.shell("skerry node drain fs-storage-3")
        wait_for("the drain", lambda: self.admin.shell("skerry node remove fs-storage-3"))
        self.helm({"storage.replicas": 3, "removedPods": "{fs-storage-3}"})
        print("helm: drained a node and scaled down")

    def reinstall(self):
        self.uninstall()
        self.helm({})
        self.await_ready()
        verify(self.admin, "fs-metadata-0-r1", "fs-storage-0-r1")
        print("helm: reinstalling over the volumes kept the cluster")

    def restore(self):
        backup = self.admin.shell("skerry backup create /tmp/backup >&2; base64 /tmp/backup")
        servers = [f"fs-metadata-{n}" for n in range(3)]
        self.uninstall()
        run("kubectl", "delete", "pvc", *(f"data-{name}" for name in servers))
        self.helm({})
        self.await_log(servers[0], "cluster.local:9410 has not confirmed that it is empty")
        self.container(servers[0], "enroll").shell("""
            name=fs-metadata-0-r1
            base64 -d >/tmp/backup
            SKERRY_CONFIG=/tmp/config skerry backup restore /tmp/backup --dir /tmp/restored \
              --master-key /etc/skerry/secrets/master.key --metadata "$name=${METADATA_SERVERS%%,*}@a"
            mv "/tmp/restored/$name" restored
            rm -r /tmp/restored
            sync -f .
            mv restored/data restored/conf .
            rmdir restored""", stdin=backup)
        self.await_ready()
        wait_for("the end of the review", lambda: self.admin.shell("skerry user review --yes"))
        wait_for("the end of the restore", lambda: self.admin.shell("skerry backup finalize-restore --yes"))
        verify(self.admin, *(f"{name}-r1" for name in servers))
        print("helm: losing all metadata volumes created no second cluster, and a backup restored the first")


class ComposeScenario:
    def __init__(self, machine, sources):
        self.machine = machine
        text = run("docker-compose", "-f", sources / "compose.yaml", "config", "--format", "json")
        self.services = json.loads(text.replace("$$", "$"))["services"]

    def run(self):
        containers = self.up()
        write_file(containers["admin"])
        write_object(containers["admin"], containers["s3"].ip)
        sign_in(containers["admin"], containers["console"].ip)
        print("compose: the cluster initialized itself and stored a file and an object")
        for container in containers.values():
            container.stop(0)
        self.services["storage-3"] = json.loads(
            json.dumps(self.services["storage-2"]).replace('"storage-2"', '"storage-3"'))
        verify(self.up()["admin"], "storage-0", "storage-3", "worker-0")
        print("compose: the file survived killing every service, and a new storage service joined")

    def create(self, name, service):
        mounts = [(self.machine.empty_directory(), it.split(":")[0], False) for it in service["tmpfs"]]
        for volume in service["volumes"]:
            path = self.machine.work / f"volume-{volume['source']}"
            if not path.exists():
                run("cp", "-a", self.machine.root / volume["target"][1:], path)
            mounts.append((path, volume["target"], volume.get("read_only")))
        env = service.get("environment", {}) | {"SKERRY_SERVER_OPTS": JAVA_OPTIONS}
        return Container(self.machine, service.get("hostname", name), self.machine.new_address(),
                         self.machine.image["User"], env, mounts)

    def up(self):
        containers = {name: self.create(name, service) for name, service in self.services.items()}
        commands = {name: service["entrypoint"] + service["command"] for name, service in self.services.items()}
        self.machine.publish({name: it.ip for name, it in containers.items()})
        for name in {name for service in self.services.values() for name in service.get("depends_on", [])}:
            containers.pop(name).execute(*commands[name])
        require_only_storage_secret(containers["storage-0"])
        for name, container in containers.items():
            container.start(commands[name])
        for name, container in containers.items():
            wait_for(name, lambda: container.execute(*self.services[name]["healthcheck"]["test"][1:]) == "")
        return containers


def main(skerry, work, base, sabotage, *parts):
    os.umask(0o022)
    work = Path(work)
    sources = shutil.copytree(Path(__file__).parents[3] / "deploy/containers", work / "sources")
    if sabotage == "true":
        run("sed", "-i", 's/if eq .role "metadata"/if eq .role "storage"/; s/list .* "master-key"/list "master-key"/',
            sources / "chart/templates/_helpers.tpl")
        run("sed", "-i", 's/"storage-secret:/"secrets:/', sources / "compose.yaml")
        print("sabotage: the storage containers mount the master key")
    try:
        machine = build_image(work, sources, Path(skerry).parent.parent, base)
        for part in parts:
            {"helm": HelmScenario, "compose": ComposeScenario}[part](machine, sources).run()
        return 0
    except Failure as e:
        print(f"{e}\nwith --keep, the logs remain in {work}/logs")
        return 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if os.getpid() == 1 else isolate())
