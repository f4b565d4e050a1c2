package io.skerry.client.admin;

import java.util.List;

/// The result of [ClusterAdmin#setUid] or [ClusterAdmin#transferFiles].
///
/// @param files the files and directories that were changed, including those in the trash
/// @param skippedReplicas the namespaces that were left alone, because they are mirror replicas
public record Reassigned(long files, List<String> skippedReplicas) {
  public Reassigned {
    skippedReplicas = List.copyOf(skippedReplicas);
  }
}
