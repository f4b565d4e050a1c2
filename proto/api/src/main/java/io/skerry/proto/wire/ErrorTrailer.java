package io.skerry.proto.wire;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.ServerList;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.security.cert.CertPathBuilderException;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes errors as a gRPC status plus an `ErrorDetail` in the binary trailer
/// `skerry-error-bin`. Thread-safe.
public final class ErrorTrailer {
  /// The name of the trailer.
  public static final String NAME = "skerry-error" + Metadata.BINARY_HEADER_SUFFIX;

  private static final Metadata.Key<ErrorDetail> KEY =
      Metadata.Key.of(NAME, ProtoUtils.metadataMarshaller(ErrorDetail.getDefaultInstance()));

  /// Limits in characters. HTTP/2 peers accept 8 KiB of trailers, and one character can take 4
  /// bytes in the detail and 9 in the status description.
  private static final int MAX_MESSAGE = 1_000;

  private static final int MAX_DESCRIPTION = 300;
  private static final int MAX_CAUSES = 16;

  /// The prefix that Netty adds to system call errors.
  private static final Pattern SYSTEM_CALL = Pattern.compile("^\\w+\\(\\.\\.\\) failed[^:]*: ");

  private ErrorTrailer() {}

  /// Creates the exception with which a service fails a call. Long messages are abbreviated.
  public static StatusRuntimeException exception(ErrorCode code, String message) {
    return exception(code, message, "");
  }

  /// Creates an exception that carries the leader's address, for `NOT_LEADER`.
  public static StatusRuntimeException exception(ErrorCode code, String message, String leader) {
    return of(code, message, ErrorDetail.newBuilder().setLeaderAddress(leader));
  }

  private static StatusRuntimeException of(
      ErrorCode code, String message, ErrorDetail.Builder builder) {
    return exception(
        Status.fromCode(status(code))
            .withDescription(abbreviate(code.reasonOrText(message), MAX_DESCRIPTION)),
        builder.setCode(code.number()).setMessage(abbreviate(message, MAX_MESSAGE)).build());
  }

  /// Returns the gRPC status with which an error is sent.
  public static Status.Code status(ErrorCode code) {
    return Status.Code.valueOf(code.status().name());
  }

  /// Returns the trailer's value as it appears in HTTP/2, for a response that bypasses gRPC.
  public static String encode(ErrorCode code, String message) {
    return Base64.getEncoder()
        .encodeToString(
            ErrorDetail.newBuilder()
                .setCode(code.number())
                .setMessage(message)
                .build()
                .toByteArray());
  }

  /// Fails a call from an interceptor, before it reaches its handler. Returns a no-op listener.
  public static <Q> ServerCall.Listener<Q> refuse(
      ServerCall<Q, ?> call, ErrorCode code, String message) {
    StatusRuntimeException failure = exception(code, message);
    @Nullable Metadata trailers = failure.getTrailers();
    call.close(failure.getStatus(), trailers == null ? new Metadata() : trailers);
    return new ServerCall.Listener<>() {};
  }

  /// Creates a rejection that implies nothing about the outcome of earlier attempts of the same
  /// request.
  public static StatusRuntimeException unexamined(ErrorCode code, String message) {
    return of(code, message, ErrorDetail.newBuilder().setRejectedBeforeDedup(true));
  }

  /// Removes the middle of a long message, keeping the names at the start and the reason at the
  /// end.
  private static String abbreviate(String message, int max) {
    int half = max / 2;
    return message.length() <= max
        ? message
        : message.substring(0, half) + " ... " + message.substring(message.length() - half);
  }

  /// Adds the metadata server list to a `NOT_LEADER` error. Other errors are left unchanged.
  public static void addServerList(Metadata trailers, ServerList servers) {
    @Nullable ErrorDetail detail = trailers.get(KEY);
    if (detail != null && detail.getCode() == ErrorCode.NOT_LEADER.number()) {
      trailers.discardAll(KEY);
      trailers.put(KEY, detail.toBuilder().setServers(servers).build());
    }
  }

  /// Returns the detail of a failed call, or empty if the peer sent none, as after a connection
  /// failure.
  public static Optional<ErrorDetail> detail(Throwable failure) {
    return Optional.ofNullable(Status.trailersFromThrowable(failure)).flatMap(ErrorTrailer::detail);
  }

  /// Returns the error detail in the trailers, if any.
  public static Optional<ErrorDetail> detail(Metadata trailers) {
    return Optional.ofNullable(trailers.get(KEY));
  }

  /// Returns a one-line, human-readable reason for a failure. Prefers the peer's message, then the
  /// operating system's, because gRPC's description buries the cause in internal details.
  public static String reason(Throwable failure) {
    Optional<ErrorDetail> detail = detail(failure);
    if (detail.isPresent()) {
      return ErrorCode.ofNumber(detail.get().getCode()).reasonOrText(detail.get().getMessage());
    }
    if (isUnknownCa(failure)) {
      return "the server's CA is unknown; if this is the right cluster, its CA was rotated:"
          + " join again with a new token";
    }
    if (!(failure instanceof StatusRuntimeException || failure instanceof StatusException)) {
      return firstLine(failure);
    }
    Status status = Status.fromThrowable(failure);
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return "request timed out";
    }
    @Nullable Throwable cause = status.getCause();
    if (cause instanceof IOException && cause.getMessage() != null) {
      return SYSTEM_CALL.matcher(firstLine(cause)).replaceFirst("");
    }
    @Nullable String description = status.getDescription();
    return description == null ? status.getCode().toString() : firstLine(description);
  }

  private static boolean isUnknownCa(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .anyMatch(CertPathBuilderException.class::isInstance);
  }

  private static String firstLine(Throwable failure) {
    return firstLine(Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
  }

  private static String firstLine(String text) {
    return text.lines().findFirst().orElse(text);
  }

  /// Reconstructs the exception that a call failing with this status and detail would throw.
  public static StatusRuntimeException exception(Status status, ErrorDetail detail) {
    Metadata trailers = new Metadata();
    trailers.put(KEY, detail);
    return status.asRuntimeException(trailers);
  }
}
