package io.skerry.metadata.command.keys;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.keys.ActiveMasterKey;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.MasterKeys;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Atomically switches all secrets to a new master key, so that both keys are never needed at once.
/// Outcome: the new key version.
///
/// @param secrets every wrapped secret in the root group
public record RotateMasterKey(Caller caller, ActiveMasterKey newKey, List<Rewrapped> secrets)
    implements ClientCommand.Administration {
  /// One secret, wrapped by the old and by the new master key.
  @SuppressWarnings("ArrayRecordComponent") // passed through; commands are never compared
  public record Rewrapped(byte[] before, byte[] after) {}

  public RotateMasterKey {
    secrets = List.copyOf(secrets);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    if (newKey.version() != MasterKeys.version(state) + 1) {
      throw retry();
    }
    SortedMap<byte[], byte[]> replacements = new TreeMap<>(Arrays::compare);
    secrets.forEach(secret -> replacements.put(secret.before(), secret.after()));
    for (Secret.Kind kind : List.of(Secret.Kind.CA_KEY, Secret.Kind.MAC)) {
      for (Secret row : state.scanAll(Secret.of(kind))) {
        state.put(new Secret(kind, row.version(), after(replacements, row.wrapped())));
      }
    }
    for (Namespace row : state.scanAll(Namespace.all())) {
      if (!row.isErased()) {
        state.put(row.withKey(after(replacements, row.wrappedKey()), row.keyVersion()));
      }
    }
    for (RetiredKey row : state.scanAll(RetiredKey.all())) {
      if (!row.isDestroyed()) {
        state.put(
            new RetiredKey(row.namespace(), row.version(), after(replacements, row.wrapped())));
      }
    }
    for (Credential row : state.scanAll(Credential.of(CredentialKind.S3_KEY))) {
      byte[] secret = after(replacements, row.wrappedSecret().bytes());
      state.put(row.withDetail(new Credential.S3Key(new WrappedKey(newKey.version(), secret))));
    }
    for (IdentityProvider row : state.get(IdentityProvider.singletonKey()).stream().toList()) {
      byte[] key = after(replacements, row.tokenKey().bytes());
      state.put(row.withTokenKey(new WrappedKey(newKey.version(), key)));
    }
    state.put(newKey);
    MapVersions.bump(state);
    return Outcome.done((long) newKey.version());
  }

  private static byte[] after(SortedMap<byte[], byte[]> replacements, byte[] before)
      throws RejectedException {
    byte[] after = replacements.get(before);
    if (after == null) {
      throw retry(); // this key was added after the secrets were rewrapped
    }
    return after;
  }

  private static RejectedException retry() {
    return new RejectedException(ErrorCode.RETRY, "Keys changed during the rotation");
  }
}
