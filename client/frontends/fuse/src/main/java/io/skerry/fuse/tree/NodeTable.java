package io.skerry.fuse.tree;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.InodePath;
import io.skerry.client.spi.LeasedStatus;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.tree.Node.Link;
import io.skerry.proto.types.FileType;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/// Maps FUSE node IDs to inodes and their current names. Directories are addressed by inode, so
/// renames do not affect them; other nodes by parent directory and name. The table grows and
/// shrinks with the kernel's inode cache. Thread-safe.
public final class NodeTable {
  /// FUSE node ID of the mount root.
  public static final long ROOT = 1;

  /// Limit on cached lookup results. They are short-lived and larger than the nodes, of which there
  /// may be millions.
  static final int MAX_CACHED_LOOKUPS = 16_384;

  private final String rootPath;
  private final Set<String> markerNames;
  private final Map<Long, Node> byId = new HashMap<>();
  private final Map<Long, Node> byInode = new HashMap<>();
  private final Map<Link, Node> byLink = new HashMap<>();
  private final SequencedSet<Node> nodesWithCachedLookup = new LinkedHashSet<>();
  private long lastId = ROOT;
  private volatile int handovers;

  /// @param markerNames the names to record in [Node#markers]
  public NodeTable(FileStatus root, Set<String> markerNames) {
    this.markerNames = markerNames;
    rootPath = root.path();
    Node node = new Node(ROOT, root.inode(), FileType.DIRECTORY);
    node.lookups = 1;
    byId.put(ROOT, node);
    byInode.put(root.inode(), node);
  }

  /// @throws FuseException ESTALE if the node ID is unknown
  public synchronized Node node(long id) throws FuseException {
    Node node = byId.get(id);
    if (node == null) {
      throw new FuseException(Errno.ESTALE);
    }
    return node;
  }

  /// Returns the client library path of a node.
  ///
  /// @throws FuseException ESTALE if the node has no known name left
  public synchronized String path(Node node) throws FuseException {
    if (node.type() == FileType.DIRECTORY) {
      return inodePath(node);
    }
    return pathByName(node).orElseThrow(() -> new FuseException(Errno.ESTALE));
  }

  /// Returns the path through the node's most recent name.
  public synchronized Optional<String> pathByName(Node node) {
    return parent(node).map(parent -> path(parent, node.links.getLast().name()));
  }

  /// Returns the directory that contains the node's most recent name.
  public synchronized Optional<Node> parent(Node node) {
    return node.links.isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(byId.get(node.links.getLast().parent()));
  }

  /// Returns the node's most recent name, or an empty string if it has none.
  public synchronized String name(Node node) {
    return node.links.isEmpty() ? "" : node.links.getLast().name();
  }

  /// Returns the node that was last seen under a name in the same directory as `node`.
  public synchronized Optional<Node> sibling(Node node, String name) {
    return parent(node).map(parent -> byLink.get(new Link(parent.id(), name)));
  }

  /// Returns the cluster path of the mounted directory.
  public String rootPath() {
    return rootPath;
  }

  /// Returns a node's cluster path for messages, from the most recently seen names.
  public synchronized String displayPath(Node node) {
    List<Node> ancestry = ancestry(node);
    Node top = ancestry.getFirst();
    StringBuilder path =
        new StringBuilder(top.id() == ROOT ? rootPath : rootPath + "/#" + top.inode());
    ancestry.stream().skip(1).forEach(it -> path.append('/').append(it.links.getLast().name()));
    return path.toString();
  }

  /// Returns the known directories above a node, topmost first, followed by the node.
  public synchronized List<Node> ancestry(Node node) {
    SequencedSet<Node> visited = new LinkedHashSet<>(); // stale names can form a cycle
    Optional<Node> current = Optional.of(node);
    while (current.isPresent() && visited.add(current.get())) {
      current = parent(current.get());
    }
    return List.copyOf(visited.reversed());
  }

  private String inodePath(Node directory) {
    return directory.inodePath.orElseGet(() -> cacheInodePath(directory));
  }

