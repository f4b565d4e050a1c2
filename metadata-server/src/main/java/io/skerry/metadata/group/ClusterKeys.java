package io.skerry.metadata.group;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.keys.ActiveMasterKey;
import io.skerry.metadata.model.keys.MacRotation;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.rules.cluster.MacSecrets;
import io.skerry.metadata.security.CaCertificates;
import io.skerry.metadata.state.StateReader;
import io.skerry.transport.security.TrustBundle;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The wrapped keys and the CA in a [RootGroupSnapshot]. Immutable.
public final class ClusterKeys {
  private final List<Secret> macSecrets;
  private final MacRotation macRotation;
  private final List<RetiredKey> retiredKeys;
  private final Optional<ActiveMasterKey> masterKey;
  private final Optional<Secret> caKey;
  private final Optional<Secret> caCertificate;
  private final long caRetirementMillis;

  /// Parsed on first use; every heartbeat needs it.
  private volatile Optional<TrustBundle> trust = Optional.empty();

  ClusterKeys(StateReader state) {
    macRotation = MacSecrets.rotation(state);
    List<Secret> macs = state.scanAll(Secret.of(Secret.Kind.MAC));
    macSecrets =
        List.copyOf(macRotation.phase() == MacRotation.Phase.DISTRIBUTING ? macs.reversed() : macs);
    retiredKeys = List.copyOf(state.scanAll(RetiredKey.all()));
    masterKey = state.get(ActiveMasterKey.singletonKey());
    caKey = state.scanAll(Secret.of(Secret.Kind.CA_KEY)).stream().findFirst();
    caCertificate = state.scanAll(Secret.of(Secret.Kind.CA_CERTIFICATE)).stream().findFirst();
    caRetirementMillis = state.counter(Counter.Kind.CA_RETIREMENT, 0);
  }

  /// Returns the accepted MAC secrets. The last one signs.
  public List<Secret> macSecrets() {
    return macSecrets;
  }

  /// Returns the MAC secret that remains after a running rotation. Requires a bootstrapped cluster.
  public Secret newestMacSecret() {
    return Collections.max(macSecrets, Comparator.comparingInt(Secret::version));
  }

  public MacRotation macRotation() {
    return macRotation;
  }

  /// Returns the namespace keys that are being retired or have been destroyed.
  public List<RetiredKey> retiredKeys() {
    return retiredKeys;
  }

  /// Returns the active master key. Empty until the first rotation.
  public Optional<ActiveMasterKey> masterKey() {
    return masterKey;
  }

  /// Returns the wrapped private key of the cluster CA.
  public Optional<Secret> caKey() {
    return caKey;
  }

  public Optional<Secret> caCertificate() {
    return caCertificate;
  }

  /// Returns the trusted CAs. Empty before bootstrap.
  public Optional<TrustBundle> trust() {
    if (trust.isEmpty()) {
      trust = caCertificate.map(row -> CaCertificates.of(row).trust());
    }
    return trust;
  }

  /// Returns when the previous CA is to be retired, or 0 if no CA rotation is in progress.
  public long caRetirementMillis() {
    return caRetirementMillis;
  }

  public int masterVersion() {
    return masterKey.map(ActiveMasterKey::version).orElse(ActiveMasterKey.INITIAL_VERSION);
  }
}
