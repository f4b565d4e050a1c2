package io.skerry.metadata.group;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.model.Table;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TableChangesTest {
  private static final Set<Table> USERS = Set.of(Table.USER);

  @Test
  void entriesThatWereNotRecordedMayHaveChangedAnyTable() {
    TableChanges changes = new TableChanges(USERS);
    changes.add(5, List.of());
    changes.add(6, List.of());
    assertTrue(changes.isUnchanged(4, 6));
    assertFalse(changes.isUnchanged(3, 6));
    assertFalse(changes.isUnchanged(9, 6), "a snapshot was installed");

    changes.add(10, List.of());
    assertFalse(changes.isUnchanged(6, 10));
    assertTrue(changes.isUnchanged(10, 9));
  }

  @Test
  void onlyAChangeOfAWatchedTableCounts() {
    TableChanges changes = new TableChanges(USERS);
    changes.add(5, List.of(deletionIn(Table.USER)));
    changes.add(6, List.of(deletionIn(Table.ACTIVITY)));

    assertTrue(changes.isUnchanged(5, 6));
    assertFalse(changes.isUnchanged(4, 6));
    assertTrue(changes.isUnchanged(Table.USER, 5, 6));
    assertFalse(changes.isUnchanged(Table.ACTIVITY, 5, 6));
  }

  private static EncodedChange deletionIn(Table table) {
    return new EncodedChange(table, new byte[1], new byte[0], true);
  }
}
