package io.skerry.sync.internal.folder;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.EntryException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;

/// The files of unfinished transfers, at most one for each path. Thread-safe.
final class PartialFiles {
  private static final String DIRECTORY = "partial";
  private static final String LOG = ".log";
  private static final Duration MAX_AGE = Duration.ofDays(7);

  private final Descriptor state;
  private final Set<String> active = new HashSet<>();

  PartialFiles(Descriptor state) {
    this.state = state;
  }

  synchronized Partial open(String path) throws IOException {
    String name = Digest.of(path.getBytes(UTF_8)).toString();
    if (active.contains(name)) {
      throw new EntryException(path, "is already being written");
    }
    try (Descriptor directory = state.openOrCreateDirectory(DIRECTORY)) {
      Descriptor data = directory.openOrCreate(name);
      try {
        Partial partial = new Partial(name, data, directory.openOrCreate(name + LOG));
        active.add(name);
        return partial;
      } catch (IOException e) {
        data.close();
        throw e;
      }
    }
  }

  /// Removes the files of transfers that have made no progress for a week.
  synchronized void expire() throws IOException {
    if (!state.status(DIRECTORY).exists()) {
      return;
    }
    long oldest = Instant.now().minus(MAX_AGE).getEpochSecond() * Stat.SECOND;
    try (Descriptor directory = state.openDirectory(DIRECTORY)) {
      for (String name : directory.names()) {
        if (!active.contains(name.replace(LOG, "")) && directory.status(name).mtime() < oldest) {
          directory.remove(name);
        }
      }
    }
  }

  /// The open data file and log of one transfer.
  final class Partial implements AutoCloseable {
    private final String name;
    private final Descriptor data;
    private final Descriptor log;

    private Partial(String name, Descriptor data, Descriptor log) {
      this.name = name;
      this.data = data;
      this.log = log;
    }

    Descriptor data() {
      return data;
    }

    Descriptor log() {
      return log;
    }

    void moveTo(Descriptor target, String to) throws IOException {
      try (Descriptor directory = state.openDirectory(DIRECTORY)) {
        directory.rename(name, target, to);
      }
      discard();
    }

    void discard() throws IOException {
      data.close();
      log.close();
      try (Descriptor directory = state.openDirectory(DIRECTORY)) {
        directory.remove(name);
        directory.remove(name + LOG);
      }
    }

    @Override
    public void close() {
      data.close();
      log.close();
      synchronized (PartialFiles.this) {
        active.remove(name);
      }
    }
  }
}
