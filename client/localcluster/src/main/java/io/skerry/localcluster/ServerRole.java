package io.skerry.localcluster;

import java.util.Locale;

/// The server roles and their main classes.
public enum ServerRole {
  METADATA("io.skerry.metadata.server.Main"),
  STORAGE("io.skerry.storage.server.Main"),
  WORKER("io.skerry.worker.Main");

  private final String mainClass;

  ServerRole(String mainClass) {
    this.mainClass = mainClass;
  }

  /// Returns the name used in `lib/<role>`, `conf/<role>.yaml` and `skerry server <role>`.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public String mainClass() {
    return mainClass;
  }

  /// Returns the prefix of generated node names, such as `s` in `s1`.
  public String letter() {
    return word().substring(0, 1);
  }

  public static ServerRole of(String word) {
    for (ServerRole role : values()) {
      if (role.word().equals(word)) {
        return role;
      }
    }
    throw LocalClusterException.usage("unknown role \"" + word + "\"; expected metadata, storage or worker");
  }
}
