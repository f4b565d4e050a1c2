package io.skerry.client.internal.follow;

import io.skerry.client.Skerry;
import io.skerry.client.auth.Login;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.rpc.RouteGuard;
import io.skerry.client.internal.transport.ChannelPool;

/// A client of exactly one cluster. Thread-safe.
public interface SiteConnection extends Skerry {
  /// Returns a client of a partner, which shares this one's threads and memory and must be closed
  /// first.
  SiteConnection connect(Login login, RouteGuard guard);

  ChannelPool channels();

  MetadataRouter router();

  /// Discards the session, locks and cached metadata of a namespace.
  ///
  /// @return a task that tells the cluster, and blocks for a few seconds at most
  Runnable abandon(String namespace);
}
