package io.skerry.fuse.linux;

import io.skerry.fuse.protocol.FuseChannel;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// An open `/dev/fuse` descriptor: a channel to the kernel for one mount.
public final class FuseDevice implements FuseChannel {
  static final String PATH = "/dev/fuse";

  private static final long CLONE = 0x8004e500L;

  private final Descriptor descriptor;
  private final MemorySegment state = Libc.state(Arena.ofAuto());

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
        throw Libc.failed(PATH, errno);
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
        throw Libc.failed(PATH, errno);
      }
    }
    return true;
  }

  @Override
  public FuseChannel another() throws IOException {
    Descriptor clone = Descriptor.open(PATH);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment source = arena.allocateFrom(ValueLayout.JAVA_INT, descriptor.number());
      clone.control("cannot clone the FUSE device", CLONE, source);
      return new FuseDevice(clone);
    } catch (IOException e) {
      clone.close();
      throw e;
    }
  }

  @Override
  public FuseChannel shared() {
    return new FuseDevice(descriptor);
  }

  int number() {
    return descriptor.number();
  }

  @Override
  public void close() {
    descriptor.close();
  }
}
