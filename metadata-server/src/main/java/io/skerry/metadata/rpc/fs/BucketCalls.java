package io.skerry.metadata.rpc.fs;

import com.google.protobuf.ByteString;
import io.skerry.metadata.group.ExportResolver;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.object.BucketName;
import io.skerry.metadata.query.ReadBuckets;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.BucketInfo;
import io.skerry.proto.rpc.BucketRequest;
import io.skerry.proto.rpc.FindBucketReply;
import io.skerry.proto.rpc.GetBucketCorsReply;
import io.skerry.proto.rpc.ListBucketsReply;
import io.skerry.proto.rpc.ListBucketsRequest;
import io.skerry.proto.types.BucketNamespace;
import io.skerry.proto.types.Name;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Tells gateways and users which directories the buckets serve.
public final class BucketCalls {
  private static final int PAGE_SIZE = 1_000;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;

  public BucketCalls(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
  }

  public FindBucketReply find(BucketRequest request) {
    RequestResolver.Location location = locate();
    FindBucketReply.Builder reply = FindBucketReply.newBuilder();
    find(location, request.getName()).ifPresent(bucket -> reply.setBucket(info(location, bucket)));
    return reply.build();
  }

  private Optional<ReadBuckets.Bucket> find(RequestResolver.Location location, String name) {
    ReadBuckets query = new ReadBuckets(location.namespace().id());
    return Name.validate(name).isPresent()
        ? Optional.empty()
        : calls.read(location.replica(), view -> query.find(view, new Name(name)));
  }

  private RequestResolver.Location locate() {
    resolver.caller();
    return resolver.locate(BucketNamespace.NAME);
  }

  public ListBucketsReply list(ListBucketsRequest request) {
    RequestResolver.Location location = locate();
    ReadBuckets query = new ReadBuckets(location.namespace().id());
    Optional<Name> after =
        Optional.of(request.getAfter()).filter(it -> !it.isEmpty()).map(RequestMapper::name);
    ReadBuckets.Page page =
        calls.read(location.replica(), view -> query.list(view, after, PAGE_SIZE));
    return ListBucketsReply.newBuilder()
        .addAllBuckets(page.buckets().stream().map(it -> info(location, it)).toList())
        .setLastName(page.last().map(Name::value).orElse(""))
        .build();
  }

  /// Takes the name of a bucket, not a path, so that a gateway cannot examine other directories.
  public GetBucketCorsReply cors(BucketRequest request) {
    RequestResolver.Location location = locate();
    byte[] rules =
        find(location, request.getName())
            .flatMap(bucket -> directory(location, bucket))
            .map(it ->
                read(
                    it.namespace().group(),
                    view -> ReadBuckets.cors(view, it.namespace().id(), it.id())))
            .orElse(new byte[0]);
    return GetBucketCorsReply.newBuilder().setRules(ByteString.copyFrom(rules)).build();
  }

  private Optional<ExportResolver.Directory> directory(
      RequestResolver.Location location, ReadBuckets.Bucket bucket) {
    if (bucket.inode().isDirectory()) {
      return Optional.of(
          new ExportResolver.Directory(location.namespace(), bucket.inode().id(), bucket.path()));
    }
    // This server may be only a follower of the directory's group, where a read has to wait.
    BlockingPolicy.requireBlockingThread();
    boolean bound = bucket.export().filter(BucketName.Export::isBound).isPresent();
    RootGroupSnapshot rows = bound ? resolver.snapshot() : resolver.linearizableSnapshot();
    var result = new ExportResolver(rows, this::read).resolve(bucket, mutations.nowNanos());
    result
        .update()
        .ifPresent(it -> mutations.submitWithoutSession(location.replica(), Caller.SERVICE, it));
    return result.directory();
  }

  private <R> R read(int group, Function<StateReader, R> query) {
    return calls.read(resolver.replica(group), query::apply);
  }

  private BucketInfo info(RequestResolver.Location location, ReadBuckets.Bucket bucket) {
    Inode inode = bucket.inode();
    Optional<ExportResolver.Directory> served = directory(location, bucket);
    return BucketInfo.newBuilder()
        .setName(bucket.name().value())
        .setDirectory(
            ExportResolver.text(served.map(ExportResolver.Directory::path).orElse(bucket.path())))
        .setExported(!inode.isDirectory())
        .setDangling(served.isEmpty())
        .setInode(served.map(it -> it.id().value()).orElse(0L))
        .setOwner(resolver.snapshot().accounts().userName(inode.ownership().uid()))
        // Reads do not update the access time, so it is still the time of creation.
        .setCreatedAtMillis(TimeUnit.NANOSECONDS.toMillis(inode.times().atimeNanos()))
        .build();
  }
}
