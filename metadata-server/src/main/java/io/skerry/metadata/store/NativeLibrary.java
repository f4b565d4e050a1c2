package io.skerry.metadata.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/// Loads RocksDB's native library without leaving a temporary file behind, as RocksDB's own loader
/// does when the process is killed.
public final class NativeLibrary {
  private NativeLibrary() {}

  /// Loads the library once. Any extracted file is deleted before this returns.
  public static void load() {
    Loaded.touch();
  }

  private static final class Loaded {
    static {
      try {
        if (tryLoadInstalled()) {
          RocksDB.loadLibrary();
        } else {
          extractAndLoad();
        }
      } catch (IOException e) {
        throw new UncheckedIOException("cannot extract the RocksDB native library", e);
      }
    }

    static void touch() {}

    /// Tries the library installed with the distribution, which needs no writable directory.
    @SuppressWarnings("restricted") // native access is enabled for RocksDB
    private static boolean tryLoadInstalled() {
      try {
        System.loadLibrary(Environment.getJniLibraryName("rocksdb"));
        return true;
      } catch (UnsatisfiedLinkError e) {
        return false;
      }
    }

    private static void extractAndLoad() throws IOException {
      Path directory = Files.createTempDirectory("skerry-native-");
      try {
        NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
        RocksDB.loadLibrary();
      } finally {
        Directories.delete(directory);
      }
    }
  }
}
