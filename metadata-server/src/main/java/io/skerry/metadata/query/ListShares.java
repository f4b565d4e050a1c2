package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Share;
import io.skerry.metadata.rules.permission.Ancestry;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Lists a namespace's shares. Its owners see all of them, and other users those of the directories
/// that they can reach.
public record ListShares(Caller caller, Namespace namespace) {
  /// @param path the directory's present path; empty if it is in the trash or nested too deeply
  public record Entry(Share share, Optional<String> path) {}

  public List<Entry> execute(StateReader state) {
    boolean owner = Permissions.hasRole(caller, namespace, NamespaceRole.OWNER);
    boolean hasRole =
        caller.grants().dependOnPath()
            || Permissions.hasRole(caller, namespace, NamespaceRole.READER);
    List<Entry> entries = new ArrayList<>();
    for (Share share : hasRole ? namespace.roles().shares() : List.<Share>of()) {
      Optional<Ancestry> location =
          Ancestry.of(state, namespace.id(), share.directory(), Share.MAX_DEPTH);
      boolean visible =
          owner
              ? state.get(Inode.key(namespace.id(), share.directory())).isPresent()
              : location.filter(it -> it.role(state, caller).isReachable()).isPresent();
      if (visible && !share.hasEnded()) {
        entries.add(new Entry(share, location.map(it -> it.path(namespace))));
      }
    }
    return entries;
  }
}
