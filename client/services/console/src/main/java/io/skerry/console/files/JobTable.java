package io.skerry.console.files;

import io.skerry.console.http.ApiException;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.http.HttpStatus;

/// The running and the most recent jobs of one kind. Thread-safe.
final class JobTable<J extends Job> {
  private static final int MAX_RUNNING = 4;
  private static final int MAX_RETAINED = 16;

  record JobId(String id) {}

  private final List<J> jobs = new ArrayList<>();

  synchronized JobId start(J job) {
    List<J> finished = jobs.stream().filter(it -> it.state() != Job.State.RUNNING).toList();
    if (jobs.size() - finished.size() >= MAX_RUNNING) {
      throw new ApiException(
          HttpStatus.TOO_MANY_REQUESTS_429,
          "BUSY",
          "Too many operations are in progress; wait for one to finish");
    }
    if (jobs.size() >= MAX_RETAINED) {
      jobs.remove(finished.getFirst());
    }
    jobs.add(job);
    job.start();
    return new JobId(job.id());
  }

  /// Returns the jobs, newest first.
  synchronized List<J> list() {
    return List.copyOf(jobs.reversed());
  }

  synchronized J find(String id) {
    return jobs.stream()
        .filter(job -> job.id().equals(id))
        .findAny()
        .orElseThrow(() ->
            new ApiException(
                HttpStatus.NOT_FOUND_404,
                "NOT_FOUND",
                "The console no longer has a record of this operation"));
  }

  synchronized void stopAll() {
    jobs.forEach(Job::stop);
  }
}
