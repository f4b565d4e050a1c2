package io.skerry.metadata.command.deletion;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.model.object.DeleteMarker;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.model.object.UploadPart;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.version.DeletedDirectories;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.List;
import java.util.Optional;

/// Deletes rows of a deleted namespace that garbage collection does not reach. Idempotent.
public record PurgeNamespaceRows(long nowNanos, List<RowKey<?>> keys) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    for (RowKey<?> key : keys) {
      Optional<? extends Row> row = state.get(key);
      state.delete(key);
      row.ifPresent(it -> release(state, it));
    }
    return Outcome.done();
  }

  private void release(Overlay state, Row row) {
    switch (row) {
      case StagedInode it -> detach(state, it.inodeKey());
      case UploadPart it -> detach(state, it.inodeKey());
      case MultipartUpload it ->
          it.inode().ifPresent(id -> detach(state, Inode.key(it.id().namespace(), id)));
      case DeleteMarker it ->
          new DeletedDirectories(state, it.namespace()).prune(it.name().directory().value());
      default -> {}
    }
  }

  private void detach(Overlay state, RowKey<Inode> file) {
    new Inodes(state, nowNanos).detach(state.get(file).orElseThrow());
  }
}
