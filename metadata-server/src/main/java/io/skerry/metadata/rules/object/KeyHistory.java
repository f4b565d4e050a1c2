package io.skerry.metadata.rules.object;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectVersion;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.model.object.DeleteMarker;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.state.StateReader;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The current object, the permanent versions and the delete markers of one key. It checks no
/// permissions.
///
/// @param names the key's name in the live directory and in deleted ones with the same path
public record KeyHistory(
    StateReader state, int namespace, List<VersionName> names, Optional<Inode> current) {
  /// Bounds the search for a null version that was written while versioning was suspended.
  private static final int MAX_SEARCHED = 1_000;

  private static final Pattern ID = Pattern.compile("d?[0-9]{1,18}");

  /// An element of the history.
  public sealed interface Entry {
    ObjectVersion version();

    /// Returns the S3 version ID.
    default String id() {
      return version().id();
    }
  }

  public record Current(Inode file) implements Entry {
    @Override
    public ObjectVersion version() {
      return file.object().version();
    }
  }

  public record Noncurrent(FileVersion row, VersionName name) implements Entry {
    @Override
    public ObjectVersion version() {
      return row.object().orElseThrow();
    }
  }

  /// @param stored false for the marker that stands for a deletion or rename by a file client. It
  ///   has the version of the content that it hides, and lasts until the key is written again.
  public record Marker(DeleteMarker row, boolean stored) implements Entry {
    @Override
    public ObjectVersion version() {
      return row.version();
    }

    @Override
    public String id() {
      return stored ? version().id() : "d" + version().sequence();
    }
  }

  /// Returns the newest entry.
  public Optional<Entry> latest() {
    return current
        .<Entry>map(Current::new)
        .or(() -> past(Long.MAX_VALUE, 1).stream().findFirst().map(this::asLatest));
  }

  private Entry asLatest(Entry newest) {
    return newest instanceof Noncurrent(FileVersion row, VersionName name)
        ? new Marker(
            new DeleteMarker(namespace, name, newest.version(), row.author(), row.createdNanos()),
            false)
        : newest;
  }

  /// Returns the entry with a version ID.
  public Optional<Entry> find(String id) {
    Optional<Entry> latest = latest().filter(it -> it.id().equals(id));
    if (latest.isPresent()) {
      return latest;
    }
    Stream<Entry> candidates =
        id.equals(ObjectVersion.NULL_ID)
            ? Stream.concat(past(Long.MAX_VALUE, MAX_SEARCHED).stream(), past(0, 1).stream())
            : sequence(id).stream().flatMap(it -> past(it, 1).stream());
    return candidates.filter(it -> it.id().equals(id)).findFirst();
  }

  private static Optional<Long> sequence(String id) {
    return ID.matcher(id).matches()
        ? Optional.of(Long.parseLong(id.replace("d", "")))
        : Optional.empty();
  }

  /// Returns the highest sequence number that can follow a version ID, which need not exist any
  /// more; -1 if nothing can.
  public long following(String id) {
    if (id.startsWith("d")
        || current.filter(it -> it.object().version().id().equals(id)).isPresent()) {
      return id.startsWith("d") ? sequence(id).orElse(-1L) : Long.MAX_VALUE;
    }
    return sequence(id)
        .or(() -> find(id).map(it -> it.version().sequence()))
        .map(it -> it - 1)
        .orElse(Long.MAX_VALUE);
  }

  /// Returns stored versions and markers, newest first and one for each sequence number.
  ///
  /// @param newest the highest sequence number to include
  public List<Entry> past(long newest, int limit) {
    SortedMap<Long, Entry> entries = new TreeMap<>(Comparator.reverseOrder());
    for (VersionName name : newest < 0 ? List.<VersionName>of() : names) {
      for (FileVersion row :
          RestorePointLookup.versions(
              state, RestorePointIndex.objectVersions(namespace, name, newest), limit)) {
        entries.putIfAbsent(row.object().orElseThrow().sequence(), new Noncurrent(row, name));
      }
      for (DeleteMarker row : state.scan(DeleteMarker.of(namespace, name, newest), limit)) {
        entries.put(row.version().sequence(), new Marker(row, true));
      }
    }
    return entries.values().stream().limit(limit).toList();
  }

  /// Returns the inode of an entry, under its stored ID, unless it is a delete marker.
  public Optional<Inode> content(Entry entry) {
    return switch (entry) {
      case Current it -> Optional.of(it.file());
      case Noncurrent it -> Optional.of(RestorePointLookup.inodeOf(state, it.row()));
      case Marker _ -> Optional.empty();
    };
  }

  /// Returns whether a stored version is also the current object, as after a tree was restored from
  /// the trash.
  public boolean isCurrent(Entry entry) {
    return entry instanceof Noncurrent(FileVersion row, _)
        && current
            .filter(
                it -> it.id().equals(row.inode()) && it.object().version().equals(entry.version()))
            .filter(it -> it.version() == RestorePointLookup.inodeOf(state, row).version())
            .isPresent();
  }
}
