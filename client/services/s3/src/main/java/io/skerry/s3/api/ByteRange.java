package io.skerry.s3.api;

import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A range of an object, in bytes.
record ByteRange(long offset, long length) {
  private static final Pattern RANGE = Pattern.compile("bytes=(\\d{0,30})-(\\d{0,30})");

  /// Parses a `Range` header.
  ///
  /// @return empty if the header is malformed or has several ranges; as on Amazon S3, the response
  ///   then has status 200 and the whole object
  /// @throws S3Exception InvalidRange if the range selects no byte
  static Optional<ByteRange> ofHeader(String header, long size) throws S3Exception {
    Matcher range = RANGE.matcher(header);
    if (!range.matches() || header.equals("bytes=-")) {
      return Optional.empty();
    }
    boolean suffix = range.group(1).isEmpty();
    long first = suffix ? Math.max(0, size - number(range.group(2))) : number(range.group(1));
    long last = suffix || range.group(2).isEmpty() ? Long.MAX_VALUE : number(range.group(2));
    if (last < first) {
      return Optional.empty();
    }
    if (first >= size) {
      throw outside(size);
    }
    return Optional.of(new ByteRange(first, Math.min(last, size - 1) - first + 1));
  }

  /// Parses `x-amz-copy-source-range`, which must lie within the source. Empty selects everything.
  static ByteRange ofCopy(String header, long size) throws S3Exception {
    if (header.isEmpty()) {
      return new ByteRange(0, size);
    }
    Matcher range = RANGE.matcher(header);
    if (!range.matches()
        || range.group(1).isEmpty()
        || range.group(2).isEmpty()
        || number(range.group(2)) < number(range.group(1))) {
      throw S3Error.INVALID_ARGUMENT.because("The copy range must be bytes=FIRST-LAST.");
    }
    if (number(range.group(2)) >= size) {
      throw outside(size);
    }
    return new ByteRange(
        number(range.group(1)), number(range.group(2)) - number(range.group(1)) + 1);
  }

  /// Returns the range of a part. An object without known parts has only part 1.
  static ByteRange ofPart(int number, List<Long> partSizes, long size) throws S3Exception {
    List<Long> sizes = partSizes.isEmpty() ? List.of(size) : partSizes;
    if (number > sizes.size()) {
      throw S3Error.INVALID_PART.because("The object has no part " + number + ".");
    }
    return new ByteRange(
        sizes.stream().limit(number - 1L).mapToLong(it -> it).sum(), sizes.get(number - 1));
  }

  private static long number(String digits) {
    return new BigInteger(digits).min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
  }

  private static S3Exception outside(long size) {
    return S3Error.INVALID_RANGE.because(
        "The range is outside the object, which has " + size + " bytes.");
  }

  String contentRange(long size) {
    return "bytes " + offset + "-" + (offset + length - 1) + "/" + size;
  }
}
