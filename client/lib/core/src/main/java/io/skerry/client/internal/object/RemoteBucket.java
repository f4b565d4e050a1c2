package io.skerry.client.internal.object;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.skerry.client.FileLocks;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.read.ContentReader;
import io.skerry.client.internal.read.ReaderHandle;
import io.skerry.client.s3.Bucket;
import io.skerry.client.s3.ContentTag;
import io.skerry.client.s3.ObjectHead;
import io.skerry.client.s3.ObjectMetadata;
import io.skerry.client.s3.ObjectStatus;
import io.skerry.client.s3.ObjectWriter;
import io.skerry.client.s3.OpenObject;
import io.skerry.client.s3.Part;
import io.skerry.client.s3.Upload;
import io.skerry.client.s3.WriteCondition;
import io.skerry.proto.rpc.AbortUploadRequest;
import io.skerry.proto.rpc.CompleteUploadReply;
import io.skerry.proto.rpc.CompleteUploadRequest;
import io.skerry.proto.rpc.CreateUploadRequest;
import io.skerry.proto.rpc.DeleteObjectReply;
import io.skerry.proto.rpc.DeleteObjectRequest;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.GetVersioningReply;
import io.skerry.proto.rpc.GetVersioningRequest;
import io.skerry.proto.rpc.HeadObjectReply;
import io.skerry.proto.rpc.HeadObjectRequest;
import io.skerry.proto.rpc.KeepDirectoryRequest;
import io.skerry.proto.rpc.ListBucketReply;
import io.skerry.proto.rpc.ListBucketRequest;
import io.skerry.proto.rpc.ListPartsReply;
import io.skerry.proto.rpc.ListPartsRequest;
import io.skerry.proto.rpc.ObjectServiceGrpc;
import io.skerry.proto.rpc.PutObjectRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.SetObjectTagsRequest;
import io.skerry.proto.rpc.SetVersioningRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Sends the calls of a [Bucket] to the metadata servers. Thread-safe.
public final class RemoteBucket implements Bucket {
  /// Follows every character of UTF-8, so that a bound with it skips all keys with a prefix.
  private static final ByteString AFTER_ALL = ByteString.copyFrom(new byte[] {(byte) 0xff});

  private final MetadataCalls calls;
  private final DataContext data;
  private final FileLocks locks;
  private final RemotePath path;
  private final FileRef reference;

  public RemoteBucket(MetadataCalls calls, DataContext data, FileLocks locks, RemotePath path) {
    this.calls = calls;
    this.data = data;
    this.locks = locks;
    this.path = path;
    this.reference = path.reference();
  }

  @Override
  public String directory() {
    return path.toString();
  }

  /// Returns the path of a key, which the server validates.
  private RemotePath pathOf(String key) {
    List<String> names = new ArrayList<>(path.names());
    names.addAll(Arrays.asList(key.split("/", -1)));
    return new RemotePath(path.namespace(), names, path.start());
  }

  private <Q, R> R query(String key, MethodDescriptor<Q, R> method, Q request)
      throws SkerryException {
    return calls.query(pathOf(key), method, request);
  }

  private <Q, R> R mutate(String key, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    return calls.mutate(path, () -> pathOf(key).toString(), method, request);
  }

  @Override
  public ObjectHead head(String key, String versionId) throws SkerryException {
    return ObjectMapper.head(head(key, versionId, /* open= */ false));
  }

  private HeadObjectReply head(String key, String versionId, boolean open) throws SkerryException {
    var request =
        HeadObjectRequest.newBuilder()
            .setBucket(reference)
            .setObjectKey(key)
            .setVersionId(versionId);
    return query(
        key,
        ObjectServiceGrpc.getHeadObjectMethod(),
        request.setOpen(open).setSite(data.calls().site()).build());
  }

  @Override
  public OpenObject open(String key, String versionId) throws SkerryException {
    HeadObjectReply reply = head(key, versionId, /* open= */ true);
    if (!reply.hasFile()) {
      return new OpenObject(ObjectMapper.head(reply), Optional.empty());
    }
    RemotePath file =
        reply.getGeneration() == 0
            ? pathOf(key)
            : new RemotePath(path.namespace(), List.of(".snapshots", "@" + reply.getGeneration()));
    ContentReader content = ContentReader.of(data, file, reply.getFile(), 0, /* leased= */ false);
    return new OpenObject(ObjectMapper.head(reply), Optional.of(new ReaderHandle(content, locks)));
  }

