package io.skerry.testkit.history;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.error.SkerryException;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.fault.CutNetwork;
import io.skerry.testkit.fault.PowerCutDisk;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.StoppedNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.TestReporter;

/// Takes one server or disk after the other away from a [ContentRun]. A fault lasts until calls
/// have succeeded with it, and what was written before has been read. `-Dhistory.faults=10` brings
/// every kind once, more repeat them; `-Dseed=` repeats the choices.
///
/// @param disk of [#AILING]
record ContentFaults(LocalCluster cluster, CutNetwork network, PowerCutDisk disk) {
  static final List<String> NODES = List.of("s1", "s2", "s3");

  /// The node whose disk has faults: always the same, so that no chunk loses two copies.
  static final String AILING = "s1";

  private static final int FAULTS = Integer.getInteger("history.faults", 4);
  private static final int DATA_GROUP = 1;

  /// Of every kind of call, during each fault.
  private static final int SUCCESSES = 3;

  /// A slow disk hangs for so long, again and again.
  private static final int STALL_MILLIS = 400;

  /// What happens to a storage node, to its disk, or to the metadata server that leads. A short run
  /// has the first ones.
  private enum Fault {
    KILL,
    PAUSE,
    /// From all other servers; clients still reach it.
    CUT_OFF,
    DISK_SLOW,
    LEADER_KILLED,
    LEADER_CUT_OFF,
    DISK_HANGS,
    /// Every access is an error, and what was not synced is lost.
    DISK_FAILS,
    DISK_FULL,
    /// One in every large file.
    BITS_FLIP
  }

  /// What an administrator waits to be told.
  private interface News {
    boolean told(ClusterAdmin admin) throws SkerryException;
  }

  /// No storage node lives afterwards.
  void check(TestReporter reporter) {
    long seed = Long.getLong("seed", new Random().nextLong());
    reporter.publishEntry("seed", Long.toString(seed));
    assertDoesNotThrow(() -> check(reporter, new SplittableRandom(seed)), "-Dseed=" + seed);
  }

  private void check(TestReporter reporter, SplittableRandom random) throws Exception {
    List<Fault> faults = new ArrayList<>(List.of(Fault.values()).stream().limit(FAULTS).toList());
    try (ContentRun run = new ContentRun(cluster)) {
      run.start(random.split());
      run.awaitSuccesses(1);
      int read = 0;
      for (int i = 0; i < FAULTS; i++) {
        if (i % faults.size() == 0) {
          Collections.shuffle(faults, random);
        }
        Fault fault = faults.get(i % faults.size());
        String server = victim(fault, random);
        reporter.publishEntry("fault", fault + " " + server);
        Runnable undo = make(fault, server);
        try {
          run.awaitSuccesses(SUCCESSES);
          read = run.readBack(fault == Fault.BITS_FLIP ? 0 : read);
        } finally {
          undo.run();
        }
        cluster.awaitStorageNodesUp(NODES.size());
      }
      reporter.publishEntry("done", run.check());
    } finally {
      NODES.forEach(cluster::kill);
    }
  }

  /// To a cluster that has none yet.
  static void addNodes(LocalCluster cluster) {
    for (int i = 0; i < NODES.size(); i++) {
      cluster.addStorageNode();
    }
    cluster.awaitStorageNodesUp(NODES.size());
    try (Skerry alice = cluster.connect("alice")) {
      await()
          .atMost(ContentRun.TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(() -> Contents.overwrite(alice.files(), "/demo/probe", new byte[100_000]));
    }
  }

  private String victim(Fault fault, SplittableRandom random) {
    return switch (fault) {
      case LEADER_KILLED, LEADER_CUT_OFF -> cluster.awaitLeader(DATA_GROUP);
      case DISK_SLOW, DISK_HANGS, DISK_FAILS, DISK_FULL, BITS_FLIP -> AILING;
      case KILL, PAUSE, CUT_OFF -> NODES.get(random.nextInt(NODES.size()));
    };
  }

  /// Returns when the cluster knows of it, if it ever does.
  ///
  /// @return what takes it back
  private Runnable make(Fault fault, String server) throws Exception {
    return switch (fault) {
      case KILL, LEADER_KILLED -> {
        cluster.kill(server);
        awaitDown(server);
        yield () -> cluster.restart(server);
      }
      case PAUSE -> {
        cluster.pause(server);
        awaitDown(server);
        yield () -> cluster.resume(server);
      }
      case CUT_OFF, LEADER_CUT_OFF -> {
        network.cutOff(server);
        awaitDown(server);
        yield network::heal;
      }
      case DISK_SLOW -> slow();
      case DISK_HANGS -> {
        disk.hang();
        yield disk::resume;
      }
      case DISK_FAILS -> fail(server);
      case DISK_FULL -> fill(server);
      case BITS_FLIP -> rot(server);
    };
  }

  private Runnable slow() {
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    disk.hang();
    Runnable breath =
        () -> {
          disk.resume();
          disk.hang();
        };
    var _ = timer.scheduleWithFixedDelay(breath, STALL_MILLIS, STALL_MILLIS, TimeUnit.MILLISECONDS);
    return () -> {
      timer.close();
      disk.resume();
    };
  }

  private Runnable fail(String node) {
    disk.cutPower();
    awaitDown(node);
    return () -> {
      cluster.kill(node);
      disk.powerOn();
      cluster.restart(node);
    };
  }

  private Runnable fill(String node) {
    awaitNews(
        admin -> {
          disk.fill(); // again and again: garbage goes meanwhile
          return admin.health().problems().stream()
              .anyMatch(
                  problem -> problem.description().contains("the disk of " + node + " is full"));
        });
    return disk::free;
  }

  /// Nothing takes it back: readers find what is damaged, and then the node replaces it.
  private Runnable rot(String node) throws Exception {
    cluster.kill(node);
    StoppedNode.flipBytes(cluster, node, Integer.MAX_VALUE);
    cluster.restart(node);
    cluster.awaitStorageNodesUp(NODES.size());
    // The next fault must not take the only good copy of a chunk away.
    return () -> awaitNews(admin -> admin.health().missingReplicas() == 0);
  }

  private void awaitDown(String server) {
    awaitNews(
        admin ->
            admin.describe().nodes().stream()
                .anyMatch(it -> it.name().equals(server) && it.state().equals("down")));
  }

  private void awaitNews(News news) {
    try (Skerry admin = cluster.connect("admin")) {
      await().atMost(ContentRun.TIMEOUT).ignoreExceptions().until(() -> news.told(admin.cluster()));
    }
  }
}
