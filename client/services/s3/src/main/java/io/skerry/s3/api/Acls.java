package io.skerry.s3.api;

import io.skerry.client.s3.Gateway;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.XmlElement;
import io.skerry.s3.wire.XmlWriter;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Every bucket and object has the S3 ACL `private`, which grants nothing to other users. Their
/// access depends on file permissions, which these operations neither show nor change.
final class Acls {
  static final String ROOT = "AccessControlPolicy";

  private static final String FULL_CONTROL = "FULL_CONTROL";
  private static final String CANONICAL_USER =
      "xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\" xsi:type=\"CanonicalUser\"";

  private Acls() {}

  static void get(Call call) throws IOException {
    String owner = owner(call);
    XmlWriter xml = XmlWriter.document(ROOT).addUser("Owner", owner);
    xml.start("AccessControlList").start("Grant");
    xml.start("Grantee", CANONICAL_USER).add("ID", owner).add("DisplayName", owner).end();
    call.exchange().send(xml.add("Permission", FULL_CONTROL));
  }

  /// Accepts the canned ACL `private`, and the document that [#get] returns.
  static void put(Call call, Optional<XmlElement> document) throws IOException {
    String owner = owner(call);
    if (!owner.equals(call.caller().user())) {
      throw S3Error.ACCESS_DENIED.because("Only the owner can set an ACL.");
    }
    if (document.isEmpty() == call.request().header("x-amz-acl").isEmpty()) {
      throw S3Error.INVALID_REQUEST.because("The request needs either x-amz-acl or a document.");
    }
    if (document.isPresent()) {
      List<XmlElement> grants = document.get().one("AccessControlList").all("Grant");
      if (grants.size() != 1
          || !grants.getFirst().textOf("Permission").equals(FULL_CONTROL)
          || !grants.getFirst().one("Grantee").textOf("ID").equals(owner)) {
        throw S3Error.NOT_IMPLEMENTED.because(
            "Only the private ACL is supported. Grant access with: skerry share");
      }
    }
    call.exchange().send(200);
  }

  private static String owner(Call call) throws IOException {
    if (!call.key().isEmpty()) {
      return ObjectProperties.head(call).status().owner();
    }
    Gateway.Entry entry = call.entry();
    BucketOperations.requireUsable(call, entry);
    return entry.owner();
  }
}
