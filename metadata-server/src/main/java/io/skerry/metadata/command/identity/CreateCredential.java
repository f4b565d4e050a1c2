package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.rules.cluster.MacSecrets;
import io.skerry.metadata.rules.cluster.MasterKeys;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.types.TokenScope;
import io.skerry.proto.types.TokenScope.Privilege;
import java.util.List;

/// Stores a new access token, S3 key or share link and deletes the user's expired ones. Only
/// administrators may create them for other users. Outcome: a token's MAC secret version, or a
/// key's number.
public record CreateCredential(Caller caller, Credential credential)
    implements ClientCommand.Administration {
  /// Maximum number of valid tokens per user. A job that does not revoke its token leaves it valid
  /// for a week.
  static final int MAX_TOKENS = 4_000;

  /// Lower, because every metadata server holds all keys in memory.
  static final int MAX_S3_KEYS = 1_000;

  /// Links are in memory too, and the root leader checks their targets periodically.
  static final int MAX_LINKS = 500;

  /// Lower still, because a binding may contain a JWK set.
  static final int MAX_BINDINGS = 200;

  /// A CSI driver has a binding, with one small key, for each volume on each machine.
  static final int MAX_ATTACHMENTS = 10_000;

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    User user =
        state
            .get(User.key(credential.name()))
            .orElseThrow(() -> RejectedException.notFound("No such user: " + credential.name()));
    if (caller.uid() != user.uid()) {
      Permissions.requireSuperuser(caller);
    }
    if (!credential.isValidAt(credential.createdAtMillis())) {
      throw RejectedException.invalid("The TTL must be positive");
    }
    CredentialTerms terms = credential.terms();
    TokenScope scope = terms.scope();
    CredentialRules.requireValid(
        state,
        caller,
        credential.detail() instanceof Credential.Workload && !scope.namespace().isEmpty()
            ? new CredentialTerms(terms.note(), scope.with(Privilege.NONE), terms.createdBy())
            : terms);
    long result =
        switch (credential.detail()) {
          case Credential.AccessToken token -> {
            requireBelowLimit(state, MAX_TOKENS, "token list");
            MacSecrets.requireNotRetired(state, token.macVersion());
            yield token.macVersion();
          }
          case Credential.S3Key key -> {
            requireBelowLimit(state, MAX_S3_KEYS, "s3 key list");
            MasterKeys.requireCurrent(state, key.secret());
            yield credential.number();
          }
          case Credential.Link _ -> {
            requireNewLink(state);
            yield credential.number();
          }
          case Credential.Workload workload -> {
            requireNewBinding(state, workload);
            yield credential.number();
          }
          case Credential.Device _, Credential.Session _ ->
              throw RejectedException.invalid("This kind of credential needs a join token");
        };
    state.put(credential);
    return Outcome.done(result);
  }

  private void requireNewLink(Overlay state) throws RejectedException {
    if (state.get(credential.key()).isPresent()) {
      throw RejectedException.alreadyExists("This link exists already");
    }
    requireBelowLimit(state, MAX_LINKS, "share links");
  }

  private void requireNewBinding(Overlay state, Credential.Workload workload)
      throws RejectedException {
    TokenScope scope = credential.terms().scope();
    if (!caller.scope().manages(scope)) {
      Permissions.requireSuperuser(caller);
    }
    requireBelowLimit(state, scope.isPrivileged() ? MAX_ATTACHMENTS : MAX_BINDINGS, "workload");
    requireUnambiguous(state, workload);
  }

  /// A token selects its binding, so bindings with equal claims may differ only in their keys.
  private void requireUnambiguous(Overlay state, Credential.Workload workload)
      throws RejectedException {
    for (Credential other : state.scanAll(Credential.of(credential.kind(), credential.name()))) {
      boolean sameScope = other.terms().scope().parts().equals(credential.terms().scope().parts());
      if (other.workload().claims().equals(workload.claims())
          && (!sameScope || other.workload().equals(workload))) {
        throw new RejectedException(
            ErrorCode.ALREADY_EXISTS,
            "Binding %s of %s already accepts these tokens; revoke it, or use another audience"
                .formatted(other.id(), other.name()));
      }
    }
  }

  private void requireBelowLimit(Overlay state, int limit, String command)
      throws RejectedException {
    int valid = 0;
    for (Credential other :
        state.scan(Credential.of(credential.kind(), credential.name()), 2 * limit)) {
      if (other.isValidAt(credential.createdAtMillis())) {
        valid++;
      } else {
        state.delete(other.key());
      }
    }
    if (valid >= limit) {
      throw new RejectedException(
          ErrorCode.QUOTA_EXCEEDED,
          "%s has %d %ss, which is the limit; revoke some (see %s) or use a shorter TTL"
              .formatted(
                  credential.name(),
                  valid,
                  credential.kind().noun(),
                  ShellCommand.of("skerry %s", List.of(command.split(" ", -1)))));
    }
  }
}
