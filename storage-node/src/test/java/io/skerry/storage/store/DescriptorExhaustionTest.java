package io.skerry.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkRefusedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

final class DescriptorExhaustionTest {
  private static Object failWithEmfile(ChunkDatabase.Handles unused) throws RocksDBException {
    String message = "While open a file for random read: 000012.sst: Too many open files";
    throw new RocksDBException(
        message, new Status(Status.Code.IOError, Status.SubCode.None, message));
  }

  @Test
  void p6DescriptorExhaustionIsNotCorruptionOrDiskFailure(@TempDir Path directory)
      throws Exception {
    RocksDB.loadLibrary();
    try (ChunkDatabase database =
        ChunkDatabase.open(directory, /* mayCreate= */ true, StoreResources.SMALL)) {
      for (Executable operation :
          List.<Executable>of(
              () -> database.use(DescriptorExhaustionTest::failWithEmfile),
              () -> database.readBlock(DescriptorExhaustionTest::failWithEmfile),
              () -> database.write(DescriptorExhaustionTest::failWithEmfile))) {
        assertEquals(ErrorCode.BUSY, assertThrows(ChunkRefusedException.class, operation).code());
      }
      assertEquals(Optional.empty(), database.failure());
    }
  }
}
