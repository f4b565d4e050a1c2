package io.skerry.fuse.content;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;

/// A server-side change to file data that uploads no bytes, such as punching a hole or cloning a
/// range.
public interface ContentChange {
  /// Applies the change and returns the file's new status.
  FileStatus apply(FileSystem files, String path) throws SkerryException;
}
