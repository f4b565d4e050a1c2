package io.skerry.console.files;

import io.skerry.client.error.IoFailures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// Work that runs in the background, so that it reports progress and outlives the browser tab. It
/// keeps a bounded record of its problems. Thread-safe.
abstract class Job {
  private static final int MAX_PROBLEMS = 50;
  private static final int MAX_MESSAGE_LENGTH = 1_000;

  enum State {
    RUNNING,
    FINISHED,
    STOPPED,
    FAILED
  }

  private final String id = UUID.randomUUID().toString();
  private final Thread thread = Thread.ofVirtual().name("console-job").unstarted(this::run);
  private final List<String> problems = new ArrayList<>();
  private long problemCount;
  private volatile State state = State.RUNNING;

  /// Does the work, until the thread is interrupted.
  abstract void execute() throws IOException, InterruptedException;

  final String id() {
    return id;
  }

  final State state() {
    return state;
  }

  final void start() {
    thread.start();
  }

  final void stop() {
    thread.interrupt();
  }

  /// Returns the first of [#problemCount] messages.
  final synchronized List<String> problems() {
    return List.copyOf(problems);
  }

  final synchronized long problemCount() {
    return problemCount;
  }

  final synchronized void addProblem(String message) {
    if (problemCount++ < MAX_PROBLEMS) {
      problems.add(message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH)));
    }
  }

  private void run() {
    State outcome = State.FAILED;
    try {
      execute();
      outcome = State.FINISHED;
    } catch (InterruptedException e) {
      outcome = State.STOPPED;
    } catch (IOException e) {
      if (thread.isInterrupted()) {
        outcome = State.STOPPED;
      } else {
        addProblem(IoFailures.describe(e));
      }
    } finally {
      state = outcome;
    }
  }
}
