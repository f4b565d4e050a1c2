import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/// Runs Error Prone and NullAway over everything that Maven has compiled below the directory given
/// as argument. One process checks all modules, because Error Prone is several times slower until
/// the JIT has compiled it.
final class ErrorProne {
  private static final String CHECKS =
      "-Xplugin:ErrorProne -Xep:MissingSummary:OFF -Xep:MixedMutabilityReturnType:OFF"
          + " -Xep:UnusedTypeParameter:OFF -Xep:EscapedEntity:OFF -Xep:UnescapedEntity:OFF"
          + " -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=io.skerry";

  public static void main(String[] args) throws Exception {
    List<Compilation> compilations;
    try (Stream<Path> files = Files.walk(Path.of(args[0]))) {
      compilations =
          files
              .filter(file -> file.endsWith("inputFiles.lst"))
              .map(file -> Compilation.of(file.getParent()))
              .filter(it -> Files.exists(it.classPathFile()) && !it.sources().isEmpty())
              .sorted(Comparator.comparing(it -> -it.sources().size()))
              .toList();
    }
    var clean = !compilations.isEmpty();
    try (var pool = Executors.newFixedThreadPool(2)) {
      for (var result : pool.invokeAll(compilations)) {
        clean &= result.get();
      }
    }
    System.out.println(
        "Error Prone checked "
            + compilations.stream().mapToInt(it -> it.sources().size()).sum()
            + " files");
    System.exit(clean ? 0 : 1);
  }

  /// One execution of Maven's compiler plugin.
  ///
  /// @param status `target/maven-status/maven-compiler-plugin/GOAL/EXECUTION`
  /// @param sources without generated ones
  private record Compilation(Path status, Path target, List<String> sources)
      implements Callable<Boolean> {
    static Compilation of(Path status) {
      Path target = status.resolve("../../../..").normalize();
      try {
        var inputs = Files.readAllLines(status.resolve("inputFiles.lst")).stream();
        return new Compilation(
            status, target, inputs.filter(it -> !Path.of(it).startsWith(target)).toList());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    Path classPathFile() {
      return target.resolve("lint.classpath");
    }

    /// Prints the findings, and returns whether there were none.
    @Override
    public Boolean call() throws IOException {
      var compiler = ToolProvider.getSystemJavaCompiler();
      var findings = new StringWriter();
      try (var files = compiler.getStandardFileManager(null, null, null)) {
        var units = files.getJavaFileObjectsFromStrings(sources);
        boolean compiled = compiler.getTask(findings, files, null, options(), null, units).call();
        System.err.print(findings);
        return compiled && findings.toString().isEmpty();
      }
    }

    private List<String> options() throws IOException {
      Path classes = target.resolve("classes");
      Path output =
          status.getParent().endsWith("compile") ? classes : target.resolve("test-classes");
      String libraries = Files.readString(classPathFile());
      return List.of(
          CHECKS,
          "-proc:none",
          "-XDcompilePolicy=simple",
          "-XDaddTypeAnnotationsToSymbol=true",
          "--should-stop=ifError=FLOW",
          "--should-stop=ifNoError=FLOW",
          "--release=" + release(output),
          // Error Prone is on this program's class path and must not see the module's libraries.
          "--processor-path=" + status,
          "--class-path=" + String.join(File.pathSeparator, output + "", classes + "", libraries));
    }

    /// Returns the Java version that the compilation was for, which decides what is suggested.
    private int release(Path output) throws IOException {
      String created =
          Files.readAllLines(status.resolve("createdFiles.lst")).stream()
              .filter(it -> it.endsWith(".class"))
              .findFirst()
              .orElseThrow();
      return ClassFile.of().parse(output.resolve(created)).majorVersion() - 44;
    }
  }
}
