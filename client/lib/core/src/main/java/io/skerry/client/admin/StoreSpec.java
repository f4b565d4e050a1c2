package io.skerry.client.admin;

import java.util.Optional;

/// The definition of an external store. Credentials are configured on the servers.
///
/// @param url `s3://BUCKET/PREFIX`, or `file:/DIRECTORY` for a directory that all servers share
/// @param endpoint URL of an S3 server other than AWS
/// @param region the S3 region, if the server requires one
/// @param site where the store keeps data, for namespaces that are restricted to certain sites
public record StoreSpec(
    String name,
    String url,
    Optional<String> endpoint,
    Optional<String> region,
    Optional<String> site) {

  /// Defines a directory, or a bucket at AWS.
  public static StoreSpec of(String name, String url) {
    return new StoreSpec(name, url, Optional.empty(), Optional.empty(), Optional.empty());
  }

  public StoreSpec withEndpoint(String changed) {
    return new StoreSpec(name, url, Optional.of(changed), region, site);
  }

  public StoreSpec withSite(String changed) {
    return new StoreSpec(name, url, endpoint, region, Optional.of(changed));
  }
}
