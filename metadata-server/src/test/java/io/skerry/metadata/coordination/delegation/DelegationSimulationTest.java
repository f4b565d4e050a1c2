package io.skerry.metadata.coordination.delegation;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.RemoveDirectory;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.SetAttributes;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.permission.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestReporter;

/// P2: clients never serve stale cache entries under random message delays, pauses, stream failures
/// and leader changes. `-Dseed=` reproduces a run; `-Dsteps=` sets its length in virtual seconds.
class DelegationSimulationTest {
  private static final int SECONDS = Integer.getInteger("steps", 300);
  private static final int CLIENTS = 4;
  private static final long LEADER_MICROS = 25_000_000;
  private static final long COMMAND_MILLIS = 1_500;
  private static final long LOOKUP_MILLIS = 60;

  @TestFactory
  Stream<DynamicTest> cacheIsNeverStaleForFixedSeeds() {
    return LongStream.rangeClosed(1, 10)
        .mapToObj(
            seed -> DynamicTest.dynamicTest("seed " + seed, () -> simulate(seed).assertCoverage()));
  }

  @Test
  void cacheIsNeverStaleForRandomSeed(TestReporter reporter) {
    long seed = Long.getLong("seed", new Random().nextLong());
    reporter.publishEntry("seed", Long.toString(seed));
    simulate(seed);
  }

  private static Simulation simulate(long seed) {
    try {
      Simulation simulation = new Simulation(seed);
      simulation.run();
      return simulation;
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("-Dseed=" + seed + ": " + e.getMessage(), e);
    }
  }

  /// The clients, the current leader and the fault injection of one run.
  private static final class Simulation {
    private final SplittableRandom random;
    private final VirtualTime time;
    private final MetadataFixture fixture = new MetadataFixture();
    private final List<SimulatedClient> clients = new ArrayList<>();
    private SimulatedLeader leader;
    private long term = 1;
    private long recalls;
    private long waits;

    Simulation(long seed) {
      random = new SplittableRandom(seed);
      time = new VirtualTime(random.split());
      for (String directory : List.of("d0", "d1", "d2", "d0/a", "d1/b")) {
        fixture.runOk(new MakeDirectory(fixture.tick(), ADMIN, at(directory), Mode.of(0755)));
      }
      leader = new SimulatedLeader(time, random.split(), fixture.store(), term, false);
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(
            new SimulatedClient(time, random.split(), fixture.store(), 100 + i, () -> leader));
      }
    }

    void run() {
      for (SimulatedClient client : clients) {
        client.maintainLease();
        scheduleLookups(client);
        scheduleFaults(client);
      }
      scheduleCommands();
      scheduleLeaderChanges();
      time.runUntilMicros(SECONDS * 1_000_000L);
      collectStats();
    }

    /// Asserts that the run exercised the protocol. For fixed seeds only: a random seed can miss
    /// these thresholds by chance.
    void assertCoverage() {
      long hits = clients.stream().mapToLong(SimulatedClient::hits).sum();
      assertTrue(hits > SECONDS * 5L, () -> "only " + hits + " cache hits");
      long dentryHits = clients.stream().mapToLong(SimulatedClient::dentryHits).sum();
      assertTrue(dentryHits > SECONDS / 5, () -> "only " + dentryHits + " dentry cache hits");
      assertTrue(recalls > SECONDS / 10, () -> "only " + recalls + " recalls");
      assertTrue(waits > SECONDS / 20, () -> "only " + waits + " commands waited");
    }

    private void scheduleLookups(SimulatedClient client) {
      client.lookup(randomPath());
      time.within(LOOKUP_MILLIS, () -> scheduleLookups(client));
    }

    private void scheduleFaults(SimulatedClient client) {
      time.within(
          20_000,
          () -> {
            if (random.nextBoolean()) {
              client.pause(random.nextInt(2_000));
            } else {
              client.disconnect();
            }
            scheduleFaults(client);
          });
    }

    private void scheduleCommands() {
      leader.submit(randomCommand());
      time.within(COMMAND_MILLIS * 4, this::scheduleCommands);
    }

    private Command randomCommand() {
      long now = fixture.tick();
      return switch (random.nextInt(5)) {
        case 0 -> new MakeDirectory(now, ADMIN, at(randomPath()), Mode.of(0755));
        case 1 -> new RemoveDirectory(now, ADMIN, at(randomPath()));
        case 2 ->
            new Rename(
                now, ADMIN, at(randomPath()), at(randomPath()), Rename.RenameMode.NO_REPLACE);
        case 3 -> new SetAttributes(now, ADMIN, at(randomPath()), modeChange(random.nextBoolean()));
        default -> new SetAttributes(now, ADMIN, at(randomPath()), mtimeChange(now));
      };
    }

    /// Returns a mode change that denies or allows traversal by the clients.
    private static AttributeChange modeChange(boolean ownerOnly) {
      return new AttributeChange(
          OptionalInt.of(ownerOnly ? 0700 : 0755),
          OptionalInt.empty(),
          OptionalInt.empty(),
          OptionalLong.empty(),
          OptionalLong.empty(),
          false,
          false);
    }

    private static AttributeChange mtimeChange(long now) {
      return new AttributeChange(
          OptionalInt.empty(),
          OptionalInt.empty(),
          OptionalInt.empty(),
          OptionalLong.empty(),
          OptionalLong.of(now),
          false,
          false);
    }

    private String randomPath() {
      String directory = "d" + random.nextInt(3);
      return random.nextInt(4) == 0
          ? directory
          : directory + '/' + (char) ('a' + random.nextInt(3));
    }

    /// Schedules periodic leader changes. Each new leader assumes that earlier leases are still
    /// outstanding.
    private void scheduleLeaderChanges() {
      time.afterMicros(
          LEADER_MICROS + random.nextLong(LEADER_MICROS),
          () -> {
            collectStats();
            leader.depose();
            leader = new SimulatedLeader(time, random.split(), fixture.store(), ++term, true);
            scheduleLeaderChanges();
          });
    }

    private void collectStats() {
      recalls += leader.table().counts().recalls();
      waits += leader.table().counts().waited();
      long slowest = leader.slowestMicros();
      // Allow two leases: another client may start one while the command waits for the first.
      assertTrue(slowest < 1_500_000, () -> "a command waited for " + slowest + " us");
    }
  }
}
