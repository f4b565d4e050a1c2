package io.skerry.fuse.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.InodePath;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.proto.types.FileType;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The mount root is /demo/top. It contains the files `a/f` and `g`.
final class NodeTableTest {
  private final NodeTable nodes =
      new NodeTable(status("/demo/top", 10, FileType.DIRECTORY), Set.of());
  private final Node root;
  private final Node a;
  private final Node f;
  private final Node g;

  NodeTableTest() throws FuseException {
    root = nodes.node(NodeTable.ROOT);
    a = nodes.recordLookup(root, "a", status("a", 11, FileType.DIRECTORY));
    f = nodes.recordLookup(a, "f", status("f", 12, FileType.REGULAR));
    g = nodes.recordLookup(root, "g", status("g", 13, FileType.REGULAR));
  }

  private static FileStatus status(String path, long inode, FileType type) {
    Instant now = Instant.EPOCH;
    return new FileStatus(
        path,
        "",
        type,
        0644,
        "alice",
        "alice",
        1,
        1,
        0,
        1,
        now,
        now,
        now,
        1,
        Optional.empty(),
        inode,
        0,
        false,
        false,
        0,
        0);
  }

  private static String inodePath(long inode) throws SkerryException {
    return InodePath.of("/demo", inode);
  }

  private void assertStale(Node node) {
    FuseException failure = assertThrows(FuseException.class, () -> nodes.path(node));
    assertEquals(Errno.ESTALE, failure.errno());
  }

  @Test
  void sequentialNamesRarelyHaveHashCollisions() {
    long hashes =
        IntStream.range(0, 16_000)
            .map(number -> new Node.Link(2 + number % 16, "part-" + number / 16).hashCode())
            .distinct()
            .count();

    assertTrue(hashes > 15_990, hashes + " hashes");
  }

  @Test
  void directoriesResolveByInodeAndFilesByName() throws Exception {
    assertEquals(inodePath(10), nodes.path(root));
    assertEquals(inodePath(11) + "/f", nodes.path(f));
    assertEquals(inodePath(11) + "/new", nodes.path(a, "new"));
    assertThrows(FuseException.class, () -> nodes.node(999));
  }

  @Test
  void directoryRenamePreservesChildren() throws Exception {
    nodes.recordRename(root, "a", root, "b");
    assertEquals(inodePath(11) + "/f", nodes.path(f));
  }

  @Test
  void replacedOrRemovedNodeIsStale() throws Exception {
    nodes.recordRename(a, "f", root, "g");
    assertEquals(inodePath(10) + "/g", nodes.path(f));
    assertStale(g);
    nodes.recordRemoval(root, "g");
    assertStale(f);
  }

  @Test
  void exchangeSwapsNames() throws Exception {
    nodes.recordExchange(root, "a", root, "g");
    assertEquals(inodePath(11) + "/f", nodes.path(f));
    assertEquals(inodePath(10) + "/a", nodes.path(g));
  }

  @Test
  void hardLinksShareOneNode() throws Exception {
    assertEquals(f, nodes.recordLookup(root, "h", status("h", 12, FileType.REGULAR)));
    assertEquals(inodePath(10) + "/h", nodes.path(f));
    nodes.recordRemoval(root, "h");
    assertEquals(inodePath(11) + "/f", nodes.path(f));
  }

  @Test
  void remoteDirectoryRenamePreservesChildren() throws Exception {
    nodes.recordLookup(root, "elsewhere", status("elsewhere", 11, FileType.DIRECTORY));
    assertEquals(inodePath(11) + "/f", nodes.path(f));
  }

  @Test
  void reusedNameGetsNewNode() throws Exception {
    Node other = nodes.recordLookup(root, "g", status("g", 14, FileType.REGULAR));
    assertNotEquals(g.id(), other.id());
    assertEquals(inodePath(10) + "/g", nodes.path(other));
    assertStale(g);
  }

  @Test
  void nodeIsEvictedAfterItAndItsChildrenAreForgotten() throws Exception {
    nodes.forget(a.id(), 1);
    assertEquals(inodePath(11) + "/f", nodes.path(f));
    nodes.forget(f.id(), 5);
    nodes.forget(g.id(), 1);
    assertEquals(1, nodes.size());
    nodes.forget(NodeTable.ROOT, 1);
    assertEquals(root, nodes.node(NodeTable.ROOT));
  }

  @Test
  void pinnedNodeIsNotEvicted() throws Exception {
    nodes.pin(g);
    nodes.forget(g.id(), 1);
    assertEquals(inodePath(10) + "/g", nodes.path(g));
    nodes.unpin(g);
    assertThrows(FuseException.class, () -> nodes.node(g.id()));
  }
}
