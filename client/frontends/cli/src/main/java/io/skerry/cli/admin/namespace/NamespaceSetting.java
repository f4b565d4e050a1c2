package io.skerry.cli.admin.namespace;

import io.skerry.cli.config.SiteReplicasFormat;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.proto.types.Compression;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.NamespaceUpdate;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.proto.types.Spelling;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// The keys of `namespace set` and `namespace show`. Each parser accepts the output of its
/// formatter.
@SuppressWarnings("ImmutableEnumChecker") // the functions are stateless
public enum NamespaceSetting {
  REPLICAS(
      "replicas",
      "N",
      "Replicas of each chunk. Can only be raised; a min-replicas of 1 then becomes 2 unless you"
          + " set it too. Existing data is copied in the background.",
      (update, text) -> update.replicas(count(text)),
      it -> Integer.toString(it.replicas())),
  MIN_REPLICAS(
      "min-replicas",
      "N",
      "Replicas that must be durable before a write is acknowledged. Writes to open files"
          + " may fail when it changes.",
      (update, text) -> update.minReplicas(count(text)),
      it -> Integer.toString(it.minReplicas())),
  SITES(
      "sites",
      "SITE=N,...|anywhere",
      "Replicas at each site. Can be changed only if the namespace was created with"
          + " --sites. The old sites keep receiving data until the move completes.",
      (update, text) ->
          update.sites(
              text.equals("anywhere") ? SiteReplicas.ANYWHERE : SiteReplicasFormat.parse(text)),
      it -> it.sites().toString()),
  ASYNC_SITES(
      "async-sites",
      "SITE,...|none",
      "Sites that writes neither send to nor wait for; their replicas follow in the background."
          + " The other sites must supply min-replicas. Requires sites; excludes erasure-coding.",
      (update, text) -> update.asyncSites(text.equals("none") ? List.of() : names("site", text)),
      it -> it.asyncSites().isEmpty() ? "none" : String.join(",", it.asyncSites())),
  ERASURE_CODING(
      "erasure-coding",
      "rs-K-M|none",
      "Encode chunks of at least 1 MiB into K data and M parity shards, each on a different"
          + " node. To convert existing shards, run: skerry namespace transcode.",
      NamespaceSetting::parseErasureCoding,
      it -> it.erasureCoding().map(ErasureScheme::toString).orElse("none")),
  ERASURE_CODING_AFTER(
      "erasure-coding-after",
      "DURATION",
      "Age at which a chunk is encoded (default: 1h). Requires erasure-coding.",
      (update, text) -> update.erasureCodingAfter(Quantity.parseDuration(text)),
      it ->
          Quantity.formatDuration(
              it.erasureCoding().isPresent()
                  ? Duration.ofSeconds(it.erasureCodingAfterSeconds())
                  : NamespaceUpdate.DEFAULT_ERASURE_CODING_AFTER)),
  COMPRESSION(
      "compression",
      "zstd|none",
      "Compression of new data. With zstd, block lengths reveal to storage nodes how well"
          + " the data compresses.",
      (update, text) -> update.compression(compression(text)),
      it -> it.compression().toString()),
  INLINE_THRESHOLD(
      "inline-threshold",
      "SIZE|disabled",
      "Store new files up to this size (at most 64K) on the metadata servers.",
      (update, text) ->
          update.inlineThreshold(
              text.equals("disabled")
                  ? 0
                  : Math.clamp(Quantity.parseBytes(text), 0, Integer.MAX_VALUE)),
      it -> it.inlineBytes() == 0 ? "disabled" : exactSize(it.inlineBytes())),
  TRASH(
      "trash",
      "DURATION|disabled",
      "How long deleted files can be restored; also applies to files already in the trash."
          + " They count toward the quota, and the oldest are purged above 15/16 of it.",
      (update, text) ->
          update.trash(text.equals("disabled") ? Duration.ZERO : Quantity.parseDuration(text)),
      it ->
          it.trashSeconds() == 0
              ? "disabled"
              : Quantity.formatDuration(Duration.ofSeconds(it.trashSeconds()))),
  QUOTA_BYTES(
      "quota-bytes",
      "SIZE|none",
      "Limit on file data, excluding holes and redundancy.",
      (update, text) -> update.quotaBytes(Quantity.parseLimit(text)),
      it -> it.quotaBytes() == 0 ? "none" : exactSize(it.quotaBytes())),
  QUOTA_INODES(
      "quota-inodes",
      "N|none",
      "Limit on the number of files, directories and links.",
      (update, text) -> update.quotaInodes(Quantity.parseLimit(text)),
      it -> it.quotaInodes() == 0 ? "none" : Long.toString(it.quotaInodes())),
  SNAPSHOTS_HOURLY(
      "snapshots-hourly",
      "N",
      "Take a snapshot every hour and keep the newest N; 0 keeps none.",
      (update, text) -> update.snapshotsHourly(retainedCount(text)),
      it -> Integer.toString(it.history().hourly())),
  SNAPSHOTS_DAILY(
      "snapshots-daily",
      "N",
      "Take a snapshot every day at 00:00 UTC and keep the newest N; 0 keeps none.",
      (update, text) -> update.snapshotsDaily(retainedCount(text)),
      it -> Integer.toString(it.history().daily())),
  SNAPSHOTS_WEEKLY(
      "snapshots-weekly",
      "N",
      "Take a snapshot every Monday at 00:00 UTC and keep the newest N; 0 keeps none.",
      (update, text) -> update.snapshotsWeekly(retainedCount(text)),
      it -> Integer.toString(it.history().weekly())),
  VERSIONS(
      "versions",
      "N|disabled",
      "Earlier versions to keep of each file, at most 1000. See: skerry version.",
      (update, text) -> update.versions(text.equals("disabled") ? 0 : retainedCount(text)),
      it -> it.versions().isEnabled() ? Integer.toString(it.versions().count()) : "disabled"),
  VERSIONS_MAX_AGE(
      "versions-max-age",
      "DURATION|none",
      "How long replaced or deleted content is kept as a version. Requires versions.",
      (update, text) ->
          update.versionsMaxAge(text.equals("none") ? Duration.ZERO : Quantity.parseDuration(text)),
      it ->
          it.versions().maxAgeSeconds() == 0
              ? "none"
              : Quantity.formatDuration(Duration.ofSeconds(it.versions().maxAgeSeconds()))),
  HISTORY_BYTES(
      "history-bytes",
      "SIZE|none",
      "Limit on data that only snapshots and file versions use. Above it, the oldest versions"
          + " are deleted and new snapshots are refused.",
      (update, text) -> update.historyMaxBytes(Quantity.parseLimit(text)),
      it -> it.history().maxBytes() == 0 ? "none" : exactSize(it.history().maxBytes())),
  HISTORY_ROWS(
      "history-rows",
      "N|none",
      "Like history-bytes, for the metadata rows kept for snapshots and file versions.",
      (update, text) -> update.historyMaxRows(Quantity.parseLimit(text)),
      it -> it.history().maxRows() == 0 ? "none" : Long.toString(it.history().maxRows())),
  LEADER_SITE(
      "leader-site",
      "SITE|none",
      "Preferred site of the metadata leader. A shared metadata group follows the most"
          + " common preference of its namespaces.",
      (update, text) -> update.leaderSite(text.equals("none") ? "" : text),
      it -> it.leaderSite().isEmpty() ? "none" : it.leaderSite()),
  VOTERS(
      "voters",
      "SERVER,...|default",
      "The 3 to 9 voters of the metadata group; affects all its namespaces. Without a majority of"
          + " them the group is unavailable, which also blocks node drains and backups. If a"
          + " majority is lost, all metadata must be restored from a backup.",
      (update, text) -> update.voters(text.equals("default") ? List.of() : names("server", text)),
      it -> it.voters().isEmpty() ? "default" : String.join(",", it.voters()));

