package io.skerry.fuse.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.fuse.protocol.Errno;
import io.skerry.proto.types.ErrorCode;
import org.junit.jupiter.api.Test;

/// Tests errno mapping and the kernel's encoding of device numbers.
final class ErrnoMapperTest {
  @Test
  void everyErrorCodeMapsToErrno() {
    for (ErrorCode code : ErrorCode.values()) {
      if (!code.posix().equals("EAGAIN")) {
        assertEquals(code.posix(), ErrnoMapper.errno(code).name());
      }
    }
    assertEquals(Errno.ESTALE, ErrnoMapper.errno(ErrorCode.VERSION_CONFLICT));
    assertEquals(Errno.EIO, ErrnoMapper.errno(ErrorCode.BUSY));
  }

  @Test
  void deviceNumbersRoundTrip() {
    for (long device : new long[] {0, 8L << 32 | 1, 0xfffL << 32 | 0xfffff, 259L << 32 | 70_000}) {
      assertEquals(device, Modes.decodeDevice(Modes.encodeDevice(device)));
    }
    assertEquals(0x0801, Modes.encodeDevice(8L << 32 | 1));
  }
}
