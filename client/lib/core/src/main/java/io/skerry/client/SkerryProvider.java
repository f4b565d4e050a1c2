package io.skerry.client;

import io.skerry.client.config.ClientConfig;

/// The service through which [Skerry#connect] finds its implementation, so that the API does not
/// depend on it. Applications neither call nor implement this interface.
public interface SkerryProvider {
  /// Implements [Skerry#connect].
  Skerry connect(ClientConfig config);
}
