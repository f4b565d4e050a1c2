package io.skerry.sync.internal.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.skerry.client.EntrySharing;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Chunker;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.PosixMetadata;
import io.skerry.sync.internal.endpoint.Relocatable.Relocation;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.plan.Modes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// A simulated disk or cluster, as its users see it. Content is a string with one character per
/// byte. The engine accesses it through a [MemoryEndpoint]. Not thread-safe.
final class MemoryTree {
  record Node(Entry entry, String content, Layout layout) {
    static final Node ABSENT = new Node(Entry.ABSENT, "", Layout.EMPTY);
  }

  /// What a mirror or a backup has received.
  ///
  /// @param position the length of the feed at that time
  record RecoveryPoint(
      Map<String, Node> nodes, Map<Long, byte[]> annotations, long sequence, int position) {}

  private static final AtomicInteger TREES = new AtomicInteger();
  private static final AtomicLong TIME = new AtomicLong();

  final boolean isDisk;
  boolean ignoresCase;
  boolean givesHints = true;
  boolean mounted = true;

  /// Whether a share covers the tree. It reaches every entry that is not at or below a private one.
  boolean shared;

  /// False for a disk whose inode IDs include the time of creation.
  boolean reusesInodes = true;

  /// The user who creates entries; empty if the tree has no owners.
  String user = "";

  int umask = 022;

  /// Increases with each restart of a cluster.
  long serverRun = 1;

  /// By the identity of a former root.
  final Map<String, Relocation> relocations = new HashMap<>();

  final Map<String, Map<String, Node>> snapshots = new HashMap<>();

  /// By the inode of a directory, which is 0 for the root.
  final Map<Long, byte[]> annotations = new HashMap<>();

  private TreeMap<String, Node> nodes = new TreeMap<>();
  private final Set<Long> unreadable = new HashSet<>();
  private final List<TreeMap<String, Node>> unflushed = new ArrayList<>();
  private final Deque<Long> freeInodes = new ArrayDeque<>();
  private final List<String> feed = new ArrayList<>();

  /// From each length of the feed on, the indexes of the events that [#rewind] has undone.
  private final TreeMap<Integer, BitSet> undone = new TreeMap<>(Map.of(0, new BitSet()));

  private int restores;
  private int feedStart;
  private int rolledBackAt;
  private int retainedUpTo;
  private int incarnation;
  private long clock;
  private final int chunkSpace = TREES.incrementAndGet();

  private MemoryTree(boolean isDisk) {
    this.isDisk = isDisk;
  }

  /// Returns a tree that reuses inode numbers and whose stamps include the ctime.
  static MemoryTree disk() {
    return new MemoryTree(true);
  }

  /// Returns a tree whose files consist of chunks and whose changes are durable at once.
  static MemoryTree cluster() {
    return new MemoryTree(false);
  }

  Node node(String path) {
    return nodes.getOrDefault(path, Node.ABSENT);
  }

  Entry entry(String path) {
    return node(path).entry();
  }

  String read(String path) {
    return Objects.requireNonNull(nodes.get(path), path).content();
  }

  boolean isDirectory(String path) {
    return path.isEmpty() || entry(path).isDirectory();
  }

  boolean isReadable(String path) {
    return !unreadable.contains(entry(path).id());
  }

  /// Returns whether the members of a share of this tree can read a path.
  boolean isOpenToMembers(String path) {
    return path.isEmpty()
        || (!Modes.isPrivate(entry(path).attributes().mode())
            && isOpenToMembers(TreePath.parent(path)));
  }

  /// Returns whether another entry occupies the name because the tree ignores case.
  boolean collides(String path) {
    return ignoresCase
        && !nodes.containsKey(path)
        && nodes.keySet().stream().anyMatch(path::equalsIgnoreCase);
  }

  /// Returns a copy of the nodes at and below a path.
  SortedMap<String, Node> subtree(String path) {
    SortedMap<String, Node> copy = new TreeMap<>(nodes);
    copy.keySet().removeIf(other -> !TreePath.isWithin(other, path));
    return copy;
  }

  /// Returns, by path, the content of a file, `/` for a directory and `-> target` for a link.
  SortedMap<String, String> contents() {
    SortedMap<String, String> contents = new TreeMap<>();
    nodes.forEach((path, node) ->
        contents.put(
            path,
            switch (node.entry().type()) {
              case DIRECTORY -> "/";
              case LINK -> "-> " + node.entry().detail();
              default -> node.content();
            }));
    return contents;
  }

  /// Writes a file in place, creating it and its parents if necessary.
  void write(String path, String content) {
    makeDirectories(TreePath.parent(path));
    clock++;
    Attributes attributes =
        entry(path).isFile() ? entry(path).attributes() : created(0666 & ~umask);
    putFile(
        path, content, attributes.withMtime(TIME.incrementAndGet()), chunk(content.length()), true);
  }

  void makeDirectories(String path) {
    if (!isDirectory(path)) {
      makeDirectories(TreePath.parent(path));
      putDirectory(path, created(0777 & ~umask));
    }
  }

