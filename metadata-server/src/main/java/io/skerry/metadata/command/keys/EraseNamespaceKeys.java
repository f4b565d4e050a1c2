package io.skerry.metadata.command.keys;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Destroys all versions of a namespace key, which makes all its file data unreadable. Directory
/// entries remain until they are deleted. Outcome: the namespace ID.
///
/// @param confirmation must repeat the namespace name
public record EraseNamespaceKeys(Caller caller, String name, String confirmation)
    implements ClientCommand.FreeingAdministration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    Namespace namespace = Namespaces.requireByName(state, name);
    if (!confirmation.equals(name)) {
      throw invalid("Erasing " + name + " must be confirmed by repeating the namespace name");
    }
    for (RetiredKey key : state.scanAll(RetiredKey.of(namespace.id()))) {
      state.put(new RetiredKey(key.namespace(), key.version(), new byte[0]));
    }
    return Namespaces.update(state, namespace.withKey(new byte[0], namespace.keyVersion()));
  }
}
