package io.skerry.client.admin;

import io.skerry.proto.types.Compression;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.SiteReplicas;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A namespace as the cluster keeps it.
///
/// @param mode of the root directory when it was created
/// @param metadataGroup number of the Raft group that holds it
/// @param inlineBytes size up to which the metadata service keeps a file's bytes itself; 0: never
/// @param quotaBytes content that all files together may have, each byte counted once; 0: no limit
/// @param quotaInodes files, directories and other things that there may be; 0: no limit
/// @param trashSeconds how long what is removed can be brought back; 0: not at all
/// @param compression of what is written now
/// @param coding of contents that are not new any more; empty: they stay in copies
/// @param codingAfterSeconds how old contents are then
/// @param homeSite where its metadata is led if that is possible; empty: anywhere
/// @param voters configured voters of its metadata group; empty if it uses the cluster's voters
/// @param codedBytes contents that lie in fragments now; told in listings only
/// @param transcodeBytes left to recode at the last count; 0: that is not under way; told in
///   listings only
/// @param sites where the copies lie
/// @param roles by `everybody`, `user:NAME` and `group:NAME`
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
    Optional<ErasureScheme> coding,
    long codingAfterSeconds,
    String homeSite,
    List<String> voters,
    long codedBytes,
    long transcodeBytes,
    SiteReplicas sites,
    Map<String, NamespaceRole> roles) {}
