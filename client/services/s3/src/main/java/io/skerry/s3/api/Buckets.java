package io.skerry.s3.api;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.skerry.client.s3.Gateway;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Finds buckets with the gateway's own identity. Thread-safe.
public final class Buckets {
  private static final int MAX_CACHED = 10_000;

  private final Cache<String, Gateway.Entry> directories =
      Caffeine.newBuilder().maximumSize(MAX_CACHED).build();
  private final Gateway gateway;
  private final Predicate<String> validName;
  private final String nameRule;

  /// @param nameRule describes `validName` in error messages
  public Buckets(Gateway gateway, Predicate<String> validName, String nameRule) {
    this.gateway = gateway;
    this.validName = validName;
    this.nameRule = nameRule;
  }

  Optional<Gateway.Entry> find(String name) throws IOException {
    Optional<Gateway.Entry> entry =
        validName.test(name) ? gateway.findBucket(name) : Optional.empty();
    entry
        .filter(it -> !it.exported())
        .ifPresentOrElse(it -> directories.put(name, it), () -> directories.invalidate(name));
    return entry;
  }

  /// Returns a bucket that was recently found to be a directory. Its path is still right unless an
  /// operation on it fails with STALE, but its owner may have changed. Links are not cached,
  /// because nothing would reveal a new target.
  Optional<Gateway.Entry> cached(String name) {
    return Optional.ofNullable(directories.getIfPresent(name));
  }

  List<Gateway.Entry> list() throws IOException {
    return gateway.listBuckets().stream().filter(it -> validName.test(it.name())).toList();
  }

  /// Returns the stored CORS rules of a bucket; empty if it has none or does not exist.
  String cors(String name) throws IOException {
    Optional<Gateway.Entry> entry = find(name);
    return entry.isPresent() ? gateway.cors(entry.get()) : "";
  }

  /// Returns the path of a bucket's directory or link.
  String path(String name) throws S3Exception {
    if (!validName.test(name)) {
      throw S3Error.INVALID_BUCKET_NAME.because("The name is invalid: " + nameRule + ".");
    }
    return "/" + Gateway.NAMESPACE + "/" + name;
  }
}
