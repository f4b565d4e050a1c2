package io.skerry.proto.types;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.proto.types.AccountIdMap.Flow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests that the translation of IDs is total and reversible, and gives nobody another's files.
final class AccountIdMapTest {
  private static final int SHIFT = 1 << 30;

  private static AccountId user(int id, String home, int homeId) {
    return new AccountId(id, "", List.of(new AccountKey(false, home, homeId)));
  }

  @Test
  void keepsFreeIdsAndShiftsThoseOfTheTargetsOwnAccounts() {
    List<AccountId> source =
        List.of(user(1000, "a", 1000), user(1001, "a", 1001), user(1002, "a", 1002));
    List<AccountId> target =
        List.of(user(1000, "b", 1000), user(77, "a", 1001), user(5002, "b", 5002));
    AccountIdMap map = AccountIdMap.between(source, target, Flow.TO_TARGET);
    assertEquals(
        List.of(0, 1000 ^ SHIFT, 77, 1002, 5002 ^ SHIFT, 4242),
        Stream.of(0, 1000, 1001, 1002, 5002, 4242).map(map::uid).toList());
    assertEquals(1000, map.gid(1000));
    assertEquals(5002, AccountIdMap.between(source, target, Flow.BOTH_WAYS).inverse().uid(5002));
  }

  @Test
  void rescuedFilesReturnToAnAccountThatOnlyTheOldPrimaryKnows() {
    List<AccountId> old = List.of(user(1000, "a", 1000));
    int rescued = AccountIdMap.between(old, List.of(), Flow.NONE).uid(1000);
    assertEquals(1000, AccountIdMap.between(List.of(), old, Flow.TO_TARGET).uid(rescued));
  }

  @Test
  void neverPlacesAnAccountAtZeroOrTheInvalidId() {
    assertEquals(0x6000_0000, AccountIdMap.place(SHIFT, id -> id == SHIFT));
    assertEquals(0x9fff_ffff, AccountIdMap.place(~SHIFT, id -> id == ~SHIFT));
  }

  @Test
  void isAPermutationForAnyAccounts() {
    Random random = new Random(1);
    for (int run = 0; run < 500; run++) {
      List<Integer> ids = new ArrayList<>(IntStream.rangeClosed(1, 12).boxed().toList());
      Collections.shuffle(ids, random);
      List<AccountId> source =
          IntStream.rangeClosed(1, 6).mapToObj(id -> user(id, "a", id)).toList();
      List<AccountId> target =
          IntStream.range(0, 6)
              .mapToObj(
                  i -> i < 3 ? user(ids.get(i), "a", i + 1) : user(ids.get(i), "b", ids.get(i)))
              .toList();
      AccountIdMap map = AccountIdMap.between(source, target, List.of(Flow.values()).get(run % 3));
      for (int id = 1; id <= 12; id++) {
        assertEquals(id, map.inverse().uid(map.uid(id)), "run " + run);
        assertEquals(id ^ SHIFT, map.inverse().uid(map.uid(id ^ SHIFT)), "run " + run);
      }
      for (int id = 1; id <= 6; id++) {
        assertEquals(id <= 3 ? id - 1 : -1, ids.subList(0, 6).indexOf(map.uid(id)), "run " + run);
      }
    }
  }
}
