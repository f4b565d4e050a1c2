"""Plays the administrators, browsers and devices of the check sign-on.

Usage: sign-on-people.py SKERRY WORK KEYCLOAK_URL CONSOLE_URL KEYCLOAK_PID SABOTAGE
"""
import atexit
import html
import json
import os
import re
import signal
import ssl
import subprocess
import sys
import time
from pathlib import Path
from urllib.error import HTTPError
from urllib.parse import parse_qsl, urlencode, urlsplit
from urllib.request import HTTPCookieProcessor, HTTPSHandler, ProxyHandler, Request, build_opener

SKERRY, WORK, KEYCLOAK, CONSOLE, KEYCLOAK_PID, SABOTAGE = sys.argv[1:]
WORK = Path(WORK)
SECRET = "secret-of-the-check"
WORKLOADS = {}
TLS = ssl.create_default_context(cafile=WORK / "ca.pem")
signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))


def require(condition, failure):
    if not condition:
        sys.exit(str(failure))


def await_true(description, condition, seconds=120):
    deadline = time.monotonic() + seconds
    while not condition():
        require(time.monotonic() < deadline, f"timed out waiting for {description}")
        time.sleep(1)


def browser():
    return build_opener(ProxyHandler({}), HTTPSHandler(context=TLS), HTTPCookieProcessor())


def api(url, body=None, token="", method=None):
    """Returns the JSON of a response, whatever its status."""
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
    request = Request(url, None if body is None else json.dumps(body).encode(), headers, method=method)
    try:
        return json.loads(browser().open(request, timeout=60).read() or "{}")
    except HTTPError as error:
        text = error.read()
        require(url.startswith(CONSOLE), f"{url}: {error} {text}")
        return json.loads(text)


def keycloak(path, body=None, method=None):
    form = urlencode({"grant_type": "password", "client_id": "admin-cli", "username": "admin", "password": "admin"})
    grant = json.load(browser().open(f"{KEYCLOAK}/realms/master/protocol/openid-connect/token", form.encode(), 60))
    return api(f"{KEYCLOAK}/admin/realms{path}", body, grant["access_token"], method)


def user_path(name):
    return "/acme/users/" + keycloak(f"/acme/users?exact=true&username={name}")[0]["id"]


def leave_group(name, group):
    keycloak(f"{user_path(name)}/groups/{keycloak(f'/acme/group-by-path/{group}')['id']}", method="DELETE")


def create_realm():
    people = {"carol": ["staff", "engineering", "it"], "dave": ["staff"], "eve": []}
    mapper = {"name": "groups", "protocol": "openid-connect", "protocolMapper": "oidc-group-membership-mapper",
              "config": {"claim.name": "groups", "full.path": "false", "id.token.claim": "true"}}
    keycloak("", {
        "realm": "acme", "enabled": True, "revokeRefreshToken": True,
        "groups": [{"name": name} for name in people["carol"]],
        "clients": [{"clientId": "skerry", "secret": SECRET, "redirectUris": [f"{CONSOLE}/login/callback"],
                     "attributes": {"pkce.code.challenge.method": "S256"}, "protocolMappers": [mapper]}],
        "users": [{"username": name, "enabled": True, "email": f"{name}@example.com", "firstName": name,
                   "lastName": "Test", "groups": groups, "realmRoles": ["default-roles-acme"],
                   "credentials": [{"type": "password", "value": name}]} for name, groups in people.items()]})


def environment(device):
    """A device has its own home directory, and does not know the local cluster."""
    if not device:
        return os.environ
    (WORK / device).mkdir(exist_ok=True)
    inherited = {name: value for name, value in os.environ.items() if name != "SKERRY_DIR"}
    return inherited | {"HOME": str(WORK / device)} | WORKLOADS.get(device, {})


def run(line, device="", text=""):
    return subprocess.run([SKERRY, *line.split()], env=environment(device), input=text, capture_output=True, text=True,
                          timeout=180)


def succeed(line, device="", text=""):
    result = run(line, device, text)
    require(result.returncode == 0, f"skerry {line}: {result.stderr.strip()}")
    return result.stdout


def start(arguments, device, **streams):
    process = subprocess.Popen([SKERRY, *arguments], env=environment(device), text=True, **streams)
    atexit.register(process.terminate)
    return process


def configuration(options=""):
    return (f"--as admin sso configure {KEYCLOAK}/realms/acme --client-id skerry --admit staff"
            f" --group engineering=eng --admin it {options}")


def renew(options=""):
    """Configuring the provider makes the leader renew all accounts."""
    return succeed(configuration(f"--ca-file {WORK}/ca.pem --client-secret-file - {options}"), text=SECRET)


def user(name):
    return json.loads(succeed(f"--as admin user show {name} --json"))


def visit_provider(name):
    """Submits Keycloak's login form, and returns what the callback page would send to the console."""
    authorization = api(f"{CONSOLE}/api/sso/begin")["authorization"]
    tab = browser()
    page = tab.open(authorization["url"], timeout=60).read().decode()
    action = html.unescape(re.search(r'<form[^>]* action="([^"]+)"', page)[1])
    callback = tab.open(action, urlencode({"username": name, "password": name}).encode(), 60).url
    response = dict(parse_qsl(urlsplit(callback).query))
    require(response.get("state") == authorization["state"] and "code" in response, f"{name} ended at {callback}")
    return {"code": response["code"], "verifier": authorization["verifier"]}


def finish(response):
    return api(f"{CONSOLE}/api/sso/finish", response)


def sign_in(name):
    reply = finish(visit_provider(name))
    require("token" in reply, f"{name} cannot sign in: {reply}")
    return reply["token"]