  private synchronized String cacheInodePath(Node directory) {
    String path = inodePath(directory.inode());
    directory.inodePath = Optional.of(path);
    return path;
  }

  /// Returns the client library path of the directory with this inode ID.
  public String inodePath(long directory) {
    try {
      return InodePath.of(rootPath, directory);
    } catch (SkerryException e) {
      throw new IllegalStateException("invalid mount root path", e);
    }
  }

  /// Returns the path of an entry in a directory.
  public String path(Node parent, String name) {
    return inodePath(parent) + '/' + name;
  }

  /// Binds a name to the inode's node, creating the node if needed, and increments its lookup
  /// count.
  public Node recordLookup(Node parent, String name, FileStatus status) {
    return recordLookup(parent, name, status.inode(), status.type());
  }

  /// Like [#recordLookup(Node, String, FileStatus)], for an inode that may not be committed yet.
  public synchronized Node recordLookup(Node parent, String name, long inode, FileType type) {
    Node node = byInode.get(inode);
    if (node == null && handovers > 0) {
      // A working directory must keep its node.
      node = byLink.get(new Link(parent.id(), name));
      node = node != null && rebind(node, inode, type) ? node : null;
    }
    if (node == null || node.type() != type) {
      node = add(inode, type);
    }
    node.lookups++;
    if (node.id() != ROOT) {
      put(new Link(parent.id(), name), node);
    }
    return node;
  }

  /// Creates the node of a new file without a name, with a lookup count of one.
  public synchronized Node recordUnnamed(FileStatus status) {
    Node node = add(status.inode(), status.type());
    node.unnamed = true;
    node.lookups++;
    return node;
  }

  private Node add(long inode, FileType type) {
    Node node = new Node(++lastId, inode, type);
    node.handovers = handovers;
    byId.put(node.id(), node);
    byInode.put(inode, node);
    return node;
  }

  private void put(Link link, Node node) {
    if (!node.links.isEmpty() && node.links.getLast().equals(link)) {
      return; // fast path for almost every lookup
    }
    Node previous = byLink.get(link);
    if (previous != node) {
      remove(link);
    }
    if (node.type() == FileType.DIRECTORY) {
      // A directory has only one name, so a new name means that it was renamed.
      for (Link old : List.copyOf(node.links)) {
        if (!old.equals(link)) {
          remove(old);
        }
      }
    }
    if (node.links.remove(link)) {
      node.links.add(link);
      return;
    }
    node.unnamed = false;
    node.links.add(link);
    byLink.put(link, node);
    Node parent = byId.get(link.parent());
    if (parent != null) {
      parent.children++;
      if (markerNames.contains(link.name()) && !parent.markers.contains(link.name())) {
        Set<String> markers = new HashSet<>(parent.markers);
        markers.add(link.name());
        parent.markers = Set.copyOf(markers);
      }
    }
  }

  private void remove(Link link) {
    Node node = byLink.remove(link);
    if (node == null) {
      return;
    }
    node.links.remove(link);
    Node parent = byId.get(link.parent());
    if (parent != null) {
      parent.children--;
      dropIfUnused(parent);
    }
  }

  /// Returns how often the mount has moved to another primary.
  public int handovers() {
    return handovers;
  }

  /// Returns whether a node's inode ID belongs to the current primary.
  public boolean isCurrent(Node node) {
    return node.handovers == handovers;
  }

  /// Records a move to another primary, after which only the root is current.
  public synchronized void recordHandover(FileStatus root) {
    handovers = handovers + 1;
    byInode.clear();
    rebind(Objects.requireNonNull(byId.get(ROOT)), root);
  }

  /// Makes a directory current, if the entry that has its name at the new primary is a directory
  /// without a node.
  public synchronized void rebind(Node node, FileStatus status) {
    var _ = rebind(node, status.inode(), status.type());
  }

  private boolean rebind(Node node, long inode, FileType type) {
    if (isCurrent(node)
        || type != FileType.DIRECTORY
        || node.type() != type
        || byInode.putIfAbsent(inode, node) != null) {
      return false;
    }
    node.inode = inode;
    node.inodePath = Optional.empty();
    node.cachedLookup = Optional.empty();
    node.handovers = handovers;
    return true;
  }

