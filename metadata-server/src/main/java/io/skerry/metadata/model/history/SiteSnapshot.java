package io.skerry.metadata.model.history;

import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;

/// The snapshots that the servers keep for an asynchronous site. A name consists of a reserved
/// prefix, the site and a version number of the namespace.
public enum SiteSnapshot {
  /// Its data may not have reached the site yet.
  PENDING("auto-pending-"),
  /// All its data was confirmed at the site.
  RECOVERY_POINT("auto-site-");

  /// The [Snapshot#schedule] of those that the servers may still delete.
  public static final String SCHEDULE = "site";

  private final String prefix;

  SiteSnapshot(String prefix) {
    this.prefix = prefix;
  }

  public String prefix() {
    return prefix;
  }

  public Name nameAt(String site, long version) {
    return new Name(prefix + site + '-' + version);
  }

  /// Returns the name that a pending snapshot has as a recovery point.
  public static Name promotedName(Snapshot pending) {
    return new Name(
        RECOVERY_POINT.prefix + pending.name().value().substring(PENDING.prefix.length()));
  }

  /// Returns the site of a snapshot, or empty if the snapshot is not of this kind.
  public Optional<String> siteOf(Snapshot snapshot) {
    String name = snapshot.name().value();
    int end = name.lastIndexOf('-');
    return name.startsWith(prefix) && end > prefix.length()
        ? Optional.of(name.substring(prefix.length(), end))
        : Optional.empty();
  }

  /// Returns the site's snapshots of this kind, in the given order.
  public List<Snapshot> select(List<Snapshot> snapshots, String site) {
    return snapshots.stream().filter(it -> siteOf(it).equals(Optional.of(site))).toList();
  }
}
