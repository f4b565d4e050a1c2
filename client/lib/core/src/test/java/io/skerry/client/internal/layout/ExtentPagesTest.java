package io.skerry.client.internal.layout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.skerry.client.internal.crypto.ContentKey;
import io.skerry.client.internal.layout.ExtentPage.LocatedExtent;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkSalt;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Tests extent paging on a file with one extent per byte.
class ExtentPagesTest {
  private final ExtentPages pages = new ExtentPages();

  private ExtentPage load(long from) {
    int count = pages.pageSizeAt(from);
    LocatedChunk chunk = LocatedChunk.unavailable(new ChunkId(1, 1));
    ContentKey key = new ContentKey(ByteString.copyFrom(new byte[32]));
    NavigableMap<Long, LocatedExtent> extents = new TreeMap<>();
    for (long offset = from; offset < from + count; offset++) {
      extents.put(offset, new LocatedExtent(offset, 1, 0, 1, chunk, key, ChunkSalt.NONE, 1));
    }
    ExtentPage page =
        new ExtentPage(from, from + count, extents, 0, List.of(), ByteString.EMPTY, 0);
    pages.put(page);
    return page;
  }

  @Test
  void pageSizeGrowsSequentiallyAndResetsOnSeek() {
    List<Integer> sizes = new ArrayList<>();
    for (long offset = 500; sizes.size() < 4; offset += sizes.get(sizes.size() - 1)) {
      sizes.add(load(offset).extents().size());
    }
    assertEquals(List.of(64, 256, 1_024, 1_024), sizes);
    assertEquals(64, pages.pageSizeAt(0));
  }

  @Test
  void renewalDoesNotRestoreEvictedPage() {
    ExtentPage oldest = load(0);
    for (int i = 1; i <= 64; i++) {
      load(i * 1_000L);
    }
    pages.replace(oldest, oldest.expired());

    assertEquals(64, pages.all(page -> true).size());
    assertTrue(pages.first(page -> page.contains(0)).isEmpty());
  }
}
