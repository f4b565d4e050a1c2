package io.skerry.store;

import io.skerry.proto.types.Role;
import io.skerry.store.StoreException.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One store of a [StoreRegistry]. Monitors the marker, allows writes only while it names this
/// incarnation, and remembers failures for the status. Thread-safe.
final class RegisteredStore implements ObjectStore {
  private static final Logger LOG = LoggerFactory.getLogger(RegisteredStore.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(3);

  /// A write reads the marker again if the last check is older.
  private static final Duration MAX_CHECK_AGE = Duration.ofSeconds(35);

  /// A failed write that is not retried is no longer reported after this time.
  private static final Duration FAILURE_TTL = Duration.ofMinutes(5);

  private final StoreDescriptor info;
  private final long incarnation;
  private final Role role;
  private final ServerDisks disks;
  private final Supplier<Backend> opener;
  private final Thread monitor = Thread.ofVirtual().name("store-monitor").unstarted(this::monitor);
  private @Nullable Backend backend;
  private volatile Optional<Check> check = Optional.empty();
  private volatile Optional<Failure> failure = Optional.empty();
  private volatile boolean suspect;
  private volatile boolean mayDelete;
  private volatile boolean onOwnDisk;

  /// Whether the last intact marker named this incarnation.
  private volatile boolean owned;

  /// @param refusal why this server may not write; empty if it may
  private record Check(long atNanos, Optional<StoreException> refusal) {}

  private record Failure(long atNanos, String message) {}

  private interface Request<T> {
    T run(ObjectStore store) throws StoreException;
  }

  RegisteredStore(
      StoreDescriptor info,
      long incarnation,
      Role role,
      ServerDisks disks,
      Supplier<Backend> opener) {
    this.info = info;
    this.incarnation = incarnation;
    this.role = role;
    this.disks = disks;
    this.opener = opener;
  }

  void start() {
    monitor.start();
  }

  void stop() {
    monitor.interrupt();
  }

  boolean matches(StoreDescriptor store, long current) {
    return info.equals(store) && incarnation == current;
  }

  StoreDescriptor info() {
    return info;
  }

  /// Opened on first use, so that loading the AWS SDK does not delay a heartbeat.
  private synchronized Backend backend() {
    if (backend == null) {
      backend = opener.get();
    }
    return backend;
  }

  private void monitor() {
    try (Backend _ = backend()) {
      while (true) {
        if (suspect || !isWritable(CHECK_INTERVAL.minus(RETRY_INTERVAL))) {
          check();
        }
        Thread.sleep(RETRY_INTERVAL);
      }
    } catch (InterruptedException e) {
      // The store was removed or the server is stopping.
    } catch (RuntimeException e) {
      record(Optional.of(new StoreException(Kind.UNAVAILABLE, info, e.toString())));
    }
  }

  private boolean isWritable(Duration maxAge) {
    return check.filter(it -> it.refusal().isEmpty() && isRecent(it.atNanos(), maxAge)).isPresent();
  }

  private static boolean isRecent(long atNanos, Duration maxAge) {
    return System.nanoTime() - atNanos < maxAge.toNanos();
  }

  /// Reads the marker, and returns why this server may not write.
  private Optional<StoreException> check() {
    suspect = false;
    Optional<StoreException> refusal = Optional.empty();
    try {
      requireOwner();
      if (role != Role.STORAGE && !mayDelete) {
        backend().delete(StoreKeys.PROBE);
        mayDelete = true;
      }
    } catch (StoreException e) {
      refusal = Optional.of(e);
    }
    if (!Thread.currentThread().isInterrupted()) {
      record(refusal);
    }
    return refusal;
  }

  private void requireOwner() throws StoreException {
    Optional<OwnerMarker> marker = OwnerMarker.read(backend());
    if (marker.isPresent()) {
      owned = marker.get().incarnation() == incarnation;
    } else if (!owned || role != Role.METADATA || !marker().create(backend())) {
      // A metadata server that has seen its own marker here knows that the location is right.
      throw noMarker();
    }
    locate();
    if (!owned) {
      throw new StoreException(
          Kind.NOT_OWNER,
          info,
          "it is read-only, because another incarnation of this cluster owns it; a restored"
              + " cluster takes it over with `skerry backup finalize-restore`");
    }
  }

  /// Call only when the marker is present, because the mount point of a NAS that is not mounted is
  /// on the server's disk.
  private void locate() throws StoreException {
    if (StoreUrl.parse(info.url()) instanceof StoreUrl.Directory url
        && !disks.directories().isEmpty()) {
      onOwnDisk =
          new StallGuard(info, Thread.ofPlatform().daemon().factory(), StallGuard.TIMEOUT)
              .run(_ -> isOnOwnDisk(url.path()));
    }
  }

  private boolean isOnOwnDisk(Path directory) {
    try {
      return disks.hold(directory);
    } catch (IOException e) {
      LOG.atDebug().setCause(e).log("cannot find the disk of a store");
      return onOwnDisk;
    }
  }

  private OwnerMarker marker() {
    return new OwnerMarker(incarnation, info.name());
  }

  private StoreException noMarker() {
    return new StoreException(
        Kind.UNAVAILABLE,
        info,
        "its marker object `"
            + StoreKeys.MARKER
            + "` is missing or damaged; if this is the right location, repeat `skerry store add`");
  }

  private synchronized void record(Optional<StoreException> refusal) {
    Optional<Kind> before = check.flatMap(Check::refusal).map(StoreException::kind);
    check = Optional.of(new Check(System.nanoTime(), refusal));
    if (before.isPresent() && refusal.isEmpty()) {
      failure = Optional.empty(); // it was part of the outage that has ended
    }
    if (!before.equals(refusal.map(StoreException::kind))) {
      refusal.ifPresentOrElse(
          it ->
              LOG.atWarn()
                  .addKeyValue("error", it.getMessage())
                  .log("store is unavailable or read-only"),
          () -> LOG.atInfo().addKeyValue("store", info.name()).log("store is available again"));
    }
  }

  void requireWritable() throws StoreException {
    if (!isWritable(MAX_CHECK_AGE)) {
      Optional<StoreException> refusal = check();
      if (refusal.isPresent()) {
        throw refusal.get();
      }
    }
  }

  void testWriting() throws StoreException {
    backend().put(StoreKeys.PROBE, new byte[1], 1, /* overwrite= */ true);
    backend().delete(StoreKeys.PROBE);
  }

  void takeOwnership() throws StoreException {
    marker().write(backend());
    check();
  }

  /// Returns the status; empty until the marker has been checked.
  Optional<StoreStatus> status() {
    String failed =
        failure.filter(it -> isRecent(it.atNanos(), FAILURE_TTL)).map(Failure::message).orElse("");
    return check.map(it -> {
      boolean readOnly = it.refusal().filter(e -> e.kind() == Kind.NOT_OWNER).isPresent();
      String problem = it.refusal().map(StoreException::getMessage).orElse(failed);
      return new StoreStatus(info.id(), readOnly, readOnly ? "" : problem, onOwnDisk);
    });
  }

  @Override
  public Written put(String key, byte[] data, int length, boolean overwrite) throws StoreException {
    return write(store -> store.put(key, data, length, overwrite));
  }

  @Override
  public void delete(String key) throws StoreException {
    write(store -> {
      store.delete(key);
      return true;
    });
  }

  private <T> T write(Request<T> request) throws StoreException {
    requireWritable();
    try {
      T result = request.run(backend());
      failure = Optional.empty();
      return result;
    } catch (StoreException e) {
      if (e.kind() != Kind.EXISTS && !Thread.currentThread().isInterrupted()) {
        failure = Optional.of(new Failure(System.nanoTime(), e.getMessage()));
        suspect = true;
      }
      throw e;
    }
  }

  @Override
  public byte[] get(String key) throws StoreException {
    return read(store -> store.get(key));
  }

  @Override
  public byte[] get(String key, long offset, int length) throws StoreException {
    return read(store -> store.get(key, offset, length));
  }

  @Override
  public Optional<ObjectSummary> stat(String key) throws StoreException {
    Optional<ObjectSummary> object = read(store -> store.stat(key));
    if (object.isEmpty()) {
      requireMarker();
    }
    return object;
  }

  @Override
  public List<ObjectSummary> list(String prefix, String afterKey, int limit) throws StoreException {
    List<ObjectSummary> page = read(store -> store.list(prefix, afterKey, limit));
    if (page.isEmpty() && afterKey.isEmpty()) {
      requireMarker();
    }
    return page;
  }

  private <T> T read(Request<T> request) throws StoreException {
    try {
      return request.run(backend());
    } catch (StoreException e) {
      if (e.kind() == Kind.NOT_FOUND) {
        requireMarker();
      }
      if (!e.isDamage()) {
        suspect = true;
      }
      throw e;
    }
  }

  /// An absent object counts as lost only if the marker shows that this is the right place.
  private void requireMarker() throws StoreException {
    if (OwnerMarker.read(backend()).isEmpty()) {
      suspect = true;
      throw noMarker();
    }
  }
}
