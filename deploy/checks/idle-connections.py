"""Keeps connections to ports of this machine, each with the first byte of a request: idle-connections.py SECONDS EACH PORT..."""
import resource
import socket
import sys
import time
from collections import deque
from concurrent.futures import ProcessPoolExecutor

seconds, each, *ports = map(int, sys.argv[1:])
end = time.monotonic() + seconds


def besiege(port):
    resource.setrlimit(resource.RLIMIT_NOFILE, (each + 100, each + 100))
    kept = deque()
    while time.monotonic() < end:
        time.sleep(0.005)
        try:
            kept.append(socket.create_connection(("127.0.0.1", port), timeout=1))
            kept[-1].send(b"\x16")
        except OSError:
            pass  # it is the server's right to refuse
        if len(kept) > each:
            kept.popleft().close()


if __name__ == "__main__":
    with ProcessPoolExecutor(len(ports)) as pool:
        list(pool.map(besiege, ports))
