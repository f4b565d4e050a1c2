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

/// Access control lists by Hadoop's interface.
record HadoopAcls(HadoopDoor adapter) implements AclAdapter {
  @Override
  public void setUsers(String path, Scope scope, Map<String, Integer> rights)
      throws AdapterException {
    List<String> entries = new ArrayList<>(List.of("user::rwx", "group::---", "other::---"));
    rights.forEach(
        (user, his) ->
            entries.add(
                "user:" + user + ':' + new FsPermission(his.shortValue()).getOtherAction().SYMBOL));
    String prefix = scope == Scope.DEFAULT ? "default:" : "";
    List<AclEntry> list =
        entries.stream().map(entry -> AclEntry.parseAclEntry(prefix + entry, true)).toList();
    HadoopDoor.doing(() -> adapter.files().setAcl(adapter.at(path), list));
  }

  @Override
  public Map<String, Integer> users(String path, Scope scope) throws AdapterException {
    AclEntryScope wanted = scope == Scope.DEFAULT ? AclEntryScope.DEFAULT : AclEntryScope.ACCESS;
    return HadoopDoor.call(() -> adapter.files().getAclStatus(adapter.at(path)))
        .getEntries()
        .stream()
        .filter(entry -> entry.getScope() == wanted && entry.getName() != null)
        .collect(Collectors.toMap(AclEntry::getName, HadoopAcls::rights));
  }

  private static int rights(AclEntry entry) {
    return new FsPermission(FsAction.NONE, FsAction.NONE, entry.getPermission()).toShort();
  }
}
