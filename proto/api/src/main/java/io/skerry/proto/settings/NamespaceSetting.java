package io.skerry.proto.settings;

import io.skerry.proto.types.Compression;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.proto.types.Spelling;
import io.skerry.proto.types.VersionPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// The typed key of a namespace setting; [NamespaceSettings] holds the values. The constants are
/// the only list of settings: the protocol, the command line and the console derive theirs from
/// [#all]. Durations are whole seconds up to ten years. Immutable and thread-safe.
///
/// @param <T> the type of the setting's values
public final class NamespaceSetting<T> {
  /// The highest number of replicas.
  public static final int MAX_REPLICAS = 9;

  /// Leaves room for manual snapshots below the limit of a namespace.
  static final int MAX_SCHEDULED_SNAPSHOTS = 1_000;

  /// Larger inline files would delay other entries in the Raft log.
  private static final int MAX_INLINE_BYTES = 64 << 10;

  private static final Duration DEFAULT_RETENTION = Duration.ofDays(30);

  /// Filled by the constructor, so it must be declared before the settings.
  private static final List<NamespaceSetting<?>> ALL = new ArrayList<>();

  /// The number of replicas of each chunk; at most the number of storage nodes.
  public static final NamespaceSetting<Integer> REPLICAS =
      new NamespaceSetting<>(
          "replicas",
          SettingType.count(1, MAX_REPLICAS),
          3,
          "Replicas of each chunk, at most one per storage node. Existing data changes in the"
              + " background. Unless you set it too, min-replicas is lowered to fit, or raised"
              + " from 1 to 2.");

  /// Whether the servers raise [#REPLICAS] toward its default as storage nodes join.
  public static final NamespaceSetting<Boolean> AUTO_REPLICAS =
      new NamespaceSetting<>(
          "auto-replicas",
          SettingType.toggle("enabled", "disabled"),
          true,
          "Add a replica for each storage node that joins, up to 3. Setting replicas or sites"
              + " disables this.");

  /// The number of replicas that must be durable before a write is acknowledged.
  public static final NamespaceSetting<Integer> MIN_REPLICAS =
      new NamespaceSetting<>(
          "min-replicas",
          SettingType.count(1, MAX_REPLICAS),
          2,
          "Replicas that must be durable before a write is acknowledged; at most replicas. Writes"
              + " to open files may fail when it is raised.");

  /// The number of sites at which a write must be durable before it is acknowledged. Fewer suffice
  /// while the cluster has marked the storage nodes of the other sites as down.
  public static final NamespaceSetting<Integer> MIN_SITES =
      new NamespaceSetting<>(
          "min-sites",
          SettingType.count(1, MAX_REPLICAS),
          1,
          "Sites at which a write must be durable before it is acknowledged. While a site is down,"
              + " writes continue at the others and skerry health says so. Needs metadata voters at"
              + " three sites. Becomes 2 when sites names several that writes wait for.");

  /// The site constraint, which also determines the number of replicas. Removing it keeps that
  /// number.
  public static final NamespaceSetting<SiteReplicas> SITES =
      new NamespaceSetting<>(
          "sites",
          SettingType.of(
                  "SITE=N,...",
                  text -> text.equals("none") ? SiteReplicas.ANYWHERE : SiteReplicas.parse(text),
                  SiteReplicas::toString)
              .or("anywhere", SiteReplicas.ANYWHERE),
          SiteReplicas.ANYWHERE,
          "Replicas at each site, with none elsewhere; anywhere or none removes the constraint."
              + " Existing data moves in the background, and other sites can hold and receive data"
              + " until that has finished.");

  /// The sites of [#SITES] that writes neither send to nor wait for.
  public static final NamespaceSetting<List<String>> ASYNC_SITES =
      new NamespaceSetting<>(
          "async-sites",
          SettingType.names("SITE", "site").or("none", List.of()),
          List.of(),
          "Sites that writes neither send to nor wait for; their replicas follow in the"
              + " background. The other sites must supply min-replicas. Requires sites; excludes"
              + " erasure-coding.");

