package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.chunk.ChunkReferences;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.inode.ExactAttributes;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Replaces the data, key and attributes of a regular file, which keeps its inode. The new key
/// fences writers that have it open. Outcome: inode ID.
public record OverwriteFile(
    long nowNanos,
    Caller caller,
    FileTarget target,
    CreateFile.Content content,
    ExactAttributes attributes)
    implements ClientCommand.FileChange {
  /// Bounds the work of one entry in a batch.
  private static final int MAX_EXTENTS = 1_024;

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Inode file = FileTypeChecks.requireRegular(new PathWalk(state, caller).resolve(target));
    Permissions.requireOwner(caller, file);
    if (!new FileContent(state, file, nowNanos).hasAtMostExtents(MAX_EXTENTS)) {
      throw new RejectedException(
          ErrorCode.FILE_TOO_LARGE, "The file has more than " + MAX_EXTENTS + " extents");
    }
    ChunkReferences.releaseFileKey(state, file.namespace(), file.fileKey());
    Inode rekeyed = file.withFileKey(content.fileKey());
    state.put(rekeyed.withExtras(rekeyed.extras().withKeyExposed(false)));
    CreateFile.commit(state, nowNanos, caller, rekeyed, content);
    attributes.apply(state, caller, state.get(file.key()).orElseThrow(), nowNanos);
    return Outcome.done(file.id().value());
  }
}
