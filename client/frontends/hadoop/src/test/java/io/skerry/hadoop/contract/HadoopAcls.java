package io.skerry.hadoop.contract;

import io.skerry.testkit.contract.AclAdapter;
import io.skerry.testkit.contract.AdapterException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.AclEntryScope;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsPermission;

/// Implements the contract's ACL operations with the Hadoop API.
record HadoopAcls(HadoopAdapter adapter) implements AclAdapter {
  @Override
  public void setUsers(String path, Scope scope, Map<String, Integer> permissions)
      throws AdapterException {
    List<String> entries = new ArrayList<>(List.of("user::rwx", "group::---", "other::---"));
    permissions.forEach((user, bits) ->
        entries.add(
            "user:" + user + ':' + new FsPermission(bits.shortValue()).getOtherAction().SYMBOL));
    String prefix = scope == Scope.DEFAULT ? "default:" : "";
    List<AclEntry> acl =
        entries.stream().map(entry -> AclEntry.parseAclEntry(prefix + entry, true)).toList();
    HadoopAdapter.execute(() -> adapter.files().setAcl(adapter.resolve(path), acl));
  }

  @Override
  public Map<String, Integer> users(String path, Scope scope) throws AdapterException {
    AclEntryScope hadoopScope =
        scope == Scope.DEFAULT ? AclEntryScope.DEFAULT : AclEntryScope.ACCESS;
    return HadoopAdapter.call(() -> adapter.files().getAclStatus(adapter.resolve(path)))
        .getEntries()
        .stream()
        .filter(entry -> entry.getScope() == hadoopScope && entry.getName() != null)
        .collect(Collectors.toMap(AclEntry::getName, HadoopAcls::permissionBits));
  }

  private static int permissionBits(AclEntry entry) {
    return new FsPermission(FsAction.NONE, FsAction.NONE, entry.getPermission()).toShort();
  }
}
