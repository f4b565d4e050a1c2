package io.skerry.metadata.command;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.skerry.metadata.model.Table;
import io.skerry.metadata.state.Change;
import java.util.List;

/// Checks that commands do no more than their declared [Effect] allows.
public final class EffectCheck {
  private EffectCheck() {}

  /// Returns whether the command declares that it changes no row of a file.
  public static boolean declaresNoFileChange(Command command) {
    return command instanceof ClientCommand client
        && switch (client.properties().effect()) {
          case READ, CLEANUP, ALLOCATION -> true;
          case FILE_CHANGE, AUXILIARY_CHANGE, ADMINISTRATION -> false;
        };
  }

  /// @param changes those of this command alone
  public static void check(Command command, List<Change> changes) {
    if (declaresNoFileChange(command)) {
      for (Change change : changes) {
        Table table = change.key().table();
        assertFalse(table.hasHistory() || table == Table.FEED, () -> command + " made " + change);
      }
    }
  }
}
