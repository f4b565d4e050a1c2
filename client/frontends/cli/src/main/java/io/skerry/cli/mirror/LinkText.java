package io.skerry.cli.mirror;

import io.skerry.cli.shell.Quantity;
import io.skerry.cli.sync.FolderOptions;
import io.skerry.client.admin.MirrorLink;
import io.skerry.proto.types.MirrorConfig;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// Formats one side of a link.
final class LinkText {
  private LinkText() {}

  static String role(MirrorLink link) {
    return FolderOptions.label(link.role())
        + link.freezeReason().map(reason -> ": " + FolderOptions.label(reason)).orElse("");
  }

  static String peer(MirrorLink link) {
    MirrorConfig.Peer peer = link.peer();
    return "/" + peer.namespace() + " at " + peer.siteName();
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
    return Quantity.formatSeconds(time.toMillis() / 1000.0);
  }

  static String time(Instant time) {
    return time.truncatedTo(ChronoUnit.MILLIS).toString();
  }

  static String recoveryPoint(MirrorLink link) {
    return link.recoveryPoint().map(point -> time(point.sourceTime())).orElse("none");
  }
}
