package io.skerry.s3.api;

import io.skerry.client.FileSystem;
import io.skerry.client.s3.Bucket;
import io.skerry.client.s3.Gateway;
import io.skerry.client.spi.PinnedPath;
import io.skerry.s3.auth.KeyCache.Caller;
import io.skerry.s3.payload.Payload;
import io.skerry.s3.wire.Exchange;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import io.skerry.web.Work;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// An authenticated request.
record Call(S3Request request, Exchange exchange, Caller caller, Buckets buckets) {
  private static final String OWNER_HEADER = "x-amz-expected-bucket-owner";

  /// Well below the read timeouts of SDKs and load balancers.
  private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(10);

  String key() {
    return request.key();
  }

  FileSystem files() {
    return caller.files();
  }

  /// Looks up the bucket of the request.
  Gateway.Entry entry() throws IOException {
    return entry(request.bucket(), OWNER_HEADER);
  }

  /// Looks up a bucket, which must belong to the user in `ownerHeader` if that is present.
  Gateway.Entry entry(String name, String ownerHeader) throws IOException {
    Gateway.Entry entry = entryOrDangling(name, ownerHeader);
    if (entry.dangling()) {
      throw Failures.noSuchBucket();
    }
    return entry;
  }

  /// Like [#entry()], but also finds an export that serves nothing.
  Gateway.Entry entryOrDangling() throws IOException {
    return entryOrDangling(request.bucket(), OWNER_HEADER);
  }

  private Gateway.Entry entryOrDangling(String name, String ownerHeader) throws IOException {
    Gateway.Entry entry = buckets.find(name).orElseThrow(Failures::noSuchBucket);
    String owner = request.header(ownerHeader);
    if (!owner.isEmpty() && !owner.equals(entry.owner())) {
      throw S3Error.ACCESS_DENIED.because("The bucket does not have the expected owner.");
    }
    return entry;
  }

  /// Looks up the bucket of the request and returns the caller's view of it.
  Bucket bucket() throws IOException {
    Optional<Gateway.Entry> cached =
        request.header(OWNER_HEADER).isEmpty()
            ? buckets.cached(request.bucket())
            : Optional.empty();
    return bucket(cached.isPresent() ? cached.get() : entry());
  }

  Bucket bucket(Gateway.Entry entry) throws IOException {
    return files().extension(Bucket.Source.class).at(directory(entry));
  }

  /// Returns the path of a bucket's directory. That of an export fails if another directory has
  /// taken it since the lookup.
  static String directory(Gateway.Entry entry) throws IOException {
    boolean namespaceRoot = entry.directory().lastIndexOf('/') == 0;
    return entry.exported() && entry.inode() != 0 && !namespaceRoot
        ? PinnedPath.of(entry.directory(), entry.inode())
        : entry.directory();
  }

  Payload payload() throws S3Exception {
    return new Payload(request, exchange.body(), caller.chunkSignatures(), true);
  }

  /// See [Exchange#keepAlive].
  <T> T keepAlive(Work<T> work) throws IOException {
    return exchange.keepAlive(KEEP_ALIVE_INTERVAL, work);
  }
}
