package io.skerry.metadata.command.quota;

import io.skerry.metadata.command.batch.QuotaProbe;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.session.ReservedBytes;
import io.skerry.metadata.rules.chunk.Reservations;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Adds the reservations of one request tentatively, and checks them against the quotas.
///
/// A chunk that overwrites existing data needs no free quota, because its commit frees as much as
/// it adds. All reservations together are still limited to the size of the quota.
final class ReservationAttempt {
  /// Each user's quota for chunks that could belong to any quota directory.
  private static final long MAX_UNKNOWN_BYTES = 256 << 20;

  private final Overlay state;
  private final Namespace namespace;
  private final long visibleSession;
  private final long unknownScope;
  private final Map<Long, Quota> quotas = new LinkedHashMap<>();

  /// @param subject starts a sentence
  /// @param used committed bytes
  /// @param grows whether this request adds growth
  record Quota(long scope, String subject, long limit, long used, boolean grows) {}

  /// @param state receives the reservations
  /// @param visibleSession whose earlier reservations count; see [ReservedBytes#session]
  ReservationAttempt(Overlay state, Namespace namespace, int uid, long visibleSession) {
    this.unknownScope = ReservedBytes.unknownFiles(uid);
    this.state = state;
    this.namespace = namespace;
    this.visibleSession = visibleSession;
  }

  /// @param target a result of [UploadTargets#find]
  void add(Allocation allocation, ReserveChunks.Upload upload, Optional<Inode> target) {
    int overwritten =
        target.filter(it -> !it.isDirectory()).map(it -> overwritten(it, upload)).orElse(0);
    int growth = upload.bytes() - overwritten;
    List<Long> scopes = new ArrayList<>();
    for (Quota quota : quotasOf(target, growth > 0)) {
      if (quota.limit() != 0) {
        scopes.add(quota.scope());
        quotas.merge(quota.scope(), quota, (old, added) -> old.grows() ? old : added);
      }
    }
    if (overwritten > 0 && !scopes.isEmpty()) {
      scopes.add(target.orElseThrow().id().value());
    }
    Reservations.add(
        state,
        allocation.withReservation(new Allocation.Reservation(upload.bytes(), growth, scopes)));
  }

  /// Each byte of the file can be claimed by only one chunk.
  private int overwritten(Inode file, ReserveChunks.Upload upload) {
    ReservedBytes others = reserved(file.id().value());
    long unclaimed = file.size() - file.extras().holeBytes() - (others.bytes() - others.growth());
    long overlap = upload.end() == 0 ? 0 : file.size() - (upload.end() - upload.bytes());
    return Math.clamp(Math.min(overlap, unclaimed), 0, upload.bytes());
  }

  private List<Quota> quotasOf(Optional<Inode> target, boolean grows) {
    List<Quota> all = new ArrayList<>();
    for (long id = target.map(it -> it.extras().quota()).orElse(0L); id != 0; ) {
      DirectoryQuota row =
          state.get(DirectoryQuota.key(namespace.id(), new InodeId(id))).orElseThrow();
      String name =
          state
              .get(Inode.key(namespace.id(), row.directory()))
              .map(it -> "\"" + it.extras().name() + '"')
              .orElse("(deleted)");
      all.add(new Quota(id, "The directory " + name, row.limits().bytes(), row.bytes(), grows));
      id = row.outer();
    }
    if (target.isEmpty() && Reservations.hasDirectoryQuotas(state, namespace.id())) {
      String subject = "Data for paths that cannot be written";
      all.add(new Quota(unknownScope, subject, MAX_UNKNOWN_BYTES, 0, grows));
    }
    long used = state.counter(Counter.Kind.BYTES_LIVE, namespace.id());
    all.add(
        new Quota(
            ReservedBytes.NAMESPACE, "The namespace", namespace.quota().bytes(), used, grows));
    return all;
  }

  private ReservedBytes reserved(long scope) {
    return Reservations.total(state, namespace.id(), scope, visibleSession);
  }

  /// Returns the quotas that the reservations exceed, innermost first.
  List<Quota> exceeded(Caller caller, long nowNanos) {
    List<Quota> full = quotas.values().stream().filter(this::lacksFreeBytes).toList();
    if (!full.isEmpty()
        && !QuotaProbe.fits(
            state, caller, full.stream().map(it -> reserved(it.scope())).toList(), nowNanos)) {
      return full;
    }
    return quotas.values().stream()
        .filter(it -> reserved(it.scope()).bytes() > Math.max(it.limit(), it.used()))
        .toList();
  }

  private boolean lacksFreeBytes(Quota quota) {
    return quota.grows() && quota.used() + reserved(quota.scope()).growth() > quota.limit();
  }

  String describe(Quota quota) {
    return "%s is limited to %d bytes; it uses %d, and uploads in progress need %d"
        .formatted(quota.subject(), quota.limit(), quota.used(), reserved(quota.scope()).bytes());
  }
}
