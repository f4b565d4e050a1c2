"""Floods local ports with idle connections, each of which sends only the first byte of a TLS handshake.

Usage: idle-connections.py SECONDS CONNECTIONS_PER_PORT PORT...
"""
import resource
import socket
import sys
import time
from collections import deque
from concurrent.futures import ProcessPoolExecutor

seconds, per_port, *ports = map(int, sys.argv[1:])
end = time.monotonic() + seconds


def flood(port):
    resource.setrlimit(resource.RLIMIT_NOFILE, (per_port + 100, per_port + 100))
    connections = deque()
    while time.monotonic() < end:
        time.sleep(0.005)
        try:
            connections.append(socket.create_connection(("127.0.0.1", port), timeout=1))
            connections[-1].send(b"\x16")
        except OSError:
            pass  # the server may reject connections
        if len(connections) > per_port:
            connections.popleft().close()


if __name__ == "__main__":
    with ProcessPoolExecutor(len(ports)) as pool:
        list(pool.map(flood, ports))
