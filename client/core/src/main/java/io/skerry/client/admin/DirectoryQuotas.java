package io.skerry.client.admin;

import io.skerry.client.error.SkerryException;
import java.util.Optional;

/// What directories may hold, each with all below it. Counted with every change, so that nobody
/// gets past a limit, not even for a moment; what is deleted counts until it is purged.
///
/// Files with further names, and trees of more than some thousand files, are not moved into such a
/// directory or out of it, as if it were another file system (`EXDEV`). A tree whose own top has a
/// quota may go anywhere.
public interface DirectoryQuotas {
  /// The nearest directory with a quota that counts this file or directory, if there is one.
  Optional<DirectoryQuotaStatus> find(String path) throws SkerryException;

  /// Limits what a directory may hold; for administrators. What is there stays, even if it is more.
  /// Without limits it goes on being counted.
  ///
  /// @param directory if it has more than some thousand files and no quota yet, it is counted in
  ///   the background first: {@link DirectoryQuotaStatus#counting}
  /// @param bytes content of all files; 0: no limit
  /// @param inodes files, directories and other things; 0: no limit
  void set(String directory, long bytes, long inodes) throws SkerryException;
}
