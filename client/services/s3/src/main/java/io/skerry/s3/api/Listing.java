package io.skerry.s3.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.s3.Bucket;
import io.skerry.client.s3.Bucket.Page;
import io.skerry.client.s3.ObjectStatus;
import io.skerry.client.s3.Upload;
import io.skerry.s3.payload.Checksum;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import io.skerry.s3.wire.UriCoding;
import io.skerry.s3.wire.XmlWriter;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.regex.Pattern;

/// One page of the objects, versions or uploads of a bucket.
final class Listing {
  static final String STORAGE_CLASS = "STANDARD";

  private static final int MAX_PAGE_SIZE = 1000;

  /// What URL decoding would change, or XML cannot represent.
  private static final Pattern AMBIGUOUS = Pattern.compile("[%+\\x00-\\x08\\x0b\\x0c\\x0e-\\x1f]");

  private final Call call;
  private final S3Request request;
  private final String prefix;
  private final String delimiter;
  private final boolean urlEncoded;
  private final int limit;

  /// The key or common prefix at which a page ends, and the version or upload if it is a key.
  private record Position(String key, String id) {}

  Listing(Call call) throws S3Exception {
    this.call = call;
    request = call.request();
    prefix = request.parameter("prefix");
    delimiter = request.parameter("delimiter");
    urlEncoded = request.parameter("encoding-type").equals("url");
    if (!urlEncoded && !request.parameter("encoding-type").isEmpty()) {
      throw S3Error.INVALID_ARGUMENT.because("The only encoding type is url.");
    }
    limit =
        pageSize(
            request.numericParameter(
                request.query().containsKey("uploads") ? "max-uploads" : "max-keys"));
  }

  static int pageSize(OptionalLong requested) {
    return (int) Math.min(requested.orElse(MAX_PAGE_SIZE), MAX_PAGE_SIZE);
  }

  void objects() throws IOException {
    String marker = request.parameter("marker");
    Page<ObjectStatus> page = trim(call.bucket().list(prefix, delimiter, marker, fetchLimit()));
    XmlWriter xml = XmlWriter.document("ListBucketResult").add("Name", request.bucket());
    // Some SDKs decode the prefix of this listing and others do not.
    xml.add(
        "Prefix",
        urlEncoded
            ? AMBIGUOUS.matcher(prefix).replaceAll(it -> UriCoding.encode(it.group()))
            : prefix);
    xml.add("Marker", encode(marker)).add("MaxKeys", limit);
    if (page.truncated()) {
      xml.add("NextMarker", encode(end(page, it -> new Position(it.key(), "")).key));
    }
    page.entries()
        .forEach(it -> addObject(xml.start("Contents"), it).addUser("Owner", it.owner()).end());
    send(xml, page);
  }

  void objectsV2() throws IOException {
    if (!request.parameter("list-type").equals("2")) {
      throw S3Error.INVALID_ARGUMENT.because("The only list type is 2.");
    }
    String token = request.parameter("continuation-token");
    String startAfter = request.parameter("start-after");
    Page<ObjectStatus> page =
        trim(
            call.bucket()
                .list(
                    prefix, delimiter, token.isEmpty() ? startAfter : keyOf(token), fetchLimit()));
    XmlWriter xml = XmlWriter.document("ListBucketResult").add("Name", request.bucket());
    xml.add("Prefix", encode(prefix)).addIfPresent("StartAfter", encode(startAfter));
    xml.add("MaxKeys", limit)
        .add("KeyCount", (long) page.entries().size() + page.prefixes().size());
    if (request.query().containsKey("continuation-token")) {
      xml.add("ContinuationToken", token);
    }
    if (page.truncated()) {
      byte[] last = end(page, it -> new Position(it.key(), "")).key.getBytes(UTF_8);
      xml.add(
          "NextContinuationToken", Base64.getUrlEncoder().withoutPadding().encodeToString(last));
    }
    boolean withOwner = request.parameter("fetch-owner").equalsIgnoreCase("true");
    for (ObjectStatus object : page.entries()) {
      addObject(xml.start("Contents"), object);
      (withOwner ? xml.addUser("Owner", object.owner()) : xml).end();
    }
    send(xml, page);
  }

  private static String keyOf(String token) throws S3Exception {
    try {
      byte[] key = Base64.getUrlDecoder().decode(token);
      return UriCoding.utf8(key, key.length).orElseThrow(IllegalArgumentException::new);
    } catch (IllegalArgumentException e) {
      throw S3Error.INVALID_ARGUMENT.because("The continuation token is invalid.");
    }
  }

