package io.skerry.web;

import io.skerry.transport.net.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;

/// Where a server listens. Any address other than loopback requires a certificate; the constructor
/// throws [IllegalArgumentException] otherwise.
///
/// @param socket port 0 selects a free port
public record ListenAddress(InetSocketAddress socket, Optional<ServerCertificate> certificate) {
  private static final Set<String> LOOPBACK_NAMES = Set.of("localhost", "127.0.0.1", "[::1]");

  public ListenAddress {
    if (socket.isUnresolved()) {
      throw new IllegalArgumentException("cannot resolve " + socket.getHostString());
    }
    if (certificate.isEmpty() && !socket.getAddress().isLoopbackAddress()) {
      throw new IllegalArgumentException(
          socket.getHostString() + " is not a loopback address and requires TLS");
    }
  }

  /// Returns a free loopback port without TLS.
  public static ListenAddress loopback() {
    return new ListenAddress(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), Optional.empty());
  }

  /// Returns the same address with a port that the system selects.
  public ListenAddress withFreePort() {
    return new ListenAddress(new InetSocketAddress(socket.getAddress(), 0), certificate);
  }

  /// Returns `http` or `https`.
  public String scheme() {
    return certificate.isPresent() ? "https" : "http";
  }

  /// Returns the host for URLs, without brackets.
  String host() {
    return certificate
        .map(it -> it.hostFor(socket.getHostString()))
        .orElseGet(() -> socket.getAddress().getHostAddress());
  }

  /// Defeats DNS rebinding. The port is not compared, because a tunnel may change it.
  public boolean allowsHost(String name) {
    return certificate
        .map(it -> it.covers(HostPort.stripBrackets(name)))
        .orElseGet(
            () -> LOOPBACK_NAMES.contains(name) || HostPort.stripBrackets(name).equals(host()));
  }
}
