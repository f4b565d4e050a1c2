package io.skerry.mirror.rounds;

import io.skerry.client.ChangeEvent;
import io.skerry.client.ChangeFeed;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.link.LinkSide;
import io.skerry.mirror.link.Stopwatch;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Follows one side's change feed to tell when a round is needed and to estimate the backlog, which
/// needs no connection to the other side. What a round copies never depends on it. Thread-safe.
public final class ChangeTracker {
  private static final Duration POLL = Duration.ofSeconds(10);

  /// Beyond this number of files, each change counts as another file.
  private static final int MAX_DISTINCT_FILES = 100_000;

  /// Changes that have not been copied.
  ///
  /// @param age the time since the oldest one
  public record Backlog(long files, long bytes, Duration age) {
    static final Backlog NONE = new Backlog(0, 0, Duration.ZERO);

    Backlog plus(Backlog other) {
      return new Backlog(files + other.files, bytes + other.bytes, max(other).age);
    }

    public Backlog max(Backlog other) {
      return new Backlog(
          Math.max(files, other.files),
          Math.max(bytes, other.bytes),
          age.compareTo(other.age) > 0 ? age : other.age);
    }
  }

  private static final class Changes {
    private final Map<Long, Long> sizes = new HashMap<>();
    private final Stopwatch age = new Stopwatch();
    private long files;
    private long bytes;

    void add(long inode, long size) {
      if (files == 0) {
        age.restart();
      }
      Long previous =
          sizes.size() < MAX_DISTINCT_FILES ? sizes.put(inode, size) : sizes.replace(inode, size);
      files += previous == null ? 1 : 0;
      bytes += size - (previous == null ? 0 : previous);
    }

    Backlog backlog() {
      return files == 0 ? Backlog.NONE : new Backlog(files, bytes, age.elapsed());
    }
  }

  private final LinkSide side;
  private final Path cursorFile;
  private final Runnable onChange;
  private Changes uncopied = new Changes();
  private Changes sinceRoundStart = new Changes();
  private boolean changed;
  private String cursor;
  private String roundCursor = "";

  /// @param cursorFile keeps the position of the last complete round across restarts
  public ChangeTracker(LinkSide side, Path cursorFile, Runnable onChange) {
    this.side = side;
    this.cursorFile = cursorFile;
    this.onChange = onChange;
    try {
      cursor = Files.readString(cursorFile);
    } catch (IOException e) {
      cursor = "";
    }
  }

  /// Reads the feed until it fails or the side is a replica.
  public void follow() throws InterruptedException {
    if (!isSource()) {
      return;
    }
    String root = "/" + side.row().namespace();
    String start = cursor();
    FileSystem files = side.client().files();
    try (ChangeFeed feed = start.isEmpty() ? files.watch(root) : files.watch(root, start)) {
      record(List.of(), feed.cursor());
      while (isSource()) {
        record(feed.next(POLL), feed.cursor());
      }
      record(List.of(), "");
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.UNAVAILABLE) {
        record(List.of(), "");
      }
    }
  }

  private boolean isSource() {
    return side.cached().filter(row -> row.role() != Role.REPLICA).isPresent();
  }

  private synchronized String cursor() {
    return cursor;
  }

  private synchronized void record(List<ChangeEvent> events, String position) {
    // Without a cursor, changes may have been missed.
    changed |= !events.isEmpty() || cursor.isEmpty();
    cursor = position;
    for (ChangeEvent event : events) {
      if (!event.principal().equals(side.row().principal())) {
        uncopied.add(event.subject().inode(), event.subject().size());
        sinceRoundStart.add(event.subject().inode(), event.subject().size());
      }
    }
    onChange.run();
  }

  /// Returns whether the side may have changed since the last round started.
  synchronized boolean hasChanged() {
    return changed && isSource();
  }

  synchronized Backlog backlog() {
    return uncopied.backlog();
  }

  synchronized Backlog sinceRoundStart() {
    return sinceRoundStart.backlog();
  }

  synchronized void roundStarted() {
    changed = false;
    sinceRoundStart = new Changes();
    roundCursor = isSource() ? cursor : "";
  }

  synchronized void roundCompleted() throws IOException {
    uncopied = sinceRoundStart;
    sinceRoundStart = new Changes();
    Files.writeString(cursorFile, roundCursor);
  }
}
