package io.skerry.metadata.command.staging;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.OptionalLong;

/// Clones ranges of another file into a staged file, stopping at a work limit. Until the next
/// [CheckpointStagedFile], the file can be resumed only from its previous size. Outcome: inode ID,
/// version, the position up to which the ranges were cloned, the source's inode ID.
///
/// @param ranges in ascending order of position
public record ExtendStagedFile(
    long nowNanos, Caller caller, StagedTarget staged, Source source, List<Range> ranges)
    implements StagingCommand {
  /// Maximum number of ranges per command.
  public static final int MAX_RANGES = 256;

  /// No further range is started after this many rows have changed.
  private static final int MAX_ROWS = 1_024;

  /// One version of a file in the same namespace.
  ///
  /// @param inode the ID that the file must have; 0 for any
  public record Source(FileTarget file, long inode, long version) {}

  /// @param position byte offset in the staged file
  /// @param offset byte offset in the source
  public record Range(long position, long offset, long length) {}

  public ExtendStagedFile {
    ranges = List.copyOf(ranges);
  }

  @Override
  public int namespace() {
    return staged.destination().namespace();
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Inode file = staged.resolve(state);
    Inode original = resolveSource(state);
    FileContent from = new FileContent(state, original, nowNanos);
    FileContent to = new FileContent(state, file, nowNanos);
    long reached = 0;
    for (Range range : ranges) {
      validate(range, reached, original);
      long end = from.cloneableEnd(range.offset(), range.offset() + range.length());
      long shift = range.position() - range.offset();
      reached = end + shift;
      if (end > range.offset()) {
        to.removeRange(range.position(), reached);
        from.cloneInto(range.offset(), end, file, shift);
      }
      if (end - range.offset() < range.length() || state.size() >= MAX_ROWS) {
        break;
      }
    }
    StagedInode row = state.get(staged.key()).orElseThrow();
    state.put(row.withCheckpoint(OptionalLong.of(row.checkpoint().orElse(file.size()))));
    Inode extended =
        file.withContent(
            state.versionFloor(file), Math.max(file.size(), reached), nowNanos, nowNanos);
    state.put(extended);
    markKeyExposed(state, original);
    return Outcome.done(file.id().value(), extended.version(), reached, original.id().value());
  }

  private Inode resolveSource(Overlay state) throws RejectedException {
    Inode original =
        FileTypeChecks.requireRegular(new PathWalk(state, caller).resolveToRead(source.file()));
    Permissions.require(state, caller, original, Permissions.READ);
    if (original.version() != source.version()
        || (source.inode() != 0 && source.inode() != original.id().value())) {
      throw new RejectedException(ErrorCode.VERSION_CONFLICT, "The source has changed");
    }
    if (original.id().equals(staged.inode())) {
      throw invalid("A staged file cannot be its own source");
    }
    return original;
  }

  private static void validate(Range range, long previousEnd, Inode original)
      throws RejectedException {
    if (range.position() < previousEnd) {
      throw invalid("The ranges overlap or are out of order");
    }
    if (range.length() > original.size() - range.offset()) {
      throw invalid("The range extends past the source's size of " + original.size() + " bytes");
    }
    if (range.position() > CommitFile.MAX_FILE_BYTES - range.length()) {
      throw new RejectedException(ErrorCode.FILE_TOO_LARGE);
    }
  }

  /// Readers of the new file receive the source's key, so it must not encrypt further data.
  private void markKeyExposed(Overlay state, Inode original) {
    InodeId id = original.id();
    InodeId liveId =
        id.view() == InodeId.FILE_VERSION_VIEW
            ? RestorePointLookup.version(state, namespace(), id.number()).orElseThrow().inode()
            : id.inView(InodeId.LIVE_VIEW);
    state
        .get(Inode.key(namespace(), liveId))
        .filter(live -> live.fileKey() == original.fileKey() && !live.extras().keyExposed())
        .ifPresent(live -> state.put(live.withExtras(live.extras().withKeyExposed(true))));
  }
}
