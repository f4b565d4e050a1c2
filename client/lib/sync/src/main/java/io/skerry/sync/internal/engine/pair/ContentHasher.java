package io.skerry.sync.internal.engine.pair;

import io.skerry.sync.ConflictPolicy;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Chunker;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.PieceIndex;
import io.skerry.sync.internal.endpoint.Source;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.plan.Delta;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.ItemTree;
import io.skerry.sync.internal.plan.Move;
import io.skerry.sync.internal.plan.TextMerge;
import io.skerry.sync.internal.state.AgreedContent;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

/// Hashes files where stamps cannot tell whether their content differs, and caches the results.
/// Thread-safe.
public final class ContentHasher {
  static final int BUFFER_BYTES = 256 << 10;

  /// Sections of this size are hashed in parallel. A few pieces at each border are hashed twice.
  private static final long SECTION_BYTES = 32 << 20;

  private static final int SECTION_THREADS =
      Math.min(8, Runtime.getRuntime().availableProcessors());

  private final PairContext pair;
  private final PassTracker tracker;
  private final Map<Version, Hashed> cache = new ConcurrentHashMap<>();

  /// The content digest of a file, and its layout on its own side.
  public record Hashed(Digest digest, Layout layout) {}

  private record Version(Side side, String path, long id, long stamp) {}

  public interface BlockConsumer {
    void accept(byte[] bytes, int length) throws IOException;
  }

  public ContentHasher(PairContext pair, PassTracker tracker) {
    this.pair = pair;
    this.tracker = tracker;
  }

  public static byte[] readAll(Endpoint endpoint, String path, Entry entry) throws IOException {
    try (Source source = endpoint.open(path, entry)) {
      return readAll(source, path, entry);
    }
  }

  public static byte[] readAll(Source source, String path, Entry entry) throws IOException {
    byte[] bytes = new byte[Math.toIntExact(entry.size())];
    try (InputStream in = source.read(0, bytes.length)) {
      if (in.readNBytes(bytes, 0, bytes.length) < bytes.length) {
        throw new StaleEntryException(path);
      }
    }
    source.verify();
    return bytes;
  }

  /// Passes a byte range to `consumer`, block by block.
  public void stream(Source source, String path, long offset, long length, BlockConsumer consumer)
      throws IOException {
    byte[] buffer = new byte[(int) Math.min(length, BUFFER_BYTES)];
    try (InputStream in = source.read(offset, length)) {
      for (long left = length; left > 0; left -= buffer.length) {
        pair.parallel().checkCancelled();
        int wanted = (int) Math.min(left, buffer.length);
        if (in.readNBytes(buffer, 0, wanted) < wanted) {
          throw new StaleEntryException(path);
        }
        consumer.accept(buffer, wanted);
      }
    }
  }

  public Optional<Hashed> cached(Side side, String path, Entry entry) {
    return Optional.ofNullable(cache.get(new Version(side, path, entry.id(), entry.stamp())));
  }

  public void clearCache() {
    cache.clear();
  }

  public Hashed hash(Side side, String path, Entry entry) throws IOException {
    Optional<Hashed> known = cached(side, path, entry);
    if (known.isPresent()) {
      return known.get();
    }
    try (Source source = pair.on(side).open(path, entry)) {
      Layout pieces =
          pair.on(side).isHashing() && entry.size() > BUFFER_BYTES
              ? splitInSections(side, path, entry, source)
              : splitInOrder(side, path, entry, source);
      return remember(side, path, entry, source, pieces);
    }
  }

  /// Hashes a file in one pass, and passes each piece on as soon as it is known to be current.
  public Hashed hash(
      Side side, String path, Entry entry, Source source, Chunker.PieceConsumer consumer)
      throws IOException {
    Chunker.Input input = input(source, path, 0);
    Layout pieces =
        new Chunker()
            .read(
                (offset, target, index, count) -> {
                  input.read(offset, target, index, count);
                  source.verify();
                },
                0,
                entry.size(),
                consumer);
    return remember(side, path, entry, source, pieces);
  }

  private Hashed remember(Side side, String path, Entry entry, Source source, Layout pieces)
      throws IOException {
    Hashed hashed = new Hashed(pieces.fingerprint(), source.layout().orElse(pieces));
    source.verify();
    cache.put(new Version(side, path, entry.id(), entry.stamp()), hashed);
    return hashed;
  }

  private Layout splitInOrder(Side side, String path, Entry entry, Source source)
      throws IOException {
    Chunker chunker = new Chunker();
    stream(
        source,
        path,
        0,
        entry.size(),
        (bytes, length) -> {
          chunker.write(bytes, 0, length);
          if (!pair.on(side).isHashing()) {
            tracker.transfer(side.other(), length);
          }
        });
    return chunker.finish();
  }

  /// Splits each section as if it were a file, and then repairs the cut points at the borders.
  private Layout splitInSections(Side side, String path, Entry entry, Source source)
      throws IOException {
    PieceIndex earlier = new PieceIndex(pair.state().content(path).on(side));
    List<Long> offsets =
        LongStream.iterate(0, at -> at < entry.size(), at -> at + SECTION_BYTES).boxed().toList();
    List<Layout> sections =
        pair.parallel()
            .map(
                offsets,
                SECTION_THREADS,
                offset -> {
                  long length = Math.min(SECTION_BYTES, entry.size() - offset);
                  try (Source own = pair.on(side).open(path, entry)) {
                    return new Chunker(earlier)
                        .read(input(own, path, 0), offset, length, (piece, at, bytes, index) -> {});
                  }
                });
    if (sections.size() == 1) {
      return sections.get(0);
    }
    Chunker whole = new Chunker();
    for (int i = 0; i < sections.size(); i++) {
      Layout section = sections.get(i);
      whole.append(input(source, path, offsets.get(i)), new PieceIndex(section), 0, section.size());
    }
    return whole.finish();
  }

