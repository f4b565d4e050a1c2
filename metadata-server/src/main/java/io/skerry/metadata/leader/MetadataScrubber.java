package io.skerry.metadata.leader;

import io.skerry.daemon.runtime.ResourceExhaustion;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.model.Job;
import io.skerry.metadata.store.StoreFailedException;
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
  private static final Duration REST = Duration.ofDays(7);

  /// One step runs per second.
  private static final long BYTES = 4 << 20;

  private static final byte[] BEGINNING = {};

  private final Supplier<List<Rows>> groups;
  private final BooleanSupplier paused;
  private int at;
  private byte[] after = BEGINNING;
  private long endedAtNanos = System.nanoTime() - REST.toNanos();
  private volatile Optional<String> damage = Optional.empty();

  /// The local store of one metadata group.
  record Rows(int group, Reader reader) {}

  /// Verifies a range of rows. Implemented by a replica or its store.
  @FunctionalInterface
  interface Reader {
    Optional<byte[]> verify(byte[] after, long bytes);
  }

  MetadataScrubber(Supplier<List<Rows>> groups, BooleanSupplier paused) {
    this.groups = groups;
    this.paused = paused;
  }

  /// Creates a scrubber for all local groups.
  public static MetadataScrubber of(LocalGroups groups, RootGroupCache directory) {
    Supplier<List<Rows>> all =
        () -> groups.all().stream().map(one -> new Rows(one.group(), one::verify)).toList();
    return new MetadataScrubber(all, () -> directory.paused(Job.SCRUB));
  }

  /// Describes the corruption found, or returns an empty string. It is cleared only by a restart,
  /// which repairing the disk requires anyway.
  public String damage() {
    return damage.orElse("");
  }

  void step() {
    boolean resting = at == 0 && after.length == 0 && restsStill();
    if (resting || damage.isPresent() || paused.getAsBoolean()) {
      return;
    }
    List<Rows> all = groups.get();
    Rows rows = all.get(at);
    try {
      Optional<byte[]> next = rows.reader().verify(after, BYTES);
      after = next.orElse(BEGINNING);
      if (next.isEmpty()) {
        at = (at + 1) % all.size();
        endedAtNanos = System.nanoTime();
      }
    } catch (StoreFailedException e) {
      if (ResourceExhaustion.ofDescriptors(e.getMessage())) {
        return; // the next step retries the same range
      }
      damage = Optional.of("group " + rows.group() + ": " + e.getMessage());
      LOG.atError().addKeyValue("error", e.getMessage()).log("corrupt metadata rows detected");
    }
  }

  private boolean restsStill() {
    return System.nanoTime() - endedAtNanos < REST.toNanos();
  }
}
