package io.skerry.store;

import io.skerry.proto.rpc.StoreDefinition;

/// The location of an external store. Contains no credentials.
///
/// @param id the ID of its row; 0 if it has none
/// @param name selects the credentials profile; empty for a store that is known only by its URL
/// @param url see [StoreUrl]
/// @param endpoint URL of an S3 server; empty for AWS
/// @param region S3 region; empty for the default
/// @param site the site at which the data is kept; empty if none is declared
public record StoreDescriptor(
    int id, String name, String url, String endpoint, String region, String site) {

  /// Describes a store that is not registered in a cluster, such as the source of a restore.
  public static StoreDescriptor ofUrl(String url, String endpoint, String region) {
    return new StoreDescriptor(0, "", url, endpoint, region, "");
  }

  public static StoreDescriptor fromProto(StoreDefinition it) {
    return new StoreDescriptor(
        it.getId(), it.getName(), it.getUrl(), it.getEndpoint(), it.getRegion(), it.getSite());
  }

  public StoreDefinition toProto() {
    return StoreDefinition.newBuilder()
        .setId(id)
        .setName(name)
        .setUrl(url)
        .setEndpoint(endpoint)
        .setRegion(region)
        .setSite(site)
        .build();
  }

  /// Returns "store NAME (URL)", for messages.
  public String describe() {
    return name.isEmpty() ? "store " + url : "store " + name + " (" + url + ")";
  }
}
