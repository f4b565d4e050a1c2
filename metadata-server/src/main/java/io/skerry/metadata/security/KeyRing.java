package io.skerry.metadata.security;

import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.proto.types.Macs;
import io.skerry.proto.types.TemporaryKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// An in-memory cache of the cluster's plaintext keys, which are unwrapped with the master key on
/// first use. Thread-safe.
public final class KeyRing {
  private static final String WRONG_MASTER = "the master key cannot unwrap this cluster's keys";

  /// Interval between health probes of a key service.
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(15);

  private static final int SUCCESSION_PROOF_BYTES = 16;

  /// As long as the secrets of AWS, but without characters that shells or URLs need escaped.
  private static final int S3_SECRET_LENGTH = 40;

  private static final String S3_ALPHABET =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

  private final KeyStore masterKeys;
  private final SecureRandom random = new SecureRandom();
  private final Map<Integer, byte[]> macSecrets = new ConcurrentHashMap<>();
  private final Map<NodeKey, byte[]> nodeKeys = new ConcurrentHashMap<>();

  private volatile int macVersion;
  private volatile List<String> names;
  private volatile int version;
  private volatile Optional<ActiveKey> activeKey = Optional.empty();
  private volatile Optional<CachedCa> ca = Optional.empty();
  private volatile String problem = "";
  private volatile long probedAtNanos = System.nanoTime() - PROBE_INTERVAL.toNanos();

  private final Map<NamespaceKey, CachedKey> namespaceKeys = new ConcurrentHashMap<>();

  /// @param version the version of the MAC secret
  private record NodeKey(int version, String purpose, int node) {}

  private record NamespaceKey(int namespace, int version) {}

  /// @param key empty if the key was destroyed
  private record CachedKey(Optional<KeyWrap> key) {}

  public KeyRing(KeyStore masterKeys) {
    this.masterKeys = masterKeys;
    this.names = masterKeys.names();
  }

  /// Returns the CA, given its key and certificate as stored in the root group.
  ///
  /// @throws GeneralSecurityException if no available master key unwraps the CA key
  public CertificateAuthority ca(Secret key, Secret certificate) throws GeneralSecurityException {
    CaCertificates certificates = CaCertificates.of(certificate);
    Optional<CachedCa> cached = ca.filter(last -> Arrays.equals(last.wrapped(), key.wrapped()));
    if (cached.isEmpty()) {
      PrivateKey unwrapped =
          KeyFactory.getInstance(certificates.trust().newest().getPublicKey().getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(masterKeys.unwrap(key.wrapped())));
      cached = Optional.of(new CachedCa(key.wrapped(), unwrapped));
      ca = cached;
    }
    return new CertificateAuthority(cached.get().key(), certificates);
  }

  /// The CA's key, wrapped and unwrapped.
  @SuppressWarnings("ArrayRecordComponent") // the array is never modified
  private record CachedCa(byte[] wrapped, PrivateKey key) {}

  /// Returns the key with which a storage node verifies capabilities.
  public byte[] capabilityKey(Secret mac, int node) {
    return nodeKey(mac, "capability", node);
  }

  /// Returns the key with which a storage node signs receipts.
  public byte[] receiptKey(Secret mac, int node) {
    return nodeKey(mac, "receipt", node);
  }

  private byte[] nodeKey(Secret mac, String purpose, int node) {
    return nodeKeys.computeIfAbsent(
        new NodeKey(mac.version(), purpose, node),
        missing -> Macs.deriveNodeKey(macSecret(mac), purpose, node));
  }

  /// Returns the key that encrypts progress tokens. Never sent to storage nodes.
  public byte[] progressTokenKey(Secret mac) {
    return nodeKey(mac, "progress", 0);
  }

  /// Returns the key that signs read handles. Never sent to storage nodes.
  public byte[] readHandleKey(Secret mac) {
    byte[] purpose = "skerry-read-handle-key-v1".getBytes(StandardCharsets.UTF_8);
    return Macs.sign(macSecret(mac), purpose);
  }

  /// Returns the MAC secret that signs: the last of the accepted ones.
  ///
  /// @throws IllegalStateException if the cluster has not been bootstrapped
  public static Secret signing(List<Secret> macs) {
    if (macs.isEmpty()) {
      throw new IllegalStateException("the root group has no MAC secret");
    }
    return macs.get(macs.size() - 1);
  }

  /// Returns a value that is published only once the secret has a successor.
  public byte[] successionProof(Secret mac) {
    byte[] purpose = "skerry-succession-v1".getBytes(StandardCharsets.UTF_8);
    return Arrays.copyOf(Macs.sign(macSecret(mac), purpose), SUCCESSION_PROOF_BYTES);
  }

  /// Derives the key with which mirror partners encrypt secrets for this cluster.
  public SealingKey sealingKey(Secret mac) {
    byte[] purpose = "skerry-sealing-key-v1".getBytes(StandardCharsets.UTF_8);
    return new SealingKey(Macs.sign(macSecret(mac), purpose));
  }

