package io.skerry.testkit.cluster;

import io.skerry.client.admin.NamespaceSpec;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.NamespaceRole;

/// Settings for the namespaces of tests that are not about the defaults.
public final class TestNamespaces {
  private TestNamespaces() {}

  /// Returns the settings of a test cluster's `/demo`: only modes and ACLs restrict access, and
  /// deleted data is freed at once.
  public static NamespaceSpec plain(String name) {
    return NamespaceSpec.of(name).withDefaultRole(NamespaceRole.WRITER).withoutHistory();
  }

  /// Returns the defaults, except for the daily snapshot, which appears at an unpredictable moment.
  public static NamespaceSpec withoutSnapshots(String name) {
    return NamespaceSpec.of(name).with(NamespaceSetting.SNAPSHOTS_DAILY, 0);
  }
}
