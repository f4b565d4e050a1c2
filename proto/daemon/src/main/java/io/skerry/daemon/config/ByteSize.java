package io.skerry.daemon.config;

import io.skerry.proto.types.Units;

/// A configured size, written for example as `64MiB`.
public record ByteSize(long bytes) {
  @Override
  public String toString() {
    return Units.formatSize(bytes);
  }
}