  /// The sites outside [#SITES] whose storage nodes may cache the data.
  public static final NamespaceSetting<List<String>> CACHE_SITES =
      new NamespaceSetting<>(
          "cache-sites",
          SettingType.names("SITE", "site").or("none", List.of()),
          List.of(),
          "Sites without replicas whose storage nodes may cache the data for their readers.",
          Optional.of(SITES));

  /// The erasure scheme for older data; empty if data stays replicated. Chunks that are already
  /// encoded keep their scheme until they are transcoded.
  public static final NamespaceSetting<Optional<ErasureScheme>> ERASURE_CODING =
      new NamespaceSetting<>(
          "erasure-coding",
          SettingType.optional("rs-K-M", "scheme", ErasureScheme::parse),
          Optional.empty(),
          "Encode chunks of at least 1 MiB into K data and M parity shards, each on a different"
              + " node. To convert existing shards, run: skerry namespace transcode.");

  /// The age at which a chunk is erasure-coded.
  public static final NamespaceSetting<Duration> ERASURE_CODING_AFTER =
      new NamespaceSetting<>(
          "erasure-coding-after",
          SettingType.duration(),
          Duration.ofHours(1),
          "Age at which a chunk is encoded.",
          Optional.of(ERASURE_CODING));

  /// The name of the external store that chunks are copied to; empty disables tiering.
  public static final NamespaceSetting<Optional<String>> STORE =
      new NamespaceSetting<>(
          "store",
          SettingType.optional("STORE", "store", Optional::of),
          Optional.empty(),
          "Copy existing and new data to this external store, even if it is outside the namespace's"
              + " sites. With none, all data returns to the storage nodes. See: skerry store.");

  /// The age at which a chunk that is in the [#STORE] loses its replicas; empty if it keeps them.
  public static final NamespaceSetting<Optional<Duration>> KEEP_LOCAL =
      new NamespaceSetting<>(
          "keep-local",
          SettingType.duration().orEmpty("forever"),
          Optional.empty(),
          "Age at which data that is in the store is deleted from the storage nodes. It stays"
              + " readable.",
          Optional.of(STORE));

  /// The compression of new data.
  public static final NamespaceSetting<Compression> COMPRESSION =
      new NamespaceSetting<>(
          "compression",
          SettingType.choice("algorithm", List.of(Compression.ZSTD, Compression.NONE)),
          Compression.ZSTD,
          "Compression of new data. With zstd, block lengths reveal to storage nodes how well the"
              + " data compresses.");

  /// The size in bytes up to which new files are stored on the metadata servers; 0 disables inline
  /// files, as it does by default under a site constraint.
  public static final NamespaceSetting<Integer> INLINE_THRESHOLD =
      new NamespaceSetting<>(
          "inline-threshold",
          SettingType.size(MAX_INLINE_BYTES),
          16 << 10,
          "Store new files up to this size (at most 64K) on the metadata servers. Disabled in a"
              + " namespace with sites.");

  /// How long deleted files can be restored; zero disables the trash.
  public static final NamespaceSetting<Duration> TRASH =
      new NamespaceSetting<>(
          "trash",
          SettingType.duration().or("disabled", Duration.ZERO),
          DEFAULT_RETENTION,
          "How long deleted files can be restored; also applies to files already in the trash. They"
              + " count toward the quota. For seven days, they give way only to their owner's"
              + " writes.");

  /// The limit on the bytes of file data; 0 if unlimited.
  public static final NamespaceSetting<Long> QUOTA_BYTES =
      new NamespaceSetting<>(
          "quota-bytes",
          SettingType.byteLimit(),
          0L,
          "Limit on file data, including the trash, versions and uploads in progress, and excluding"
              + " holes and redundancy.");

  /// The limit on the number of inodes; 0 if unlimited.
  public static final NamespaceSetting<Long> QUOTA_INODES =
      new NamespaceSetting<>(
          "quota-inodes",
          SettingType.countLimit(),
          0L,
          "Limit on the number of files, directories and links.");

