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

/// A certificate authority for one test.
public final class TestPki {
  private static final Map<String, TestPki> SHARED = new HashMap<>();

  private final String cluster;
  private final CertificateAuthority authority;

  /// The same one for all tests of a cluster of this name: its key takes seconds to make.
  public static synchronized TestPki shared(String cluster) throws GeneralSecurityException {
    TestPki known = SHARED.get(cluster);
    if (known == null) {
      known = new TestPki(cluster);
      SHARED.put(cluster, known);
    }
    return known;
  }

  public TestPki(String cluster) throws GeneralSecurityException {
    this.cluster = cluster;
    this.authority = CertificateAuthority.create(cluster, Instant.now());
  }

  /// A key and certificate of the cluster.
  public MutualTls identity(Role role, String name) throws GeneralSecurityException {
    KeyPair keys = CertificateAuthority.newKeyPair();
    PeerIdentity identity = new PeerIdentity(cluster, role, name);
    return new MutualTls(
        keys.getPrivate(),
        List.of(authority.issue(identity, keys.getPublic(), List.of("127.0.0.1"), Instant.now())),
        authority.certificate());
  }
}
