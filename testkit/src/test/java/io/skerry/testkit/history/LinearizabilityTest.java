package io.skerry.testkit.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LinearizabilityTest {
  private static final int HISTORIES = 200;

  @ParameterizedTest
  @ValueSource(strings = {"good-overlapping", "good-unknown-late", "good-unknown-never"})
  void acceptsLinearizableHistories(String name) {
    assertEquals(Optional.empty(), Linearizability.violation(new DirectoryModel(), load(name)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "bad-stale-read",
        "bad-lost-change",
        "bad-applied-twice",
        "bad-two-winners",
        "bad-torn-rename",
        "bad-time-runs-back"
      })
  void rejectsNonLinearizableHistories(String name) {
    assertTrue(Linearizability.violation(new DirectoryModel(), load(name)).isPresent());
  }

  @Test
  void textFormatRoundTrips() {
    List<Event<NameOperation, NameResult>> events = load("bad-torn-rename");
    assertEquals(events, NameHistory.parse(NameHistory.format(events)));
  }

  /// Builds valid register histories by widening the intervals of a sequential one, then
  /// invalidates each by appending a read of an overwritten value.
  @Test
  void distinguishesConcurrencyFromStaleReads() {
    for (int seed = 0; seed < HISTORIES; seed++) {
      List<Event<ContentModel.Access, ContentModel.Content>> events = concurrentHistory(seed);
      int currentSeed = seed;
      assertEquals(
          Optional.empty(),
          Linearizability.violation(new ContentModel(), events),
          () -> "seed " + currentSeed);
      assertTrue(
          Linearizability.violation(new ContentModel(), withStaleRead(events)).isPresent(),
          () -> "seed " + currentSeed);
    }
  }

  private static List<Event<ContentModel.Access, ContentModel.Content>> concurrentHistory(
      int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Event<ContentModel.Access, ContentModel.Content>> events = new ArrayList<>();
    long content = 0;
    events.add(replace(content, -2_000, -1_000));
    for (int step = 1; step <= 60; step++) {
      long from = 100L * step - random.nextInt(250);
      long to = 100L * step + random.nextInt(250);
      if (random.nextInt(3) == 0) {
        content = step;
        events.add(replace(step, from, to));
      } else {
        events.add(read(content, from, to));
      }
    }
    return events;
  }

  private static List<Event<ContentModel.Access, ContentModel.Content>> withStaleRead(
      List<Event<ContentModel.Access, ContentModel.Content>> events) {
    List<Event<ContentModel.Access, ContentModel.Content>> extended = new ArrayList<>(events);
    extended.add(replace(1_000, 20_000, 20_010));
    extended.add(replace(1_001, 20_020, 20_030));
    extended.add(read(1_000, 20_040, 20_050));
    return extended;
  }

  private static Event<ContentModel.Access, ContentModel.Content> replace(
      long number, long from, long to) {
    return Event.of(
        1,
        new ContentModel.Access.Replace(number),
        new ContentModel.Content(List.of(number)),
        from,
        to);
  }

  private static Event<ContentModel.Access, ContentModel.Content> read(
      long number, long from, long to) {
    return Event.of(
        2, new ContentModel.Access.Read(), new ContentModel.Content(List.of(number)), from, to);
  }

  private static List<Event<NameOperation, NameResult>> load(String name) {
    String resource = "/histories/" + name + ".history";
    try (InputStream in = LinearizabilityTest.class.getResourceAsStream(resource)) {
      if (in == null) {
        throw new IllegalArgumentException("missing resource " + resource);
      }
      return NameHistory.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
