package io.skerry.client.admin;

import io.skerry.proto.types.AsyncSiteStatus;
import io.skerry.proto.types.Compression;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.HistoryPolicy;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.proto.types.VersionPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The settings and state of a namespace. See [NamespaceSpec] for the settings chosen at creation.
///
/// @param mode initial permission bits of the root directory
/// @param metadataGroup ID of the Raft group that stores its metadata
/// @param inlineBytes maximum size of files stored inline in the metadata; 0 if disabled
/// @param quotaBytes limit on the logical size of all files; 0 if unlimited
/// @param quotaInodes limit on the number of inodes; 0 if unlimited
/// @param trashSeconds trash retention period; 0 if the trash is disabled
/// @param compression compression for new data
/// @param erasureCoding erasure scheme for older data; empty if data stays replicated
/// @param erasureCodingAfterSeconds age at which data is erasure-coded
/// @param leaderSite preferred site of the metadata leader; empty for no preference
/// @param voters configured voters of its metadata group; empty if it uses the cluster's voters
/// @param erasureCodedBytes amount of erasure-coded data; set only in listings
/// @param transcodeBytes data left to transcode at the last count, or 0 if no transcode is running;
///   set only in listings
/// @param sites site constraint for replicas
/// @param asyncSites sites that writes neither send to nor wait for
/// @param asyncSiteStatus the backlog of each such site; set only in listings
/// @param roles roles by grantee: `everybody`, `user:NAME` or `group:NAME`
/// @param history the snapshot schedule and history limits
/// @param historyBytes data that only snapshots and file versions use; set only in listings
/// @param historyRows metadata rows kept for snapshots and file versions; set only in listings
/// @param versions the retention of file versions
/// @param mirrorRoles the lower-case [MirrorLink.Role] by link name; set only in listings
public record NamespaceStatus(
    int id,
    String name,
    String owner,
    String group,
    int mode,
    int metadataGroup,
    int replicas,
    int minReplicas,
    int blockBytes,
    int chunkBytes,
    int inlineBytes,
    long quotaBytes,
    long quotaInodes,
    long trashSeconds,
    Compression compression,
    Optional<ErasureScheme> erasureCoding,
    long erasureCodingAfterSeconds,
    String leaderSite,
    List<String> voters,
    long erasureCodedBytes,
    long transcodeBytes,
    SiteReplicas sites,
    List<String> asyncSites,
    List<AsyncSiteStatus> asyncSiteStatus,
    Map<String, NamespaceRole> roles,
    HistoryPolicy history,
    long historyBytes,
    long historyRows,
    VersionPolicy versions,
    Map<String, String> mirrorRoles) {}
