package io.skerry.fuse.ops;

import io.skerry.fuse.linux.ProcessName;
import io.skerry.fuse.protocol.Operation;

/// `ssh-keygen` protects a private key by narrowing its own umask instead of requesting the mode. A
/// request does not show who set the umask, and a user's umask makes nothing private.
final class KeyFiles {
  private KeyFiles() {}

  /// Returns the operation with the mode that the program means.
  static Operation asMeant(Operation operation, int thread) {
    return operation instanceof Operation.Create(String name, int flags, int mode, int umask)
            && (umask & 077) == 077
            && !name.endsWith(".pub")
            && ProcessName.is(thread, "ssh-keygen")
        ? new Operation.Create(name, flags, mode & ~umask, umask)
        : operation;
  }
}