  /// The limit on file operations per second, for all clients together; 0 if unlimited.
  public static final NamespaceSetting<Long> MAX_OPS =
      new NamespaceSetting<>(
          "max-ops",
          SettingType.countLimit(),
          0L,
          "Limit on file operations per second, for all clients together. Clients slow down.");

  /// The limit on bytes per second that all clients together read from and write to storage nodes,
  /// before compression and replication; 0 if unlimited.
  public static final NamespaceSetting<Long> MAX_BANDWIDTH =
      new NamespaceSetting<>(
          "max-bandwidth",
          SettingType.byteLimit(),
          0L,
          "Limit on bytes per second that all clients together read and write, excluding"
              + " redundancy and inline files. Clients slow down.");

  /// The number of hourly snapshots to keep; older ones are deleted.
  public static final NamespaceSetting<Integer> SNAPSHOTS_HOURLY =
      schedule("snapshots-hourly", "every hour", 0);

  /// The number of daily snapshots to keep; older ones are deleted.
  public static final NamespaceSetting<Integer> SNAPSHOTS_DAILY =
      schedule("snapshots-daily", "every day at 00:00 UTC", 7);

  /// The number of weekly snapshots to keep; older ones are deleted.
  public static final NamespaceSetting<Integer> SNAPSHOTS_WEEKLY =
      schedule("snapshots-weekly", "every Monday at 00:00 UTC", 0);

  /// The number of earlier versions that each file keeps; 0 disables versions.
  public static final NamespaceSetting<Integer> VERSIONS =
      new NamespaceSetting<>(
          "versions",
          SettingType.count(0, VersionPolicy.MAX_COUNT).or("disabled", 0),
          100,
          "Earlier versions to keep of each file, at most 1000. More are thinned by age. See:"
              + " skerry version.");

  /// How long replaced content is kept as a version; zero if unlimited.
  public static final NamespaceSetting<Duration> VERSIONS_MAX_AGE =
      new NamespaceSetting<>(
          "versions-max-age",
          SettingType.ageLimit(),
          DEFAULT_RETENTION,
          "How long replaced or deleted content is kept as a version.",
          Optional.of(VERSIONS));

  /// The limit on the bytes that only snapshots and file versions use; 0 if unlimited.
  public static final NamespaceSetting<Long> HISTORY_BYTES =
      new NamespaceSetting<>(
          "history-bytes",
          SettingType.byteLimit(),
          0L,
          "Limit on data that only snapshots and file versions use. Above it, new snapshots are"
              + " refused, and the oldest versions give way as they do to a quota.");

  /// The limit on the number of history rows; 0 if unlimited.
  public static final NamespaceSetting<Long> HISTORY_ROWS =
      new NamespaceSetting<>(
          "history-rows",
          SettingType.countLimit(),
          0L,
          "Like history-bytes, for the metadata rows kept for snapshots and file versions.");

  /// Whether share links into the namespace can be created and used.
  public static final NamespaceSetting<Boolean> LINKS =
      new NamespaceSetting<>(
          "links",
          SettingType.toggle("allowed", "forbidden"),
          true,
          "Whether files can be published with share links. While forbidden, existing links do not"
              + " work either. See: skerry share link.");

  /// The preferred site of the metadata leader, which must have a voter; empty for no preference.
  public static final NamespaceSetting<Optional<String>> LEADER_SITE =
      new NamespaceSetting<>(
          "leader-site",
          SettingType.optional("SITE", "site", Optional::of),
          Optional.empty(),
          "Preferred site of the metadata leader. A shared metadata group follows the most common"
              + " preference of its namespaces.");

  /// The running metadata servers that vote in the namespace's Raft group; empty for the cluster's
  /// voters. Affects every namespace in that group.
  public static final NamespaceSetting<List<String>> VOTERS =
      new NamespaceSetting<>(
          "voters",
          SettingType.names("SERVER", "server").or("default", List.of()),
          List.of(),
          "The 3 to 9 voters of the metadata group; affects all its namespaces. Without a majority"
              + " of them the group is unavailable, which also blocks node drains and backups. If a"
              + " majority is lost, all metadata must be restored from a backup.");

