package io.skerry.metadata.command.staging;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;

/// Appends a hole, and optionally a range of another file, to a staged file. A range with many
/// extents is appended only in part. Outcome: inode ID, version, size, the source's inode ID or 0.
///
/// @param position end of the hole; at least the file's size
public record ExtendStagedFile(
    long nowNanos, Caller caller, StagedTarget staged, long position, Optional<Source> source)
    implements StagingCommand {
  /// A range of one version of a file in the same namespace.
  ///
  /// @param inode the ID that the file must have; 0 for any
  public record Source(FileTarget file, long inode, long version, long offset, long length) {}

  @Override
  public int namespace() {
    return staged.destination().namespace();
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Inode file = staged.resolve(state);
    if (position < file.size()) {
      throw invalid("A staged file cannot shrink");
    }
    if (position > CommitFile.MAX_FILE_BYTES - source.map(Source::length).orElse(0L)) {
      throw new RejectedException(ErrorCode.FILE_TOO_LARGE);
    }
    long size = position;
    long sourceInode = 0;
    if (source.isPresent()) {
      Source range = source.get();
      Inode original = resolve(state, range);
      FileContent content = new FileContent(state, original, nowNanos);
      long end = content.cloneableEnd(range.offset(), range.offset() + range.length());
      if (end > range.offset()) {
        content.cloneInto(range.offset(), end, file, position - range.offset());
      }
      size += end - range.offset();
      sourceInode = original.id().value();
    }
    Inode extended = file.withContent(size, nowNanos, nowNanos);
    state.put(extended);
    return Outcome.done(file.id().value(), extended.version(), size, sourceInode);
  }

  private Inode resolve(Overlay state, Source range) throws RejectedException {
    Inode original =
        FileTypeChecks.requireRegular(new PathWalk(state, caller).resolveToRead(range.file()));
    Permissions.require(state, caller, original, Permissions.READ);
    if (original.version() != range.version()
        || (range.inode() != 0 && range.inode() != original.id().value())) {
      throw new RejectedException(ErrorCode.VERSION_CONFLICT, "The source has changed");
    }
    if (range.length() > original.size() - range.offset()) {
      throw invalid("The range extends past the source's size of " + original.size() + " bytes");
    }
    return original;
  }
}
