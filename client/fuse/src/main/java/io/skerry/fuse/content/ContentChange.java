package io.skerry.fuse.content;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;

/// A change of a file's content that the service makes, without a byte from here.
public interface ContentChange {
  /// @return the file after it
  FileStatus make(FileSystem files, String path) throws SkerryException;
}
