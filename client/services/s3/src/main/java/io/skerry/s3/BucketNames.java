package io.skerry.s3;

import java.util.regex.Pattern;

/// The names that S3 allows for buckets.
public final class BucketNames {
  /// The rule, for error messages.
  public static final String RULE =
      "a bucket name has 3 to 63 lowercase letters, digits, dots and hyphens, begins and ends with"
          + " a letter or digit, and is not an IP address";

  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");
  private static final Pattern FORBIDDEN = Pattern.compile("\\.\\.|\\.-|-\\.|^\\d+(\\.\\d+){3}$");

  private BucketNames() {}

  public static boolean isValid(String name) {
    return NAME.matcher(name).matches() && !FORBIDDEN.matcher(name).find();
  }
}