  /// Records that an entry was removed.
  public synchronized void recordRemoval(Node parent, String name) {
    remove(new Link(parent.id(), name));
  }

  /// Records a rename, which replaces any existing target.
  public synchronized void recordRename(Node parent, String name, Node newParent, String newName) {
    Link source = new Link(parent.id(), name);
    Node node = byLink.get(source);
    if (node == null) {
      remove(new Link(newParent.id(), newName));
      return;
    }
    // Add the new name first: a directory without a name would be dropped together with its
    // subtree.
    put(new Link(newParent.id(), newName), node);
    if (!source.equals(new Link(newParent.id(), newName))) {
      remove(source);
    }
  }

  /// Records a `RENAME_EXCHANGE`.
  public synchronized void recordExchange(
      Node parent, String name, Node otherParent, String otherName) {
    Link link = new Link(parent.id(), name);
    Link other = new Link(otherParent.id(), otherName);
    Node first = byLink.get(link);
    Node second = byLink.get(other);
    remove(link);
    remove(other);
    if (first != null) {
      put(other, first);
    }
    if (second != null) {
      put(link, second);
    }
  }

  /// Pins a node in the table until the matching {@link #unpin}.
  public synchronized void pin(Node node) {
    node.opens++;
  }

  public synchronized void unpin(Node node) {
    node.opens--;
    dropIfUnused(node);
  }

  /// Handles FORGET: decrements the lookup count and drops the node if it is unreferenced.
  public synchronized void forget(long id, long lookups) {
    Node node = byId.get(id);
    if (node == null || id == ROOT) {
      return;
    }
    node.lookups = Math.max(0, node.lookups - lookups);
    dropIfUnused(node);
  }

  private void dropIfUnused(Node node) {
    if (node.id() == ROOT || node.lookups > 0 || node.children > 0 || node.opens > 0) {
      return;
    }
    if (byId.remove(node.id(), node)) {
      byInode.remove(node.inode(), node);
      nodesWithCachedLookup.remove(node);
      List.copyOf(node.links).forEach(this::remove);
    }
  }

  /// Caches a lookup result, evicting the oldest one if the cache is full.
  public synchronized void cacheLookup(Node node, CachedLookup lookup) {
    node.cachedLookup = Optional.of(lookup);
    nodesWithCachedLookup.addLast(node);
    if (nodesWithCachedLookup.size() > MAX_CACHED_LOOKUPS) {
      nodesWithCachedLookup.removeFirst().cachedLookup = Optional.empty();
    }
  }

  /// Returns the cached lookup result for a name if it is still valid for this caller.
  ///
  /// @param generation the current invalidation generation
  public Optional<LeasedStatus> cachedStatus(
      Node parent, String name, FileSystem caller, long generation) {
    Node node;
    synchronized (this) {
      node = byLink.get(new Link(parent.id(), name));
    }
    return node == null
        ? Optional.empty()
        : node.cachedLookup
            .filter(lookup -> lookup.parent() == parent.id() && lookup.name().equals(name))
            .filter(lookup -> lookup.isValidFor(caller, generation))
            .map(CachedLookup::result);
  }

  /// Returns the node's latest lookup result if it is still valid for this caller.
  public Optional<LeasedStatus> cachedStatus(Node node, FileSystem caller, long generation) {
    return node.cachedLookup
        .filter(lookup -> lookup.isValidFor(caller, generation))
        .map(CachedLookup::result);
  }

  /// Returns the node of an inode if the kernel references it.
  public synchronized Optional<Node> findByInode(long inode) {
    return Optional.ofNullable(byInode.get(inode)).filter(node -> node.lookups > 0);
  }

  /// Returns all nodes that the kernel references.
  public synchronized List<Node> all() {
    return byId.values().stream().filter(node -> node.lookups > 0).toList();
  }

  public synchronized int size() {
    return byId.size();
  }
}
