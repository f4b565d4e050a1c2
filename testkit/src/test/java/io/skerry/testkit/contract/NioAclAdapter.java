package io.skerry.testkit.contract;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Accesses ACLs through `AclFileAttributeView`.
record NioAclAdapter(Path root) implements AclAdapter {
  private static final Map<AclEntryPermission, Integer> PERMISSION_BITS =
      Map.of(
          AclEntryPermission.READ_DATA, 4,
          AclEntryPermission.WRITE_DATA, 2,
          AclEntryPermission.APPEND_DATA, 2,
          AclEntryPermission.EXECUTE, 1);

  private static Set<AclEntryFlag> flags(Scope scope) {
    return scope == Scope.ACCESS
        ? Set.of()
        : Set.of(
            AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT, AclEntryFlag.INHERIT_ONLY);
  }

  private AclFileAttributeView view(String path) {
    return Files.getFileAttributeView(root.resolve(path), AclFileAttributeView.class);
  }

  @Override
  public void setUsers(String path, Scope scope, Map<String, Integer> permissions)
      throws AdapterException {
    PathAdapter.execute(() -> {
      List<AclEntry> acl = new ArrayList<>(view(path).getAcl());
      acl.removeIf(entry -> entry.flags().equals(flags(scope)));
      acl.add(allowEntry("OWNER@", 7, scope));
      for (Map.Entry<String, Integer> user : permissions.entrySet()) {
        acl.add(allowEntry(user.getKey(), user.getValue(), scope));
      }
      view(path).setAcl(acl);
    });
  }

  private AclEntry allowEntry(String user, int permissions, Scope scope) throws IOException {
    return AclEntry.newBuilder()
        .setType(AclEntryType.ALLOW)
        .setPrincipal(
            root.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user))
        .setPermissions(
            PERMISSION_BITS.entrySet().stream()
                .filter(mapping -> (permissions & mapping.getValue()) != 0)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet()))
        .setFlags(flags(scope))
        .build();
  }

  @Override
  public Map<String, Integer> users(String path, Scope scope) throws AdapterException {
    return PathAdapter.call(() -> view(path).getAcl()).stream()
        .filter(entry -> entry.type() == AclEntryType.ALLOW && entry.flags().equals(flags(scope)))
        .filter(entry -> !entry.principal().getName().endsWith("@"))
        .collect(
            Collectors.toMap(entry -> entry.principal().getName(), NioAclAdapter::permissionBits));
  }

  private static int permissionBits(AclEntry entry) {
    return entry.permissions().stream()
        .mapToInt(permission -> PERMISSION_BITS.getOrDefault(permission, 0))
        .reduce(0, (one, other) -> one | other);
  }
}
