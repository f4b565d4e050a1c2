package io.skerry.metadata.command.mirror;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.MirrorAccount;
import io.skerry.proto.types.MirrorConfig.Role;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// Decides which namespaces the service of a mirror of all namespaces may add to it (ADR 0073).
///
/// @param sponsor the service's link in this cluster
/// @param from the lowest namespace ID that its identity was granted
/// @param identities all mirror identities, including revoked ones
public record LaterNamespaces(Mirror sponsor, int from, List<User> identities) {

  public LaterNamespaces {
    identities = List.copyOf(identities);
  }

  /// @throws RejectedException unless the sponsor has the grant and is copying in a settled role
  public void requireActive() throws RejectedException {
    if (from == 0) {
      throw notPermitted(
          "The identity of mirror %s is limited to its own namespace".formatted(sponsor.name()));
    }
    if (sponsor.config().settings().paused()
        || !(sponsor.role().isWritable() || sponsor.role() == Role.REPLICA)) {
      throw notPermitted("Mirror %s is paused or changing roles".formatted(sponsor.name()));
    }
  }

  /// Returns the ID for a link that starts at this cluster. A later namespace of the same name gets
  /// another, so it cannot take over the replica of its predecessor.
  public String linkId(long incarnation, Namespace namespace) {
    String text = incarnation + "/" + namespace.id() + "/" + partner();
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
  }

  private String partner() {
    return sponsor.config().peer().clusterId();
  }

  /// Returns whether no service has worked on a link, as after a crash during its creation.
  static boolean isUnused(Mirror link) {
    return link.status().report().isEmpty() && link.snapshots().recoveryPoint().isEmpty();
  }

  /// Returns why a namespace cannot be linked to the sponsor's partner, or empty if it can.
  ///
  /// @param state the namespace's metadata group
  public Optional<String> obstacle(StateReader state, Namespace namespace) {
    List<Mirror> links = state.mirrors(namespace.id());
    if (links.stream()
        .anyMatch(it -> isToPartner(it) ? !isUnused(it) : sponsor.role() == Role.REPLICA)) {
      return Optional.of("it already has a link");
    } else if (identities.stream().anyMatch(it -> it.linkDeleted() && serves(it, namespace))) {
      return Optional.of("a link of that name was deleted");
    } else if (sponsor.role() == Role.REPLICA) {
      return state
          .get(Inode.key(namespace.id(), InodeId.ROOT))
          .filter(root -> root.children() > 0 && links.isEmpty())
          .map(_ -> "it is not empty; the target of a mirror must be empty");
    } else if (namespace.id() < from) {
      return Optional.of("it is older than mirror " + sponsor.name());
    }
    return Optional.of("it is bound to sites")
        .filter(_ -> !namespace.policy().sites().isUnconstrained());
  }

  /// @throws RejectedException if there is an [#obstacle]
  public void requireLinkable(StateReader state, Namespace namespace) throws RejectedException {
    requireActive();
    Optional<String> obstacle = obstacle(state, namespace);
    if (obstacle.isPresent()) {
      throw notPermitted("/%s cannot be linked: %s".formatted(namespace.name(), obstacle.get()));
    }
  }

  boolean isToPartner(Mirror link) {
    return link.config().peer().clusterId().equals(partner());
  }

  private static boolean serves(User identity, Namespace namespace) {
    return MirrorAccount.parse(identity.name()).orElseThrow().namespace().equals(namespace.name());
  }
}
