package io.skerry.metadata.command.keys;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.IssuedCredential;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;

/// Stores an [IssuedCredential] before the credential is handed out. Fails with RETRY if the
/// overlap has ended in the meantime, so that the record of an overlap is complete.
public record RecordCredential(IssuedCredential credential) implements Command {
  /// Per principal and kind. Exceeds the number of access tokens that a user may have.
  private static final int MAX_RECORDS = 5_000;

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (credential.kind() != IssuedCredential.Kind.REJOIN
        && (state.counter(Counter.Kind.CA_RETIREMENT, 0) == 0
            || state.get(Secret.key(Secret.Kind.CA_KEY, credential.caVersion())).isEmpty())) {
      throw new RejectedException(ErrorCode.RETRY, "The CA changed during the request");
    }
    if (state.get(credential.key()).isPresent()) {
      return Outcome.done();
    }
    int records = 0;
    for (IssuedCredential row :
        state.scanAll(IssuedCredential.of(credential.kind(), credential.principal()))) {
      if (isObsolete(state, row)) {
        state.delete(row.key());
      } else {
        records++;
      }
    }
    if (records >= MAX_RECORDS) {
      throw new RejectedException(
          ErrorCode.QUOTA_EXCEEDED,
          credential.principal() + " has obtained too many credentials during this CA rotation");
    }
    state.put(credential);
    return Outcome.done();
  }

  /// A deleted access token leaves no credential behind.
  private static boolean isObsolete(Overlay state, IssuedCredential row) {
    return row.kind() == IssuedCredential.Kind.ACCESS_TOKEN
        && state
            .get(
                Credential.key(
                    CredentialKind.TOKEN, Role.USER, row.name(), Credential.idOf(row.id())))
            .isEmpty();
  }
}
