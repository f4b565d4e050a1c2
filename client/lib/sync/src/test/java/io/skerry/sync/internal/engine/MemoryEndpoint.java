package io.skerry.sync.internal.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.AclEntry;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Chunker;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.PieceIndex;
import io.skerry.sync.internal.endpoint.PosixMetadata;
import io.skerry.sync.internal.endpoint.Relocatable;
import io.skerry.sync.internal.endpoint.Sink;
import io.skerry.sync.internal.endpoint.Source;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.MemoryTree.Node;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// One client's access to a [MemoryTree], with fault injection. Not thread-safe.
final class MemoryEndpoint implements Endpoint, Relocatable {
  /// Runs before each call, which is named after its method or action, and as `applied` after each
  /// change, where an exception simulates a lost response.
  interface Interceptor {
    Interceptor NONE = (call, path) -> {};

    void intercept(String call, String path) throws IOException;
  }

  private record Staged(StringBuilder content, List<Layout.Segment> segments) {}

  Interceptor interceptor = Interceptor.NONE;
  final List<String> retained = new ArrayList<>();

  /// What [#readEarlier] returns, by path.
  final Map<String, String> history = new HashMap<>();

  /// File content read and written, in bytes.
  long traffic;

  /// Whether the ACLs in the tree deny this endpoint's user all access.
  boolean excluded;

  private final MemoryTree tree;
  private final Map<List<String>, Staged> staging = new HashMap<>();
  private final Random order = new Random(1);
  private long sequence;

  /// Whether files arrive long after their last write, as downloads do.
  boolean placesLate;

  private long serverRun;
  private String identity = "";

  MemoryEndpoint(MemoryTree tree) {
    this.tree = tree;
  }

  /// Runs `action` before the next call of the given name.
  void once(String name, Interceptor action) {
    interceptor =
        (call, path) -> {
          if (call.equals(name)) {
            interceptor = Interceptor.NONE;
            action.intercept(call, path);
          }
        };
  }

  @Override
  public String identity() throws IOException {
    enter("identity", "");
    if (!tree.mounted) {
      throw new IOException("the root is missing");
    }
    identity = tree.identity();
    return identity;
  }

  @Override
  public boolean isHashing() {
    return tree.isDisk;
  }

  @Override
  public Optional<String> position(String earlier) throws IOException {
    if (isHashing()) {
      return Optional.of("");
    }
    enter("position", "");
    sequence = tree.sequence();
    serverRun = tree.serverRun;
    return tree.position(earlier);
  }

  @Override
  public long serverRun() {
    return serverRun;
  }

  @Override
  public Optional<Relocatable> relocatable() {
    return tree.isDisk ? Optional.empty() : Optional.of(this);
  }

  @Override
  public boolean hasMoved() {
    return false;
  }

  @Override
  public long sequence() {
    return sequence;
  }

  @Override
  public Optional<Relocation> relocation(String earlier, String current, String position) {
    return Optional.ofNullable(tree.relocations.get(earlier))
        .filter(it -> !earlier.equals(current))
        .or(() -> tree.rollback(earlier, position).filter(it -> current.equals(tree.identity())));
  }

  @Override
  public Optional<Entry> statSnapshot(Relocation relocation, String path) throws IOException {
    enter("stat", "");
    String snapshot = relocation.snapshot();
    if (relocation.isRollback()) {
      return tree.entryIfUnchanged(path, snapshot);
    }
    return Optional.ofNullable(tree.snapshots.get(snapshot))
        .map(nodes -> nodes.getOrDefault(path, Node.ABSENT).entry());
  }

  @Override
  public Set<Long> existing(Set<Long> ids) throws IOException {
    if (!identity.equals(tree.identity())) {
      throw new IOException("the tree has moved");
    }
    return tree.subtree("").values().stream()
        .map(node -> node.entry().id())
        .filter(ids::contains)
        .collect(Collectors.toSet());
  }

  @Override
  public byte[] annotation(String directory) throws IOException {
    enter("stat", directory);
    return tree.isDirectory(directory)
        ? tree.annotations.getOrDefault(tree.entry(directory).id(), new byte[0])
        : new byte[0];
  }

