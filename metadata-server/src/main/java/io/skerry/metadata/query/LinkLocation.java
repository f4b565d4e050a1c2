package io.skerry.metadata.query;

import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Ancestry;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.Optional;

/// Where the target of a share link is now.
///
/// @param file the name in the directory; empty for the directory itself
public record LinkLocation(Ancestry directory, Optional<Name> file) {
  /// Returns empty if the directory was deleted, or no regular file has the link's name.
  public static Optional<LinkLocation> find(StateReader state, int namespace, Credential link) {
    InodeId id = new InodeId(link.terms().scope().directory());
    Optional<Name> file = link.link().file();
    boolean missing =
        file.isPresent()
            && state
                .get(Dentry.key(namespace, id, file.get()))
                .filter(entry -> entry.type() == FileType.REGULAR)
                .isEmpty();
    return missing
        ? Optional.empty()
        : Ancestry.of(state, namespace, id, PathWalk.MAX_DEPTH)
            .map(directory -> new LinkLocation(directory, file));
  }

  public String path(Namespace namespace) {
    return directory.path(namespace) + file.map(it -> "/" + it).orElse("");
  }

  /// Returns whether a caller with a role or a share in the namespace can list the directory.
  public boolean isVisibleTo(StateReader state, Caller caller) {
    return directory.role(state, caller).isReachable()
        && Permissions.grants(
            state, caller, directory.inode(), Permissions.READ | Permissions.EXECUTE);
  }
}
