package io.skerry.fuse.ops;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.NamespaceSite;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.Operation;
import io.skerry.fuse.protocol.Reply;
import io.skerry.fuse.protocol.RequestHandler;
import io.skerry.fuse.protocol.RequestHeader;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.util.function.Consumer;

/// Continues a mount at the new primary of a mirror (ADR 0053). Inode IDs differ there, so
/// directories are resolved again by name. Other nodes become stale: the kernel looks up their
/// names again, and descriptors that are open fail. Thread-safe.
public final class HandoverHandler implements RequestHandler {
  private final FileSystem files;
  private final RequestDispatcher dispatcher;
  private final RequestHandler next;
  private final NodeTable nodes;
  private volatile Consumer<NamespaceSite> listener = _ -> {};
  private volatile NamespaceSite site;

  /// The mounted directory at the cluster that serves it.
  public record Root(NamespaceSite site, FileStatus status) {
    /// @param files a view that follows mirrors
    public static Root find(FileSystem files, String path) throws SkerryException {
      while (true) {
        NamespaceSite site = NamespaceSite.of(files, path);
        try {
          FileStatus status = site.files().stat(path);
          if (!status.isDirectory()) {
            throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, path);
          }
          return new Root(site, status);
        } catch (SkerryException e) {
          if (e.errorCode() != ErrorCode.MOVED || site.isCurrent()) {
            throw e;
          }
        }
      }
    }
  }

  /// @param files a view that follows mirrors
  /// @param site the one that `dispatcher` uses
  /// @param next `dispatcher`, or a handler in front of it
  public HandoverHandler(
      FileSystem files, NamespaceSite site, RequestDispatcher dispatcher, RequestHandler next) {
    this.files = files;
    this.site = site;
    this.dispatcher = dispatcher;
    this.next = next;
    this.nodes = dispatcher.nodes();
  }

  /// Sets the action that runs before the first request goes to a new primary.
  public void onHandover(Consumer<NamespaceSite> action) {
    listener = action;
  }

  @Override
  public void init(boolean directIoMmap) {
    next.init(directIoMmap);
  }

  @Override
  public boolean leasesListings() {
    return next.leasesListings();
  }

  @Override
  public void handle(RequestHeader header, Operation operation, Reply reply) throws FuseException {
    switch (operation) {
      // These must release their resources, and report lost writes themselves.
      case Operation.Flush _, Operation.Release _, Operation.ReleaseDirectory _ ->
          next.handle(header, operation, reply);
      case Operation.OnHandle _, Operation.ReadDirectory _ -> {
        var _ = prepare(header, operation);
        next.handle(header, operation, reply);
      }
      case Operation.OnNode _, Operation.StatFileSystem _ ->
          repeatIfMoved(header, operation, reply);
      case Operation.OnMount _ -> next.handle(header, operation, reply);
    }
  }

  /// A request whose outcome is unknown fails with EIO, and is not repeated.
  private void repeatIfMoved(RequestHeader header, Operation operation, Reply reply)
      throws FuseException {
    while (true) {
      NamespaceSite used = prepare(header, operation);
      try {
        next.handle(header, operation, reply);
        return;
      } catch (FuseException e) {
        if (e.errno() != Errno.ESTALE || used.isCurrent()) {
          throw e;
        }
      }
    }
  }

  /// Returns the site at which the request's nodes are now known.
  private NamespaceSite prepare(RequestHeader header, Operation operation) throws FuseException {
    while (true) {
      NamespaceSite used = site;
      try {
        if (!used.isCurrent()) {
          follow(used, Root.find(files, nodes.rootPath()));
          continue;
        }
        if (nodes.handovers() > 0) {
          resolve(header, header.node());
          switch (operation) {
            case Operation.Rename rename -> resolve(header, rename.newParent());
            case Operation.Link link -> resolve(header, link.existing());
            default -> {}
          }
        }
        return used;
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.MOVED || used.isCurrent()) {
          throw dispatcher.toFuseException(operation, e);
        }
      }
    }
  }

  private synchronized void follow(NamespaceSite former, Root root) {
    if (site.equals(former)) {
      listener.accept(root.site());
      nodes.recordHandover(root.status());
      dispatcher.callers.setMountFiles(root.site().files());
      site = root.site();
    }
  }

  /// @throws FuseException ESTALE unless the node is current, or a directory whose name exists
  private void resolve(RequestHeader header, long id) throws SkerryException, FuseException {
    Node node = nodes.node(id);
    if (nodes.isCurrent(node)) {
      return;
    }
    for (Node ancestor : nodes.ancestry(node)) {
      if (node.type() == FileType.DIRECTORY
          && !nodes.isCurrent(ancestor)
          && nodes.parent(ancestor).filter(nodes::isCurrent).isPresent()) {
        try {
          String path = nodes.pathByName(ancestor).orElseThrow(HandoverHandler::stale);
          nodes.rebind(ancestor, dispatcher.callers.files(header).stat(path));
        } catch (SkerryException e) {
          if (e.errorCode() != ErrorCode.NOT_FOUND) {
            throw e;
          }
        }
      }
    }
    if (!nodes.isCurrent(node)) {
      throw stale();
    }
  }

  private static FuseException stale() {
    return new FuseException(Errno.ESTALE);
  }
}
