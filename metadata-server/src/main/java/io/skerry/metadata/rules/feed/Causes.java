package io.skerry.metadata.rules.feed;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.feed.Author;
import io.skerry.metadata.model.feed.FeedBatch.Cause;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LastWrite;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Overlay;
import java.util.Optional;

/// Decides to whom the change feed attributes a command.
public final class Causes {
  private Causes() {}

  /// Returns the caller's own cause, unless a mirror has copied a file to a replica. The author is
  /// then the user who wrote its content at the primary.
  ///
  /// @param overlay the command's changes
  /// @param undoes see [Cause#undoes]
  public static Cause of(Overlay overlay, Caller caller, long undoes) {
    if (caller.isMirror()) {
      for (Optional<Row> row : overlay.changed(Table.INODE).values()) {
        if (row.orElse(null) instanceof Inode file && isCopied(overlay, file)) {
          String writer = caller.names().user(file.extras().lastWrite().uid());
          return new Cause(caller.principal(), new Author(writer, Optional.empty()), undoes);
        }
      }
    }
    return caller.cause(undoes);
  }

  private static boolean isCopied(Overlay overlay, Inode file) {
    LastWrite before =
        overlay.before(file.key()).map(it -> it.extras().lastWrite()).orElse(LastWrite.UNKNOWN);
    return file.links() > 0
        && !file.extras().lastWrite().equals(before)
        && Namespaces.isReplica(overlay, file.namespace());
  }
}
