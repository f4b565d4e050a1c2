package io.skerry.metadata.command.object;

import io.skerry.metadata.command.fs.CreateFile;
import io.skerry.metadata.command.staging.StagedTarget;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.object.PendingRestrictions;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.share.Restrictions;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// The data of a new object or part.
public sealed interface ObjectData {
  /// Returns an unlinked file with the data, which the caller must give a name or another owner.
  ///
  /// @param directory the directory whose quota it counts toward
  Inode take(Overlay state, long nowNanos, Caller caller, Inode directory) throws RejectedException;

  /// Chunks that were encrypted with a preallocated key.
  record Uploaded(CreateFile.Content content) implements ObjectData {
    @Override
    public Inode take(Overlay state, long nowNanos, Caller caller, Inode directory)
        throws RejectedException {
      Inode file = new Inodes(state, nowNanos).createUnlinked(caller, directory, content.fileKey());
      CreateFile.commit(state, nowNanos, caller, file, content);
      return state.get(file.key()).orElseThrow();
    }
  }

  /// Data that was copied from another object.
  record Derived(ObjectData data, Restrictions restrictions) implements ObjectData {
    @Override
    public Inode take(Overlay state, long nowNanos, Caller caller, Inode directory)
        throws RejectedException {
      return new PendingRestrictions(state, caller)
          .add(data.take(state, nowNanos, caller, directory), restrictions);
    }
  }

  /// A file that [StageObject] created.
  record Staged(StagedTarget target) implements ObjectData {
    @Override
    public Inode take(Overlay state, long nowNanos, Caller caller, Inode directory)
        throws RejectedException {
      return target.take(state);
    }
  }
}
