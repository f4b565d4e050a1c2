package io.skerry.metadata.command.fs;

import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.extent.ChunkCommitter;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;

/// Makes new extents, size and mtime of a file visible together. Outcome: inode, version.
///
/// @param fileKey that sealed the new chunks
/// @param where the new chunks go
/// @param given what the file gets with it, if the caller owns it
/// @param ifVersion not 0: the file must have this version
public record CommitFile(
    long nowNanos,
    Caller caller,
    long session,
    int namespace,
    InodeId inode,
    long fileKey,
    List<NewChunk> chunks,
    Where where,
    Given given,
    long ifVersion)
    implements NamespaceCommand {
  /// Size that no file exceeds: 1 EiB.
  public static final long MAX_FILE_BYTES = 1L << 60;

  /// Chunks that one commit may bring; each jump counts as one more.
  public static final int MAX_CHUNKS = 2_048;

  /// What the offsets of new chunks mean.
  public enum Where {
    /// They cover what they overlap.
    OVER,
    /// They are the whole content.
    INSTEAD,
    /// They count from the end of the file as it is now, so that no two writers get the same bytes.
    APPENDED
  }

  /// Attributes that come with a commit.
  ///
  /// @param atimeNanos 0: stays
  /// @param mtimeNanos 0: now
  public record Given(OptionalInt mode, long atimeNanos, long mtimeNanos) {
    public static final Given NONE = new Given(OptionalInt.empty(), 0, 0);
  }

  public CommitFile {
    chunks = List.copyOf(chunks);
  }

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    ChunkAllocation.requireSession(state, caller, session);
    Inode file =
        state
            .get(Inode.key(namespace, inode))
            .filter(Inode::usable)
            .orElseThrow(() -> new RejectedException(ErrorCode.STALE));
    FileTypeChecks.requireRegular(file);
    requireWriter(state, file);
    if (ifVersion != 0 && ifVersion != file.version()) {
      throw new RejectedException(ErrorCode.VERSION_CONFLICT);
    }
    long base = where == Where.APPENDED ? file.size() : 0;
    List<Extent> sorted = sorted(state, file, base);
    FileContent content = new FileContent(state, file, nowNanos);
    if (where == Where.INSTEAD) {
      content.cut(0, Long.MAX_VALUE);
    }
    Inode committed = committed(file, sorted);
    ChunkCommitter intake = new ChunkCommitter(state, session, namespace, fileKey, nowNanos);
    for (NewChunk chunk : chunks) {
      intake.take(chunk, committed.size());
    }
    for (Extent extent : sorted) {
      if (where != Where.INSTEAD) {
        content.cover(extent.offset(), extent.end());
      }
      state.put(extent);
    }
    state.put(committed);
    return Outcome.done(committed.id().value(), committed.version());
  }

  /// The owner may always write; anybody else holds the right since opening the file for writing.
  private void requireWriter(Overlay state, Inode file) throws RejectedException {
    Allocation handle = Allocation.handle(session, namespace, inode);
    if (!Permissions.ownerOrSuperuser(caller, file) && state.get(handle.key()).isEmpty()) {
      throw new RejectedException(
          ErrorCode.PERMISSION_DENIED,
          "The session has not opened the file for writing, or only as its former owner");
    }
  }

  /// The extents of the new chunks by offset, if they make sense side by side.
  private List<Extent> sorted(Overlay state, Inode file, long base) throws RejectedException {
    long count = chunks.stream().mapToLong(chunk -> 1L + chunk.jumps().size()).sum();
    if (count > MAX_CHUNKS) {
      throw invalid(count + " chunks and jumps are more than " + MAX_CHUNKS);
    }
    if (!chunks.isEmpty() && fileKey != file.fileKey()) {
      throw invalid("File key " + fileKey + " is not the key of the file");
    }
    if (!chunks.isEmpty() && FileKeys.lost(state, namespace, fileKey)) {
      throw new RejectedException(ErrorCode.KEY_DESTROYED); // nobody could read what was written
    }
    List<Extent> extents = new ArrayList<>();
    for (NewChunk chunk : chunks) {
      if (chunk.length() < 1 || chunk.length() > BlockLayout.MAX_CHUNK_BYTES) {
        throw invalid("Chunk of " + chunk.length() + " bytes");
      }
      extents.addAll(chunk.extents(namespace, inode));
    }
    extents.sort(Comparator.comparingLong(Extent::offset));
    requireSideBySide(extents, base);
    extents.replaceAll(extent -> FileContent.at(extent, file, base + extent.offset()));
    return extents;
  }

  private static void requireSideBySide(List<Extent> sorted, long base) throws RejectedException {
    long end = 0;
    for (Extent extent : sorted) {
      if (extent.length() < 1) {
        throw invalid("The jumps of chunk " + extent.chunk() + " do not rise within it");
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

  private Inode committed(Inode file, List<Extent> sorted) {
    Inode changed = sorted.isEmpty() && where != Where.INSTEAD ? file : written(file, sorted);
    boolean gets = !given.equals(Given.NONE) && Permissions.ownerOrSuperuser(caller, file);
    return gets ? FileKeys.guarded(changed, withGiven(changed)) : changed;
  }

  private Inode written(Inode file, List<Extent> sorted) {
    long end = sorted.isEmpty() ? 0 : sorted.getLast().end();
    long size = where == Where.INSTEAD ? end : Math.max(file.size(), end);
    // Nobody asks for more of an empty version, and most files are written once.
    boolean appended =
        where != Where.INSTEAD && file.size() > 0 && sorted.get(0).offset() >= file.size();
    return (appended
            ? file.withAppended(size, nowNanos)
            : file.withContent(size, nowNanos, nowNanos))
        .withOwnership(Permissions.afterWrite(caller, file.ownership()));
  }

  private Inode withGiven(Inode file) {
    Inode.Ownership owned = file.ownership();
    int mode =
        given.mode().isPresent()
            ? Permissions.granted(caller, given.mode().getAsInt(), owned.gid())
            : owned.mode();
    Inode.Times times = file.times();
    long atime = given.atimeNanos() != 0 ? given.atimeNanos() : times.atimeNanos();
    long mtime = given.mtimeNanos() != 0 ? given.mtimeNanos() : times.mtimeNanos();
    return file.withOwnership(new Inode.Ownership(owned.uid(), owned.gid(), mode))
        .withTimes(new Inode.Times(atime, mtime, nowNanos));
  }

  private static RejectedException invalid(String message) {
    return new RejectedException(ErrorCode.INVALID_ARGUMENT, message);
  }
}
