package io.skerry.client.s3;

import static io.skerry.proto.annotation.Route.CLUSTER;
import static io.skerry.proto.annotation.Route.PART;

import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Route;
import io.skerry.proto.annotation.Routed;
import io.skerry.proto.types.BucketNamespace;
import io.skerry.proto.types.Secret;
import io.skerry.proto.types.TemporaryKey;
import io.skerry.proto.types.WorkloadClaims;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// The calls of a client that has the gateway role. The role has no file access: it exchanges the
/// signatures of S3 requests for clients that act with the signers' keys. Obtained from
/// `FileSystem.extension`. Thread-safe.
public interface Gateway {
  /// The namespace whose top-level directories and symbolic links are the buckets.
  String NAMESPACE = BucketNamespace.NAME;

  /// The extended attribute of a bucket's directory that holds its CORS rules.
  String CORS_ATTRIBUTE = BucketNamespace.CORS_ATTRIBUTE;

  /// Records the URL at which users reach this gateway, which `skerry s3 key create` prints.
  ///
  /// @throws SkerryException NOT_PERMITTED if the root of an existing namespace is not sticky, or
  ///   this identity belongs to a shared console
  @Routed(CLUSTER)
  void register(String endpoint) throws SkerryException;

  /// Like [#register(String)], with the self-signed certificate that clients must trust, in PEM.
  @Routed(CLUSTER)
  void register(String endpoint, String certificate) throws SkerryException;

  /// Has the root leader verify a signature.
  ///
  /// @throws SkerryException NOT_FOUND if the key is unknown, revoked or expired; TOKEN_REFUSED if
  ///   the signature does not match; INVALID_ARGUMENT if the scope is malformed or for another
  ///   service, or if the signed request cannot have been valid within a day of now
  @Routed(CLUSTER)
  Login authenticate(Proof proof) throws SkerryException;

  /// Has the root leader exchange the OIDC token of a workload for a temporary key.
  ///
  /// @param ttl up to [TemporaryKey#MAX_TTL]
  /// @param sessionName recorded in the audit log
  /// @throws SkerryException TOKEN_REFUSED if no binding of the user accepts the token
  @Routed(CLUSTER)
  IssuedKey issueTemporaryKey(String user, String token, Duration ttl, String sessionName)
      throws SkerryException;

  /// Creates a client that acts with an authenticated key and caches no metadata. It shares this
  /// client's threads and memory budget, and renews its certificate by itself. Once the key is
  /// revoked, its calls fail with UNAUTHENTICATED. The caller must close it before this client.
  ///
  /// @param newest supplies the key's most recent login, whose proof is presented for renewals
  @Routed(PART)
  Skerry connect(Supplier<Login> newest);

  /// Returns a bucket, or empty if there is none with this name.
  @Routed(CLUSTER)
  Optional<Entry> findBucket(String name) throws SkerryException;

  /// Returns all buckets in name order, regardless of who may use them.
  @Routed(CLUSTER)
  List<Entry> listBuckets() throws SkerryException;

  /// Returns the value of [#CORS_ATTRIBUTE] for requests without credentials; empty if there is
  /// none.
  @Routed(CLUSTER)
  String cors(Entry bucket) throws SkerryException;

  /// A signed request.
  ///
  /// @param scope for Signature Version 4, `DATE/REGION/s3/aws4_request`; empty for Version 2
  /// @param signature hexadecimal for Version 4, base64 for Version 2
  /// @param temporary the session token, if the key is temporary
  record Proof(
      String accessKeyId,
      String scope,
      String stringToSign,
      String signature,
      Optional<TemporaryKey> temporary) {
    /// Creates the proof of a stored key.
    public Proof(String accessKeyId, String scope, String stringToSign, String signature) {
      this(accessKeyId, scope, stringToSign, signature, Optional.empty());
    }

    /// Returns the ID of the S3 key, or of the binding that all its temporary keys share.
    public String credentialId() {
      return temporary.map(TemporaryKey::binding).orElse(accessKeyId);
    }
  }

  /// A new temporary key.
  ///
  /// @param claims those of the binding that accepted the token
  record IssuedKey(
      String accessKeyId, String secretAccessKey, TemporaryKey session, WorkloadClaims claims)
      implements Secret {
    @Override
    public String toString() {
      return "IssuedKey[" + accessKeyId + ']';
    }
  }

  /// A verified key. Immutable.
  interface Login {
    /// Returns the name of the key's user.
    String user();

    /// Returns the Version 4 signing key for the proof's scope; empty for Version 2.
    byte[] signingKey();

    /// Returns whether the key must be authenticated again, because it may be about to expire.
    boolean isStale();
  }

  /// A directory or symbolic link in the root of [#NAMESPACE].
  ///
  /// @param directory the absolute path of the directory that holds the objects
  /// @param exported whether the entry is a symbolic link to `directory`
  /// @param owner user name
  /// @param inode that of the directory; 0 if it is not known
  /// @param dangling whether an export serves nothing, because its directory was deleted or is out
  ///   of its owner's reach
  record Entry(
      String name,
      String directory,
      boolean exported,
      String owner,
      Instant created,
      long inode,
      boolean dangling) {
    /// Creates the entry of a bucket whose directory is known only by its path.
    public Entry(String name, String directory, boolean exported, String owner, Instant created) {
      this(name, directory, exported, owner, created, 0, false);
    }
  }

  /// Finds buckets with a user's own identity. Obtained from `FileSystem.extension`. Thread-safe.
  interface Resolver {
    /// Returns the bucket with a path in [#NAMESPACE], and binds a new export to its directory.
    @Routed(Route.NAMESPACE)
    Optional<Entry> resolve(String path) throws SkerryException;
  }
}
