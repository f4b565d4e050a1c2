package io.skerry.client.internal.cache;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.skerry.proto.rpc.AttributeServiceGrpc;
import io.skerry.proto.rpc.DelegationInfo;
import io.skerry.proto.rpc.GetAclReply;
import io.skerry.proto.rpc.GetAclRequest;
import io.skerry.proto.rpc.GetExtendedAttributeReply;
import io.skerry.proto.rpc.GetExtendedAttributeRequest;
import io.skerry.proto.rpc.ListExtendedAttributesReply;
import io.skerry.proto.rpc.ListExtendedAttributesRequest;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/// A request type whose responses may be cached under a delegation.
///
/// @param ttl maximum age even under a delegation, because user permissions change without a recall
///   and capabilities expire
/// @param withLease adds the delegation lease ID to a request
/// @param withStaleness adds the maximum staleness, in milliseconds, to a request
/// @param delegated extracts the granted delegation, if any, from a response
/// @param absent tests whether a response means "not found"
public record CacheableQuery<Q extends Message, R extends Message>(
    MethodDescriptor<Q, R> method,
    Duration ttl,
    BiFunction<Q, Long, Q> withLease,
    BiFunction<Q, Integer, Q> withStaleness,
    Function<R, Optional<DelegationInfo>> delegated,
    Predicate<R> absent) {
  /// A third of the 60 s within which a revocation must take effect (P5).
  private static final Duration METADATA_TTL = Duration.ofSeconds(20);

  /// At most a quarter of the shortest lifetime of capabilities and read handles.
  private static final Duration OPEN_TTL = Duration.ofMillis(2_500);

  public static final CacheableQuery<StatRequest, StatReply> STAT =
      new CacheableQuery<>(
          NamespaceServiceGrpc.getStatMethod(),
          METADATA_TTL,
          (request, lease) -> request.toBuilder().setDelegationLease(lease).build(),
          (request, millis) -> request.toBuilder().setStalenessMillis(millis).build(),
          reply -> reply.hasDelegation() ? Optional.of(reply.getDelegation()) : Optional.empty(),
          StatReply::getAbsent);

  /// A stat for path resolution. It also requests a dentry delegation, which survives changes
  /// inside a busy directory, so timestamps and link counts may be stale.
  public static final CacheableQuery<StatRequest, StatReply> LOOKUP =
      new CacheableQuery<>(
          STAT.method(),
          METADATA_TTL,
          (request, lease) ->
              STAT.withLease().apply(request, lease).toBuilder()
                  .setAcceptDentryDelegation(true)
                  .build(),
          STAT.withStaleness(),
          STAT.delegated(),
          STAT.absent());

  /// A page expires well before its entries. Callers usually stat the entries next, which would
  /// otherwise take one request each.
  public static final CacheableQuery<ListRequest, ListReply> LIST =
      new CacheableQuery<>(
          NamespaceServiceGrpc.getListMethod(),
          METADATA_TTL.dividedBy(2),
          (request, lease) ->
              request.toBuilder().setDelegationLease(lease).setAcceptEntryDelegation(true).build(),
          (request, millis) -> request.toBuilder().setStalenessMillis(millis).build(),
          reply -> reply.hasDelegation() ? Optional.of(reply.getDelegation()) : Optional.empty(),
          reply -> false);

  public static final CacheableQuery<OpenFileRequest, OpenFileReply> OPEN =
      new CacheableQuery<>(
          NamespaceServiceGrpc.getOpenFileMethod(),
          OPEN_TTL,
          (request, lease) -> request.toBuilder().setDelegationLease(lease).build(),
          (request, millis) -> request.toBuilder().setStalenessMillis(millis).build(),
          reply -> reply.hasDelegation() ? Optional.of(reply.getDelegation()) : Optional.empty(),
          reply -> false);

  public static final CacheableQuery<ListExtendedAttributesRequest, ListExtendedAttributesReply>
      ATTRIBUTE_NAMES =
          new CacheableQuery<>(
              AttributeServiceGrpc.getListExtendedAttributesMethod(),
              METADATA_TTL,
              (request, lease) -> request.toBuilder().setDelegationLease(lease).build(),
              (request, millis) -> request.toBuilder().setStalenessMillis(millis).build(),
              reply ->
                  reply.hasDelegation() ? Optional.of(reply.getDelegation()) : Optional.empty(),
              reply -> false);

  public static final CacheableQuery<GetExtendedAttributeRequest, GetExtendedAttributeReply>
      ATTRIBUTE =
          new CacheableQuery<>(
              AttributeServiceGrpc.getGetExtendedAttributeMethod(),
              METADATA_TTL,
              (request, lease) -> request.toBuilder().setDelegationLease(lease).build(),
              (request, millis) -> request.toBuilder().setStalenessMillis(millis).build(),
              reply ->
                  reply.hasDelegation() ? Optional.of(reply.getDelegation()) : Optional.empty(),
              reply -> false);

  public static final CacheableQuery<GetAclRequest, GetAclReply> ACL =
      new CacheableQuery<>(
          AttributeServiceGrpc.getGetAclMethod(),
          METADATA_TTL,
          (request, lease) -> request.toBuilder().setDelegationLease(lease).build(),
          (request, millis) -> request.toBuilder().setStalenessMillis(millis).build(),
          reply -> reply.hasDelegation() ? Optional.of(reply.getDelegation()) : Optional.empty(),
          reply -> false);

  /// Returns whether this is [#LOOKUP], identified by its unique `withLease` function.
  boolean isLookup() {
    return withLease.equals(LOOKUP.withLease);
  }
}
