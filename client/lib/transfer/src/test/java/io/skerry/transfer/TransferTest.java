package io.skerry.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.EntryAttributes;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.TransferSettings.Flag;
import io.skerry.transfer.store.Content;
import io.skerry.transfer.store.Creation;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.Location;
import io.skerry.transfer.store.MemoryStore;
import io.skerry.transfer.store.MemoryStore.Operation;
import io.skerry.transfer.store.Store;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Copies `/src` of one store in memory to `/dst` of another.
@Timeout(60)
final class TransferTest {
  private static final int MIB = 1 << 20;

  /// The smallest file that can be resumed. Each MiB has different content.
  private static final byte[] LARGE = new byte[16 * MIB];

  static {
    for (int i = 0; i < LARGE.length / MIB; i++) {
      LARGE[i * MIB] = (byte) (i + 1);
    }
  }

  private final MemoryStore from = new MemoryStore();
  private final MemoryStore to = new MemoryStore();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  private Transfer transfer(Store target, Flag... flags) {
    return new Transfer(
        from, target, new TransferSettings(2, PathFilter.ALL, Set.of(flags)), failures::add);
  }

  private boolean run(Transfer transfer, String target) throws IOException {
    try (transfer) {
      transfer.copy(entry(from, "/src"), Location.of(target));
    }
    return !transfer.isStopped();
  }

  /// Returns whether the transfer ran to its end.
  private boolean copy(Flag... flags) throws IOException {
    return run(transfer(to, flags), "/dst");
  }

  private static Entry entry(MemoryStore store, String path) {
    return store.find(Location.of(path)).orElseThrow();
  }

  private static void put(MemoryStore store, String path, String text) {
    store.put(path, text.getBytes(UTF_8));
  }

  private static void create(MemoryStore store, String path, Creation.Body body)
      throws IOException {
    var creation = new Creation(Location.of(path), body, EntryAttributes.ofMode(0777), false);
    store.createAll(List.of(creation), Assertions::fail).get(0).get();
  }

  private static void link(MemoryStore store, String path, String existing) throws IOException {
    create(store, path, new Creation.HardLink(existing, entry(store, existing).id().inode()));
  }

  private void setMode(String path, int mode) {
    from.updateAll(
        List.of(new Store.Update(entry(from, path), EntryAttributes.ofMode(mode))),
        Assertions::fail);
  }

  /// Runs the hook in place of the fourth MiB of `/dst`.
  private void afterThreeWrites(MemoryStore.Hook hook) {
    AtomicInteger writes = new AtomicInteger();
    to.before(
        Operation.WRITE,
        "/dst",
        () -> {
          if (writes.incrementAndGet() == 4) {
            hook.run();
          }
        });
  }

  private void interruptLargeCopy(ErrorCode code) throws IOException {
    from.put("/src", LARGE);
    afterThreeWrites(() -> {
      throw SkerryException.of(code, "/dst");
    });
    copy();
    assertEquals(Map.of(), to.files());
    assertEquals(1, failures.size());
  }

  private void assertCopied(byte[] expected) throws IOException {
    byte[] actual = new byte[(int) entry(to, "/dst").size()];
    try (Content content = entry(to, "/dst").open()) {
      content.read(0, actual, actual.length);
    }
    assertTrue(Arrays.equals(expected, actual), "the content differs");
  }

  @Test
  void copiesLinksWithoutFollowingThem() throws IOException {
    put(from, "/src/sub/file", "text");
    put(from, "/outside/secret", "secret");
    link(from, "/src/second", "/src/sub/file");
    create(from, "/src/link", new Creation.SymbolicLink("../outside"));

    copy();

    assertEquals(List.of(), failures);
    assertEquals(Map.of("/dst/sub/file", "text", "/dst/second", "text"), to.files());
    assertEquals(entry(to, "/dst/sub/file").id(), entry(to, "/dst/second").id());
    assertEquals("../outside", entry(to, "/dst/link").linkTarget());
  }

