package io.skerry.client;

import io.skerry.client.error.SkerryException;

/// The result for one path of [FileSystem#openAll].
public sealed interface OpenOutcome extends AutoCloseable {

  /// Returns the open file.
  ///
  /// @throws SkerryException what [FileSystem#open] would have thrown
  FileReader reader() throws SkerryException;

  /// Closes the file, if it is open.
  @Override
  void close();

  /// The file is open, and the caller must close it.
  record Opened(FileReader reader) implements OpenOutcome {
    @Override
    public void close() {
      reader.close();
    }
  }

  /// The file could not be opened.
  record Failed(SkerryException failure) implements OpenOutcome {
    @Override
    public FileReader reader() throws SkerryException {
      throw failure;
    }

    @Override
    public void close() {}
  }
}
