package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Share;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;

/// The grants of a caller whose role differs between the directories of a namespace (ADR 0047).
///
/// @param role the role that applies throughout the namespace
/// @param shares the active shares that name the caller
public record CallerGrants(NamespaceRole role, List<Share> shares) {
  /// For a caller without shares, whose role the RPC layer checks for the whole request.
  public static final CallerGrants CHECKED = new CallerGrants(NamespaceRole.OWNER, List.of());

  public CallerGrants {
    shares = List.copyOf(shares);
  }

  public static CallerGrants of(Caller caller, Namespace namespace) {
    if (caller.superuser() || namespace.roles().shares().isEmpty()) {
      return CHECKED;
    }
    List<Share> shares =
        namespace.roles().shares().stream()
            .filter(it -> it.isActive() && caller.is(it.grantee()))
            .toList();
    return shares.isEmpty()
        ? CHECKED
        : new CallerGrants(Permissions.role(caller, namespace), shares);
  }

  public boolean hasShares() {
    return !shares.isEmpty();
  }

  /// Returns whether a share confers the role on some directory.
  public boolean confers(NamespaceRole needed) {
    return shares.stream().anyMatch(it -> it.conferredRole().includes(needed));
  }
}