  @Test
  void aNewDirectoryIsPrivateUntilItIsComplete() throws IOException {
    put(from, "/src/file", "text");
    setMode("/src", 0555);
    AtomicInteger modeDuringCopy = new AtomicInteger();
    to.before(Operation.CREATE, "/dst/file", () -> modeDuringCopy.set(entry(to, "/dst").mode()));

    copy();

    assertEquals(0700, modeDuringCopy.get());
    assertEquals(0555, entry(to, "/dst").mode());
  }

  @Test
  void setuidIsNotCopiedWithoutTheOwner() throws IOException {
    put(from, "/src", "program");
    setMode("/src", 06755);

    copy();

    assertEquals(0755, entry(to, "/dst").mode());
  }

  @Test
  void aDifferentFileOfEqualSizeAndTimeIsAnError() throws IOException {
    put(from, "/src/equal", "same");
    put(to, "/dst/equal", "same");
    put(from, "/src/different", "new");
    put(to, "/dst/different", "old");

    copy();

    assertEquals(Map.of("/dst/equal", "same", "/dst/different", "old"), to.files());
    assertEquals(1, failures.size());
    assertEquals(
        "/dst/different",
        assertInstanceOf(FileAlreadyExistsException.class, failures.get(0)).getFile());
  }

  @ParameterizedTest
  @CsvSource({"REPLACE, new", "KEEP_EXISTING, old"})
  void mergingNeverDeletesWhatOnlyTheTargetHas(Flag flag, String expected) throws IOException {
    put(from, "/src/both", "new");
    put(from, "/src/added", "added");
    put(to, "/dst/both", "old");
    put(to, "/dst/extra/file", "extra");

    copy(flag);

    assertEquals(List.of(), failures);
    assertEquals(
        Map.of("/dst/both", expected, "/dst/added", "added", "/dst/extra/file", "extra"),
        to.files());
  }

  @Test
  void filesAndDirectoriesDoNotReplaceEachOther() throws IOException {
    put(from, "/src/a", "file");
    put(to, "/dst/a/inside", "kept");
    put(from, "/src/b/inside", "new");
    put(to, "/dst/b", "kept");

    copy(Flag.REPLACE);

    assertEquals(2, failures.size());
    assertEquals(Map.of("/dst/a/inside", "kept", "/dst/b", "kept"), to.files());
  }

