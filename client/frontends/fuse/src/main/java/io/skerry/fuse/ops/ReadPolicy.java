package io.skerry.fuse.ops;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/// Withholds files and symbolic links from a caller who has permission to read them. Thread-safe.
public interface ReadPolicy {
  /// Returns the names whose presence in a directory the mount tracks for [Entry#markersAbove].
  Set<String> markers();

  /// Returns the policy for the requests of one caller.
  ///
  /// @param files the caller's view
  /// @param root the mounted directory
  Reader readerFor(FileSystem files, String root);

  /// The policy for one caller.
  interface Reader {
    /// Returns whether an entry needs [#refusal]. Must send no request.
    boolean covers(Entry entry) throws IOException;

    /// Returns why the caller must not read this version of an entry, or empty if it may.
    ///
    /// @param changed whether the file has changed since the caller opened it
    Optional<String> refusal(Entry entry, FileStatus status, boolean changed) throws IOException;
  }

  /// A file or link that a caller is about to read.
  interface Entry {
    /// Returns the path in the cluster, by the names through which the kernel reached the entry.
    String path();

    /// Returns a path for requests, which renames of its ancestors do not affect.
    String address();

    boolean isLink();

    /// Returns the [ReadPolicy#markers] that the kernel has seen in an ancestor.
    ///
    /// @param levels 1 for the entry's directory, 2 for the parent of that, and so on
    Set<String> markersAbove(int levels);

    /// Returns the caller's uid in the cluster. May send a request.
    int callerUid() throws SkerryException;
  }
}
