package io.skerry.console;

import io.skerry.client.ConsoleGateway;
import io.skerry.client.admin.AccountChange;
import io.skerry.client.auth.DeviceCode;
import io.skerry.client.error.SkerryException;
import io.skerry.console.api.AccountOutcome;
import io.skerry.console.http.ApiException;
import io.skerry.console.http.Call;
import io.skerry.console.http.Routes;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.PeerIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Connects a device, in the manner of RFC 8628: `skerry login` polls with a secret and shows a
/// code that is derived from it, and a signed-in person types that code. The next poll receives a
/// join token. State exists only while a confirmation waits for that poll, so anonymous callers can
/// fill no memory. Thread-safe.
final class DeviceRoutes {
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(8);
  private static final Duration TOKEN_TTL = Duration.ofMinutes(5);

  /// Each confirmation, by code, is completed by the device's next poll.
  private final Map<String, CompletableFuture<WaitingPoll>> confirmations =
      new ConcurrentHashMap<>();

  /// @param privileged whether the device gets the session's role instead of the user role
  record Confirmation(String code, boolean privileged) {}

  /// @param token the join token; empty until the code is confirmed
  record Poll(String token) {}

  private record WaitingPoll(CompletableFuture<String> token) {}

  void registerAnonymous(Routes routes) {
    routes.post(DeviceCode.POLL_PATH, this::poll);
  }

  void register(Routes routes, ConsoleGateway.Visitor visitor) {
    routes.post("/api/device/confirm", call -> confirm(call.json(Confirmation.class), visitor));
  }

  private Poll poll(Call call) {
    var confirmation =
        confirmations.remove(DeviceCode.normalize(DeviceCode.of(call.query("secret"))));
    var token = new CompletableFuture<String>();
    return new Poll(
        confirmation != null && confirmation.complete(new WaitingPoll(token)) ? token.join() : "");
  }

  private AccountOutcome confirm(Confirmation request, ConsoleGateway.Visitor visitor)
      throws SkerryException {
    String code = DeviceCode.normalize(request.code());
    var confirmation = new CompletableFuture<WaitingPoll>();
    if (code.length() != DeviceCode.LENGTH
        || confirmations.putIfAbsent(code, confirmation) != null) {
      throw unknownCode();
    }
    CompletableFuture<String> token;
    try {
      token = confirmation.orTimeout(POLL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join().token();
    } catch (CompletionException e) {
      throw unknownCode();
    } finally {
      confirmations.remove(code, confirmation);
    }
    try {
      PeerIdentity user = visitor.identity();
      Role role = request.privileged() ? user.role() : Role.USER;
      token.complete(
          visitor.personalClient().cluster().createJoinToken(role, user.name(), "", "", TOKEN_TTL));
      return new AccountOutcome(
          role == Role.USER
              ? visitor
                  .personalClient()
                  .cluster()
                  .credentials()
                  .mirrorWarnings(AccountChange.Kind.INVITE_USER.of(""))
              : List.of());
    } finally {
      token.complete("");
    }
  }

  private static ApiException unknownCode() {
    return ApiException.badRequest(
        "No device is waiting with this code; compare it with what skerry login shows");
  }
}
