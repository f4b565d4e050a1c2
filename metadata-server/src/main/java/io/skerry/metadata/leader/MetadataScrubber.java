package io.skerry.metadata.leader;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.store.StoreFailedException;
import io.skerry.proto.types.Job;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Periodically reads all local rows, including inline file data, to detect disk corruption before
/// a client requests the data or this server becomes leader.
public final class MetadataScrubber {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataScrubber.class);

  /// Delay between the end of one pass and the start of the next.
  private static final Duration PASS_INTERVAL = Duration.ofDays(7);

  /// One step runs per second.
  private static final long BYTES_PER_STEP = 4 << 20;

  private static final byte[] START_KEY = {};

  private final Supplier<List<Target>> groups;
  private final BooleanSupplier paused;
  private int groupIndex;
  private byte[] after = START_KEY;
  private long endedAtNanos = System.nanoTime() - PASS_INTERVAL.toNanos();
  private volatile Optional<String> corruption = Optional.empty();

  /// The local store of one metadata group.
  record Target(int group, Reader reader, Supplier<Optional<String>> corruption) {}

  /// Verifies a range of rows. Implemented by a replica or its store.
  @FunctionalInterface
  interface Reader {
    Optional<byte[]> verify(byte[] after, long bytes);
  }

  MetadataScrubber(Supplier<List<Target>> groups, BooleanSupplier paused) {
    this.groups = groups;
    this.paused = paused;
  }

  /// Creates a scrubber for all local groups.
  public static MetadataScrubber of(LocalGroups groups, RootGroupCache rootCache) {
    Supplier<List<Target>> all =
        () ->
            groups.all().stream()
                .map(replica -> new Target(replica.group(), replica::verify, replica::corruption))
                .toList();
    return new MetadataScrubber(all, () -> rootCache.isPaused(Job.SCRUB));
  }

  /// Describes the corruption that the scrubber or any other read has found, or returns an empty
  /// string.
  public String corruption() {
    return corruption.orElse("");
  }

  void step() {
    List<Target> all = groups.get();
    corruption =
        all.stream()
            .flatMap(it ->
                it.corruption().get().map(found -> "group " + it.group() + ": " + found).stream())
            .findFirst();
    boolean idle = groupIndex == 0 && after.length == 0 && isWithinPassInterval();
    if (idle || corruption.isPresent() || paused.getAsBoolean()) {
      return;
    }
    Target target = all.get(groupIndex);
    try {
      Optional<byte[]> next = target.reader().verify(after, BYTES_PER_STEP);
      after = next.orElse(START_KEY);
      if (next.isEmpty()) {
        groupIndex = (groupIndex + 1) % all.size();
        endedAtNanos = System.nanoTime();
      }
    } catch (StoreFailedException e) {
      LOG.debug("the next step reports this failure or, if it is transient, retries", e);
    }
  }

  private boolean isWithinPassInterval() {
    return System.nanoTime() - endedAtNanos < PASS_INTERVAL.toNanos();
  }
}
