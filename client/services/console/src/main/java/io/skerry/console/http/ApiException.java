package io.skerry.console.http;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.UncheckedIOException;
import java.util.Map;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpStatus;

/// Ends a request with an HTTP status and a message for the user.
public final class ApiException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String code;

  /// Creates a failure whose `code`, such as `NOT_FOUND`, the browser application can test.
  public ApiException(int status, String code, String message) {
    super(message);
    this.status = status;
    this.code = code;
  }

  /// Creates a failure for invalid input.
  public static ApiException badRequest(String message) {
    return new ApiException(HttpStatus.BAD_REQUEST_400, "INVALID_ARGUMENT", message);
  }

  /// Creates the failure that makes the browser show the sign-in page.
  public static ApiException noSession(String message) {
    return new ApiException(HttpStatus.UNAUTHORIZED_401, "NO_SESSION", message);
  }

  static ApiException of(Throwable failure) {
    return switch (failure) {
      case ApiException e -> e;
      case SkerryException e ->
          new ApiException(
              statusOf(e.errorCode()), e.errorCode().name(), String.valueOf(e.getMessage()));
      case UncheckedIOException e when e.getCause() instanceof SkerryException cause -> of(cause);
      case IllegalArgumentException e -> badRequest(String.valueOf(e.getMessage()));
      case HttpException e -> badRequest("Malformed request: " + e.getReason());
      default ->
          new ApiException(HttpStatus.INTERNAL_SERVER_ERROR_500, "INTERNAL", failure.toString());
    };
  }

  /// Maps an error's class to HTTP, but never to 401, which means that the browser has no session.
  private static int statusOf(ErrorCode code) {
    return switch (code.status()) {
      case INVALID_ARGUMENT, OUT_OF_RANGE -> HttpStatus.BAD_REQUEST_400;
      case PERMISSION_DENIED, UNAUTHENTICATED -> HttpStatus.FORBIDDEN_403;
      case NOT_FOUND -> HttpStatus.NOT_FOUND_404;
      case ALREADY_EXISTS, FAILED_PRECONDITION, ABORTED -> HttpStatus.CONFLICT_409;
      case RESOURCE_EXHAUSTED ->
          code.retryable()
              ? HttpStatus.SERVICE_UNAVAILABLE_503
              : HttpStatus.INSUFFICIENT_STORAGE_507;
      case UNAVAILABLE -> HttpStatus.SERVICE_UNAVAILABLE_503;
      default -> HttpStatus.BAD_GATEWAY_502;
    };
  }

  boolean isUnauthenticated() {
    return code.equals(ErrorCode.UNAUTHENTICATED.name()) || code.equals(ErrorCode.SUSPENDED.name());
  }

  int status() {
    return status;
  }

  Map<String, String> body() {
    return Map.of("code", code, "message", String.valueOf(getMessage()));
  }
}
