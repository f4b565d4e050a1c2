package io.skerry.hadoop;

import io.skerry.client.FileSystem;
import io.skerry.client.PosixUser;
import io.skerry.client.Skerry;
import io.skerry.client.admin.UserAccount;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.security.UserGroupInformation;

/// Maps Hadoop's proxy users, for whom a service such as Hive acts, to impersonation (ADR 0007).
final class ProxyUsers {
  private ProxyUsers() {}

  /// Returns the name of this thread's proxy user, unless there is none or it is `user`.
  static Optional<String> otherThan(String user) throws IOException {
    UserGroupInformation current = UserGroupInformation.getCurrentUser();
    return current.getRealUser() == null
        ? Optional.empty()
        : Optional.of(current.getShortUserName()).filter(name -> !name.equals(user));
  }

  /// Returns a view with the permissions of the cluster's user of that name. The metadata servers
  /// check the service's grant on every call.
  ///
  /// @throws AccessControlException if the cluster has no such user
  static FileSystem impersonate(Skerry service, String name) throws IOException {
    UserAccount self = HadoopExceptions.call(() -> service.cluster().whoAmI());
    if (self.homeSite().isPresent()) {
      // The servers would take the IDs of this cluster's list for those of the service's home.
      throw new AccessControlException(
          "%s comes from site %s and cannot act for %s here; use an identity of this cluster"
              .formatted(self.name(), self.homeSite().get(), name));
    }
    UserAccount user =
        HadoopExceptions.call(() -> service.cluster().users()).stream()
            .filter(it -> it.name().equals(name))
            .findFirst()
            .orElseThrow(() ->
                new AccessControlException(
                    "proxy user %s has no account; an administrator can run: %s"
                        .formatted(name, ShellCommand.of("skerry user create %s", name))));
    return service.files().impersonate(new PosixUser(user.uid(), user.gid(), List.of()));
  }
}
