package io.skerry.proto.types;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.ServerList;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// How an error travels: a gRPC status and the detail in the binary trailer "skerry-error-bin".
public final class ErrorTrailer {
  private static final Metadata.Key<ErrorDetail> KEY =
      Metadata.Key.of(
          "skerry-error" + Metadata.BINARY_HEADER_SUFFIX,
          ProtoUtils.metadataMarshaller(ErrorDetail.getDefaultInstance()));

  /// HTTP/2 peers take 8 KiB of trailers; a character can need 4 bytes there, and 9 in a status.
  private static final int MAX_MESSAGE = 1_000;

  private static final int MAX_DESCRIPTION = 300;

  /// How Netty begins to tell of an error of the system.
  private static final Pattern SYSTEM_CALL = Pattern.compile("^\\w+\\(\\.\\.\\) failed[^:]*: ");

  private ErrorTrailer() {}

  /// The exception that a service hands to gRPC.
  public static StatusRuntimeException exception(ErrorCode code, String message) {
    return exception(code, message, "");
  }

  /// The same with the address of the leader, for NOT_LEADER.
  public static StatusRuntimeException exception(ErrorCode code, String message, String leader) {
    return of(code, message, ErrorDetail.newBuilder().setLeaderAddress(leader));
  }

  private static StatusRuntimeException of(
      ErrorCode code, String message, ErrorDetail.Builder rest) {
    return exception(
        Status.fromCode(code.status()).withDescription(shortened(message, MAX_DESCRIPTION)),
        rest.setCode(code.number()).setMessage(shortened(message, MAX_MESSAGE)).build());
  }

  /// Ends a call before its handler has seen it, as a gate does.
  public static <Q> ServerCall.Listener<Q> refuse(
      ServerCall<Q, ?> call, ErrorCode code, String message) {
    StatusRuntimeException failure = exception(code, message);
    @Nullable Metadata trailers = failure.getTrailers();
    call.close(failure.getStatus(), trailers == null ? new Metadata() : trailers);
    return new ServerCall.Listener<>() {};
  }

  /// A refusal that says nothing about earlier attempts of the same request.
  public static StatusRuntimeException unexamined(ErrorCode code, String message) {
    return of(code, message, ErrorDetail.newBuilder().setUnexamined(true));
  }

  /// Without its middle if it is too long: names stand at the beginning, the reason at the end.
  private static String shortened(String message, int max) {
    int half = max / 2;
    return message.length() <= max
        ? message
        : message.substring(0, half) + " ... " + message.substring(message.length() - half);
  }

  /// Adds the metadata servers to what tells a caller that he has come to the wrong one.
  public static void name(Metadata trailers, ServerList servers) {
    @Nullable ErrorDetail detail = trailers.get(KEY);
    if (detail != null && detail.getCode() == ErrorCode.NOT_LEADER.number()) {
      trailers.discardAll(KEY);
      trailers.put(KEY, detail.toBuilder().setServers(servers).build());
    }
  }

  /// The detail of a failed call; empty when the peer did not send one (a broken connection, say).
  public static Optional<ErrorDetail> detail(Throwable failure) {
    return Optional.ofNullable(Status.trailersFromThrowable(failure)).flatMap(ErrorTrailer::detail);
  }

  /// The detail in the trailers of a call.
  public static Optional<ErrorDetail> detail(Metadata trailers) {
    return Optional.ofNullable(trailers.get(KEY));
  }

  /// Why a call has failed, in one line for people: in the peer's words if it has sent any, else in
  /// those of the system. Those of gRPC hide a refused connection behind a list of its own parts.
  public static String reason(Throwable failure) {
    Optional<ErrorDetail> detail = detail(failure);
    if (detail.isPresent()) {
      String message = detail.get().getMessage();
      return message.isEmpty() ? ErrorCode.ofNumber(detail.get().getCode()).text() : message;
    }
    if (!(failure instanceof StatusRuntimeException || failure instanceof StatusException)) {
      return firstLine(failure);
    }
    Status status = Status.fromThrowable(failure);
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return "no answer in time";
    }
    @Nullable Throwable cause = status.getCause();
    if (cause instanceof IOException && cause.getMessage() != null) {
      return SYSTEM_CALL.matcher(firstLine(cause)).replaceFirst("");
    }
    @Nullable String description = status.getDescription();
    return description == null ? status.getCode().toString() : firstLine(description);
  }

  private static String firstLine(Throwable failure) {
    return firstLine(Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
  }

  private static String firstLine(String text) {
    return text.lines().findFirst().orElse(text);
  }

  /// The exception that a status and a detail make, as if they had come by themselves.
  public static StatusRuntimeException exception(Status status, ErrorDetail detail) {
    Metadata trailers = new Metadata();
    trailers.put(KEY, detail);
    return status.asRuntimeException(trailers);
  }
}
