package io.skerry.metadata.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.withdrawal.WithdrawShare;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// The lookup of withdrawn shares follows the log without reading it again.
class WithdrawnSharesTest {
  @Test
  void readsEachEntryOnce() {
    MetadataFixture fixture = new MetadataFixture();
    List<Row> read = new ArrayList<>();
    StateReader counting =
        new StateReader() {
          @Override
          public <R extends Row> Optional<R> get(RowKey<R> key) {
            return fixture.store().get(key);
          }

          @Override
          public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
            List<R> rows = fixture.store().scan(range, limit);
            read.addAll(rows);
            return rows;
          }
        };
    WithdrawnShares shares = new WithdrawnShares();
    for (long id = -50; id < 50; id++) {
      assertFalse(shares.catchUp(counting).contains(id));
      fixture.runOk(new WithdrawShare(1, id));
      fixture.runOk(new WithdrawShare(2, id));
      assertTrue(shares.catchUp(counting).contains(id));
    }
    assertEquals(100, read.size());
    assertTrue(new RootGroupSnapshot(1, fixture.store()).isShareWithdrawn(-50));
  }
}
