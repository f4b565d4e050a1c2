package io.skerry.daemon.config;

import io.skerry.transport.net.HostPort;
import java.nio.file.Path;
import java.util.Optional;

/// The settings of an S3 gateway: the options of `skerry s3 serve`, or the contents of a standalone
/// server's `gateway/conf/s3.yaml`. The constructor throws [IllegalArgumentException] for invalid
/// values.
public record S3Config(
    @Key(doc = "Whether to run the S3 gateway.", defaultValue = "true") boolean enabled,
    @Key(doc = "Address for S3 clients.") HostPort listen,
    GatewayConfig.Tls tls,
    @Key(doc = "URL that clients use, if it differs from the listen address.")
        Optional<String> publicUrl,
    @Key(doc = "Host name under which BUCKET.domain addresses a bucket.") Optional<String> domain,
    @Key(doc = "Address for metrics and probes, without authentication.")
        Optional<HostPort> statusListen)
    implements GatewayConfig {
  private static final String HOST_NAME = "[a-z0-9]([a-z0-9.-]*[a-z0-9])?";

  public S3Config {
    publicUrl.ifPresent(GatewayConfig::requireOrigin);
    if (domain.filter(it -> !it.matches(HOST_NAME)).isPresent()) {
      throw new IllegalArgumentException(
          "the domain must be a lower-case host name, not " + domain.get());
    }
  }

  /// Returns the same settings with `tls.loopback` off.
  public S3Config withoutLoopbackTls() {
    return new S3Config(
        enabled,
        listen,
        new Tls(tls.certificate(), tls.key(), false),
        publicUrl,
        domain,
        statusListen);
  }

  /// Reads and validates the file.
  ///
  /// @throws ConfigException if it is unreadable or invalid
  public static S3Config read(Path file) {
    return ConfigBinder.read(S3Config.class, file);
  }
}
