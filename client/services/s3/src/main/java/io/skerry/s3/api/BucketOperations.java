package io.skerry.s3.api;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Gateway;
import io.skerry.proto.parallel.Parallel;
import io.skerry.proto.types.ErrorCode;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.XmlElement;
import io.skerry.s3.wire.XmlWriter;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Creates, lists and deletes buckets.
final class BucketOperations {
  private static final String LOCATION_ATTRIBUTE = "user.s3.location";
  private static final String DEFAULT_REGION = "us-east-1";
  private static final String REGION = "[\\w.-]{0,64}";
  private static final int PRIVATE_MODE = 0700;
  private static final int SEARCH_PERMISSION = 1;
  private static final int MAX_BUCKETS = 10_000;
  private static final int CONCURRENT_CHECKS = 8;

  private BucketOperations() {}

  static void list(Call call) throws IOException {
    long limit = call.request().numericParameter("max-buckets").orElse(MAX_BUCKETS);
    if (limit < 1 || limit > MAX_BUCKETS) {
      throw S3Error.INVALID_ARGUMENT.because("max-buckets must be from 1 to " + MAX_BUCKETS + ".");
    }
    String prefix = call.request().parameter("prefix");
    String after = call.request().parameter("continuation-token");
    call.files().stat("/"); // fails for a revoked key, even if there are no buckets
    List<Gateway.Entry> usable =
        new Parallel(CONCURRENT_CHECKS)
                .map(
                    call.buckets().list().stream()
                        .filter(
                            it -> it.name().startsWith(prefix) && it.name().compareTo(after) > 0)
                        .toList(),
                    it -> isUsable(call, it) ? Optional.of(it) : Optional.<Gateway.Entry>empty())
                .stream()
                .flatMap(Optional::stream)
                .toList();
    XmlWriter xml = XmlWriter.document("ListAllMyBucketsResult");
    xml.addUser("Owner", call.caller().user()).addIfPresent("Prefix", prefix);
    if (usable.size() > limit) {
      xml.add("ContinuationToken", usable.get((int) limit - 1).name());
    }
    xml.start("Buckets");
    usable.stream()
        .limit(limit)
        .forEach(it ->
            xml.start("Bucket").add("Name", it.name()).add("CreationDate", it.created()).end());
    call.exchange().send(xml);
  }

  private static boolean isUsable(Call call, Gateway.Entry entry) throws IOException {
    try {
      requireUsable(call, entry);
      return true;
    } catch (S3Exception e) {
      return false;
    } catch (SkerryException e) {
      // Any user can create a link that fails, but an outage must not look like a missing bucket.
      if (e.errorCode().retryable()
          || e.errorCode() == ErrorCode.UNAVAILABLE
          || e.errorCode() == ErrorCode.SUSPENDED
          || e.errorCode() == ErrorCode.UNAUTHENTICATED) {
        throw e;
      }
      return false;
    }
  }

  /// Checks that the bucket's directory exists and that the caller may search it.
  static void requireUsable(Call call, Gateway.Entry entry) throws IOException {
    try {
      if (entry.dangling()
          || !call.files().access(Call.directory(entry), SEARCH_PERMISSION).isDirectory()) {
        throw Failures.noSuchBucket();
      }
    } catch (SkerryException e) {
      throw switch (e.errorCode()) {
        case NOT_FOUND,
            NOT_A_DIRECTORY,
            SYMBOLIC_LINK_LOOP,
            INVALID_ARGUMENT,
            NAME_TOO_LONG,
            CROSS_NAMESPACE,
            STALE ->
            Failures.noSuchBucket();
        case PERMISSION_DENIED, NOT_PERMITTED -> Failures.of(e);
        default -> e;
      };
    }
  }

  static void create(Call call, Optional<XmlElement> configuration) throws IOException {
    String name = call.request().bucket();
    String path = call.buckets().path(name);
    String location =
        configuration.isEmpty()
            ? ""
            : configuration.get().allowOnly("LocationConstraint").textOf("LocationConstraint");
    if (!location.matches(REGION)) {
      throw S3Error.INVALID_ARGUMENT.because(
          "The location constraint is not the name of a region.");
    }
    try {
      call.files().createDirectory(path, PRIVATE_MODE);
      if (!location.isEmpty()) {
        BucketSettings.write(call, path, LOCATION_ATTRIBUTE, location);
      }
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_FOUND) {
        throw S3Error.INVALID_REQUEST.because(
            "An administrator must first create the namespace '" + Gateway.NAMESPACE + "'.");
      }
      if (e.errorCode() != ErrorCode.ALREADY_EXISTS) {
        throw e;
      }
      if (call.buckets()
          .find(name)
          .filter(it -> it.owner().equals(call.caller().user()))
          .isEmpty()) {
        throw S3Error.BUCKET_ALREADY_EXISTS.because(
            "Another user has or had a bucket with this name.");
      }
      if (!location.isEmpty()) { // Amazon S3 reports success in its default region
        throw S3Error.BUCKET_ALREADY_OWNED_BY_YOU.because("You already have this bucket.");
      }
    }
    call.exchange().header("Location", "/" + name).send(200);
  }

  static void head(Call call) throws IOException {
    String region = region(call);
    call.exchange()
        .header("x-amz-bucket-region", region.isEmpty() ? DEFAULT_REGION : region)
        .send(200);
  }

  static void location(Call call) throws IOException {
    call.exchange().send(XmlWriter.document("LocationConstraint").text(region(call)));
  }

  /// Returns the region that was named at creation, which has no other meaning.
  private static String region(Call call) throws IOException {
    Gateway.Entry entry = call.entry();
    requireUsable(call, entry);
    try {
      String region = BucketSettings.read(call, Call.directory(entry), LOCATION_ATTRIBUTE);
      return region.matches(REGION) && !region.equals(DEFAULT_REGION) ? region : "";
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return ""; // the caller may use only a part of the bucket
    }
  }

  static void delete(Call call) throws IOException {
    Gateway.Entry entry = call.entryOrDangling();
    if (entry.exported()) {
      call.files().delete(call.buckets().path(entry.name()));
    } else if (call.bucket(entry).listVersions("", "", "", "", 1).entries().isEmpty()) {
      requireOwner(call, entry);
      removeEmptyTree(call.files(), entry.directory());
    } else {
      throw S3Error.BUCKET_NOT_EMPTY.because("The bucket has objects, versions or delete markers.");
    }
    call.exchange().send(204);
  }

  /// Spares the empty directories of a bucket that the caller could not delete afterwards.
  private static void requireOwner(Call call, Gateway.Entry entry) throws S3Exception {
    if (!entry.owner().equals(call.caller().user())) {
      throw S3Error.ACCESS_DENIED.because("Only its owner can delete a bucket.");
    }
  }

  /// Directories that other clients made are not objects, so S3 clients cannot delete them.
  /// Removing them one at a time cannot lose a file that is created concurrently.
  private static void removeEmptyTree(FileSystem files, String directory) throws IOException {
    try {
      for (FileStatus child : files.list(directory)) {
        if (child.isDirectory()) {
          removeEmptyTree(files, child.path());
        }
      }
      files.removeDirectory(directory);
    } catch (SkerryException e) {
      throw e.errorCode() == ErrorCode.DIRECTORY_NOT_EMPTY
          ? S3Error.BUCKET_NOT_EMPTY.because(
              directory + " has entries, such as symbolic links, that are not objects.")
          : e;
    }
  }
}
