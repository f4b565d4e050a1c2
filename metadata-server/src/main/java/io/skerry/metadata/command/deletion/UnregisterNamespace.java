package io.skerry.metadata.command.deletion;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.identity.CredentialRules;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.mirror.AccessExchange;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.MetadataGroups;
import io.skerry.metadata.rules.cluster.ReplicatedGroups;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.MirrorAccount;

/// Removes a deleted namespace from the root group with its keys and grants, and revokes the
/// credentials that are bound to its name. The name is then free. Idempotent.
public record UnregisterNamespace(long nowMillis, DeletedNamespace deleted) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    state.put(deleted);
    state.get(Namespace.key(deleted.id())).ifPresent(row -> unregister(state, row));
    MapVersions.bump(state);
    return Outcome.done();
  }

  private void unregister(Overlay state, Namespace row) {
    state.delete(row.key());
    state.scanAll(RetiredKey.of(row.id())).forEach(key -> state.delete(key.key()));
    state.scanAll(AccessExchange.of(row.id())).forEach(it -> state.delete(it.key()));
    MetadataGroups.resetIfUnused(state, row.group());
    ReplicatedGroups.closeUnused(state);
    for (Credential credential : state.scanAll(Credential.all())) {
      if (credential.terms().scope().namespace().equals(row.name())) {
        CredentialRules.revoke(state, credential, nowMillis);
      }
    }
    state.scanAll(Token.all()).stream()
        .filter(it -> isOwnMirror(it.name()) || it.terms().scope().namespace().equals(row.name()))
        .forEach(it -> state.delete(it.key()));
    state.scanAll(User.all()).stream()
        .filter(it -> isOwnMirror(it.name()) && it.revokedAtMillis() == 0)
        .forEach(it -> state.put(it.revokedAt(nowMillis)));
  }

  private boolean isOwnMirror(String account) {
    return MirrorAccount.parse(account)
        .filter(it -> it.namespace().equals(deleted.name()))
        .isPresent();
  }
}