  @Override
  public ObjectWriter write(String key, long lengthHint) {
    var request = PutObjectRequest.newBuilder().setBucket(reference).setObjectKey(key);
    return new RemoteObjectWriter(data, calls, pathOf(key), request.build(), lengthHint);
  }

  @Override
  public ObjectStatus putMarker(String key, ObjectMetadata metadata, WriteCondition condition)
      throws SkerryException {
    var request =
        PutObjectRequest.newBuilder()
            .setBucket(reference)
            .setObjectKey(key)
            .setMetadata(ObjectMapper.message(metadata))
            .setCondition(ObjectMapper.message(condition));
    return ObjectMapper.status(
        mutate(key, ObjectServiceGrpc.getPutObjectMethod(), id -> request.setId(id).build()));
  }

  @Override
  public Deletion delete(String key, String versionId, Optional<String> ifMatch)
      throws SkerryException {
    var request =
        DeleteObjectRequest.newBuilder()
            .setBucket(reference)
            .setObjectKey(key)
            .setVersionId(versionId)
            .setIfMatch(ifMatch.orElse(""));
    DeleteObjectReply reply =
        mutate(key, ObjectServiceGrpc.getDeleteObjectMethod(), id -> request.setId(id).build());
    return new Deletion(reply.getDeleteMarker(), reply.getVersionId());
  }

  @Override
  public ObjectStatus setTags(String key, String versionId, String tags) throws SkerryException {
    var request =
        SetObjectTagsRequest.newBuilder()
            .setBucket(reference)
            .setObjectKey(key)
            .setVersionId(versionId)
            .setTags(tags);
    return ObjectMapper.status(
        mutate(key, ObjectServiceGrpc.getSetObjectTagsMethod(), id -> request.setId(id).build()));
  }

  @Override
  public Page<ObjectStatus> list(String prefix, String delimiter, String after, int limit)
      throws SkerryException {
    return listObjects(listRequest(prefix, delimiter, after, "", limit));
  }

  @Override
  public Page<ObjectStatus> listVersions(
      String prefix, String delimiter, String after, String afterVersion, int limit)
      throws SkerryException {
    return listObjects(
        listRequest(prefix, delimiter, after, afterVersion, limit).setVersions(true));
  }

  private Page<ObjectStatus> listObjects(ListBucketRequest.Builder request) throws SkerryException {
    ListBucketReply reply = fill(ObjectServiceGrpc.getListObjectsMethod(), request);
    return page(
        reply.getObjectsList().stream().map(ObjectMapper::status).toList(),
        ObjectStatus::key,
        reply,
        request.getLimit());
  }

  @Override
  public Page<Upload> listUploads(
      String prefix, String delimiter, String after, String afterUpload, int limit)
      throws SkerryException {
    ListBucketRequest.Builder request = listRequest(prefix, delimiter, after, afterUpload, limit);
    ListBucketReply reply = fill(ObjectServiceGrpc.getListUploadsMethod(), request);
    return page(
        reply.getUploadsList().stream().map(ObjectMapper::upload).toList(),
        Upload::key,
        reply,
        request.getLimit());
  }

  /// Asks for one more entry than the page holds, to learn whether it is the last.
  private ListBucketRequest.Builder listRequest(
      String prefix, String delimiter, String after, String afterId, int limit) {
    var request =
        ListBucketRequest.newBuilder()
            .setBucket(reference)
            .setPrefix(prefix)
            .setDelimiter(delimiter)
            .setLimit(limit + 1);
    int index =
        delimiter.isEmpty() || !after.startsWith(prefix)
            ? -1
            : after.indexOf(delimiter, prefix.length());
    if (index >= 0) {
      return request.setStart(
          ByteString.copyFromUtf8(after.substring(0, index + delimiter.length()))
              .concat(AFTER_ALL));
    }
    if (after.isEmpty() || !after.startsWith(prefix) || afterId.isEmpty()) {
      // No key contains NUL, so this is the least possible successor.
      return request.setStart(ByteString.copyFromUtf8(after.isEmpty() ? "" : after + '\1'));
    }
    return request.setStart(ByteString.copyFromUtf8(after)).setAfterId(afterId);
  }

  /// Repeats a request while the server's work limit ends it early.
  private ListBucketReply fill(
      MethodDescriptor<ListBucketRequest, ListBucketReply> method, ListBucketRequest.Builder first)
      throws SkerryException {
    ListBucketRequest.Builder request = first.clone();
    ListBucketReply.Builder all = ListBucketReply.newBuilder();
    while (true) {
      ListBucketReply reply = query(request.getPrefix(), method, request.build());
      all.mergeFrom(reply);
      int missing =
          first.getLimit() - all.getObjectsCount() - all.getUploadsCount() - all.getPrefixesCount();
      if (reply.getNext().isEmpty() || missing <= 0) {
        return all.build();
      }
      request.setStart(reply.getNext()).clearAfterId().setLimit(missing);
    }
  }

