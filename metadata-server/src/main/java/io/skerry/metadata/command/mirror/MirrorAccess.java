package io.skerry.metadata.command.mirror;

import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig.Role;
import java.util.Optional;

/// A client's access to one link.
///
/// @param token identifies the client as the holder of a fence; 0 if it has never acquired one
public record MirrorAccess(Caller caller, long token, int namespace, String id) {
  /// Returns whether the caller is an administrator or the link's own service.
  public static boolean mayUse(Caller caller, Mirror link) {
    return caller.isMirror()
        ? link.config().principal().equals(caller.principal())
        : caller.superuser();
  }

  /// Returns the link if the caller may use it or take it over. To pair a link again, an identity
  /// that has no link yet presents the ID, which it can learn only from the link's other side.
  public Mirror find(StateReader state) throws RejectedException {
    boolean unused = isUnusedIdentity(state);
    return state.mirrors(namespace).stream()
        .filter(it -> it.id().equals(id) && (unused || mayUse(caller, it)))
        .findFirst()
        .orElseThrow(() -> notFound("No such mirror link"));
  }

  /// Like [#find], but only for a caller who may use the link already.
  public Mirror findUsable(StateReader state) throws RejectedException {
    return Optional.of(find(state))
        .filter(it -> mayUse(caller, it))
        .orElseThrow(() -> notFound("No such mirror link"));
  }

  boolean isUnusedIdentity(StateReader state) {
    return caller.isMirror()
        && state.mirrors(namespace).stream().noneMatch(it -> mayUse(caller, it));
  }

  Mirror requireHeld(StateReader state) throws RejectedException {
    Mirror link = find(state);
    if (!link.fence().equals(new Mirror.Fence(caller.principal(), token))) {
      throw fenced(link);
    }
    return link;
  }

  Mirror.Fence newFence() throws RejectedException {
    if (token == 0) {
      throw invalid("Acquiring a mirror link requires a fence token");
    }
    return new Mirror.Fence(caller.principal(), token);
  }

  static RejectedException fenced(Mirror link) {
    return new RejectedException(
        ErrorCode.FENCED,
        "Mirror %s was taken over by %s"
            .formatted(
                link.name(), link.role() == Role.PROMOTING ? "a failover" : "another process"));
  }
}
