package io.skerry.metadata.command.object;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectAttributes.Versioning;
import io.skerry.metadata.model.file.ObjectVersion;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.rules.object.KeyHistory;
import io.skerry.metadata.rules.object.ObjectPath;
import io.skerry.metadata.rules.object.ObjectRemoval;
import io.skerry.metadata.rules.object.ObjectTarget;
import io.skerry.metadata.rules.object.WriteCondition;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.NamespaceRole;
import java.util.Optional;

/// Deletes a key or one of its versions, and succeeds if there is none. Outcome: 1 if a delete
/// marker was created or deleted, else 0; the sequence number of a new marker, else 0; 1 if that is
/// a null version, else 0.
///
/// @param versionId empty for the key
/// @param ifMatch the ETag that the deleted content must have, `*` or empty for any
/// @param wrappedKey a new file key, in case an earlier version becomes the current object
public record DeleteObject(
    long nowNanos,
    Caller caller,
    ObjectTarget target,
    String versionId,
    String ifMatch,
    Optional<WrappedKey> wrappedKey)
    implements ClientCommand.FreeingFileChange {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ObjectPath path = ObjectPath.find(state, caller, target).orElse(null);
    if (path == null) {
      return outcome(false, ObjectVersion.NONE);
    }
    ObjectRemoval removal = new ObjectRemoval(state, caller, nowNanos);
    boolean unversioned = target.isMarker() || path.versioning() == Versioning.NEVER_ENABLED;
    if (versionId.isEmpty() || (unversioned && versionId.equals(ObjectVersion.NULL_ID))) {
      check(path.object());
      ObjectVersion marker = removal.delete(path);
      return outcome(!marker.equals(ObjectVersion.NONE), marker);
    }
    path.requireRole(NamespaceRole.WRITER);
    KeyHistory history = path.history();
    Optional<KeyHistory.Entry> entry = history.find(versionId);
    if (entry.isPresent()) {
      check(entry.flatMap(history::content));
      removal.deleteVersion(path, history, entry.get(), wrappedKey);
    }
    return outcome(
        entry.filter(KeyHistory.Marker.class::isInstance).isPresent(), ObjectVersion.NONE);
  }

  private void check(Optional<Inode> content) throws RejectedException {
    if (content.isPresent()) {
      new WriteCondition(ifMatch, "").check(content);
    }
  }

  private static Outcome outcome(boolean marker, ObjectVersion created) {
    return Outcome.done(marker ? 1L : 0L, created.sequence(), created.isNull() ? 1L : 0L);
  }
}
