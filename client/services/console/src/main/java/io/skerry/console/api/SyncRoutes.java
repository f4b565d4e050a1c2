package io.skerry.console.api;

import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.console.http.Routes;
import io.skerry.mirror.MirrorOperations;
import java.io.IOException;
import java.util.Optional;

/// The API of the Sync and mirrors page.
public final class SyncRoutes {

  record Side(String namespace, String id) {}

  record JobKey(String user, String id) {}

  private final Skerry skerry;

  public SyncRoutes(Skerry skerry) {
    this.skerry = skerry;
  }

  /// Adds the endpoints.
  public void register(Routes routes) {
    routes.get("/api/sync-jobs", _ -> skerry.cluster().syncJobs().list());
    routes.action("/api/sync-jobs/forget", call -> forget(call.json(JobKey.class)));
    routes.get("/api/mirrors", _ -> skerry.cluster().mirrors().list());
    routes.action("/api/mirrors/pause", call -> operations(call.json(Side.class)).pause());
    routes.action("/api/mirrors/resume", call -> operations(call.json(Side.class)).resume());
  }

  private void forget(JobKey job) throws IOException {
    skerry.cluster().syncJobs().remove(job.user(), job.id());
  }

  private MirrorOperations operations(Side side) throws IOException {
    MirrorLink link = skerry.cluster().mirrors().get(side.namespace(), side.id());
    return new MirrorOperations(skerry, link, Optional.empty(), _ -> {});
  }
}
