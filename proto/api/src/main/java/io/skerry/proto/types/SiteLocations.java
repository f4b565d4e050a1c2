package io.skerry.proto.types;

import java.util.List;

/// A cluster and its mirrored namespaces, including those that have had a handover. Immutable.
public record SiteLocations(PartnerSite site, List<NamespaceLocation> namespaces) {
  public SiteLocations {
    namespaces = List.copyOf(namespaces);
  }
}
