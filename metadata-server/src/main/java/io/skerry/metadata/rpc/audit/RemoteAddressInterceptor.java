package io.skerry.metadata.rpc.audit;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.net.SocketAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Stores each call's remote address in the gRPC context, with the audit log that records it.
public final class RemoteAddressInterceptor implements ServerInterceptor {
  private static final Context.Key<String> ADDRESS = Context.keyWithDefault("skerry-origin", "");
  private static final Context.Key<AuditLog> LOG = Context.key("skerry-audit-log");

  private final AuditLog log;

  public RemoteAddressInterceptor(AuditLog log) {
    this.log = log;
  }

  /// Returns a context in which a background task can write audit records.
  public static Context context(AuditLog log) {
    return Context.ROOT.withValue(LOG, log);
  }

  static Optional<AuditLog> log() {
    return Optional.ofNullable(LOG.get());
  }

  /// Returns the caller's address, or an empty string outside a call.
  public static String address() {
    return String.valueOf(ADDRESS.get());
  }

  static String of(ServerCall<?, ?> call) {
    @Nullable SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    return remote == null ? "unknown" : remote.toString();
  }

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    Context context = Context.current().withValues(ADDRESS, of(call), LOG, log);
    return Contexts.interceptCall(context, call, headers, next);
  }
}
