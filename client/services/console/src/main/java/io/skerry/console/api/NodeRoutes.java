package io.skerry.console.api;

import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.error.SkerryException;
import io.skerry.console.http.ApiException;
import io.skerry.console.http.Routes;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.Labeled;
import io.skerry.proto.types.Role;
import java.time.Duration;

/// The changes that the Nodes page can make, and the background jobs.
public final class NodeRoutes {
  private static final Duration TOKEN_LIFETIME = Duration.ofHours(1);

  private final ClusterAdmin cluster;

  record NewNode(String role, String name, String site, String rack) {}

  record Token(String token, Duration lifetime) {}

  record Target(String name) {}

  record Removal(String name, boolean lost) {}

  record Window(String name, int minutes) {}

  public NodeRoutes(Skerry skerry) {
    this.cluster = skerry.cluster();
  }

  /// Adds the endpoints.
  public void register(Routes routes) {
    routes.post("/api/nodes/add", call -> token(call.json(NewNode.class)));
    routes.action("/api/nodes/drain", call -> cluster.drainNode(call.json(Target.class).name()));
    routes.action("/api/nodes/resume", call -> cluster.resumeNode(call.json(Target.class).name()));
    routes.action("/api/nodes/maintenance", call -> maintain(call.json(Window.class)));
    routes.action("/api/nodes/remove", call -> remove(call.json(Removal.class)));
    routes.get("/api/jobs", _ -> cluster.jobs());
    routes.action("/api/jobs/pause", call -> pause(call.json(Window.class)));
  }

  private Token token(NewNode node) throws SkerryException {
    Role role =
        Role.parse(node.role())
            .filter(Role::isServer)
            .orElseThrow(
                () -> ApiException.badRequest("The role must be storage, metadata or worker"));
    return new Token(
        cluster.createJoinToken(role, node.name(), node.site(), node.rack(), TOKEN_LIFETIME),
        TOKEN_LIFETIME);
  }

  private void maintain(Window window) throws SkerryException {
    cluster.startNodeMaintenance(window.name(), Duration.ofMinutes(window.minutes()));
  }

  private void remove(Removal removal) throws SkerryException {
    cluster.removeNode(removal.name(), removal.lost());
  }

  private void pause(Window window) throws SkerryException {
    Job job =
        Labeled.parse(Job.class, window.name())
            .orElseThrow(() -> ApiException.badRequest("Unknown job: " + window.name()));
    cluster.pauseJob(job, Duration.ofMinutes(window.minutes()));
  }
}
