package io.skerry.s3.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Scheduler;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.admin.Partners;
import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Gateway;
import io.skerry.client.s3.Gateway.Login;
import io.skerry.client.s3.Gateway.Proof;
import io.skerry.proto.types.TemporaryKey;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.web.ClientCache;
import io.skerry.web.ConcurrencyLimit;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/// Verifies signatures, and keeps a client for each S3 key or workload binding in use. Thread-safe.
///
/// The root leader verifies a key's first request and returns a signing key, with which the gateway
/// verifies the following ones. Caching does not delay revocation, because the metadata servers
/// check the key on every call of its client.
public final class KeyCache implements AutoCloseable {
  private static final int MAX_CLIENTS = 1024;
  private static final int MAX_SIGNING_KEYS = 8 * MAX_CLIENTS;
  private static final Duration CLIENT_IDLE_TIMEOUT = Duration.ofMinutes(10);

  /// Keeps the proof with which a client renews its certificate recent.
  private static final Duration LOGIN_LIFETIME = Duration.ofMinutes(5);

  /// Protects the root leader from a flood of requests with invalid signatures.
  private static final int MAX_CONCURRENT_LOGINS = 16;

  private final Gateway gateway;
  private final ConcurrencyLimit loginLimit =
      new ConcurrencyLimit(MAX_CONCURRENT_LOGINS, S3Exception::busy);
  private final Cache<Scope, Login> logins =
      Caffeine.newBuilder()
          .maximumSize(MAX_SIGNING_KEYS)
          .expireAfterWrite(LOGIN_LIFETIME)
          .scheduler(Scheduler.systemScheduler())
          .build();
  private final ClientCache<KeyClient> clients =
      new ClientCache<>(MAX_CLIENTS, CLIENT_IDLE_TIMEOUT, it -> it.skerry().close());

  /// @param newest the login whose proof renews the client's certificate
  private record KeyClient(AtomicReference<Login> newest, Skerry skerry) {}

  private record Scope(
      String credentialId, String accessKeyId, Optional<TemporaryKey> temporary, String scope) {}

  public KeyCache(Gateway gateway) {
    this.gateway = gateway;
  }

  /// Verifies a signature and returns its signer, which the caller must close.
  ///
  /// @throws S3Exception InvalidAccessKeyId or SignatureDoesNotMatch
  public Caller authenticate(Signature signature) throws IOException {
    Proof proof = signature.proof();
    Scope scope =
        new Scope(proof.credentialId(), proof.accessKeyId(), proof.temporary(), proof.scope());
    Login cached = logins.getIfPresent(scope);
    if (cached != null && !cached.isStale()) {
      signature.verify(cached.signingKey());
      return new Caller(signature, cached, retain(proof.credentialId(), cached));
    }
    Login login = loginLimit.run(() -> logIn(proof));
    if (!proof.scope().isEmpty()) {
      logins.put(scope, login);
    }
    ClientCache<KeyClient>.Entry entry = retain(proof.credentialId(), login);
    entry.client().newest().set(login);
    return new Caller(signature, login, entry);
  }

  private Login logIn(Proof proof) throws IOException {
    try {
      return gateway.authenticate(proof);
    } catch (SkerryException e) {
      throw switch (e.errorCode()) {
        case NOT_FOUND -> unknownKey();
        case SUSPENDED -> S3Error.ACCESS_DENIED.because(e.reason());
        case TOKEN_REFUSED -> Signature.mismatch();
        case UNAUTHENTICATED, ROLE_REFUSED ->
            S3Error.SERVICE_UNAVAILABLE.because(
                "The cluster refuses the gateway's own identity: " + e.reason());
        default -> e;
      };
    }
  }

  /// Returns the error for a key that the cluster does not accept.
  public static S3Exception unknownKey() {
    return S3Error.INVALID_ACCESS_KEY_ID.because("The access key is unknown, revoked or expired.");
  }

  private ClientCache<KeyClient>.Entry retain(String credentialId, Login login) {
    return clients.get(
        credentialId,
        () -> {
          var newest = new AtomicReference<>(login);
          return new KeyClient(newest, gateway.connect(newest::get));
        });
  }

  /// Returns the number of keys that have a client.
  public long size() {
    return clients.size();
  }

  /// Closes each client as soon as no request uses it.
  @Override
  public void close() {
    clients.close();
  }

  /// The verified signer of one request.
  public final class Caller implements AutoCloseable {
    private final Signature signature;
    private final Login login;
    private final ClientCache<KeyClient>.Entry entry;

    private Caller(Signature signature, Login login, ClientCache<KeyClient>.Entry entry) {
      this.signature = signature;
      this.login = login;
      this.entry = entry;
    }

    public String user() {
      return login.user();
    }

    /// Returns the file API, which acts with the caller's key.
    public FileSystem files() {
      return entry.client().skerry().files();
    }

    public Partners partners() {
      return entry.client().skerry().cluster().partners();
    }

    /// Returns the verifier for a signed body; empty for Signature Version 2.
    public Optional<ChunkSignatures> chunkSignatures() {
      return signature.proof().scope().isEmpty()
          ? Optional.empty()
          : Optional.of(new ChunkSignatures(signature, login.signingKey()));
    }

    /// Drops the key from the cache, after the cluster has refused it.
    public void forget() {
      String credentialId = signature.proof().credentialId();
      logins.asMap().keySet().removeIf(it -> it.credentialId.equals(credentialId));
      entry.evict();
    }

    @Override
    public void close() {
      entry.close();
    }
  }
}
