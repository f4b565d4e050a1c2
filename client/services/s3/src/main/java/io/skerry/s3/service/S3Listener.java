package io.skerry.s3.service;

import io.skerry.daemon.config.S3Config;
import io.skerry.s3.S3Server;
import io.skerry.web.GatewayListener;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// How clients reach an S3 gateway; see [GatewayListener].
///
/// @param selfSigned the certificate file that clients must be told to trust, if there is one
public record S3Listener(S3Server.Options options, Optional<Path> selfSigned) {
  /// Reads or creates the certificate. The arguments are those of [GatewayListener].
  public static S3Listener of(S3Config config, Path dir, Optional<String> host) throws IOException {
    List<String> names = new ArrayList<>();
    config.domain().ifPresent(it -> names.addAll(List.of(it, "*." + it)));
    InetAddress address = config.listen().socketAddress().getAddress();
    if (address != null && address.isLoopbackAddress()) {
      names.add("*.localhost");
    }
    GatewayListener listener = GatewayListener.of(config, dir, host, names);
    // A public URL may lead to a proxy with another certificate.
    Optional<Path> published = listener.selfSigned().filter(_ -> listener.publicUrl().isEmpty());
    String certificate = published.isPresent() ? Files.readString(published.get()) : "";
    return new S3Listener(
        new S3Server.Options(
            listener.address(), listener.publicUrl(), config.domain(), certificate),
        listener.selfSigned());
  }
}
