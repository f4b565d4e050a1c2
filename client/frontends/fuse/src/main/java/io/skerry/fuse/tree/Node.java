package io.skerry.fuse.tree;

import io.skerry.client.FileStatus;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.NodeAttributes;
import io.skerry.proto.types.FileType;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An inode that the kernel references by FUSE node ID. Its links and reference counts are modified
/// only by the owning {@link NodeTable}.
public final class Node {
  private final long id;
  private final FileType type;

  volatile long inode;

  /// The value of [NodeTable#handovers] for which `inode` is valid.
  volatile int handovers;

  /// Known names of this node, most recently looked up last.
  final SequencedSet<Link> links = new LinkedHashSet<>();

  volatile boolean unnamed;

  /// Expiry of the attributes last cached by the kernel, in `System.nanoTime` time.
  private volatile long cachedUntilNanos = System.nanoTime();

  private long grants;
  private long revokedGrants;

  volatile Optional<CachedLookup> cachedLookup = Optional.empty();

  /// Lazily computed inode path of a directory: the prefix of its children's paths.
  volatile Optional<String> inodePath = Optional.empty();

  /// Created lazily, since most nodes are never opened.
  private @Nullable PageCacheState pages;

  private volatile Optional<NodeAttributes> reportedAttributes = Optional.empty();

  /// Written under the lock of the table.
  volatile Set<String> markers = Set.of();

  private int mappableHandles;
  private int walks;
  private int childLookups;

  long lookups;
  int children;
  int opens;

  Node(long id, long inode, FileType type) {
    this.id = id;
    this.inode = inode;
    this.type = type;
  }

  /// Returns whether this file was created with `O_TMPFILE` and has not been linked.
  public boolean isUnnamed() {
    return unnamed;
  }

  /// A directory entry. Comparable so that hash maps stay fast under deliberate collisions.
  record Link(long parent, String name) implements Comparable<Link> {
    private static final long GOLDEN = 0x9e3779b97f4a7c15L;

    /// Knuth's multiplicative hash. With the default record hash, t1/f20 and t2/f10 collide.
    @Override
    public int hashCode() {
      return (int) (((parent * GOLDEN + name.hashCode()) * GOLDEN) >>> Integer.SIZE);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Link link && parent == link.parent && name.equals(link.name);
    }

    @Override
    public int compareTo(Link other) {
      int order = Long.compare(parent, other.parent);
      return order != 0 ? order : name.compareTo(other.name);
    }
  }

  public long cachedUntilNanos() {
    return cachedUntilNanos;
  }

  /// Records that the kernel may cache the attributes until `nanos`.
  public synchronized void grantCaching(long nanos) {
    cachedUntilNanos = nanos;
    grants++;
  }

  /// Returns the sequence number of the latest caching grant, or empty if all grants have been
  /// revoked.
  public synchronized OptionalLong latestGrant() {
    return grants == revokedGrants ? OptionalLong.empty() : OptionalLong.of(grants);
  }

  /// Marks the grants up to a value returned by {@link #latestGrant} as revoked.
  public synchronized void revokeGrants(long upTo) {
    revokedGrants = Math.max(revokedGrants, upTo);
  }

  /// Counts a path walk through this node.
  ///
  /// @return whether the count has reached `threshold`
  public synchronized boolean recordWalk(int threshold) {
    walks = Math.min(threshold, walks + 1);
    return walks == threshold;
  }

  /// Counts a lookup in this directory.
  public synchronized void recordChildLookup() {
    childLookups++;
  }

  /// Returns the number of lookups in this directory, which may wrap around.
  public synchronized int childLookups() {
    return childLookups;
  }

  public synchronized void resetWalks() {
    walks = 0;
  }

  /// Saves the attributes reported for a directory or FIFO. These can be open without an open-file
  /// lease, so the metadata service does not retain them after deletion.
  public void reportedAttributes(NodeAttributes attributes) {
    if (type == FileType.DIRECTORY || type == FileType.FIFO) {
      reportedAttributes = Optional.of(attributes);
    }
  }

  /// Returns the last reported attributes; empty unless this is a directory or FIFO.
  public Optional<NodeAttributes> reportedAttributes() {
    return reportedAttributes;
  }

  /// Returns the state of the kernel's page cache for this file.
  public synchronized PageCacheState pages() {
    if (pages == null) {
      pages = new PageCacheState();
    }
    return pages;
  }

  /// Returns the number of handles that permit a writable mapping. The kernel does not report
  /// mappings, and may write their dirty pages back at any time until the handle is released.
  public synchronized int mappableHandles() {
    return mappableHandles;
  }

  /// Adjusts {@link #mappableHandles} when a handle is opened or released.
  public synchronized void addMappableHandles(int delta) {
    mappableHandles += delta;
  }

  /// Returns the table's marker names that this directory has or once had, as far as the kernel has
  /// seen them. A removal does not count, because a program may already have acted on the name.
  public Set<String> markers() {
    return markers;
  }

  /// Returns the FUSE node ID.
  public long id() {
    return id;
  }

  /// Returns the cluster's inode ID.
  public long inode() {
    return inode;
  }

  /// @throws FuseException ESTALE if the status belongs to another file
  public void requireSameInode(FileStatus status) throws FuseException {
    if (status.inode() != inode) {
      throw new FuseException(Errno.ESTALE);
    }
  }

  public FileType type() {
    return type;
  }
}
