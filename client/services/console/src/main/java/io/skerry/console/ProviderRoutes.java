package io.skerry.console;

import io.skerry.client.ConsoleGateway;
import io.skerry.client.admin.SignOn;
import io.skerry.console.http.Call;
import io.skerry.console.http.Routes;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/// The anonymous endpoints that sign a browser in through the identity provider (ADR 0052). The
/// browser keeps the state of a sign-in, so any console can finish it.
final class ProviderRoutes {
  private final ConsoleGateway gateway;
  private final Supplier<String> consoleUrl;

  /// @param authorization empty if no provider is configured
  record Start(Optional<ConsoleGateway.Authorization> authorization) {}

  record Response(String code, String verifier) {}

  record Session(String token) {}

  /// @param consoleUrl the configured URL, never one from a request
  ProviderRoutes(ConsoleGateway gateway, Supplier<String> consoleUrl) {
    this.gateway = gateway;
    this.consoleUrl = consoleUrl;
  }

  void register(Routes routes) {
    routes.get("/api/sso/begin", _ -> new Start(gateway.beginSignIn(redirectUri())));
    routes.post("/api/sso/finish", this::finish);
  }

  private Session finish(Call call) throws IOException {
    Response response = call.json(Response.class);
    return new Session(
        gateway.finishSignIn(
            redirectUri(), response.code(), response.verifier(), call.browser().description()));
  }

  private String redirectUri() {
    return consoleUrl.get() + SignOn.CALLBACK_PATH;
  }
}