  /// Derives the secret of a join or access token from the request that creates it.
  public byte[] tokenSecret(Secret mac, String request) {
    byte[] name = ("skerry-join-token-v1|" + request).getBytes(StandardCharsets.UTF_8);
    return Macs.sign(macSecret(mac), name);
  }

  /// Derives the secret of a workload's temporary S3 key.
  public String temporaryS3Secret(Secret mac, String accessKeyId, TemporaryKey key) {
    String name = "skerry-temporary-s3-key-v1|" + key.sessionToken() + '|' + accessKeyId;
    byte[] secret = Macs.sign(macSecret(mac), name.getBytes(StandardCharsets.UTF_8));
    return Base64.getUrlEncoder().encodeToString(secret).substring(0, S3_SECRET_LENGTH);
  }

  /// Returns the active master key.
  ///
  /// @param macs the root group's MAC secrets
  /// @throws IllegalStateException if the key is not in the key store
  public MasterKey activeMasterKey(List<Secret> macs) {
    byte[] wrapped = signing(macs).wrapped();
    Optional<ActiveKey> cached = activeKey.filter(last -> Arrays.equals(last.wrapped(), wrapped));
    if (cached.isPresent()) {
      return cached.get().key(); // works during a key service outage
    }
    try {
      ActiveKey found = new ActiveKey(wrapped, masterKeys.keyOf(wrapped));
      activeKey = Optional.of(found);
      return found.key();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(WRONG_MASTER, e);
    }
  }

  /// The signing MAC secret and the master key that wraps it.
  @SuppressWarnings("ArrayRecordComponent") // the array is never modified
  private record ActiveKey(byte[] wrapped, MasterKey key) {}

  /// Returns the master key most recently added to the key store.
  public MasterKey newestMasterKey() {
    return masterKeys.newest();
  }

  public KeyStore masterKeys() {
    return masterKeys;
  }

  /// Rewraps a secret with another master key, or with the latest version of the same key.
  public byte[] rewrap(byte[] wrapped, MasterKey current, MasterKey target) {
    try {
      return current.name().equals(target.name())
          ? target.rewrap(wrapped)
          // After quorum-loss recovery, the secret may be wrapped by a key other than `current`.
          : target.wrap(masterKeys.unwrap(wrapped));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(WRONG_MASTER, e);
    }
  }

  /// Generates a namespace key or MAC secret, wrapped by the active master key.
  ///
  /// @param macs the root group's MAC secrets
  /// @param version the version of the active master key
  public WrappedKey newNamespaceKey(List<Secret> macs, int version) {
    return new WrappedKey(version, activeMasterKey(macs).wrap(KeyWrap.newKey(random)));
  }

  /// Generates the secret of an S3 key, wrapped by the active master key.
  ///
  /// @param macs the root group's MAC secrets
  /// @param version the version of the active master key
  public WrappedKey newS3Secret(List<Secret> macs, int version) {
    byte[] secret = new byte[S3_SECRET_LENGTH];
    for (int i = 0; i < secret.length; i++) {
      secret[i] = (byte) S3_ALPHABET.charAt(random.nextInt(S3_ALPHABET.length()));
    }
    return new WrappedKey(version, activeMasterKey(macs).wrap(secret));
  }

  /// Wraps the secret of an S3 key from a mirror partner. May block on a key service.
  public WrappedKey wrapS3Secret(String secret, List<Secret> macs, int version) {
    return new WrappedKey(
        version, activeMasterKey(macs).wrap(secret.getBytes(StandardCharsets.US_ASCII)));
  }

  /// Returns the secret of an S3 key. May block on a key service.
  public String s3Secret(WrappedKey secret) {
    return new String(unwrap(secret.bytes()), StandardCharsets.US_ASCII);
  }

  /// Returns a key that the master key wraps. May block on a key service.
  public KeyWrap unwrapKey(WrappedKey key) {
    return new KeyWrap(unwrap(key.bytes()));
  }

  /// Generates a file key, wrapped by the namespace's current key.
  ///
  /// @throws KeyUnavailableException if the namespace key was destroyed or is not loaded yet
  public WrappedKey newFileKey(Namespace namespace) {
    return wrapped(namespace, KeyWrap.newKey(random));
  }

  /// Returns the plaintext of a file key.
  ///
  /// @throws KeyUnavailableException if the namespace key version that wraps it is unavailable
  public byte[] unwrapFileKey(FileKey key, Namespace namespace) {
    if (namespace.isErased()) {
      throw KeyUnavailableException.destroyed(namespace.name());
    }
    int version = key.wrapped().version();
    KeyWrap wrap =
        version == namespace.keyVersion() ? currentKey(namespace) : retiredKey(namespace, version);
    try {
      return wrap.unwrap(key.wrapped().bytes());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("key " + key.id() + " of " + namespace + " is corrupt", e);
    }
  }

