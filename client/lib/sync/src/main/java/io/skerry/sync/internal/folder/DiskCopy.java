package io.skerry.sync.internal.folder;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskException;
import io.skerry.disk.DiskException.Kind;
import io.skerry.disk.Stat;
import java.io.IOException;
import java.util.Arrays;

/// Moves entries between file systems, where a rename cannot.
final class DiskCopy {
  private static final byte[] ZEROS = new byte[Descriptor.BUFFER_BYTES];

  private DiskCopy() {}

  /// Copies a file, link or tree with its modes and times, replacing an earlier attempt. The caller
  /// flushes `target`.
  static void copy(Descriptor source, String name, Descriptor target, String to)
      throws IOException {
    remove(target, to);
    Stat status = source.status(name);
    if (status.isLink()) {
      target.makeLink(to, new String(source.readLink(name), UTF_8));
    } else if (status.isDirectory()) {
      try (Descriptor original = source.openDirectory(name);
          Descriptor copy = target.openOrCreateDirectory(to)) {
        for (String child : original.names()) {
          copy(original, child, copy, child);
        }
        copy.sync();
      }
    } else {
      try (Descriptor original = source.open(name);
          Descriptor copy = target.create(to)) {
        copyContent(original, copy);
        copy.setMtime(status.mtimeNanos());
        copy.setMode((status.mode() & 0777) | 0400);
        copy.sync();
      }
    }
  }

  private static void copyContent(Descriptor original, Descriptor copy) throws IOException {
    long size = original.size();
    for (long at = 0; at < size; at += Descriptor.BUFFER_BYTES) {
      byte[] bytes = original.read(at, (int) Math.min(Descriptor.BUFFER_BYTES, size - at));
      if (!Arrays.equals(bytes, 0, bytes.length, ZEROS, 0, bytes.length)) {
        copy.write(at, bytes);
      }
    }
    copy.truncate(size);
  }

  static void removeIfEmpty(Descriptor parent, String name) throws IOException {
    try {
      parent.removeDirectory(name);
    } catch (DiskException e) {
      if (!e.isMissing() && !e.is(Kind.NOT_EMPTY, Kind.EXISTS)) {
        throw e;
      }
    }
  }

  /// Removes a file, link or tree if it exists.
  static void remove(Descriptor parent, String name) throws IOException {
    if (!parent.status(name).isDirectory()) {
      parent.remove(name);
      return;
    }
    try (Descriptor directory = parent.openDirectory(name)) {
      for (String child : directory.names()) {
        remove(directory, child);
      }
    }
    parent.removeDirectory(name);
  }
}
