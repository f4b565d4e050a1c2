package io.skerry.daemon.config;

import org.jspecify.annotations.Nullable;

/// A configuration file is unreadable or invalid. The message is one line that names the file and,
/// where applicable, the line number and the key.
public final class ConfigException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  ConfigException(String message, @Nullable Throwable cause) {
    super(message.replaceAll("\\R", " "), cause);
  }
}
