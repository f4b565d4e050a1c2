package io.skerry.sync.internal.folder;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.disk.Descriptor;
import io.skerry.disk.Stat;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.EntryException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/// The files of unfinished transfers, at most one for each path. Thread-safe.
final class PartialFiles {
  static final String DIRECTORY = "partial";
  private static final String LOG = ".log";
  private static final Duration MAX_AGE = Duration.ofDays(7);

  private final Descriptor work;
  private final Set<String> active = new HashSet<>();

  PartialFiles(Descriptor work) {
    this.work = work;
  }

  private static String nameOf(String path) {
    return Digest.of(path.getBytes(UTF_8)).toString();
  }

  synchronized Partial open(String path) throws IOException {
    String name = nameOf(path);
    if (active.contains(name)) {
      throw new EntryException(path, "is already being written");
    }
    try (Descriptor directory = work.openOrCreateDirectory(DIRECTORY)) {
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

  /// Removes the files of all other paths, and of transfers that have made no progress for a week.
  synchronized void retain(Collection<String> paths) throws IOException {
    if (!work.status(DIRECTORY).exists()) {
      return;
    }
    long oldest = Instant.now().minus(MAX_AGE).getEpochSecond() * Stat.SECOND;
    Set<String> wanted = paths.stream().map(PartialFiles::nameOf).collect(Collectors.toSet());
    try (Descriptor directory = work.openDirectory(DIRECTORY)) {
      for (String name : directory.names()) {
        String data = name.replace(LOG, "");
        if (!active.contains(data)
            && (!wanted.contains(data) || directory.status(name).mtimeNanos() < oldest)) {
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
      try (Descriptor directory = work.openDirectory(DIRECTORY)) {
        directory.rename(name, target, to);
      }
      discard();
    }

    void discard() throws IOException {
      data.close();
      log.close();
      try (Descriptor directory = work.openDirectory(DIRECTORY)) {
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
