package io.skerry.storage.disks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes a hung disk offline if another disk is still responsive. If none is, the controller or
/// host is at fault and all disks may recover together, so the node stays unresponsive until then
/// (ADR 0076).
final class HungDiskMonitor implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(HungDiskMonitor.class);
  private static final Duration ROUND = Duration.ofSeconds(1);

  private final List<Disk> disks;
  private final long timeout;
  private final Thread thread =
      Thread.ofPlatform().name("hung-disk-monitor").daemon().unstarted(this::run);
  private final Map<Disk, CompletableFuture<?>> probes = new HashMap<>();

  /// Number of rounds in which each disk was unresponsive while another disk responded.
  private final Map<Disk, Integer> behind = new HashMap<>();

  /// @param timeoutRounds timeout in calls of [#check], which runs once per second after [#start]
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

  /// Returns whether any of these disks completed its last probe successfully, and starts new
  /// probes.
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

  /// Counts a round against the disk. The second half of the timeout elapses only while other disks
  /// respond, because disks that hung together recover one at a time.
  private void blame(Disk disk, long waited) {
    if (2L * behind.merge(disk, 1, Integer::sum) >= timeout) {
      String reason = "unresponsive for " + waited + " s";
      log.atError().addKeyValue("error", disk.data() + ": " + reason).log("disk taken offline");
      disk.store().calls().giveUp(reason);
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
