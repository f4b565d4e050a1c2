package io.skerry.metadata.query;

import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.LinkScope;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.TokenScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Selects the share links into a namespace that a caller may know of: those that it may revoke,
/// and those in directories that it can list, because members must know what is public.
public record ListLinks(Caller caller, Namespace namespace, List<Credential> links) {
  /// @param path the present one if the caller can find the target; otherwise that at creation
  public record Entry(Credential link, String path, boolean revocable) {}

  public List<Entry> execute(StateReader state) {
    boolean member =
        caller.grants().dependOnPath()
            || Permissions.hasRole(caller, namespace, NamespaceRole.READER);
    List<Entry> entries = new ArrayList<>();
    for (Credential link : links) {
      Optional<LinkLocation> location = LinkLocation.find(state, namespace.id(), link);
      if (location.isEmpty() && LinkScope.areBound(state, namespace.id())) {
        continue; // it has ended, although its credential is not revoked yet
      }
      Optional<String> path =
          location
              .filter(it -> member && it.isVisibleTo(state, caller))
              .map(it -> it.path(namespace));
      boolean revocable =
          Permissions.ownsLinksOf(caller, namespace)
              || (caller.scope().equals(TokenScope.FULL)
                  && caller.names().user(caller.uid()).equals(link.name()));
      if (path.isPresent() || revocable) {
        entries.add(new Entry(link, path.orElse(link.terms().scope().path()), revocable));
      }
    }
    return entries;
  }
}
