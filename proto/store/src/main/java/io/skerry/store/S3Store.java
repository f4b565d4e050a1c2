package io.skerry.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/// Keeps objects in an S3 bucket. Uses only features that S3-compatible servers share: uploads are
/// single requests with a `Content-MD5` header and no chunked encoding.
final class S3Store implements Backend {
  private static final int MAX_ATTEMPTS = 3;
  private static final int MAX_PAGE_KEYS = 1_000;
  private static final Pattern CONTENT_RANGE = Pattern.compile("bytes (\\d+)-(\\d+)/.*");
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  private final StoreDescriptor info;
  private final String bucket;
  private final String root;
  private final S3Client client;
  private final S3Errors errors;
  private final StallGuard guard;
  private volatile boolean conditionalWrites = true;

  private interface S3Request<T> {
    T run(Runnable progress) throws IOException;
  }

  private S3Store(
      StoreDescriptor info,
      String bucket,
      String root,
      S3Credentials credentials,
      Duration timeout) {
    this.info = info;
    this.bucket = bucket;
    this.root = root;
    this.client = client(info, credentials);
    this.errors = new S3Errors(info, bucket, credentials);
    // Interrupting a virtual thread closes the socket on which it is blocked.
    this.guard = new StallGuard(info, Thread.ofVirtual().name("store").factory(), timeout);
  }

  static Backend open(
      StoreDescriptor info,
      StoreUrl.S3 url,
      String cluster,
      Optional<Path> file,
      Duration timeout) {
    String root =
        Stream.of(url.prefix(), cluster)
            .filter(it -> !it.isEmpty())
            .map(it -> it + "/")
            .collect(Collectors.joining());
    return new S3Store(info, url.bucket(), root, new S3Credentials(info.name(), file), timeout);
  }

  private static S3Client client(StoreDescriptor info, S3Credentials credentials) {
    String region =
        Stream.of(info.region(), System.getenv("AWS_REGION"), System.getenv("AWS_DEFAULT_REGION"))
            .filter(it -> it != null && !it.isBlank())
            .findFirst()
            .orElse("us-east-1");
    var retries =
        AwsRetryStrategy.standardRetryStrategy().toBuilder().maxAttempts(MAX_ATTEMPTS).build();
    S3ClientBuilder builder =
        S3Client.builder()
            .httpClientBuilder(
                UrlConnectionHttpClient.builder()
                    .connectionTimeout(CONNECT_TIMEOUT)
                    .socketTimeout(Duration.ofMinutes(2)))
            .credentialsProvider(credentials)
            .region(Region.of(region))
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(
                it -> it.chunkedEncodingEnabled(false).expectContinueEnabled(false))
            .overrideConfiguration(it -> it.retryStrategy(retries));
    return info.endpoint().isEmpty()
        ? builder.crossRegionAccessEnabled(true).build()
        : builder
            .endpointOverride(URI.create(StoreUrl.endpoint(info.endpoint())))
            .forcePathStyle(true)
            .build();
  }

  /// Replicas are dropped without reading a pack back, so the server must verify uploads.
  @Override
  public void prepare() throws StoreException {
    byte[] data = {1};
    PutObjectRequest request = putRequest(StoreKeys.PROBE, ObjectBytes.md5(data, 0)).build();
    boolean accepted =
        run(
            "s3:PutObject",
            StoreKeys.PROBE,
            _ -> {
              try {
                client.putObject(request, RequestBody.fromBytes(data));
                return true;
              } catch (S3Exception e) {
                if (e.statusCode() == 400 && S3Errors.code(e).endsWith("Digest")) {
                  return false;
                }
                throw e;
              }
            });
    if (accepted) {
      delete(StoreKeys.PROBE);
      throw errors.unavailable(
          "the server accepted an upload with a wrong Content-MD5 checksum, so it could store"
              + " damaged data unnoticed; use another S3 server");
    }
  }

  private PutObjectRequest.Builder putRequest(String key, byte[] md5) {
    return PutObjectRequest.builder()
        .bucket(bucket)
        .key(root + key)
        .contentMD5(Base64.getEncoder().encodeToString(md5));
  }

  @Override
  public Written put(String key, byte[] data, int length, boolean overwrite) throws StoreException {
    byte[] md5 = ObjectBytes.md5(data, length);
    String hex = HexFormat.of().formatHex(md5);
    if (overwrite || conditionalWrites || stat(key).isEmpty()) {
      boolean conditional = !overwrite && conditionalWrites;
      var request = putRequest(key, md5).ifNoneMatch(conditional ? "*" : null).build();
      Optional<String> tag =
          guard.runWrite(
              explained("s3:PutObject", key, progress -> upload(request, data, length, progress)));
      if (tag.isPresent()) {
        return new Written(hex, tag.get());
      }
      if (conditional && !conditionalWrites) {
        return put(key, data, length, overwrite);
      }
    }
    ObjectSummary old =
        stat(key).orElseThrow(() -> errors.unavailable("object " + key + " changed concurrently"));
    // The ETag is not the MD5 with some kinds of server-side encryption.
    if (old.size() == length
        && (old.tag().equals(hex) || Arrays.equals(get(key), 0, length, data, 0, length))) {
      return new Written(hex, old.tag());
    }
    throw StoreException.exists(info, key);
  }

