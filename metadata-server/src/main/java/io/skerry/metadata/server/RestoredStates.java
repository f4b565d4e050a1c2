package io.skerry.metadata.server;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.backup.BackupFile;
import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.View;
import io.skerry.metadata.store.MetadataStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/// The temporary stores into which the metadata groups are loaded during a restore.
final class RestoredStates implements AutoCloseable {
  private final Path directory;
  private final ServerDirectories.Cluster cluster;
  private final RestoredRoot root;
  private final Function<Row, Optional<Row>> transformer;
  private final Map<Integer, MetadataStore> states = new TreeMap<>();

  RestoredStates(
      Path directory,
      ServerDirectories.Cluster cluster,
      RestoredRoot root,
      Function<Row, Optional<Row>> transformer) {
    this.directory = directory;
    this.cluster = cluster;
    this.root = root;
    this.transformer = transformer;
  }

  /// Loads the whole backup.
  ///
  /// @throws IOException if the backup is corrupt
  void load(BackupFile backup) throws IOException, StartRefusedException {
    for (Optional<LogEntryCodec.Entry> next = backup.next();
        next.isPresent();
        next = backup.next()) {
      int group = next.get().identity().group();
      if (group > cluster.dataGroups()) {
        throw new IOException("the backup contains a group that is not in its header");
      }
      List<Row> rows = new ArrayList<>();
      for (EncodedChange change : next.get().changes()) {
        Row row = BackupFile.decode(change);
        if (group == 0) {
          root.observe(row);
        }
        transformer.apply(row).ifPresent(rows::add);
      }
      put(group, rows);
    }
    put(0, root.additionalRows());
    for (int group = 1; group <= cluster.dataGroups(); group++) {
      put(group, List.of()); // even an empty store needs an applied index
    }
  }

  private void put(int group, List<Row> rows) {
    MetadataStore state = store(group);
    try (View view = state.view()) {
      Overlay indexed = new Overlay(view);
      rows.forEach(indexed::put);
      state.commit(
          view.index() + 1, LogEntryCodec.entry(identity(group), indexed.changes()).changes());
    }
  }

  private GroupIdentity identity(int group) {
    return new GroupIdentity(cluster.name(), group, cluster.incarnation());
  }

  /// Returns the store of a group, creating it if necessary.
  MetadataStore store(int group) {
    return states.computeIfAbsent(
        group, missing -> MetadataStore.open(directory.resolve("group-" + group), identity(group)));
  }

  @Override
  public void close() {
    states.values().forEach(MetadataStore::close);
  }
}
