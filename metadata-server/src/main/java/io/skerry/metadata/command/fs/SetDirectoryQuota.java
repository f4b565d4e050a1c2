package io.skerry.metadata.command.fs;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.InodeExtras;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.quota.QuotaScanWalk;
import io.skerry.metadata.rules.quota.QuotaTrees;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.Optional;

/// Sets the quota of a directory tree. Existing data above the limit is unaffected, and usage is
/// still tracked after the limits are removed. Outcome: the inode ID.
///
/// @param limits the limits, where 0 means unlimited
public record SetDirectoryQuota(Caller caller, FileTarget directory, Namespace.Quota limits)
    implements NamespaceCommand {
  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.ADMINISTRATION, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (!caller.provisionsNamespace()) {
      Permissions.requireSuperuser(caller);
    }
    Namespaces.requireOwnPolicy(state, directory.namespace());
    if (limits.bytes() < 0 || limits.inodes() < 0) {
      throw invalid("A quota must not be negative");
    }
    Inode inode = FileTypeChecks.requireDirectory(new PathWalk(state, caller).resolve(directory));
    if (inode.id().equals(InodeId.ROOT)) {
      throw invalid(
          "Use the namespace quota for a root directory: skerry namespace set NAME"
              + " quota-bytes=SIZE");
    }
    var recorded = new InodeExtras.Limits(limits.bytes(), limits.inodes());
    inode = inode.withExtras(inode.extras().withLimits(recorded));
    state.put(inode);
    Optional<DirectoryQuota> existing =
        state.get(DirectoryQuota.key(inode.namespace(), inode.id()));
    if (existing.isPresent()) {
      state.put(existing.get().withLimits(limits));
    } else if (!limits.equals(Namespace.Quota.NONE)) {
      long outer = inode.extras().quota();
      state.put(DirectoryQuota.of(inode.namespace(), inode.id(), outer, limits));
      state.add(Counter.Kind.DIRECTORY_QUOTAS, 0, 1);
      startScan(state, inode);
    }
    return Outcome.done(inode.id().value());
  }

  private static void startScan(Overlay state, Inode top) throws RejectedException {
    long quota = top.id().value();
    QuotaScanWalk walk = new QuotaScanWalk(state, quota, QuotaTrees.MAX_REASSIGNED);
    if (walk.assign(top, quota)) {
      if (walk.hasUnvisitedLinks()) {
        throw new RejectedException(
            ErrorCode.CROSS_NAMESPACE,
            "A file in the directory has a hard link outside it; replace the link with a copy");
      }
      return;
    }
    if (QuotaScanWalk.scannedDirectory(state, top.namespace()) != 0) {
      throw invalid("Another quota scan is running in this namespace; try again later");
    }
    state.put(new Counter(Counter.Kind.QUOTA_SCAN_DIRECTORY, top.namespace(), quota));
  }
}
