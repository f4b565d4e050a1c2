package io.skerry.s3.api;

import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Gateway;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Handover;
import io.skerry.proto.types.NamespaceLocation;
import io.skerry.proto.types.PartnerSite;
import io.skerry.s3.auth.KeyCache;
import io.skerry.s3.auth.KeyCache.Caller;
import io.skerry.s3.auth.Signature;
import io.skerry.s3.wire.Exchange;
import io.skerry.s3.wire.HeaderRules;
import io.skerry.s3.wire.Operation;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Request;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Authenticates requests and runs their operations. Thread-safe.
public final class Operations {
  private final KeyCache keys;
  private final Buckets buckets;
  private final WebIdentity webIdentity;
  private final CrossOriginAccess crossOrigin;
  private final Documents documents = new Documents();

  public Operations(KeyCache keys, Buckets buckets, WebIdentity webIdentity) {
    this.webIdentity = webIdentity;
    this.keys = keys;
    this.buckets = buckets;
    crossOrigin = new CrossOriginAccess(buckets);
  }

  /// Sends the response to a successful request, and throws for any other.
  public void run(Operation operation, S3Request request, Exchange exchange) throws IOException {
    if (operation == Operation.PREFLIGHT) {
      crossOrigin.preflight(request, exchange);
      return;
    }
    if (operation == Operation.ASSUME_ROLE_WITH_WEB_IDENTITY) {
      webIdentity.assumeRole(request, exchange);
      return;
    }
    crossOrigin.addHeaders(request, exchange);
    FormUpload form = operation == Operation.POST_OBJECT ? new FormUpload(request, exchange) : null;
    Signature signature = form == null ? Signature.of(request, Instant.now()) : form.signature();
    try (Caller caller = keys.authenticate(signature)) {
      HeaderRules.check(operation, request);
      Call call = new Call(request, exchange, caller, buckets);
      try {
        if (form == null) {
          dispatch(operation, call);
        } else {
          form.store(call);
        }
      } catch (SkerryException e) {
        if (e.errorCode() == ErrorCode.UNAUTHENTICATED) {
          caller.forget();
          keys.authenticate(signature).close(); // throws if the key has been revoked
          throw S3Error.SERVICE_UNAVAILABLE.because(
              "The key's certificate was renewed. Try again.");
        }
        if (e.errorCode() == ErrorCode.READ_ONLY) {
          throw S3Error.ACCESS_DENIED.because(e.reason() + primaryEndpoint(call));
        }
        if (e.errorCode() == ErrorCode.STALE && hasBecomeLink(request.bucket())) {
          throw S3Error.SERVICE_UNAVAILABLE.because("The bucket has been replaced. Try again.");
        }
        throw e;
      }
    }
  }

  /// Tells the writer of a mirror replica where to go. A redirect would not help, because the
  /// signature covers the host.
  private String primaryEndpoint(Call call) throws IOException {
    String namespace =
        buckets
            .find(call.request().bucket())
            .map(it -> it.directory().split("/", -1)[1])
            .orElse(Gateway.NAMESPACE);
    return call.caller().partners().locateNamespaces().namespaces().stream()
        .filter(it -> it.namespace().equals(namespace))
        .flatMap(Operations::possiblePrimaries)
        .filter(site -> !site.s3Url().isEmpty())
        .map(site -> "; the S3 endpoint of site " + site.name() + " is " + site.s3Url())
        .collect(Collectors.joining());
  }

  private static Stream<PartnerSite> possiblePrimaries(NamespaceLocation location) {
    Optional<String> promoted = location.lastHandover().map(Handover::to);
    return location.partners().stream()
        .filter(site -> promoted.equals(Optional.of(site.cluster())))
        .findFirst()
        .map(Stream::of)
        .orElseGet(location.partners()::stream);
  }

  private boolean hasBecomeLink(String bucket) throws IOException {
    return buckets.cached(bucket).isPresent()
        && buckets.find(bucket).filter(Gateway.Entry::exported).isPresent();
  }

  private void dispatch(Operation operation, Call call) throws IOException {
    switch (operation) {
      case LIST_BUCKETS -> BucketOperations.list(call);
      case CREATE_BUCKET ->
          BucketOperations.create(call, documents.optional(call, "CreateBucketConfiguration"));
      case HEAD_BUCKET -> BucketOperations.head(call);
      case DELETE_BUCKET -> BucketOperations.delete(call);
      case GET_BUCKET_LOCATION -> BucketOperations.location(call);
      case GET_BUCKET_CORS -> BucketSettings.getCors(call);
      case PUT_BUCKET_CORS -> BucketSettings.putCors(call, documents.read(call, CorsRules.ROOT));
      case DELETE_BUCKET_CORS -> BucketSettings.deleteCors(call);
      case GET_BUCKET_TAGGING -> BucketSettings.getTags(call);
      case PUT_BUCKET_TAGGING -> BucketSettings.putTags(call, documents.read(call, Tags.ROOT));
      case DELETE_BUCKET_TAGGING -> BucketSettings.deleteTags(call);
      case GET_BUCKET_VERSIONING -> BucketSettings.getVersioning(call);
      case PUT_BUCKET_VERSIONING ->
          BucketSettings.putVersioning(call, documents.read(call, "VersioningConfiguration"));
      case GET_BUCKET_ACL, GET_OBJECT_ACL -> Acls.get(call);
      case PUT_BUCKET_ACL, PUT_OBJECT_ACL -> Acls.put(call, documents.optional(call, Acls.ROOT));
      case LIST_OBJECTS -> new Listing(call).objects();
      case LIST_OBJECTS_V2 -> new Listing(call).objectsV2();
      case LIST_OBJECT_VERSIONS -> new Listing(call).versions();
      case LIST_MULTIPART_UPLOADS -> new Listing(call).uploads();
      case GET_OBJECT -> Download.get(call);
      case HEAD_OBJECT -> Download.head(call);
      case GET_OBJECT_ATTRIBUTES -> ObjectProperties.attributes(call);
      case GET_OBJECT_TAGGING -> ObjectProperties.getTags(call);
      case PUT_OBJECT_TAGGING -> ObjectProperties.putTags(call, documents.read(call, Tags.ROOT));
      case DELETE_OBJECT_TAGGING -> ObjectProperties.deleteTags(call);
      case PUT_OBJECT -> ObjectWrites.put(call);
      case DELETE_OBJECT -> Deletions.one(call);
      case DELETE_OBJECTS -> Deletions.batch(call, documents.read(call, "Delete"));
      case COPY_OBJECT -> new Copy(call).toObject();
      case UPLOAD_PART_COPY -> new Copy(call).toPart();
      case CREATE_MULTIPART_UPLOAD -> MultipartUploads.create(call);
      case UPLOAD_PART -> MultipartUploads.uploadPart(call);
      case LIST_PARTS -> MultipartUploads.listParts(call);
      case ABORT_MULTIPART_UPLOAD -> MultipartUploads.abort(call);
      case COMPLETE_MULTIPART_UPLOAD ->
          new Completion(call, documents.read(call, Completion.ROOT)).run();
      case PREFLIGHT, POST_OBJECT, ASSUME_ROLE_WITH_WEB_IDENTITY ->
          throw new IllegalArgumentException(operation.label());
    }
  }
}
