package io.skerry.metadata.rpc.fs;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.object.AbortUpload;
import io.skerry.metadata.command.object.CompleteUpload;
import io.skerry.metadata.command.object.CreateUpload;
import io.skerry.metadata.command.object.DeleteObject;
import io.skerry.metadata.command.object.KeepDirectory;
import io.skerry.metadata.command.object.ObjectData;
import io.skerry.metadata.command.object.PutObject;
import io.skerry.metadata.command.object.PutPart;
import io.skerry.metadata.command.object.SetObjectTags;
import io.skerry.metadata.command.object.SetVersioning;
import io.skerry.metadata.command.object.StageObject;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.file.ObjectAttributes.Versioning;
import io.skerry.metadata.model.file.ObjectVersion;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.query.object.HeadObject;
import io.skerry.metadata.query.object.KeyRange;
import io.skerry.metadata.query.object.ListObjects;
import io.skerry.metadata.query.object.ListParts;
import io.skerry.metadata.query.object.ListUploads;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.InlineRecovery;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.object.ObjectPath;
import io.skerry.metadata.rules.object.ObjectStatus;
import io.skerry.metadata.rules.object.ObjectTarget;
import io.skerry.metadata.rules.object.WrittenObject;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.share.Restrictions;
import io.skerry.metadata.rules.version.VersionedDirectories;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.AbortUploadRequest;
import io.skerry.proto.rpc.CompleteUploadReply;
import io.skerry.proto.rpc.CompleteUploadRequest;
import io.skerry.proto.rpc.CreateUploadRequest;
import io.skerry.proto.rpc.DeleteObjectReply;
import io.skerry.proto.rpc.DeleteObjectRequest;
import io.skerry.proto.rpc.GetVersioningReply;
import io.skerry.proto.rpc.GetVersioningRequest;
import io.skerry.proto.rpc.HeadObjectReply;
import io.skerry.proto.rpc.HeadObjectRequest;
import io.skerry.proto.rpc.KeepDirectoryRequest;
import io.skerry.proto.rpc.ListBucketReply;
import io.skerry.proto.rpc.ListBucketRequest;
import io.skerry.proto.rpc.ListPartsReply;
import io.skerry.proto.rpc.ListPartsRequest;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.ObjectInfo;
import io.skerry.proto.rpc.ObjectServiceGrpc;
import io.skerry.proto.rpc.PutObjectRequest;
import io.skerry.proto.rpc.SetObjectTagsRequest;
import io.skerry.proto.rpc.SetVersioningRequest;
import io.skerry.proto.rpc.StageFileReply;
import io.skerry.proto.rpc.StageObjectRequest;
import io.skerry.proto.rpc.UploadInfo;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Optional;

/// gRPC handlers for S3 objects, multipart uploads and bucket settings.
public final class ObjectHandlers implements BindableService {
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final KeyRing keys;
  private final InlineRecovery inline;
  private final FileCalls files;
  private final BucketCalls buckets;
  private final ReadCalls reads;
  private final ContentCalls content;
  private final StagingCalls staging;

  public ObjectHandlers(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.keys = shared.keys();
    this.inline = shared.inline();
    this.files = new FileCalls(shared);
    this.buckets = new BucketCalls(shared);
    this.reads = new ReadCalls(shared);
    this.content = new ContentCalls(shared);
    this.staging = new StagingCalls(shared, content);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(ObjectServiceGrpc.getServiceDescriptor())
        .unary(ObjectServiceGrpc.getResolveBucketMethod(), buckets::find)
        .unary(ObjectServiceGrpc.getHeadObjectMethod(), this::head)
        .unary(ObjectServiceGrpc.getListObjectsMethod(), this::list)
        .async(ObjectServiceGrpc.getStageObjectMethod(), this::stage)
        .async(ObjectServiceGrpc.getPutObjectMethod(), this::put)
        .async(ObjectServiceGrpc.getDeleteObjectMethod(), this::delete)
        .async(ObjectServiceGrpc.getSetObjectTagsMethod(), this::setTags)
        .unary(ObjectServiceGrpc.getGetVersioningMethod(), this::versioning)
        .async(ObjectServiceGrpc.getSetVersioningMethod(), this::setVersioning)
        .async(ObjectServiceGrpc.getKeepDirectoryMethod(), this::keep)
        .async(ObjectServiceGrpc.getCreateUploadMethod(), this::createUpload)
        .unary(ObjectServiceGrpc.getListUploadsMethod(), this::listUploads)
        .unary(ObjectServiceGrpc.getListPartsMethod(), this::listParts)
        .async(ObjectServiceGrpc.getCompleteUploadMethod(), this::complete)
        .async(ObjectServiceGrpc.getAbortUploadMethod(), this::abort)
        .build();
  }

