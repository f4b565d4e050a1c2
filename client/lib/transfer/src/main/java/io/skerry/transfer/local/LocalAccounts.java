package io.skerry.transfer.local;

import io.skerry.disk.NameService;
import io.skerry.transfer.store.Accounts;
import java.util.Optional;

/// The users or groups of this machine.
record LocalAccounts(NameService names) implements Accounts {
  @Override
  public Optional<Integer> id(String name) {
    return names.id(name).stream().boxed().findAny();
  }

  @Override
  public Optional<String> name(int id) {
    return names.name(id);
  }
}
