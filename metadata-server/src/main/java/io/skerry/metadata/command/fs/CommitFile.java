package io.skerry.metadata.command.fs;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.extent.ChunkCommitter;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.inode.StagedFiles;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// Atomically publishes a file's new extents, size and mtime. Outcome: inode ID, version.
///
/// @param fileKey ID of the key that encrypted the new chunks
/// @param attributes applied only if the caller is the owner or a superuser
/// @param ifVersion if not 0, the version that the file must have
public record CommitFile(
    long nowNanos,
    Caller caller,
    long session,
    int namespace,
    InodeId inode,
    long fileKey,
    List<NewChunk> chunks,
    WriteMode writeMode,
    Attributes attributes,
    long ifVersion)
    implements NamespaceCommand {
  /// Maximum file size: 1 EiB.
  public static final long MAX_FILE_BYTES = 1L << 60;

  /// Maximum number of chunks plus extent mappings per commit.
  public static final int MAX_CHUNKS = 2_048;

  /// How new chunks combine with the existing data.
  public enum WriteMode {
    /// The chunks overwrite the ranges that they overlap.
    OVERWRITE,
    /// The chunks replace the entire file.
    REPLACE,
    /// Offsets are relative to the current end of the file, so concurrent appends never overlap.
    APPEND
  }

  /// Attributes to set with a commit.
  ///
  /// @param atimeNanos empty leaves it unchanged
  /// @param mtimeNanos empty uses the time of the write
  /// @param keepMtime whether an empty `mtimeNanos` leaves it unchanged instead
  public record Attributes(
      OptionalInt mode, OptionalLong atimeNanos, OptionalLong mtimeNanos, boolean keepMtime) {
    public static final Attributes NONE =
        new Attributes(OptionalInt.empty(), OptionalLong.empty(), OptionalLong.empty());

    public Attributes(OptionalInt mode, OptionalLong atimeNanos, OptionalLong mtimeNanos) {
      this(mode, atimeNanos, mtimeNanos, false);
    }
  }

  public CommitFile {
    chunks = List.copyOf(chunks);
  }

  @Override
  public CommandProperties properties() {
    var writer = new WritingSession(session, /* startsSave= */ writeMode == WriteMode.REPLACE);
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, writer);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ChunkAllocation.requireSession(state, caller, session);
    Permissions.requireLive(inode);
    Inode file = state.requireAccessible(namespace, inode);
    FileTypeChecks.requireRegular(file);
    requireWriter(state, file);
    // The command that creates a file has resolved its path. For any other file, ownership does not
    // prove that a confined caller has opened it.
    if (caller.grants().dependOnPath() && state.forHistory().get(file.key()).isPresent()) {
      requireWriterRole(state, file);
    }
    if (ifVersion != 0 && ifVersion != file.version()) {
      throw new RejectedException(ErrorCode.VERSION_CONFLICT);
    }
    long base = writeMode == WriteMode.APPEND ? file.size() : 0;
    List<Extent> sorted = sortedExtents(state, file, base);
    FileContent content = new FileContent(state, file, nowNanos);
    if (writeMode == WriteMode.REPLACE) {
      content.removeRange(0, Long.MAX_VALUE);
    }
    Inode committed = committed(file, sorted, state.versionFloor(file));
    ChunkCommitter committer = new ChunkCommitter(state, session, namespace, fileKey, nowNanos);
    for (NewChunk chunk : chunks) {
      committer.commit(chunk, committed.size());
    }
    for (Extent extent : sorted) {
      if (writeMode != WriteMode.REPLACE) {
        content.overwriteRange(extent.offset(), extent.end());
      }
      state.put(extent);
    }
    state.put(committed);
    return Outcome.done(committed.id().value(), committed.version());
  }

  /// The owner may always write. Other users need the write handle created when they opened the
  /// file.
  public static boolean isWriter(StateReader state, Caller caller, long session, Inode file) {
    return Permissions.isOwnerOrSuperuser(caller, file)
        || state.get(Allocation.handle(session, file.namespace(), file.id()).key()).isPresent();
  }

  /// A user with whom only one file is shared has no role in the directory where its next content
  /// is staged.
  private void requireWriterRole(Overlay state, Inode file) throws RejectedException {
    PathWalk walk = new PathWalk(state, caller);
    try {
      walk.requireFileRole(file, NamespaceRole.WRITER, /* open= */ !caller.isConfined());
    } catch (RejectedException e) {
      Inode replaced = StagedFiles.replacedBy(state, caller, file).orElseThrow(() -> e);
      walk.requireFileRole(replaced, NamespaceRole.WRITER, /* open= */ false);
    }
  }

  private void requireWriter(Overlay state, Inode file) throws RejectedException {
    if (!isWriter(state, caller, session, file)) {
      throw new RejectedException(
          ErrorCode.PERMISSION_DENIED,
          "the session has not opened the file for writing, or the file's owner has changed since");
    }
    // An open file survives the loss of write permission, as in POSIX, but not that of all access.
    if (!Permissions.isOwnerOrSuperuser(caller, file)
        && !Permissions.grants(state, caller, file, Permissions.READ)) {
      Permissions.require(state, caller, file, Permissions.WRITE);
    }
  }

  /// Validates the new chunks and returns their extents, sorted by offset.
  private List<Extent> sortedExtents(Overlay state, Inode file, long base)
      throws RejectedException {
    long count = chunks.stream().mapToLong(chunk -> 1L + chunk.mappings().size()).sum();
    if (count > MAX_CHUNKS) {
      throw invalid(count + " chunks and extent mappings exceed the limit of " + MAX_CHUNKS);
    }
    if (!chunks.isEmpty() && !FileKeys.accepts(state, file, fileKey)) {
      throw new RejectedException(
          ErrorCode.VERSION_CONFLICT, "its data or key was replaced while it was open; reopen it");
    }
    if (!chunks.isEmpty() && FileKeys.isDestroyed(state, namespace, fileKey)) {
      throw new RejectedException(ErrorCode.KEY_DESTROYED); // the data would be unreadable
    }
    List<Extent> extents = new ArrayList<>();
    for (NewChunk chunk : chunks) {
      if (chunk.length() < 1 || chunk.length() > BlockLayout.MAX_CHUNK_BYTES) {
        throw invalid("Invalid chunk length: " + chunk.length() + " bytes");
      }
      extents.addAll(chunk.extents(namespace, inode));
    }
    extents.sort(Comparator.comparingLong(Extent::offset));
    requireDisjoint(extents, base);
    extents.replaceAll(extent -> extent.movedTo(file, base + extent.offset()));
    return extents;
  }

  private static void requireDisjoint(List<Extent> sorted, long base) throws RejectedException {
    long end = 0;
    for (Extent extent : sorted) {
      if (extent.length() < 1) {
        throw invalid(
            "The extent mappings of chunk " + extent.chunk() + " are out of order or out of range");
      }
      if (extent.offset() < end) {
        throw invalid("Chunks overlap at offset " + extent.offset());
      }
      if (extent.offset() > MAX_FILE_BYTES - base - extent.length()) {
        throw new RejectedException(ErrorCode.FILE_TOO_LARGE);
      }
      end = extent.end();
    }
  }

  private Inode committed(Inode file, List<Extent> sorted, long floor) {
    Inode changed =
        sorted.isEmpty() && writeMode != WriteMode.REPLACE ? file : written(file, sorted, floor);
    boolean setsAttributes =
        !attributes.equals(Attributes.NONE) && Permissions.isOwnerOrSuperuser(caller, file);
    return setsAttributes
        ? FileKeys.markExposedIfRestricted(changed, withAttributes(changed, file))
        : changed;
  }

  private Inode written(Inode file, List<Extent> sorted, long floor) {
    long end = sorted.isEmpty() ? 0 : sorted.getLast().end();
    long size = writeMode == WriteMode.REPLACE ? end : Math.max(file.size(), end);
    // The first write does not count as an append: readers of an empty version need nothing more,
    // and most files are written only once.
    boolean appended =
        writeMode != WriteMode.REPLACE && file.size() > 0 && sorted.get(0).offset() >= file.size();
    return (appended
            ? file.withAppended(floor, size, nowNanos)
            : file.withContent(floor, size, nowNanos, nowNanos))
        .withOwnership(Permissions.afterWrite(caller, file.ownership()));
  }

  private Inode withAttributes(Inode file, Inode before) {
    Inode.Ownership ownership = file.ownership();
    if (attributes.mode().isPresent()) {
      int mode = Permissions.modeForChmod(caller, attributes.mode().getAsInt(), ownership.gid());
      ownership = new Inode.Ownership(ownership.uid(), ownership.gid(), mode);
    }
    Inode.Times times = file.times();
    long atime = attributes.atimeNanos().orElse(times.atimeNanos());
    Inode dated = attributes.keepMtime() ? before : file;
    long mtime = attributes.mtimeNanos().orElse(dated.times().mtimeNanos());
    return file.withOwnership(ownership).withTimes(new Inode.Times(atime, mtime, nowNanos));
  }
}