  @Override
  public void setAnnotation(String directory, byte[] value) throws IOException {
    enter("stat", directory);
    require(tree.isDirectory(directory), directory);
    tree.annotate(directory, value);
  }

  @Override
  public Hints changes(String cursor) throws IOException {
    enter("changes", "");
    sequence = tree.sequence();
    serverRun = tree.serverRun;
    return tree.changes(cursor);
  }

  @Override
  public void watch(Runnable onChange) {
    throw new UnsupportedOperationException("the test starts each pass");
  }

  @Override
  public Entry stat(String path) throws IOException {
    enter("stat", path);
    assertTrue(TreePath.isValid(path), path);
    return tree.mounted ? tree.entry(path) : Entry.ABSENT;
  }

  @Override
  public Map<String, Entry> list(String directory) throws IOException {
    enter("list", directory);
    require(tree.isDirectory(directory), directory);
    checkAccess(directory);
    Map<String, Entry> entries = new TreeMap<>();
    for (String path : tree.subtree(directory).keySet()) {
      if (tree.mounted && TreePath.parent(path).equals(directory)) {
        entries.put(TreePath.name(path), tree.entry(path));
      }
    }
    return entries;
  }

  @Override
  public Collection<String> names(String directory) throws IOException {
    require(tree.isDirectory(directory), directory);
    return tree.subtree(directory).keySet().stream()
        .filter(path -> TreePath.parent(path).equals(directory))
        .map(TreePath::name)
        .toList();
  }

  /// Is no call of its own, so that it does not shift the faults that tests inject.
  @Override
  public byte[] readStart(String path, Entry expected, int length) throws IOException {
    require(expected.isFile() && tree.entry(path).sameVersion(expected), path);
    String content = tree.read(path);
    return content.substring(0, Math.min(length, content.length())).getBytes(ISO_8859_1);
  }

  @Override
  public Source open(String path, Entry expected) throws IOException {
    enter("open", path);
    require(expected.isFile() && tree.entry(path).sameVersion(expected), path);
    checkAccess(path);
    if (excluded && tree.entry(path).attributes().hasAcl()) {
      throw new IOException("denied by the ACL");
    }
    return new MemorySource(path);
  }

  @Override
  public Optional<Attributes> permissions(String path) throws IOException {
    enter("permissions", path);
    Attributes attributes = tree.entry(path).attributes();
    List<AclEntry> acl =
        List.of(
            new AclEntry(AclEntry.Tag.USER, "excluded", 0),
            new AclEntry(AclEntry.Tag.OWNING_GROUP, "", 7));
    String metadata = new PosixMetadata("", "", acl, List.of(), Map.of()).encode();
    return Optional.of(new Attributes(attributes.mode() & 0777, 0, metadata))
        .filter(key -> attributes.hasAcl());
  }

  @Override
  public int umask() {
    return tree.umask;
  }

  @Override
  public boolean isShared(String path) {
    return tree.shared;
  }

  /// Returns what a tree stores for requested attributes. An inode keeps its ACL.
  private Attributes stored(String path, Attributes wanted) {
    if (wanted.hasOwner() && !wanted.metadata().owner().isEmpty()) {
      return wanted;
    }
    boolean acl =
        wanted.hasOwner()
            ? !wanted.metadata().acl().isEmpty()
            : tree.entry(path).attributes().hasAcl();
    int kept = tree.isDisk ? 0777 : 0777 | Attributes.FROM_UMASK;
    return new Attributes((wanted.mode() & kept) | (acl ? Attributes.ACL : 0), wanted.mtime(), "");
  }

  private Node putFile(String path, String content, Attributes wanted, Layout layout) {
    boolean newInode = tree.isDisk || (wanted.hasOwner() && wanted.metadata().owner().isEmpty());
    return tree.putFile(path, content, stored(path, wanted), layout, !newInode);
  }

  @Override
  public boolean wasPlacedAfterWriting(String path) {
    return placesLate;
  }

  @Override
  public Sink create(String path, Entry expected, Attributes attributes, String tag)
      throws IOException {
    enter("create", path);
    return new MemorySink(path, expected, attributes, tag);
  }

