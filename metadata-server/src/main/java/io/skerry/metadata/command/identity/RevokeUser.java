package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.notFound;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.mirror.SyncJob;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import java.util.List;

/// Revokes all current certificates, join tokens and credentials of a user. The account and its
/// files remain, and the user can rejoin with a new token. The user's sync job records are removed.
/// An account from the identity provider is also blocked from signing in. Outcome: the revocation
/// time in milliseconds.
public record RevokeUser(long nowMillis, Caller caller, String name)
    implements ClientCommand.FreeingAdministration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    User user =
        state
            .get(User.key(name))
            .filter(row -> !row.isMirror())
            .orElseThrow(() -> notFound("No such user: " + name));
    if (caller.principal().endsWith("/" + name)) {
      throw notPermitted(
          "You cannot revoke your own credentials; create a token for another administrator and run"
              + " the command as that user");
    }
    return Outcome.done(revoke(state, user, nowMillis));
  }

  /// Revokes a user without checking the caller, and returns the revocation time.
  public static long revoke(Overlay state, User user, long nowMillis) throws RejectedException {
    String name = user.name();
    long revokedAtMillis = Math.max(nowMillis, user.revokedAtMillis());
    state.put(user.revokedAt(revokedAtMillis));
    ProviderAccounts.block(state, name);
    cancelInvitations(state, name);
    for (CredentialKind kind : CredentialKind.values()) {
      List<Credential> revoked = state.scanAll(Credential.of(kind, name));
      revoked.forEach(row -> state.delete(row.key()));
      CredentialRules.remember(state, revoked, nowMillis);
    }

    state.scanAll(SyncJob.of(name)).forEach(job -> state.delete(job.key()));
    return revokedAtMillis;
  }

  /// Deletes the join tokens of a user or a mirror identity.
  public static void cancelInvitations(Overlay state, String name) {
    for (Token token : state.scanAll(Token.all())) {
      if (!token.role().isServer() && token.role() != Role.GATEWAY && token.name().equals(name)) {
        state.delete(token.key());
      }
    }
  }
}
