package io.skerry.metadata.rpc.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

final class ProgressTokensTest {
  private static final byte[] KEY = {1};

  @Test
  void p5ForgedTokenIsIgnored() {
    ByteString token = ProgressTokens.sign(KEY, 4711);
    assertEquals(4711, ProgressTokens.verifiedIndex(KEY, token));
    assertEquals(0, ProgressTokens.verifiedIndex(new byte[] {2}, token));
    for (int i = 0; i < token.size(); i++) {
      byte[] altered = token.toByteArray();
      altered[i]++;
      assertEquals(0, ProgressTokens.verifiedIndex(KEY, ByteString.copyFrom(altered)));
      assertEquals(0, ProgressTokens.verifiedIndex(KEY, token.substring(0, i)));
    }
  }
}
