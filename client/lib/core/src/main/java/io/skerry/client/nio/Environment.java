package io.skerry.client.nio;

import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.TokenAccess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses the `env` map of `FileSystems.newFileSystem`. All keys are optional; by default the
/// cluster is resolved in the same way as by the CLI.
final class Environment {
  /// An application-supplied {@link ClientConfig}. Cannot be combined with other keys.
  static final String CLIENT = "client";

  /// Path of the configuration file.
  static final String CONFIG = "config";

  /// Identity name. Defaults to `SKERRY_AS`, then to the profile's default.
  static final String IDENTITY = "identity";

  /// Site in which the client runs.
  static final String SITE = "site";

  /// Request timeout, as a {@link Duration} or in seconds.
  static final String TIMEOUT = "timeout";

  /// Memory limit in bytes for file data in flight. Defaults to an eighth of the heap, at most 64
  /// MiB.
  static final String MEMORY = "memoryBytes";

  private static final Set<String> SUPPORTED_KEYS =
      Set.of(CLIENT, CONFIG, IDENTITY, SITE, TIMEOUT, MEMORY);
  private static final long MIN_MEMORY = 4L << 20;
  private static final long MAX_MEMORY = 64L << 20;

  private final Map<String, ?> values;

  /// @throws IllegalArgumentException if a key is unknown, or "client" is combined with another key
  Environment(Map<String, ?> values) {
    this.values = values;
    for (String key : values.keySet()) {
      if (!SUPPORTED_KEYS.contains(key)) {
        throw new IllegalArgumentException(
            "unknown key \"" + key + "\"; supported keys: " + SUPPORTED_KEYS);
      }
    }
    if (values.containsKey(CLIENT) && values.size() > 1) {
      throw new IllegalArgumentException("\"" + CLIENT + "\" cannot be combined with other keys");
    }
  }

  /// Builds the client configuration for the named cluster.
  ClientConfig clientConfig(String cluster) {
    @Nullable Object supplied = values.get(CLIENT);
    if (supplied != null) {
      return value(CLIENT, supplied, ClientConfig.class);
    }
    ProcessEnvironment process = ProcessEnvironment.ofProcess();
    ProcessEnvironment environment =
        text(CONFIG).map(file -> process.with("SKERRY_CONFIG", file)).orElse(process);
    ClientConfig config = TokenAccess.orProfile(environment, text(IDENTITY), cluster);
    config = text(SITE).map(config::withSite).orElse(config);
    @Nullable Object timeout = values.get(TIMEOUT);
    if (timeout != null) {
      config = config.withCallTimeout(duration(timeout));
    }
    return config.withMemoryBytes(memory());
  }

  private static Duration duration(Object timeout) {
    return timeout instanceof Duration duration
        ? duration
        : Duration.ofSeconds(number(TIMEOUT, timeout));
  }

  private long memory() {
    @Nullable Object raw = values.get(MEMORY);
    if (raw != null) {
      return number(MEMORY, raw);
    }
    return Math.max(MIN_MEMORY, Math.min(MAX_MEMORY, Runtime.getRuntime().maxMemory() / 8));
  }

  private Optional<String> text(String key) {
    @Nullable Object raw = values.get(key);
    if (raw == null) {
      return Optional.empty();
    }
    return Optional.of(raw instanceof Path ? raw.toString() : value(key, raw, String.class));
  }

  private static long number(String key, Object raw) {
    try {
      return raw instanceof String text
          ? Long.parseLong(text)
          : value(key, raw, Number.class).longValue();
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("\"" + key + "\" is not a number: " + raw, e);
    }
  }

  private static <T> T value(String key, Object raw, Class<T> type) {
    if (!type.isInstance(raw)) {
      throw new IllegalArgumentException(
          "\"" + key + "\" must be a " + type.getSimpleName() + ", not " + raw.getClass());
    }
    return type.cast(raw);
  }
}
