package io.skerry.testkit.cluster;

import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// The class path for test subprocesses. As in the distribution, jar signatures are stripped and
/// native libraries are extracted in advance to speed up startup.
///
/// @param jars the class path without this module's class directories, which AOT caches do not
///   support
/// @param dirs this module's class directories
/// @param natives the directory of extracted native libraries
record Libraries(List<Path> jars, List<Path> dirs, Path natives) {
  private static final Path BUILD = Path.of("target").toAbsolutePath();
  private static final Path DIR = BUILD.resolve("libraries");
  private static final Pattern SIGNATURE = Pattern.compile("META-INF/[^/]*[.](SF|DSA|RSA)");

  private static final Pattern NATIVE =
      Pattern.compile(
          System.getProperty("os.arch").equals("aarch64")
              ? "librocksdbjni-linux-aarch64[.]so|META-INF/native/libnetty_[^/]*aarch_64[.]so"
              : "librocksdbjni-linux64[.]so|META-INF/native/libnetty_[^/]*x86_64[.]so");

  static final Libraries INSTANCE = prepare();

  private static Libraries prepare() {
    List<Path> classDirs = List.of(BUILD.resolve("classes"), BUILD.resolve("test-classes"));
    String classPath =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    // Native library names have no version, so key the directory by the versioned jar names.
    Path natives = DIR.resolve("native-" + Integer.toHexString(classPath.hashCode()));
    List<Path> jars = new ArrayList<>();
    try {
      Files.createDirectories(natives);
      for (String entry : Pattern.compile(File.pathSeparator).splitAsStream(classPath).toList()) {
        Path path = Path.of(entry).toAbsolutePath();
        if (!classDirs.contains(path)) {
          jars.add(entry.endsWith(".jar") ? prepareJar(path, natives) : path);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Libraries(List.copyOf(jars), classDirs, natives);
  }

  private static Path prepareJar(Path jar, Path natives) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : matching(zip, NATIVE.asMatchPredicate())) {
        Path library = natives.resolve(Path.of(entry.getName()).getFileName());
        writeOnce(library, out -> zip.getInputStream(entry).transferTo(out));
      }
      if (matching(zip, SIGNATURE.asMatchPredicate()).isEmpty()) {
        return jar;
      }
      Path unsigned = DIR.resolve(jar.getFileName());
      writeOnce(unsigned, out -> unsign(zip, out));
      return unsigned;
    }
  }

  private static List<? extends ZipEntry> matching(ZipFile zip, Predicate<String> name) {
    return zip.stream().filter(entry -> name.test(entry.getName())).toList();
  }

  private static void unsign(ZipFile zip, OutputStream out) throws IOException {
    Manifest manifest = new Manifest(zip.getInputStream(zip.getEntry(JarFile.MANIFEST_NAME)));
    manifest.getEntries().clear();
    Predicate<String> dropped = SIGNATURE.asMatchPredicate().or(JarFile.MANIFEST_NAME::equals);
    try (JarOutputStream copy = new JarOutputStream(out, manifest)) {
      copy.setLevel(Deflater.NO_COMPRESSION);
      for (ZipEntry entry : matching(zip, dropped.negate())) {
        copy.putNextEntry(new ZipEntry(entry.getName()));
        zip.getInputStream(entry).transferTo(copy);
      }
    }
  }

  private interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  private static void writeOnce(Path file, Content content) throws IOException {
    if (Files.exists(file)) {
      return;
    }
    var bytes = new ByteArrayOutputStream();
    content.writeTo(bytes);
    DurableFiles.replace(file, bytes.toByteArray(), FileProtection.READABLE);
  }
}
