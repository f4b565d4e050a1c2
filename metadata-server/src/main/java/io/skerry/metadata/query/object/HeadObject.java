package io.skerry.metadata.query.object;

import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectAttributes.Versioning;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.object.ObjectMetadata;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.object.KeyHistory;
import io.skerry.metadata.rules.object.ObjectPath;
import io.skerry.metadata.rules.object.ObjectStatus;
import io.skerry.metadata.rules.object.ObjectTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// Reads the status and metadata of an object, of one of its versions, or of a delete marker.
///
/// @param versionId empty for the latest
public record HeadObject(Caller caller, ObjectTarget target, String versionId) {
  /// @param file the regular file, with the ID under which it can be read
  public record Result(ObjectStatus status, ObjectMetadata metadata, Optional<Inode> file) {}

  /// @throws RejectedException NOT_FOUND if there is no such key or version
  public Result execute(StateReader live) throws RejectedException {
    StateReader state = HistoryView.of(live);
    ObjectPath path = ObjectPath.find(state, caller, target).orElseThrow(HeadObject::notFound);
    boolean versioned = path.versioning() != Versioning.NEVER_ENABLED;
    Optional<Inode> current =
        path.object()
            .filter(it -> versionId.isEmpty() || versionId.equals(it.object().version().id()));
    if (current.isPresent() && current.get().isDirectory()) {
      new PathWalk(state, caller).requireRole(current.get(), NamespaceRole.READER);
    } else {
      path.requireContentRole(NamespaceRole.READER);
    }
    if (current.isPresent()) {
      return read(
          state,
          current.get(),
          ObjectStatus.of(target.key(), current.get(), versioned, /* latest= */ true));
    }
    if (!versioned) {
      throw notFound();
    }
    KeyHistory history = path.history();
    KeyHistory.Entry entry =
        (versionId.isEmpty() ? history.latest() : history.find(versionId))
            .orElseThrow(HeadObject::notFound);
    if (entry instanceof KeyHistory.Noncurrent(FileVersion row, _)) {
      Inode file =
          state.requireAccessible(
              row.namespace(), new InodeId(row.generation()).inView(InodeId.FILE_VERSION_VIEW));
      return read(
          state,
          file,
          ObjectStatus.of(
              target.key(), file.withId(row.inode()), /* versioned= */ true, /* latest= */ false));
    }
    boolean latest = history.latest().equals(Optional.of(entry));
    return new Result(
        ObjectStatus.of(target.key(), (KeyHistory.Marker) entry, latest),
        ObjectMetadata.NONE,
        Optional.empty());
  }

  private Result read(StateReader state, Inode inode, ObjectStatus status)
      throws RejectedException {
    Permissions.require(state, caller, inode, Permissions.READ);
    var metadata =
        inode.extras().attributeBytes() == 0
            ? ObjectMetadata.NONE
            : new ObjectMetadata(
                attribute(state, inode, ObjectMetadata.HEADERS_ATTRIBUTE),
                attribute(state, inode, ObjectMetadata.TAGS_ATTRIBUTE));
    return new Result(status, metadata, Optional.of(inode).filter(it -> !it.isDirectory()));
  }

  private static String attribute(StateReader state, Inode inode, String name) {
    return state
        .get(ExtendedAttribute.key(inode.namespace(), inode.id(), name))
        .map(it -> new String(it.value(), StandardCharsets.UTF_8))
        .orElse("");
  }

  private static RejectedException notFound() {
    return new RejectedException(ErrorCode.NOT_FOUND);
  }
}
