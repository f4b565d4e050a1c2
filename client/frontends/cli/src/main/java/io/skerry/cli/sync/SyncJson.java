package io.skerry.cli.sync;

import io.skerry.cli.shell.Json;
import io.skerry.sync.Conflict;
import io.skerry.sync.Problem;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import io.skerry.syncdaemon.folder.SyncText;
import java.util.Map;
import java.util.Optional;

/// Converts the events and results of a sync to JSON.
final class SyncJson {
  private SyncJson() {}

  static Map<String, Object> json(SyncReport report) {
    return Json.object(
        "event", "pass",
        "complete", report.isComplete(),
        "bytesUploaded", report.uploaded().bytes(),
        "bytesDownloaded", report.downloaded().bytes(),
        "conflicts", report.conflicts(),
        "merged", report.merged(),
        "ignored", report.ignored(),
        "uploaded", json(report.uploaded()),
        "downloaded", json(report.downloaded()),
        "problems", report.problems().stream().map(SyncJson::json).toList());
  }

  private static Map<String, Object> json(SyncReport.Totals totals) {
    return Json.object(
        "files", totals.files(),
        "directories", totals.directories(),
        "moved", totals.moved(),
        "deleted", totals.deleted(),
        "attributes", totals.attributes());
  }

  static Map<String, Object> json(Problem problem) {
    return Json.object(
        "path", problem.path(),
        "kind", FolderOptions.label(problem.kind()),
        "message", problem.message());
  }

  static Map<String, Object> json(Conflict conflict) {
    return Json.object(
        "path", conflict.path(), "copy", conflict.copy(), "copyIsLocal", conflict.copyIsLocal());
  }

  static Map<String, Object> json(SyncListener.Change change) {
    return Json.object(
        "direction", SyncText.direction(change),
        "action", FolderOptions.label(change.action()),
        "type", FolderOptions.label(change.type()),
        "path", change.path(),
        "from", Optional.of(change.from()).filter(from -> !from.isEmpty()));
  }
}
