package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import java.util.Optional;

/// Revokes a credential, all certificates issued for it, and its [dependents][CredentialTree]. The
/// caller's own device or session is spared, or replacing a lost first device would lock its user
/// out.
///
/// @param callerDevice ID of the caller's device or browser session; empty if it has none
/// @param target empty if the handler found no credential that the caller may revoke
public record RevokeCredential(
    long nowMillis, Caller caller, String callerDevice, Optional<RowKey<Credential>> target)
    implements ClientCommand {

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.CLEANUP, SpaceUse.FREES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Credential credential =
        target
            .flatMap(state::get)
            .orElseThrow(() ->
                RejectedException.notFound(
                    "No credential of this kind that you may revoke has this ID"));
    if (!caller.principal().equals(credential.role().label() + '/' + credential.name())
        && !(credential.kind() == CredentialKind.LINK
            && Permissions.ownsLinksOf(caller, CredentialRules.namespaceOf(state, credential)))) {
      Permissions.requireSuperuser(caller);
    }
    var _ = CredentialRules.requireDevice(state, caller, callerDevice);
    if (credential.role() == Role.ADMIN
        && credential.kind() == CredentialKind.DEVICE
        && credential.id().equals(callerDevice)) {
      throw RejectedException.notPermitted(
          "An administrator cannot revoke the device in use, which may be the last; run the command"
              + " on another administrator's device");
    }
    CredentialTree.around(state, credential)
        .end(state, CredentialTree.revocation(credential, callerDevice), nowMillis);
    return Outcome.done();
  }
}