  /// Returns the part of a source that starts at byte `origin`.
  private Chunker.Input input(Source source, String path, long origin) {
    return (offset, target, index, count) -> {
      pair.parallel().checkCancelled();
      try (InputStream in = source.read(origin + offset, count)) {
        if (in.readNBytes(target, index, count) < count) {
          throw new StaleEntryException(path);
        }
      }
    };
  }

  /// Adds the digests that the planner needs. An unreadable file becomes UNKNOWN.
  public ItemTree withDigests(ItemTree tree) throws IOException {
    List<Item> items =
        tree.all().stream()
            .map(item -> inheritDigest(inheritDigest(item, Side.LOCAL), Side.REMOTE))
            .toList();
    for (Side side : Side.values()) {
      List<Item> wanted = new ArrayList<>();
      List<Item> result = new ArrayList<>();
      items.forEach(item -> (needsDigest(item, side) ? wanted : result).add(item));
      tracker.expect(wanted.size(), wanted.stream().mapToLong(item -> item.on(side).size()).sum());
      result.addAll(
          pair.parallel().map(wanted, pair.threads(side), item -> withDigest(item, side)));
      items = result;
    }
    return new ItemTree(items);
  }

  private static Item inheritDigest(Item item, Side side) {
    Entry agreed = item.base().on(side);
    return agreed.isFile() && item.on(side).sameVersion(agreed)
        ? item.with(side, item.on(side).withDigest(agreed.digest()))
        : item;
  }

  private boolean needsDigest(Item item, Side side) {
    Entry entry = item.on(side);
    if (!entry.isFile() || entry.digest() != null) {
      return false;
    }
    boolean contested = item.changed(side.other());
    return (mayEqual(entry, item.base().on(side)) && (contested || pair.on(side).isHashing()))
        || (mayEqual(entry, item.on(side.other())) && contested);
  }

  private static boolean mayEqual(Entry file, Entry other) {
    return other.isFile() && other.size() == file.size();
  }

  private Item withDigest(Item item, Side side) throws IOException {
    Entry entry = item.on(side);
    try {
      return item.with(side, entry.withDigest(hash(side, item.path(), entry).digest()));
    } catch (IOException e) {
      return item.with(side, tracker.unreadable(item.path(), e));
    } finally {
      tracker.advance(1, entry.size());
    }
  }

  /// Returns whether a moved file has content in common with the base. Disks reuse inode numbers.
  public boolean confirms(Move move) throws IOException {
    Side side = move.target().other();
    Entry entry = move.to().on(side);
    Entry agreed = move.from().base().on(side);
    if (!entry.isFile() || entry.sameVersion(agreed) || !pair.on(side).isHashing()) {
      return true;
    }
    try {
      Hashed hashed = hash(side, move.to().path(), entry);
      return hashed.digest().equals(agreed.digest())
          || Delta.between(pair.state().content(move.from().path()).on(side), hashed.layout())
              .stream()
              .anyMatch(range -> range.origin() == Delta.Origin.BASIS);
    } catch (IOException e) {
      pair.describe(move.to().path(), e);
      return false;
    }
  }

  /// Returns what the base should record for an item whose sides have equal content.
  public AgreedContent agreedContent(Item item) throws IOException {
    if (!item.on(Side.LOCAL).isFile()) {
      return AgreedContent.NONE;
    }
    AgreedContent content =
        item.changed(Side.LOCAL)
            ? AgreedContent.NONE.withText(readText(item, item.on(Side.LOCAL)))
            : pair.state().content(item.path());
    for (Side side : Side.values()) {
      content =
          content.with(
              side,
              cached(side, item.path(), item.on(side))
                  .map(Hashed::layout)
                  .orElse(content.on(side)));
    }
    return content;
  }

  /// Reads the local file if the base should retain it for merges.
  public Optional<byte[]> readText(Item item, Entry local) throws IOException {
    try {
      return wantsText(item, local.size())
          ? text(item, readAll(pair.local(), item.path(), local))
          : Optional.empty();
    } catch (IOException e) {
      pair.describe(item.path(), e);
      return Optional.empty(); // A later merge falls back to keeping both versions.
    }
  }

  /// Returns `content` if the base should retain it for merges.
  public Optional<byte[]> text(Item item, byte[] content) {
    return wantsText(item, content.length) && TextMerge.isText(content)
        ? Optional.of(content)
        : Optional.empty();
  }

  /// Returns the content of a file's base: the retained text or, for a merge policy that was chosen
  /// later, the version in the remote side's history.
  public Optional<byte[]> ancestor(Item item) throws IOException {
    Optional<byte[]> retained = pair.state().content(item.path()).text();
    Entry agreed = item.base().remote();
    if (retained.isPresent() || !agreed.isFile() || agreed.size() > TextMerge.MAX_BYTES) {
      return retained;
    }
    Optional<byte[]> earlier = pair.remote().readEarlier(item.path(), agreed);
    tracker.transfer(Side.LOCAL, earlier.isPresent() ? agreed.size() : 0);
    return earlier.filter(bytes -> Chunker.split(bytes).fingerprint().equals(agreed.digest()));
  }

  /// Without a merge policy, only the files that have changed are retained. Most never do.
  private boolean wantsText(Item item, long size) {
    return size <= TextMerge.MAX_BYTES
        && (pair.options().conflicts().apply(item.path()) == ConflictPolicy.MERGE
            || (pair.local().isHashing() && item.hasBase()));
  }
}
