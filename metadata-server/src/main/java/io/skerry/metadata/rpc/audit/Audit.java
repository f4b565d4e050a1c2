package io.skerry.metadata.rpc.audit;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.skerry.daemon.config.AuditLevel;
import io.skerry.metadata.rpc.EventLoopStat;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.proto.rpc.ApplyBatchReply;
import io.skerry.proto.rpc.AttributeServiceGrpc;
import io.skerry.proto.rpc.AuditRecordInfo;
import io.skerry.proto.rpc.BatchResult;
import io.skerry.proto.rpc.FeedServiceGrpc;
import io.skerry.proto.rpc.LockServiceGrpc;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.ObjectServiceGrpc;
import io.skerry.proto.rpc.OpenFilesReply;
import io.skerry.proto.rpc.OpenResult;
import io.skerry.proto.rpc.RollbackServiceGrpc;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.rpc.ShareServiceGrpc;
import io.skerry.proto.rpc.SnapshotServiceGrpc;
import io.skerry.proto.rpc.TrashServiceGrpc;
import io.skerry.proto.rpc.VersionServiceGrpc;
import io.skerry.proto.types.AuditOutcome;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.proto.wire.WireEnum;
import io.skerry.transport.auth.Impersonation;
import io.skerry.transport.auth.MalformedRequests;
import io.skerry.transport.auth.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Writes audit records to the log output and to the [AuditLog]. As the outermost interceptor, it
/// records every denied call and, depending on the [AuditLevel], file operations. Handlers record
/// administrative changes through [#recordChange].
public final class Audit implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger("audit");

  private static final String OUTCOME_UNKNOWN = "; outcome unknown";
  private static final Set<String> FILE_SERVICES =
      Set.of(
          NamespaceServiceGrpc.SERVICE_NAME,
          AttributeServiceGrpc.SERVICE_NAME,
          ShareServiceGrpc.SERVICE_NAME,
          TrashServiceGrpc.SERVICE_NAME,
          VersionServiceGrpc.SERVICE_NAME,
          ObjectServiceGrpc.SERVICE_NAME,
          LockServiceGrpc.SERVICE_NAME,
          FeedServiceGrpc.SERVICE_NAME);

  private static final Set<String> CLEANUP_METHODS =
      Set.of(
          SessionServiceGrpc.getEndSessionMethod().getFullMethodName(),
          RollbackServiceGrpc.getExchangeProgressMethod().getFullMethodName());

  private final AuditLevel level;
  private final AuditLog log;

  public Audit(AuditLevel level, AuditLog log) {
    this.level = level;
    this.log = log;
  }

  /// Writes one audit record.
  ///
  /// @param action the method and its arguments; must not contain secrets
  /// @param result starts with `done`, with `denied` or `refused`, or else describes a failure
  public static void record(String principal, String action, String remoteAddress, String result) {
    Optional<PeerCertificate> certificate = Optional.ofNullable(PeerCertificate.CURRENT.get());
    AuditRecordInfo.Builder record = log(principal, action, remoteAddress, result, certificate);
    RemoteAddressInterceptor.log().ifPresent(it -> it.append(category(record, false), record));
  }

  /// Writes a record to the server's log output, and returns it.
  private static AuditRecordInfo.Builder log(
      String principal,
      String action,
      String remoteAddress,
      String result,
      Optional<PeerCertificate> certificate) {
    Optional<String> credential =
        certificate
            .flatMap(PeerCertificate::credential)
            .map(it -> it.kind().label() + '/' + it.id());
    LoggingEventBuilder event =
        LOG.atInfo()
            .addKeyValue("principal", principal)
            .addKeyValue("action", action)
            .addKeyValue("remoteAddress", remoteAddress)
            .addKeyValue("result", result);
    credential.map(it -> event.addKeyValue("credential", it)).orElse(event).log("audit");
    return AuditRecordInfo.newBuilder()
        .setPrincipal(principal)
        .setCredential(credential.orElse(""))
        .setAddress(remoteAddress.substring(remoteAddress.indexOf('/') + 1))
        .setAction(action)
        .setOutcome(WireEnum.AUDIT_OUTCOME.encode(outcome(result)))
        .setResult(result);
  }

  private static AuditOutcome outcome(String result) {
    if (result.startsWith("done")) {
      return AuditOutcome.DONE;
    }
    return result.startsWith("denied") || result.startsWith("refused")
        ? AuditOutcome.DENIED
        : AuditOutcome.FAILED;
  }

  private static AuditLog.Category category(AuditRecordInfo.Builder record, boolean onFiles) {
    AuditOutcome outcome = WireEnum.AUDIT_OUTCOME.decode(record.getOutcome());
    if (outcome == AuditOutcome.DENIED) {
      return AuditLog.Category.REFUSED;
    }
    if (onFiles || record.getPrincipal().startsWith(Role.GATEWAY.label() + '/')) {
      return AuditLog.Category.ACCESS;
    }
    if (record.getPrincipal().startsWith(Role.ADMIN.label() + '/')) {
      return AuditLog.Category.ADMIN;
    }
    return outcome == AuditOutcome.DONE ? AuditLog.Category.USER : AuditLog.Category.REFUSED;
  }

  /// Writes one audit record with the remote address of the current call.
  public static void record(String principal, String action, String result) {
    record(principal, action, RemoteAddressInterceptor.address(), result);
  }

  /// Runs an administrative change and records its result under the current caller.
  public static <R> R recordChange(String action, Supplier<R> body) {
    PeerIdentity identity = CurrentCall.identity();
    try {
      R reply = body.get();
      record(identity.principal(), action, "done");
      return reply;
    } catch (RpcException e) {
      boolean outcomeUnknown = e.code() == ErrorCode.RETRY;
      if ((outcomeUnknown || !e.code().retryable()) && identity.role() == Role.ADMIN) {
        String result = e.code() + ": " + e.getMessage();
        record(identity.principal(), action, outcomeUnknown ? result + OUTCOME_UNKNOWN : result);
      }
      throw e;
    }
  }

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    AuditedCall<A, B> audited = new AuditedCall<>(call, caller(call) + impersonation(headers), log);
    ServerCall.Listener<A> listener = next.startCall(audited, headers);
    String service = String.valueOf(call.getMethodDescriptor().getServiceName());
    boolean administrative = service.equals(SnapshotServiceGrpc.SERVICE_NAME);
    if (!administrative && (level == AuditLevel.ADMIN || !FILE_SERVICES.contains(service))) {
      return listener;
    }
    return new SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onMessage(A message) {
        if (MalformedRequests.unwrap(message).orElse(null) instanceof Message request
            && (level == AuditLevel.ALL || AuditSubject.isMutation(request))) {
          audited.subjects = AuditSubject.all(request);
        }
        super.onMessage(message);
      }

      @Override
      public void onCancel() {
        audited.writeIfAudited("cancelled by the caller" + OUTCOME_UNKNOWN);
        super.onCancel();
      }
    };
  }

  /// Describes the user that the caller claims to impersonate, or returns an empty string.
  private static String impersonation(Metadata headers) {
    byte @Nullable [] header = headers.get(Impersonation.HEADER);
    return header == null
        ? ""
        : Impersonation.parse(header)
            .map(claim -> " as uid " + Integer.toUnsignedLong(claim.uid()))
            .orElse(" with a malformed impersonation header");
  }

  private static String caller(ServerCall<?, ?> call) {
    return PeerCertificate.of(call.getAttributes())
        .map(it -> it.identity().map(PeerIdentity::principal).orElse("unknown certificate"))
        .orElse("anonymous");
  }

  /// Records the result of a call when it is closed.
  private static final class AuditedCall<A, B> extends SimpleForwardingServerCall<A, B> {
    private final String principal;
    private final AuditLog log;
    private final AtomicBoolean written = new AtomicBoolean();

    /// Not empty if the call is audited regardless of its result. Each gets its own record.
    private volatile List<String> subjects = List.of();

    private volatile List<BatchResult> batchResults = List.of();
    private volatile String successResult = "done";

    AuditedCall(ServerCall<A, B> call, String principal, AuditLog log) {
      super(call);
      this.log = log;
      this.principal = principal;
    }

    @Override
    public void sendMessage(B reply) {
      if (reply instanceof ApplyBatchReply batch) {
        batchResults = batch.getResultsList();
      } else if (reply instanceof OpenFilesReply batch) {
        batchResults = batch.getResultsList().stream().map(AuditedCall::batchResult).toList();
      } else if (!subjects.isEmpty() && reply instanceof Message message) {
        successResult =
            AuditSubject.inode(message).map(inode -> "done, inode " + inode).orElse("done");
      }
      super.sendMessage(reply);
    }

    private static BatchResult batchResult(OpenResult opened) {
      return opened.hasError()
          ? BatchResult.newBuilder().setError(opened.getError()).build()
          : BatchResult.newBuilder().setAttributes(opened.getFile().getAttributes()).build();
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if ((!isDenied(status) || isCleanupAfterSignOut(status))
          && subjects.isEmpty()
          && batchResults.isEmpty()) {
        super.close(status, trailers);
        return;
      }
      // Logging can block on a slow log consumer.
      EventLoopStat.runOffEventLoop(() -> {
        write(status.isOk() ? successResult : failure(status));
        super.close(status, trailers);
      });
    }

    /// Every client makes these calls when it closes, even if its credential has ended.
    private boolean isCleanupAfterSignOut(Status status) {
      return status.getCode() == Status.Code.UNAUTHENTICATED
          && CLEANUP_METHODS.contains(getMethodDescriptor().getFullMethodName());
    }

    void writeIfAudited(String result) {
      if (!subjects.isEmpty()) {
        write(result);
      }
    }

    private void write(String result) {
      if (written.getAndSet(true)) {
        return;
      }
      if (batchResults.isEmpty()) {
        for (int i = 0; i < Math.max(1, subjects.size()); i++) {
          write(i, result);
        }
      }
      for (int i = 0; i < batchResults.size(); i++) {
        BatchResult entry = batchResults.get(i);
        if (entry.hasError()) {
          ErrorCode code = ErrorCode.ofNumber(entry.getError().getCode());
          Status status =
              ErrorTrailer.exception(code, entry.getError().getMessage(), "").getStatus();
          if (isDenied(status) || !subjects.isEmpty()) {
            write(i, failure(status));
          }
        } else if (!subjects.isEmpty()) {
          write(i, "done, inode " + entry.getAttributes().getInode());
        }
      }
    }

    private void write(int subject, String result) {
      String method = getMethodDescriptor().getFullMethodName();
      String action = subject < subjects.size() ? method + ' ' + subjects.get(subject) : method;
      String address = RemoteAddressInterceptor.of(delegate());
      var record = log(principal, action, address, result, PeerCertificate.of(getAttributes()));
      String service = String.valueOf(getMethodDescriptor().getServiceName());
      // The package and the service tell a reader nothing.
      record.setAction(action.substring(service.length() + 1));
      log.append(category(record, FILE_SERVICES.contains(service)), record);
    }

    private static boolean isDenied(Status status) {
      return status.getCode() == Status.Code.PERMISSION_DENIED
          || status.getCode() == Status.Code.UNAUTHENTICATED;
    }

    private static String failure(Status status) {
      return (isDenied(status) ? "denied: " : "failed: ")
          + Optional.ofNullable(status.getDescription()).orElse(status.getCode().name());
    }
  }
}
