package io.skerry.client;

import io.skerry.proto.types.Secret;

/// A new share link.
///
/// @param url contains the secret, which the cluster does not keep
public record NewLink(String url, LinkStatus link) implements Secret {
  @Override
  public String toString() {
    return "NewLink[" + link.id() + ']';
  }
}
