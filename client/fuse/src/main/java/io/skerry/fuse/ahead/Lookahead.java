package io.skerry.fuse.ahead;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.SkerryException;
import io.skerry.fuse.protocol.FuseFailure;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.FileType;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Is told what programs list and open, and asks for what they will want next. Only for the user
/// whose identity connects: for others the library keeps nothing.
public final class Lookahead {
  private static final int LISTINGS_MAX = 2 * Pace.WIDTH_MAX;

  private final NodeTable nodes;
  private final EarlyOpens early;
  private final Optional<FileSystem> own;
  private final Forecast forecast = new Forecast();

  /// Those that are on their way into the library's memory, by their paths.
  private final Map<String, CompletableFuture<?>> listings = new ConcurrentHashMap<>();

  /// @param own empty: nothing is asked ahead
  public Lookahead(NodeTable nodes, EarlyOpens early, Optional<FileSystem> own) {
    this.nodes = nodes;
    this.early = early;
    this.own = own;
  }

  private boolean serves(FileSystem as) {
    return own.isPresent() && own.get() == as;
  }

  /// A program reads a directory from its beginning.
  public void listing(FileSystem as, Node directory) throws SkerryException, FuseFailure {
    if (serves(as) && as.kept().far(nodes.path(directory))) {
      forecast.listing(directory.inode());
    }
  }

  /// It is given an entry.
  public void listed(FileSystem as, Node directory, FileStatus entry) {
    if (serves(as)) {
      forecast.listed(directory.inode(), entry.name(), entry.inode(), entry.type());
    }
  }

  /// Before a file or a directory is opened for reading. Waits for a listing that is on its way.
  public void opens(FileSystem as, Node node) throws SkerryException, FuseFailure {
    Optional<Node> parent = serves(as) ? nodes.parent(node) : Optional.empty();
    if (parent.isEmpty()) {
      return;
    }
    boolean directory = node.type() == FileType.DIRECTORY;
    long above = parent.get().inode();
    for (Run.Entry next : forecast.opens(above, node.inode(), node.type(), System.nanoTime())) {
      String path = nodes.path(parent.get(), next.name());
      if (directory) {
        list(as, FileSystem.byNumber(path, next.inode()));
      } else {
        early.begin(as, path, nodes.ofInode(next.inode()).map(Node::pagesVersion).orElse(0L));
      }
    }
    if (directory) {
      Optional.ofNullable(listings.get(nodes.path(node))).ifPresent(CompletableFuture::join);
    }
  }

  private void list(FileSystem as, String path) {
    CompletableFuture<Optional<Void>> done = EarlyOpens.promise();
    if (listings.size() >= LISTINGS_MAX || listings.putIfAbsent(path, done) != null) {
      return;
    }
    Runnable list =
        () -> {
          try {
            var _ = as.list(path);
          } catch (SkerryException | IllegalStateException e) {
            // The program hears why if it gets there.
          } finally {
            var _ = listings.remove(path);
            done.complete(Optional.empty());
          }
        };
    Thread.ofVirtual().name("list-ahead").start(list);
  }
}