  void versions() throws IOException {
    String key = request.parameter("key-marker");
    String version = request.parameter("version-id-marker");
    if (key.isEmpty() && !version.isEmpty()) {
      throw S3Error.INVALID_ARGUMENT.because("A version ID marker needs a key marker.");
    }
    Page<ObjectStatus> page =
        trim(call.bucket().listVersions(prefix, delimiter, key, version, fetchLimit()));
    XmlWriter xml = XmlWriter.document("ListVersionsResult").add("Name", request.bucket());
    xml.add("Prefix", encode(prefix))
        .add("KeyMarker", encode(key))
        .add("VersionIdMarker", version)
        .add("MaxKeys", limit);
    if (page.truncated()) {
      Position end = end(page, it -> new Position(it.key(), versionId(it)));
      xml.add("NextKeyMarker", encode(end.key)).addIfPresent("NextVersionIdMarker", end.id);
    }
    for (ObjectStatus entry : page.entries()) {
      if (entry.deleteMarker()) {
        xml.start("DeleteMarker")
            .add("Key", encode(entry.key()))
            .add("LastModified", entry.modified());
      } else {
        addObject(xml.start("Version"), entry);
      }
      xml.add("VersionId", versionId(entry))
          .add("IsLatest", entry.latest())
          .addUser("Owner", entry.owner())
          .end();
    }
    send(xml, page);
  }

  private static String versionId(ObjectStatus status) {
    return status.versionId().isEmpty() ? Bucket.NULL_VERSION : status.versionId();
  }

  void uploads() throws IOException {
    String key = request.parameter("key-marker");
    String id = key.isEmpty() ? "" : request.parameter("upload-id-marker");
    Page<Upload> page = trim(call.bucket().listUploads(prefix, delimiter, key, id, fetchLimit()));
    XmlWriter xml =
        XmlWriter.document("ListMultipartUploadsResult").add("Bucket", request.bucket());
    xml.add("Prefix", encode(prefix))
        .add("KeyMarker", encode(key))
        .add("UploadIdMarker", id)
        .add("MaxUploads", limit);
    if (page.truncated()) {
      Position end = end(page, it -> new Position(it.key(), it.id()));
      xml.add("NextKeyMarker", encode(end.key)).add("NextUploadIdMarker", end.id);
    }
    for (Upload upload : page.entries()) {
      xml.start("Upload").add("Key", encode(upload.key())).add("Initiated", upload.created());
      MultipartUploads.describe(xml, upload).end();
    }
    send(xml, page);
  }

  /// A request for no entries must still fail if the caller cannot list the bucket.
  private int fetchLimit() {
    return Math.max(limit, 1);
  }

  private <T> Page<T> trim(Page<T> page) {
    return limit == 0 ? new Page<>(List.of(), List.of(), false) : page;
  }

  private static <T> Position end(Page<T> page, Function<T, Position> position) {
    Position lastPrefix =
        new Position(page.prefixes().isEmpty() ? "" : page.prefixes().getLast(), "");
    Position lastEntry =
        page.entries().isEmpty() ? lastPrefix : position.apply(page.entries().getLast());
    return Arrays.compareUnsigned(lastEntry.key.getBytes(UTF_8), lastPrefix.key.getBytes(UTF_8)) > 0
        ? lastEntry
        : lastPrefix;
  }

  private XmlWriter addObject(XmlWriter xml, ObjectStatus object) {
    xml.add("Key", encode(object.key()))
        .add("LastModified", object.modified())
        .add("ETag", Conditions.quote(object.etag()));
    Checksum.ofStored(object.checksum())
        .ifPresent(it ->
            xml.add("ChecksumAlgorithm", it.algorithm().name()).add("ChecksumType", it.type()));
    return xml.add("Size", object.size()).add("StorageClass", STORAGE_CLASS);
  }

  private void send(XmlWriter xml, Page<?> page) throws IOException {
    page.prefixes().forEach(it -> xml.start("CommonPrefixes").add("Prefix", encode(it)).end());
    xml.addIfPresent("Delimiter", encode(delimiter))
        .addIfPresent("EncodingType", urlEncoded ? "url" : "");
    call.exchange().send(xml.add("IsTruncated", page.truncated()));
  }

  private String encode(String key) {
    return urlEncoded ? UriCoding.encodePath(key) : key;
  }
}