  void chmod(String path, int mode) {
    Attributes old = entry(path).attributes();
    setAttributes(path, old.withMode(mode | (old.mode() & Attributes.ACL)));
  }

  void share(String path, EntrySharing sharing) {
    Attributes old = entry(path).attributes();
    setAttributes(
        path,
        new Attributes(old.mode(), old.mtime(), old.metadata().withSharing(sharing).encode()));
  }

  /// Gives a file an ACL that denies all access to [MemoryEndpoint#excluded] users.
  void addAcl(String path) {
    Attributes old = entry(path).attributes();
    setAttributes(path, old.withMode(old.mode() | Attributes.ACL));
  }

  /// Like any new attribute of a directory, this hides from [#entryIfUnchanged] what is below it.
  void annotate(String directory, byte[] value) {
    annotations.put(entry(directory).id(), value);
    if (!directory.isEmpty() && undone.size() > 1) {
      feed.add(directory);
    }
  }

  /// Returns the attributes of a new entry of [#user].
  Attributes created(int mode) {
    return new Attributes(
        mode,
        0,
        user.isEmpty()
            ? ""
            : new PosixMetadata(user, user, List.of(), List.of(), Map.of()).encode());
  }

  Node link(String path, String target) {
    return link(path, target, created(0));
  }

  Node link(String path, String target, Attributes attributes) {
    return put(path, new Node(Entry.link(newInode(), target, attributes), "", Layout.EMPTY));
  }

  Node putDirectory(String path, Attributes attributes) {
    return put(path, new Node(Entry.directory(newInode(), attributes), "", Layout.EMPTY));
  }

  Node putFile(String path, String content, Attributes attributes, Layout chunks, boolean inPlace) {
    long id =
        inPlace && entry(path).isFile() && !entry(path).attributes().differsInOwner(attributes)
            ? entry(path).id()
            : newInode();
    Layout layout = isDisk ? Chunker.split(content.getBytes(ISO_8859_1)) : chunks;
    Entry entry = Entry.file(id, ++clock, content.length(), attributes);
    return put(path, new Node(entry, content, layout));
  }

  /// Returns the layout of newly written bytes in a cluster.
  Layout chunk(int length) {
    Digest id = new Digest(1, chunkSpace, 0, ++clock);
    return length == 0 ? Layout.EMPTY : new Layout(List.of(new Layout.Segment(id, 0, length)));
  }

  Node setAttributes(String path, Attributes attributes) {
    return put(path, withNewCtime(node(path), attributes));
  }

  /// Changes content without any trace, as a second write within one clock tick does.
  void overwriteKeepingStamp(String path, String content) {
    Layout layout = isDisk ? Chunker.split(content.getBytes(ISO_8859_1)) : node(path).layout();
    nodes.put(path, new Node(entry(path), content, layout));
  }

  /// Deletes a subtree.
  void delete(String path) {
    beginChange(path);
    subtree(path).keySet().forEach(this::unlink);
  }

  /// Renames a subtree, replacing a file or link.
  void rename(String from, String to) {
    beginChange(from);
    feed.add(to);
    SortedMap<String, Node> moved = subtree(from);
    moved.put(from, withNewCtime(node(from), entry(from).attributes()));
    nodes.keySet().removeAll(moved.keySet());
    unlink(to);
    moved.forEach((path, node) -> nodes.put(to + path.substring(from.length()), node));
  }

  void denyAccess(String path) {
    unreadable.add(entry(path).id());
    feed.add(path);
  }

  /// Makes everything readable without a hint, as a change of group membership does.
  void allowAccess() {
    unreadable.clear();
  }

  void flush() {
    unflushed.clear();
  }

  /// Undoes all but the first `surviving` unflushed changes.
  void cutPower(int surviving) {
    if (surviving < unflushed.size()) {
      nodes = unflushed.get(surviving);
    }
    flush();
    freeInodes.clear();
    trimFeed();
  }

  /// Expires all cursors.
  void trimFeed() {
    feed.add("");
    feedStart = feed.size();
  }

  /// Replaces all nodes, and the identity of the root, with a state of unknown age.
  void restore(Map<String, Node> backup) {
    incarnation++;
    replaceNodes(backup);
  }

  /// Like [#restore], so that only the feed reveals it.
  void rollBack(Map<String, Node> backup) {
    rollBack(backup, 0);
  }

  /// @param position the last position that remains valid
  void rollBack(Map<String, Node> backup, int position) {
    retainedUpTo = position;
    replaceNodes(backup);
    rolledBackAt = feedStart;
  }

  /// Returns to a backup, of which the feed tells how it relates to each position.
  ///
  /// @param restore whether the root gets another identity, unlike in a rollback of the disks
  void rewind(RecoveryPoint backup, boolean restore) {
    restores += restore ? 1 : 0;
    replaceNodes(backup.nodes());
    annotations.clear();
    annotations.putAll(backup.annotations());
    BitSet lost = eventsBefore(backup.position());
    lost.flip(0, feed.size());
    undone.put(feed.size(), lost);
  }

