package io.skerry.console.api;

import io.skerry.client.admin.NamespaceStatus;
import io.skerry.console.http.ApiException;
import io.skerry.proto.types.Compression;
import io.skerry.proto.types.NamespaceUpdate;
import io.skerry.proto.types.Units;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/// Converts the editable namespace settings to and from form fields. An empty field disables a
/// feature or removes a limit.
final class NamespaceSettings {
  private NamespaceSettings() {}

  static Map<String, String> format(NamespaceStatus it) {
    return Map.of(
        "replicas", formatCount(it.replicas()),
        "min-replicas", formatCount(it.minReplicas()),
        "compression", it.compression().toString(),
        "quota-bytes", formatSize(it.quotaBytes()),
        "quota-inodes", formatCount(it.quotaInodes()),
        "trash",
            it.trashSeconds() == 0
                ? ""
                : Units.formatDuration(Duration.ofSeconds(it.trashSeconds())),
        "versions", formatCount(it.versions().count()),
        "snapshots-hourly", formatCount(it.history().hourly()),
        "snapshots-daily", formatCount(it.history().daily()),
        "snapshots-weekly", formatCount(it.history().weekly()));
  }

  static NamespaceUpdate parse(Map<String, String> fields) {
    NamespaceUpdate.Builder update = NamespaceUpdate.builder();
    fields.forEach(
        (key, text) -> {
          switch (key) {
            case "replicas" -> update.replicas(parseCount(text));
            case "min-replicas" -> update.minReplicas(parseCount(text));
            case "compression" -> update.compression(parseCompression(text));
            case "quota-bytes" -> update.quotaBytes(parseLimit(text));
            case "quota-inodes" -> update.quotaInodes(parseLimit(text));
            case "trash" ->
                update.trash(text.isEmpty() ? Duration.ZERO : Units.parseDuration(text));
            case "versions" -> update.versions(parseCount(text));
            case "snapshots-hourly" -> update.snapshotsHourly(parseCount(text));
            case "snapshots-daily" -> update.snapshotsDaily(parseCount(text));
            case "snapshots-weekly" -> update.snapshotsWeekly(parseCount(text));
            default -> throw ApiException.badRequest("Unknown setting: " + key);
          }
        });
    return update.build();
  }

  static String formatSize(long bytes) {
    return bytes == 0 ? "" : Units.formatSize(bytes);
  }

  static String formatCount(long count) {
    return count == 0 ? "" : Long.toString(count);
  }

  static long parseLimit(String text) {
    if (text.isBlank()) {
      return 0;
    }
    long limit = Units.parseSize(text.replace(" ", ""));
    if (limit == 0) {
      throw ApiException.badRequest("A limit must be positive; to remove it, clear the field");
    }
    return limit;
  }

  private static int parseCount(String text) {
    if (!text.matches("[0-9]{0,9}")) {
      throw ApiException.badRequest("Invalid count: " + text);
    }
    return text.isEmpty() ? 0 : Integer.parseInt(text);
  }

  private static Compression parseCompression(String text) {
    return Stream.of(Compression.values())
        .filter(it -> it.toString().equals(text))
        .findAny()
        .orElseThrow(() -> ApiException.badRequest("Unknown compression: " + text));
  }
}