  @Override
  public List<Outcome> apply(List<Operation> operations) {
    List<Integer> indexes = new ArrayList<>(IntStream.range(0, operations.size()).boxed().toList());
    Collections.shuffle(indexes, order);
    Outcome[] outcomes = new Outcome[operations.size()];
    for (int index : indexes) {
      Operation operation = operations.get(index);
      try {
        enter(operation.action().getClass().getSimpleName(), operation.path());
        if (operation.action() instanceof Operation.Move move) {
          enter("MoveTo", move.to());
        }
        checkCondition(operation.path(), operation.expected());
        outcomes[index] = respond(operation.path(), execute(operation));
      } catch (IOException e) {
        outcomes[index] = new Outcome.Failed(e);
      }
    }
    return List.of(outcomes);
  }

  private Node execute(Operation operation) throws IOException {
    String path = operation.path();
    Node old = tree.node(path);
    Operation.Action action = operation.action();
    if (action instanceof Operation.Write write) {
      checkReplaceable(path, operation.expected());
      String content = new String(write.content().array(), ISO_8859_1);
      traffic += content.length();
      Layout layout = tree.chunk(content.length());
      return putFile(path, content, write.attributes(), layout);
    }
    if (action instanceof Operation.Link link) {
      checkReplaceable(path, operation.expected());
      return tree.link(path, link.target(), link.attributes());
    }
    if (action instanceof Operation.MakeDirectory make) {
      assertTrue(old.entry().isAbsent(), path);
      return tree.putDirectory(path, stored(path, make.attributes()));
    }
    assertTrue(old.entry().isPresent(), path);
    if (action instanceof Operation.SetAttributes set) {
      return tree.setAttributes(path, stored(path, set.attributes()));
    }
    if (action instanceof Operation.Move move) {
      assertFalse(TreePath.isWithin(move.to(), path), "move into itself");

      if (!tree.ignoresCase || !move.to().equalsIgnoreCase(path)) {
        checkCondition(move.to(), Entry.ABSENT);
      }
      require(tree.isDirectory(TreePath.parent(move.to())), path);
      tree.rename(path, move.to());
    } else if (action instanceof Operation.Duplicate copy) {
      assertTrue(old.entry().isFile(), path);
      checkCondition(copy.to(), Entry.ABSENT);
      tree.putFile(copy.to(), old.content(), old.entry().attributes(), old.layout(), false);
    } else {
      require(tree.subtree(path).size() == 1 && hasDigest(path, operation.expected()), path);
      tree.delete(path);
    }
    return Node.ABSENT;
  }

  @Override
  public void flush() throws IOException {
    enter("flush", "");
    tree.flush();
  }

  @Override
  public Optional<byte[]> readEarlier(String path, Entry version) {
    return Optional.ofNullable(history.get(path)).map(text -> text.getBytes(ISO_8859_1));
  }

  @Override
  public void retain(String path, byte[] content) throws IOException {
    enter("retain", path);
    retained.add(new String(content, ISO_8859_1));
  }

  @Override
  public void close() {}

  private void enter(String call, String path) throws IOException {
    interceptor.intercept(call, path);
    checkAccess(TreePath.parent(path));
  }

  private Outcome.Applied respond(String path, Node node) throws IOException {
    interceptor.intercept("applied", path);
    return new Outcome.Applied(node.entry(), node.layout());
  }

  private void checkAccess(String path) throws IOException {
    for (String at = path; !at.isEmpty(); at = TreePath.parent(at)) {
      if (!tree.isReadable(at)) {
        throw new IOException("permission denied");
      }
    }
  }

  private void checkCondition(String path, Entry expected) throws IOException {
    assertTrue(TreePath.isValid(path), path);
    checkAccess(TreePath.parent(path));
    require(tree.isDirectory(TreePath.parent(path)) && tree.entry(path).matches(expected), path);
    if (tree.collides(path)) {
      throw new IOException("the name differs from another only in case");
    }
  }

  private void checkReplaceable(String path, Entry expected) throws StaleEntryException {
    assertFalse(expected.isDirectory(), path);
    require(hasDigest(path, expected), path);
  }

