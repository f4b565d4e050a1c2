package io.skerry.fuse.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Optional;
import java.util.OptionalInt;

/// Looks up accounts through the C library. It returns static buffers, so lookups are synchronized.
@SuppressWarnings("restricted")
public final class SystemNames implements NameService {
  /// Both `struct passwd` and `struct group` start with a name, a password and the ID.
  private static final long ID_OFFSET = 2 * ADDRESS.byteSize();

  private static final MemoryLayout ENTRY =
      ADDRESS.withTargetLayout(MemoryLayout.sequenceLayout(3, ADDRESS));

  public static final NameService USERS = new SystemNames("getpwuid", "getpwnam");
  public static final NameService GROUPS = new SystemNames("getgrgid", "getgrnam");

  private final MethodHandle byId;
  private final MethodHandle byName;

  private SystemNames(String byId, String byName) {
    this.byId = Libc.function(byId, ENTRY, JAVA_INT);
    this.byName = Libc.function(byName, ENTRY, ADDRESS);
  }

  @Override
  public synchronized Optional<String> name(int id) {
    try (Arena arena = Arena.ofConfined()) {
      var entry = (MemorySegment) byId.invokeExact(Libc.allocateCallState(arena), id);
      return entry.address() == 0
          ? Optional.empty()
          : Optional.of(entry.get(ADDRESS, 0).reinterpret(Integer.MAX_VALUE).getString(0));
    } catch (Throwable e) {
      throw Libc.unexpected(e);
    }
  }

  @Override
  public synchronized OptionalInt id(String name) {
    try (Arena arena = Arena.ofConfined()) {
      var entry =
          (MemorySegment)
              byName.invokeExact(Libc.allocateCallState(arena), arena.allocateFrom(name));
      return entry.address() == 0
          ? OptionalInt.empty()
          : OptionalInt.of(entry.get(JAVA_INT, ID_OFFSET));
    } catch (Throwable e) {
      throw Libc.unexpected(e);
    }
  }
}
