package io.skerry.fuse.writeback;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileEditor;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.Operation;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.ErrorCode;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Each test starts with the creation of `/demo/top/dir` in flight, so later changes stay queued.
@Timeout(60)
final class WriteBackCacheTest implements QueuedHandle.Handover {
  private final FakeDelegation cluster = new FakeDelegation();
  private final NodeTable nodes = new NodeTable(FakeDelegation.directory(1), Set.of());
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final WriteBackCache cache = new WriteBackCache(nodes, Duration.ofMillis(10), log::add);
  private final WriteBackCache.User user = new WriteBackCache.User(7, cluster.files());
  private final Node root;
  private final DelegatedTree tree;
  private final Node dir;

  WriteBackCacheTest() throws Exception {
    root = nodes.node(NodeTable.ROOT);
    Node top = nodes.recordLookup(root, "top", cache.makeRoot(user, root, "top", 0755, 0));
    tree = cache.tree(user).orElseThrow();
    dir = tree.makeDirectory(top, "dir", new RequestedMode(0755, 0)).orElseThrow().node();
    assertThrows(SkerryException.class, cache::flush);
    cluster.firstCommit.get();
  }

  @Override
  public void openReader(Node node, String path) {
    log.add("open reader");
  }

  @Override
  public void openWriter(Node node, FileEditor editor, MemorySegment remaining, Instant written) {
    log.add("open " + StandardCharsets.UTF_8.decode(remaining.asByteBuffer()));
  }

  @Override
  public void release() {
    log.add("release");
  }

  @AfterEach
  void drain() {
    cluster.resume();
    cache.close(Duration.ofMinutes(1));
  }

  private static boolean append(QueuedHandle file, String text) {
    var data = MemorySegment.ofArray(text.getBytes(StandardCharsets.UTF_8));
    return file.write(new Operation.Write(1, 0, true, false, false, false, data), 1);
  }

  private Node write(String name, String text) throws SkerryException {
    QueuedHandle file = tree.createFile(dir, name, new RequestedMode(0644, 0), this).orElseThrow();
    assertTrue(append(file, text) && file.complete() && file.release());
    return file.entry().node();
  }

  @Test
  void recallCommitsInOrderBeforeReturningDelegation() throws Exception {
    write("temporary", "index");
    write("data", "1");
    assertTrue(tree.rename(dir, "temporary", dir, "done"));
    assertTrue(tree.update(dir, AttributeUpdate.ofMode(0555)).isPresent());
    assertTrue(tree.createFile(dir, "denied", new RequestedMode(0644, 0), this).isEmpty());
    cluster.recall.run();
    cluster.resume();
    assertEquals(List.of("dir", "data=1", "done=index", "dir mode 555"), cluster.returned.get());
  }

  @Test
  void changeThatSyncWaitsForCannotBePostponed() throws Exception {
    write("file", "1");
    assertThrows(SkerryException.class, cache::flush);
    assertFalse(tree.rename(dir, "file", dir, "other"));
    assertFalse(tree.unlink(dir, "file"));
    drain();
    assertEquals(List.of("dir", "file=1"), cluster.committed);
  }

  @Test
  void openFileIsCommittedOnlyUpToItsLastClose() throws Exception {
    QueuedHandle file =
        tree.createFile(dir, "file", new RequestedMode(0644, 0), this).orElseThrow();
    assertTrue(append(file, "closed") && file.complete() && append(file, "partial"));
    drain();
    assertEquals(List.of("dir", "file=closed"), cluster.committed);
    assertEquals(List.of("open partial"), log);
    assertFalse(append(file, "more") || file.release());
  }

  @Test
  void dataOfFileClosedDuringOutageIsKept() throws Exception {
    QueuedHandle file =
        tree.createFile(dir, "file", new RequestedMode(0644, 0), this).orElseThrow();
    assertTrue(append(file, "data"));
    assertThrows(SkerryException.class, file::awaitHandover);
    assertTrue(file.release());
    drain();
    assertEquals(List.of("open data", "release"), log);
  }

  @Test
  void onlyReadersThatStayOpenAreHandedOver() throws Exception {
    Node file = write("file", "1");
    assertTrue(tree.openReadOnly(file, this).orElseThrow().release());
    QueuedHandle reader = tree.openReadOnly(file, this).orElseThrow();
    assertFalse(tree.unlink(dir, "file"));
    drain();
    reader.awaitHandover();
    assertEquals(List.of("open reader"), log);
  }

