package io.skerry.provision.local;

import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.provision.KeyImport;
import io.skerry.provision.NodeFiles;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.launch.BackupDescription;
import io.skerry.provision.launch.MetadataTool;
import io.skerry.provision.launch.StoreBackupSource;
import io.skerry.provision.launch.StoreRestoreListener;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Creates the directory of a standalone server from a backup in an external store. The storage
/// node and the worker join at the server's first start. An interrupted restore can be repeated.
///
/// @param options by default, the server has the address and site of the original
public record StandaloneRestore(
    MetadataTool tool, LocalLayout layout, StandaloneDirectory.Options options) {
  /// The content of [LocalLayout#INITIALIZING] from the start of a restore to the first start.
  private static final String MARK = "restored\n";

  private static final List<String> OUTPUT = List.of("nodes", "identities", "init.yaml");

  /// @param address where the new metadata server listens
  /// @param moved whether existing clients know no server at that address
  public record Result(String address, boolean moved) {}

  /// Returns whether a restore has begun in the directory, and its server has not yet been ready.
  static boolean isMarked(LocalLayout layout) throws IOException {
    Path marker = layout.dir().resolve(LocalLayout.INITIALIZING);
    return Files.isRegularFile(marker) && Files.readString(marker).equals(MARK);
  }

  /// Restores the metadata. Nothing is written to the store or outside the directory.
  ///
  /// @throws ProvisionException if the directory, the backup or the address cannot be used
  public Result run(StoreBackupSource requested, StoreRestoreListener listener) throws IOException {
    requireEmpty();
    NodeFiles.createPrivateDir(layout.dir());
    Path lockFile = layout.dir().resolve(StandaloneFiles.LOCK);
    try (FileChannel lock =
        FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      if (lock.tryLock() == null) {
        throw ProvisionException.of(layout.dir() + " is in use by another server or restore");
      }
      requireEmpty();
      try (KeyImport keys = new KeyImport(layout.masterKey())) {
        Result result = restore(requested.importInto(keys), listener);
        keys.keep();
        return result;
      }
    }
  }

  private void requireEmpty() throws IOException {
    Path dir = layout.dir();
    if (Files.exists(layout.file())) {
      throw ProvisionException.of(
          dir + " already contains a server; choose another --dir, or move that directory aside");
    }
    Set<String> allowed = new HashSet<>(StandaloneFiles.FILES);
    allowed.addAll(List.of("keys", "lock", "hints", "lost+found"));
    if (Files.exists(dir)
        && !isMarked(layout)
        && !StandaloneDirectory.list(dir).stream()
            .allMatch(it -> allowed.contains(String.valueOf(it.getFileName())))) {
      throw ProvisionException.of(dir + " is not empty; choose another --dir");
    }
  }

  private Result restore(StoreBackupSource source, StoreRestoreListener listener)
      throws IOException {
    BackupDescription backup = tool.describe(source);
    List<LocalNode> nodes = plan(backup);
    listener.started(backup);
    DurableFiles.replace(
        layout.dir().resolve(LocalLayout.INITIALIZING), MARK, FileProtection.READABLE);
    for (String name : OUTPUT) {
      LocalLayout.delete(layout.dir().resolve(name));
    }
    Path spec = layout.writeInitSpec(nodes, "admin");
    tool.restore(spec, source.pinnedTo(backup), /* standalone= */ true, listener::warning);
    StandaloneDirectory.syncConfiguration(layout.dir());
    layout.setDisposable(options.isTemporary() && nodes.getFirst().isLoopback());
    layout.write(new LocalLayout.Description(backup.cluster(), nodes, /* demo= */ false));
    String address = nodes.getFirst().address();
    boolean known =
        backup.servers().stream().anyMatch(it -> address.equals(it.address().toString()));
    return new Result(address, !known);
  }

  private List<LocalNode> plan(BackupDescription backup) {
    BackupDescription.Server original =
        backup.servers().stream()
            .filter(it -> options.host().equals(Optional.of(it.address().host())))
            .findFirst()
            .orElse(backup.servers().getFirst());
    HostPort address = original.address();
    String host = options.host().orElse(address.host());
    try {
      return StandaloneNodes.plan(
          List.of(original.name(), backup.storageName(), backup.workerName()),
          host,
          options.port().map(StandaloneNodes::ports).orElseGet(() -> ports(host, address.port())),
          options.site().orElse(original.site()));
    } catch (ProvisionException e) {
      if (options.host().isPresent()) {
        throw e;
      }
      throw ProvisionException.of(
          ("cannot use the original server's address %s (%s); stop the original, or choose another"
                  + " address; for a rehearsal, add: --host localhost --port 0")
              .formatted(address, e.getMessage()));
    }
  }

  /// Clients know only the first port. Where no firewall can depend on the others, those that are
  /// in use are replaced, because the original may have had free ports instead of the usual ones.
  private static List<Integer> ports(String host, int first) {
    List<Integer> ports = new ArrayList<>(StandaloneNodes.ports(first));
    if (host.equals(LocalNode.HOST)) {
      ports
          .subList(1, ports.size())
          .replaceAll(it -> PortRange.isFree(it) ? it : LocalLayout.PORTS.allocate());
    }
    return ports;
  }
}
