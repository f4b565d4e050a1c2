package io.skerry.metadata.command.object;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectAttributes.Versioning;
import io.skerry.metadata.rules.object.ObjectPath;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.version.VersionedDirectories;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;

/// Enables or suspends the versioning of a directory tree. Outcome: inode ID.
public record SetVersioning(long nowNanos, Caller caller, FileTarget bucket, boolean enabled)
    implements ClientCommand.FileChange {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    PathWalk walk = new PathWalk(state, caller);
    Inode directory = ObjectPath.bucket(walk, bucket);
    Permissions.requireLive(directory.id());
    walk.requireRole(directory, NamespaceRole.WRITER);
    Permissions.requireOwner(caller, directory);
    int namespace = directory.namespace();
    if (!enabled
        && !directory.id().equals(InodeId.ROOT)
        && VersionedDirectories.of(state, namespace, new InodeId(directory.parent()))
            == Versioning.ENABLED) {
      throw RejectedException.notPermitted(
          "Versioning is enabled for a directory that contains this bucket");
    }
    state.next(Counter.Kind.OBJECT_VERSION, namespace);
    Versioning versioning = enabled ? Versioning.ENABLED : Versioning.SUSPENDED;
    state.put(
        directory.withObject(directory.object().withVersioning(versioning)).withCtime(nowNanos));
    return Outcome.done(directory.id().value());
  }
}
