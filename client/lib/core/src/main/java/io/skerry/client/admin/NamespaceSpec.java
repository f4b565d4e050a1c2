package io.skerry.client.admin;

import static io.skerry.proto.annotation.JsonFormat.OCTAL;

import io.skerry.proto.annotation.JsonAs;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.NamespaceRole;
import java.time.Duration;
import java.util.function.Consumer;

/// Settings for a new namespace. Immutable; start from [#of]. Zero and empty values select
/// defaults.
///
/// @param name the name, without a leading slash
/// @param owner owner of the root directory; empty for the caller
/// @param group user group of the root directory; empty for the owner's
/// @param mode permission bits of the root directory; 0 for 0755
/// @param blockBytes block size, the unit of encryption and random reads
/// @param chunkBytes maximum chunk size, the unit of replication
/// @param settings the settings that differ from their defaults
/// @param dedicatedGroup whether the namespace gets a dedicated metadata group
/// @param defaultRole the role of `everybody`
public record NamespaceSpec(
    String name,
    String owner,
    String group,
    @JsonAs(OCTAL) int mode,
    int blockBytes,
    int chunkBytes,
    NamespaceSettings settings,
    boolean dedicatedGroup,
    NamespaceRole defaultRole) {
  /// Returns a spec with default settings: the namespace is private to its owner, and keeps deleted
  /// files and 100 versions per file for 30 days.
  public static NamespaceSpec of(String name) {
    return new NamespaceSpec(
        name, "", "", 0, 0, 0, NamespaceSettings.EMPTY, false, NamespaceRole.NONE);
  }

  public NamespaceSpec withOwner(String value) {
    return copy(it -> it.owner = value);
  }

  public NamespaceSpec withGroup(String value) {
    return copy(it -> it.group = value);
  }

  public NamespaceSpec withMode(int value) {
    return copy(it -> it.mode = value);
  }

  /// Returns a spec with this value of a setting.
  public <T> NamespaceSpec with(NamespaceSetting<T> setting, T value) {
    return with(NamespaceSettings.of(setting, value));
  }

  /// Returns a spec with these settings in addition to those already specified.
  public NamespaceSpec with(NamespaceSettings values) {
    return copy(it -> it.settings = settings.withAll(values));
  }

  /// Returns a spec with `count` replicas, of which a commit waits for `minCount`.
  public NamespaceSpec withReplicas(int count, int minCount) {
    return with(NamespaceSetting.REPLICAS, count).with(NamespaceSetting.MIN_REPLICAS, minCount);
  }

  /// Returns this spec.
  ///
  /// @deprecated the servers fit the replica count to the cluster unless the spec sets one
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public NamespaceSpec fittedTo(ClusterDescription cluster) {
    return this;
  }

  /// Returns a spec with these block and chunk sizes, in bytes.
  public NamespaceSpec withSizes(int blockSize, int chunkSize) {
    return copy(it -> {
      it.blockBytes = blockSize;
      it.chunkBytes = chunkSize;
    });
  }

  /// Returns a spec with or without a dedicated metadata group, which isolates the namespace from
  /// the load of others and allows separate leader and voter placement. This cannot be changed
  /// later.
  public NamespaceSpec withDedicatedGroup(boolean value) {
    return copy(it -> it.dedicatedGroup = value);
  }

  /// Returns a spec in which every user of the cluster has this role, which must not be `OWNER`.
  public NamespaceSpec withDefaultRole(NamespaceRole value) {
    return copy(it -> it.defaultRole = value);
  }

  /// Returns a spec without the trash and file versions.
  public NamespaceSpec withoutHistory() {
    return with(NamespaceSetting.TRASH, Duration.ZERO)
        .with(NamespaceSetting.VERSIONS, 0)
        .with(NamespaceSetting.SNAPSHOTS_DAILY, 0);
  }

  private NamespaceSpec copy(Consumer<Draft> change) {
    Draft it = new Draft();
    change.accept(it);
    return new NamespaceSpec(
        name,
        it.owner,
        it.group,
        it.mode,
        it.blockBytes,
        it.chunkBytes,
        it.settings,
        it.dedicatedGroup,
        it.defaultRole);
  }

  /// A mutable copy for the `with` methods.
  private final class Draft {
    private String owner = owner();
    private String group = group();
    private int mode = mode();
    private int blockBytes = blockBytes();
    private int chunkBytes = chunkBytes();
    private NamespaceSettings settings = settings();
    private boolean dedicatedGroup = dedicatedGroup();
    private NamespaceRole defaultRole = defaultRole();
  }
}
