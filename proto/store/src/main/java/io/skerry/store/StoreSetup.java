package io.skerry.store;

import io.skerry.store.StoreException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Tests and marks a store that is being added, and unmarks one that is being removed.
///
/// @param credentials see [ObjectStores#open]
/// @param serverDirectory holds this server's data, and so cannot hold its backups
public record StoreSetup(
    String cluster, long incarnation, Optional<Path> credentials, Path serverDirectory) {

  /// Short, because an administrator's request is waiting.
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// Proves that this server can write, read, list and delete objects, and leaves the marker.
  ///
  /// @param registered the cluster's stores, which may include this one
  /// @param known whether the cluster's metadata accounts for the data at this location
  /// @return warnings for the administrator
  /// @throws StoreException if the store does not work or holds another's objects
  public List<String> claim(StoreDescriptor store, List<StoreDescriptor> registered, boolean known)
      throws StoreException {
    List<String> warnings =
        StoreUrl.parse(store.url()) instanceof StoreUrl.Directory url
            ? new StallGuard(store, Thread.ofPlatform().daemon().factory(), TIMEOUT)
                .run(_ -> checkDirectory(store, url.path()))
            : List.of();
    try (Backend objects = ObjectStores.backend(store, cluster, credentials, TIMEOUT)) {
      objects.prepare();
      Optional<OwnerMarker> old = OwnerMarker.read(objects);
      if (old.isPresent()) {
        requireOwn(store, old.get(), registered);
      }
      if (!known && holdsData(objects)) {
        throw new StoreException(
            Kind.EXISTS,
            store,
            ("%s/ still holds data from an earlier use by this cluster, which would be deleted as"
                    + " garbage; delete it yourself or choose another location")
                .formatted(cluster));
      }
      objects.delete(StoreKeys.PROBE);
      OwnerMarker marker = new OwnerMarker(incarnation, store.name());
      marker.write(objects);
      verify(store, objects, marker.encode());
    }
    return warnings;
  }

  /// Like [#claim], for the new location of a registered store whose objects were moved there or
  /// have a new address. A copy is refused while the old location works, because it would miss the
  /// objects that servers still write there.
  ///
  /// @throws StoreException `EXISTS` if the location does not hold the store, or only a copy
  public List<String> relocate(
      StoreDescriptor old, StoreDescriptor store, List<StoreDescriptor> registered)
      throws StoreException {
    try (Backend objects = ObjectStores.backend(store, cluster, credentials, TIMEOUT)) {
      requireMoved(old, store, objects);
      objects.put(StoreKeys.PROBE, new byte[1], 1, /* overwrite= */ true);
      boolean isCopy = worksAndLacksProbe(old);
      objects.delete(StoreKeys.PROBE);
      if (isCopy) {
        throw new StoreException(
            Kind.EXISTS,
            store,
            ("this is a copy of %s, which is still in use; unmount or shut down that location,"
                    + " complete the copy and try again")
                .formatted(old.url()));
      }
    }
    List<String> warnings = new ArrayList<>(claim(store, registered, /* known= */ true));
    warnings.add(
        ("the store was at %s; keep any objects there until skerry fsck --data and"
                + " skerry backup verify succeed")
            .formatted(old.url()));
    return warnings;
  }

  private void requireMoved(StoreDescriptor old, StoreDescriptor store, ObjectStore objects)
      throws StoreException {
    String reason = "its objects are not here";
    try {
      if (OwnerMarker.read(objects).equals(Optional.of(new OwnerMarker(incarnation, old.name())))) {
        return;
      }
    } catch (StoreException e) {
      reason = "it cannot have moved here (" + e.getMessage() + ")";
    }
    throw new StoreException(
        Kind.EXISTS, store, "the name already exists for %s, and %s".formatted(old.url(), reason));
  }

  private boolean worksAndLacksProbe(StoreDescriptor store) {
    try (Backend objects = ObjectStores.backend(store, cluster, credentials, TIMEOUT)) {
      return OwnerMarker.read(objects).isPresent() && objects.stat(StoreKeys.PROBE).isEmpty();
    } catch (StoreException e) {
      return false;
    }
  }

  private void requireOwn(
      StoreDescriptor store, OwnerMarker marker, List<StoreDescriptor> registered)
      throws StoreException {
    if (marker.incarnation() != incarnation) {
      throw new StoreException(
          Kind.NOT_OWNER,
          store,
          "another incarnation of this cluster (the original or a restored copy) owns it; choose"
              + " another location");
    }
    if (!marker.store().equals(store.name())
        && registered.stream().anyMatch(it -> it.name().equals(marker.store()))) {
      throw new StoreException(
          Kind.EXISTS, store, "this is the same location as store " + marker.store());
    }
  }

  private static boolean holdsData(ObjectStore objects) throws StoreException {
    return !objects.list(StoreKeys.packs(), "", 1).isEmpty()
        || !objects.list(StoreKeys.backups(), "", 1).isEmpty();
  }

  private static void verify(StoreDescriptor store, ObjectStore objects, byte[] marker)
      throws StoreException {
    byte[] range = objects.get(StoreKeys.MARKER, 1, marker.length - 2);
    if (!Arrays.equals(range, Arrays.copyOfRange(marker, 1, marker.length - 1))) {
      throw new StoreException(Kind.UNAVAILABLE, store, "it returned other data than was written");
    }
    if (objects.list(StoreKeys.MARKER, "", 1).isEmpty()) {
      throw new StoreException(
          Kind.UNAVAILABLE, store, "its listing omits an object that was just written");
    }
  }

  private List<String> checkDirectory(StoreDescriptor store, Path directory) throws StoreException {
    Path existing = directory;
    while (!Files.exists(existing)) {
      existing = Objects.requireNonNull(existing.getParent());
    }
    try {
      if (existing.toRealPath().startsWith(serverDirectory.toRealPath())) {
        throw new StoreException(
            Kind.UNAVAILABLE,
            store,
            "it is inside the server's directory %s and would be lost with it; use another disk"
                .formatted(serverDirectory));
      }
      if (Files.getFileStore(existing).type().equals("fuse.skerry")) {
        throw new StoreException(
            Kind.UNAVAILABLE, store, "it is inside a Skerry mount; use another file system");
      }
      return new ServerDisks(List.of(serverDirectory)).hold(existing)
          ? List.of(
              directory
                  + " is on the server's own disk or in its memory, so backups there do not count"
                  + " as protection; check that the other disk or the NAS is mounted")
          : List.of();
    } catch (StoreException e) {
      throw e;
    } catch (IOException e) {
      throw new StoreException(Kind.UNAVAILABLE, store, "cannot inspect " + e.getMessage());
    }
  }

  /// Returns whether a store holds packs or backups of this cluster.
  public boolean holdsData(StoreDescriptor store) throws StoreException {
    try (Backend objects = ObjectStores.backend(store, cluster, credentials, TIMEOUT)) {
      return holdsData(objects);
    }
  }

  /// Deletes the marker and the copy of the withdrawal log, which would become outdated, unless
  /// another incarnation owns the store.
  public void release(StoreDescriptor store) throws StoreException {
    try (Backend objects = ObjectStores.backend(store, cluster, credentials, TIMEOUT)) {
      if (OwnerMarker.read(objects).filter(it -> it.incarnation() == incarnation).isPresent()) {
        objects.delete(StoreKeys.MARKER);
        for (ObjectSummary segment : objects.list(StoreKeys.withdrawals(), "", Integer.MAX_VALUE)) {
          objects.delete(segment.key());
        }
      }
    }
  }
}
