package io.skerry.metadata.rpc.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

final class ProgressTokensTest {
  private static final byte[] KEY = {1};

  @Test
  void p5NoNodeStopsTheServiceWithAMarkOfItsOwn() {
    ByteString mark = ProgressTokens.sign(KEY, 4711);
    assertEquals(4711, ProgressTokens.verifiedIndex(KEY, mark));
    assertEquals(0, ProgressTokens.verifiedIndex(new byte[] {2}, mark));
    for (int i = 0; i < mark.size(); i++) {
      byte[] altered = mark.toByteArray();
      altered[i]++;
      assertEquals(0, ProgressTokens.verifiedIndex(KEY, ByteString.copyFrom(altered)));
      assertEquals(0, ProgressTokens.verifiedIndex(KEY, mark.substring(0, i)));
    }
  }
}