  @Test
  void fullQueueRefusesChanges() throws Exception {
    for (int i = 0; i < ChangeQueue.MIN_WINDOW_BYTES / NewFile.MAX_BYTES; i++) {
      write("file" + i, "x".repeat(NewFile.MAX_BYTES));
    }
    assertThrows(SkerryException.class, () -> write("more", ""));
    assertThrows(SkerryException.class, () -> tree.update(dir, AttributeUpdate.ofMode(0700)));
    assertThrows(FuseException.class, () -> tree.lookUp(dir, "more"));
  }

  @Test
  void nothingIsServedWithoutValidDelegation() throws Exception {
    Node file = write("file", "1");
    cluster.valid = false;
    assertEquals(Optional.empty(), tree.lookUp(dir, "absent"));
    assertEquals(Optional.empty(), tree.attributes(file));
    assertEquals(Optional.empty(), tree.makeDirectory(dir, "new", new RequestedMode(0755, 0)));
    assertThrows(
        SkerryException.class,
        () -> cache.prepare(user, Footprint.of(Footprint.Access.READ, dir, "file")));
  }

  @Test
  void anotherLocalUserEndsDelegation() throws Exception {
    var other = new WriteBackCache.User(8, user.files());
    cache.prepare(other, Footprint.of(Footprint.Access.READ, root, "unrelated"));
    assertTrue(cache.tree(user).isPresent());
    assertThrows(
        SkerryException.class,
        () -> cache.prepare(other, Footprint.of(Footprint.Access.READ, root, "top")));
    assertTrue(cache.tree(user).isEmpty());
  }

  @Test
  void failureReachesNextSyncEveryAncestorAndUnmount() throws Exception {
    cluster.failures.put("lost", ErrorCode.LOCK_LOST);
    Node lost = write("lost", "1");
    nodes.forget(lost.id(), 1);
    Node saved = write("saved", "2");
    drain();
    String message = "/demo/top/dir/lost: not saved: the delegation was revoked";
    assertEquals(List.of("write-back failed: " + message), log);
    DeferredErrors errors = cache.errors();
    errors.check(user.uid() + 1, dir);
    assertEquals(
        Errno.EIO,
        assertThrows(FuseException.class, () -> errors.check(user.uid(), saved)).errno());
    errors.check(user.uid(), saved);
    nodes.recordRename(root, "top", root, "renamed");
    for (Node ancestor : List.of(root, dir)) {
      assertThrows(FuseException.class, () -> errors.check(user.uid(), ancestor));
      errors.check(user.uid(), ancestor);
    }
    assertEquals(message, errors.summary(_ -> true));
  }

  private boolean mustWait(Footprint footprint) {
    try {
      cache.prepare(user, footprint);
      return false;
    } catch (SkerryException e) {
      assertEquals(ErrorCode.UNAVAILABLE, e.errorCode());
      return true;
    }
  }

  @Test
  void attributeChangesAndRenamesMergeIntoTheCreation() throws Exception {
    Node file = write("temporary", "1");
    assertTrue(tree.update(file, AttributeUpdate.ofMode(0600)).isPresent());
    assertTrue(tree.rename(dir, "temporary", dir, "final"));
    assertEquals(0600, tree.queue.remaining().getLast().attributes.mode());
    drain();

    assertEquals(List.of("dir", "final=1"), cluster.committed);
  }

  @Test
  void unlinkedFileIsNeverSentAndItsNameCanBeReused() throws Exception {
    write("file", "first");
    assertTrue(tree.unlink(dir, "file"));
    assertThrows(FuseException.class, () -> tree.lookUp(dir, "file"));
    write("file", "second");
    drain();

    assertEquals(List.of("dir", "dir mode 755", "file=second"), cluster.committed);
  }

  @Test
  void existingNameIsNeverReplacedFromMemory() throws Exception {
    write("old", "1");
    write("new", "2");

    assertFalse(tree.rename(dir, "new", dir, "old"));
    assertTrue(tree.createFile(dir, "old", new RequestedMode(0644, 0), this).isEmpty());
    drain();
    assertEquals(List.of("dir", "old=1", "new=2"), cluster.committed);
  }