  private BitSet eventsBefore(int position) {
    BitSet events = new BitSet();
    events.set(0, position);
    events.andNot(Objects.requireNonNull(undone.floorEntry(position)).getValue());
    return events;
  }

  /// Returns how a [#rewind] has moved the tree since a position, if one has.
  Optional<Relocation> rollback(String earlier, String position) {
    if (position.isEmpty()
        || !earlier.split("\\.", -1)[0].equals(identity().split("\\.", -1)[0])
        || isForgotten(Integer.parseInt(position))
        || (earlier.equals(identity()) && position(position).isPresent())) {
      return Optional.empty();
    }
    BitSet common = eventsBefore(Integer.parseInt(position));
    common.and(eventsBefore(feed.size()));
    return Optional.of(
        Relocation.ofRollback(common.length(), common.cardinality(), "" + common.length()));
  }

  /// Returns the entry at a path unless it has changed since a position.
  Optional<Entry> entryIfUnchanged(String path, String position) {
    return eventsBefore(feed.size()).stream()
            .filter(it -> it >= Integer.parseInt(position))
            .anyMatch(it -> TreePath.isWithin(path, feed.get(it)))
        ? Optional.empty()
        : Optional.of(entry(path));
  }

  long sequence() {
    return eventsBefore(feed.size()).cardinality();
  }

  RecoveryPoint recoveryPoint() {
    return new RecoveryPoint(subtree(""), Map.copyOf(annotations), sequence(), feed.size());
  }

  /// Continues as a mirror that has everything.
  void switchOver() {
    failOver(
        new RecoveryPoint(subtree(""), Map.copyOf(annotations), Relocation.COMPLETE, feed.size()));
  }

  /// Continues as a mirror, with other inodes, stamps and chunks.
  void failOver(RecoveryPoint point) {
    String snapshot = "failover-" + incarnation;
    relocations.put(identity(), new Relocation("b", incarnation, point.sequence(), snapshot));
    snapshots.put(snapshot, point.nodes());
    annotations.clear();
    annotations.putAll(point.annotations());
    Map<String, Node> copies = new TreeMap<>();
    point.nodes().forEach((path, node) -> copies.put(path, mirrored(node)));
    restore(copies);
    retainedUpTo = 0;
    rolledBackAt = feedStart;
  }

  private Node mirrored(Node node) {
    Entry old = node.entry();
    long id = ++clock;
    if (annotations.containsKey(old.id())) {
      annotations.put(id, annotations.get(old.id()));
    }
    Entry copy =
        new Entry(
            old.type(),
            id,
            old.isFile() ? id : 0,
            old.size(),
            old.attributes(),
            old.detail(),
            null);
    return new Node(copy, node.content(), chunk(node.content().length()));
  }

  String identity() {
    return "root-" + incarnation + "." + restores;
  }

  Endpoint.Hints changes(String cursor) {
    int from = cursor.isEmpty() ? -1 : Integer.parseInt(cursor);
    return new Endpoint.Hints(
        givesHints && from >= feedStart
            ? new TreeSet<>(feed.subList(from, feed.size()))
            : Set.of(""),
        Integer.toString(feed.size()));
  }

  Optional<String> position(String earlier) {
    int at = earlier.isEmpty() ? 0 : Integer.parseInt(earlier);
    BitSet lost = eventsBefore(at);
    lost.andNot(eventsBefore(feed.size()));
    return isForgotten(at) || !lost.isEmpty()
        ? Optional.empty()
        : Optional.of(Integer.toString(feed.size()));
  }

  private boolean isForgotten(int position) {
    return position > retainedUpTo && position < rolledBackAt;
  }

  private void replaceNodes(Map<String, Node> backup) {
    serverRun += isDisk ? 0 : 1;
    cutPower(0);
    nodes = new TreeMap<>(backup);
  }

  private Node withNewCtime(Node node, Attributes attributes) {
    Entry old = node.entry();
    Entry entry =
        isDisk && old.isFile()
            ? Entry.file(old.id(), ++clock, old.size(), attributes)
            : old.withAttributes(attributes);
    return new Node(entry, node.content(), node.layout());
  }

  private Node put(String path, Node node) {
    beginChange(path);
    if (entry(path).id() != node.entry().id()) {
      unlink(path);
    }
    nodes.put(path, node);
    return node;
  }

  private void unlink(String path) {
    Node old = nodes.remove(path);
    if (old != null && isDisk && reusesInodes) {
      unreadable.remove(old.entry().id());
      freeInodes.push(old.entry().id());
    }
  }

  private long newInode() {
    return freeInodes.isEmpty() ? ++clock : freeInodes.pop();
  }

  private void beginChange(String path) {
    feed.add(path);
    if (isDisk) {
      unflushed.add(new TreeMap<>(nodes));
    }
  }
}
