package io.skerry.metadata.security;

import io.skerry.metadata.model.FileKey;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.RetiredKey;
import io.skerry.metadata.model.Secret;
import io.skerry.metadata.model.WrappedKey;
import io.skerry.proto.types.Macs;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The cluster's keys in clear, in memory only: unwrapped on first use with the master key and
/// kept.
public final class KeyRing {
  private static final String WRONG_MASTER = "the master key does not fit this cluster's keys";

  /// How often a key service is asked whether it would do its work.
  private static final Duration PROBE_PAUSE = Duration.ofSeconds(15);

  private final KeyStore masters;
  private final SecureRandom random = new SecureRandom();
  private final Map<Integer, byte[]> macSecrets = new ConcurrentHashMap<>();
  private final Map<NodeKey, byte[]> nodeKeys = new ConcurrentHashMap<>();

  private volatile List<String> names;
  private volatile int version;
  private volatile Optional<InUse> inUse = Optional.empty();
  private volatile Optional<Opened> authority = Optional.empty();
  private volatile String problem = "";
  private volatile long probedAtNanos = System.nanoTime() - PROBE_PAUSE.toNanos();

  private final Map<NamespaceKey, Held> namespaceKeys = new ConcurrentHashMap<>();

  /// @param version of the MAC secret
  private record NodeKey(int version, String purpose, int node) {}

  private record NamespaceKey(int namespace, int version) {}

  /// @param key empty: it was destroyed
  private record Held(Optional<KeyWrap> key) {}

  public KeyRing(KeyStore masters) {
    this.masters = masters;
    this.names = masters.names();
  }

