package io.skerry.s3.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.FileAttributes;
import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Gateway;
import io.skerry.proto.types.ErrorCode;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.XmlElement;
import io.skerry.s3.wire.XmlWriter;
import java.io.IOException;

/// The tags, CORS rules and versioning state of a bucket. The first two are extended attributes of
/// its directory.
final class BucketSettings {
  private static final String TAGS_ATTRIBUTE = "user.s3.tags";

  private BucketSettings() {}

  static void getTags(Call call) throws IOException {
    Tags tags = Tags.ofStored(read(call, Call.directory(call.entry()), TAGS_ATTRIBUTE));
    if (tags.count() == 0) {
      throw S3Error.NO_SUCH_TAG_SET.because("The bucket has no tags.");
    }
    call.exchange().send(tags.toXml());
  }

  static void putTags(Call call, XmlElement document) throws IOException {
    write(
        call,
        Call.directory(call.entry()),
        TAGS_ATTRIBUTE,
        Tags.ofXml(document, Tags.MAX_PER_BUCKET).stored());
    call.exchange().send(204);
  }

  static void deleteTags(Call call) throws IOException {
    write(call, Call.directory(call.entry()), TAGS_ATTRIBUTE, "");
    call.exchange().send(204);
  }

  static void getCors(Call call) throws IOException {
    CorsRules rules =
        CorsRules.ofStored(read(call, Call.directory(call.entry()), Gateway.CORS_ATTRIBUTE));
    if (rules.rules().isEmpty()) {
      throw S3Error.NO_SUCH_CORS_CONFIGURATION.because("The bucket has no CORS rules.");
    }
    call.exchange().send(rules.toXml());
  }

  static void putCors(Call call, XmlElement document) throws IOException {
    write(
        call,
        Call.directory(call.entry()),
        Gateway.CORS_ATTRIBUTE,
        CorsRules.ofXml(document).toXml().finish());
    call.exchange().send(200);
  }

  static void deleteCors(Call call) throws IOException {
    write(call, Call.directory(call.entry()), Gateway.CORS_ATTRIBUTE, "");
    call.exchange().send(204);
  }

  static void getVersioning(Call call) throws IOException {
    String status =
        switch (call.bucket().versioning()) {
          case NEVER_ENABLED -> "";
          case ENABLED -> "Enabled";
          case SUSPENDED -> "Suspended";
        };
    call.exchange()
        .send(XmlWriter.document("VersioningConfiguration").addIfPresent("Status", status));
  }

  static void putVersioning(Call call, XmlElement document) throws IOException {
    String status = document.allowOnly("Status", "MfaDelete").textOf("Status");
    if (!document.textOf("MfaDelete").matches("|Disabled")) {
      throw S3Error.NOT_IMPLEMENTED.because("MFA delete is not supported.");
    }
    if (!status.matches("Enabled|Suspended")) {
      throw S3Error.MALFORMED_XML.because("The status must be Enabled or Suspended.");
    }
    call.bucket().setVersioning(status.equals("Enabled"));
    call.exchange().send(200);
  }

  /// Returns an extended attribute, or an empty string if it does not exist.
  static String read(Call call, String directory, String name) throws SkerryException {
    try {
      return new String(call.files().attributes().get(directory, name), UTF_8);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NO_DATA) {
        throw e;
      }
      return "";
    }
  }

  /// Sets an extended attribute, or removes it if the value is empty.
  static void write(Call call, String directory, String name, String value) throws SkerryException {
    FileAttributes attributes = call.files().attributes();
    try {
      if (value.isEmpty()) {
        attributes.remove(directory, name);
      } else {
        attributes.set(directory, name, value.getBytes(UTF_8), FileAttributes.SetMode.ANY);
      }
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NO_DATA) {
        throw e;
      }
    }
  }
}
