package io.skerry.metadata.command.mirror;

import static io.skerry.metadata.state.RejectedException.alreadyExists;
import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorConfig.Role;
import java.util.List;
import java.util.Optional;

/// Creates one side of a link.
///
/// @param leaf whether the namespace must have no other link
/// @param allowLeavingSites whether the namespace may be bound to sites
public record CreateMirror(
    long nowMillis,
    MirrorAccess access,
    String name,
    MirrorConfig config,
    boolean leaf,
    boolean allowLeavingSites)
    implements ClientCommand.Administration {
  private static final int MAX_LINKS = 64;

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Caller caller = access.caller();
    if (!caller.isMirror()) {
      Permissions.requireSuperuser(caller);
    }
    Namespaces.requireNotDeleted(state, access.namespace());
    MirrorRules.requireWord("ID", access.id());
    MirrorRules.requireWord("name", name);
    if (config.epoch() != 1 || config.role() == Role.FROZEN || config.role() == Role.PROMOTING) {
      throw invalid("A mirror starts at epoch 1 as a primary, a replica or a peer");
    }
    requireUnique(state);
    String principal = config.principal().isEmpty() ? caller.principal() : config.principal();
    if (caller.isMirror()
        && !(access.isUnusedIdentity(state) && principal.equals(caller.principal()))) {
      throw notPermitted("A mirror identity can create only one link, for itself");
    }
    List<Mirror> links = state.mirrors(access.namespace());
    requireSuitable(state, links);
    MirrorRules.requireSingleSource(links, access.id(), config);
    state.put(
        new Mirror(
            access.namespace(),
            links.size(),
            access.id(),
            name,
            1,
            MirrorRules.validated(config.withPrincipal(principal)),
            Mirror.Promotion.NONE,
            Mirror.Fence.NONE,
            Mirror.Snapshots.NONE,
            new Mirror.Status(Optional.empty(), nowMillis, "")));
    return Outcome.done();
  }

  /// Checks the links of one metadata group. Only the link's other side may share its ID and name.
  public void requireUnique(StateReader state) throws RejectedException {
    for (Mirror other : state.scanAll(Mirror.all())) {
      if (other.id().equals(access.id())
          ? other.namespace() == access.namespace()
          : other.name().equals(name)) {
        throw alreadyExists("Mirror " + other.name() + " already exists; choose another --name");
      }
    }
  }

  private void requireSuitable(StateReader state, List<Mirror> links) throws RejectedException {
    Namespace namespace = state.require(Namespace.key(access.namespace()), ErrorCode.STALE);
    boolean replica = config.role() == Role.REPLICA;
    if ((leaf || replica) && !links.isEmpty()) {
      throw notPermitted(
          "/%s already belongs to mirror %s; another link could form a cycle"
              .formatted(namespace.name(), links.getFirst().name()));
    }
    if (links.size() >= MAX_LINKS) {
      throw new RejectedException(
          ErrorCode.QUOTA_EXCEEDED, "A namespace is limited to " + MAX_LINKS + " mirrors");
    }
    if (replica && state.requireAccessible(namespace.id(), InodeId.ROOT).children() > 0) {
      throw new RejectedException(
          ErrorCode.DIRECTORY_NOT_EMPTY,
          "/" + namespace.name() + " is not empty; the target of a mirror must be empty");
    }
    if (!replica && !allowLeavingSites && !namespace.policy().sites().isUnconstrained()) {
      throw notPermitted(
          "/%s is bound to the sites %s; to let a mirror copy its data, use --ignore-sites"
              .formatted(namespace.name(), namespace.policy().sites()));
    }
  }
}
