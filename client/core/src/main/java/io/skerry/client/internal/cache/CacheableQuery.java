package io.skerry.client.internal.cache;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.skerry.proto.rpc.AttributeServiceGrpc;
import io.skerry.proto.rpc.Delegated;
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

/// A kind of question whose answers may be kept in memory while the service delegates that.
///
/// @param life after which an answer is asked for again even so: rights of users change without a
///   recall, and what opens chunks expires
/// @param under the question with the lease under which the answer would be kept
/// @param recent the question with the age that the answer may have, in milliseconds
/// @param delegated what the answer may be kept by, if it may
/// @param absent whether the answer is that there is nothing
public record CacheableQuery<Q extends Message, R extends Message>(
    MethodDescriptor<Q, R> method,
    Duration life,
    BiFunction<Q, Long, Q> under,
    BiFunction<Q, Integer, Q> recent,
    Function<R, Optional<Delegated>> delegated,
    Predicate<R> absent) {
  /// A third of what a removed right may live on.
  private static final Duration NAMES = Duration.ofSeconds(20);

  /// Of the shortest validity of capabilities and read handles a quarter at most.
  private static final Duration CONTENT = Duration.ofMillis(2_500);

  public static final CacheableQuery<StatRequest, StatReply> STAT =
      new CacheableQuery<>(
          NamespaceServiceGrpc.getStatMethod(),
          NAMES,
          (request, lease) -> request.toBuilder().setDelegationLease(lease).build(),
          (request, millis) -> request.toBuilder().setStalenessMillis(millis).build(),
          reply -> reply.hasDelegated() ? Optional.of(reply.getDelegated()) : Optional.empty(),
          StatReply::getAbsent);

  /// The same for who goes through directories: of one that changes all the time he keeps where it
  /// lies. The answer may then have old times and counts.
  public static final CacheableQuery<StatRequest, StatReply> PLACE =
      new CacheableQuery<>(
          STAT.method(),
          NAMES,
          (request, lease) -> STAT.under().apply(request, lease).toBuilder().setPlace(true).build(),
          STAT.recent(),
          STAT.delegated(),
          STAT.absent());

  /// A page ends well before the entries that came with it: who is given it will look at these
  /// next, and would have to ask for each.
  public static final CacheableQuery<ListRequest, ListReply> LIST =
      new CacheableQuery<>(
          NamespaceServiceGrpc.getListMethod(),
          NAMES.dividedBy(2),
          (request, lease) -> request.toBuilder().setDelegationLease(lease).setApart(true).build(),
          (request, millis) -> request.toBuilder().setStalenessMillis(millis).build(),
          reply -> reply.hasDelegated() ? Optional.of(reply.getDelegated()) : Optional.empty(),
          reply -> false);

  public static final CacheableQuery<OpenFileRequest, OpenFileReply> OPEN =
      new CacheableQuery<>(
          NamespaceServiceGrpc.getOpenFileMethod(),
          CONTENT,
          (request, lease) -> request.toBuilder().setDelegationLease(lease).build(),
          (request, millis) -> request.toBuilder().setStalenessMillis(millis).build(),
          reply -> reply.hasDelegated() ? Optional.of(reply.getDelegated()) : Optional.empty(),
          reply -> false);

  public static final CacheableQuery<ListExtendedAttributesRequest, ListExtendedAttributesReply>
      ATTRIBUTE_NAMES =
          new CacheableQuery<>(
              AttributeServiceGrpc.getListExtendedAttributesMethod(),
              NAMES,
              (request, lease) -> request.toBuilder().setDelegationLease(lease).build(),
              (request, millis) -> request.toBuilder().setStalenessMillis(millis).build(),
              reply -> reply.hasDelegated() ? Optional.of(reply.getDelegated()) : Optional.empty(),
              reply -> false);

  public static final CacheableQuery<GetExtendedAttributeRequest, GetExtendedAttributeReply>
      ATTRIBUTE =
          new CacheableQuery<>(
              AttributeServiceGrpc.getGetExtendedAttributeMethod(),
              NAMES,
              (request, lease) -> request.toBuilder().setDelegationLease(lease).build(),
              (request, millis) -> request.toBuilder().setStalenessMillis(millis).build(),
              reply -> reply.hasDelegated() ? Optional.of(reply.getDelegated()) : Optional.empty(),
              reply -> false);

  public static final CacheableQuery<GetAclRequest, GetAclReply> ACL =
      new CacheableQuery<>(
          AttributeServiceGrpc.getGetAclMethod(),
          NAMES,
          (request, lease) -> request.toBuilder().setDelegationLease(lease).build(),
          (request, millis) -> request.toBuilder().setStalenessMillis(millis).build(),
          reply -> reply.hasDelegated() ? Optional.of(reply.getDelegated()) : Optional.empty(),
          reply -> false);

  /// Whether it is [#PLACE], which alone asks in its way.
  boolean place() {
    return under.equals(PLACE.under);
  }
}
