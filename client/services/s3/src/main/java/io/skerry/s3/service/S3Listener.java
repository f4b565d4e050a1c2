package io.skerry.s3.service;

import io.skerry.daemon.config.S3Config;
import io.skerry.s3.S3Server;
import io.skerry.transport.net.HostPort;
import io.skerry.web.ListenAddress;
import io.skerry.web.SelfSignedCertificate;
import io.skerry.web.ServerCertificate;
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

/// How clients reach a gateway: without TLS only on loopback, and otherwise with the operator's
/// certificate or a self-signed one.
///
/// @param selfSigned the certificate file that clients must be told to trust, if there is one
public record S3Listener(S3Server.Options options, Optional<Path> selfSigned) {
  /// Reads or creates the certificate.
  ///
  /// @param dir stores a self-signed certificate, in its subdirectory `tls`
  /// @param host the name of this machine for clients; by default the system's host name
  /// @throws IOException if the address cannot be resolved or the certificate is unusable
  public static S3Listener of(S3Config config, Path dir, Optional<String> host) throws IOException {
    InetSocketAddress socket = config.listen().socketAddress();
    if (socket.isUnresolved()) {
      throw new UnknownHostException("cannot resolve the listen address " + config.listen());
    }
    Optional<ServerCertificate> certificate = Optional.empty();
    Optional<Path> selfSigned = Optional.empty();
    S3Config.Tls tls = config.tls();
    if (tls.certificate().isPresent()) {
      certificate =
          Optional.of(ServerCertificate.read(tls.certificate().get(), tls.key().orElseThrow()));
    } else if (!socket.getAddress().isLoopbackAddress()) {
      var stored = new SelfSignedCertificate(dir.resolve("tls"));
      certificate = Optional.of(stored.obtain(hosts(config, socket, host), Instant.now()));
      selfSigned = Optional.of(stored.file());
    }
    return new S3Listener(
        new S3Server.Options(
            new ListenAddress(socket, certificate),
            config.publicUrl().map(URI::create),
            config.domain()),
        selfSigned);
  }

  /// Uses the system's host name only as a last resort: in a container, it changes at each start.
  private static List<String> hosts(
      S3Config config, InetSocketAddress socket, Optional<String> host) throws IOException {
    Set<String> hosts = new LinkedHashSet<>();
    config.publicUrl().ifPresent(it -> hosts.add(HostPort.stripBrackets(URI.create(it).getHost())));
    config.domain().ifPresent(it -> hosts.addAll(List.of(it, "*." + it)));
    if (socket.getAddress().isAnyLocalAddress()) {
      host.ifPresent(hosts::add);
      if (hosts.isEmpty()) {
        hosts.add(InetAddress.getLocalHost().getCanonicalHostName());
      }
      hosts.addAll(List.of("localhost", "127.0.0.1"));
    } else {
      hosts.add(config.listen().host());
    }
    return List.copyOf(hosts);
  }
}