  /// Rewraps a file key with the namespace's current key. Returns empty if the version that wraps
  /// it was destroyed.
  ///
  /// @throws KeyUnavailableException if either key version is not loaded yet
  public Optional<byte[]> rewrap(FileKey key, Namespace namespace) {
    try {
      return Optional.of(wrapped(namespace, unwrapFileKey(key, namespace)).bytes());
    } catch (KeyUnavailableException e) {
      if (e.destroyed() && !namespace.isErased()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private WrappedKey wrapped(Namespace namespace, byte[] fileKey) {
    return new WrappedKey(namespace.keyVersion(), currentKey(namespace).wrap(fileKey));
  }

  private KeyWrap currentKey(Namespace namespace) {
    if (namespace.isErased()) {
      throw KeyUnavailableException.destroyed(namespace.name());
    }
    NamespaceKey cacheKey = new NamespaceKey(namespace.id(), namespace.keyVersion());
    if (masterKeys.isRemote() && !namespaceKeys.containsKey(cacheKey)) {
      // Requests never block on a key service; the key is loaded in the background.
      throw KeyUnavailableException.notLoaded(namespace.name());
    }
    return namespaceKeys
        .computeIfAbsent(cacheKey, missing -> unwrapNamespaceKey(namespace.wrappedKey()))
        .key()
        .orElseThrow(() -> KeyUnavailableException.destroyed(namespace.name()));
  }

  private KeyWrap retiredKey(Namespace namespace, int version) {
    return Optional.ofNullable(namespaceKeys.get(new NamespaceKey(namespace.id(), version)))
        .orElseThrow(() -> KeyUnavailableException.notLoaded(namespace.name()))
        .key()
        .orElseThrow(() -> KeyUnavailableException.destroyed(namespace.name()));
  }

  private CachedKey unwrapNamespaceKey(byte[] wrapped) {
    return new CachedKey(Optional.of(new KeyWrap(unwrap(wrapped))));
  }

  /// Reloads the key store, which may change while the server runs, and probes key services.
  public synchronized void refresh() {
    try {
      boolean changed = masterKeys.refresh();
      if (changed) {
        activeKey = Optional.empty();
      }
      if (changed || System.nanoTime() - probedAtNanos >= PROBE_INTERVAL.toNanos()) {
        probedAtNanos = System.nanoTime();
        masterKeys.probe();
        problem = "";
      }
    } catch (IOException | KeyServiceException e) {
      problem = String.valueOf(e.getMessage());
    }
    names = masterKeys.names(); // publish new keys only after probing them
  }

  public AvailableMasterKeys availableMasterKeys() {
    return new AvailableMasterKeys(names, version, problem, macVersion);
  }

  /// Loads the namespace keys that the root group currently has and evicts all others.
  ///
  /// @param macs also unwrapped now, because the key service may be down when this server becomes
  ///   leader
  /// @param masterVersion the version of the master key that wraps these keys
  public void sync(
      List<Namespace> namespaces, List<RetiredKey> retired, List<Secret> macs, int masterVersion) {
    Set<NamespaceKey> live = new HashSet<>();
    for (Namespace row : namespaces) {
      live.add(load(new NamespaceKey(row.id(), row.keyVersion()), row.wrappedKey()));
    }
    for (RetiredKey row : retired) {
      live.add(load(new NamespaceKey(row.namespace(), row.version()), row.wrapped()));
    }
    namespaceKeys.keySet().retainAll(live);
    macs.forEach(this::macSecret);
    int oldest = macs.stream().mapToInt(Secret::version).min().orElse(0);
    macSecrets.keySet().removeIf(cached -> cached < oldest);
    nodeKeys.keySet().removeIf(cached -> cached.version() < oldest);
    macVersion = macs.stream().mapToInt(Secret::version).max().orElse(0);
    version = masterVersion;
  }

  private NamespaceKey load(NamespaceKey key, byte[] wrapped) {
    if (wrapped.length == 0) {
      namespaceKeys.put(key, new CachedKey(Optional.empty()));
    } else {
      namespaceKeys.computeIfAbsent(key, missing -> unwrapNamespaceKey(wrapped));
    }
    return key;
  }

  /// Returns whether one of this server's master keys unwraps the given MAC secret.
  public boolean canUnwrap(byte[] wrapped) {
    try {
      return masterKeys.unwrap(wrapped).length == KeyWrap.KEY_BYTES;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /// Returns whether a MAC secret is cached and therefore usable without calling a key service.
  public boolean isCached(Secret mac) {
    return macSecrets.containsKey(mac.version());
  }

  private byte[] macSecret(Secret mac) {
    return macSecrets.computeIfAbsent(mac.version(), missing -> unwrap(mac.wrapped()));
  }

  private byte[] unwrap(byte[] wrapped) {
    try {
      return masterKeys.unwrap(wrapped);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(WRONG_MASTER, e);
    }
  }
}
