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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Observes listings and opens, and prefetches the files and directories predicted to be opened
/// next. Thread-safe.
public final class Prefetcher {
  private static final int MAX_LISTINGS = 2 * AccessPredictor.MAX_DIRECTORY_DEPTH;

  private final NodeTable nodes;
  private final PrefetchedFiles prefetched;
  private final boolean enabled;
  private final AccessPredictor<Directory> predictor = new AccessPredictor<>();

  /// Listings currently being loaded into the metadata cache.
  private final Map<Directory, CompletableFuture<?>> listings = new ConcurrentHashMap<>();

  /// Keyed per user, so that one user's listing never triggers requests on behalf of another.
  private record Directory(FileSystem userFiles, long inode) {}

  public Prefetcher(NodeTable nodes, PrefetchedFiles prefetched, boolean enabled) {
    this.nodes = nodes;
    this.prefetched = prefetched;
    this.enabled = enabled;
  }

  /// Called when a directory is read from offset 0. Tracks it only if metadata latency is high.
  public void onListingStart(FileSystem userFiles, Node directory)
      throws SkerryException, FuseException {
    if (enabled && CachedFiles.of(userFiles).isHighLatency(nodes.path(directory))) {
      predictor.onListingStart(new Directory(userFiles, directory.inode()));
    }
  }

  /// Called for each entry returned to the application.
  public void onEntryListed(FileSystem userFiles, Node directory, FileStatus entry) {
    if (enabled) {
      predictor.onEntryListed(
          new Directory(userFiles, directory.inode()), entry.name(), entry.inode(), entry.type());
    }
  }

  /// Called before a file or directory is opened for reading. Waits if the directory's listing is
  /// being prefetched.
  public void beforeOpen(FileSystem userFiles, Node node) throws SkerryException {
    Optional<Node> parent = enabled ? nodes.parent(node) : Optional.empty();
    if (parent.isEmpty()) {
      return;
    }
    boolean directory = node.type() == FileType.DIRECTORY;
    Directory parentKey = new Directory(userFiles, parent.get().inode());
    List<PrefetchedFiles.Candidate> files = new ArrayList<>();
    for (ListingScan.Entry next :
        predictor.onOpen(parentKey, node.inode(), node.type(), System.nanoTime())) {
      String path = nodes.path(parent.get(), next.name());
      if (directory) {
        prefetchListing(new Directory(userFiles, next.inode()), InodePath.of(path, next.inode()));
      } else {
        files.add(
            new PrefetchedFiles.Candidate(
                path, nodes.findByInode(next.inode()).map(it -> it.pages().version()).orElse(0L)));
      }
    }
    prefetched.start(userFiles, files);
    if (directory) {
      Optional.ofNullable(listings.get(new Directory(userFiles, node.inode())))
          .ifPresent(CompletableFuture::join);
    }
  }

  private void prefetchListing(Directory directory, String path) {
    CompletableFuture<Optional<Void>> done = PrefetchedFiles.futureWithTimeout();
    if (listings.size() >= MAX_LISTINGS || listings.putIfAbsent(directory, done) != null) {
      return;
    }
    Runnable task =
        () -> {
          try {
            var _ = directory.userFiles().list(path);
          } catch (SkerryException | IllegalStateException e) {
            // The application gets the error if it lists the directory itself.
          } finally {
            var _ = listings.remove(directory);
            done.complete(Optional.empty());
          }
        };
    Thread.ofVirtual().name("prefetch-listing").start(task);
  }
}
