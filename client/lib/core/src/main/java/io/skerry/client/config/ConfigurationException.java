package io.skerry.client.config;

/// Thrown if the client configuration is missing or invalid. The one-line message names the file or
/// key and the problem.
public final class ConfigurationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ConfigurationException(String message) {
    super(message);
  }

  ConfigurationException(String message, Throwable cause) {
    super(message, cause);
  }

  /// Returns the message, which is never null.
  public String message() {
    return String.valueOf(getMessage());
  }
}
