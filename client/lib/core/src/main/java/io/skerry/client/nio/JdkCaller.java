package io.skerry.client.nio;

/// Recognizes the operations of `java.nio.file.Files` that tell a provider nothing about their
/// purpose, although the right permissions depend on it.
final class JdkCaller {
  private static final int MAX_FRAMES = 16;
  private static final String COPY_CLASS = "java.nio.file.CopyMoveHelper";

  private JdkCaller() {}

  /// The JDK requests private temporary files and directories only from the default provider.
  static boolean isCreatingTemporary() {
    return isIn("java.nio.file.TempFileHelper", "");
  }

  /// Returns whether a file is being copied or moved from or to another provider.
  static boolean isCopying() {
    return isIn(COPY_CLASS, "");
  }

  /// Returns whether a file is being moved from or to another provider.
  static boolean isMoving() {
    return isIn(COPY_CLASS, "move");
  }

  private static boolean isIn(String type, String methodPrefix) {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .limit(MAX_FRAMES)
                .anyMatch(it ->
                    it.getClassName().equals(type) && it.getMethodName().startsWith(methodPrefix)));
  }
}
