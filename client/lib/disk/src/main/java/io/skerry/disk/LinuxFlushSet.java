package io.skerry.disk;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Flushes a few files by `fsync`, and many by one `syncfs`.
final class LinuxFlushSet implements FlushSet {
  private static final int MAX_FSYNCS = 8;

  private final LinuxDescriptor root;
  private final Object flushLock = new Object();
  private final Map<Long, Descriptor> pending = new HashMap<>();
  private boolean overflowed;

  LinuxFlushSet(LinuxDescriptor root) {
    this.root = root;
  }

  @Override
  public synchronized void add(Descriptor file) throws IOException {
    if (overflowed) {
      return;
    }
    long id = file.status().id();
    if (pending.containsKey(id)) {
      return;
    }
    if (pending.size() < MAX_FSYNCS) {
      pending.put(id, ((LinuxDescriptor) file).duplicate());
    } else if (root.isRemote()) {
      file.sync();
    } else {
      overflowed = true;
    }
  }

  @Override
  public void flush() throws IOException {
    synchronized (flushLock) {
      List<Descriptor> files;
      boolean all;
      synchronized (this) {
        files = List.copyOf(pending.values());
        all = overflowed;
        pending.clear();
        overflowed = false;
      }
      try {
        if (all) {
          root.syncFileSystem();
        } else {
          for (Descriptor file : files) {
            file.sync();
          }
        }
      } catch (IOException e) {
        synchronized (this) {
          overflowed = true;
        }
        throw e;
      } finally {
        files.forEach(Descriptor::close);
      }
    }
  }

  @Override
  public synchronized void close() {
    pending.values().forEach(Descriptor::close);
    pending.clear();
  }
}
