package io.skerry.disk;

import io.skerry.proto.parallel.Parallel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Flushes each file by its path. It does so concurrently, so that the file system can combine the
/// commits of its journal.
final class PortableFlushSet implements FlushSet {
  /// Systems write changes back within half a minute.
  private static final Duration MAX_DIRTY_AGE = Duration.ofMinutes(5);

  private static final Parallel PARALLEL = new Parallel(16);

  private final Object flushLock = new Object();
  private final Map<Path, PortableDescriptor> pending = new HashMap<>();

  @Override
  public synchronized void add(Descriptor file) {
    PortableDescriptor closed = ((PortableDescriptor) file).withoutChannel();
    pending.put(closed.location(), closed);
  }

  @Override
  public void addObserved(Descriptor file) throws IOException {
    if (((PortableDescriptor) file).hasChangedWithin(MAX_DIRTY_AGE)) {
      add(file);
    }
  }

  @Override
  public void flush() throws IOException {
    synchronized (flushLock) {
      List<PortableDescriptor> files;
      synchronized (this) {
        files = List.copyOf(pending.values());
        pending.clear();
      }
      try {
        PARALLEL.forEach(files, Descriptor::sync);
      } catch (IOException e) {
        files.forEach(this::add);
        throw e;
      }
    }
  }

  @Override
  public synchronized void close() {
    pending.clear();
  }
}
