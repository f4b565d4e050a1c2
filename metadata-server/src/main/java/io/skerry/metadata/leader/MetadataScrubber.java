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

/// Reads all rows of this server again and again, the contents of small files among them: what rots
/// on its disk is known before somebody asks for it, and before this server leads.
public final class MetadataScrubber {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataScrubber.class);

  /// From the end of a pass to the beginning of the next one.
  private static final Duration REST = Duration.ofDays(7);

  /// Of one step, which comes every second.
  private static final long BYTES = 4 << 20;

  private static final byte[] BEGINNING = {};

  private final Supplier<List<Rows>> groups;
  private final BooleanSupplier paused;
  private int at;
  private byte[] after = BEGINNING;
  private long endedAtNanos = System.nanoTime() - REST.toNanos();
  private volatile Optional<String> damage = Optional.empty();

  /// The rows of one group here.
  record Rows(int group, Reader reader) {}

  /// Reads some of them: a replica, or its store.
  @FunctionalInterface
  interface Reader {
    Optional<byte[]> verify(byte[] after, long bytes);
  }

  MetadataScrubber(Supplier<List<Rows>> groups, BooleanSupplier paused) {
    this.groups = groups;
    this.paused = paused;
  }

  /// Of all groups of this server.
  public static MetadataScrubber of(LocalGroups groups, RootGroupCache directory) {
    Supplier<List<Rows>> all =
        () -> groups.all().stream().map(one -> new Rows(one.group(), one::verify)).toList();
    return new MetadataScrubber(all, () -> directory.paused(Job.SCRUB));
  }

  /// What is wrong, once something was found. It stays until the server starts again: whoever has
  /// to do with the disk has to stop it anyway.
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
        return; // the next step reads the same
      }
      damage = Optional.of("group " + rows.group() + ": " + e.getMessage());
      LOG.atError().addKeyValue("why", e.getMessage()).log("damaged rows found");
    }
  }

  private boolean restsStill() {
    return System.nanoTime() - endedAtNanos < REST.toNanos();
  }
}
