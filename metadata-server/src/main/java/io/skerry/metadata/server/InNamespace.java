package io.skerry.metadata.server;

import java.util.List;
import java.util.Map;

/// A row of a metric table that is labeled with the name of its namespace.
record InNamespace<T>(String namespace, T value) {
  static <T> List<InNamespace<T>> flatten(Map<String, List<T>> byNamespace) {
    return byNamespace.entrySet().stream()
        .flatMap(it -> it.getValue().stream().map(value -> new InNamespace<>(it.getKey(), value)))
        .toList();
  }
}
