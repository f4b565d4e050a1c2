package io.skerry.client.admin;

import static io.skerry.proto.annotation.JsonFormat.OCTAL;

import io.skerry.proto.annotation.JsonAs;
import io.skerry.proto.health.AsyncSiteStatus;
import io.skerry.proto.health.DataMovement;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.DataLocation;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The settings and state of a namespace.
///
/// @param mode initial permission bits of the root directory
/// @param metadataGroup ID of the Raft group that stores its metadata
/// @param blockBytes block size, the unit of encryption and random reads
/// @param chunkBytes maximum chunk size, the unit of replication
/// @param settings the value of every [NamespaceSetting]
/// @param roles roles by grantee: `everybody`, `user:NAME` or `group:NAME`
/// @param erasureCodedBytes amount of erasure-coded data; set only in listings
/// @param transcodeBytes data left to transcode at the last count, or 0 if no transcode is running;
///   set only in listings
/// @param historyBytes data that only snapshots and file versions use; set only in listings
/// @param historyRows metadata rows kept for snapshots and file versions; set only in listings
/// @param asyncSiteStatus the backlog of each asynchronous site; set only in listings
/// @param mirrorRoles the role in each mirror link, by its name; set only in listings
/// @param dataLocation where its data is, with history but without inline files; set only in
///   listings
/// @param relocation the progress after a change of `replicas` or `sites`; empty once all data is
///   stored as they require. Set only in listings
public record NamespaceStatus(
    int id,
    String name,
    String owner,
    String group,
    @JsonAs(OCTAL) int mode,
    int metadataGroup,
    int blockBytes,
    int chunkBytes,
    NamespaceSettings settings,
    Map<String, NamespaceRole> roles,
    long erasureCodedBytes,
    long transcodeBytes,
    long historyBytes,
    long historyRows,
    List<AsyncSiteStatus> asyncSiteStatus,
    Map<String, MirrorConfig.Role> mirrorRoles,
    DataLocation dataLocation,
    Optional<DataMovement> relocation) {
  /// Returns the value of a setting, as in `get(NamespaceSetting.REPLICAS)`.
  public <T> T get(NamespaceSetting<T> setting) {
    return settings.get(setting);
  }

  /// Returns the role that a user has throughout the namespace, without shares. The result is
  /// advisory, and disregards the scope of a credential.
  public NamespaceRole roleOf(UserAccount user) {
    if (user.role().equals(Optional.of(Role.ADMIN)) || user.name().equals(owner)) {
      return NamespaceRole.OWNER;
    }
    return roles.entrySet().stream()
        .filter(it -> user.isIncludedIn(it.getKey()))
        .map(Map.Entry::getValue)
        .reduce(NamespaceRole.NONE, NamespaceRole::max);
  }
}
