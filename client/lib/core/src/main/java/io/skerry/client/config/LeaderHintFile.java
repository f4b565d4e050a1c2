package io.skerry.client.config;

import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Persists leader hints as lines of `address scope`, plus `=version address,address` for the
/// server list. Several clients share the file, so each write keeps what the others have saved. I/O
/// errors are ignored, because the configured servers remain.
public final class LeaderHintFile implements LeaderHints {
  private static final int MAX_SCOPES = 64;

  private final Path path;
  private static final String SERVERS_PREFIX = "=";

  private final Map<String, String> leaders = new ConcurrentHashMap<>();
  private volatile Servers servers = new Servers(0, List.of());

  /// Loads the hints in a file, if it exists. The result is thread-safe.
  public LeaderHintFile(Path path) {
    this.path = path;
    read();
  }

  private void read() {
    try {
      for (String line : Files.readAllLines(path)) {
        int space = line.indexOf(' ');
        if (line.startsWith(SERVERS_PREFIX)) {
          servers = servers(line.substring(SERVERS_PREFIX.length()));
        } else if (space > 0) {
          leaders.put(line.substring(space + 1), line.substring(0, space));
        }
      }
    } catch (IOException | UncheckedIOException e) {
      // Nothing has been saved yet.
    }
  }

  @Override
  public Optional<String> leader(String scope) {
    return Optional.ofNullable(leaders.get(scope));
  }

  @Override
  public synchronized void saveLeader(String scope, String address) {
    if (address.equals(leaders.get(scope)) || leaders.size() >= MAX_SCOPES) {
      return;
    }
    read();
    leaders.put(scope, address);
    write();
  }

  @Override
  public Servers servers() {
    return servers;
  }

  private static Servers servers(String text) {
    int space = text.indexOf(' ');
    try {
      return new Servers(
          Long.parseLong(text.substring(0, Math.max(0, space))),
          List.of(text.substring(space + 1).split(",")));
    } catch (NumberFormatException e) {
      return new Servers(0, List.of());
    }
  }

  @Override
  public synchronized void saveServers(Servers known) {
    read();
    servers = known;
    write();
  }

  private void write() {
    StringBuilder text = new StringBuilder();
    if (!servers.addresses().isEmpty()) {
      text.append(SERVERS_PREFIX).append(servers.version()).append(' ');
      text.append(String.join(",", servers.addresses())).append('\n');
    }
    leaders.forEach((key, value) -> text.append(value).append(' ').append(key).append('\n'));
    try {
      Path dir = path.toAbsolutePath().getParent();
      // A wiped local cluster must not reappear as a directory that nobody trusts.
      if (dir != null && !dir.endsWith(LocalClusterFile.DIR)) {
        Files.createDirectories(dir);
      }
      DurableFiles.replaceWithoutSync(path, text.toString(), FileProtection.READABLE);
    } catch (IOException e) {
      // Best effort: the next process discovers the leader again.
    }
  }
}
