package io.skerry.client.nio;

import io.skerry.client.admin.UserAccount;
import io.skerry.client.admin.UserGroup;
import io.skerry.proto.types.PosixId;
import java.io.IOException;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Looks up the cluster's users and groups by name. A numeric name denotes a uid or gid that need
/// not have an account.
final class PrincipalLookupService extends UserPrincipalLookupService {
  /// Special NFSv4 principals that ACL entries can name in addition to users and groups.
  static final User OWNER = new User("OWNER@");

  static final User OWNING_GROUP = new User("GROUP@");
  static final User EVERYONE = new User("EVERYONE@");

  /// TTL of the cached caller account. Group membership rarely changes, and the server's check is
  /// authoritative.
  private static final long CACHE_TTL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final SkerryFileSystem fileSystem;
  private Optional<UserAccount> caller = Optional.empty();
  private long callerFetchedNanos;

  PrincipalLookupService(SkerryFileSystem fileSystem) {
    this.fileSystem = fileSystem;
  }

  record User(String name) implements UserPrincipal {
    @Override
    public String getName() {
      return name;
    }

    @Override
    public String toString() {
      return name;
    }
  }

  record Group(String name) implements GroupPrincipal {
    @Override
    public String getName() {
      return name;
    }

    @Override
    public String toString() {
      return name;
    }
  }

  /// Returns the account that this client is authenticated as.
  synchronized UserAccount caller() throws IOException {
    long now = System.nanoTime();
    if (caller.isEmpty() || now - callerFetchedNanos > CACHE_TTL_NANOS) {
      caller = Optional.of(fileSystem.skerry().cluster().whoAmI());
      callerFetchedNanos = now;
    }
    return caller.get();
  }

  @Override
  public UserPrincipal lookupPrincipalByName(String name) throws IOException {
    boolean exists =
        PosixId.parse(name).isPresent()
            || List.of(OWNER, OWNING_GROUP, EVERYONE).contains(new User(name))
            || fileSystem.skerry().cluster().users().stream()
                .map(UserAccount::name)
                .anyMatch(name::equals);
    if (!exists) {
      throw new UserPrincipalNotFoundException(name);
    }
    return new User(name);
  }

  @Override
  public GroupPrincipal lookupPrincipalByGroupName(String name) throws IOException {
    boolean exists =
        PosixId.parse(name).isPresent()
            || fileSystem.skerry().cluster().groups().stream()
                .map(UserGroup::name)
                .anyMatch(name::equals);
    if (!exists) {
      throw new UserPrincipalNotFoundException(name);
    }
    return new Group(name);
  }
}
