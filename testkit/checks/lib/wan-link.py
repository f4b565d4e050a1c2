"""Simulates a distant site: a new network namespace whose loopback ports are reachable from the caller's namespace.

Usage: wan-link.py [--reverse] ROUND_TRIP_MILLIS PORT...

Prints "ready"; `nsenter --net --target PID` then runs a program at the distant site. That site cannot open connections
to the caller, as if the caller were behind NAT. SIGUSR1 cuts the link silently. SIGUSR2 restores it and resets the old
connections. Bandwidth limits and TCP slow start are not simulated.

With --reverse, the ports are the caller's, and only the distant site opens connections.
"""
import contextlib
import ctypes
import queue
import signal
import socket
import subprocess
import sys
import threading
import time

CLONE_NEWNET = 0x40000000
reverse = sys.argv[1] == "--reverse"
millis, *ports = sys.argv[2 if reverse else 1:]
one_way = int(millis) / 2000
connected = threading.Event()
connections = set()


def background(function, *arguments):
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


def shut_down(connection, how=socket.SHUT_RDWR):
    with contextlib.suppress(OSError):
        connection.shutdown(how)


def receive(source, packets):
    with contextlib.suppress(OSError):
        while data := source.recv(256 << 10):
            packets.put((time.monotonic() + one_way, data))
    packets.put((time.monotonic() + one_way, b""))


def forward(source, target):
    target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    packets = queue.Queue(1024)
    background(receive, source, packets)
    while True:
        due, data = packets.get()
        time.sleep(max(0, due - time.monotonic()))
        connected.wait()
        if not data:
            return shut_down(target, socket.SHUT_WR)
        try:
            target.sendall(data)
        except OSError:
            shut_down(source)


def relay(client):
    time.sleep(2 * one_way)  # the TCP handshake
    with client, contextlib.suppress(OSError), socket.create_connection(client.getsockname()) as server:
        connections.update((client, server))
        responses = background(forward, server, client)
        forward(client, server)
        responses.join()
        connections.difference_update((client, server))


def accept(listener):
    # Affects only this thread and those that it starts.
    if reverse and ctypes.CDLL(None).setns(original_namespace.fileno(), CLONE_NEWNET) != 0:
        raise OSError("cannot return to the caller's network namespace")
    while True:
        background(relay, listener.accept()[0])


def listen():
    return [socket.create_server(("127.0.0.1", int(port)), backlog=1024) for port in ports]


original_namespace = open("/proc/self/ns/net")
if not reverse:
    listeners = listen()
if ctypes.CDLL(None).unshare(CLONE_NEWNET) != 0:
    sys.exit("cannot create a network namespace; run as root")
subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
if reverse:
    listeners = listen()
signals = signal.SIGUSR1, signal.SIGUSR2
signal.pthread_sigmask(signal.SIG_BLOCK, signals)
connected.set()
for each in listeners:
    background(accept, each)
print("ready", flush=True)
while True:
    if signal.sigwait(signals) == signal.SIGUSR1:
        connected.clear()
    else:
        for each in connections.copy():
            shut_down(each)
        connected.set()
