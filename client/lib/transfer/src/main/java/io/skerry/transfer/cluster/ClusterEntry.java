package io.skerry.transfer.cluster;

import io.skerry.client.EntryAttributes;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.OpenOutcome;
import io.skerry.client.Restrictions;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.Name;
import io.skerry.transfer.store.Content;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.FileId;
import io.skerry.transfer.store.Location;
import io.skerry.transfer.store.Losses;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Instant;
import java.util.Iterator;
import java.util.Optional;

/// An entry in a cluster. All access is pinned to its inode, so a user with write access to the
/// tree cannot redirect a transfer by replacing the entry or an ancestor with a symbolic link.
///
/// @param parentInode inode of the directory in which the entry was found, or 0 if unknown
record ClusterEntry(FileSystem files, FileStatus status, long parentInode) implements Entry {
  private static final int MAX_REPLACEMENTS = 8;

  @Override
  public String path() {
    return status.path();
  }

  @Override
  public FileType type() {
    return status.type();
  }

  @Override
  public FileId id() {
    int end = path().indexOf('/', 1);
    return new FileId(end < 0 ? path() : path().substring(0, end), status.inode());
  }

  @Override
  public int mode() {
    return status.mode();
  }

  @Override
  public boolean hasShares() {
    return status.hasShares();
  }

  @Override
  public int uid() {
    return status.uid();
  }

  @Override
  public long size() {
    return status.size();
  }

  @Override
  public int links() {
    return status.links();
  }

  @Override
  public Instant mtime() {
    return status.mtime();
  }

  @Override
  public long device() {
    return status.device();
  }

  @Override
  public String version() {
    return permanentId() + '/' + status.version() + '/' + status.ctime();
  }

  @Override
  public String permanentId() {
    return id().volume() + '/' + status.inode();
  }

  @Override
  public String linkTarget() {
    return status.linkTarget().orElse("");
  }

  @Override
  public EntryAttributes attributes(Losses omitted) throws IOException {
    EntryAttributes attributes = ClusterStore.attributes(files, PinnedPath.of(status), status);
    // An earlier state is private also if the entry has become so since.
    return status.isHistory() && status.isPrivate()
        ? Restrictions.PRIVATE.applyTo(attributes)
        : attributes;
  }

  /// Opens this file or, if it was replaced, its successor: many programs save by renaming.
  @Override
  public Content open() throws IOException {
    FileStatus current = status;
    for (int attempt = 1; ; attempt++) {
      try {
        return content(files.open(PinnedPath.of(current)));
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.STALE || attempt == MAX_REPLACEMENTS) {
          throw e;
        }
        current = files.stat(ClusterStore.pinned(new Location(path(), parentInode)));
        if (!current.isRegular()) {
          throw e;
        }
      }
    }
  }

  private Content content(FileReader reader) {
    return new ClusterContent(new ClusterEntry(files, reader.status(), parentInode), reader);
  }

  /// @param outcome of opening this file's pinned path
  Content.Opening opening(OpenOutcome outcome) {
    return new Content.Opening() {
      @Override
      public Content open() throws IOException {
        return outcome instanceof OpenOutcome.Failed failed
                && failed.failure().errorCode() == ErrorCode.STALE
            ? ClusterEntry.this.open()
            : content(outcome.reader());
      }

      @Override
      public void close() {
        outcome.close();
      }
    };
  }

  @Override
  public Listing list() throws IOException {
    Iterator<FileStatus> children = files.list(PinnedPath.of(status)).iterator();
    return () -> children.hasNext() ? Optional.of(child(children.next())) : Optional.empty();
  }

  private Child child(FileStatus child) {
    return new Child(
        child.name(),
        () -> {
          // A name such as ".." from a compromised server must not lead out of the target.
          if (Name.validate(child.name()).isPresent()) {
            throw new FileSystemException(child.path(), null, "not a valid file name");
          }
          return new ClusterEntry(files, child, status.inode());
        });
  }
}
