package io.skerry.metadata.command.keys;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.MasterKeys;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Rotates a namespace key. The previous version is retained until all file keys are rewrapped.
/// Outcome: the namespace ID.
///
/// @param newKey the new key, wrapped by the master key
public record RotateNamespaceKey(Caller caller, String name, WrappedKey newKey)
    implements ClientCommand.Administration {
  /// Keeps rotations from outpacing the rewrapping of file keys.
  static final int MAX_RETIRED = 8;

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    MasterKeys.requireCurrent(state, newKey);
    Namespace namespace = Namespaces.requireByName(state, name);
    long retired =
        state.scanAll(RetiredKey.of(namespace.id())).stream()
            .filter(key -> !key.isDestroyed())
            .count();
    if (retired >= MAX_RETIRED) {
      throw invalid(
          "File keys still depend on "
              + retired
              + " retired key versions; wait for rewrapping to finish, see skerry key list");
    }
    int version = namespace.keyVersion();
    state.put(new RetiredKey(namespace.id(), version, namespace.wrappedKey()));
    return Namespaces.update(state, namespace.withKey(newKey.bytes(), version + 1));
  }
}
