package io.skerry.sync.internal.engine.move;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Source;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.pair.ContentHasher;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.TextMerge;
import io.skerry.sync.internal.state.AgreedContent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Finds the changed entries of one side to which a file may have been moved, by the evidence that
/// Git uses for renames and by inode. Content is read only when it is needed. Not thread-safe.
public final class Destinations {
  /// Limits the text that is read to compare lines. Each file counts with a minimum size.
  private static final long MAX_TEXT_BYTES = 16 << 20;

  private static final long MIN_COST_BYTES = 4 << 10;

  private final PairContext pair;
  private final ContentHasher reader;
  private final Side side;
  private final Predicate<Item> suspect;
  private final List<Item> unreadable = new ArrayList<>();
  private final List<Item> newInodes = new ArrayList<>();
  private final Map<Long, Item> byInode = new HashMap<>();
  private final Map<Long, Item> byTime = new HashMap<>();
  private final Map<String, Item> byName = new HashMap<>();
  private final Map<String, Item> byLinkTarget = new HashMap<>();
  private final Map<Long, List<Item>> bySize = new HashMap<>();
  private final Map<Long, Map<Optional<Digest>, Item>> byDigest = new HashMap<>();
  private final Map<Digest, Item> byChunk = new HashMap<>();
  private final Map<String, Item> byLine = new HashMap<>();
  private long textBytes;
  private boolean indexed;

  /// @param suspect selects the files that count as similar if an unreadable file prevents the
  ///   comparison
  public Destinations(
      PairContext pair,
      ContentHasher reader,
      Side side,
      Collection<Item> changed,
      Predicate<Item> suspect) {
    this.suspect = suspect;
    this.pair = pair;
    this.reader = reader;
    this.side = side;
    for (Item item : changed) {
      Entry entry = item.on(side);
      Entry agreed = item.base().on(side);
      if (entry.isPresent() && (entry.id() != agreed.id() || entry.type() != agreed.type())) {
        byInode.putIfAbsent(entry.id(), item);
        if (!entry.isDirectory()) {
          newInodes.add(item);
          byName.putIfAbsent(name(item), item);
        }
      }
      if (entry.type() == Entry.Type.LINK) {
        byLinkTarget.putIfAbsent(entry.detail(), item);
      } else if (entry.size() > 0) {
        byTime.putIfAbsent(entry.attributes().mtime(), item);
        bySize.computeIfAbsent(entry.size(), size -> new ArrayList<>()).add(item);
      }
    }
  }

  private static String name(Item item) {
    return TreePath.name(item.path()).toLowerCase(Locale.ROOT);
  }

  /// Returns the entry that has the inode of an item's base.
  public Optional<Item> withInode(Item from) {
    Entry agreed = from.base().on(side);
    return Optional.ofNullable(byInode.get(agreed.id()))
        .filter(to -> agreed.id() != 0 && to.on(side).type() == agreed.type());
  }

  /// Returns a file with the size and time of a base, which a copy or a failover keeps.
  Optional<Item> resembling(Item from) {
    Entry agreed = from.base().on(side);
    return !agreed.hasCoarseTime()
        ? Optional.ofNullable(byTime.get(agreed.attributes().mtime()))
            .filter(it -> it.on(side).resembles(agreed))
        : Optional.empty();
  }

  /// Returns a file that has the content of an item's base, or has its size and is unreadable.
  private Optional<Item> withContent(Item from) throws IOException {
    Entry agreed = from.base().on(side);
    if (agreed.type() == Entry.Type.LINK) {
      return Optional.ofNullable(byLinkTarget.get(agreed.detail()));
    }
    Map<Optional<Digest>, Item> known =
        byDigest.computeIfAbsent(agreed.size(), key -> new HashMap<>());
    if (known.isEmpty()) {
      for (Item item : bySize.getOrDefault(agreed.size(), List.of())) {
        try {
          known.putIfAbsent(
              Optional.of(reader.hash(side, item.path(), item.on(side)).digest()), item);
        } catch (IOException e) {
          pair.describe(item.path(), e);
          known.putIfAbsent(Optional.empty(), item);
        }
      }
    }
    return Optional.ofNullable(known.get(Optional.ofNullable(agreed.digest())))
        .or(() -> Optional.ofNullable(known.get(Optional.<Digest>empty())));
  }

