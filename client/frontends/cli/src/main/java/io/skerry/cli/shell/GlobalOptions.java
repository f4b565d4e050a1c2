package io.skerry.cli.shell;

import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/// Options that every command accepts, before or after the command name.
public final class GlobalOptions {
  @Option(
      names = {"-C", "--cluster"},
      paramLabel = "CLUSTER",
      scope = ScopeType.INHERIT,
      description = "Profile name in the configuration file, or host:port[,host:port].")
  private Optional<String> cluster = Optional.empty();

  @Option(
      names = "--as",
      paramLabel = "IDENTITY",
      scope = ScopeType.INHERIT,
      description = "Identity to use instead of the profile's default.")
  private Optional<String> as = Optional.empty();

  @Option(
      names = "--site",
      paramLabel = "SITE",
      scope = ScopeType.INHERIT,
      description =
          "Location of this client (SITE or SITE/RACK), used to read the nearest replica and"
              + " minimize cross-site traffic.")
  private Optional<String> site = Optional.empty();

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = TimeoutConverter.class,
      scope = ScopeType.INHERIT,
      description =
          "Timeout per request, including retries: seconds, or with a unit as in 2s or 1m (default:"
              + " 30s).")
  private Optional<Integer> timeout = Optional.empty();

  @Option(
      names = "--help",
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Show this help.")
  private boolean help;

  public Optional<String> cluster() {
    return cluster;
  }

  public Optional<String> as() {
    return as;
  }

  public Optional<String> site() {
    return site;
  }

  public Optional<Integer> timeoutSeconds() {
    return timeout;
  }

  public boolean help() {
    return help;
  }

  /// Converts a number of seconds or a duration with a unit to seconds.
  static final class TimeoutConverter implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      long seconds =
          text.matches("-?[0-9]{1,18}")
              ? Long.parseLong(text)
              : Quantity.parseDuration(text).toSeconds();
      if (seconds < 1) {
        throw CommandException.usage("--timeout must be at least 1 second");
      }
      if (seconds > Integer.MAX_VALUE) {
        throw CommandException.usage("--timeout is too long: " + text);
      }
      return (int) seconds;
    }
  }
}
