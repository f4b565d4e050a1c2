package io.skerry.metadata.rules.inode;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.state.Overlay;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Gives every attribute change a new ctime, so that preconditions can compare it. A command's time
/// is read before it is queued and may therefore equal or precede that of the previous change.
public final class ChangeTimes {
  /// A larger step back is a clock correction, which ctime follows.
  private static final long MAX_STEP_BACK_NANOS = TimeUnit.MINUTES.toNanos(1);

  private ChangeTimes() {}

  /// Advances the ctime of each inode that a command changed without advancing it.
  public static void advance(Overlay overlay) {
    List<Optional<Row>> rows = List.copyOf(overlay.changed(Table.INODE).values());
    boolean xattrs = rows.size() == 1 && !overlay.changed(Table.EXTENDED_ATTRIBUTE).isEmpty();
    for (Optional<Row> row : rows) {
      if (row.orElse(null) instanceof Inode after && !overlay.isNew(after)) {
        Inode before = overlay.before(after.key()).orElse(after);
        long stepBack = before.times().ctimeNanos() - after.times().ctimeNanos();
        if (stepBack >= 0 && stepBack < MAX_STEP_BACK_NANOS && (xattrs || differ(before, after))) {
          overlay.put(after.withCtime(before.times().ctimeNanos() + 1));
        }
      }
    }
  }

  private static boolean differ(Inode before, Inode after) {
    return !before.times().equals(after.times())
        || !before.ownership().equals(after.ownership())
        || before.extras().acl() != after.extras().acl()
        || before.extras().defaultAcl() != after.extras().defaultAcl();
  }
}
