package io.skerry.sync.internal.plan;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/// Checks the rules of [Permissions] on random steps. `-Dseed` selects them.
class PermissionsTest {
  private static final List<Integer> UMASKS = List.of(002, 022, 027, 077);
  private static final List<Integer> MODES =
      List.of(0400, 0600, 0640, 0644, 0664, 0700, 0750, 0755);

  private final long seed = Long.getLong("seed", 94);
  private final Random random = new Random(seed);

  private record Case(Step step, Permissions.Facts facts) {
    int local() {
      return step.item().on(Side.LOCAL).attributes().mode();
    }

    int remote() {
      return step.item().on(Side.REMOTE).attributes().mode();
    }

    boolean isKnown() {
      return step.item().hasBase();
    }

    boolean isUpdate() {
      return step.target() == Side.REMOTE && step.expected().isPresent();
    }

    boolean isChmod() {
      return isKnown()
          && !Permissions.isReplaced(step.item())
          && local() != step.item().base().local().attributes().mode();
    }

    boolean isSave() {
      return isUpdate()
          && Permissions.isReplaced(step.item())
          && !facts.moved()
          && !facts.withheld();
    }

    boolean isDeliberate() {
      return (local() & (077 | Attributes.NO_MODE)) == 0 && facts.umask() != 077;
    }
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private static Entry file(long id, int mode) {
    return Entry.file(id, 1, 1, new Attributes(mode, 0, ""));
  }

  private Case next() {
    boolean modes = random.nextInt(8) > 0;
    int noMode = 0644 | Attributes.NO_MODE;
    int mode = pick(MODES);
    int flags = pick(List.of(0, 0, Attributes.ACL, (mode & 077) == 0 ? Attributes.FROM_UMASK : 0));
    Entry remote = file(1, mode | flags);
    Entry before = file(1, modes ? pick(List.of(mode, pick(MODES))) : noMode);
    Entry local = file(1 + random.nextInt(2), modes ? pick(MODES) : noMode);
    Entries base = random.nextInt(4) == 0 ? Entries.ABSENT : new Entries(before, remote);
    Side target = random.nextInt(4) == 0 ? Side.LOCAL : Side.REMOTE;
    Entries now = new Entries(local, remote);
    Item item = new Item("f", base, random.nextInt(3) == 0 ? now.with(target, Entry.ABSENT) : now);
    Step step = new Step(Step.Kind.COPY, target, item);
    return new Case(
        step,
        new Permissions.Facts(
            pick(UMASKS),
            step.source().attributes().mode() & 0777,
            pick(List.of(0, 0, 007, 077)),
            random.nextInt(4) == 0 ? OptionalInt.of(0770) : OptionalInt.empty(),
            random.nextInt(6) == 0,
            Permissions.isReplaced(item) && random.nextBoolean(),
            random.nextBoolean(),
            Optional.empty()));
  }

  private void forAll(Predicate<Case> applies, BiPredicate<Case, Attributes> holds) {
    for (int checked = 0; checked < 2_000; ) {
      Case each = next();
      if (applies.test(each)) {
        checked++;
        Attributes result = Permissions.of(each.step(), each.facts());
        assertTrue(
            holds.test(each, result),
            () -> "-Dseed=%d: %o for %s".formatted(seed, result.mode(), each));
      }
    }
  }

  @Test
  void withheldContentIsPrivateAndEntersNoExistingInode() {
    forAll(
        it -> it.step().target() == Side.REMOTE && it.facts().withheld(),
        (it, result) -> Modes.isPrivate(result.mode()) && result.hasOwner() == it.isUpdate());
  }

  @Test
  void deliberateModeIsPrivateFromTheFirstByte() {
    forAll(
        it ->
            it.step().target() == Side.REMOTE
                && it.isDeliberate()
                && (!it.isKnown()
                    || (it.facts().moved()
                        && !Modes.isPrivate(it.step().item().base().remote().attributes().mode()))),
        (it, result) -> Modes.isPrivate(result.mode()));
  }

  @Test
  void chmodMakesPrivateWhateverTheUmask() {
    forAll(
        it -> it.step().target() == Side.REMOTE && Permissions.wasChmodded(it.step().item(), true),
        (it, result) -> Modes.isPrivate(result.mode()));
  }

  @Test
  void chmodBackSharesAgain() {
    forAll(
        it ->
            it.isUpdate()
                && !it.facts().withheld()
                && Permissions.wasChmodded(it.step().item(), false),
        (it, result) -> !Modes.isPrivate(result.mode()));
  }

  @Test
  void onlyChmodSharesAPrivateFile() {
    forAll(
        it ->
            it.step().target() == Side.REMOTE
                && !it.isChmod()
                && it.isKnown()
                && Modes.isPrivate(it.step().item().base().remote().attributes().mode()),
        (it, result) -> Modes.isPrivate(result.mode()));
  }

  @Test
  void neitherAUmaskNorADiskWithoutModesMakesAnythingPrivate() {
    forAll(
        it ->
            it.step().target() == Side.REMOTE
                && !it.facts().withheld()
                && !it.isDeliberate()
                && !it.isChmod()
                && (it.isUpdate() ? !Modes.isPrivate(it.remote()) : !it.isKnown()),
        (it, result) -> !Modes.isPrivate(result.mode()));
  }

  @Test
  void saveKeepsTheInodeAndTheReadersAndWriters() {
    forAll(
        it ->
            it.isSave()
                && (it.local() == (0666 & ~it.facts().umask())
                    || (it.local() == 0600 && it.facts().shared())
                    || (it.local() & Attributes.NO_MODE) != 0),
        (it, result) -> !result.hasOwner() && ((result.mode() ^ it.remote()) & ~0711) == 0);
  }

  @Test
  void anotherFileGetsANewInode() {
    forAll(it -> it.isUpdate() && it.facts().moved(), (it, result) -> result.hasOwner());
  }

  @Test
  void privateFileArrivesOwnerOnly() {
    forAll(
        it ->
            it.step().target() == Side.LOCAL
                && Modes.isPrivate(it.remote())
                && !Permissions.wasChmodded(it.step().item(), false),
        (it, result) -> (result.mode() & 077) == 0);
  }
}
