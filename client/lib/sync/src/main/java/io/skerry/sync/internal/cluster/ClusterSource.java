package io.skerry.sync.internal.cluster;

import io.skerry.client.FileReader;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Source;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/// One version of a file in the cluster.
record ClusterSource(ClusterTree tree, String path, FileReader reader, Optional<Entry> newer)
    implements Source {
  static ClusterSource open(ClusterTree tree, String path, Entry expected) throws IOException {
    return open(tree, path, expected, /* latest= */ false);
  }

  /// @param latest whether to accept a later version that is no shorter and has the same
  ///   permissions
  static ClusterSource open(ClusterTree tree, String path, Entry expected, boolean latest)
      throws IOException {
    try {
      return of(tree, path, tree.files().open(pinned(tree, path, expected)), expected, latest);
    } catch (SkerryException e) {
      throw ClusterErrors.ofConditional(path, e);
    }
  }

  static String pinned(ClusterTree tree, String path, Entry expected) throws IOException {
    return PinnedPath.of(tree.resolve(path), expected.id());
  }

  /// Takes over a reader of the [#pinned] path, and closes it on failure.
  static ClusterSource of(
      ClusterTree tree, String path, FileReader reader, Entry expected, boolean latest)
      throws IOException {
    if (ClusterTree.entry(reader.status()).sameVersion(expected)) {
      return new ClusterSource(tree, path, reader, Optional.empty());
    }
    try {
      Entry found = latest ? tree.describe(reader.status()) : Entry.ABSENT;
      if (!found.isFile()
          || found.size() < expected.size()
          || found.attributes().differsInAccess(expected.attributes())) {
        throw new StaleEntryException(path);
      }
      return new ClusterSource(tree, path, reader, Optional.of(found));
    } catch (IOException e) {
      reader.close();
      throw e;
    }
  }

  @Override
  public Optional<Layout> layout() throws IOException {
    try {
      return Optional.of(ClusterLayout.of(reader));
    } catch (SkerryException e) {
      throw ClusterErrors.ofConditional(path, e);
    }
  }

  @Override
  public InputStream read(long offset, long length) {
    InputStream in = reader.stream(offset, length);
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] bytes, int index, int count) throws IOException {
        try {
          return in.read(bytes, index, count);
        } catch (SkerryException e) {
          throw tree.transferFailure(path, e);
        }
      }

      @Override
      public void close() throws IOException {
        in.close();
      }
    };
  }

  /// Does nothing, because a reader never mixes versions.
  @Override
  public void verify() {}

  @Override
  public void close() {
    reader.close();
  }
}
