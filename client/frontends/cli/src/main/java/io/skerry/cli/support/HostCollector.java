package io.skerry.cli.support;

import io.skerry.cli.config.FailureReason;
import io.skerry.daemon.config.ConfigException;
import io.skerry.daemon.config.ConfigTemplate;
import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.config.StorageConfig;
import io.skerry.daemon.config.WorkerConfig;
import io.skerry.json.Json;
import io.skerry.provision.ServerRole;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Adds facts about this host and its servers. Reads only files that it names, never a whole
/// directory, and neither the environment nor command lines.
record HostCollector(Bundle bundle, Duration timeout) {
  private static final int MAX_LOG_BYTES = 4 << 20;
  private static final int MAX_OUTPUT_BYTES = 16 << 20;

  /// Reaches `standalone/nodes/m1` from the directory of an installation.
  private static final int MAX_DEPTH = 3;

  private static final List<String> PROPERTIES =
      List.of("os.name", "os.version", "os.arch", "java.vendor", "java.runtime.version");
  private static final List<String> SYSTEM_FILES =
      List.of(
          "/etc/os-release", "/proc/meminfo", "/proc/loadavg", "/proc/uptime", "/proc/diskstats");

  void addSystem() {
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("processors", Runtime.getRuntime().availableProcessors());
    PROPERTIES.forEach(name -> facts.put(name, System.getProperty(name, "")));
    bundle.add("host/system.json", () -> Json.text(facts));
    SYSTEM_FILES.stream()
        .map(Path::of)
        .forEach(file -> bundle.add("host/" + file.getFileName(), () -> Files.readString(file)));
    bundle.add("host/df.txt", () -> execute("df", "-Pkl"));
    bundle.add(
        "host/journal.log",
        () ->
            withoutAudit(
                execute(
                    "journalctl",
                    "--unit=skerry*",
                    "--lines=20000",
                    "--output=with-unit",
                    "--all",
                    "--quiet")));
  }

  /// Adds the servers in or below these directories.
  void addServers(List<Path> roots) {
    Set<String> names = new HashSet<>();
    roots.forEach(root -> search(root, 0, names));
    if (names.isEmpty()) {
      bundle.skip("servers", "none found in " + roots + "; run on a server, or specify --dir");
    }
  }

  private void search(Path dir, int depth, Set<String> names) {
    for (ServerRole role : ServerRole.values()) {
      Path config = dir.resolve("conf").resolve(role.label() + ".yaml");
      if (Files.exists(config)) {
        String prefix = uniquePrefix(dir, names);
        addServer(prefix, role, config);
        addLog(prefix, dir.resolve("log/server.log"));
        return;
      }
    }
    if (Files.exists(dir.resolve("standalone.log"))) {
      addLog(uniquePrefix(dir, names), dir.resolve("standalone.log"));
    }
    if (depth < MAX_DEPTH && Files.isDirectory(dir)) {
      try (Stream<Path> children = Files.list(dir)) {
        children.sorted().forEach(child -> search(child, depth + 1, names));
      } catch (IOException | UncheckedIOException e) {
        bundle.skip("servers in " + dir, FailureReason.describe(e));
      }
    }
  }

  private static String uniquePrefix(Path dir, Set<String> names) {
    String base = String.valueOf(dir.getFileName()).replaceAll("[^\\w-]", "");
    String name = base;
    for (int i = 2; !names.add(name); i++) {
      name = base + '-' + i;
    }
    return "servers/" + name + '/';
  }

  private void addServer(String prefix, ServerRole role, Path file) {
    try {
      switch (role) {
        case METADATA ->
            addConfigured(prefix, MetadataConfig.read(file), MetadataConfig::statusListen);
        case STORAGE ->
            addConfigured(prefix, StorageConfig.read(file), StorageConfig::statusListen);
        case WORKER -> addConfigured(prefix, WorkerConfig.read(file), WorkerConfig::statusListen);
      }
    } catch (ConfigException e) {
      // The message can quote the file.
      bundle.skip(
          prefix + "config.yaml",
          file + " is unreadable or invalid, so the server was not queried");
    }
  }

  /// Renders the parsed configuration, which omits the user's comments.
  private <C extends Record> void addConfigured(
      String prefix, C config, Function<C, HostPort> status) {
    bundle.add(prefix + "config.yaml", () -> ConfigTemplate.render(config));
    bundle.add(prefix + "metrics.txt", () -> fetch(status.apply(config), "/metrics"));
    bundle.add(prefix + "health.json", () -> fetch(status.apply(config), "/health"));
  }

  private String fetch(HostPort address, String page) throws IOException {
    var http =
        (HttpURLConnection)
            URI.create("http://" + address + page).toURL().openConnection(Proxy.NO_PROXY);
    int millis = Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
    http.setConnectTimeout(millis);
    http.setReadTimeout(millis);
    http.setInstanceFollowRedirects(false);
    try (InputStream in =
        http.getResponseCode() == HttpURLConnection.HTTP_UNAVAILABLE
            ? http.getErrorStream()
            : http.getInputStream()) {
      return read(Objects.requireNonNullElse(in, InputStream.nullInputStream()));
    } finally {
      http.disconnect();
    }
  }

  /// Servers under systemd have no log file.
  private void addLog(String prefix, Path file) {
    if (!Files.notExists(file)) {
      bundle.add(prefix + file.getFileName(), () -> withoutAudit(tail(file)));
    }
  }

  /// Does not follow a link, with which the server's account could make root read any file.
  private static String tail(Path file) throws IOException {
    try (var channel = Files.newByteChannel(file, LinkOption.NOFOLLOW_LINKS)) {
      long start = Math.max(0, channel.size() - MAX_LOG_BYTES);
      String text = read(Channels.newInputStream(channel.position(start)));
      // A partial line could hold a secret without the prefix that identifies it.
      return start == 0 ? text : text.replaceFirst("[^\n]*\n?", "");
    }
  }

  /// Audit records name the files that users access.
  private static String withoutAudit(String log) {
    return log.lines()
        .filter(line -> !line.contains("\"logger\":\"audit\""))
        .collect(Collectors.joining("\n", "", "\n"));
  }

  private String execute(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    CompletableFuture.delayedExecutor(timeout.toSeconds(), TimeUnit.SECONDS)
        .execute(process::destroyForcibly);
    try (InputStream in = process.getInputStream()) {
      String output = read(in);
      if (output.isBlank()) {
        throw new IOException(command[0] + " found nothing that this user may read");
      }
      if (in.read() < 0 && process.waitFor() != 0) {
        throw new IOException(
            command[0] + " failed: " + withoutAudit(output).lines().findFirst().orElse(""));
      }
      return output;
    } finally {
      process.destroyForcibly();
    }
  }

  private static String read(InputStream in) throws IOException {
    return new String(in.readNBytes(MAX_OUTPUT_BYTES), StandardCharsets.UTF_8);
  }
}