  @Test
  void onlySequentialAsynchronousWritesAreBuffered() throws Exception {
    QueuedHandle file =
        tree.createFile(dir, "file", new RequestedMode(0644, 0), this).orElseThrow();
    assertTrue(append(file, "head"));
    var data = MemorySegment.ofArray(new byte[1]);

    assertFalse(file.write(new Operation.Write(1, 0, false, false, false, false, data), 1));
    assertFalse(append(file, "x".repeat(NewFile.MAX_BYTES)));
    assertTrue(file.complete() && file.release());
    drain();
    assertEquals(List.of("dir", "file=head"), cluster.committed);
  }

  @Test
  void requestsWaitForTheChangesThatTheyDependOn() throws Exception {
    Node file = write("file", "1");

    assertFalse(mustWait(Footprint.of(Footprint.Access.READ, root, "unrelated")));
    assertTrue(mustWait(Footprint.of(Footprint.Access.READ, file)));
    assertTrue(mustWait(Footprint.of(Footprint.Access.LIST, dir)));
    assertTrue(mustWait(Footprint.of(Footprint.Access.OPEN, file)));
    assertTrue(mustWait(Footprint.of(Footprint.Access.MODIFY, root, "unrelated")));
  }

  @Test
  void fileThatTheClusterMayChangeIsNoLongerServedFromMemory() throws Exception {
    Node file = write("file", "1");
    assertTrue(tree.attributes(file).isPresent());

    assertTrue(mustWait(Footprint.of(Footprint.Access.OPEN, file)));

    assertEquals(Optional.empty(), tree.attributes(file));
    assertEquals(Optional.empty(), tree.lookUp(dir, "file"));
    assertEquals(Optional.empty(), tree.update(file, AttributeUpdate.ofMode(0600)));
  }

  @Test
  void kernelCachesAreInvalidatedBetweenTheLastCommitAndTheReturn() throws Exception {
    write("file", "1");
    cache.beforeReturn(() -> cluster.committed.add("invalidation"));
    cluster.recall.run();
    cluster.resume();

    assertEquals(List.of("dir", "file=1", "invalidation"), cluster.returned.get());
  }

  @ParameterizedTest
  @EnumSource(names = {"QUOTA_EXCEEDED", "NO_SPACE"})
  void fullClusterIsReportedToSyncAndMakesLaterChangesSynchronous(ErrorCode code) throws Exception {
    cluster.failures.put("file", code);
    Node file = write("file", "1");
    assertThrows(SkerryException.class, cache::flush);
    cluster.resume();
    cluster.returned.get();

    assertEquals(
        code == ErrorCode.NO_SPACE ? Errno.ENOSPC : Errno.EDQUOT,
        assertThrows(FuseException.class, () -> cache.errors().check(user.uid(), file)).errno());
    cache.makeRoot(user, root, "next", 0755, 0);
    assertEquals(Optional.empty(), cache.tree(user));
  }

  @Test
  void unexpectedExceptionFailsEveryChangeAndOpenHandle() throws Exception {
    cluster.broken = true;
    QueuedHandle file =
        tree.createFile(dir, "file", new RequestedMode(0644, 0), this).orElseThrow();
    drain();

    assertEquals(
        ErrorCode.INTERNAL, assertThrows(SkerryException.class, file::awaitHandover).errorCode());
    assertEquals(2, cache.errors().summary(_ -> true).lines().count());
    assertEquals(List.of(), cluster.returned.get());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failedHandoverIsALossOnlyIfDataRemains(boolean remains) throws Exception {
    cluster.refusesEdits = true;
    QueuedHandle file =
        tree.createFile(dir, "file", new RequestedMode(0644, 0), this).orElseThrow();
    assertTrue(append(file, "data") && (remains || file.complete()));
    drain();

    assertThrows(SkerryException.class, file::awaitHandover);
    assertEquals(remains, !cache.errors().summary(_ -> true).isEmpty());
  }

  @Test
  void shutdownDuringOutageLogsEveryUnsavedPath() throws Exception {
    write("file", "1");
    cache.close(Duration.ZERO);
    assertEquals(2, log.size());
    assertTrue(log.getLast().contains("/demo/top/dir/file: not saved"), log.toString());
  }
}
