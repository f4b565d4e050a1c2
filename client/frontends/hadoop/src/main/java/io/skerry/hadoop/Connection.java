package io.skerry.hadoop;

import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.auth.Login;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.transport.security.PeerIdentity;
import java.io.IOException;
import java.lang.ref.Cleaner;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// A cluster client with a thread pool for parallel operations and a cache of namespace policies.
/// Closes itself after its owner is garbage collected, because `FileContext` never closes its file
/// systems.
final class Connection implements AutoCloseable {
  private static final Cleaner CLEANER = Cleaner.create();

  /// Delays the cleanup, because the owner can be collected while its last call is still running.
  private static final Executor DELAYED_EXECUTOR =
      CompletableFuture.delayedExecutor(2, TimeUnit.MINUTES);

  private static final int THREADS =
      Math.max(8, Math.min(Runtime.getRuntime().availableProcessors(), 64));
  private static final int QUEUE_CAPACITY = 1_024;
  private static final long IDLE_SECONDS = 10;
  private static final long POLICY_TTL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Skerry skerry;
  private final FileSystem files;
  private final Optional<String> proxyUser;
  private final String user;
  private final Optional<Login> login;
  private final ThreadPoolExecutor workers;
  private final Map<String, NamespaceStatus> namespaces = new ConcurrentHashMap<>();
  private final Cleanup cleanup;
  private volatile long lastRefreshNanos = System.nanoTime();

  /// Acts for the current thread's proxy user, if there is one.
  ///
  /// @param owner the object whose garbage collection closes this connection
  Connection(Object owner, ClientConfig config) throws IOException {
    String identity =
        PeerIdentity.of(config.tls().chain().get(0)).map(PeerIdentity::name).orElse("");
    proxyUser = ProxyUsers.otherThan(identity);
    user = proxyUser.orElse(identity);
    skerry = Skerry.connect(config);
    try {
      files = proxyUser.isPresent() ? ProxyUsers.impersonate(skerry, user) : skerry.files();
    } catch (IOException | RuntimeException e) {
      skerry.close();
      throw e;
    }
    login = config.login();
    workers =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(QUEUE_CAPACITY),
            Connection::newThread,
            // Unlike CallerRunsPolicy, also run the task after shutdown, so its future fails
            // instead of hanging.
            (work, pool) -> work.run());
    workers.allowCoreThreadTimeOut(true);
    Cleanup action = new Cleanup(skerry, workers, new AtomicBoolean());
    cleanup = action;
    CLEANER.register(owner, () -> DELAYED_EXECUTOR.execute(action));
  }

  private static Thread newThread(Runnable work) {
    Thread thread = new Thread(work, "skerry-hadoop");
    thread.setDaemon(true);
    return thread;
  }

  /// Must not reference the owner, or the owner would never be collected.
  private record Cleanup(Skerry skerry, ThreadPoolExecutor workers, AtomicBoolean done)
      implements Runnable {
    @Override
    public void run() {
      if (done.compareAndSet(false, true)) {
        workers.shutdown();
        skerry.close();
      }
    }
  }

  FileSystem files() {
    return files;
  }

  /// Returns the calls about the cluster, which are made as the service even for a proxy user.
  ClusterAdmin admin() {
    return skerry.cluster();
  }

  /// Returns whether file operations have the permissions of a proxy user.
  boolean isImpersonating() {
    return proxyUser.isPresent();
  }

  /// Returns the name of the user whose permissions apply.
  String user() {
    return user;
  }

  /// Returns the login if the client authenticated with an access token.
  Optional<Login> login() {
    return login;
  }

  ThreadPoolExecutor workers() {
    return workers;
  }

  /// Returns a namespace's replica count, or 1 if the namespace is unknown. Cached policies are
  /// refreshed in the background after a minute.
  int replicas(String namespace) throws SkerryException {
    if (!namespace.isEmpty() && !namespaces.containsKey(namespace)) {
      loadPolicies();
    } else if (System.nanoTime() - lastRefreshNanos > POLICY_TTL_NANOS) {
      lastRefreshNanos = System.nanoTime();
      workers.execute(this::refreshPolicies);
    }
    NamespaceStatus found = namespaces.get(namespace);
    return found == null ? 1 : found.get(NamespaceSetting.REPLICAS);
  }

  private void loadPolicies() throws SkerryException {
    skerry.cluster().namespaces().forEach(status -> namespaces.put(status.name(), status));
  }

  private void refreshPolicies() {
    try {
      loadPolicies();
    } catch (SkerryException | IllegalStateException e) {
      // Retry in a minute. IllegalStateException means that the connection is closed.
    }
  }

  @Override
  public void close() {
    cleanup.run();
  }
}
