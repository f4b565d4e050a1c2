package io.skerry.mirror;

import io.skerry.client.DirectoryListing;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.SnapshotDiff;
import io.skerry.client.SnapshotStatus;
import io.skerry.client.Snapshots;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.Mirrors;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.link.Link;
import io.skerry.mirror.link.LinkDirectory;
import io.skerry.mirror.link.LinkSide;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.MirrorAccount;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorRecoveryPoint;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// One side of a link in memory, following the contract of [Mirrors]: rows with revisions, and the
/// snapshots that belong to the link. Its namespace has at most one file.
final class FakeSide {
  private static final String SERVICE = "mirror/0123456789ab@data";

  /// The snapshots that belong to the link.
  final Set<String> snapshots = new TreeSet<>();

  /// The creators of the other snapshots, by name.
  final Map<String, String> ordinarySnapshots = new TreeMap<>();

  /// Actions that run once, before the next call of a method.
  final Map<String, Hook> before = new HashMap<>();

  /// Whether the live tree differs from every snapshot.
  boolean changed;

  /// Whether it has a file that a restore cannot remove.
  boolean stuck;

  boolean deleted;
  MirrorLink row;
  private int clock = 100;

  interface Hook {
    void run() throws IOException;
  }

  private interface Call {
    Object run(Object[] args) throws IOException;
  }

  /// @param point the name and the time in seconds of the recovery point; 0 for none
  FakeSide(Role role, long epoch, int point) {
    row = LinkModel.row(role, epoch, point);
    row = copy(row, 1, row.recoveryPoint().filter(_ -> point > 0));
    row.recoveryPoint().ifPresent(it -> snapshots.add(it.snapshot()));
  }

  /// Connects a service to both sides.
  static Link link(FakeSide local, FakeSide remote) throws IOException {
    var side =
        new LinkDirectory.Side(
            "c", MirrorAccount.parse(SERVICE).orElseThrow(), Path.of("unused"), List.of(), "a");
    var link =
        new Link(
            new LinkDirectory(Path.of("unused"), "id", "data", side, side),
            new LinkSide(local.client(), "data", "id"),
            new LinkSide(remote.client(), "data", "id"),
            _ -> {});
    link.local().refresh();
    link.remote().refresh();
    return link;
  }

  String recoveryPoint() {
    return row.recoveryPoint().map(MirrorRecoveryPoint::snapshot).orElse("");
  }

  void failNext(String method) {
    before.put(
        method,
        () -> {
          throw SkerryException.of(ErrorCode.UNAVAILABLE, "");
        });
  }

  Skerry client() {
    Mirrors mirrors =
        fake(
            Mirrors.class,
            Map.of(
                "get",
                _ -> row,
                "acquire",
                _ -> row,
                "stateRole",
                _ -> new byte[0],
                "update",
                args -> update((MirrorLink) args[0]),
                "createSnapshot",
                args -> createSnapshot((Set<?>) args[2]),
                "commitRecoveryPoint",
                args -> commit((MirrorRecoveryPoint) args[2], (Set<?>) args[3]),
                "followSnapshots",
                _ -> true,
                "delete",
                _ -> deleted = true));
    var caller =
        new UserAccount(
            "admin",
            0,
            "admin",
            0,
            List.of(),
            Optional.of(io.skerry.proto.types.Role.ADMIN),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Optional.empty());
    ClusterAdmin cluster =
        fake(ClusterAdmin.class, Map.of("mirrors", _ -> mirrors, "whoAmI", _ -> caller));
    return fake(Skerry.class, Map.of("cluster", _ -> cluster, "files", _ -> files()));
  }

  private FileSystem files() {
    SnapshotDiff diff = fake(SnapshotDiff.class, Map.of("hasNext", _ -> changed));
    Snapshots history =
        fake(
            Snapshots.class,
            Map.of(
                "diff", _ -> diff,
                "list",
                    _ ->
                        Stream.concat(snapshots.stream(), ordinarySnapshots.keySet().stream())
                            .map(this::snapshot)
                            .toList(),
                "create", args -> createOrdinary((String) args[1])));
    return fake(
        FileSystem.class,
        Map.of(
            "snapshots", _ -> history,
            "stat", args -> stat((String) args[0]),
            "list",
                args -> {
                  List<FileStatus> entries =
                      stuck && args[0].equals("/data")
                          ? List.of(status("/data/stuck", FileType.REGULAR))
                          : List.of();
                  return fake(DirectoryListing.class, Map.of("iterator", _ -> entries.iterator()));
                }));
  }

  private static FileStatus stat(String path) throws SkerryException {
    if (path.endsWith("/stuck")) {
      throw SkerryException.of(ErrorCode.PERMISSION_DENIED, path);
    }
    return status(path, FileType.DIRECTORY);
  }

  private static FileStatus status(String path, FileType type) {
    return new FileStatus(
        path,
        path.substring(path.lastIndexOf('/') + 1),
        type,
        0755,
        "",
        "",
        0,
        0,
        0,
        1,
        Instant.EPOCH,
        Instant.EPOCH,
        Instant.EPOCH,
        0,
        Optional.empty(),
        1,
        0,
        false,
        false,
        0,
        0);
  }

  private SnapshotStatus snapshot(String name) {
    return new SnapshotStatus(
        "data",
        name,
        1,
        Instant.EPOCH,
        ordinarySnapshots.getOrDefault(name, SERVICE),
        Optional.empty(),
        Optional.empty(),
        1);
  }

  /// Restores name their snapshots by the millisecond, so only other names must be unused.
  private SnapshotStatus createOrdinary(String name) throws SkerryException {
    if (ordinarySnapshots.putIfAbsent(name, SERVICE) != null
        && !name.startsWith("before-restore")) {
      throw SkerryException.of(ErrorCode.ALREADY_EXISTS, name);
    }
    return snapshot(name);
  }

  MirrorLink update(MirrorLink next) throws SkerryException {
    if (next.revision() != row.revision()) {
      throw SkerryException.of(ErrorCode.VERSION_CONFLICT, "");
    }
    row = copy(next, row.revision() + 1, row.recoveryPoint());
    return row;
  }

  private MirrorRecoveryPoint createSnapshot(Set<?> retained) {
    release(retained);
    snapshots.add(Integer.toString(++clock));
    return new MirrorRecoveryPoint(Integer.toString(clock), Instant.ofEpochSecond(clock));
  }

  private MirrorLink commit(MirrorRecoveryPoint point, Set<?> retained) {
    snapshots.add(point.snapshot());
    row = copy(row, row.revision(), Optional.of(point));
    release(retained);
    return row;
  }

  private void release(Set<?> retained) {
    snapshots.removeIf(name -> !retained.contains(name) && !name.equals(recoveryPoint()));
  }

  private static MirrorLink copy(
      MirrorLink it, long revision, Optional<MirrorRecoveryPoint> point) {
    return new MirrorLink(
        it.namespace(),
        it.id(),
        it.name(),
        revision,
        it.config(),
        it.promoted(),
        it.held(),
        point,
        it.status());
  }

  private <T> T fake(Class<T> type, Map<String, Call> calls) {
    InvocationHandler handler =
        (_, method, args) -> {
          Hook hook = before.remove(method.getName());
          if (hook != null) {
            hook.run();
          }
          return Objects.requireNonNull(calls.get(method.getName()), method.getName()).run(args);
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
