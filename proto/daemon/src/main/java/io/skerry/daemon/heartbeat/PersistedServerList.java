package io.skerry.daemon.heartbeat;

import io.skerry.proto.rpc.ServerList;
import io.skerry.transport.net.ChannelResolver;
import io.skerry.transport.net.KnownServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The metadata servers as a node knows them. It keeps them in a file, the version and then one
/// address a line, so that it finds the cluster after a restart though all that it was configured
/// with are gone. A file that cannot be read or written costs no more than that.
public final class PersistedServerList {
  private static final Logger LOG = LoggerFactory.getLogger(PersistedServerList.class);
  private static final String FILE = "metadata-servers";

  private final Path file;
  private final Executor writer;
  private final KnownServers known;

  /// @param directory where the node may keep a file
  public PersistedServerList(List<String> configured, Path directory) {
    this(configured, directory, Runnable::run);
  }

  /// @param writer runs the writes of the file, one at a time
  public PersistedServerList(List<String> configured, Path directory, Executor writer) {
    this.writer = writer;
    this.file = directory.resolve(FILE);
    this.known = new KnownServers(configured, read());
  }

  /// Where to look for a leader, the likeliest first; never empty.
  public List<String> all() {
    return known.all();
  }

  /// Takes note of what a metadata server says.
  public synchronized void learn(ServerList list) {
    List<String> before = known.told().addresses();
    if (known.learn(list) && !known.told().addresses().equals(before)) {
      LOG.atInfo().addKeyValue("servers", known.told().addresses()).log("metadata servers changed");
      writer.execute(() -> write(known.told()));
    }
    ChannelResolver.lookAhead(known.told().addresses());
  }

  private KnownServers.Told read() {
    try {
      List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
      String first = lines.isEmpty() ? "" : lines.get(0);
      long version = first.matches("[0-9]{1,18}") ? Long.parseLong(first) : 0;
      return new KnownServers.Told(version, lines);
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("error", e.toString()).log("cannot read the metadata server list");
      return new KnownServers.Told(0, List.of());
    }
  }

  private void write(KnownServers.Told told) {
    List<String> lines = new ArrayList<>();
    lines.add(Long.toString(told.version()));
    lines.addAll(told.addresses());
    try {
      Path fresh = file.resolveSibling(FILE + ".next");
      Files.write(fresh, lines);
      Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("error", e.toString()).log("cannot save the metadata server list");
    }
  }
}