  private HeadObjectReply head(HeadObjectRequest request) {
    FileCalls.ResolvedFile bucket = files.resolve(request.getBucket());
    var query =
        new HeadObject(
            bucket.caller(),
            new ObjectTarget(bucket.target(), request.getObjectKey()),
            request.getVersionId());
    GroupReplica replica = bucket.location().replica();
    return inline.read(
        replica,
        source ->
            calls.read(
                replica,
                view -> {
                  HeadObject.Result head = query.execute(view);
                  HeadObjectReply.Builder reply = ObjectMapper.message(head, resolver.snapshot());
                  if (request.getOpen() && head.file().isPresent()) {
                    reply.setFile(
                        reads.openAuthorized(
                            view, bucket, head.file().get(), request.getSite(), source));
                  }
                  return reply.build();
                }));
  }

  private ListBucketReply list(ListBucketRequest request) {
    BlockingPolicy.requireBlockingThread();
    FileCalls.ResolvedFile bucket = files.resolve(request.getBucket());
    var query =
        new ListObjects(
            bucket.caller(),
            bucket.target(),
            ObjectMapper.range(request),
            request.getVersions(),
            request.getAfterId());
    KeyRange.Page<ObjectStatus> page = calls.scan(bucket.location().replica(), query::execute);
    ListBucketReply.Builder reply = ObjectMapper.message(page);
    RootGroupSnapshot rows = resolver.snapshot();
    page.entries().forEach(it -> reply.addObjects(ObjectMapper.message(it, rows)));
    return reply.build();
  }

  private void stage(StageObjectRequest request, Responses.PendingCall<StageFileReply> call) {
    FileCalls.ResolvedFile bucket = files.resolve(request.getBucket());
    ClientCommand command =
        new StageObject(
            mutations.nowNanos(),
            bucket.caller(),
            new ObjectTarget(bucket.target(), request.getObjectKey()),
            keys.newFileKey(bucket.location().namespace()),
            content.allocationRequest(request.getId(), request.getChunks()));
    staging.submitStage(bucket, request.getId(), command, call);
  }

  private void put(PutObjectRequest request, Responses.PendingCall<ObjectInfo> call) {
    FileCalls.ResolvedFile bucket = files.resolve(request.getBucket());
    ObjectTarget target = new ObjectTarget(bucket.target(), request.getObjectKey());
    ObjectAttributes tag = ObjectMapper.content(request.getTag());
    Restrictions restrictions =
        new AttributeMapper(resolver).restrictions(request.getRestrictions());
    Optional<ObjectData> data =
        data(request, bucket).map(it -> new ObjectData.Derived(it, restrictions));
    long now = mutations.nowNanos();
    ClientCommand command =
        request.getUploadId().isEmpty()
            ? new PutObject(
                now,
                bucket.caller(),
                target,
                data,
                tag,
                ObjectMapper.metadata(request.getMetadata()),
                ObjectMapper.condition(request.getCondition()))
            : new PutPart(
                now,
                bucket.caller(),
                target,
                ObjectMapper.upload(request.getUploadId()),
                request.getNumber(),
                data.orElseThrow(() -> RpcException.invalid("a part needs data")),
                tag);
    files.submit(
        bucket, request.getId(), command, call, (applied, _) -> written(applied, target, tag));
  }

