package io.skerry.metadata.command.mirror;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.Effect;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig.Role;
import java.util.List;

/// Applies the roles and fences of a namespace's links to a client's command. The command's
/// [Effect] decides which rules apply.
public final class MirrorGuard {
  private MirrorGuard() {}

  /// Rejects a command that the links do not permit, and records that a permitted one leaves a
  /// replica between two recovery points.
  ///
  /// @param token identifies the client as the holder of a fence
  public static void admit(Overlay state, int namespace, Caller caller, long token, Effect effect)
      throws RejectedException {
    List<Mirror> links = state.mirrors(namespace);
    if ((links.isEmpty() && !caller.isMirror()) || !effect.needsWriteAccess()) {
      return;
    }
    Mirror.Fence fence = new Mirror.Fence(caller.principal(), token);
    if (caller.isMirror()) {
      requireService(links, fence, effect);
    }
    if (!effect.writesFiles()) {
      return;
    }
    for (Mirror link : links) {
      if (!link.role().isWritable()
          && (link.role() == Role.FROZEN || !link.fence().equals(fence))) {
        throw RejectedException.readOnly(link);
      }
    }
    for (Mirror link : links) {
      // Clients allocate in the background, also after a round.
      if (!link.role().isWritable() && !link.snapshots().dirty() && effect != Effect.ALLOCATION) {
        state.put(link.withDirty(true));
      }
    }
  }

  /// Returns whether the caller is a service that merges a former primary's files.
  public static boolean isMerging(StateReader state, int namespace, Caller caller) {
    return caller.isMirror()
        && state.mirrors(namespace).stream()
            .anyMatch(it -> MirrorAccess.mayUse(caller, it) && it.isFailingBack());
  }

  private static void requireService(List<Mirror> links, Mirror.Fence fence, Effect effect)
      throws RejectedException {
    if (effect == Effect.ADMINISTRATION) {
      throw notPermitted(
          "A mirror service cannot change snapshots, file versions, the trash or quotas");
    }
    Mirror own =
        links.stream()
            .filter(it -> it.config().principal().equals(fence.principal()))
            .findFirst()
            .orElseThrow(
                () -> new RejectedException(ErrorCode.FENCED, "No mirror link uses this identity"));
    if (!own.fence().equals(fence)) {
      throw MirrorAccess.fenced(own);
    }
    // A frozen side is read-only for everybody, which the caller reports.
    boolean source =
        own.role() == Role.PRIMARY || (own.role() == Role.FROZEN && !effect.writesFiles());
    if (source && !own.isFailingBack()) {
      throw notPermitted(
          "The service of mirror %s can only read here, unless an administrator requests a failback"
              .formatted(own.name()));
    }
  }
}
