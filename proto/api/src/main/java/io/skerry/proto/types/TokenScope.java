package io.skerry.proto.types;

import java.util.List;

/// Restricts an access token to a subset of its user's permissions. Immutable.
///
/// @param readOnly whether modifications are forbidden
/// @param namespace the only accessible namespace; empty for all
/// @param directory inode ID of the only accessible directory tree in that namespace; 0 for all
public record TokenScope(boolean readOnly, String namespace, long directory) {
  /// No restrictions.
  public static final TokenScope FULL = new TokenScope(false, "");

  private static final String READS = "reads";
  private static final String WRITES = "writes";

  /// Creates a scope that is not limited to a directory.
  public TokenScope(boolean readOnly, String namespace) {
    this(readOnly, namespace, 0);
  }

  public boolean covers(String name) {
    return namespace.isEmpty() || namespace.equals(name);
  }

  /// Encodes the scope as URI segments; empty for [#FULL].
  public List<String> parts() {
    return equals(FULL) ? List.of() : List.of(readOnly ? READS : WRITES, namespace);
  }

  /// Decodes the result of [#parts]. Unrecognized input gets the most restrictive interpretation.
  public static TokenScope of(List<String> parts) {
    if (parts.isEmpty()) {
      return FULL;
    }
    return new TokenScope(!parts.get(0).equals(WRITES), parts.size() > 1 ? parts.get(1) : "/");
  }

  /// Returns a description such as "all" or "read only, /photos".
  @Override
  public String toString() {
    String where = namespace.isEmpty() ? "" : "/" + namespace;
    if (equals(FULL)) {
      return "all";
    }
    return readOnly ? where.isEmpty() ? "read only" : "read only, " + where : where;
  }
}
