package io.skerry.cli.mirror;

import io.skerry.proto.types.MirrorConfig;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.sync.FolderOptions;
import io.skerry.client.admin.MirrorLink;
import io.skerry.proto.types.MirrorReport;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;

/// Formats one side of a link.
final class LinkText {
  private LinkText() {}

  static String role(MirrorLink link) {
    return FolderOptions.label(link.role())
        + link.freezeReason().map(reason -> ": " + FolderOptions.label(reason)).orElse("");
  }

  static String peer(MirrorLink link) {
    MirrorConfig.Peer peer = link.peer();
    return "/"
        + peer.namespace()
        + " at "
        + (peer.address().isEmpty() ? peer.clusterId() : peer.address());
  }

  static String schedule(MirrorConfig.Settings settings) {
    long limit = settings.bytesPerSecond();
    return (settings.interval().isZero()
            ? "continuous"
            : "every " + Quantity.formatDuration(settings.interval()))
        + (limit == 0 ? "" : ", at most " + Quantity.formatSize(limit) + "/s");
  }

  static String duration(Duration time) {
    if (time.toHours() > 0) {
      return time.toHours() + " h " + time.toMinutesPart() + " min";
    }
    return Quantity.formatSeconds(seconds(time));
  }

  private static double seconds(Duration time) {
    return time.toMillis() / 1000.0;
  }

  static String time(Instant time) {
    return time.truncatedTo(ChronoUnit.MILLIS).toString();
  }

  static String recoveryPoint(MirrorLink link) {
    return link.recoveryPoint().map(point -> time(point.sourceTime())).orElse("none");
  }

  static Map<String, Object> json(MirrorLink link) {
    MirrorReport report = link.status().report();
    MirrorConfig.Peer peer = link.peer();
    return Json.object(
        "name", link.name(),
        "id", link.id(),
        "namespace", link.namespace(),
        "role", FolderOptions.label(link.role()),
        "freezeReason", link.freezeReason().map(FolderOptions::label),
        "epoch", link.epoch(),
        "peer",
            Json.object(
                "cluster",
                peer.clusterId(),
                "namespace",
                peer.namespace(),
                "address",
                peer.address()),
        "principal", link.principal(),
        "state", link.state(),
        "intervalSeconds", link.settings().interval().toSeconds(),
        "bytesPerSecond", link.settings().bytesPerSecond(),
        "options", link.settings().options(),
        "recoveryPoint",
            link.recoveryPoint()
                .map(it -> Json.object("snapshot", it.snapshot(), "time", it.sourceTime())),
        "lagSeconds", seconds(report.lag()),
        "backlogFiles", report.backlogFiles(),
        "backlogBytes", report.backlogBytes(),
        "conflicts", report.conflicts(),
        "divergent", report.divergent(),
        "divergentPaths", report.divergentPaths(),
        "error", Optional.of(report.error()).filter(error -> !error.isEmpty()),
        "reportAgeSeconds", link.status().sinceReport().map(LinkText::seconds),
        "request", link.request().map(LinkText::json));
  }

  private static Map<String, Object> json(MirrorConfig.Request request) {
    return Json.object(
        "kind", FolderOptions.label(request.kind()),
        "state", FolderOptions.label(request.state()),
        "result", request.result());
  }
}
