package io.skerry.console.files;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.console.files.JobTable.JobId;
import io.skerry.console.http.ApiException;
import io.skerry.console.http.Routes;
import io.skerry.proto.settings.NamespaceSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

/// Runs moves and copies as jobs. Thread-safe.
final class MoveRoutes {
  private static final int MAX_ITEMS = 1_000;

  record Names(String folder, List<String> names) {}

  /// @param existing the entries of the folder that have one of the names
  /// @param versioned whether a replaced file's content would remain as a version
  record Conflicts(List<FileStatus> existing, boolean versioned) {}

  private final JobTable<MoveJob> jobs = new JobTable<>();
  private final Semaphore turn = new Semaphore(1, /* fair= */ true);
  private final Skerry skerry;

  MoveRoutes(Skerry skerry) {
    this.skerry = skerry;
  }

  void register(Routes routes) {
    routes.post("/api/moves/conflicts", call -> conflicts(call.json(Names.class)));
    routes.post("/api/moves/start", call -> start(call.json(MoveJob.Request.class)));
    routes.get("/api/moves/status", call -> jobs.find(call.query("id")).status());
    routes.action("/api/moves/stop", call -> jobs.find(call.json(JobId.class).id()).stop());
  }

  private Conflicts conflicts(Names request) throws SkerryException {
    requireCount(request.names().size());
    FileSystem files = skerry.files();
    ClusterPath folder = ClusterPath.parse(request.folder());
    List<FileStatus> existing = new ArrayList<>();
    for (String name : request.names()) {
      String path = folder.child(name).text();
      if (files.exists(path)) {
        existing.add(files.stat(path));
      }
    }
    return new Conflicts(existing, folder.settings(skerry).get(NamespaceSetting.VERSIONS) > 0);
  }

  private JobId start(MoveJob.Request request) {
    requireCount(request.items().size());
    return jobs.start(new MoveJob(skerry, request, turn));
  }

  private static void requireCount(int items) {
    if (items == 0 || items > MAX_ITEMS) {
      throw ApiException.badRequest("Select 1 to " + MAX_ITEMS + " items, or their folder");
    }
  }

  void stopAll() {
    jobs.stopAll();
  }
}
