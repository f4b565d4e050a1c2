package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.model.session.ReservedBytes;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.List;

/// Predicts whether a commit could free enough quota by evicting staged files and trash entries.
public final class QuotaProbe {
  private QuotaProbe() {}

  /// Changes nothing. Also returns true if the trash is too large to examine in one command.
  ///
  /// @param totals the growth to add to the usage of the namespace or of quota directories
  public static boolean fits(
      Overlay state, Caller caller, List<ReservedBytes> totals, long nowNanos) {
    Command commit =
        overlay -> {
          totals.forEach(it -> grow(overlay, it, nowNanos));
          return Outcome.done();
        };
    Overlay rejected = new Overlay(state);
    Outcome outcome = NamespaceUsage.apply(commit, rejected, state);
    if (outcome instanceof Outcome.Rejected) {
      outcome =
          NamespaceUsage.reclaimAndRetry(commit, outcome, rejected, new Overlay(state), caller);
    }
    return !(outcome instanceof Outcome.Rejected it && it.code() == ErrorCode.QUOTA_EXCEEDED);
  }

  private static void grow(Overlay state, ReservedBytes total, long nowNanos) {
    int namespace = total.namespace();
    // Evictions take their namespace and time from a changed inode.
    state
        .get(Inode.key(namespace, InodeId.ROOT))
        .ifPresent(it -> state.put(it.withCtime(nowNanos)));
    if (total.scope() == ReservedBytes.NAMESPACE) {
      state.add(Counter.Kind.BYTES_LIVE, namespace, total.growth());
    } else if (total.scope() > 0) {
      state
          .get(DirectoryQuota.key(namespace, new InodeId(total.scope())))
          .ifPresent(row -> state.put(row.plus(total.growth(), 0)));
    }
  }
}
