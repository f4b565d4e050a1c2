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

final class ShortageTest {
  private static Object withoutDescriptors(ChunkDatabase.Handles unused) throws RocksDBException {
    String words = "While open a file for random read: 000012.sst: Too many open files";
    throw new RocksDBException(words, new Status(Status.Code.IOError, Status.SubCode.None, words));
  }

  @Test
  void p6WantOfDescriptorsIsNeitherDamageNorAFailedDisk(@TempDir Path directory) throws Exception {
    RocksDB.loadLibrary();
    try (ChunkDatabase database = ChunkDatabase.open(directory, /* mayCreate= */ true)) {
      for (Executable use :
          List.<Executable>of(
              () -> database.use(ShortageTest::withoutDescriptors),
              () -> database.readBlock(ShortageTest::withoutDescriptors),
              () -> database.write(ShortageTest::withoutDescriptors))) {
        assertEquals(ErrorCode.BUSY, assertThrows(ChunkRefusedException.class, use).code());
      }
      assertEquals(Optional.empty(), database.failure());
    }
  }
}
