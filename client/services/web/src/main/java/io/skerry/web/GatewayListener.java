package io.skerry.web;

import io.skerry.daemon.config.GatewayConfig;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// How clients reach a gateway or console: with the operator's certificate or a self-signed one.
/// Loopback is no exception by default, because any local user can listen on a free port (ADR
/// 0070).
///
/// @param publicUrl replaces the listen address in URLs, for example with a load balancer's
/// @param selfSigned the certificate file that clients must be told to trust, if there is one
public record GatewayListener(
    ListenAddress address, Optional<URI> publicUrl, Optional<Path> selfSigned) {
  /// Returns a listener whose URLs name its own address.
  public static GatewayListener of(ListenAddress address) {
    return new GatewayListener(address, Optional.empty(), Optional.empty());
  }

  /// Reads or creates the certificate.
  ///
  /// @param dir stores a self-signed certificate, in its subdirectory `tls`
  /// @param host the name of this machine for clients; by default the system's host name
  /// @param names further names for a self-signed certificate
  /// @throws IOException if the address cannot be resolved or the certificate is unusable
  public static GatewayListener of(
      GatewayConfig config, Path dir, Optional<String> host, List<String> names)
      throws IOException {
    InetSocketAddress socket = config.listen().socketAddress();
    if (socket.isUnresolved()) {
      throw new UnknownHostException("cannot resolve the listen address " + config.listen());
    }
    Optional<ServerCertificate> certificate = Optional.empty();
    Optional<Path> selfSigned = Optional.empty();
    GatewayConfig.Tls tls = config.tls();
    if (tls.certificate().isPresent()) {
      certificate =
          Optional.of(ServerCertificate.read(tls.certificate().get(), tls.key().orElseThrow()));
    } else if (tls.loopback() || !socket.getAddress().isLoopbackAddress()) {
      var stored = new SelfSignedCertificate(dir.resolve("tls"));
      certificate = Optional.of(stored.obtain(hosts(config, socket, host, names), Instant.now()));
      selfSigned = Optional.of(stored.file());
    }
    return new GatewayListener(
        new ListenAddress(socket, certificate), config.publicUrl().map(URI::create), selfSigned);
  }

  /// Uses the system's host name only as a last resort: in a container, it changes at each start.
  private static List<String> hosts(
      GatewayConfig config, InetSocketAddress socket, Optional<String> host, List<String> names)
      throws IOException {
    Set<String> hosts = new LinkedHashSet<>();
    config.publicUrl().ifPresent(it -> hosts.add(HostPort.stripBrackets(URI.create(it).getHost())));
    hosts.addAll(names);
    if (socket.getAddress().isAnyLocalAddress()) {
      host.ifPresent(hosts::add);
      if (hosts.isEmpty()) {
        hosts.add(InetAddress.getLocalHost().getCanonicalHostName());
      }
    } else {
      hosts.add(config.listen().host());
    }
    if (socket.getAddress().isAnyLocalAddress() || socket.getAddress().isLoopbackAddress()) {
      hosts.addAll(List.of("localhost", "127.0.0.1"));
    }
    return List.copyOf(hosts);
  }

  /// Returns what to tell the user of a browser about a self-signed certificate.
  public Optional<String> browserAdvice() {
    return selfSigned.map(file ->
        "Browsers must trust %s (SHA-256 %s); after that, never accept a warning for this address"
            .formatted(file, address.certificate().orElseThrow().fingerprint()));
  }

  /// Returns the URL for clients, without a final slash.
  public URI url(WebServer server) {
    return URI.create(publicUrl.orElse(server.uri()).toString().replaceAll("/$", ""));
  }
}
