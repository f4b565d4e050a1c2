package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.share.Restrictions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.VersionPolicy;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/// Gives a file the data and modification time of an earlier data version, from a file version or a
/// snapshot. No data is copied. Outcome: the inode ID.
///
/// @param version the data version that the file must still have
record RevertContent(
    long nowNanos, Caller caller, FileTarget target, long version, FeedBatch.Prior prior)
    implements Command {

  @Override
  public Outcome execute(Overlay state) throws RejectedException {

    Inode file = FileTypeChecks.requireRegular(new PathWalk(state, caller).resolve(target));
    Permissions.require(state, caller, file, Permissions.WRITE);
    if (file.version() != version) {
      throw new RejectedException(ErrorCode.VERSION_CONFLICT);
    }
    Optional<Inode> source = prior.empty() ? Optional.empty() : Optional.of(source(state, file));
    new FileContent(state, file, nowNanos).removeRange(0, Long.MAX_VALUE);
    Inode written =
        file.withOwnership(Permissions.afterWrite(caller, file.ownership()))
            .withContent(
                state.versionFloor(file),
                source.map(Inode::size).orElse(0L),
                source.map(it -> it.times().mtimeNanos()).orElse(nowNanos),
                nowNanos);
    if (source.isPresent()) {
      int _ = new FileContent(state, source.get(), nowNanos).cloneInto(file);
      written = Restrictions.of(state, source.get()).applyTo(state, caller, written);
    }
    state.put(written);
    return Outcome.done(file.id().value());
  }

  private Inode source(Overlay state, Inode file) throws RejectedException {
    InodeId id =
        inVersions(state, file)
            .or(() -> inSnapshots(state, file))
            .orElseThrow(() -> new RejectedException(ErrorCode.NOT_FOUND));
    Inode source = HistoryView.of(state).get(Inode.key(file.namespace(), id)).orElseThrow();
    if (!new HistoryPermissions(state, caller).isAllowed(source, Permissions.READ)) {
      throw new RejectedException(
          ErrorCode.PERMISSION_DENIED, "you may not read its earlier content");
    }
    return source;
  }

  private Optional<InodeId> inVersions(Overlay state, Inode file) {
    return newestUpToPrior(
            state.scan(FileVersion.of(file.namespace(), file.id()), 2 * VersionPolicy.MAX_COUNT),
            it -> RestorePointLookup.inodeOf(state, it).version())
        .map(it -> new InodeId(it.generation()).inView(InodeId.FILE_VERSION_VIEW));
  }

  private Optional<InodeId> inSnapshots(Overlay state, Inode file) {
    StateReader history = HistoryView.of(state);
    return newestUpToPrior(
        RestorePointLookup.snapshots(state.forHistory(), file.namespace()).stream()
            .map(it -> file.id().inView(it.view()))
            .toList(),
        id ->
            history
                .get(Inode.key(file.namespace(), id))
                .map(Inode::version)
                .orElse(Long.MAX_VALUE));
  }

  /// Returns the state that has the prior version, without reading older ones.
  private <T> Optional<T> newestUpToPrior(List<T> newestFirst, ToLongFunction<T> versionOf) {
    for (T candidate : newestFirst) {
      long found = versionOf.applyAsLong(candidate);
      if (found <= prior.version()) {
        return Optional.of(candidate).filter(_ -> found == prior.version());
      }
    }
    return Optional.empty();
  }
}
