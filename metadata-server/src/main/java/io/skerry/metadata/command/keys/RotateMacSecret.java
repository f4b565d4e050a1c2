package io.skerry.metadata.command.keys;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.keys.MacRotation;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.rules.cluster.MacSecrets;
import io.skerry.metadata.rules.cluster.MasterKeys;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.ArrayList;
import java.util.List;

/// Starts a rotation by adding a MAC secret, which is accepted but does not sign yet.
///
/// @param previous the version to replace
/// @param successionProof see [MacRotation]
public record RotateMacSecret(
    long nowMillis,
    Caller caller,
    int previous,
    WrappedKey secret,
    long overlapMillis,
    String successionProof)
    implements ClientCommand.Administration {
  /// As many as fit in the progress token that a storage node keeps.
  private static final int MAX_PROOFS = 12;

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    MasterKeys.requireCurrent(state, secret);
    MacRotation last = MacSecrets.rotation(state);
    if (last.isRunning()) {
      throw RejectedException.invalid(
          "The MAC secret is already being rotated; first run: skerry key retire --mac");
    }
    MacSecrets.requireNotRetired(state, previous);
    List<String> proofs = new ArrayList<>(last.successionProofs());
    proofs.add(successionProof);
    if (proofs.size() > MAX_PROOFS) {
      proofs.removeFirst();
    }
    state.put(new Secret(Secret.Kind.MAC, previous + 1, secret.bytes()));
    state.put(new MacRotation(MacRotation.Phase.DISTRIBUTING, nowMillis, overlapMillis, proofs));
    return Outcome.done();
  }
}
