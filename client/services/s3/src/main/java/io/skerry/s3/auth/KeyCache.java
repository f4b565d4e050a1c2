package io.skerry.s3.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import com.github.benmanes.caffeine.cache.Scheduler;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Gateway;
import io.skerry.client.s3.Gateway.Login;
import io.skerry.client.s3.Gateway.Proof;
import io.skerry.s3.wire.ConcurrencyLimit;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Verifies signatures, and keeps a client for each access key in use. Thread-safe.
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
  private final ConcurrencyLimit loginLimit = new ConcurrencyLimit(MAX_CONCURRENT_LOGINS);
  private final Cache<Scope, Login> logins =
      Caffeine.newBuilder()
          .maximumSize(MAX_SIGNING_KEYS)
          .expireAfterWrite(LOGIN_LIFETIME)
          .scheduler(Scheduler.systemScheduler())
          .build();
  private final Cache<String, SharedClient> clients =
      Caffeine.newBuilder()
          .maximumSize(MAX_CLIENTS)
          .expireAfterAccess(CLIENT_IDLE_TIMEOUT)
          .scheduler(Scheduler.systemScheduler())
          .evictionListener(KeyCache::evicted)
          .build();

  private record Scope(String accessKeyId, String scope) {}

  public KeyCache(Gateway gateway) {
    this.gateway = gateway;
  }

  private static void evicted(
      @Nullable String accessKeyId, @Nullable SharedClient client, RemovalCause cause) {
    if (client != null) {
      Thread.startVirtualThread(client::release);
    }
  }

  /// Verifies a signature and returns its signer, which the caller must close.
  ///
  /// @throws S3Exception InvalidAccessKeyId or SignatureDoesNotMatch
  public Caller authenticate(Signature signature) throws IOException {
    Proof proof = signature.proof();
    Scope scope = new Scope(proof.accessKeyId(), proof.scope());
    Login cached = logins.getIfPresent(scope);
    if (cached != null && !cached.isStale()) {
      signature.verify(cached.signingKey());
      return new Caller(signature, cached, retain(proof.accessKeyId(), cached));
    }
    Login login = loginLimit.run(() -> logIn(proof));
    if (!proof.scope().isEmpty()) {
      logins.put(scope, login);
    }
    SharedClient client = retain(proof.accessKeyId(), login);
    client.newest.set(login);
    return new Caller(signature, login, client);
  }

  private Login logIn(Proof proof) throws IOException {
    try {
      return gateway.authenticate(proof);
    } catch (SkerryException e) {
      throw switch (e.errorCode()) {
        case NOT_FOUND -> unknownKey();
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

  private SharedClient retain(String accessKeyId, Login login) {
    while (true) {
      SharedClient client = clients.get(accessKeyId, _ -> new SharedClient(gateway, login));
      if (client.retain()) {
        return client;
      }
    }
  }

  /// Returns the number of keys that have a client.
  public long size() {
    return clients.estimatedSize();
  }

  /// Closes each client as soon as no request uses it.
  @Override
  public void close() {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      clients.asMap().forEach((key, client) -> threads.execute(() -> remove(key, client)));
    }
  }

  private void remove(String accessKeyId, SharedClient client) {
    if (clients.asMap().remove(accessKeyId, client)) {
      client.release();
    }
  }

  /// The verified signer of one request.
  public final class Caller implements AutoCloseable {
    private final Signature signature;
    private final Login login;
    private final SharedClient client;

    private Caller(Signature signature, Login login, SharedClient client) {
      this.signature = signature;
      this.login = login;
      this.client = client;
    }

    public String user() {
      return login.user();
    }

    /// Returns the file API, which acts with the caller's key.
    public FileSystem files() {
      return client.skerry.files();
    }

    /// Returns the verifier for a signed body; empty for Signature Version 2.
    public Optional<ChunkSignatures> chunkSignatures() {
      return signature.proof().scope().isEmpty()
          ? Optional.empty()
          : Optional.of(new ChunkSignatures(signature, login.signingKey()));
    }

    /// Drops the key from the cache, after the cluster has refused it.
    public void forget() {
      String accessKeyId = signature.proof().accessKeyId();
      logins.asMap().keySet().removeIf(it -> it.accessKeyId.equals(accessKeyId));
      remove(accessKeyId, client);
    }

    @Override
    public void close() {
      client.release();
    }
  }

  /// Counts references: one for the cache and one for each request.
  private static final class SharedClient {
    private final AtomicReference<Login> newest;
    private final AtomicInteger references = new AtomicInteger(1);
    private final Skerry skerry;

    SharedClient(Gateway gateway, Login login) {
      newest = new AtomicReference<>(login);
      skerry = gateway.connect(newest::get);
    }

    /// Returns false if the client is already closed.
    boolean retain() {
      return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    void release() {
      if (references.decrementAndGet() == 0) {
        try {
          skerry.close();
        } catch (RejectedExecutionException e) {
          // The gateway's client, whose threads this one shares, has closed. The sessions expire.
        }
      }
    }
  }
}
