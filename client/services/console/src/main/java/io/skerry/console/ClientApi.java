package io.skerry.console;

import io.skerry.client.ConsoleGateway;
import io.skerry.client.Skerry;
import io.skerry.client.admin.Outage;
import io.skerry.client.admin.QuorumReport;
import io.skerry.console.api.AccountRoutes;
import io.skerry.console.api.AuditRoutes;
import io.skerry.console.api.ClientRoutes;
import io.skerry.console.api.NamespaceRoutes;
import io.skerry.console.api.NodeRoutes;
import io.skerry.console.api.OverviewRoutes;
import io.skerry.console.api.SessionRoutes;
import io.skerry.console.api.SyncRoutes;
import io.skerry.console.api.UserRoutes;
import io.skerry.console.files.FileRoutes;
import io.skerry.console.http.Routes;
import java.util.Optional;
import java.util.function.Function;

/// The endpoints that act with one client. A shared console has one for each session, so none of
/// them may hold threads or buffers before it is used. Thread-safe.
final class ClientApi implements AutoCloseable {
  private final Routes routes = new Routes();
  private final OverviewRoutes overview;
  private final FileRoutes files;

  /// @param diagnosis supplies the advice for an outage; see [Outage#of]
  ClientApi(ConsoleGateway.Visitor visitor, Function<QuorumReport, Optional<Outage>> diagnosis) {
    Skerry skerry = visitor.client();
    new SessionRoutes(visitor).register(routes);
    overview = new OverviewRoutes(skerry, diagnosis);
    overview.register(routes);
    new NodeRoutes(skerry).register(routes);

    new ClientRoutes(skerry).register(routes);
    new SyncRoutes(skerry).register(routes);
    new NamespaceRoutes(skerry).register(routes);
    new UserRoutes(skerry).register(routes);
    new AccountRoutes(visitor.personalClient()).register(routes);
    new AuditRoutes(skerry).register(routes);
    files = new FileRoutes(visitor.personalClient(), visitor.identity().name());
    files.register(routes);
  }

  Routes routes() {
    return routes;
  }

  /// Stops background work, but does not close the client.
  @Override
  public void close() {
    overview.close();
    files.close();
  }
}
