package io.skerry.storage.disks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives up a disk that hangs while another one answers. If none does, it is the controller or the
/// machine, which may recover with all of them: the node is silent until then (ADR 0076).
final class HungDiskMonitor implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(HungDiskMonitor.class);
  private static final Duration ROUND = Duration.ofSeconds(1);

  private final List<Disk> disks;
  private final long timeout;
  private final Thread thread =
      Thread.ofPlatform().name("hang-watch").daemon().unstarted(this::run);
  private final Map<Disk, CompletableFuture<?>> probes = new HashMap<>();

  /// For how many rounds a disk has not answered though another one has.
  private final Map<Disk, Integer> behind = new HashMap<>();

  /// @param timeout in rounds, which are seconds once this is started
  HungDiskMonitor(List<Disk> disks, long timeout) {
    this.disks = disks;
    this.timeout = timeout;
  }

  void start() {

    thread.start();
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(ROUND);
        round();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // closing
    }
  }

  void round() {
    Map<Disk, Long> late = new HashMap<>();
    List<Disk> others = new ArrayList<>();
    for (Disk disk : disks) {
      long waited = disk.store().calls().nextRound();
      if (2 * waited > timeout) {
        late.put(disk, waited);
      } else if (!disk.failed()) {
        others.add(disk);
      }
    }
    behind.keySet().retainAll(late.keySet());
    if (late.isEmpty()) {
      probes.clear();
    } else if (anyAnswers(others)) {
      late.forEach(this::blame);
    }
  }

  /// Whether one has answered its last probe; those get the next one.
  private boolean anyAnswers(List<Disk> others) {
    boolean answered = false;
    for (Disk disk : others) {
      CompletableFuture<?> last = probes.get(disk);
      if (last == null || last.isDone()) {
        answered |= last != null && !last.isCompletedExceptionally();
        probes.put(disk, disk.store().probe());
      }
    }
    return answered;
  }

  /// The second half of the patience passes only while others answer: disks that hung together come
  /// back one after the other.
  private void blame(Disk disk, long waited) {
    if (2L * behind.merge(disk, 1, Integer::sum) >= timeout) {
      String reason = "it has not answered for " + waited + " s";
      log.atError().addKeyValue("why", disk.data() + ": " + reason).log("disk-left-out");
      disk.store().calls().giveUp(reason);
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