  private final String key;
  private final String syntax;
  private final String description;
  private final BiConsumer<NamespaceUpdate.Builder, String> parser;
  private final Function<NamespaceStatus, String> formatter;

  NamespaceSetting(
      String key,
      String syntax,
      String description,
      BiConsumer<NamespaceUpdate.Builder, String> parser,
      Function<NamespaceStatus, String> formatter) {
    this.key = key;
    this.syntax = syntax;
    this.description = description;
    this.parser = parser;
    this.formatter = formatter;
  }

  String key() {
    return key;
  }

  String usage() {
    return key + '=' + syntax;
  }

  String description() {
    return description;
  }

  String format(NamespaceStatus namespace) {
    return formatter.apply(namespace);
  }

  /// Returns `key: value`.
  public String line(NamespaceStatus namespace) {
    return key + ": " + format(namespace);
  }

  /// Adds a value to an update.
  ///
  /// @throws CommandException if the value is malformed
  void parse(NamespaceUpdate.Builder update, String text) {
    if (text.isEmpty()) {
      throw CommandException.usage("missing value; expected " + usage());
    }
    try {
      parser.accept(update, text);
    } catch (CommandException e) {
      throw CommandException.usage(e.line() + "; expected " + usage());
    }
  }

  /// Looks up a setting.
  ///
  /// @throws CommandException listing the valid keys if the key is unknown
  static NamespaceSetting ofKey(String key) {
    List<String> keys = Stream.of(values()).map(NamespaceSetting::key).toList();
    if (!keys.contains(key)) {
      throw CommandException.usage(
          "unknown key \"%s\"%s; valid keys: %s"
              .formatted(key, Spelling.suggestion(key, keys), String.join(", ", keys)));
    }
    return Stream.of(values()).filter(it -> it.key.equals(key)).findFirst().orElseThrow();
  }

  private static int count(String text) {
    if (!text.matches("[1-9][0-9]{0,8}")) {
      throw invalid("replica count", text);
    }
    return Integer.parseInt(text);
  }

  private static int retainedCount(String text) {
    if (!text.matches("[0-9]{1,9}")) {
      throw invalid("count", text);
    }
    return Integer.parseInt(text);
  }

  private static void parseErasureCoding(NamespaceUpdate.Builder update, String text) {
    if (text.equals("none")) {
      update.disableErasureCoding();
    } else {
      update.erasureCoding(ErasureScheme.parse(text).orElseThrow(() -> invalid("scheme", text)));
    }
  }

  private static Compression compression(String text) {
    return Stream.of(Compression.values())
        .filter(it -> it.toString().equals(text))
        .findFirst()
        .orElseThrow(() -> invalid("algorithm", text));
  }

  private static List<String> names(String kind, String text) {
    List<String> names = List.of(text.split(",", -1));
    if (names.contains("")) {
      throw invalid(kind + " list", text);
    }
    return names;
  }

  /// Formats a positive size in the largest unit that needs no rounding.
  private static String exactSize(long bytes) {
    int unit = Long.numberOfTrailingZeros(bytes) / 10;
    return (bytes >> (10 * unit)) + List.of("", "K", "M", "G", "T", "P", "E").get(unit);
  }

  private static CommandException invalid(String kind, String text) {
    return CommandException.usage("invalid " + kind + ": \"" + text + '"');
  }
}
