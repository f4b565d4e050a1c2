package io.skerry.cli.shell;

import java.util.Optional;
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
      paramLabel = "SECONDS",
      scope = ScopeType.INHERIT,
      description = "Timeout per request, including retries (default: 30).")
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
}
