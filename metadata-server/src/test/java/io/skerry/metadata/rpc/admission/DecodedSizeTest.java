package io.skerry.metadata.rpc.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallBatch;
import java.io.IOException;
import java.util.Collections;
import org.junit.jupiter.api.Test;

final class DecodedSizeTest {
  private static long estimate(Message message) throws IOException {
    return DecodedSize.estimate(
        message.getDescriptorForType(), message.toByteString().newCodedInput());
  }

  private static CallBatch batch(int calls, Call call) {
    return CallBatch.newBuilder().addAllCalls(Collections.nCopies(calls, call)).build();
  }

  @Test
  void dataCountsOnceAndObjectsCountByNumber() throws IOException {
    Call data = Call.newBuilder().setRequest(ByteString.copyFrom(new byte[100_000])).build();
    assertEquals(1, estimate(batch(10, data)) / 1_000_000);
    assertTrue(estimate(batch(1_000, Call.getDefaultInstance())) > 50_000);
    assertThrows(IOException.class, () -> estimate(batch(400_000, Call.getDefaultInstance())));
  }
}
