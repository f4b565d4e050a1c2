package io.skerry.fuse.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.spi.HostAccount;
import io.skerry.disk.NameService;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Matches the accounts of a machine with those of a cluster.
final class IdMapTest {
  private record Machine(Map<Integer, String> names) implements NameService {
    @Override
    public Optional<String> name(int id) {
      return Optional.ofNullable(names.get(id));
    }

    @Override
    public OptionalInt id(String name) {
      return names.keySet().stream()
          .filter(it -> name.equals(names.get(it)))
          .mapToInt(it -> it)
          .findFirst();
    }
  }

  private static HostAccount account(int id, String name, boolean chosen) {
    return new HostAccount(false, id, id, name, chosen ? id : 0, false);
  }

  @Test
  void matchesByNameOrChosenNumberButNotByCoincidence() {
    IdMap map =
        new IdMap(
            List.of(account(1000, "alice", false), account(2001, "carol", true)),
            new Machine(Map.of(1000, "ubuntu", 1005, "alice", 2001, "csmith")),
            0);

    assertEquals(
        List.of(1000, 1000, 1005),
        List.of(map.toClaim(1005), map.toCluster(1005), map.toLocal(1000)));
    assertEquals(
        List.of(2001, 2001, 2001),
        List.of(map.toClaim(2001), map.toCluster(2001), map.toLocal(2001)));
    assertNotEquals(1000, map.toClaim(1000));
    assertEquals(1000, map.toLocal(map.toClaim(1000)));
    assertNotEquals(1005, map.toLocal(1005));
    assertEquals(List.of(7, 7, 7), List.of(map.toClaim(7), map.toCluster(7), map.toLocal(7)));
  }

  @Test
  void theUserWhoMountsOwnsTheFilesOfTheIdentity() {
    var own = new HostAccount(false, 2_100_000_000, 2_100_000_000, "alice", 0, true);
    IdMap map = new IdMap(List.of(own), NameService.EMPTY, 1000);

    assertEquals(1000, map.toLocal(own.id()));
    assertEquals(own.id(), map.toCluster(1000));
    assertNotEquals(1000, map.toLocal(1000));
  }

  @Test
  void atAMirrorPartnerProcessesClaimTheIdsOfTheirHome() {
    var imported = new HostAccount(false, 5, 1000, "alice", 0, false);
    IdMap map = new IdMap(List.of(imported), new Machine(Map.of(1005, "alice")), 0);

    assertEquals(
        List.of(1000, 5, 1005), List.of(map.toClaim(1005), map.toCluster(1005), map.toLocal(5)));
    assertNotEquals(1000, map.toClaim(1000));
  }

  @Test
  void randomAccountsAreNeverConfusedAndOwnersSurviveACopy() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    for (int round = 0; round < 500; round++) {
      Map<Integer, String> local = randomNames(random);
      Map<Integer, HostAccount> cluster = new HashMap<>();
      randomNames(random)
          .forEach((id, name) -> cluster.put(id, account(id, name, random.nextBoolean())));
      IdMap map = new IdMap(List.copyOf(cluster.values()), new Machine(local), 0);
      String context = "-Dseed=" + seed + ": " + local + " " + cluster;
      for (int id = 1; id <= 8; id++) {
        HostAccount actor = cluster.get(map.toClaim(id));
        assertTrue(
            actor == null || actor.name().equals(local.get(id)) || actor.chosenId() == id, context);
        assertEquals(id, map.toCluster(map.toLocal(id)), context);
      }
    }
  }

  private static Map<Integer, String> randomNames(Random random) {
    List<String> names = new ArrayList<>(List.of("a", "b", "c", "d", "e", "f", "g", "h"));
    Collections.shuffle(names, random);
    Map<Integer, String> result = new TreeMap<>();
    IntStream.rangeClosed(1, 8)
        .filter(_ -> random.nextBoolean())
        .forEach(id -> result.put(id, names.get(id - 1)));
    return result;
  }
}
