package io.skerry.client.internal.write;

import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.OpenFileLeaseRenewer;
import io.skerry.client.internal.path.RemotePath;
import java.util.List;

/// Keeps this client's uncommitted writes from undoing attributes that it has set after them.
/// Thread-safe.
public record OpenWriters(OpenFileLeaseRenewer leases) {
  /// Makes the writers of a file leave its modification time unchanged, until they write again.
  public void keepMtime(RemotePath path, FileStatus file) {
    writers(path, file).forEach(ContentWriter::keepMtime);
  }

  /// Commits the writers of a file, and returns whether any had uncommitted data.
  public boolean commit(RemotePath path, FileStatus file) throws SkerryException {
    boolean committed = false;
    for (ContentWriter writer : writers(path, file)) {
      committed |= writer.syncIfWritten();
    }
    return committed;
  }

  private List<ContentWriter> writers(RemotePath path, FileStatus file) {
    return leases.instances(path.namespace(), file.inode()).stream()
        .filter(WriteLease.class::isInstance)
        .flatMap(lease -> ((WriteLease) lease).writer().stream())
        .toList();
  }
}
