package io.skerry.metadata.command.keys;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.account.IssuedCredential;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.rules.cluster.MasterKeys;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Replaces the CA and begins the overlap. The previous CA's key is deleted at once.
///
/// @param certificates the new [Secret.Kind#CA_CERTIFICATE] row
public record RotateCa(Caller caller, WrappedKey key, Secret certificates, long retireAtMillis)
    implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    if (state.counter(Counter.Kind.CA_RETIREMENT, 0) != 0) {
      throw invalid("A CA rotation is in progress; complete it with: skerry key retire --ca");
    }
    MasterKeys.requireCurrent(state, key);
    int previous = certificates.version() - 1;
    state.delete(state.require(Secret.key(Secret.Kind.CA_KEY, previous), ErrorCode.RETRY).key());
    state.delete(Secret.key(Secret.Kind.CA_CERTIFICATE, previous));
    state.put(new Secret(Secret.Kind.CA_KEY, certificates.version(), key.bytes()));
    state.put(certificates);
    state.put(new Counter(Counter.Kind.CA_RETIREMENT, 0, retireAtMillis));
    for (IssuedCredential row : state.scanAll(IssuedCredential.all())) {
      if (row.kind() != IssuedCredential.Kind.REJOIN) {
        state.delete(row.key());
      }
    }
    return Outcome.done();
  }
}
