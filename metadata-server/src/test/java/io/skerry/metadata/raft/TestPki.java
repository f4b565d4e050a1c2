package io.skerry.metadata.raft;

import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A certificate authority for tests.
public final class TestPki {
  private static final Map<String, TestPki> SHARED = new HashMap<>();

  private final String cluster;
  private final CertificateAuthority ca;

  /// Returns a cached instance for the cluster name, because generating a CA key takes seconds.
  public static synchronized TestPki shared(String cluster) throws GeneralSecurityException {
    TestPki cached = SHARED.get(cluster);
    if (cached == null) {
      cached = new TestPki(cluster);
      SHARED.put(cluster, cached);
    }
    return cached;
  }

  public TestPki(String cluster) throws GeneralSecurityException {
    this.cluster = cluster;
    this.ca = CertificateAuthority.create(cluster, Instant.now());
  }

  /// Issues a certificate for a new key pair.
  public MutualTls identity(Role role, String name) throws GeneralSecurityException {
    KeyPair keys = CertificateAuthority.newKeyPair();
    PeerIdentity identity = new PeerIdentity(cluster, role, name);
    return new MutualTls(
        keys.getPrivate(),
        List.of(ca.issue(identity, keys.getPublic(), List.of("127.0.0.1"), Instant.now())),
        ca.certificate());
  }
}
