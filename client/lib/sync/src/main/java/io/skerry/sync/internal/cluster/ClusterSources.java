package io.skerry.sync.internal.cluster;

import io.skerry.client.OpenOutcome;
import io.skerry.client.error.SkerryException;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Source;
import io.skerry.sync.internal.endpoint.Sources;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Files in the cluster that were opened together.
final class ClusterSources implements Sources {
  private final ClusterTree tree;

  /// By pinned path.
  private final Map<String, OpenOutcome> unclaimed = new ConcurrentHashMap<>();

  ClusterSources(ClusterTree tree, Map<String, Entry> expected) {
    this.tree = tree;
    List<String> paths = new ArrayList<>();
    expected.forEach((path, entry) -> {
      try {
        paths.add(ClusterSource.pinned(tree, path, entry));
      } catch (IOException e) {
        // Recurs when the file is opened.
      }
    });
    List<OpenOutcome> outcomes = tree.files().openAll(paths);
    for (int i = 0; i < paths.size(); i++) {
      unclaimed.put(paths.get(i), outcomes.get(i));
    }
  }

  @Override
  public Source open(String path, Entry expected) throws IOException {
    try {
      OpenOutcome opened = unclaimed.remove(ClusterSource.pinned(tree, path, expected));
      return opened == null
          ? ClusterSource.open(tree, path, expected, tree.isExact())
          : ClusterSource.of(tree, path, opened.reader(), expected, tree.isExact());
    } catch (SkerryException e) {
      throw ClusterErrors.ofConditional(path, e);
    }
  }

  @Override
  public void close() {
    unclaimed.values().forEach(OpenOutcome::close);
  }
}
