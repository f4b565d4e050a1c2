package io.skerry.fuse.prefetch;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.client.spi.InodePath;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.FileType;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Observes listings and opens, and prefetches the files and directories predicted to be opened
/// next. Thread-safe.
public final class Prefetcher {
  private static final int MAX_LISTINGS = 2 * AccessRateTracker.MAX_WIDTH;

  private final NodeTable nodes;
  private final PrefetchedFiles early;
  private final boolean wanted;
  private final AccessPredictor<Directory> forecast = new AccessPredictor<>();

  /// Listings currently being loaded into the metadata cache.
  private final Map<Directory, CompletableFuture<?>> listings = new ConcurrentHashMap<>();

  /// Keyed per user, so that one user's listing never triggers requests on behalf of another.
  private record Directory(FileSystem as, long inode) {}

  public Prefetcher(NodeTable nodes, PrefetchedFiles early, boolean wanted) {
    this.nodes = nodes;
    this.early = early;
    this.wanted = wanted;
  }

  /// Called when a directory is read from offset 0. Tracks it only if metadata latency is high.
  public void listing(FileSystem as, Node directory) throws SkerryException, FuseException {
    if (wanted && CachedFiles.of(as).far(nodes.path(directory))) {
      forecast.listing(new Directory(as, directory.inode()));
    }
  }

  /// Called for each entry returned to the application.
  public void listed(FileSystem as, Node directory, FileStatus entry) {
    if (wanted) {
      forecast.listed(
          new Directory(as, directory.inode()), entry.name(), entry.inode(), entry.type());
    }
  }

  /// Called before a file or directory is opened for reading. Waits if the directory's listing is
  /// being prefetched.
  public void opens(FileSystem as, Node node) throws SkerryException {
    Optional<Node> parent = wanted ? nodes.parent(node) : Optional.empty();
    if (parent.isEmpty()) {
      return;
    }
    boolean directory = node.type() == FileType.DIRECTORY;
    Directory above = new Directory(as, parent.get().inode());
    for (ListingScan.Entry next :
        forecast.opens(above, node.inode(), node.type(), System.nanoTime())) {
      String path = nodes.path(parent.get(), next.name());
      if (directory) {
        list(new Directory(as, next.inode()), InodePath.of(path, next.inode()));
      } else {
        early.begin(
            as, path, nodes.ofInode(next.inode()).map(it -> it.pages().version()).orElse(0L));
      }
    }
    if (directory) {
      Optional.ofNullable(listings.get(new Directory(as, node.inode())))
          .ifPresent(CompletableFuture::join);
    }
  }

  private void list(Directory directory, String path) {
    CompletableFuture<Optional<Void>> done = PrefetchedFiles.promise();
    if (listings.size() >= MAX_LISTINGS || listings.putIfAbsent(directory, done) != null) {
      return;
    }
    Runnable list =
        () -> {
          try {
            var _ = directory.as().list(path);
          } catch (SkerryException | IllegalStateException e) {
            // The application gets the error if it lists the directory itself.
          } finally {
            var _ = listings.remove(directory);
            done.complete(Optional.empty());
          }
        };
    Thread.ofVirtual().name("prefetch-listing").start(list);
  }
}