  /// Returns a new file with the same name in any directory.
  Optional<Item> withName(Item from) {
    return Optional.ofNullable(byName.get(name(from)))
        .filter(key -> !from.base().on(side).isDirectory());
  }

  /// Returns files with the content of an item's base, and new ones with a chunk of it or half of
  /// its lines.
  public Set<Item> similarTo(Item from) throws IOException {
    Set<Item> found = new LinkedHashSet<>();
    withContent(from).ifPresent(found::add);
    if (newInodes.isEmpty() || !from.base().on(side).isFile()) {
      return found;
    }
    index();
    found.addAll(unreadable);
    AgreedContent content = pair.state().content(from.path());
    content.on(side).segments().stream()
        .filter(segment -> !segment.object().equals(Layout.ZEROS))
        .flatMap(segment -> Optional.ofNullable(byChunk.get(segment.object())).stream())
        .findFirst()
        .ifPresent(found::add);
    Optional<byte[]> text = content.text().isPresent() ? content.text() : readOther(from);
    if (text.isEmpty()) {
      byLine.values().stream()
          .filter(suspect)
          .distinct()
          .limit(MoveGuard.MAX_DESTINATIONS)
          .forEach(found::add);
      return found;
    }
    List<String> lines = lines(text.get());
    List<Item> sharing =
        lines.stream().flatMap(line -> Optional.ofNullable(byLine.get(line)).stream()).toList();
    if (2 * sharing.size() >= lines.size()) {
      found.addAll(sharing);
    }
    return found;
  }

  /// Reads the version that the other side still has, or no bytes if it is not worth comparing.
  /// Returns empty if it is unreadable.
  private Optional<byte[]> readOther(Item item) throws IOException {
    Entry entry = item.on(side.other());
    try {
      if (!byLine.isEmpty() && entry.isFile() && isWithinBudget(entry)) {
        return Optional.of(ContentHasher.readAll(pair.on(side.other()), item.path(), entry));
      }
      return Optional.of(new byte[0]);
    } catch (IOException e) {
      pair.describe(item.path(), e);
      return Optional.empty();
    }
  }

  private boolean isWithinBudget(Entry file) {
    if (file.size() > TextMerge.MAX_BYTES || textBytes >= MAX_TEXT_BYTES) {
      return false;
    }
    textBytes += Math.max(file.size(), MIN_COST_BYTES);
    return true;
  }

  private void index() throws IOException {
    for (Item item : indexed ? List.<Item>of() : newInodes) {
      Entry entry = item.on(side);
      if (entry.size() == 0) {
        continue;
      }
      try (Source source = pair.on(side).open(item.path(), entry)) {
        Optional<Layout> stored = source.layout();
        Layout layout =
            stored.isPresent() ? stored.get() : reader.hash(side, item.path(), entry).layout();
        layout.segments().forEach(segment -> byChunk.putIfAbsent(segment.object(), item));
        if (isWithinBudget(entry)) {
          lines(ContentHasher.readAll(source, item.path(), entry))
              .forEach(line -> byLine.putIfAbsent(line, item));
        }
      } catch (IOException e) {
        pair.describe(item.path(), e);
        if (suspect.test(item) && unreadable.size() < MoveGuard.MAX_DESTINATIONS) {
          unreadable.add(item);
        }
      }
    }
    indexed = true;
  }

  private static List<String> lines(byte[] text) {
    return new String(text, ISO_8859_1).lines().filter(line -> !line.isBlank()).toList();
  }
}
