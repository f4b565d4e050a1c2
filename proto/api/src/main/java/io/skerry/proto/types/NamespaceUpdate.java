package io.skerry.proto.types;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A change of namespace settings. An empty component leaves its setting unchanged; [Builder]
/// describes the values, which the metadata server validates. Immutable and thread-safe.
public record NamespaceUpdate(
    Optional<Integer> replicas,
    Optional<Integer> minReplicas,
    Optional<SiteReplicas> sites,
    Optional<List<String>> asyncSites,
    Optional<ErasureScheme> erasureCoding,
    Optional<Duration> erasureCodingAfter,
    Optional<Compression> compression,
    Optional<Integer> inlineThreshold,
    Optional<Duration> trash,
    Optional<Long> quotaBytes,
    Optional<Long> quotaInodes,
    Optional<Integer> snapshotsHourly,
    Optional<Integer> snapshotsDaily,
    Optional<Integer> snapshotsWeekly,
    Optional<Long> historyMaxBytes,
    Optional<Long> historyMaxRows,
    Optional<Integer> versions,
    Optional<Duration> versionsMaxAge,
    Optional<String> leaderSite,
    Optional<List<String>> voters,
    boolean disableErasureCoding) {
  /// The age at which chunks are erasure-coded if none has been specified.
  public static final Duration DEFAULT_ERASURE_CODING_AFTER = Duration.ofHours(1);

  /// @throws IllegalArgumentException if erasure coding is both enabled and disabled
  public NamespaceUpdate {
    if (disableErasureCoding && erasureCoding.isPresent()) {
      throw new IllegalArgumentException("erasure coding cannot be both enabled and disabled");
    }
    voters = voters.map(List::copyOf);
    asyncSites = asyncSites.map(List::copyOf);
  }

  /// Returns a builder with no changes.
  public static Builder builder() {
    return new Builder();
  }

  /// Collects the settings to change. Not thread-safe.
  public static final class Builder {
    private Optional<Integer> replicas = Optional.empty();
    private Optional<Integer> minReplicas = Optional.empty();
    private Optional<SiteReplicas> sites = Optional.empty();
    private Optional<List<String>> asyncSites = Optional.empty();
    private Optional<ErasureScheme> erasureCoding = Optional.empty();
    private Optional<Duration> erasureCodingAfter = Optional.empty();
    private Optional<Compression> compression = Optional.empty();
    private Optional<Integer> inlineThreshold = Optional.empty();
    private Optional<Duration> trash = Optional.empty();
    private Optional<Long> quotaBytes = Optional.empty();
    private Optional<Long> quotaInodes = Optional.empty();
    private Optional<Integer> snapshotsHourly = Optional.empty();
    private Optional<Integer> snapshotsDaily = Optional.empty();
    private Optional<Integer> snapshotsWeekly = Optional.empty();
    private Optional<Long> historyMaxBytes = Optional.empty();
    private Optional<Long> historyMaxRows = Optional.empty();
    private Optional<Integer> versions = Optional.empty();
    private Optional<Duration> versionsMaxAge = Optional.empty();
    private Optional<String> leaderSite = Optional.empty();
    private Optional<List<String>> voters = Optional.empty();
    private boolean disableErasureCoding;

    private Builder() {}

    /// Raises the replica count, up to 9 and the number of running storage nodes. Existing data is
    /// copied in the background. Unless it is specified too, `minReplicas` rises to at least 2.
    public Builder replicas(int value) {
      replicas = Optional.of(value);
      return this;
    }

    /// Sets the number of replicas that must be durable before a write is acknowledged. Writes to
    /// files that are already open may fail when it changes.
    public Builder minReplicas(int value) {
      minReplicas = Optional.of(value);
      return this;
    }

    /// Replaces the site constraint, which also determines the replica count. Data moves in the
    /// background. A constraint cannot be added to or removed from an existing namespace.
    public Builder sites(SiteReplicas value) {
      sites = Optional.of(value);
      return this;
    }

    /// Names the sites that writes neither send to nor wait for; an empty list names none. They
    /// must be in the site constraint, and its other sites must supply `minReplicas`.
    public Builder asyncSites(List<String> value) {
      asyncSites = Optional.of(value);
      return this;
    }

    /// Enables erasure coding. Chunks that are already encoded keep their scheme until transcoded.
    public Builder erasureCoding(ErasureScheme value) {
      erasureCoding = Optional.of(value);
      return this;
    }

    /// Stops encoding chunks. Chunks that are already encoded remain so until transcoded.
    public Builder disableErasureCoding() {
      disableErasureCoding = true;
      return this;
    }

    /// Sets the age, in whole seconds, at which a chunk is encoded. Requires erasure coding.
    public Builder erasureCodingAfter(Duration value) {
      erasureCodingAfter = Optional.of(value);
      return this;
    }

    /// Sets the compression of new data.
    public Builder compression(Compression value) {
      compression = Optional.of(value);
      return this;
    }

    /// Sets the size in bytes, at most 65,536, up to which new files are stored on the metadata
    /// servers; 0 disables inline files.
    public Builder inlineThreshold(int value) {
      inlineThreshold = Optional.of(value);
      return this;
    }

    /// Sets the trash retention, in whole seconds up to ten years; zero disables the trash. Also
    /// applies to entries that are already in the trash.
    public Builder trash(Duration value) {
      trash = Optional.of(value);
      return this;
    }

    /// Limits the bytes of file data, excluding holes and redundancy; 0 removes the limit.
    public Builder quotaBytes(long value) {
      quotaBytes = Optional.of(value);
      return this;
    }

    /// Limits the number of inodes; 0 removes the limit.
    public Builder quotaInodes(long value) {
      quotaInodes = Optional.of(value);
      return this;
    }

    /// Sets how many hourly snapshots the servers keep; older ones are deleted. 0 keeps none.
    public Builder snapshotsHourly(int value) {
      snapshotsHourly = Optional.of(value);
      return this;
    }

    /// Sets how many daily snapshots the servers keep; older ones are deleted. 0 keeps none.
    public Builder snapshotsDaily(int value) {
      snapshotsDaily = Optional.of(value);
      return this;
    }

    /// Sets how many weekly snapshots the servers keep; older ones are deleted. 0 keeps none.
    public Builder snapshotsWeekly(int value) {
      snapshotsWeekly = Optional.of(value);
      return this;
    }

    /// Limits the bytes that only snapshots and file versions use; 0 removes the limit.
    public Builder historyMaxBytes(long value) {
      historyMaxBytes = Optional.of(value);
      return this;
    }

    /// Limits the number of history rows; 0 removes the limit.
    public Builder historyMaxRows(long value) {
      historyMaxRows = Optional.of(value);
      return this;
    }

    /// Sets how many earlier versions each file keeps, at most 1,000; 0 disables versions. Existing
    /// versions beyond that number are deleted.
    public Builder versions(int value) {
      versions = Optional.of(value);
      return this;
    }

    /// Sets how long replaced content is kept as a version, rounded up to seconds and at most ten
    /// years; zero removes the limit. Also applies to existing versions.
    public Builder versionsMaxAge(Duration value) {
      versionsMaxAge = Optional.of(value);
      return this;
    }

    /// Sets the preferred site of the metadata leader, which must have a voter; an empty string
    /// removes the preference.
    public Builder leaderSite(String value) {
      leaderSite = Optional.of(value);
      return this;
    }

    /// Names 3 to 9 running metadata servers as the voters of the namespace's Raft group; an empty
    /// list selects the cluster's voters. Affects every namespace in that group.
    public Builder voters(List<String> value) {
      voters = Optional.of(value);
      return this;
    }

    public NamespaceUpdate build() {
      return new NamespaceUpdate(
          replicas,
          minReplicas,
          sites,
          asyncSites,
          erasureCoding,
          erasureCodingAfter,
          compression,
          inlineThreshold,
          trash,
          quotaBytes,
          quotaInodes,
          snapshotsHourly,
          snapshotsDaily,
          snapshotsWeekly,
          historyMaxBytes,
          historyMaxRows,
          versions,
          versionsMaxAge,
          leaderSite,
          voters,
          disableErasureCoding);
    }
  }
}
