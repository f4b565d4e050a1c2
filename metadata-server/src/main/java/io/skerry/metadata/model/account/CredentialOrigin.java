package io.skerry.metadata.model.account;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Where a credential comes from, and the namespaces in which it therefore works (ADR 0053).
///
/// @param home the ID of the cluster that created it; empty for this one
/// @param limited whether it works only in the namespaces of `sources`, because a mirror link
///   carried it or its creator
/// @param sources by namespace ID, the partner cluster that carried it; an empty string if the
///   namespace is inherited from its creator
public record CredentialOrigin(String home, boolean limited, Map<Integer, String> sources) {
  /// Created in this cluster, without limits.
  public static final CredentialOrigin LOCAL = new CredentialOrigin("", false, new TreeMap<>());

  public CredentialOrigin {
    sources = Collections.unmodifiableSortedMap(new TreeMap<>(sources));
  }

  /// Returns the origin of what is created by a caller who is limited to these namespaces.
  public static CredentialOrigin inherited(Set<Integer> namespaces) {
    Map<Integer, String> sources = new TreeMap<>();
    namespaces.forEach(id -> sources.put(id, ""));
    return new CredentialOrigin("", true, sources);
  }

  public boolean isImported() {
    return !home.isEmpty();
  }

  /// Returns the IDs of the only accessible namespaces; empty if there is no such limit.
  public Optional<Set<Integer>> namespaces() {
    return limited ? Optional.of(sources.keySet()) : Optional.empty();
  }

  public boolean covers(int namespace) {
    return !limited || sources.containsKey(namespace);
  }

  public CredentialOrigin with(int namespace, String partner) {
    Map<Integer, String> changed = new TreeMap<>(sources);
    changed.put(namespace, partner);
    return new CredentialOrigin(home, limited, changed);
  }

  public CredentialOrigin without(int namespace) {
    Map<Integer, String> changed = new TreeMap<>(sources);
    changed.remove(namespace);
    return new CredentialOrigin(home, limited, changed);
  }

  /// Returns this origin without its limit.
  public CredentialOrigin adopted() {
    return new CredentialOrigin(home, false, sources);
  }
}
