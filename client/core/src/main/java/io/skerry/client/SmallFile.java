package io.skerry.client;

import java.nio.ByteBuffer;

/// A new file for [FileSystem#createAll]. It appears atomically with its data, as with
/// [CreateOptions#creatingOnCommit].
///
/// @param path absolute path, which must not exist
/// @param content a writable heap buffer, read from its position to its limit without changing
///   either; must not be modified during the call
/// @param options creation options that neither allow nor require an existing file
public record SmallFile(String path, ByteBuffer content, CreateOptions options) {
  /// @throws IllegalArgumentException if the buffer has no accessible array, or the options allow
  ///   an existing file
  public SmallFile {
    if (!content.hasArray()) {
      throw new IllegalArgumentException("content must be a writable heap buffer");
    }
    if (options.mayExist() || options.mustExist()) {
      throw new IllegalArgumentException(path + ": createAll supports only new files");
    }
  }

  /// Returns a file with mode 0644. The array is not copied.
  public static SmallFile of(String path, byte[] content) {
    return new SmallFile(path, ByteBuffer.wrap(content), CreateOptions.defaults());
  }
}
