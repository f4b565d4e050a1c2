package io.skerry.client.s3;

import io.skerry.client.FileReader;
import java.util.Optional;

/// An object that is open for reading.
///
/// @param content the version that `head` describes; empty for a delete marker or directory marker
public record OpenObject(ObjectHead head, Optional<FileReader> content) implements AutoCloseable {
  @Override
  public void close() {
    content.ifPresent(FileReader::close);
  }
}
