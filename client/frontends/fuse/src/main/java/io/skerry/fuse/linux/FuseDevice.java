package io.skerry.fuse.linux;

import io.skerry.fuse.protocol.FuseChannel;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/// An open `/dev/fuse` descriptor: a channel to the kernel for one mount.
public final class FuseDevice implements FuseChannel {
  static final String PATH = "/dev/fuse";

  private static final long FUSE_DEV_IOC_CLONE = 0x8004e500L;
  private static final MethodHandle GETPAGESIZE =
      Libc.function("getpagesize", ValueLayout.JAVA_INT);

  private final Descriptor descriptor;
  private final MemorySegment state = Libc.allocateCallState(Arena.ofAuto());

  FuseDevice(Descriptor descriptor) {
    this.descriptor = descriptor;
  }

  @Override
  public long read(MemorySegment request) throws IOException {
    while (true) {
      long length = descriptor.read(state, request);
      if (length >= 0) {
        return length;
      }
      int errno = Libc.errno(state);
      if (errno == Libc.ENODEV || errno == Libc.ECONNABORTED) {
        return -1;
      }
      // ENOENT: the request was interrupted while being read.
      if (errno != Libc.EINTR && errno != Libc.EAGAIN && errno != Libc.ENOENT) {
        throw Libc.toException(PATH, errno);
      }
    }
  }

  @Override
  public boolean write(MemorySegment response) throws IOException {
    while (descriptor.write(state, response) < 0) {
      int errno = Libc.errno(state);
      if (errno == Libc.ENOENT || errno == Libc.ENODEV || errno == Libc.ECONNABORTED) {
        return false;
      }
      if (errno != Libc.EINTR) {
        throw Libc.toException(PATH, errno);
      }
    }
    return true;
  }

  @Override
  public int pageBytes() {
    try (Arena arena = Arena.ofConfined()) {
      return (int) GETPAGESIZE.invokeExact(Libc.allocateCallState(arena));
    } catch (Throwable e) {
      throw Libc.unexpected(e);
    }
  }

  @Override
  public FuseChannel openClone() throws IOException {
    Descriptor clone = Descriptor.open(PATH);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment source = arena.allocateFrom(ValueLayout.JAVA_INT, descriptor.fd());
      clone.ioctl("cannot clone the FUSE device", FUSE_DEV_IOC_CLONE, source);
      return new FuseDevice(clone);
    } catch (IOException e) {
      clone.close();
      throw e;
    }
  }

  @Override
  public FuseChannel sharedView() {
    return new FuseDevice(descriptor);
  }

  int fd() {
    return descriptor.fd();
  }

  @Override
  public void close() {
    descriptor.close();
  }
}