  private boolean hasDigest(String path, Entry expected) {
    Digest digest = expected.digest();
    return !tree.isDisk || digest == null || digest.equals(tree.node(path).layout().fingerprint());
  }

  private static void require(boolean condition, String path) throws StaleEntryException {
    if (!condition) {
      throw new StaleEntryException(path);
    }
  }

  private final class MemorySource implements Source {
    private final String path;
    private final Node opened;

    MemorySource(String path) {
      this.path = path;
      this.opened = tree.node(path);
    }

    @Override
    public Optional<Layout> layout() {
      return tree.isDisk ? Optional.empty() : Optional.of(opened.layout());
    }

    @Override
    public InputStream read(long offset, long length) throws IOException {
      enter("read", path);
      String content = (tree.isDisk ? tree.node(path) : opened).content();
      int end = (int) Math.min(content.length(), offset + length);
      String range = content.substring((int) Math.min(offset, end), end);
      traffic += range.length();
      return new ByteArrayInputStream(range.getBytes(ISO_8859_1));
    }

    @Override
    public Optional<String> identity() {
      return tree.isDisk
          ? Optional.of(opened.layout().fingerprint() + "-" + opened.entry().stamp())
          : Optional.empty();
    }

    @Override
    public void verify() throws IOException {
      enter("verify", path);
      require(!tree.isDisk || tree.entry(path).sameVersion(opened.entry()), path);
    }

    @Override
    public void close() {}
  }

  private final class MemorySink implements Sink {
    private final String path;
    private final Entry expected;
    private final Attributes attributes;
    private final List<String> key;
    private final Staged staged;
    private final long stagedIn = tree.serverRun;

    MemorySink(String path, Entry expected, Attributes attributes, String tag) {
      this.path = path;
      this.expected = expected;
      this.attributes = attributes;
      key = List.of(path, tag);
      staged =
          staging.computeIfAbsent(
              key, absent -> new Staged(new StringBuilder(), new ArrayList<>()));
      if (tag.isEmpty()) {
        staging.remove(key);
      }
    }

    @Override
    public long position() {
      return staged.content().length();
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      enter("append", path);
      traffic += length;
      staged.content().append(new String(bytes, offset, length, ISO_8859_1));
      staged.segments().addAll(tree.chunk(length).segments());
    }

    @Override
    public void skip(long length) {
      staged.content().append("\0".repeat((int) length));
      staged.segments().add(new Layout.Segment(Layout.ZEROS, 0, length));
    }

    @Override
    public boolean reuse(String from, Entry basis, PieceIndex pieces, long offset, long length)
        throws IOException {
      enter("reuse", path);
      Node node = tree.node(from);
      if (!node.entry().sameVersion(basis) || !hasDigest(from, basis)) {
        return false;
      }
      staged.content().append(node.content().substring((int) offset, (int) (offset + length)));
      long at = 0;
      for (Layout.Segment segment : node.layout().segments()) {
        long start = Math.max(at, offset);
        long end = Math.min(at + segment.length(), offset + length);
        if (start < end) {
          long inChunk = segment.offset() + start - at;
          staged.segments().add(new Layout.Segment(segment.object(), inChunk, end - start));
        }
        at += segment.length();
      }
      return true;
    }

    @Override
    public Optional<Digest> finish() {
      byte[] bytes = staged.content().toString().getBytes(ISO_8859_1);
      return tree.isDisk ? Optional.of(Chunker.split(bytes).fingerprint()) : Optional.empty();
    }

    @Override
    public Optional<Layout> layout() {
      return Optional.of(new Layout(staged.segments()));
    }

    @Override
    public Outcome.Applied commit() throws IOException {
      enter("commit", path);
      if (stagedIn != tree.serverRun) {
        throw new StaleEntryException(path); // A rollback has taken the staged file.
      }
      checkCondition(path, expected);
      checkReplaceable(path, expected);
      staging.remove(key);
      Layout layout = new Layout(staged.segments());
      String content = staged.content().toString();
      return respond(path, putFile(path, content, attributes, layout));
    }

    @Override
    public void close() {}
  }
}