  private Optional<ObjectData> data(PutObjectRequest request, FileCalls.ResolvedFile bucket) {
    if (request.hasUploaded()) {
      return Optional.of(
          new ObjectData.Uploaded(
              content.initialData(request.getId(), request.getUploaded(), bucket.location())));
    }
    String name = request.getObjectKey().substring(request.getObjectKey().lastIndexOf('/') + 1);
    return request.hasStaged()
        ? Optional.of(
            new ObjectData.Staged(
                StagingCalls.target(request.getStaged(), bucket, RequestMapper.name(name))))
        : Optional.empty();
  }

  private ObjectInfo written(
      GroupCalls.Applied applied, ObjectTarget target, ObjectAttributes tag) {
    return ObjectMapper.message(
        WrittenObject.of(applied.outcome().ids()).status(target, tag), resolver.snapshot());
  }

  private void delete(DeleteObjectRequest request, Responses.PendingCall<DeleteObjectReply> call) {
    FileCalls.ResolvedFile bucket = files.resolve(request.getBucket());
    Namespace namespace = bucket.location().namespace();
    ClientCommand command =
        new DeleteObject(
            mutations.nowNanos(),
            bucket.caller(),
            new ObjectTarget(bucket.target(), request.getObjectKey()),
            request.getVersionId(),
            request.getIfMatch(),
            request.getVersionId().isEmpty() || namespace.isErased()
                ? Optional.empty()
                : Optional.of(keys.newFileKey(namespace)));
    files.submit(
        bucket,
        request.getId(),
        command,
        call,
        (applied, _) -> {
          List<Long> ids = applied.outcome().ids();
          return DeleteObjectReply.newBuilder()
              .setDeleteMarker(ids.get(0) != 0)
              .setVersionId(
                  ids.get(1) == 0
                      ? request.getVersionId()
                      : new ObjectVersion(ids.get(1), ids.get(2) != 0).id())
              .build();
        });
  }

  private void setTags(SetObjectTagsRequest request, Responses.PendingCall<ObjectInfo> call) {
    FileCalls.ResolvedFile bucket = files.resolve(request.getBucket());
    ObjectTarget target = new ObjectTarget(bucket.target(), request.getObjectKey());
    ClientCommand command =
        new SetObjectTags(
            mutations.nowNanos(),
            bucket.caller(),
            target,
            request.getVersionId(),
            request.getTags());
    files.submit(
        bucket,
        request.getId(),
        command,
        call,
        (applied, view) -> {
          Optional<Inode> file = view.get(Inode.key(target.namespace(), new InodeId(applied.id())));
          return written(applied, target, file.map(Inode::object).orElse(ObjectAttributes.NONE));
        });
  }

  private GetVersioningReply versioning(GetVersioningRequest request) {
    FileCalls.ResolvedFile bucket = files.resolve(request.getBucket());
    Versioning versioning =
        calls.read(
            bucket.location().replica(),
            view -> {
              Inode directory =
                  ObjectPath.bucket(new PathWalk(view, bucket.caller()), bucket.target());
              return VersionedDirectories.of(view, directory.namespace(), directory.id());
            });
    return GetVersioningReply.newBuilder()
        .setEnabled(versioning == Versioning.ENABLED)
        .setSuspended(versioning == Versioning.SUSPENDED)
        .build();
  }

  private void setVersioning(
      SetVersioningRequest request, Responses.PendingCall<MutationReply> call) {
    FileCalls.ResolvedFile bucket = files.resolve(request.getBucket());
    ClientCommand command =
        new SetVersioning(
            mutations.nowNanos(), bucket.caller(), bucket.target(), request.getEnabled());
    files.submitForIndex(bucket, request.getId(), command, call);
  }

  private void keep(KeepDirectoryRequest request, Responses.PendingCall<MutationReply> call) {
    FileCalls.ResolvedFile bucket = files.resolve(request.getBucket());
    files.submitForIndex(
        bucket, request.getId(), new KeepDirectory(bucket.caller(), bucket.target()), call);
  }

