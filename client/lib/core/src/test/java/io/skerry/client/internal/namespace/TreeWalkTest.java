package io.skerry.client.internal.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileStatus;
import io.skerry.client.TreeEntry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests traversal and prefetching on uniform trees of numbered directories.
final class TreeWalkTest {
  private static final int UNLIMITED_DEPTH = Integer.MAX_VALUE;

  private final List<String> requested = Collections.synchronizedList(new ArrayList<>());
  private final Queue<Runnable> queued = new ArrayDeque<>();
  private final Set<String> denied = new HashSet<>();
  private int firstName;
  private int pageSize = 4_000;

  @Test
  void resultsAndRequestCountAreIndependentOfExecutor() throws Exception {
    pageSize = 3;
    List<String> expected = paths(walk(1, queued::add, 7, 5, 4));
    assertEquals(7 + 35 + 140, Set.copyOf(expected).size());
    assertEquals(List.of("/0", "/0/0", "/0/0/0", "/0/0/1"), expected.subList(0, 4));
    assertEquals(0, queued.size());
    int pages = requested.size();
    Executor rejecting =
        task -> {
          throw new RejectedExecutionException();
        };
    for (Executor threads : List.of(TreeWalk.THREADS, queued::add, rejecting)) {
      requested.clear();
      assertEquals(expected, paths(walk(UNLIMITED_DEPTH, threads, 7, 5, 4)));
      assertEquals(pages, requested.size());
    }
  }

  @Test
  void prefetchesDownToDepthLimit() throws Exception {
    walk(3, queued::add, 2, 2, 2);
    runQueued();
    assertEquals(Set.of("", "/0", "/1", "/0/0", "/0/1", "/1/0", "/1/1"), Set.copyOf(requested));
  }

  @Test
  void p7PrefetchWindowGrowsWithConsumption() throws Exception {
    Iterator<TreeEntry> top = walk(UNLIMITED_DEPTH, queued::add, 3_000);
    runQueued();
    assertEquals(1 + TreeWalk.MAX_CALLS, requested.size());
    enter(top, 100);
    assertEquals(1 + 100 + TreeWalk.MAX_PAGES, requested.size());
  }

  @Test
  void p7BufferIsBoundedAndExcludesSkippedDirectories() throws Exception {
    Iterator<TreeEntry> top = walk(2, queued::add, 500, 1_000);
    enter(top, 50);
    assertTrue(requested.size() <= 1 + 50 + TreeWalk.MAX_BUFFERED / 1_000 + TreeWalk.MAX_CALLS);
    IntStream.range(0, 200).forEach(i -> top.next());
    enter(top, 1);
    assertTrue(requested.contains("/265") && !requested.contains("/200"), requested.toString());
  }

  @Test
  void onlyPersistentFailuresAreReported() throws Exception {
    denied.addAll(List.of("/0", "/1"));
    Iterator<TreeEntry> top = walk(UNLIMITED_DEPTH, queued::add, 3, 1);
    runQueued();
    denied.remove("/0");
    assertEquals(List.of("/0/0"), paths(top.next().entries()));
    assertEquals("/1", assertThrows(SkerryException.class, top.next()::entries).path());
    assertEquals(List.of("/2", "/2/0"), paths(top));
  }

  @Test
  void relistingDiscardsPrefetchedEntries() throws Exception {
    TreeEntry entry = walk(UNLIMITED_DEPTH, queued::add, 1, 2, 2).next();
    entry.entries();
    runQueued();
    firstName = 1;

    assertEquals(List.of("/0/1", "/0/1/1"), paths(entry.entries()));
  }

  @Test
  void p7OuterLevelsOfDeepWideTreeAreDroppedAndFetchedAgain() throws Exception {
    int depth = TreeWalk.MAX_RETAINED / pageSize + 4;
    Iterator<TreeEntry> top =
        walk(1, queued::add, IntStream.range(0, depth).map(i -> pageSize).toArray());
    Iterator<TreeEntry> level = top;
    for (int i = 0; i < depth; i++) {
      level = level.next().entries();
    }
    List<String> rest = new ArrayList<>();
    top.forEachRemaining(entry -> rest.add(entry.status().name()));
    assertEquals(IntStream.range(1, pageSize).mapToObj(String::valueOf).toList(), rest);
    assertEquals(2, Collections.frequency(requested, ""));
  }

  private void enter(Iterator<TreeEntry> entries, int count) throws SkerryException {
    for (int i = 0; i < count; i++) {
      entries.next().entries();
      runQueued();
    }
  }

  private void runQueued() {
    queued.removeIf(task -> ((Future<?>) task).isDone()); // already run by the caller
    while (!queued.isEmpty()) {
      assertTrue(queued.size() <= TreeWalk.MAX_CALLS);
      queued.remove().run();
    }
  }

  private static List<String> paths(Iterator<TreeEntry> entries) throws SkerryException {
    List<String> paths = new ArrayList<>();
    while (entries.hasNext()) {
      TreeEntry entry = entries.next();
      paths.add(entry.status().path());
      paths.addAll(paths(entry.entries()));
    }
    return paths;
  }

  /// @param widths number of entries per directory at each depth
  private Iterator<TreeEntry> walk(int levels, Executor threads, int... widths)
      throws SkerryException {
    return new TreeWalk(
            (path, after) -> page(path.split("\0", 2)[0], after, widths), levels, threads)
        .begin("");
  }

  private DirectoryPage page(String path, String after, int... widths) throws SkerryException {
    requested.add(path);
    if (denied.contains(path)) {
      throw new SkerryException(ErrorCode.PERMISSION_DENIED, path, "closed");
    }
    int depth = (int) path.chars().filter(c -> c == '/').count();
    int width = depth < widths.length ? widths[depth] : 0;
    int from = after.isEmpty() ? firstName : Integer.parseInt(after) + 1;
    int to = Math.min(width, from + pageSize);
    List<FileStatus> entries =
        IntStream.range(from, to).mapToObj(i -> directory(path, String.valueOf(i))).toList();
    return new DirectoryPage(entries, to < width, String.valueOf(to - 1));
  }

  private static FileStatus directory(String parent, String name) {
    Instant time = Instant.EPOCH;
    return new FileStatus(
        parent + '/' + name,
        name,
        FileType.DIRECTORY,
        0,
        "",
        "",
        0,
        0,
        0,
        1,
        time,
        time,
        time,
        0,
        Optional.empty(),
        1,
        0,
        false,
        false,
        0,
        0);
  }
}
