package io.skerry.s3.wire;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// The supported operations and the requests that select them. The first match applies.
public enum Operation {
  ASSUME_ROLE_WITH_WEB_IDENTITY("POST", Level.SERVICE, "", ""),
  LIST_BUCKETS("GET", Level.SERVICE, "", "max-buckets continuation-token prefix"),
  PREFLIGHT("OPTIONS", Level.BUCKET, "", ""),
  GET_BUCKET_ACL("GET", Level.BUCKET, "acl", ""),
  GET_BUCKET_CORS("GET", Level.BUCKET, "cors", ""),
  GET_BUCKET_LOCATION("GET", Level.BUCKET, "location", ""),
  GET_BUCKET_TAGGING("GET", Level.BUCKET, "tagging", ""),
  GET_BUCKET_VERSIONING("GET", Level.BUCKET, "versioning", ""),
  LIST_MULTIPART_UPLOADS("GET", Level.BUCKET, "uploads", "max-uploads key-marker upload-id-marker"),
  LIST_OBJECT_VERSIONS("GET", Level.BUCKET, "versions", "max-keys key-marker version-id-marker"),
  LIST_OBJECTS_V2(
      "GET", Level.BUCKET, "list-type", "max-keys continuation-token start-after fetch-owner"),
  LIST_OBJECTS("GET", Level.BUCKET, "", "max-keys marker"),
  HEAD_BUCKET("HEAD", Level.BUCKET, "", ""),
  PUT_BUCKET_ACL("PUT", Level.BUCKET, "acl", ""),
  PUT_BUCKET_CORS("PUT", Level.BUCKET, "cors", ""),
  PUT_BUCKET_TAGGING("PUT", Level.BUCKET, "tagging", ""),
  PUT_BUCKET_VERSIONING("PUT", Level.BUCKET, "versioning", ""),
  CREATE_BUCKET("PUT", Level.BUCKET, "", ""),
  DELETE_OBJECTS("POST", Level.BUCKET, "delete", ""),
  POST_OBJECT("POST", Level.BUCKET, "", ""),
  DELETE_BUCKET_CORS("DELETE", Level.BUCKET, "cors", ""),
  DELETE_BUCKET_TAGGING("DELETE", Level.BUCKET, "tagging", ""),
  DELETE_BUCKET("DELETE", Level.BUCKET, "", ""),
  GET_OBJECT_ACL("GET", Level.OBJECT, "acl", "versionId"),
  GET_OBJECT_ATTRIBUTES("GET", Level.OBJECT, "attributes", "versionId"),
  GET_OBJECT_TAGGING("GET", Level.OBJECT, "tagging", "versionId"),
  LIST_PARTS("GET", Level.OBJECT, "uploadId", "max-parts part-number-marker"),
  GET_OBJECT("GET", Level.OBJECT, "", "versionId partNumber"),
  HEAD_OBJECT("HEAD", Level.OBJECT, "", "versionId partNumber"),
  PUT_OBJECT_ACL("PUT", Level.OBJECT, "acl", "versionId"),
  PUT_OBJECT_TAGGING("PUT", Level.OBJECT, "tagging", "versionId"),
  UPLOAD_PART_COPY("PUT", Level.COPY, "uploadId", "partNumber"),
  UPLOAD_PART("PUT", Level.OBJECT, "uploadId", "partNumber"),
  COPY_OBJECT("PUT", Level.COPY, "", ""),
  PUT_OBJECT("PUT", Level.OBJECT, "", ""),
  CREATE_MULTIPART_UPLOAD("POST", Level.OBJECT, "uploads", ""),
  COMPLETE_MULTIPART_UPLOAD("POST", Level.OBJECT, "uploadId", ""),
  DELETE_OBJECT_TAGGING("DELETE", Level.OBJECT, "tagging", "versionId"),
  ABORT_MULTIPART_UPLOAD("DELETE", Level.OBJECT, "uploadId", ""),
  DELETE_OBJECT("DELETE", Level.OBJECT, "", "versionId");

  /// The query parameters that replace a header of the response to GET or HEAD.
  public static final List<String> RESPONSE_OVERRIDES =
      List.of(
          "response-cache-control",
          "response-content-disposition",
          "response-content-encoding",
          "response-content-language",
          "response-content-type",
          "response-expires");

  private static final List<Operation> ALL = List.of(values());
  private static final Set<String> LISTING = Set.of("prefix", "delimiter", "encoding-type");

  /// The SDKs' name for the operation, and Signature Version 2.
  private static final Set<String> UNIVERSAL =
      Set.of("x-id", "AWSAccessKeyId", "Expires", "Signature");

  private enum Level {
    SERVICE,
    BUCKET,
    OBJECT,
    /// An object, with a copy source.
    COPY
  }

  private final String method;
  private final Level level;
  private final String subresource;
  private final String parameters;
  private final String label;

  Operation(String method, Level level, String subresource, String parameters) {
    this.method = method;
    this.level = level;
    this.subresource = subresource;
    this.parameters = parameters;
    label =
        Arrays.stream(name().split("_", -1))
            .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
            .collect(Collectors.joining());
  }

  /// Returns the name in Amazon's API reference, such as `PutObject`.
  public String label() {
    return label;
  }

  /// Selects the operation of a request.
  ///
  /// @throws S3Exception if there is none, or it does not support one of the query parameters
  public static Operation of(S3Request request) throws S3Exception {
    if (request.method().equals("OPTIONS") && !request.bucket().isEmpty()) {
      return PREFLIGHT; // it has the URL of the request that will follow
    }
    if (ASSUME_ROLE_WITH_WEB_IDENTITY.matches(request)
        || (LIST_BUCKETS.matches(request) && request.query().containsKey("Action"))) {
      return ASSUME_ROLE_WITH_WEB_IDENTITY; // its parameters may also be in the body
    }
    for (Operation operation : ALL) {
      if (operation.matches(request)) {
        for (String name : request.query().keySet()) {
          if (!operation.accepts(name)) {
            throw S3Error.NOT_IMPLEMENTED.because(
                "The subresource or parameter '" + name + "' is not supported.");
          }
        }
        return operation;
      }
    }
    throw request.method().equals("POST") && !request.query().isEmpty()
        ? S3Error.NOT_IMPLEMENTED.because("The operation is not supported.")
        : S3Error.METHOD_NOT_ALLOWED.because("The method is not allowed for this resource.");
  }

  private boolean matches(S3Request request) {
    return method.equals(request.method())
        && (subresource.isEmpty() || request.query().containsKey(subresource))
        && switch (level) {
          case SERVICE -> request.bucket().isEmpty();
          case BUCKET -> !request.bucket().isEmpty() && request.key().isEmpty();
          case OBJECT -> !request.key().isEmpty();
          case COPY ->
              !request.key().isEmpty() && request.headers().containsKey("x-amz-copy-source");
        };
  }

  private boolean accepts(String name) {
    return (!subresource.isEmpty() && name.equals(subresource))
        || UNIVERSAL.contains(name)
        || S3Request.isHeaderParameter(name.toLowerCase(Locale.ROOT))
        || (!name.isEmpty() && Arrays.asList(parameters.split(" ", -1)).contains(name))
        || switch (this) {
          case GET_OBJECT, HEAD_OBJECT -> RESPONSE_OVERRIDES.contains(name);
          case LIST_OBJECTS, LIST_OBJECTS_V2, LIST_OBJECT_VERSIONS, LIST_MULTIPART_UPLOADS ->
              LISTING.contains(name);
          default -> false;
        };
  }
}