  /// Returns the tag; empty if the condition failed or the server does not implement it.
  private Optional<String> upload(
      PutObjectRequest request, byte[] data, int length, Runnable progress) {
    RequestBody body =
        RequestBody.fromContentProvider(
            () -> reporting(data, length, progress), length, "application/octet-stream");
    try {
      return Optional.of(tag(client.putObject(request, body).eTag()));
    } catch (S3Exception e) {
      if (request.ifNoneMatch() == null || (e.statusCode() != 412 && e.statusCode() != 501)) {
        throw e;
      }
      conditionalWrites = e.statusCode() != 501;
      return Optional.empty();
    } catch (SdkClientException e) {
      // A server may reject the condition by closing the connection while the body is being sent.
      if (request.ifNoneMatch() != null && head(request.key()).isPresent()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static InputStream reporting(byte[] data, int length, Runnable progress) {
    return new ByteArrayInputStream(data, 0, length) {
      @Override
      public synchronized int read(byte[] target, int offset, int wanted) {
        progress.run();
        return super.read(target, offset, Math.min(wanted, ObjectBytes.STEP_BYTES));
      }
    };
  }

  private static String tag(String eTag) {
    return Objects.requireNonNullElse(eTag, "").replace("\"", "");
  }

  @Override
  public byte[] get(String key) throws StoreException {
    return download(key, 0, -1);
  }

  @Override
  public byte[] get(String key, long offset, int length) throws StoreException {
    return download(key, offset, length);
  }

  /// @param length negative for the whole object
  private byte[] download(String key, long offset, int length) throws StoreException {
    var request =
        GetObjectRequest.builder()
            .bucket(bucket)
            .key(root + key)
            .range(length < 0 ? null : "bytes=" + offset + "-" + (offset + length - 1))
            .build();
    return run(
        "s3:GetObject",
        key,
        progress -> {
          // The SDK does not retry a request whose body breaks off.
          for (int attempt = 1; ; attempt++) {
            ResponseInputStream<GetObjectResponse> body = client.getObject(request);
            try {
              byte[] data = read(body, key, length, progress);
              body.close();
              return data;
            } catch (IOException e) {
              body.abort();
              if (e instanceof StoreException
                  || attempt == MAX_ATTEMPTS
                  || Thread.currentThread().isInterrupted()) {
                throw e;
              }
            }
          }
        });
  }

  private byte[] read(
      ResponseInputStream<GetObjectResponse> body, String key, int length, Runnable progress)
      throws IOException {
    Long size = size(body.response());
    if (size == null && length < 0) {
      return ObjectBytes.readToEnd(body, progress);
    }
    if (size == null || (length >= 0 && size > length)) {
      throw errors.unavailable("the server does not support range requests");
    }
    if (size < length) {
      throw StoreException.truncated(info, key);
    }
    return ObjectBytes.read(body, ObjectBytes.checkedSize(info, key, size), progress);
  }

  /// A proxy may send the body in chunks, without a `Content-Length`.
  private static @Nullable Long size(GetObjectResponse response) {
    Matcher range = CONTENT_RANGE.matcher(Objects.toString(response.contentRange()));
    if (range.matches()) {
      return Long.parseLong(range.group(2)) - Long.parseLong(range.group(1)) + 1;
    }
    return response.contentLength();
  }

  @Override
  public Optional<ObjectSummary> stat(String key) throws StoreException {
    return run("s3:GetObject", key, _ -> head(root + key))
        .map(it ->
            new ObjectSummary(
                key, Objects.requireNonNullElse(it.contentLength(), 0L), tag(it.eTag())));
  }

  private Optional<HeadObjectResponse> head(String fullKey) {
    try {
      return Optional.of(client.headObject(it -> it.bucket(bucket).key(fullKey)));
    } catch (S3Exception e) {
      if (e.statusCode() == 404) {
        return Optional.empty();
      }
      throw e;
    }
  }

  @Override
  public List<ObjectSummary> list(String prefix, String afterKey, int limit) throws StoreException {
    var request =
        ListObjectsV2Request.builder()
            .bucket(bucket)
            .prefix(root + prefix)
            .startAfter(afterKey.isEmpty() ? null : root + afterKey)
            .maxKeys(Math.min(limit, MAX_PAGE_KEYS))
            .build();
    return run(
        "s3:ListBucket",
        prefix,
        progress -> {
          List<ObjectSummary> objects = new ArrayList<>();
          for (ListObjectsV2Response page : client.listObjectsV2Paginator(request)) {
            progress.run();
            for (S3Object it : page.contents()) {
              // Some servers and consoles represent a directory as an object.
              if (!it.key().endsWith("/")) {
                objects.add(
                    new ObjectSummary(
                        it.key().substring(root.length()), it.size(), tag(it.eTag())));
              }
            }
            if (objects.size() >= limit) {
              return List.copyOf(objects.subList(0, limit));
            }
          }
          return objects;
        });
  }

  @Override
  public List<String> directories() throws StoreException {
    return run(
        "s3:ListBucket",
        "",
        _ ->
            client
                .listObjectsV2Paginator(it -> it.bucket(bucket).prefix(root).delimiter("/"))
                .commonPrefixes()
                .stream()
                .map(it -> it.prefix().substring(root.length(), it.prefix().length() - 1))
                .toList());
  }

  @Override
  public void delete(String key) throws StoreException {
    run(
        "s3:DeleteObject",
        key,
        _ -> {
          try {
            client.deleteObject(it -> it.bucket(bucket).key(root + key));
          } catch (S3Exception e) {
            if (!S3Errors.code(e).equals("NoSuchKey")) {
              throw e;
            }
          }
          return true;
        });
  }

  private <T> T run(String action, String key, S3Request<T> request) throws StoreException {
    return guard.run(explained(action, key, request));
  }

  private <T> StallGuard.Request<T> explained(String action, String key, S3Request<T> request) {
    return progress -> {
      try {
        return request.run(progress);
      } catch (IOException | RuntimeException e) {
        // The SDK also throws unchecked exceptions of the JDK for malformed responses.
        throw errors.explain(e, action, key);
      }
    };
  }

  @Override
  public void close() {
    client.close();
  }
}
