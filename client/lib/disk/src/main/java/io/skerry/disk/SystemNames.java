package io.skerry.disk;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.util.Optional;
import java.util.OptionalInt;

/// Looks up accounts through the Linux C library. It returns static buffers, so lookups are
/// synchronized.
public enum SystemNames implements NameService {
  USERS,
  GROUPS;

  /// Both `struct passwd` and `struct group` start with a name, a password and the ID.
  private static final int ID_OFFSET = 16;

  @Override
  public synchronized Optional<String> name(int id) {
    long entry = (this == USERS ? Libc.GETPWUID : Libc.GETGRGID).call(Integer.toUnsignedLong(id));
    return entry == 0
        ? Optional.empty()
        : Optional.of(Libc.memoryAt(Libc.memoryAt(entry).get(JAVA_LONG, 0)).getString(0));
  }

  @Override
  public synchronized OptionalInt id(String name) {
    long entry = (this == USERS ? Libc.GETPWNAM : Libc.GETGRNAM).call(name);
    return entry == 0
        ? OptionalInt.empty()
        : OptionalInt.of(Libc.memoryAt(entry).get(JAVA_INT, ID_OFFSET));
  }
}
