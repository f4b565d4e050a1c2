package io.skerry.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.Linker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the Linux backend offers beyond the [contract][DescriptorContractTest].
final class LinuxBackendTest {
  @TempDir Path temp;

  @Test
  void aLinkThatIsSwappedInRedirectsNothing() throws IOException {
    Path directory = Files.createDirectories(temp.resolve("a/b"));
    Path outside = Files.createDirectories(temp.resolve("outside/b"));
    byte[] key = "user.key".getBytes(UTF_8);
    try (Descriptor located = DiskBackend.LINUX.locate(directory)) {
      Files.move(temp.resolve("a"), temp.resolve("moved"));
      Files.createSymbolicLink(temp.resolve("a"), outside.getParent());
      located.makeDirectory("new", 0700);
      located.setXattr("new", key, key);
      Files.createFile(located.location().resolve("file"));
    }
    assertEquals(List.of(), PortableFiles.list(outside));
    assertEquals(2, PortableFiles.list(temp.resolve("moved/b")).size());
  }

  @Test
  void attributesOfALinkDoNotReachItsTarget() throws IOException {
    Files.createFile(temp.resolve("file"));
    try (Descriptor root = DiskBackend.LINUX.locate(temp)) {
      Stat before = root.status("file");
      root.makeLink("link", "file");
      root.setTimes("link", Optional.of(Instant.EPOCH), Optional.empty());
      assertThrows(DiskException.class, () -> root.setMode("link", 0777));
      assertEquals(Instant.EPOCH, root.status("link").mtime());
      assertEquals(before, root.status("file"));
    }
  }

  @Test
  void createsAFifoAndOpensItWithoutBlocking() throws IOException {
    try (Descriptor root = DiskBackend.LINUX.locate(temp)) {
      root.makeSpecial("fifo", 0010600, 0);
      try (Descriptor fifo = root.open("fifo")) {
        assertEquals(0010600, fifo.status().mode());
      }
    }
  }

  @Test
  void passesAndReturnsOffsetsBeyond32Bits() throws IOException {
    long offset = 6L << 30;
    try (Descriptor root = DiskBackend.LINUX.openRoot(temp, "");
        Descriptor file = root.create("sparse")) {
      file.write(offset, new byte[] {1});
      assertTrue(file.status().mayHaveHoles());
      assertEquals(offset, file.nextData(0));
      assertEquals(offset + 1, file.nextHole(offset));
      assertEquals(Long.MAX_VALUE, file.nextData(offset + 1));
    }
  }

  /// A child process has a duplicate of every descriptor until it has started.
  @Test
  void closingReleasesALockDespiteADuplicate() throws IOException {
    try (LinuxDescriptor root = LinuxDescriptor.openRoot(temp, "");
        Descriptor other = root.openOrCreate("lock")) {
      LinuxDescriptor holder = (LinuxDescriptor) root.openOrCreate("lock");
      assertTrue(holder.tryLock());
      try (LinuxDescriptor duplicate = holder.duplicate()) {
        holder.close();
        assertTrue(other.tryLock(), duplicate.path());
      }
    }
  }

  @Test
  void looksUpAccounts() {
    for (NameService names : SystemNames.values()) {
      assertEquals(Optional.of("root"), names.name(0));
      assertEquals(OptionalInt.of(0), names.id("root"));
      assertEquals(Optional.empty(), names.name(-7));
      assertEquals(OptionalInt.empty(), names.id("no such account"));
    }
  }

  @Test
  void everyFunctionExists() {
    for (Libc function : Libc.values()) {
      String name = function.name().toLowerCase(Locale.ROOT);
      assertTrue(Linker.nativeLinker().defaultLookup().find(name).isPresent(), name);
    }
  }
}
