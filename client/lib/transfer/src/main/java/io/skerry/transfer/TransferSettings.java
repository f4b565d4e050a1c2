package io.skerry.transfer;

import java.util.Set;

/// How a [Transfer] copies.
///
/// @param parallelism number of threads; at least 1
/// @param filter selects the entries below each source directory
/// @param flags deviations from the default behavior
public record TransferSettings(int parallelism, PathFilter filter, Set<Flag> flags) {
  /// Optional behavior.
  public enum Flag {
    /// Replace existing files. By default they are errors, unless identical to the source.
    REPLACE,
    /// Skip existing files.
    KEEP_EXISTING,
    /// Treat a file with the source's size, modification time and attributes as identical without
    /// reading it, and continue unfinished large files.
    RESUME,
    /// Preserve owner and group, and with them the setuid and setgid bits of files.
    OWNERS,
    /// Leave out what ACLs grant. The mode is narrowed so that nobody gains access. Exclusions, and
    /// a default ACL of the target's directory, still apply.
    NO_ACLS,
    /// Let the share links of a replaced file publish its new content. By default they end.
    KEEP_LINKS,
    /// Match accounts by ID instead of by name.
    NUMERIC_IDS,
    /// Create copy-on-write clones instead of copying data. Requires a single namespace.
    CLONE,
    /// Report every entry to the listener, even if that prevents cloning a tree in one step.
    ITEMIZE,
    /// Also copy the hooks and settings of repositories that other users may have written.
    TRUST_REPOSITORIES,
    /// Report what would be copied and change nothing.
    DRY_RUN
  }

  public TransferSettings {
    if (parallelism < 1) {
      throw new IllegalArgumentException("parallelism must be at least 1");
    }
    flags = Set.copyOf(flags);
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }
}
