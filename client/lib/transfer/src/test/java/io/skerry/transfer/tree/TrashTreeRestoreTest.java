package io.skerry.transfer.tree;

import static io.skerry.transfer.tree.RemovedTreeTest.ROOT;
import static io.skerry.transfer.tree.RemovedTreeTest.removed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.FileStatus;
import io.skerry.client.Trash;
import io.skerry.client.TrashedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.tree.TrashTreeRestore.Result;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// The trash holds `/n/d`, removed entry by entry. An entry's ID is its time of removal in seconds.
final class TrashTreeRestoreTest implements Trash {
  private final List<TrashedFile> entries =
      new ArrayList<>(
          List.of(
              removed(9, "/n/d", ROOT, 20),
              removed(8, "/n/d/sub", 20, 21),
              removed(7, "/n/d/sub/deep", 21, 22),
              removed(6, "/n/d/sub/deep/file", 22, 23),
              removed(5, "/n/d/file", 20, 24),
              removed(4, "/n/d/file", 20, 25),
              removed(3, "/n/d/earlier", 20, 26)));
  private final Map<String, ErrorCode> refusals = new HashMap<>();
  private final List<Long> restored = new ArrayList<>();
  private final List<String> failed = new ArrayList<>();

  @Override
  public Iterable<TrashedFile> list(String path, long before) {
    return entries.stream().filter(it -> (it.path() + '/').startsWith(path + '/')).toList();
  }

  @Override
  public List<Optional<SkerryException>> restoreAll(String namespace, List<TrashedFile> files)
      throws SkerryException {
    List<Optional<SkerryException>> failures = new ArrayList<>();
    for (TrashedFile file : files) {
      ErrorCode refusal = refusals.get(file.path());
      if (refusal == ErrorCode.UNAVAILABLE) {
        throw SkerryException.of(refusal, file.path());
      } else if (refusal == null) {
        entries.remove(file);
        restored.add(file.id());
      }
      failures.add(Optional.ofNullable(refusal).map(it -> SkerryException.of(it, file.path())));
    }
    return failures;
  }

  @Override
  public FileStatus restore(TrashedFile file) {
    throw new AssertionError("entries are restored in batches");
  }

  @Override
  public FileStatus restore(TrashedFile file, String target) {
    throw new AssertionError("entries return to their original paths");
  }

  @Override
  public long purge(String namespace, List<TrashedFile> files) {
    throw new AssertionError("a restore deletes nothing");
  }

  @Override
  public long empty(String path) {
    throw new AssertionError("a restore deletes nothing");
  }

  private Result run(String path, Instant since) throws IOException {
    return TrashTreeRestore.run(this, path, since, (file, cause) -> failed.add(file.path()));
  }

  @Test
  void restoresParentsFirstAndOnlyTheNewestEntryOfAPath() throws IOException {
    assertEquals(new Result(6, 6), run("/n/d", Instant.MIN));
    assertEquals(List.of(9L, 8L, 7L, 6L, 5L, 3L), restored);
  }

  @Test
  void leavesEntriesThatWereDeletedBeforeThePeriod() throws IOException {
    assertEquals(new Result(5, 5), run("/n/d", Instant.ofEpochSecond(5)));
    assertEquals(new Result(0, 0), run("/n/other", Instant.MIN));
    assertEquals(List.of(9L, 8L, 7L, 6L, 5L), restored);
  }

  @Test
  void descendantsOfAFailedDirectoryDoNotLandInItsSuccessor() throws IOException {
    refusals.put("/n/d/sub", ErrorCode.ALREADY_EXISTS);

    assertEquals(new Result(6, 3), run("/n/d", Instant.MIN));

    assertEquals(List.of(9L, 5L, 3L), restored);
    assertEquals(List.of("/n/d/sub"), failed);
  }

  @Test
  void anOutageEndsTheRestore() {
    refusals.put("/n/d/sub", ErrorCode.UNAVAILABLE);

    assertThrows(SkerryException.class, () -> run("/n/d", Instant.MIN));

    assertEquals(List.of(9L), restored);
  }
}
