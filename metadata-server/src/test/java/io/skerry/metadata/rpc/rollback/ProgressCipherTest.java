package io.skerry.metadata.rpc.rollback;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.skerry.proto.stored.ProgressClaim;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ProgressCipherTest {
  private static final byte[] KEY = {1};

  @Test
  void p5ForgedTokenIsIgnored() {
    ProgressClaim claim = ProgressClaim.newBuilder().setIssuedMillis(4711).build();
    ByteString token = ProgressCipher.seal(KEY, claim);

    assertEquals(Optional.of(claim), ProgressCipher.open(KEY, token));
    assertEquals(Optional.empty(), ProgressCipher.open(new byte[] {2}, token));
    for (int i = 0; i < token.size(); i++) {
      byte[] altered = token.toByteArray();
      altered[i]++;
      assertEquals(Optional.empty(), ProgressCipher.open(KEY, ByteString.copyFrom(altered)));
      assertEquals(Optional.empty(), ProgressCipher.open(KEY, token.substring(0, i)));
    }
  }
}
