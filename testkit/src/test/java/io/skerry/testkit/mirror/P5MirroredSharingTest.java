package io.skerry.testkit.mirror;

import static io.skerry.proto.types.NamespaceRole.READER;
import static io.skerry.proto.types.NamespaceRole.WRITER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.EntryAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.sync.ConflictPolicy;
import io.skerry.sync.Problem;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncListener;
import io.skerry.sync.namespace.MirrorSide;
import io.skerry.sync.namespace.SnapshotReplicator;
import io.skerry.sync.namespace.TreeComparison;
import io.skerry.sync.namespace.TwoWayReplicator;
import io.skerry.testkit.cluster.LocalCluster;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Both replicators carry shares and privacy, also to a side that is upgraded later.
@Tag("e2e")
class P5MirroredSharingTest extends TwoNamespaces {
  private volatile boolean finalized;

  /// Returns the second side, whose root has no sharing until it is [#finalized], as in 0.1.0.
  private MirrorSide upgradedLater() {
    finalized = false;
    return new MirrorSide(hidingSharing(Skerry.class, admin), second.namespace());
  }

  private <T> T hidingSharing(Class<T> type, Object real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, args) -> {
              try {
                return switch (method.invoke(real, args)) {
                  case FileSystem view -> hidingSharing(FileSystem.class, view);
                  case FileStatus it
                      when !finalized && new InodeId(it.inode()).number() == InodeId.ROOT.value() ->
                      withoutSharing(it);
                  case Object other -> other;
                  case null -> null;
                };
              } catch (InvocationTargetException e) {
                throw Objects.requireNonNull(e.getCause());
              }
            }));
  }

  private static FileStatus withoutSharing(FileStatus it) {
    return new FileStatus(
        it.path(),
        it.name(),
        it.type(),
        it.mode(),
        it.owner(),
        it.group(),
        it.uid(),
        it.gid(),
        it.size(),
        it.links(),
        it.atime(),
        it.mtime(),
        it.ctime(),
        it.version(),
        it.linkTarget(),
        it.inode(),
        it.device(),
        it.hasAcl(),
        it.hasXattrs(),
        it.holeBytes(),
        it.aclId());
  }

  private List<Problem> differences(MirrorSide target) throws IOException {
    return TreeComparison.compare(first, target, Optional.empty(), 0, SyncListener.NONE)
        .differences();
  }

  private TwoWayReplicator twoWay(MirrorSide other, Path directory) throws IOException {
    var options = new TwoWayReplicator.Options(_ -> ConflictPolicy.KEEP_BOTH, 0, "a", "b");
    return TwoWayReplicator.open(
        first, other, directory.resolve("state"), options, SyncListener.NONE);
  }

  private void converge(TwoWayReplicator link) throws IOException {
    assertEquals(List.of(), link.sync(Scan.CHANGES).problems());
    assertEquals(List.of(), differences(second));
  }

  private void createSharedTree() throws IOException {
    mkdir(a + "outer", "alice", 0755);
    mkdir(a + "outer/team", "alice", 0755);
    put(a + "outer/team/doc", "text", "alice", 0644);
    share(a + "outer/team", "bob", WRITER);
    share(a + "outer/team/doc", "bob", READER);
  }

  @Test
  void replicaGetsUnchangedSharesOnceItIsFinalized(@TempDir Path directory) throws IOException {
    createSharedTree();
    MirrorSide target = upgradedLater();
    try (var link =
        SnapshotReplicator.open(first, target, directory.resolve("cache"), 0, SyncListener.NONE)) {
      files.snapshots().create(first.namespace(), "one");
      assertTrue(link.replicate("one", Optional.empty()).isComplete());
      files.snapshots().create(second.namespace(), "one");
      assertEquals(List.of(), shares(b));
      assertEquals(List.of(), differences(target));

      finalized = true;
      assertTrue(differences(target).toString().contains("differs in sharing"));
      files.snapshots().create(first.namespace(), "two");
      assertEquals(0, link.replicate("two", Optional.of("one")).uploaded().bytes());
    }
    assertEquals(shares(a), shares(b));
    assertEquals(List.of(), differences(target));
  }

  @Test
  void peerKeepsItsSharesUntilTheOtherIsFinalized(@TempDir Path directory) throws IOException {
    createSharedTree();
    List<String> shares = shares(a);
    try (TwoWayReplicator link = twoWay(upgradedLater(), directory)) {
      assertEquals(List.of(), link.sync(Scan.CHANGES).problems());
      edit(b + "outer/team/doc", "edited");
      files.setMode(b + "outer/team", 0750);
      assertEquals(List.of(), link.sync(Scan.CHANGES).problems());
      assertEquals("alice 644 edited", show(a + "outer/team/doc"));
      assertEquals(List.of(shares, List.of()), List.of(shares(a), shares(b)));

      finalized = true;
      converge(link);
    }
    assertEquals(shares, shares(b));
  }

  @Test
  void peersMergeEachShare(@TempDir Path directory) throws IOException {
    for (String name : List.of("both", "same", "removed")) {
      mkdir(a + name, "alice", 0750);
    }
    share(a + "removed", "bob", READER);
    try (TwoWayReplicator link = twoWay(second, directory)) {
      converge(link);
      share(a + "both", "bob", READER);
      files.shares().add(b + "both", "group:alice", WRITER, _ -> {});
      share(a + "same", "bob", WRITER);
      share(b + "same", "bob", READER);
      share(a + "removed", "bob", WRITER);
      files.shares().remove(files.shares().list(b + "removed").getFirst(), _ -> {});
      converge(link);
    }
    assertEquals(
        List.of("both group:alice writer", "both user:bob reader", "same user:bob reader"),
        shares(a));
  }

  @Test
  void conflictCopyIsPrivateIfEitherSideIsAndHasNoShare(@TempDir Path directory)
      throws IOException {
    for (String name : List.of("one", "two")) {
      put(a + name, "base", "alice", 0644);
      share(a + name, "bob", READER);
    }
    try (TwoWayReplicator link = twoWay(second, directory)) {
      converge(link);
      for (String path : List.of(a + "one", a + "two", b + "one", b + "two")) {
        edit(path, path);
      }
      files.setMode(a + "one", 0600);
      files.setMode(b + "two", 0600);
      link.sync(Scan.CHANGES);
      assertEquals(2, link.conflicts().size());
    }
    assertEquals(List.of(), differences(second));
    assertEquals(
        List.of(true, true, true, true),
        files.list(a).toList().stream().map(FileStatus::isPrivate).toList());
    assertEquals(List.of("one user:bob reader", "two user:bob reader"), shares(b));
  }

  @Test
  void userCanNeitherReadNorSetTheSharing(LocalCluster cluster) throws IOException {
    createSharedTree();
    var forged = EntryAttributes.ofMode(0755).withSharing(files.stat(a + "outer/team").sharing());
    try (Skerry alice = cluster.connect("alice")) {
      assertEquals(Optional.empty(), alice.files().stat(a + "outer/team").sharing());
      SkerryException refusal =
          alice
              .files()
              .attributes()
              .setAll(List.of(Map.entry(a + "outer", forged)))
              .getFirst()
              .orElseThrow();
      assertEquals(ErrorCode.NOT_PERMITTED, refusal.errorCode());
    }
  }
}
