package io.skerry.s3.api;

import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Bucket;
import io.skerry.client.s3.Bucket.Deletion;
import io.skerry.proto.parallel.Parallel;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.XmlElement;
import io.skerry.s3.wire.XmlWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// DeleteObject and DeleteObjects.
final class Deletions {
  static final String MARKER_HEADER = "x-amz-delete-marker";

  private static final int MAX_KEYS = 1000;

  /// Concurrent deletions share Raft entries.
  private static final int CONCURRENCY = 16;

  private record Item(String key, String versionId, Optional<String> etag) {}

  private Deletions() {}

  static void one(Call call) throws IOException {
    String etag = Conditions.forWrite(call.request()).ifMatch();
    Deletion result = call.bucket().delete(call.key(), call.request().versionId(), present(etag));
    call.exchange()
        .header(MARKER_HEADER, result.deleteMarker() ? "true" : "")
        .header(ObjectWrites.VERSION_HEADER, result.versionId())
        .send(204);
  }

  static void batch(Call call, XmlElement document) throws IOException {
    List<Item> items = new ArrayList<>();
    for (XmlElement object : document.allowOnly("Object", "Quiet").all("Object")) {
      object.allowOnly("Key", "VersionId", "ETag");
      items.add(
          new Item(
              object.one("Key").text(),
              object.textOf("VersionId"),
              present(Conditions.unquote(object.textOf("ETag")))));
    }
    if (items.isEmpty() || items.size() > MAX_KEYS) {
      throw S3Error.MALFORMED_XML.because("A request can delete 1 to " + MAX_KEYS + " objects.");
    }
    boolean quiet = document.textOf("Quiet").trim().equalsIgnoreCase("true");
    Bucket bucket = call.bucket();
    XmlWriter xml = XmlWriter.document("DeleteResult");
    call.keepAlive(() -> new Parallel(CONCURRENCY).map(items, it -> delete(bucket, it, quiet)))
        .forEach(result -> result.accept(xml));
    call.exchange().send(xml);
  }

  /// Returns the item's part of the response. Throws for failures that concern all items.
  private static Consumer<XmlWriter> delete(Bucket bucket, Item item, boolean quiet)
      throws IOException {
    try {
      Deletion result = bucket.delete(item.key, item.versionId, item.etag);
      return xml -> {
        if (!quiet) {
          xml.start("Deleted").add("Key", item.key).addIfPresent("VersionId", item.versionId);
          if (result.deleteMarker()) {
            xml.add("DeleteMarker", true).add("DeleteMarkerVersionId", result.versionId());
          }
          xml.end();
        }
      };
    } catch (SkerryException e) {
      S3Exception failure = Failures.of(e);
      return switch (failure.error()) {
        case NO_SUCH_BUCKET, INVALID_ACCESS_KEY_ID, SERVICE_UNAVAILABLE, SLOW_DOWN -> throw e;
        default ->
            xml ->
                xml.start("Error")
                    .add("Key", item.key)
                    .addIfPresent("VersionId", item.versionId)
                    .add("Code", failure.error().code())
                    .add("Message", failure.reason())
                    .end();
      };
    }
  }

  private static Optional<String> present(String etag) {
    return etag.isEmpty() ? Optional.empty() : Optional.of(etag);
  }
}
