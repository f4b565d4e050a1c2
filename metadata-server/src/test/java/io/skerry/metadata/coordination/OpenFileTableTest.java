package io.skerry.metadata.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.InodeId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class OpenFileTableTest {
  private static final Duration LIFE = Duration.ofSeconds(10);
  private static final InodeId FILE = new InodeId(5);
  private static final ChunkId CHUNK = ChunkId.of(1, 1, 9);

  private long now = Long.MAX_VALUE - 5; // the clock overflows on its way
  private final OpenFileTable book = new OpenFileTable(LIFE, () -> now);

  private void pass(long seconds) {
    now += Duration.ofSeconds(seconds).toNanos();
  }

  @Test
  void aHoldLastsUntilItIsNotStatedAgain() {
    assertFalse(book.isLeased(1, FILE));
    book.recordOpen(1, FILE, 77);
    pass(9);
    assertTrue(book.isLeased(1, FILE));
    book.recordOpen(1, FILE, 77);
    pass(9);
    assertTrue(book.isLeased(1, FILE));
    assertFalse(book.isLeased(2, FILE));
    assertFalse(book.isLeased(1, new InodeId(6)));

    pass(1);
    assertFalse(book.isLeased(1, FILE));
  }

  @Test
  void wordOfAnEarlierCloseDoesNotEndALaterOpen() {
    book.recordOpen(1, FILE, 77);
    book.renew(1, FILE, 77);
    book.closed(1, FILE, 77);
    assertFalse(book.isLeased(1, FILE));
    book.recordOpen(1, FILE, 77);
    book.recordOpen(1, FILE, 77);
    book.closed(1, FILE, 77);
    assertTrue(book.isLeased(1, FILE));
    pass(10);
    assertFalse(book.isLeased(1, FILE));
  }

  @Test
  void aFileIsSharedFromItsSecondOpenOnButNotByACreationThatWasTriedTwice() {
    book.recordCreate(1, FILE, 78);
    book.recordCreate(1, FILE, 77);
    book.recordCreate(1, FILE, 77);
    assertFalse(book.isShared(1, FILE));
    book.recordOpen(1, FILE, 78);
    assertTrue(book.isShared(1, FILE));
  }

  @Test
  void aFileIsHeldUntilTheLastSessionHasClosedIt() {
    book.recordOpen(1, FILE, 77);
    book.recordOpen(1, FILE, 78);
    book.closed(1, FILE, 79);
    book.closed(1, FILE, 77);
    assertTrue(book.isLeased(1, FILE));

    book.closed(1, FILE, 78);
    assertFalse(book.isLeased(1, FILE));
    book.closed(1, FILE, 78);
  }

  @Test
  void everyHolderTakesRoomUntilHisOwnHoldIsOver() {
    int files = OpenFileTable.MAX_FILES / 4;
    for (long session = 1; session <= 4; session++) {
      for (int i = 0; i < files; i++) {
        book.recordOpen(1, new InodeId(1_000 + i), session);
      }
      pass(1);
    }
    book.recordOpen(1, new InodeId(1_000), 5);
    assertTrue(book.isInGracePeriod());

    pass(5);
    for (int i = 0; i < files; i++) {
      book.recordOpen(1, new InodeId(1_000 + i), 4);
    }
    pass(5);
    book.sweep();
    book.recordOpen(1, FILE, 5);

    assertFalse(book.isInGracePeriod());
    assertTrue(book.isLeased(1, new InodeId(1_000)));
  }

  @Test
  void chunksAreKeptLikewise() {
    assertFalse(book.isChunkLeased(CHUNK));
    book.renewChunks(List.of(CHUNK));
    pass(9);
    assertTrue(book.isChunkLeased(CHUNK));
    book.sweep();
    assertTrue(book.isChunkLeased(CHUNK));

    pass(1);
    assertFalse(book.isChunkLeased(CHUNK));
    book.sweep();
    assertFalse(book.isChunkLeased(CHUNK));
  }

  @Test
  void aNewLeaderTakesEverythingAsHeldUntilEverybodyWasHeard() {
    book.recordOpen(1, FILE, 77);
    book.onLeaderStart(/* sessions= */ true);
    InodeId other = new InodeId(6);
    assertTrue(book.isInGracePeriod() && book.isLeased(1, other) && book.isChunkLeased(CHUNK));
    pass(5);
    book.recordOpen(1, FILE, 77);

    pass(5);
    assertFalse(book.isInGracePeriod() || book.isLeased(1, other) || book.isChunkLeased(CHUNK));
    assertTrue(book.isLeased(1, FILE));
  }

  @Test
  void whereThereIsNoSessionNobodyHasAnythingOpen() {
    book.recordOpen(1, FILE, 77);
    book.onLeaderStart(/* sessions= */ false);

    assertFalse(book.isInGracePeriod() || book.isLeased(1, FILE));
  }

  @Test
  void whatIsTooMuchToRememberIsTakenAsHeld() {
    for (int i = 0; i < OpenFileTable.MAX_FILES; i++) {
      book.recordOpen(1, new InodeId(1_000 + i), 77);
    }
    assertFalse(book.isLeased(1, FILE));

    book.recordOpen(1, FILE, 77);
    assertTrue(book.isInGracePeriod() && book.isLeased(2, FILE));

    pass(10);
    book.sweep();
    assertFalse(book.isInGracePeriod());
    book.recordOpen(1, FILE, 77);
    assertTrue(book.isLeased(1, FILE));
    assertEquals(LIFE.toMillis(), book.ttlMillis());
  }
}
