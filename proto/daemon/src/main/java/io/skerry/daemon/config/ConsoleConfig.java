package io.skerry.daemon.config;

import io.skerry.transport.net.HostPort;
import java.nio.file.Path;
import java.util.Optional;

/// The settings of a shared console: the options of `skerry console --shared`, or the contents of a
/// standalone server's `gateway/conf/console.yaml`. The constructor throws
/// [IllegalArgumentException] for invalid values.
public record ConsoleConfig(
    @Key(doc = "Whether to run the shared console.", defaultValue = "true") boolean enabled,
    @Key(doc = "Address for browsers.") HostPort listen,
    GatewayConfig.Tls tls,
    @Key(doc = "HTTPS URL that people use, if it differs from the listen address.")
        Optional<String> publicUrl)
    implements GatewayConfig {
  public ConsoleConfig {
    publicUrl.ifPresent(GatewayConfig::requireOrigin);
    if (publicUrl
        .filter(it -> !it.matches("https:.*|http://(localhost|127.0.0.1)(:\\d+)?/?"))
        .isPresent()) {
      throw new IllegalArgumentException("the public URL must begin with https://");
    }
  }

  /// Returns the same settings with `tls.loopback` off.
  public ConsoleConfig withoutLoopbackTls() {
    return new ConsoleConfig(
        enabled, listen, new Tls(tls.certificate(), tls.key(), false), publicUrl);
  }

  /// Reads and validates the file.
  ///
  /// @throws ConfigException if it is unreadable or invalid
  public static ConsoleConfig read(Path file) {
    return ConfigBinder.read(ConsoleConfig.class, file);
  }
}
