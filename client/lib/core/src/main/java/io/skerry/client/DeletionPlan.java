package io.skerry.client;

import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.settings.NamespaceSetting;
import java.time.Duration;

/// What deleting an entry would do, for a caller that asks for confirmation.
///
/// @param retention how long the trash keeps entries; zero if it is disabled
/// @param versioned whether the namespace keeps file versions
public record DeletionPlan(Effect effect, Duration retention, boolean versioned) {
  /// What a deletion does to an entry.
  public enum Effect {
    TRASH,
    /// Other hard links keep the file, so it does not go to the trash.
    UNLINK,
    DELETE
  }

  /// Examines an entry and the settings of its namespace. A final symbolic link is not followed.
  ///
  /// @param path an absolute path below a namespace root
  public static DeletionPlan of(Skerry client, String path) throws SkerryException {
    FileStatus status = client.files().stat(path);
    NamespaceStatus namespace = client.cluster().namespace(status.path().split("/", -1)[1]);
    Effect effect = !namespace.get(NamespaceSetting.TRASH).isZero() ? Effect.TRASH : Effect.DELETE;
    return new DeletionPlan(
        !status.isDirectory() && status.links() > 1 ? Effect.UNLINK : effect,
        namespace.get(NamespaceSetting.TRASH),
        namespace.get(NamespaceSetting.VERSIONS) > 0);
  }
}
