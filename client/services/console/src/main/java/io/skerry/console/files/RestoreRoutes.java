package io.skerry.console.files;

import io.skerry.client.Skerry;
import io.skerry.console.files.JobTable.JobId;
import io.skerry.console.http.Routes;
import java.util.List;

/// Runs snapshot restores and their previews as jobs. Thread-safe.
final class RestoreRoutes {
  private final JobTable<RestoreJob> jobs = new JobTable<>();
  private final Skerry skerry;

  RestoreRoutes(Skerry skerry) {
    this.skerry = skerry;
  }

  void register(Routes routes) {
    routes.post(
        "/api/restores/start",
        call -> jobs.start(new RestoreJob(skerry, call.json(RestoreJob.Request.class))));
    routes.get("/api/restores", call -> list(call.query("namespace")));
    routes.get("/api/restores/status", call -> jobs.find(call.query("id")).status());
    routes.action("/api/restores/stop", call -> jobs.find(call.json(JobId.class).id()).stop());
  }

  private List<RestoreJob.Status> list(String namespace) {
    return jobs.list().stream()
        .filter(job -> job.changes(namespace))
        .map(RestoreJob::status)
        .toList();
  }

  void stopAll() {
    jobs.stopAll();
  }
}
