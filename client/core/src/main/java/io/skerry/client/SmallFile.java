package io.skerry.client;

import java.nio.ByteBuffer;

/// One new file of {@link FileSystem#createAll}. It gets its name with its content, as by {@link
/// CreateOptions#appearingAtCommit}; one that is there is an error.
///
/// @param content on the heap and writable; from its position to its limit, which stay. It must not
///   change during the call
public record SmallFile(String path, ByteBuffer content, CreateOptions options) {
  /// @throws IllegalArgumentException if the content has no array, or the options are for a file
  ///   that is there
  public SmallFile {
    if (!content.hasArray()) {
      throw new IllegalArgumentException("the content is direct or read-only");
    }
    if (options.mayExist() || options.mustExist()) {
      throw new IllegalArgumentException(path + ": only new files are made together");
    }
  }

  /// With mode 0644.
  public static SmallFile of(String path, byte[] content) {
    return new SmallFile(path, ByteBuffer.wrap(content), CreateOptions.defaults());
  }
}
