package io.skerry.daemon.config;

import io.skerry.transport.net.HostPort;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/// The settings of an S3 gateway: the options of `skerry s3 serve`, or the contents of a standalone
/// server's `gateway/conf/s3.yaml`. The constructor throws [IllegalArgumentException] for invalid
/// values.
public record S3Config(
    @Key(doc = "Whether to run the S3 gateway.", defaultValue = "true") boolean enabled,
    @Key(doc = "Address for S3 clients. Any address other than loopback uses TLS.") HostPort listen,
    Tls tls,
    @Key(doc = "URL that clients use, if it differs from the listen address.")
        Optional<String> publicUrl,
    @Key(doc = "Host name under which BUCKET.domain addresses a bucket.") Optional<String> domain,
    @Key(doc = "Address for metrics and probes, without authentication.")
        Optional<HostPort> statusListen) {
  private static final String HOST_NAME = "[a-z0-9]([a-z0-9.-]*[a-z0-9])?";

  /// The operator's certificate for S3 clients.
  public record Tls(
      @Key(doc = "PEM certificate chain for S3 clients. By default, TLS uses a self-signed one.")
          Optional<Path> certificate,
      @Key(doc = "PEM private key of that certificate, unencrypted.") Optional<Path> key) {
    public Tls {
      if (certificate.isPresent() != key.isPresent()) {
        throw new IllegalArgumentException("a TLS certificate and its key must be given together");
      }
    }
  }

  public S3Config {
    if (publicUrl.filter(it -> !isEndpoint(it)).isPresent()) {
      throw new IllegalArgumentException(
          "the public URL must have the form https://HOST[:PORT], not " + publicUrl.get());
    }
    if (domain.filter(it -> !it.matches(HOST_NAME)).isPresent()) {
      throw new IllegalArgumentException(
          "the domain must be a lower-case host name, not " + domain.get());
    }
  }

  /// Reads and validates the file.
  ///
  /// @throws ConfigException if it is unreadable or invalid
  public static S3Config read(Path file) {
    return ConfigBinder.read(S3Config.class, file);
  }

  private static boolean isEndpoint(String url) {
    try {
      return url.matches("https?://[^/?#@]+/?") && URI.create(url).getHost() != null;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
