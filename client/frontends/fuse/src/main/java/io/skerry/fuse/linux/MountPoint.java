package io.skerry.fuse.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Mounts and unmounts a local directory, using system calls as root and `fusermount3` otherwise.
///
/// @param dir absolute path of the mount point
public record MountPoint(Path dir) {
  /// Reading this extended attribute commits the queued changes of a write-back mount, and returns
  /// its failures. Unlike `fsync`, it needs no permission on the mounted directory.
  public static final String FLUSH_ATTRIBUTE = "system.skerry.flush";

  private static final long MAX_ATTRIBUTE_BYTES = 65_536;
  private static final String TYPE = "fuse.skerry";
  private static final Path MOUNTINFO = Path.of("/proc/self/mountinfo");
  private static final long COMMAND_TIMEOUT_SECONDS = 20;
  private static final long PROBE_TIMEOUT_SECONDS = 5;

  /// Larger values do not improve throughput, and a page fault in a mapped file reads this much.
  private static final int READ_AHEAD_KIB = 512;

  private static final long MS_RDONLY = 1;
  private static final long MS_NOSUID = 2;
  private static final long MS_NODEV = 4;
  private static final long MS_NOEXEC = 8;
  private static final int MNT_DETACH = 2;

  private static final MethodHandle MOUNT =
      Libc.function("mount", JAVA_INT, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS);
  private static final MethodHandle UNMOUNT = Libc.function("umount2", JAVA_INT, ADDRESS, JAVA_INT);
  private static final MethodHandle ACCESS = Libc.function("access", JAVA_INT, ADDRESS, JAVA_INT);
  private static final MethodHandle GETXATTR =
      Libc.function("getxattr", JAVA_LONG, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG);
  private static final MethodHandle GETEUID = Libc.function("geteuid", JAVA_INT);
  private static final MethodHandle GETEGID = Libc.function("getegid", JAVA_INT);

  /// Mounts the file system and returns its FUSE device.
  ///
  /// @param source device name shown in the mount table
  public FuseDevice mount(String source, Set<MountFlag> flags) throws IOException {
    if (!Files.isReadable(Path.of(FuseDevice.PATH)) && userId() == 0) {
      throw new IOException(FuseDevice.PATH + " is missing: FUSE is not available on this system");
    }
    return userId() == 0 ? mountAsRoot(source, flags) : mountAsUser(source, flags);
  }

  /// Returns the effective gid of this process.
  public static int groupId() {
    return id(GETEGID);
  }

  /// Returns the effective uid of this process.
  public static int userId() {
    return id(GETEUID);
  }

  private static int id(MethodHandle getter) {
    try (Arena arena = Arena.ofConfined()) {
      return (int) getter.invokeExact(Libc.allocateCallState(arena));
    } catch (Throwable e) {
      throw Libc.unexpected(e);
    }
  }

  /// Formats the flags that are not `MS_*` bits as mount options, each preceded by a comma.
  private static String formatOptions(Set<MountFlag> flags) {
    return flags.stream()
        .filter(flag -> flag != MountFlag.READ_ONLY && flag != MountFlag.NO_EXEC)
        .sorted()
        .map(flag -> ',' + flag.optionName())
        .collect(Collectors.joining());
  }

  private FuseDevice mountAsRoot(String source, Set<MountFlag> mountFlags) throws IOException {
    FuseDevice device = new FuseDevice(Descriptor.open(FuseDevice.PATH));
    // Without allow_other, the kernel admits only processes with this user and group.
    String owner = ",user_id=0,group_id=" + Integer.toUnsignedString(id(GETEGID));
    String options = "fd=" + device.fd() + ",rootmode=40000" + owner + formatOptions(mountFlags);
    long flags =
        MS_NOSUID
            | MS_NODEV
            | (mountFlags.contains(MountFlag.READ_ONLY) ? MS_RDONLY : 0)
            | (mountFlags.contains(MountFlag.NO_EXEC) ? MS_NOEXEC : 0);
    Libc.Call mount =
        (state, arena) ->
            (int)
                MOUNT.invokeExact(
                    state,
                    arena.allocateFrom(source),
                    arena.allocateFrom(dir.toString()),
                    arena.allocateFrom(TYPE),
                    flags,
                    arena.allocateFrom(options));
    int errno = Libc.errnoOf(mount);
    if (errno != 0) {
      device.close();
      throw Libc.toException(dir + ": cannot mount", errno);
    }
    return device;
  }