  @Test
  void aFileThatAppearsDuringTheCopyIsKept() throws IOException {
    put(from, "/src/small", "mine");
    from.put("/src/large", new byte[2 * MIB]);
    to.before(Operation.CREATE, "/dst/small", () -> put(to, "/dst/small", "theirs"));
    to.before(Operation.PUBLISH, "/dst/large", () -> put(to, "/dst/large", "theirs"));

    copy();

    assertEquals(2, failures.size());
    assertEquals(Map.of("/dst/small", "theirs", "/dst/large", "theirs"), to.files());
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 2 * MIB})
  void aSourceThatChangesWhileItIsReadReplacesNothing(int size) throws IOException {
    from.put("/src", new byte[size]);
    put(to, "/dst", "old");
    from.before(Operation.READ, "/src", () -> from.put("/src", new byte[size]));

    copy(Flag.REPLACE);

    assertEquals(1, failures.size());
    assertEquals(3, entry(to, "/dst").size());
  }

  @Test
  void aLinkDoesNotReplaceTheFileThatItPointsTo() throws IOException {
    put(from, "/file", "only copy");
    create(from, "/src", new Creation.SymbolicLink("file"));

    run(transfer(from, Flag.REPLACE), "/file");

    assertEquals(1, failures.size());
    assertEquals(Map.of("/file", "only copy"), from.files());
  }

  @Test
  void aDirectoryIsNotCopiedIntoItselfForever() throws IOException {
    put(from, "/src/file", "text");

    run(transfer(from), "/src/copy");

    assertEquals(1, failures.size());
    assertEquals(Map.of("/src/file", "text", "/src/copy/file", "text"), from.files());
  }

  @Test
  void aDryRunChangesNothing() throws IOException {
    put(from, "/src/file", "new");
    put(from, "/src/sub/file", "new");
    link(from, "/src/second", "/src/file");
    put(to, "/dst/file", "old");

    copy(Flag.DRY_RUN, Flag.REPLACE);

    assertEquals(List.of(), failures);
    assertEquals(Map.of("/dst/file", "old"), to.files());
    assertEquals(Optional.empty(), to.find(Location.of("/dst/sub")));
  }

  @Test
  void anErrorAffectsOnlyItsEntry() throws IOException {
    for (String name : List.of("closed/file", "unreadable", "refused", "good")) {
      put(from, "/src/" + name, name);
    }
    from.fail(Operation.LIST, "/src/closed", ErrorCode.PERMISSION_DENIED);
    from.fail(Operation.READ, "/src/unreadable", ErrorCode.CHECKSUM_MISMATCH);
    to.fail(Operation.CREATE, "/dst/refused", ErrorCode.QUOTA_EXCEEDED);

    assertTrue(copy());

    assertEquals(3, failures.size());
    assertEquals(Map.of("/dst/good", "good"), to.files());
    assertEquals(0755, entry(to, "/dst").mode());
  }

  @Test
  void aHardLinkedFileIsCopiedAlthoughOneOfItsNamesFails() throws IOException {
    put(from, "/src/a", "text");
    link(from, "/src/b", "/src/a");
    link(from, "/src/c", "/src/a");
    to.fail(Operation.CREATE, "/dst/a", ErrorCode.PERMISSION_DENIED);

    copy();

    assertEquals(Map.of("/dst/b", "text", "/dst/c", "text"), to.files());
    assertEquals(entry(to, "/dst/b").id(), entry(to, "/dst/c").id());
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "NO_SPACE"})
  void anErrorThatWouldRecurStopsTheTransferAndIsReportedOnce(ErrorCode code) throws IOException {
    for (int i = 0; i < 20; i++) {
      put(from, "/src/" + i, "text");
      to.fail(Operation.CREATE, "/dst/" + i, code);
    }

    assertFalse(copy());

    assertEquals(1, failures.size());
  }

  @Test
  void aCancelledCopyKeepsTheOldFileAndCanBeResumed() throws IOException {
    from.put("/src", LARGE);
    put(to, "/dst", "old");
    Transfer transfer = transfer(to, Flag.REPLACE);
    afterThreeWrites(transfer::cancel);
    assertFalse(run(transfer, "/dst"));
    assertEquals(3, entry(to, "/dst").size());

    copy(Flag.REPLACE, Flag.RESUME);

    assertEquals(List.of(), failures);
    assertCopied(LARGE);
    assertEquals(LARGE.length, to.bytesWritten());
  }

  @ParameterizedTest
  @CsvSource({"UNAVAILABLE, 16", "QUOTA_EXCEEDED, 19"})
  void dataIsKeptForResumingOnlyAfterAnOutage(ErrorCode code, int writtenMib) throws IOException {
    interruptLargeCopy(code);

    copy(Flag.RESUME);

    assertCopied(LARGE);
    assertEquals(writtenMib, to.bytesWritten() / MIB);
  }

  @Test
  void aSourceThatChangedSinceTheInterruptionIsCopiedFromItsStart() throws IOException {
    interruptLargeCopy(ErrorCode.UNAVAILABLE);
    byte[] changed = LARGE.clone();
    changed[1] = 1;
    from.put("/src", changed);

    copy(Flag.RESUME);

    assertCopied(changed);
  }

  @Test
  void resumingReadsNoCompleteFile() throws IOException {
    put(from, "/src/done", "done");
    copy();
    put(from, "/src/new", "new");
    from.fail(Operation.READ, "/src/done", ErrorCode.INTERNAL);

    copy(Flag.RESUME, Flag.REPLACE);

    assertEquals(List.of(), failures);
    assertEquals(Map.of("/dst/done", "done", "/dst/new", "new"), to.files());
  }
}
