package io.skerry.disk;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// The events of inotify. A watch is its number.
final class InotifyQueue implements EventQueue {
  private static final int MAX_READS = 10_000;
  private static final int IN_MODIFY = 0x2;
  private static final int IN_ATTRIB = 0x4;
  private static final int IN_CLOSE_WRITE = 0x8;
  private static final int IN_MOVED_FROM = 0x40;
  private static final int IN_MOVED_TO = 0x80;
  private static final int IN_CREATE = 0x100;
  private static final int IN_DELETE = 0x200;
  private static final int IN_MOVE_SELF = 0x800;
  private static final int IN_Q_OVERFLOW = 0x4000;
  private static final int IN_IGNORED = 0x8000;
  private static final int IN_EXCL_UNLINK = 0x4000000;
  private static final int IN_ISDIR = 0x40000000;
  private static final int EVENTS =
      IN_MODIFY
          | IN_ATTRIB
          | IN_CLOSE_WRITE
          | IN_MOVED_FROM
          | IN_MOVED_TO
          | IN_CREATE
          | IN_DELETE
          | IN_MOVE_SELF
          | IN_EXCL_UNLINK;
  private static final int EVENT_BYTES = 16;
  private static final int POLLIN = 1;

  private final byte[] buffer = new byte[8192];
  private final LinuxDescriptor stopSignal;
  private final LinuxDescriptor inotify;

  InotifyQueue() throws IOException {
    stopSignal = new LinuxDescriptor(Libc.EVENTFD.call(0, Libc.O_CLOEXEC), "eventfd");
    try {
      inotify =
          new LinuxDescriptor(Libc.INOTIFY_INIT1.call(Libc.O_CLOEXEC | Libc.O_NONBLOCK), "inotify");
    } catch (IOException e) {
      stopSignal.close();
      throw new IOException(e.getMessage() + "; check fs.inotify.max_user_instances", e);
    }
  }

  @Override
  public Object add(Descriptor directory) throws IOException {
    String path = "/proc/self/fd/" + ((LinuxDescriptor) directory).number();
    int watch = (int) Libc.INOTIFY_ADD_WATCH.call(inotify.number(), path, EVENTS);
    if (watch >= 0) {
      return watch;
    }
    throw switch (-watch) {
      case Libc.EACCES -> DiskException.ofResult(directory.path(), watch);
      case Libc.ENOSPC -> new BrokenException("the limit fs.inotify.max_user_watches is reached");
      default -> new BrokenException(Libc.errorText(watch));
    };
  }

  @Override
  public void remove(Object watch) {
    Libc.INOTIFY_RM_WATCH.call(inotify.number(), watch);
  }

  @Override
  public void await() {
    int[] requests = {inotify.number(), POLLIN, stopSignal.number(), POLLIN};
    Libc.POLL.call(MemorySegment.ofArray(requests), 2, -1);
  }

  @Override
  public void drain(Listener listener, boolean complete) throws BrokenException {
    ByteBuffer in = ByteBuffer.wrap(buffer).order(ByteOrder.nativeOrder());
    for (int reads = 0; reads < MAX_READS; reads++) {
      long end = Libc.READ.call(inotify.number(), buffer, buffer.length);
      if (end < 0 && end != -Libc.EAGAIN) {
        throw new BrokenException(Libc.errorText(end));
      }
      for (int at = 0; at < end; at += EVENT_BYTES + in.getInt(at + 12)) {
        byte[] name =
            in.getInt(at + 12) == 0 ? new byte[0] : FileNames.untilNul(buffer, at + EVENT_BYTES);
        deliver(listener, in.getInt(at), in.getInt(at + 4), name);
      }
      if (end < buffer.length / 2) {
        return; // The queue was empty, or another event would have fitted.
      }
    }
    listener.overflowed();
  }

  private static void deliver(Listener listener, int watch, int mask, byte[] name) {
    if ((mask & IN_Q_OVERFLOW) != 0) {
      listener.overflowed();
    } else if ((mask & IN_IGNORED) != 0) {
      listener.ended(watch);
    } else if ((mask & IN_ISDIR) == 0) {
      listener.changed(watch, FileNames.decode(name), ofFile(mask));
    } else if ((mask & IN_ATTRIB) != 0) {
      listener.changed(watch, FileNames.decode(name), Change.ATTRIBUTES);
    } else {
      Change change = (mask & (IN_MOVED_FROM | IN_DELETE)) != 0 ? Change.LEFT : Change.APPEARED;
      listener.changed(watch, FileNames.decode(name), change);
    }
  }

  private static Change ofFile(int mask) {
    return switch (mask) {
      case IN_CREATE, IN_MOVED_TO -> Change.FILE_ARRIVED;
      case IN_ATTRIB -> Change.FILE_ATTRIBUTES;
      case IN_DELETE -> Change.FILE_DELETED;
      default -> Change.FILE;
    };
  }

  @Override
  public void stop() {
    Libc.EVENTFD_WRITE.call(stopSignal.number(), 1);
  }

  @Override
  public void close() {
    inotify.close();
    stopSignal.close();
  }
}
