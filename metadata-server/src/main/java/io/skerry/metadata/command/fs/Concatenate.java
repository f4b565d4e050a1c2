package io.skerry.metadata.command.fs;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.inode.Dentries;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.share.Restrictions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.List;

/// Moves the data of the source files to the end of the target, in order, and deletes the sources.
/// The target takes on their [Restrictions]. Outcome: inode ID, version.
public record Concatenate(long nowNanos, Caller caller, FileTarget target, List<FileTarget> sources)
    implements NamespaceCommand {
  public static final int MAX_SOURCES = 1_000;

  /// Maximum number of directories traversed in total, because path resolution blocks the commit
  /// loop.
  private static final int MAX_STEPS = 100 * MAX_SOURCES;

  /// Bounds the log entry if the sources have many extended attributes.
  private static final int MAX_ROWS = 32_000;

  public Concatenate {
    sources = List.copyOf(sources);
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (sources.isEmpty() || sources.size() > MAX_SOURCES) {
      throw invalid("Between 1 and " + MAX_SOURCES + " source files are required");
    }
    PathWalk walk = new PathWalk(state, caller);
    Inode file = FileTypeChecks.requireRegular(walk.resolve(target));
    Permissions.require(state, caller, file, Permissions.WRITE);
    long end = file.size();
    int extents = 0;
    Restrictions restrictions = Restrictions.NONE;
    for (FileTarget source : sources) {
      if (walk.steps() > MAX_STEPS) {
        throw invalid(
            "The source paths have too many components in total; concatenate fewer files at once");
      }
      if (state.size() > MAX_ROWS) {
        throw invalid(
            "The sources have too many extended attributes; concatenate fewer files at once");
      }
      Inode moved = removeSource(state, walk, source, file);
      if (moved.size() > CommitFile.MAX_FILE_BYTES - end) {
        throw new RejectedException(ErrorCode.FILE_TOO_LARGE);
      }
      restrictions = restrictions.and(Restrictions.ofCopy(state, moved, file));
      extents += new FileContent(state, moved, nowNanos).move(file, end, extents);
      // The new version tells clients that have the source open that its data is gone.
      new Inodes(state, nowNanos)
          .unlink(moved.withContent(state.versionFloor(moved), 0, nowNanos, nowNanos));
      end += moved.size();
    }
    Inode joined =
        file.withOwnership(Permissions.afterWrite(caller, file.ownership()))
            .withContent(state.versionFloor(file), end, nowNanos, nowNanos);
    state.put(restrictions.applyTo(state, caller, joined));
    return Outcome.done(joined.id().value(), joined.version());
  }

  /// Validates a source and removes its directory entry.
  private Inode removeSource(Overlay state, PathWalk walk, FileTarget source, Inode file)
      throws RejectedException {
    source.requireSameNamespace(target);
    PathWalk.Slot slot = walk.resolveSlot(source, ErrorCode.INVALID_ARGUMENT);
    Dentry entry = slot.requireEntry();
    Inode moved = FileTypeChecks.requireRegular(walk.inode(entry));
    if (moved.id().equals(file.id())) {
      throw invalid("A file cannot be appended to itself");
    }
    if (moved.links() > 1) {
      throw invalid("A file with multiple hard links cannot be a concatenation source");
    }
    Permissions.require(state, caller, moved, Permissions.READ);
    Permissions.requireRemovable(state, caller, slot.directory(), moved);
    new Dentries(state, nowNanos).remove(entry, moved);
    return moved;
  }
}