  private FuseDevice mountAsUser(String source, Set<MountFlag> flags) throws IOException {
    String options =
        "nosuid,nodev,subtype=skerry,fsname="
            + source.replace(",", "\\,")
            + formatOptions(flags)
            + (flags.contains(MountFlag.NO_EXEC) ? ",noexec" : "")
            + (flags.contains(MountFlag.READ_ONLY) ? ",ro" : ",rw");
    return new FuseDevice(FuserMount.mount(options, dir));
  }

  /// Returns whether a Skerry file system is mounted here, even if its process has died.
  public boolean isMounted() throws IOException {
    return device().isPresent();
  }

  /// A Skerry mount in the mount table.
  ///
  /// @param device MAJOR:MINOR; equal for a mount and its bind mounts
  /// @param source the device name, escaped
  public record Entry(String device, String source, boolean readOnly) {}

  /// Returns the topmost Skerry mount here, without accessing it.
  public Optional<Entry> entry() throws IOException {
    return mountInfo()
        .map(it -> new Entry(it.get(2), it.get(it.indexOf("-") + 2), it.get(5).startsWith("ro")));
  }

  /// Makes the mount at `source` appear here too. Requires root and Linux 5.12.
  public void bind(MountPoint source, boolean readOnly) throws IOException {
    BindMount.create(source.dir, dir, readOnly);
  }

  /// Returns the MAJOR:MINOR device number of the topmost Skerry mount here.
  private Optional<String> device() throws IOException {
    return mountInfo().map(fields -> fields.get(2));
  }

  private Optional<List<String>> mountInfo() throws IOException {
    String escapedDir = escape(dir.toString());
    for (String line : Files.readAllLines(MOUNTINFO, StandardCharsets.ISO_8859_1).reversed()) {
      String[] fields = line.split(" ");
      // The mount point is the fifth field; the file system type follows the "-" separator.
      int dash = List.of(fields).indexOf("-");
      if (fields.length > 4
          && dash > 0
          && fields[4].equals(escapedDir)
          && fields[dash + 1].equals(TYPE)) {
        return Optional.of(List.of(fields));
      }
    }
    return Optional.empty();
  }

  /// Raises kernel read-ahead beyond what FUSE can negotiate. Best effort: requires root and a
  /// writable sysfs. Call after `FUSE_INIT`, which lowers the value.
  public void increaseReadAhead() {
    try {
      Optional<String> device = device();
      if (device.isPresent()) {
        Path setting = Path.of("/sys/class/bdi", device.get(), "read_ahead_kb");
        Files.writeString(setting, Integer.toString(READ_AHEAD_KIB), StandardOpenOption.WRITE);
      }
    } catch (IOException e) {
      // Not fatal: large reads are only slightly slower.
    }
  }

  /// Encodes a path as in mountinfo: raw bytes, with whitespace and backslashes escaped in octal.
  private static String escape(String path) {
    StringBuilder text = new StringBuilder();
    for (byte b : path.getBytes(StandardCharsets.UTF_8)) {
      char c = (char) (b & 0xff);
      if (c == ' ' || c == '\t' || c == '\n' || c == '\\') {
        text.append('\\').append(String.format("%03o", (int) c));
      } else {
        text.append(c);
      }
    }
    return text.toString();
  }

  /// Starts a watchdog that prevents applications from hanging on the mount if this process is
  /// killed.
  ///
  /// @param log receives a warning if the watchdog is unavailable
  /// @return aborts the FUSE connection and ends the watchdog
  public Runnable startWatchdog(Consumer<String> log) {
    return Watchdog.start(this, log);
  }

