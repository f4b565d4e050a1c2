package io.skerry.fuse.tree;

import io.skerry.fuse.protocol.NodeAttributes;
import io.skerry.proto.types.FileType;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// A file, directory or link that the kernel knows by a number. Belongs to a {@link NodeTable},
/// which alone changes it.
public final class Node {
  private final long id;
  private final long inode;
  private final FileType type;

  /// Names that led here, the newest last.
  final SequencedSet<Link> links = new LinkedHashSet<>();

  /// Until when the kernel was last allowed to answer with its attributes; of System.nanoTime.
  private volatile long keptUntilNanos = System.nanoTime();

  private long allowed;
  private long takenBack;

  volatile Optional<CachedLookup> known = Optional.empty();

  /// Of a directory, once it was needed: every name in it begins so.
  volatile Optional<String> byNumber = Optional.empty();

  /// Most nodes are never opened.
  private @Nullable PageCacheState pages;

  private volatile Optional<NodeAttributes> told = Optional.empty();

  private int mappers;
  private int walks;
  private int searches;

  long lookups;
  int children;
  int opens;

  Node(long id, long inode, FileType type) {
    this.id = id;
    this.inode = inode;
    this.type = type;
  }

  /// A name in a directory. Ordered, so that maps stay fast with names that were chosen to collide.
  record Link(long parent, String name) implements Comparable<Link> {
    private static final long GOLDEN = 0x9e3779b97f4a7c15L;

    /// Knuth's multiplicative hashing: with that of a record, t1/f20 and t2/f10 have the same.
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

  public long keptUntilNanos() {
    return keptUntilNanos;
  }

  /// The kernel may answer with its attributes until then.
  public synchronized void keptUntil(long nanos) {
    keptUntilNanos = nanos;
    allowed++;
  }

  /// How often it was allowed that; empty if all of it has been taken back.
  public synchronized OptionalLong allowed() {
    return allowed == takenBack ? OptionalLong.empty() : OptionalLong.of(allowed);
  }

  /// What it was {@link #allowed} so often holds no more.
  public synchronized void takenBack(long times) {
    takenBack = Math.max(takenBack, times);
  }

  /// Counts that a path has led through here.
  ///
  /// @return whether so many have
  public synchronized boolean walked(int times) {
    walks = Math.min(times, walks + 1);
    return walks == times;
  }

  /// Counts that a name was looked up in here.
  public synchronized void searched() {
    searches++;
  }

  /// That count; it wraps around.
  public synchronized int searches() {
    return searches;
  }

  /// The count of paths begins anew.
  public synchronized void forgetWalks() {
    walks = 0;
  }

  /// The kernel is told these. They are kept of what programs can have open though the service
  /// holds nothing for them.
  public void told(NodeAttributes attributes) {
    if (type == FileType.DIRECTORY || type == FileType.FIFO) {
      told = Optional.of(attributes);
    }
  }

  /// What the kernel was told last; empty unless it is a directory or a fifo.
  public Optional<NodeAttributes> told() {
    return told;
  }

  /// What the kernel keeps of its content.
  public synchronized PageCacheState pages() {
    if (pages == null) {
      pages = new PageCacheState();
    }
    return pages;
  }

  /// Handles through which it may be mapped for writing. The kernel does not tell of mappings, and
  /// sends what is changed in one when it likes, at the latest before the handle ends.
  public synchronized int mappers() {
    return mappers;
  }

  /// Such handles were opened, or ended if the number is negative.
  public synchronized void addMappers(int number) {
    mappers += number;
  }

  /// By which the kernel knows it.
  public long id() {
    return id;
  }

  /// By which the cluster knows it.
  public long inode() {
    return inode;
  }

  public FileType type() {
    return type;
  }
}
