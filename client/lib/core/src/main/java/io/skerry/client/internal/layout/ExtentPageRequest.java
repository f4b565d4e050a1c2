package io.skerry.client.internal.layout;

/// Requests up to `extents` extents, starting with the one at or after offset `from`.
public record ExtentPageRequest(long from, int extents) {
  /// A small first page, for editors, which reopen the file after each commit.
  public static final ExtentPageRequest BEGINNING =
      new ExtentPageRequest(0, ExtentPages.MIN_PAGE_SIZE);

  private static final int SMALL_EXTENT_BYTES = 64;

  /// Returns a request that is likely to cover a range even if it is fragmented.
  public static ExtentPageRequest covering(long position, int length) {
    int extents = Math.max(ExtentPages.MIN_PAGE_SIZE, length / SMALL_EXTENT_BYTES);
    return new ExtentPageRequest(position, Math.min(ExtentPages.MAX_PAGE_SIZE, extents));
  }
}
