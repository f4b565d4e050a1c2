package io.skerry.web;

import io.skerry.proto.pacing.ExponentialBackoff;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Announces a gateway's URL to the cluster in the background, until that succeeds. Thread-safe.
public final class Registration implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Registration.class);
  private static final ExponentialBackoff BACKOFF = ExponentialBackoff.ofMillis(200, 10_000);

  private final CountDownLatch done = new CountDownLatch(1);
  private final Thread thread;
  private volatile boolean closed;

  /// Makes one attempt.
  public interface Attempt {
    void register(String url) throws IOException;
  }

  public Registration(URI url, Attempt attempt) {
    thread = Thread.ofVirtual().name("registration").start(() -> run(url.toString(), attempt));
  }

  private void run(String url, Attempt attempt) {
    int failures = 0;
    while (!closed) {
      try {
        attempt.register(url);
        done.countDown();
        return;
      } catch (IOException e) {
        if (!closed) {
          LOG.warn("cannot register {}, retrying: {}", url, e.getMessage());
        }
      }
      try {
        Thread.sleep(BACKOFF.after(failures++));
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /// Returns whether the cluster accepts the URL within `timeout`.
  public boolean await(Duration timeout) {
    try {
      return done.getCount() == 0 || done.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
