package io.skerry.console.files;

import io.skerry.client.SnapshotDiff;
import io.skerry.client.Snapshots;
import io.skerry.client.error.SkerryException;
import io.skerry.console.http.Call;
import io.skerry.console.http.Routes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Lists, creates, compares and deletes snapshots.
final class SnapshotRoutes {
  private static final int MAX_CHANGES = 1_000;

  record SnapshotName(String namespace, String name) {}

  /// @param truncated whether there are more than [#MAX_CHANGES]
  /// @param incomplete whether changes are missing because the caller may not see them
  record Comparison(List<SnapshotDiff.Change> changes, boolean truncated, boolean incomplete) {}

  private final Snapshots snapshots;

  SnapshotRoutes(Snapshots snapshots) {
    this.snapshots = snapshots;
  }

  void register(Routes routes) {
    routes.get("/api/snapshots", call -> snapshots.list(call.query("namespace")).reversed());
    routes.get("/api/snapshots/diff", this::compare);
    routes.action(
        "/api/snapshots/create",
        call -> {
          SnapshotName request = call.json(SnapshotName.class);
          snapshots.create(request.namespace(), request.name());
        });
    routes.action(
        "/api/snapshots/delete",
        call -> {
          SnapshotName request = call.json(SnapshotName.class);
          snapshots.delete(request.namespace(), request.name());
        });
  }

  private Comparison compare(Call call) throws SkerryException {
    SnapshotDiff diff =
        snapshots.diff(call.query("namespace"), call.query("from"), call.optionalQuery("to"));
    List<SnapshotDiff.Change> changes = new ArrayList<>();
    while (changes.size() < MAX_CHANGES && diff.hasNext()) {
      changes.add(diff.next());
    }
    changes.sort(Comparator.comparing(SnapshotDiff.Change::path));
    return new Comparison(changes, diff.hasNext(), diff.isIncomplete());
  }
}
