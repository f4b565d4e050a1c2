package io.skerry.console.files;

import io.skerry.client.Skerry;
import io.skerry.console.http.ApiException;
import io.skerry.console.http.Routes;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.http.HttpStatus;

/// Runs snapshot restores and their previews in the background, so that they report progress and
/// outlive the browser tab. Thread-safe.
final class RestoreRoutes {
  private static final int MAX_RUNNING = 4;
  private static final int MAX_RETAINED = 16;

  record JobId(String id) {}

  private final List<RestoreJob> jobs = new ArrayList<>();
  private final Skerry skerry;

  RestoreRoutes(Skerry skerry) {
    this.skerry = skerry;
  }

  void register(Routes routes) {
    routes.post(
        "/api/restores/start",
        call -> start(new RestoreJob(skerry, call.json(RestoreJob.Request.class))));
    routes.get("/api/restores", call -> list(call.query("namespace")));
    routes.get("/api/restores/status", call -> find(call.query("id")).status());
    routes.action("/api/restores/stop", call -> find(call.json(JobId.class).id()).stop());
  }

  private synchronized JobId start(RestoreJob job) {
    List<RestoreJob> finished = jobs.stream().filter(it -> !it.isRunning()).toList();
    if (jobs.size() - finished.size() >= MAX_RUNNING) {
      throw new ApiException(
          HttpStatus.TOO_MANY_REQUESTS_429,
          "BUSY",
          "Too many restores and previews are in progress; wait for one to finish");
    }
    if (jobs.size() >= MAX_RETAINED) {
      jobs.remove(finished.getFirst());
    }
    jobs.add(job);
    job.start();
    return new JobId(job.id());
  }

  private synchronized List<RestoreJob.Status> list(String namespace) {
    return jobs.reversed().stream()
        .filter(job -> job.changes(namespace))
        .map(RestoreJob::status)
        .toList();
  }

  private synchronized RestoreJob find(String id) {
    return jobs.stream()
        .filter(job -> job.id().equals(id))
        .findAny()
        .orElseThrow(
            () ->
                new ApiException(
                    HttpStatus.NOT_FOUND_404,
                    "NOT_FOUND",
                    "The console no longer has a record of this restore"));
  }

  synchronized void stopAll() {
    jobs.forEach(RestoreJob::stop);
  }
}