def connect_device(device, session, privileged=False):
    login = start(["login", CONSOLE], device, stdout=subprocess.PIPE)
    code = login.stdout.readline().split()[-1]
    reply = api(f"{CONSOLE}/api/device/confirm", {"code": code, "privileged": privileged}, session)
    require(reply == {"mirrorWarnings": []} and login.wait(60) == 0, f"skerry login failed: {reply}")


def configure():
    create_realm()
    for options, secret, reason in [("", SECRET, "--ca-file"), (f"--ca-file {WORK}/ca.pem", "wrong", "ID or secret")]:
        result = run(configuration(f"--client-secret-file - {options}"), text=secret)
        require(result.returncode != 0 and reason in result.stderr, f"expected '{reason}' from {result}")
    require(f"{CONSOLE}/login/callback" in renew(), "sso configure did not print the redirect URI")
    print("sso configure refuses an untrusted certificate and a wrong secret")


def admit():
    require("Only members" in finish(visit_provider("eve")).get("message", ""), "eve was not refused")
    stolen, own = visit_provider("dave"), visit_provider("eve")
    require("token" not in finish({**own, "code": stolen["code"]}), "a code worked without its verifier")
    response = visit_provider("carol")
    carol = finish(response)["token"]
    require(api(f"{CONSOLE}/api/session", token=carol)["role"] == "admin", "carol lacks the mapped role")
    require(user("carol")["groups"] == ["eng"], "carol lacks the mapped group")
    require("token" not in finish(response), "a sign-in was replayed")
    connect_device("carol", carol, privileged=True)
    connect_device("dave", sign_in("dave"))
    succeed("mkdir /demo/dave", "carol")
    succeed("chown dave /demo/dave", "carol")
    print("carol and dave have accounts and devices; eve, a stolen code and a replay are refused")


def run_workload():
    """A service account's token comes from the client credentials grant, and its subject is a generated ID."""
    issuer, token = f"{KEYCLOAK}/realms/acme", WORK / "job.jwt"
    keycloak("/acme/clients", {"clientId": "job", "secret": SECRET, "serviceAccountsEnabled": True,
                               "attributes": {"access.token.lifespan": "3600"}})
    form = urlencode({"grant_type": "client_credentials", "client_id": "job", "client_secret": SECRET}).encode()
    token.write_text(json.load(browser().open(f"{issuer}/protocol/openid-connect/token", form, 60))["access_token"])
    binding = json.loads(succeed(
        f"--as admin workload bind dave --json --path /demo/dave --issuer {issuer} --ca-file {WORK}/ca.pem"
        f" --audience account --subject {user_path('service-account-job').split('/')[-1]}"))
    WORKLOADS["job"] = {"SKERRY_WORKLOAD": binding["workload"]["address"], "SKERRY_WORKLOAD_TOKEN_FILE": str(token)}
    succeed("ls /demo/dave", "job")
    require(run("mkdir /demo/other", "job").returncode != 0, "the workload has left its scope")
    print("a service account acts as dave within its scope")


def change_mapping():
    keycloak("/acme/components", {"name": "next", "providerId": "rsa-generated", "config": {"priority": ["999"]},
                                  "providerType": "org.keycloak.keys.KeyProvider"})
    leave_group("carol", "it")
    renew()
    await_true("carol to lose the admin role", lambda: "no longer grants" in run("ls /demo", "carol").stderr)
    succeed("dev kill leader")
    leave_group("carol", "engineering")
    renew()
    await_true("carol to lose the group", lambda: not user("carol")["groups"])
    leave_group("carol", "staff")
    renew()
    await_true("carol's suspension", lambda: "admission group" in run("ls /demo", "carol").stderr)
    print("carol loses her role, group and access, across a new signing key and a new leader")


def survive_outage():
    def warned():
        return "provider-failing" in run("--as admin health --json").stdout

    os.kill(int(KEYCLOAK_PID), signal.SIGSTOP)
    try:
        await_true("the health warning", warned)
        succeed("ls /demo/dave", "dave")
        succeed("--as admin user create during-outage")
    finally:
        os.kill(int(KEYCLOAK_PID), signal.SIGCONT)
    await_true("the end of the health warning", lambda: not warned())
    print("while Keycloak hangs, health warns, and devices and the administrator keep working")


def disable():
    folder, log = WORK / "folder", WORK / "sync.log"
    folder.mkdir()
    (folder / "before").write_text("before")
    sync = start(["sync", "--watch", str(folder), "/demo/dave"], "dave", stdout=log.open("w"), stderr=subprocess.STDOUT)
    await_true("the first pass", lambda: run("--as admin stat /demo/dave/before").returncode == 0)
    if SABOTAGE == "true":
        print("sabotage: dave is detached from the provider")
        succeed("--as admin sso unlink dave")
    renew("--lease 1m")
    keycloak(user_path("dave"), {"enabled": False}, "PUT")
    await_true("dave's access to end", lambda: "sign in again" in run("ls /demo/dave", "dave").stderr, 80)
    require("sign in again" in run("ls /demo/dave", "job").stderr, "dave's workload still has access")
    (folder / "offline").write_text("kept")
    await_true("sync to report the suspension", lambda: "sign in again" in log.read_text())
    keycloak(user_path("dave"), {"enabled": True}, "PUT")
    sign_in("dave")
    await_true("the offline edit", lambda: run("cat /demo/dave/offline", "dave").stdout == "kept")
    succeed("ls /demo/dave", "job")
    require(sync.poll() is None, "sync has exited")
    print("disabling dave ends access within the lease; after a new sign-in, sync sends the offline edit")


configure()
admit()
run_workload()
change_mapping()
survive_outage()
disable()
