package io.skerry.metadata.command.object;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.object.ObjectMetadata;
import io.skerry.metadata.rules.inode.ExtendedAttributes;
import io.skerry.metadata.rules.object.ObjectPath;
import io.skerry.metadata.rules.object.ObjectTarget;
import io.skerry.metadata.rules.object.ObjectWriter;
import io.skerry.metadata.rules.object.WrittenObject;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import java.util.Optional;

/// Replaces the tags of the current object. Outcome: inode ID.
///
/// @param versionId empty, or that of the current object
public record SetObjectTags(
    long nowNanos, Caller caller, ObjectTarget target, String versionId, String tags)
    implements ClientCommand.FileChange {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ObjectPath path =
        ObjectPath.find(state, caller, target)
            .orElseThrow(() -> new RejectedException(ErrorCode.NOT_FOUND));
    path.requireRole(NamespaceRole.WRITER);
    Optional<Inode> current =
        path.object()
            .filter(it -> versionId.isEmpty() || it.object().version().id().equals(versionId));
    if (current.isEmpty()) {
      throw versionId.isEmpty() || path.history().find(versionId).isEmpty()
          ? new RejectedException(ErrorCode.NOT_FOUND)
          : new RejectedException(
              ErrorCode.NOT_SUPPORTED, "The tags of an earlier version cannot be changed");
    }
    ExtendedAttributes.requireChangeable(state, caller, current.get());
    Inode tagged =
        new ObjectWriter(state, caller, nowNanos)
            .setAttribute(current.get(), ObjectMetadata.TAGS_ATTRIBUTE, tags);
    state.put(tagged.withCtime(nowNanos));
    return WrittenObject.of(tagged).outcome();
  }
}
