package io.skerry.metadata.server;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.keys.ActiveMasterKey;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.security.BootstrapMaterial;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyServiceException;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import java.util.List;
import java.util.Optional;

/// Verifies at startup that the master key unwraps the cluster's secrets.
final class KeyCheck {
  private static final String WRONG_KEY_MESSAGE =
      "the master key cannot unwrap this cluster's secrets; it may belong to another cluster";

  private KeyCheck() {}

  /// @param material checked if the cluster has not been bootstrapped yet
  /// @throws StartRefusedException if the local secrets were wrapped by another master key
  static void refuseWrongMasterKey(
      RootGroupCache rootCache, Optional<BootstrapMaterial> material, KeyRing keys)
      throws StartRefusedException {
    RootGroupSnapshot rows = rootCache.current();
    if (rows.cluster().isEmpty() && material.isPresent()) {
      refuseWrongMasterKey(material.get(), keys);
    }
    try {
      check(rows.keys().macSecrets(), keys);
    } catch (StartRefusedException e) {
      Optional<String> activeKey = rows.keys().masterKey().map(ActiveMasterKey::name);
      if (activeKey.isPresent()
          && !keys.availableMasterKeys().keyNames().contains(activeKey.get())) {
        throw new StartRefusedException(
            RefusalCode.MASTER_KEY_WRONG,
            Subject.CLUSTER,
            "the master key file lacks the key %s, which wraps the cluster's secrets; copy the file"
                    .formatted(activeKey.get())
                + " from another metadata server",
            e);
      }
      throw e;
    }
  }

  /// @throws StartRefusedException if the material was wrapped by another master key
  static void refuseWrongMasterKey(BootstrapMaterial material, KeyRing keys)
      throws StartRefusedException {
    check(
        material.secrets().stream().filter(secret -> secret.kind() == Secret.Kind.MAC).toList(),
        keys);
  }

  private static void check(List<Secret> macs, KeyRing keys) throws StartRefusedException {
    for (Secret mac : macs) {
      try {
        keys.receiptKey(mac, 0);
      } catch (IllegalStateException e) {
        throw new StartRefusedException(
            RefusalCode.MASTER_KEY_WRONG, Subject.CLUSTER, WRONG_KEY_MESSAGE, e);
      } catch (KeyServiceException e) {
        throw new StartRefusedException(
            RefusalCode.KEY_SERVICE_UNAVAILABLE,
            Subject.CLUSTER,
            "cannot start without the key service: " + e.getMessage(),
            e);
      }
    }
  }
}