  private void createUpload(CreateUploadRequest request, Responses.PendingCall<UploadInfo> call) {
    FileCalls.ResolvedFile bucket = files.resolve(request.getBucket());
    ClientCommand command =
        new CreateUpload(
            mutations.nowNanos(),
            bucket.caller(),
            new ObjectTarget(bucket.target(), request.getObjectKey()),
            ObjectMapper.metadata(request.getMetadata()),
            ObjectMapper.shortText(request.getChecksumAlgorithm()));
    files.submit(
        bucket,
        request.getId(),
        command,
        call,
        (applied, _) ->
            UploadInfo.newBuilder()
                .setObjectKey(request.getObjectKey())
                .setUploadId(ObjectMapper.uploadId(applied.id()))
                .setOwner(resolver.snapshot().accounts().userName(bucket.caller().uid()))
                .setCreatedNanos(applied.outcome().ids().get(1))
                .setChecksumAlgorithm(request.getChecksumAlgorithm())
                .build());
  }

  private ListBucketReply listUploads(ListBucketRequest request) {
    BlockingPolicy.requireBlockingThread();
    FileCalls.ResolvedFile bucket = files.resolve(request.getBucket());
    var query =
        new ListUploads(
            bucket.caller(),
            bucket.target(),
            ObjectMapper.range(request),
            ObjectMapper.upload(request.getAfterId()));
    KeyRange.Page<MultipartUpload> page = calls.scan(bucket.location().replica(), query::execute);
    ListBucketReply.Builder reply = ObjectMapper.message(page);
    page.entries().forEach(it -> reply.addUploads(ObjectMapper.message(it, resolver.snapshot())));
    return reply.build();
  }

  private ListPartsReply listParts(ListPartsRequest request) {
    BlockingPolicy.requireBlockingThread();
    FileCalls.ResolvedFile bucket = files.resolve(request.getBucket());
    var query =
        new ListParts(
            bucket.caller(),
            new ObjectTarget(bucket.target(), request.getObjectKey()),
            ObjectMapper.upload(request.getUploadId()),
            request.getAfter(),
            request.getLimit());
    ListParts.Page page = calls.scan(bucket.location().replica(), query::execute);
    ListPartsReply.Builder reply = ListPartsReply.newBuilder();
    page.parts().forEach((number, file) -> reply.addParts(ObjectMapper.message(number, file)));
    return reply
        .setUpload(ObjectMapper.message(page.upload(), resolver.snapshot()))
        .setMore(page.more())
        .setCompleting(page.upload().completion().isPresent())
        .setChecksum(page.upload().completion().map(it -> it.checksum()).orElse(""))
        .build();
  }

  private void complete(
      CompleteUploadRequest request, Responses.PendingCall<CompleteUploadReply> call) {
    FileCalls.ResolvedFile bucket = files.resolve(request.getBucket());
    ObjectTarget target = new ObjectTarget(bucket.target(), request.getObjectKey());
    ObjectAttributes tag = ObjectMapper.content(request.getTag());
    ClientCommand command =
        new CompleteUpload(
            mutations.nowNanos(),
            bucket.caller(),
            target,
            ObjectMapper.upload(request.getUploadId()),
            ObjectMapper.parts(request.getPartsList()),
            tag,
            ObjectMapper.condition(request.getCondition()));
    files.submit(
        bucket,
        request.getId(),
        command,
        call,
        (applied, _) ->
            applied.outcome().ids().isEmpty()
                ? CompleteUploadReply.getDefaultInstance()
                : CompleteUploadReply.newBuilder()
                    .setObject(written(applied, target, tag))
                    .build());
  }

  private void abort(AbortUploadRequest request, Responses.PendingCall<MutationReply> call) {
    FileCalls.ResolvedFile bucket = files.resolve(request.getBucket());
    ClientCommand command =
        new AbortUpload(
            mutations.nowNanos(),
            bucket.caller(),
            new ObjectTarget(bucket.target(), request.getObjectKey()),
            ObjectMapper.upload(request.getUploadId()));
    files.submitForIndex(bucket, request.getId(), command, call);
  }
}
