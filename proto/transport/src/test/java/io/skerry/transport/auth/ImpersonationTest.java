package io.skerry.transport.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.proto.types.PosixId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ImpersonationTest {
  @Test
  void roundTrips() {
    Impersonation impersonation = new Impersonation(1000, 0, List.of(27, PosixId.MAX));
    assertEquals(Optional.of(impersonation), Impersonation.parse(impersonation.bytes()));
    assertEquals(Optional.of(new Impersonation(0, 0, List.of())), Impersonation.parse(new byte[0]));
  }

  @Test
  void rejectsInvalidIdentity() {
    assertEquals(Optional.empty(), Impersonation.parse(new byte[] {1, 2, 3}));
    assertThrows(IllegalArgumentException.class, () -> new Impersonation(-1, 0, List.of()));
    assertThrows(
        IllegalArgumentException.class, () -> new Impersonation(0, 0, List.of(PosixId.INVALID)));
    List<Integer> tooManyGroups = Collections.nCopies(Impersonation.MAX_GROUPS + 1, 7);
    assertThrows(IllegalArgumentException.class, () -> new Impersonation(0, 0, tooManyGroups));
    byte[] reserved =
        io.skerry.proto.rpc.ImpersonatedIdentity.newBuilder()
            .setUid(PosixId.INVALID)
            .build()
            .toByteArray();
    assertEquals(Optional.empty(), Impersonation.parse(reserved));
  }
}
