package io.skerry.client.internal.layout;

/// At most so many extents of a file, from the one that has this byte or follows it.
public record ExtentPageRequest(long from, int extents) {
  /// For who follows the versions of a file: he opens it again after each commit.
  public static final ExtentPageRequest BEGINNING = new ExtentPageRequest(0, ExtentPages.FEW);

  private static final int SMALL_EXTENT_BYTES = 64;

  /// One that is likely to have all of a stretch, however that was written.
  public static ExtentPageRequest over(long position, int length) {
    int extents = Math.max(ExtentPages.FEW, length / SMALL_EXTENT_BYTES);
    return new ExtentPageRequest(position, Math.min(ExtentPages.MANY, extents));
  }
}
