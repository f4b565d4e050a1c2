package io.skerry.s3.api;

import io.skerry.client.s3.ObjectMetadata;
import io.skerry.client.s3.ObjectStatus;
import io.skerry.s3.auth.PostPolicy;
import io.skerry.s3.auth.Signature;
import io.skerry.s3.payload.Checksum;
import io.skerry.s3.payload.FormReader;
import io.skerry.s3.payload.Payload;
import io.skerry.s3.wire.BlockInputStream;
import io.skerry.s3.wire.Exchange;
import io.skerry.s3.wire.HeaderRules;
import io.skerry.s3.wire.Operation;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import io.skerry.s3.wire.UriCoding;
import io.skerry.s3.wire.XmlElement;
import io.skerry.s3.wire.XmlWriter;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// PostObject: an upload from an HTML form with a signed policy.
final class FormUpload {
  private final FormReader.Form form;

  /// Reads the fields before the file.
  FormUpload(S3Request request, Exchange exchange) throws IOException {
    for (String name : request.headers().keySet()) {
      if (name.startsWith("x-amz-")) {
        throw S3Error.ACCESS_DENIED.because(
            "A form does not sign headers; send " + name + " as a field.");
      }
    }
    form = FormReader.read(request.header("content-type"), exchange.body());
  }

  Signature signature() throws S3Exception {
    return Signature.ofForm(form.fields(), Instant.now());
  }

  /// Checks the policy, whose signature has been verified, and stores the file.
  void store(Call call) throws IOException {
    Map<String, String> fields = new HashMap<>(form.fields());
    PostPolicy policy = new PostPolicy(fields.getOrDefault("policy", ""));
    String fileName = form.fileName().replaceFirst("(?s).*[/\\\\]", "");
    fields.replaceAll((_, value) -> value.replace("${filename}", fileName));
    String key = fields.getOrDefault("key", "");
    if (key.isEmpty()) {
      throw S3Error.INVALID_ARGUMENT.because("The form needs the field key before the file.");
    }
    fields.put("bucket", call.request().bucket());
    policy.check(fields, Instant.now());
    fields.put("x-amz-acl", fields.getOrDefault("acl", fields.getOrDefault("x-amz-acl", "")));
    S3Request upload = call.request().withForm(key, fields);
    HeaderRules.check(Operation.POST_OBJECT, upload);
    String redirect = fields.getOrDefault("success_action_redirect", upload.header("redirect"));
    HeaderRules.requireValid("success_action_redirect", redirect);
    Payload payload = new Payload(upload, limited(policy), Optional.empty(), true);
    respond(
        call.exchange(),
        upload,
        ObjectWrites.store(call.bucket(), upload, payload, metadata(upload)),
        redirect);
  }

  private static ObjectMetadata metadata(S3Request upload) throws S3Exception {
    String tagging = upload.header("tagging");
    return tagging.isEmpty()
        ? StoredHeaders.metadata(upload)
        : new ObjectMetadata(
            StoredHeaders.of(upload),
            Tags.ofXml(XmlElement.parse(tagging, Tags.ROOT), Tags.MAX_PER_OBJECT).stored());
  }

  private InputStream limited(PostPolicy policy) {
    return new BlockInputStream() {
      private long total;

      @Override
      protected int readSome(byte[] bytes, int offset, int length) throws IOException {
        int count = form.file().read(bytes, offset, length);
        total += Math.max(count, 0);
        policy.checkLength(total, count < 0);
        return count;
      }
    };
  }

  private static void respond(
      Exchange exchange, S3Request upload, ObjectStatus status, String redirect)
      throws IOException {
    String etag = Conditions.quote(status.etag());
    String location = ObjectWrites.location(exchange, upload);
    Checksum.ofStored(status.checksum()).ifPresent(it -> ObjectWrites.describe(exchange, it));
    ObjectWrites.describe(exchange, status).header("Location", location);
    if (redirect.matches("(?i)https?://.+")) {
      String query =
          "bucket=%s&key=%s&etag=%s"
              .formatted(upload.bucket(), UriCoding.encode(upload.key()), UriCoding.encode(etag));
      exchange
          .header("Location", redirect + (redirect.contains("?") ? "&" : "?") + query)
          .send(303);
      return;
    }
    switch (upload.header("success_action_status")) {
      case "200" -> exchange.send(200);
      case "201" ->
          exchange.send(
              201,
              XmlWriter.document("PostResponse")
                  .add("Location", location)
                  .add("Bucket", upload.bucket())
                  .add("Key", upload.key())
                  .add("ETag", etag));
      default -> exchange.send(204);
    }
  }
}