  private final String name;
  private final SettingType<T> type;
  private final T defaultValue;
  private final String description;
  private final Optional<NamespaceSetting<?>> prerequisite;

  private NamespaceSetting(String name, SettingType<T> type, T defaultValue, String description) {
    this(name, type, defaultValue, description, Optional.empty());
  }

  /// @param prerequisite the setting that must be enabled for this one to have an effect
  private NamespaceSetting(
      String name,
      SettingType<T> type,
      T defaultValue,
      String description,
      Optional<NamespaceSetting<?>> prerequisite) {
    this.name = name;
    this.type = type;
    this.defaultValue = defaultValue;
    this.description = description + prerequisite.map(it -> " Requires " + it + ".").orElse("");
    this.prerequisite = prerequisite;
    ALL.add(this);
  }

  private static NamespaceSetting<Integer> schedule(String name, String when, int kept) {
    return new NamespaceSetting<>(
        name,
        SettingType.count(0, MAX_SCHEDULED_SNAPSHOTS),
        kept,
        "Take a snapshot " + when + " and keep the newest N; 0 keeps none.");
  }

  /// Returns all settings, in the order in which front ends show them.
  public static List<NamespaceSetting<?>> all() {
    return Collections.unmodifiableList(ALL);
  }

  /// Looks up a setting.
  ///
  /// @throws IllegalArgumentException if the name is unknown; the message lists the valid ones
  public static NamespaceSetting<?> named(String name) {
    List<String> names = ALL.stream().map(NamespaceSetting::name).toList();
    if (!names.contains(name)) {
      throw new IllegalArgumentException(
          "unknown key \"%s\"%s; valid keys: %s"
              .formatted(name, Spelling.suggestion(name, names), String.join(", ", names)));
    }
    return ALL.get(names.indexOf(name));
  }

  /// Returns the name used in the protocol and by front ends, such as `quota-bytes`.
  public String name() {
    return name;
  }

  /// Returns the text form of the values as shown in help, such as `SIZE|none`.
  public String syntax() {
    return type.syntax();
  }

  /// Returns every valid text, or an empty list if they cannot be listed.
  public List<String> choices() {
    return type.choices();
  }

  /// Returns one or more sentences for users.
  public String description() {
    return description;
  }

  /// Returns the value of a new namespace, unless its other settings imply a different one.
  public T defaultValue() {
    return defaultValue;
  }

  /// Returns [#defaultValue] in text form.
  public String defaultText() {
    return format(defaultValue);
  }

  /// Returns the text form of a value, which [#parse] accepts if the value is valid.
  public String format(T value) {
    return type.formatter().apply(value);
  }

  /// Parses the text form and checks the range of the value.
  ///
  /// @throws IllegalArgumentException if the text is invalid; the message is suitable for users
  public T parse(String text) {
    T value = parseUnchecked(text);
    requireValid(value);
    return value;
  }

  T parseUnchecked(String text) {
    try {
      if (text.isEmpty()) {
        throw new IllegalArgumentException("missing value");
      }
      return type.parser().apply(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(e.getMessage() + "; expected " + usage(), e);
    }
  }

  void requireValid(T value) {
    try {
      type.check().accept(value);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(name + ' ' + e.getMessage(), e);
    }
    // Values travel as text, so a site named "none", for example, would change its meaning.
    if (!parseUnchecked(format(value)).equals(value)) {
      throw new IllegalArgumentException(name + " cannot be set to " + value);
    }
  }

  /// Returns `name=syntax`.
  public String usage() {
    return name + '=' + syntax();
  }

  Optional<NamespaceSetting<?>> prerequisite() {
    return prerequisite;
  }

  /// Returns the value that disables the feature or, if there is none, the default.
  T offValue() {
    return type.off().orElse(defaultValue);
  }

  @Override
  public String toString() {
    return name;
  }
}
