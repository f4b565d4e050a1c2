package io.skerry.daemon.config;

import io.skerry.transport.net.HostPort;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/// The settings that S3 gateways and shared consoles have in common.
public interface GatewayConfig {
  HostPort listen();

  Tls tls();

  Optional<String> publicUrl();

  /// How the gateway uses TLS.
  record Tls(
      @Key(doc = "PEM certificate chain for HTTPS. By default, TLS uses a self-signed one.")
          Optional<Path> certificate,
      @Key(doc = "PEM private key of that certificate, unencrypted.") Optional<Path> key,
      @Key(
              doc =
                  "Whether to use TLS on loopback too. Without it, another local user can take the"
                      + " port of a stopped server and receive files and credentials.",
              defaultValue = "true")
          boolean loopback) {
    public Tls {
      if (certificate.isPresent() != key.isPresent()) {
        throw new IllegalArgumentException("a TLS certificate and its key must be given together");
      }
    }
  }

  /// @throws IllegalArgumentException unless the URL has only a scheme, a host and a port
  static void requireOrigin(String url) {
    boolean valid;
    try {
      valid = url.matches("https?://[^/?#@]+/?") && URI.create(url).getHost() != null;
    } catch (IllegalArgumentException e) {
      valid = false;
    }
    if (!valid) {
      throw new IllegalArgumentException(
          "the public URL must have the form https://HOST[:PORT], not " + url);
    }
  }
}
