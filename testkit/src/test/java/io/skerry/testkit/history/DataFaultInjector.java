package io.skerry.testkit.history;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.types.NodeState;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.fault.PartitionableNetwork;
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

/// Injects server and disk faults, one at a time, during a [DataWorkload]. Each fault lasts until
/// new operations have succeeded and earlier writes have been read back.
///
/// `-Dhistory.faults=10` injects every kind of fault once; larger values repeat them. `-Dseed=`
/// reproduces the random choices.
///
/// @param disk the disk of [#FAULTY_DISK_NODE]
record DataFaultInjector(LocalCluster cluster, PartitionableNetwork network, PowerCutDisk disk) {
  static final List<String> NODES = List.of("s1", "s2", "s3");

  /// All disk faults affect the same node, so that no chunk loses two replicas.
  static final String FAULTY_DISK_NODE = "s1";

  private static final int FAULTS = Integer.getInteger("history.faults", 4);
  private static final int DATA_GROUP = 1;

  /// Successful operations of each kind required during each fault.
  private static final int SUCCESSES = 3;

  /// Duration of each of the repeated stalls that simulate a slow disk.
  private static final int STALL_MILLIS = 400;

  /// Faults of a storage node, its disk or the metadata leader. Short runs use only the first few.
  private enum Fault {
    KILL,
    PAUSE,
    /// Isolates the node from all other servers, but not from clients.
    ISOLATE,
    DISK_SLOW,
    LEADER_KILLED,
    LEADER_ISOLATED,
    DISK_HANGS,
    /// All I/O fails, and unsynced data is lost.
    DISK_FAILS,
    DISK_FULL,
    /// Corrupts one byte in every large file on the disk.
    CORRUPTION
  }

  private interface ClusterCondition {
    boolean isMet(ClusterAdmin admin) throws SkerryException;
  }

  /// Runs the workload under faults and verifies its history. Kills all storage nodes at the end.
  void check(TestReporter reporter) {
    long seed = Long.getLong("seed", new Random().nextLong());
    reporter.publishEntry("seed", Long.toString(seed));
    assertDoesNotThrow(() -> check(reporter, new SplittableRandom(seed)), "-Dseed=" + seed);
  }

  private void check(TestReporter reporter, SplittableRandom random) throws Exception {
    List<Fault> faults = new ArrayList<>(List.of(Fault.values()).stream().limit(FAULTS).toList());
    try (DataWorkload workload = new DataWorkload(cluster)) {
      workload.start(random.split());
      workload.awaitSuccesses(1);
      int filesRead = 0;
      for (int i = 0; i < FAULTS; i++) {
        if (i % faults.size() == 0) {
          Collections.shuffle(faults, random);
        }
        Fault fault = faults.get(i % faults.size());
        String server = victim(fault, random);
        reporter.publishEntry("fault", fault + " " + server);
        Runnable undo = inject(fault, server);
        try {
          workload.awaitSuccesses(SUCCESSES);
          filesRead = workload.readBack(fault == Fault.CORRUPTION ? 0 : filesRead);
        } finally {
          undo.run();
        }
        cluster.awaitStorageNodesUp(NODES.size());
      }
      reporter.publishEntry("done", workload.check());
    } finally {
      NODES.forEach(cluster::kill);
    }
  }

  /// Adds storage nodes to a cluster that has none and waits until writes succeed.
  static void addNodes(LocalCluster cluster) {
    for (int i = 0; i < NODES.size(); i++) {
      cluster.addStorageNode();
    }
    cluster.awaitStorageNodesUp(NODES.size());
    try (Skerry alice = cluster.connect("alice")) {
      await()
          .atMost(DataWorkload.TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(() -> Contents.overwrite(alice.files(), "/demo/probe", new byte[100_000]));
    }
  }

  private String victim(Fault fault, SplittableRandom random) {
    return switch (fault) {
      case LEADER_KILLED, LEADER_ISOLATED -> cluster.awaitLeader(DATA_GROUP);
      case DISK_SLOW, DISK_HANGS, DISK_FAILS, DISK_FULL, CORRUPTION -> FAULTY_DISK_NODE;
      case KILL, PAUSE, ISOLATE -> NODES.get(random.nextInt(NODES.size()));
    };
  }

  /// Injects a fault and, if the cluster can detect it, waits until it does.
  ///
  /// @return an action that reverts the fault
  private Runnable inject(Fault fault, String server) throws Exception {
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
      case ISOLATE, LEADER_ISOLATED -> {
        network.isolate(server);
        awaitDown(server);
        yield network::heal;
      }
      case DISK_SLOW -> slowDownDisk();
      case DISK_HANGS -> {
        disk.hang();
        yield disk::resume;
      }
      case DISK_FAILS -> failDisk(server);
      case DISK_FULL -> fillDisk(server);
      case CORRUPTION -> corrupt(server);
    };
  }

  private Runnable slowDownDisk() {
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    disk.hang();
    Runnable resumeBriefly =
        () -> {
          disk.resume();
          disk.hang();
        };
    var _ =
        timer.scheduleWithFixedDelay(
            resumeBriefly, STALL_MILLIS, STALL_MILLIS, TimeUnit.MILLISECONDS);
    return () -> {
      timer.close();
      disk.resume();
    };
  }

  private Runnable failDisk(String node) {
    disk.cutPower();
    awaitDown(node);
    return () -> {
      cluster.kill(node);
      disk.powerOn();
      cluster.restart(node);
    };
  }

  private Runnable fillDisk(String node) {
    awaitCondition(admin -> {
      disk.fill(); // repeated because garbage collection frees space
      return admin.health().problems().stream()
          .anyMatch(problem ->
              problem.code() == ProblemCode.STORAGE_NODE_FULL
                  && problem.subject().id().equals(node));
    });
    return disk::free;
  }

  /// Corrupts stored data. There is nothing to revert: readers report corrupt replicas, and the
  /// node repairs them.
  private Runnable corrupt(String node) throws Exception {
    cluster.kill(node);
    StoppedNode.flipBytes(cluster, node, Integer.MAX_VALUE);
    cluster.restart(node);
    cluster.awaitStorageNodesUp(NODES.size());
    // Wait for repair so that the next fault cannot affect the only intact replica of a chunk.
    return () -> awaitCondition(admin -> admin.health().missingReplicas() == 0);
  }

  private void awaitDown(String server) {
    awaitCondition(admin ->
        admin.describe().nodes().stream()
            .anyMatch(it -> it.name().equals(server) && it.state() == NodeState.DOWN));
  }

  private void awaitCondition(ClusterCondition condition) {
    try (Skerry admin = cluster.connect("admin")) {
      await()
          .atMost(DataWorkload.TIMEOUT)
          .ignoreExceptions()
          .until(() -> condition.isMet(admin.cluster()));
    }
  }
}
