package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LastWrite;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.rules.inode.CarriedSharing;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.version.VersionRecorder;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.FileType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Records who changes the data of a file, and keeps the previous content as a version when a new
/// save starts. A save consists of one writer's changes until the file is next opened for writing.
final class SaveTracker {
  /// A writer that keeps a file open starts a new save if it overwrites data after such a pause.
  private static final long IDLE_NANOS = Duration.ofMinutes(1).toNanos();

  private SaveTracker() {}

  /// @param overlay the changes of `command`
  static void apply(Overlay overlay, Caller caller, Command command) {
    List<Inode> files = new ArrayList<>();
    for (Optional<Row> row : overlay.changed(Table.INODE).values()) {
      if (row.orElse(null) instanceof Inode file
          && file.type() == FileType.REGULAR
          && (isColleague(caller, file) || VersionRecorder.isActive(overlay, file.namespace()))) {
        files.add(file);
      }
    }
    if (files.isEmpty()) {
      return;
    }
    WritingSession writer =
        command instanceof ClientCommand it ? it.properties().writer() : WritingSession.NONE;
    for (Inode file : files) {
      Optional<Inode> previous =
          overlay.isNew(file) ? Optional.empty() : overlay.before(file.key());
      if (previous.isEmpty() || previous.get().version() != file.version()) {
        boolean versioned = VersionRecorder.isActive(overlay, file.namespace());
        LastWrite write =
            new LastWrite(
                author(overlay, caller, file),
                file.times().ctimeNanos(),
                versioned ? writer.id() : 0);
        Inode written = file.withExtras(file.extras().withLastWrite(write));
        overlay.put(written);
        previous
            .filter(_ -> versioned)
            .filter(old -> old.links() > 0 && file.links() > 0 && startsSave(writer, old, written))
            .ifPresent(old ->
                new VersionRecorder(overlay, old.namespace(), write.nanos())
                    .keep(old, VersionName.of(old)));
      }
    }
  }

  /// New data has no writer, unless a mirror has named the one at the other site.
  private static int author(Overlay overlay, Caller caller, Inode file) {
    LastWrite named = file.extras().lastWrite();
    return !named.equals(LastWrite.UNKNOWN)
            && CarriedSharing.isCopiedBy(overlay, caller, file.namespace())
        ? named.uid()
        : caller.uid();
  }

  /// Clients do not run a hook that somebody else has edited, so that is recorded without versions
  /// too.
  private static boolean isColleague(Caller caller, Inode file) {
    return caller.uid() != file.ownership().uid() && !caller.superuser();
  }

  private static boolean startsSave(WritingSession writer, Inode previous, Inode written) {
    LastWrite last = previous.extras().lastWrite();
    LastWrite next = written.extras().lastWrite();
    if (last.session() == 0
        || next.session() == 0
        || last.uid() != next.uid()
        || written.size() == 0
        || writer.startsSave()) {
      return true;
    }
    return !written.extendsVersion(previous.version())
        && (last.session() != next.session() || next.nanos() - last.nanos() >= IDLE_NANOS);
  }
}
