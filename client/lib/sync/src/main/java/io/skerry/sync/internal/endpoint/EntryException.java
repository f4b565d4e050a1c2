package io.skerry.sync.internal.endpoint;

import java.io.IOException;

/// A failure that affects one entry. The message is the path followed by the reason.
public class EntryException extends IOException {
  private static final long serialVersionUID = 1L;

  private final String path;
  private final String reason;

  public EntryException(String path, String reason) {
    super(path + ": " + reason);
    this.path = path;
    this.reason = reason;
  }

  public EntryException(String path, String reason, Throwable cause) {
    super(path + ": " + reason, cause);
    this.path = path;
    this.reason = reason;
  }

  /// Returns the message for a report about `subject`, without repeating that path.
  public String describeFor(String subject) {
    return path.equals(subject) ? reason : path + ": " + reason;
  }
}
