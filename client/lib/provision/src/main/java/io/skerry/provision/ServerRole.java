package io.skerry.provision;

import io.skerry.proto.types.Role;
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
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns the role in the certificate of such a server.
  public Role role() {
    return Role.valueOf(name());
  }

  public String mainClass() {
    return mainClass;
  }

  /// Returns the prefix of generated node names, such as `s` in `s1`.
  public String namePrefix() {
    return label().substring(0, 1);
  }

  public static ServerRole of(String label) {
    for (ServerRole role : values()) {
      if (role.label().equals(label)) {
        return role;
      }
    }
    throw ProvisionException.usage(
        "unknown role \"" + label + "\"; expected metadata, storage or worker");
  }
}