  /// The authority as group 0 keeps it.
  ///
  /// @throws GeneralSecurityException if the master key is another one
  public CertificateAuthority authority(Secret key, Secret certificate)
      throws GeneralSecurityException {
    Optional<Opened> known = authority.filter(last -> Arrays.equals(last.wrapped(), key.wrapped()));
    if (known.isPresent()) {
      return known.get().authority();
    }
    byte[] pkcs8 = masters.unwrap(key.wrapped());
    X509Certificate own =
        (X509Certificate)
            CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(certificate.wrapped()));
    PrivateKey unwrapped =
        KeyFactory.getInstance(own.getPublicKey().getAlgorithm())
            .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    CertificateAuthority opened = new CertificateAuthority(unwrapped, own);
    authority = Optional.of(new Opened(key.wrapped(), opened));
    return opened;
  }

  /// The authority, and its key as it is stored.
  @SuppressWarnings("ArrayRecordComponent") // handed over
  private record Opened(byte[] wrapped, CertificateAuthority authority) {}

  /// The key with which a node checks capabilities.
  public byte[] capabilityKey(Secret mac, int node) {
    return nodeKey(mac, "capability", node);
  }

  /// The key with which a node signs receipts.
  public byte[] receiptKey(Secret mac, int node) {
    return nodeKey(mac, "receipt", node);
  }

  private byte[] nodeKey(Secret mac, String purpose, int node) {
    return nodeKeys.computeIfAbsent(
        new NodeKey(mac.version(), purpose, node),
        missing -> Macs.deriveNodeKey(macSecret(mac), purpose, node));
  }

  /// The key with which a group signs how far it has come; no node gets it.
  public byte[] markKey(Secret mac, int group) {
    return nodeKey(mac, "mark", group);
  }

  /// The key with which metadata servers sign and check read handles; no node gets it.
  public byte[] readHandleKey(Secret mac) {
    byte[] purpose = "skerry-read-handle-key-v1".getBytes(StandardCharsets.UTF_8);
    return Macs.sign(macSecret(mac), purpose);
  }

  /// The newest of several MAC secrets, oldest first as they are stored.
  ///
  /// @throws IllegalStateException before the cluster is bootstrapped
  public static Secret newest(List<Secret> macs) {
    if (macs.isEmpty()) {
      throw new IllegalStateException("group 0 holds no MAC secret");
    }
    return macs.get(macs.size() - 1);
  }

  /// The secret of a join token: the same for the same request, so that a repeated request answers
  /// the token that its first run has registered.
  public byte[] tokenSecret(List<Secret> macs, String request) {
    byte[] name = ("skerry-join-token-v1|" + request).getBytes(StandardCharsets.UTF_8);
    return Macs.sign(macSecret(macs.get(0)), name);
  }

  /// The master key that wraps everything now.
  ///
  /// @param macs of group 0, oldest first
  /// @throws IllegalStateException if the key store does not have it
  public MasterKey master(List<Secret> macs) {
    byte[] wrapped = newest(macs).wrapped();
    Optional<InUse> known = inUse.filter(last -> Arrays.equals(last.wrapped(), wrapped));
    if (known.isPresent()) {
      return known.get().key(); // a key service need not answer for that
    }
    try {
      InUse found = new InUse(wrapped, masters.keyOf(wrapped));
      inUse = Optional.of(found);
      return found.key();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(WRONG_MASTER, e);
    }
  }

  /// The master key that has wrapped the newest MAC secret.
  @SuppressWarnings("ArrayRecordComponent") // handed over
  private record InUse(byte[] wrapped, MasterKey key) {}

  /// The master key that was added last.
  public MasterKey newestMaster() {
    return masters.newest();
  }

  /// A secret that one master key has wrapped, wrapped by another, or the newest version of the
  /// same.
  public byte[] rewrap(byte[] wrapped, MasterKey present, MasterKey anew) {
    try {
      return present.name().equals(anew.name())
          ? anew.rewrap(wrapped)
          : anew.wrap(masters.unwrap(wrapped)); // after a salvage it may be under another one
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(WRONG_MASTER, e);
    }
  }

  /// A new namespace key, wrapped by the master key.
  ///
  /// @param macs of group 0, oldest first
  /// @param version of the master key at that time
  public WrappedKey newNamespaceKey(List<Secret> macs, int version) {
    return new WrappedKey(version, master(macs).wrap(KeyWrap.newKey(random)));
  }

  /// A new file key, wrapped by its namespace's present key.
  ///
  /// @throws KeyUnavailableException if that was destroyed
  public WrappedKey newFileKey(Namespace namespace) {
    return wrapped(namespace, KeyWrap.newKey(random));
  }

  /// A file key in clear.
  ///
  /// @throws KeyUnavailableException if the version of the namespace's key that wraps it is not
  ///   there
  public byte[] open(FileKey key, Namespace namespace) {
    if (namespace.erased()) {
      throw KeyUnavailableException.destroyed(namespace.name());
    }
    int version = key.wrapped().version();
    KeyWrap wrap =
        version == namespace.keyVersion() ? present(namespace) : former(namespace, version);
    try {
      return wrap.unwrap(key.wrapped().bytes());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("key " + key.id() + " of " + namespace + " is damaged", e);
    }
  }

  /// A file key, wrapped by its namespace's present key; empty if it can never be opened again.
  ///
  /// @throws KeyUnavailableException if one of the two is not there yet
  public Optional<byte[]> rewrap(FileKey key, Namespace namespace) {
    try {
      return Optional.of(wrapped(namespace, open(key, namespace)).bytes());
    } catch (KeyUnavailableException e) {
      if (e.destroyed() && !namespace.erased()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private WrappedKey wrapped(Namespace namespace, byte[] fileKey) {
    return new WrappedKey(namespace.keyVersion(), present(namespace).wrap(fileKey));
  }

  private KeyWrap present(Namespace namespace) {
    if (namespace.erased()) {
      throw KeyUnavailableException.destroyed(namespace.name());
    }
    NamespaceKey wanted = new NamespaceKey(namespace.id(), namespace.keyVersion());
    if (masters.remote() && !namespaceKeys.containsKey(wanted)) {
      throw KeyUnavailableException.unknown(namespace.name()); // no call waits for a key service
    }
    return namespaceKeys
        .computeIfAbsent(wanted, missing -> held(namespace.wrappedKey()))
        .key()
        .orElseThrow(() -> KeyUnavailableException.destroyed(namespace.name()));
  }

  private KeyWrap former(Namespace namespace, int version) {
    return Optional.ofNullable(namespaceKeys.get(new NamespaceKey(namespace.id(), version)))
        .orElseThrow(() -> KeyUnavailableException.unknown(namespace.name()))
        .key()
        .orElseThrow(() -> KeyUnavailableException.destroyed(namespace.name()));
  }

  private Held held(byte[] wrapped) {
    return new Held(Optional.of(new KeyWrap(unwrap(wrapped))));
  }

  /// Reads the key store again: master keys come and go while servers run.
  public void refresh() {
    try {
      boolean changed = masters.refresh();
      if (changed) {
        inUse = Optional.empty();
      }
      if (changed || System.nanoTime() - probedAtNanos >= PROBE_PAUSE.toNanos()) {
        probedAtNanos = System.nanoTime();
        masters.probe();
        problem = "";
      }
    } catch (IOException | KeyServiceException e) {
      problem = String.valueOf(e.getMessage());
    }
    names = masters.names(); // told only when it is known whether they can be used
  }

  /// What this server says of its master keys.
  public AvailableMasterKeys held() {
    return new AvailableMasterKeys(names, version, problem);
  }

  /// Has in memory just those keys of namespaces that group 0 has now, and lets go of all others.
  ///
  /// @param macs are opened, too: the key service may be away when this server comes to lead
  /// @param masterVersion of the master key that wraps them
  public void follow(
      List<Namespace> namespaces, List<RetiredKey> former, List<Secret> macs, int masterVersion) {
    Set<NamespaceKey> wanted = new HashSet<>();
    for (Namespace row : namespaces) {
      wanted.add(take(new NamespaceKey(row.id(), row.keyVersion()), row.wrappedKey()));
    }
    for (RetiredKey row : former) {
      wanted.add(take(new NamespaceKey(row.namespace(), row.version()), row.wrapped()));
    }
    namespaceKeys.keySet().retainAll(wanted);
    macs.forEach(this::macSecret);
    version = masterVersion;
  }

  private NamespaceKey take(NamespaceKey key, byte[] wrapped) {
    if (wrapped.length == 0) {
      namespaceKeys.put(key, new Held(Optional.empty()));
    } else {
      namespaceKeys.computeIfAbsent(key, missing -> held(wrapped));
    }
    return key;
  }

  /// Whether a MAC secret was wrapped by a master key of this server.
  public boolean unwraps(byte[] wrapped) {
    try {
      return masters.unwrap(wrapped).length == KeyWrap.KEY_BYTES;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /// Whether a MAC secret is in memory, so that no key service is asked for it.
  public boolean holds(Secret mac) {
    return macSecrets.containsKey(mac.version());
  }

  private byte[] macSecret(Secret mac) {
    return macSecrets.computeIfAbsent(mac.version(), missing -> unwrap(mac.wrapped()));
  }

  private byte[] unwrap(byte[] wrapped) {
    try {
      return masters.unwrap(wrapped);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(WRONG_MASTER, e);
    }
  }
}
