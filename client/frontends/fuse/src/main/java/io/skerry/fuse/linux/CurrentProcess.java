package io.skerry.fuse.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.invoke.MethodHandle;

/// Changes process state for which Java has no API. The changes affect all threads.
public final class CurrentProcess {
  private static final MethodHandle CHDIR = Libc.function("chdir", JAVA_INT, ADDRESS);
  private static final MethodHandle DUP2 = Libc.function("dup2", JAVA_INT, JAVA_INT, JAVA_INT);

  private CurrentProcess() {}

  /// Changes the working directory to `/`. Relative paths must not be used afterwards.
  public static void releaseWorkingDirectory() throws IOException {
    Libc.call("chdir", (state, arena) -> (int) CHDIR.invokeExact(state, arena.allocateFrom("/")));
  }

  /// Makes standard error a duplicate of standard output.
  public static void redirectErrorToOutput() throws IOException {
    Libc.call("dup2", (state, _) -> (int) DUP2.invokeExact(state, 1, 2));
  }
}
