package io.skerry.metadata.rules.quota;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Charges the data that a command removes from a file to the file's newest version, which keeps
/// it. Appending therefore costs nothing, and overwriting a range costs that range.
public final class VersionCharges {
  private VersionCharges() {}

  /// @param overlay the command's changes, including its new versions
  /// @param before the state before the command
  @SuppressWarnings("unchecked") // keys of the extent table are RowKey<Extent>
  public static void apply(Overlay overlay, StateReader before) {
    Map<RowKey<Inode>, Map<ChunkId, Long>> lost = new TreeMap<>();
    overlay
        .changed(Table.EXTENT)
        .forEach((key, row) -> {
          before.get((RowKey<Extent>) key).ifPresent(it -> add(lost, it, 1));
          row.ifPresent(it -> add(lost, (Extent) it, -1));
        });
    lost.forEach((key, chunks) -> {
      long bytes = chunks.values().stream().mapToLong(it -> Math.max(0, it)).sum();
      if (bytes > 0) {
        before
            .get(key)
            .filter(it -> !isCompacted(overlay, it))
            .ifPresent(file -> charge(overlay, file, bytes));
      }
    });
  }

  private static void add(Map<RowKey<Inode>, Map<ChunkId, Long>> lost, Extent extent, long sign) {
    lost.computeIfAbsent(Inode.key(extent.namespace(), extent.inode()), _ -> new TreeMap<>())
        .merge(extent.chunk(), sign * extent.length(), Long::sum);
  }

  private static boolean isCompacted(Overlay overlay, Inode file) {
    return overlay
        .get(file.key())
        .filter(it -> it.version() == file.version() && it.fileKey() != 0)
        .isPresent();
  }

  private static void charge(Overlay state, Inode file, long bytes) {
    List<Long> quotas = quotas(state, file);
    if (quotas.isEmpty() || !state.hasFormat(FormatLevel.RELEASE_0_2)) {
      return;
    }
    for (FileVersion version : state.scan(FileVersion.of(file.namespace(), file.id()), 1)) {
      Inode then = RestorePointLookup.inodeOf(state, version);
      long total =
          Math.min(version.charge().bytes() + bytes, then.size() - then.extras().holeBytes());
      if (total > version.charge().bytes()) {
        RestorePoints.update(state, version.withCharge(new FileVersion.Charge(total, quotas)));
      }
    }
  }

  /// Returns the quotas that limit the bytes of a file, innermost first.
  public static List<Long> quotas(StateReader state, Inode file) {
    List<Long> quotas = new ArrayList<>();
    for (long id = file.extras().quota(); id != 0; ) {
      Optional<DirectoryQuota> row =
          state.get(DirectoryQuota.key(file.namespace(), new InodeId(id)));
      row.filter(it -> it.limits().bytes() != 0)
          .ifPresent(it -> quotas.add(it.directory().value()));
      id = row.map(DirectoryQuota::outer).orElse(0L);
    }
    if (state
        .get(Namespace.key(file.namespace()))
        .filter(it -> it.quota().bytes() != 0)
        .isPresent()) {
      quotas.add(FileVersion.Charge.NAMESPACE);
    }
    return quotas;
  }
}
