package io.skerry.console.api;

import io.skerry.client.Skerry;
import io.skerry.client.admin.AuditPage;
import io.skerry.client.admin.AuditQuery;
import io.skerry.console.http.ApiException;
import io.skerry.console.http.Call;
import io.skerry.console.http.Routes;
import io.skerry.proto.types.AuditOutcome;
import io.skerry.proto.types.Labeled;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/// The API of the Audit log page.
public final class AuditRoutes {
  private static final int PAGE_SIZE = 50;

  private final Skerry skerry;

  public AuditRoutes(Skerry skerry) {
    this.skerry = skerry;
  }

  /// Adds the endpoint.
  public void register(Routes routes) {
    routes.get("/api/audit", this::search);
  }

  private AuditPage search(Call call) throws IOException {
    AuditQuery query =
        new AuditQuery(
            call.optionalQuery("user").orElse(""),
            call.optionalQuery("text").orElse(""),
            call.optionalQuery("result").map(AuditRoutes::outcome),
            time(call, "since"),
            time(call, "until"));
    return skerry.cluster().searchAudit(query, PAGE_SIZE);
  }

  private static AuditOutcome outcome(String text) {
    return Labeled.parse(AuditOutcome.class, text)
        .orElseThrow(() -> ApiException.badRequest("The result must be done, denied or failed"));
  }

  private static Optional<Instant> time(Call call, String name) {
    try {
      return call.optionalQuery(name).map(Instant::parse);
    } catch (DateTimeParseException e) {
      throw ApiException.badRequest("Invalid time: " + e.getParsedString());
    }
  }
}
