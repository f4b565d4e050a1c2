package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.fs.UndoChange;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.history.ProtectedHistory;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.quota.VersionCharges;
import io.skerry.metadata.rules.version.VersionRetention;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Optional;

/// Keeps files and their versions together within the byte quotas, and a namespace's versions
/// within its history limits. Runs after [CommandCompletion], which creates the versions.
final class VersionQuotas {
  /// The oldest versions of a quota that one command examines.
  private static final int MAX_SCANNED = 512;

  private VersionQuotas() {}

  private record Usage(String subject, long limit, long files, long versions) {
    boolean isExceeded() {
      return versions > 0 && files + versions > limit;
    }
  }

  /// Evicts the versions that give way to a command which writes data.
  ///
  /// @param overlay the command's changes
  /// @return the rejection if that does not suffice; the caller must then discard the changes
  static Optional<Outcome> enforce(Overlay overlay, Caller caller, Command command) {
    // An undo only exchanges data for that of a version, and must not evict the next one.
    if (!caller.isLimited()
        || command instanceof UndoChange
        || !(command instanceof ClientCommand client
            && client.properties().space() == SpaceUse.USES)) {
      return Optional.empty();
    }
    for (Inode file : written(overlay)) {
      for (long quota : VersionCharges.quotas(overlay, file)) {
        Usage usage = makeRoom(overlay, caller, file, quota);
        if (usage.isExceeded()) {
          return Optional.of(
              Outcome.rejected(
                  ErrorCode.QUOTA_EXCEEDED,
                  "%s is limited to %d bytes; files would use %d, and their versions %d; %s"
                      .formatted(
                          usage.subject(),
                          usage.limit(),
                          usage.files(),
                          usage.versions(),
                          ProtectedHistory.ADVICE)));
        }
      }
      if (!fitsHistoryLimits(overlay, caller, file)) {
        return Optional.of(
            Outcome.rejected(
                ErrorCode.NO_SPACE,
                "The namespace's history has reached its limit; " + ProtectedHistory.ADVICE));
      }
    }
    return Optional.empty();
  }

  private static List<Inode> written(Overlay overlay) {
    return overlay.changed(Table.EXTENT).values().stream()
        .flatMap(Optional::stream)
        .map(row -> Inode.key(((Extent) row).namespace(), ((Extent) row).inode()))
        .distinct()
        .flatMap(key -> overlay.get(key).stream())
        .toList();
  }

  private static Usage makeRoom(Overlay overlay, Caller caller, Inode file, long quota) {
    int namespace = file.namespace();
    Usage usage = usage(overlay, namespace, quota);
    if (!usage.isExceeded()) {
      return usage;
    }
    VersionRetention retention = new VersionRetention(overlay, namespace);
    for (FileVersion version :
        RestorePointLookup.versions(
            overlay, RestorePointIndex.byQuota(namespace, quota), MAX_SCANNED)) {
      if (usage.isExceeded()
          && ProtectedHistory.givesWay(version, caller.uid(), file.times().ctimeNanos())) {
        retention.delete(List.of(version.generation()));
        usage = usage(overlay, namespace, quota);
      }
    }
    overlay.runDeferred();
    return usage;
  }

  private static Usage usage(StateReader state, int namespace, long quota) {
    if (quota == FileVersion.Charge.NAMESPACE) {
      return new Usage(
          "The namespace",
          state.get(Namespace.key(namespace)).orElseThrow().quota().bytes(),
          state.counter(Counter.Kind.BYTES_LIVE, namespace),
          state.counter(Counter.Kind.VERSION_BYTES, namespace));
    }
    InodeId directory = new InodeId(quota);
    DirectoryQuota row = state.get(DirectoryQuota.key(namespace, directory)).orElseThrow();
    String name =
        state.get(Inode.key(namespace, directory)).map(it -> it.extras().name()).orElse("");
    return new Usage(
        "The directory \"" + name + '"', row.limits().bytes(), row.bytes(), row.versionBytes());
  }

  /// History shrinks only some time after an eviction, so above a limit each new version displaces
  /// two others.
  private static boolean fitsHistoryLimits(Overlay overlay, Caller caller, Inode file) {
    int namespace = file.namespace();
    if (overlay.changed(Table.FILE_VERSION).isEmpty()
        || !overlay
            .get(Namespace.key(namespace))
            .orElseThrow()
            .history()
            .isExceededBy(
                overlay.counter(Counter.Kind.HISTORY_BYTES, namespace),
                overlay.counter(Counter.Kind.HISTORY_ROWS, namespace))) {
      return true;
    }
    List<FileVersion> oldest =
        RestorePointLookup.versions(overlay, RestorePointIndex.versions(namespace), MAX_SCANNED);
    List<Long> displaced =
        oldest.stream()
            .filter(it -> ProtectedHistory.givesWay(it, caller.uid(), file.times().ctimeNanos()))
            .limit(2)
            .map(FileVersion::generation)
            .toList();
    new VersionRetention(overlay, namespace).delete(displaced);
    overlay.runDeferred();
    return !displaced.isEmpty() || oldest.isEmpty();
  }
}