  /// Aborts the FUSE connection without unmounting. All further operations fail, and uncommitted
  /// writes may be lost.
  public void abort() throws IOException {
    try (ConnectionAborter connection = openAborter()) {
      connection.abort();
    }
  }

  ConnectionAborter openAborter() throws IOException {
    String device = device().orElseThrow(() -> new IOException(dir + ": not mounted"));
    return ConnectionAborter.of(device.substring(device.indexOf(':') + 1));
  }

  /// Returns whether there is a mount here whose process has died.
  ///
  /// @throws IOException if the mount does not respond
  public boolean isStale() throws IOException {
    if (!isMounted()) {
      return false;
    }
    return CompletableFuture.supplyAsync(
            () -> Optional.of(isDisconnected()), task -> Thread.ofPlatform().daemon().start(task))
        .completeOnTimeout(Optional.empty(), PROBE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .join()
        .orElseThrow(() ->
            new IOException(
                dir
                    + ": already mounted and not responding. The cluster may be unavailable;"
                    + " check `skerry health`. `skerry unmount --force` removes the mount and"
                    + " discards writes that were not yet closed or synced"));
  }

  private boolean isDisconnected() {
    Libc.Call access =
        (state, arena) -> (int) ACCESS.invokeExact(state, arena.allocateFrom(dir.toString()), 0);
    return Libc.errnoOf(access) == Libc.ENOTCONN;
  }

  /// Waits for the queued changes of a write-back mount. Does nothing for any other mount.
  ///
  /// @return messages about changes that were or may have been lost
  /// @throws IOException if changes remain queued
  public List<String> flush() throws IOException {
    if (mountInfo()
        .filter(it -> it.getLast().contains(MountFlag.WRITEBACK.optionName()))
        .isEmpty()) {
      return List.of();
    }
    MemorySegment value = Arena.ofAuto().allocate(MAX_ATTRIBUTE_BYTES + 1);
    int errno =
        Libc.errnoOf((state, arena) ->
            (long)
                GETXATTR.invokeExact(
                    state,
                    arena.allocateFrom(dir.toString()),
                    arena.allocateFrom(FLUSH_ATTRIBUTE),
                    value,
                    MAX_ATTRIBUTE_BYTES));
    return switch (errno) {
      case 0 -> value.getString(0).lines().toList();
      case Libc.ENOTCONN, Libc.ECONNABORTED ->
          List.of(dir + ": the mount process has died; changes that were not synced may be lost");
      // Root cannot access another user's mount. Its process commits after the unmount.
      case Libc.EACCES -> List.of();
      default ->
          throw new IOException(
              dir
                  + ": not unmounted, because queued changes cannot be committed now. Check `skerry"
                  + " health`, or use --lazy to let the mount process keep trying in the"
                  + " background");
    };
  }

  /// Unmounts the file system.
  ///
  /// @param lazily detach even if files are open; they remain usable until closed
  public void unmount(boolean lazily) throws IOException {
    if (userId() == 0) {
      unmountAsRoot(lazily);
    } else {
      unmountAsUser(lazily);
    }
  }

  private void unmountAsRoot(boolean lazily) throws IOException {
    int flags = lazily ? MNT_DETACH : 0;
    int errno =
        Libc.errnoOf((state, arena) ->
            (int) UNMOUNT.invokeExact(state, arena.allocateFrom(dir.toString()), flags));
    if (errno != 0) {
      throw errno == Libc.EINVAL
          ? new IOException(dir + ": not mounted")
          : Libc.toException(dir.toString(), errno);
    }
  }

  private void unmountAsUser(boolean lazily) throws IOException {
    List<String> command = new ArrayList<>(List.of("fusermount3", "-u"));
    if (lazily) {
      command.add("-z");
    }
    command.add("--");
    command.add(dir.toString());
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    try {
      if (!process.waitFor(COMMAND_TIMEOUT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
        process.destroyForcibly();
        throw new IOException(dir + ": " + output.strip());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(dir + ": interrupted while unmounting", e);
    }
  }
}
