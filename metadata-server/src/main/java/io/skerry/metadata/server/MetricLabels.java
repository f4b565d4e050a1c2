package io.skerry.metadata.server;

import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.model.mirror.Mirror;

/// Chooses the label values for what users have named. The status port has no authentication, so by
/// default they are numbers.
///
/// @param showsNames the setting `statusNames`
record MetricLabels(RootGroupCache rootCache, boolean showsNames) {
  String namespace(String name) {
    return showsNames
        ? name
        : "#" + rootCache.current().namespace(name).map(it -> String.valueOf(it.id())).orElse("");
  }

  /// @param position counts the links of one namespace, from 1
  String link(Mirror link, int position) {
    return showsNames ? link.name() : "#" + position;
  }
}
