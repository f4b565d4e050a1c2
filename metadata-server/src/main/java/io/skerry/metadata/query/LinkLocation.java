package io.skerry.metadata.query;

import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Ancestry;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.LinkScope;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.Optional;

/// Where the target of a share link is now.
///
/// @param file the name in the directory; empty for the directory itself
public record LinkLocation(Ancestry directory, Optional<Name> file) {
  /// Returns empty if the target was deleted.
  public static Optional<LinkLocation> find(StateReader state, int namespace, Credential link) {
    return new LinkScope(link.id(), link.link().file())
        .target(state, namespace, link.terms().scope())
        .flatMap(target -> {
          Optional<Name> file =
              target.isDirectory() ? Optional.empty() : Optional.of(VersionName.of(target).name());
          InodeId directory = target.isDirectory() ? target.id() : new InodeId(target.parent());
          return Ancestry.of(state, namespace, directory, PathWalk.MAX_DEPTH)
              .map(it -> new LinkLocation(it, file));
        });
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
