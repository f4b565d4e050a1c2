package io.skerry.transfer.local;

import static io.skerry.transfer.linux.Libc.cString;

import io.skerry.transfer.linux.Libc;
import io.skerry.transfer.store.Accounts;
import java.util.Optional;

/// The accounts of the system's name service, such as `/etc/passwd` or LDAP.
enum LocalAccounts implements Accounts {
  USERS,
  GROUPS;

  /// Both `struct passwd` and `struct group` start with a name, a password and the ID.
  private static final int ID_OFFSET = 16;

  // The C library returns static buffers, so lookups are synchronized.

  @Override
  public synchronized Optional<Integer> id(String name) {
    return Optional.ofNullable(
            this == USERS ? Libc.getpwnam(cString(name)) : Libc.getgrnam(cString(name)))
        .map(account -> account.getInt(ID_OFFSET));
  }

  @Override
  public synchronized Optional<String> name(int id) {
    return Optional.ofNullable(this == USERS ? Libc.getpwuid(id) : Libc.getgrgid(id))
        .map(account -> account.getPointer(0).getString(0));
  }
}
