package io.skerry.cli.shell;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Does on Windows what the shell and the launcher script do elsewhere: supplies the exact
/// arguments, finds the streams that are terminals, and selects UTF-8.
@SuppressWarnings("restricted")
public final class WindowsProcess {
  private static final int STD_INPUT_HANDLE = -10;
  private static final int CP_UTF8 = 65001;
  private static final FunctionDescriptor SETTER = FunctionDescriptor.of(JAVA_INT, JAVA_INT);

  private WindowsProcess() {}

  /// Returns the arguments as the user entered them. The `java` command replaces characters outside
  /// the ANSI code page, and expands wildcards to local names, also in paths of the cluster.
  ///
  /// @param converted the arguments of `main`, which are returned if the command line does not name
  ///   `mainClass`
  public static String[] arguments(Class<?> mainClass, String[] converted) {
    List<String> words = new ArrayList<>();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment count = arena.allocate(JAVA_INT);
      Object line = call("kernel32", "GetCommandLineW", FunctionDescriptor.of(ADDRESS));
      var signature = FunctionDescriptor.of(ADDRESS, ADDRESS, ADDRESS);
      var array = (MemorySegment) call("shell32", "CommandLineToArgvW", signature, line, count);
      for (int i = 0; i < count.get(JAVA_INT, 0); i++) {
        MemorySegment word = array.reinterpret(Long.MAX_VALUE).getAtIndex(ADDRESS, i);
        words.add(word.reinterpret(Long.MAX_VALUE).getString(0, StandardCharsets.UTF_16LE));
      }
    }
    int main = words.indexOf(mainClass.getName());
    return main < 0 ? converted : words.subList(main + 1, words.size()).toArray(String[]::new);
  }

  /// Returns whether a standard stream is a console.
  static boolean isConsole(Terminal.Stream stream) {
    int id = STD_INPUT_HANDLE - List.of(Terminal.Stream.values()).indexOf(stream);
    Object handle = call("kernel32", "GetStdHandle", FunctionDescriptor.of(ADDRESS, JAVA_INT), id);
    try (Arena arena = Arena.ofConfined()) {
      var signature = FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS);
      return (int) call("kernel32", "GetConsoleMode", signature, handle, arena.allocate(JAVA_INT))
          != 0;
    }
  }

  /// Makes the console display UTF-8. Returns the action that restores its code page, which the
  /// shell shares. The action also runs after Ctrl-C.
  public static Runnable useUtf8() {
    Object previous = call("kernel32", "GetConsoleOutputCP", FunctionDescriptor.of(JAVA_INT));
    Runnable restore = () -> call("kernel32", "SetConsoleOutputCP", SETTER, previous);
    Runtime.getRuntime().addShutdownHook(new Thread(restore));
    call("kernel32", "SetConsoleOutputCP", SETTER, CP_UTF8);
    return restore;
  }

  private static Object call(
      String library, String function, FunctionDescriptor signature, Object... arguments) {
    MemorySegment address =
        SymbolLookup.libraryLookup(library, Arena.global()).findOrThrow(function);
    try {
      return Linker.nativeLinker()
          .downcallHandle(address, signature)
          .invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call " + function, e);
    }
  }
}
