package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.Optional;

/// Revokes a credential and all certificates issued for it. Revoking a device also revokes the
/// access tokens, S3 keys and unused join tokens that were created from it.
///
/// @param callerDevice ID of the caller's device; empty if it has none
/// @param target empty if the handler found no credential that the caller may revoke
public record RevokeCredential(
    long nowMillis, Caller caller, String callerDevice, Optional<RowKey<Credential>> target)
    implements ClientCommand {

  /// What was created from a device.
  ///
  /// @param credentials access tokens and S3 keys
  /// @param invitations unused join tokens
  /// @param devices those that joined by its invitation. They stay valid; otherwise the loss of an
  ///   administrator's laptop would lock out every user.
  public record Dependents(
      List<Credential> credentials, List<Token> invitations, List<Credential> devices) {
    public static Dependents of(StateReader state, Credential creator) {
      if (creator.kind() != CredentialKind.DEVICE) {
        // A token names only the device behind a session, so this covers the user's other sessions.
        List<Token> invitations =
            state.scanAll(Token.all()).stream()
                .filter(it -> creator.kind() == CredentialKind.SESSION && it.use().isEmpty())
                .filter(it -> it.role().isUser() && it.name().equals(creator.name()))
                .filter(it -> it.terms().createdBy().equals(creator.terms().createdBy()))
                .toList();
        return new Dependents(List.of(), invitations, List.of());
      }
      List<Credential> created =
          state.scanAll(Credential.all()).stream()
              .filter(it -> it.terms().createdBy().equals(creator.id()))
              .toList();
      return new Dependents(
          created.stream().filter(it -> it.kind() != CredentialKind.DEVICE).toList(),
          state.scanAll(Token.all()).stream()
              .filter(it -> it.use().isEmpty() && it.terms().createdBy().equals(creator.id()))
              .toList(),
          created.stream().filter(it -> it.kind() == CredentialKind.DEVICE).toList());
    }
  }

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
    if (credential.role() == Role.ADMIN && credential.id().equals(callerDevice)) {
      throw RejectedException.notPermitted(
          "An administrator cannot revoke the device in use, which may be the last; run the command"
              + " on another administrator's device");
    }
    CredentialRules.revokeWithDependents(state, credential, nowMillis);
    return Outcome.done();
  }
}
