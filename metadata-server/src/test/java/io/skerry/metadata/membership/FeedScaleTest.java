package io.skerry.metadata.membership;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.TrimFeed;
import io.skerry.metadata.model.FeedBatch;
import io.skerry.metadata.query.FeedRetention;
import org.junit.jupiter.api.Test;

/// A change feed is bounded in bytes, too.
class FeedScaleTest {
  private static final long BYTES = new FeedRetention(Long.MAX_VALUE, 200).bytes();

  private final Scene scene = new Scene();
  private final FeedScale scale = new FeedScale(NAMESPACE, BYTES);

  private void files(String prefix, int count) {
    for (int i = 0; i < count; i++) {
      scene.file(ALICE, prefix + i, 0644);
    }
  }

  /// Ten directories with long names.
  private String deep() {
    StringBuilder path = new StringBuilder();
    for (int i = 0; i < 10; i++) {
      scene.directory(ALICE, path.append("d".repeat(250)).toString(), 0755);
      path.append('/');
    }
    return path.toString();
  }

  private int trimmed(FeedScale by, int rowsMax) {
    by.weigh(scene.store(), rowsMax);
    scene.done(new TrimFeed(NAMESPACE, by.through()));
    return scene.store().all(FeedBatch.class).size();
  }

  @Test
  void usualEventsStayAndLargeOnesPushTheOldestOut() {
    files("f", 200);
    assertEquals(200, trimmed(scale, 1_000));
    assertEquals(0, scale.weigh(scene.store(), 1_000), "each row once");

    files(deep(), 100);
    int left = trimmed(scale, 1_000);
    assertTrue(left * 2_500L < BYTES && left * 3_200L > BYTES, left + " rows");
  }

  @Test
  void aNewLeaderGetsThereInSteps() {
    files(deep(), 100);
    scale.weigh(scene.store(), 1_000);
    FeedScale next = new FeedScale(NAMESPACE, BYTES);

    assertEquals(110, trimmed(next, 1));
    for (int step = 0; step < 3; step++) {
      trimmed(next, 1);
    }
    assertTrue(next.through() > 0);
    assertEquals(scale.through(), next.through());
  }
}
