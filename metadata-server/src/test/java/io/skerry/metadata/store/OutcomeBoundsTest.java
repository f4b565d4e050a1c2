package io.skerry.metadata.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.model.session.OutcomeRecord;
import io.skerry.metadata.state.Change;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P8: every stored outcome is found, although most lookups skip the database.
final class OutcomeBoundsTest {
  private static final GroupIdentity IDENTITY = new GroupIdentity("skerry-test", 1, 7);

  /// The first two sessions share a bound, and the request numbers are out of order.
  private static final List<OutcomeRecord> OUTCOMES =
      List.of(outcome(3, 9), outcome(3 + 16_384, 2), outcome(3, 7), outcome(4, 1));

  @TempDir private Path directory;

  @Test
  void outcomesAreFoundAfterCommitRestartAndSnapshotLoad() throws IOException {
    try (MetadataStore store = MetadataStore.open(directory.resolve("a"), IDENTITY)) {
      for (OutcomeRecord outcome : OUTCOMES) {
        store.commit(store.appliedIndex() + 1, encoded(new Change.Put(outcome)));
      }
      assertAllFound(store);
      store.checkpoint(directory.resolve("snapshot"));
    }
    try (MetadataStore reopened = MetadataStore.open(directory.resolve("a"), IDENTITY);
        MetadataStore other = MetadataStore.open(directory.resolve("b"), IDENTITY)) {
      assertAllFound(reopened);
      assertTrue(other.load(directory.resolve("snapshot")));
      assertAllFound(other);
    }
  }

  @Test
  void viewRetainsOutcomeDeletedLater() {
    OutcomeRecord outcome = outcome(3, 9);
    try (MetadataStore store = MetadataStore.open(directory, IDENTITY)) {
      store.commit(1, encoded(new Change.Put(outcome)));
      try (StoreView before = store.view()) {
        store.commit(2, encoded(new Change.Delete(outcome.key())));
        assertEquals(Optional.of(outcome), before.get(outcome.key()));
      }
      try (StoreView after = store.view()) {
        assertEquals(Optional.empty(), after.get(outcome.key()));
      }
    }
  }

  private static void assertAllFound(MetadataStore store) {
    try (StoreView view = store.view()) {
      OUTCOMES.forEach(outcome -> assertEquals(Optional.of(outcome), view.get(outcome.key())));
      assertEquals(Optional.empty(), view.get(OutcomeRecord.key(3, 8)));
      assertEquals(Optional.empty(), view.get(OutcomeRecord.key(3, 10)));
    }
  }

  private static OutcomeRecord outcome(long session, long number) {
    return new OutcomeRecord(session, number, 0, "MakeDirectory 1", List.of(number), List.of());
  }

  private static List<EncodedChange> encoded(Change change) {
    byte[] entry = LogEntryCodec.encode(IDENTITY, List.of(change));
    return LogEntryCodec.decode(ByteBuffer.wrap(entry)).changes();
  }
}
