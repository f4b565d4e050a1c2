package io.skerry.client.internal.cache;

import static io.skerry.client.internal.cache.Principal.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.skerry.proto.rpc.FileRef;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// P2: with a mark goes every answer that hangs on it, and the service is told of a mark only when
/// none does. Compared with a map.
final class ClockCacheTest {
  private static final int QUESTIONS = 15;
  private static final int MARKS = 20;

  @Test
  void answersAndMarksGoTogether() {
    SplittableRandom random = new SplittableRandom(1);
    ClockCache responses = new ClockCache(1 << 20);
    Map<Message, List<Long>> model = new HashMap<>();
    for (int step = 0; step < 5_000; step++) {
      Set<Long> before = marks(model);
      Message question = colliding(random.nextInt(QUESTIONS), random.nextInt(2));
      long mark = random.nextLong(MARKS);
      switch (random.nextInt(4)) {
        case 0 -> {
          responses.removeAll(mark);
          model.values().removeIf(on -> on.contains(mark));
        }
        case 1 -> {
          responses.get(SELF.key(question)).ifPresent(responses::remove);
          model.remove(question);
        }
        default -> {
          List<Long> on = random.longs(3, 0, MARKS).boxed().toList();
          responses.put(SELF.key(question), question, on, new ClockCache.Validity(1, step, 0, 0));
          model.put(question, on);
        }
      }
      Map<Message, List<Long>> kept = new HashMap<>();
      responses.all().forEach(one -> kept.put(one.response(), one.invalidationKeys()));
      assertEquals(model, kept, "step " + step);
      assertEquals(model.containsKey(question), responses.get(SELF.key(question)).isPresent());
      before.removeAll(marks(model));
      assertEquals(before, responses.invalidationKeys().takeUnused().keySet(), "step " + step);
    }
  }

  @Test
  void namesThatAllCollideTakeFewPlaces() {
    ClockCache responses = new ClockCache(1 << 20);
    for (int number = 0; number <= ClockCache.MAX_BUCKET_SIZE; number++) {
      Message question = colliding(number, 0);
      responses.put(
          SELF.key(question),
          question,
          List.of((long) number),
          new ClockCache.Validity(1, 1, 0, 0));
    }
    assertEquals(
        ClockCache.MAX_BUCKET_SIZE,
        responses.entriesIn(CacheKeys.fileHash(colliding(0, 0))).size());
    assertTrue(responses.get(SELF.key(colliding(0, 0))).isEmpty());
    assertEquals(Set.of(0L), responses.invalidationKeys().takeUnused().keySet());
  }

  @Test
  void theWayThatAnswersShareIsCountedOnce() {
    ClockCache shared = new ClockCache(1 << 20);
    ClockCache apart = new ClockCache(1 << 20);
    for (long number = 0; number < 5_000; number++) {
      Message question = FileRef.newBuilder().setBase(number).build();
      ClockCache.Validity term = new ClockCache.Validity(1, 1, 0, 0);
      shared.put(SELF.key(question), question, LongStream.range(0, 10).boxed().toList(), term);
      List<Long> own = LongStream.range(10 * number, 10 * number + 10).boxed().toList();
      apart.put(SELF.key(question), question, own, term);
      assertTrue(Math.max(shared.bytes(), apart.bytes()) <= 1 << 20);
    }
    assertTrue(shared.all().size() > 3 * apart.all().size() / 2);
  }

  /// Those of one base have the same topic.
  private static Message colliding(int number, long base) {
    String name = Integer.toBinaryString(256 + number).replace("0", "Aa").replace("1", "BB");
    return FileRef.newBuilder().setBase(base).addNames(name).build();
  }

  private static Set<Long> marks(Map<Message, List<Long>> model) {
    Set<Long> marks = new HashSet<>();
    model.values().forEach(marks::addAll);
    return marks;
  }
}
