package io.skerry.sync.internal.engine;

import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import java.io.IOException;

/// A lasting reason for which an endpoint refuses some of one user's calls.
///
/// @param where the subtree that is affected; for INVALID_NAME, a path with that name
record Refusal(Kind kind, String where) implements MemoryEndpoint.Interceptor {
  enum Kind {
    READ_ONLY("Write Link MakeDirectory SetAttributes Delete Move MoveTo Duplicate create commit"),
    /// A quota or a full disk.
    NO_SPACE("Write Link MakeDirectory MoveTo Duplicate append commit"),
    INVALID_NAME("Write Link MakeDirectory MoveTo create"),
    /// Another user's entries in a sticky directory.
    STICKY("Delete Move"),
    /// A rename across quotas.
    NO_RENAME("MoveTo"),
    NOT_OWNER("SetAttributes"),
    /// Files that are being written.
    BUSY("open");

    private final String calls;

    Kind(String calls) {
      this.calls = " " + calls + " ";
    }
  }

  @Override
  public void intercept(String call, String path) throws IOException {
    boolean affected =
        kind == Kind.INVALID_NAME
            ? TreePath.name(path).equals(TreePath.name(where))
            : TreePath.isWithin(path, where);
    if (affected && kind.calls.contains(" " + call + " ")) {
      throw kind == Kind.BUSY ? new StaleEntryException(path) : new IOException(kind.name());
    }
  }
}