  /// Drops the extra entry or prefix, if there is one.
  private static <T> Page<T> page(
      List<T> entries, Function<T, String> key, ListBucketReply reply, int requested) {
    List<String> prefixes = List.copyOf(reply.getPrefixesList());
    if (entries.size() + prefixes.size() < requested) {
      return new Page<>(entries, prefixes, false);
    }
    boolean endsWithPrefix =
        entries.isEmpty()
            || (!prefixes.isEmpty()
                && ByteString.unsignedLexicographicalComparator()
                        .compare(
                            reply.getPrefixesBytes(prefixes.size() - 1),
                            ByteString.copyFromUtf8(key.apply(entries.get(entries.size() - 1))))
                    > 0);
    return endsWithPrefix
        ? new Page<>(entries, prefixes.subList(0, prefixes.size() - 1), true)
        : new Page<>(entries.subList(0, entries.size() - 1), prefixes, true);
  }

  @Override
  public void keepDirectory() throws SkerryException {
    var request = KeepDirectoryRequest.newBuilder().setBucket(reference);
    mutate("", ObjectServiceGrpc.getKeepDirectoryMethod(), id -> request.setId(id).build());
  }

  @Override
  public Versioning versioning() throws SkerryException {
    GetVersioningReply reply =
        query(
            "",
            ObjectServiceGrpc.getGetVersioningMethod(),
            GetVersioningRequest.newBuilder().setBucket(reference).build());
    return reply.getEnabled()
        ? Versioning.ENABLED
        : reply.getSuspended() ? Versioning.SUSPENDED : Versioning.NEVER_ENABLED;
  }

  @Override
  public void setVersioning(boolean enabled) throws SkerryException {
    var request = SetVersioningRequest.newBuilder().setBucket(reference).setEnabled(enabled);
    mutate("", ObjectServiceGrpc.getSetVersioningMethod(), id -> request.setId(id).build());
  }

  @Override
  public Upload createUpload(String key, ObjectMetadata metadata, String checksumAlgorithm)
      throws SkerryException {
    var request =
        CreateUploadRequest.newBuilder()
            .setBucket(reference)
            .setObjectKey(key)
            .setMetadata(ObjectMapper.message(metadata))
            .setChecksumAlgorithm(checksumAlgorithm);
    return ObjectMapper.upload(
        mutate(key, ObjectServiceGrpc.getCreateUploadMethod(), id -> request.setId(id).build()));
  }

  @Override
  public Parts listParts(String key, String uploadId, int after, int limit) throws SkerryException {
    var request =
        ListPartsRequest.newBuilder()
            .setBucket(reference)
            .setObjectKey(key)
            .setUploadId(uploadId)
            .setAfter(after)
            .setLimit(limit);
    ListPartsReply reply = query(key, ObjectServiceGrpc.getListPartsMethod(), request.build());
    return new Parts(
        ObjectMapper.upload(reply.getUpload()),
        reply.getPartsList().stream().map(ObjectMapper::part).toList(),
        reply.getMore(),
        reply.getCompleting(),
        reply.getChecksum());
  }

  @Override
  public ObjectStatus completeUpload(
      String key, String uploadId, List<Part> parts, ContentTag tag, WriteCondition condition)
      throws SkerryException {
    var request =
        CompleteUploadRequest.newBuilder()
            .setBucket(reference)
            .setObjectKey(key)
            .setUploadId(uploadId)
            .setTag(ObjectMapper.message(tag))
            .setCondition(ObjectMapper.message(condition));
    parts.forEach(part -> request.addPartsBuilder().setNumber(part.number()).setEtag(part.etag()));
    while (true) {
      CompleteUploadReply reply =
          mutate(key, ObjectServiceGrpc.getCompleteUploadMethod(), id -> request.setId(id).build());
      if (reply.hasObject()) {
        return ObjectMapper.status(reply.getObject());
      }
    }
  }

  @Override
  public void abortUpload(String key, String uploadId) throws SkerryException {
    var request =
        AbortUploadRequest.newBuilder()
            .setBucket(reference)
            .setObjectKey(key)
            .setUploadId(uploadId);
    mutate(key, ObjectServiceGrpc.getAbortUploadMethod(), id -> request.setId(id).build());
  }
}
