package io.skerry.testkit.cluster;

import io.skerry.client.admin.NamespaceSpec;
import io.skerry.proto.types.NamespaceRole;

/// Settings for the namespaces of tests that are not about the defaults.
public final class TestNamespaces {
  private TestNamespaces() {}

  /// Returns the settings of a test cluster's `/demo`: only modes and ACLs restrict access, and
  /// deleted data is freed at once.
  public static NamespaceSpec plain(String name) {
    return NamespaceSpec.of(name).withDefaultRole(NamespaceRole.WRITER).withoutHistory();
  }
}
