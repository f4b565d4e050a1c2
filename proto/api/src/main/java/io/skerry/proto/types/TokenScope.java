package io.skerry.proto.types;

import java.util.List;

/// What the bearer of an access token may do of what its user may.
///
/// @param readOnly whether he changes nothing
/// @param namespace the only one whose files he gets to; empty: all
public record TokenScope(boolean readOnly, String namespace) {
  /// Everything.
  public static final TokenScope FULL = new TokenScope(false, "");

  private static final String READS = "reads";
  private static final String WRITES = "writes";

  public boolean covers(String name) {
    return namespace.isEmpty() || namespace.equals(name);
  }

  /// As parts of a URI.
  public List<String> parts() {
    return equals(FULL) ? List.of() : List.of(readOnly ? READS : WRITES, namespace);
  }

  /// Reads the parts. What is not understood permits as little as it can.
  public static TokenScope of(List<String> parts) {
    if (parts.isEmpty()) {
      return FULL;
    }
    return new TokenScope(!parts.get(0).equals(WRITES), parts.size() > 1 ? parts.get(1) : "/");
  }

  /// For people: "all", "read only, /photos".
  @Override
  public String toString() {
    String where = namespace.isEmpty() ? "" : "/" + namespace;
    if (equals(FULL)) {
      return "all";
    }
    return readOnly ? where.isEmpty() ? "read only" : "read only, " + where : where;
  }
}
