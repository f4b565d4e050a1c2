package io.skerry.testkit.semantics;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.LockSpec;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A lock holder that runs as a separate process so that a test can suspend it. Locks a file,
/// writes to it and prints `locked`. After reading one byte from standard input, it commits and
/// prints `written` or the error code.
public final class Locker {
  private Locker() {}

  /// Usage: `Locker IDENTITY PATH SERVER...`. Fails if the file is already locked.
  public static void main(String[] arguments) throws IOException {
    List<String> servers = List.of(arguments).subList(2, arguments.length);
    ClientConfig config = ClientConfig.ofIdentity(Path.of(arguments[0]), servers);
    try (Skerry client = Skerry.connect(config)) {
      FileEditor editor = client.files().edit(arguments[1], CreateOptions.defaults().updating());
      if (editor.tryLock(LockSpec.exclusive(0, Long.MAX_VALUE)).isEmpty()) {
        throw new IOException("the file is already locked");
      }
      editor.write(0, new byte[] {1}, 0, 1);
      System.out.println("locked");
      if (System.in.read() < 0) {
        return;
      }
      try {
        editor.sync();
        System.out.println("written");
      } catch (SkerryException e) {
        System.out.println(e.errorCode());
        editor.abort();
      }
    }
  }
}
