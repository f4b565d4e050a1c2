package io.skerry.hadoop;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FsShell;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.Credentials;
import org.apache.hadoop.security.token.DtUtilShell;
import org.apache.hadoop.tools.DistCp;
import org.apache.hadoop.util.ToolRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the shaded jar on a class path that otherwise contains only a stock Hadoop client.
final class PlainClientIT {
  private static final Path SHADED = Path.of(System.getProperty("skerry.test.shaded"));
  private static final long DEADLINE_SECONDS = 120;
  private static final URI CLUSTER = URI.create(TestCluster.CLUSTER_URI);
  private static final String DIR = "skerry://test/demo/plain";

  /// Jar name prefixes of a stock Hadoop client.
  private static final List<String> CLIENT_JARS =
      List.of(
          "hadoop-client-api",
          "hadoop-client-runtime",
          "slf4j-api",
          "commons-logging",
          "commons-cli",
          "commons-lang3",
          "hadoop-distcp",
          "parquet-hadoop-bundle",
          "jts-core");

  private static final String CONFIG_PROPERTY =
      "<property><name>fs.skerry.config</name><value>"
          + TestCluster.config()
          + "</value></property>";

  /// Directory of jars that replace the Hadoop client jars.
  private Optional<Path> otherHadoop = Optional.empty();

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void jobRunsOnNewestAndOldestHadoop(boolean newest, @TempDir Path dir) throws Exception {
    otherHadoop = newest ? Optional.empty() : Optional.of(SHADED.resolveSibling("oldest-hadoop"));
    assertEquals(
        "be\t6000\nnot\t3000\nor\t3000\nto\t6000\nsuccess file: true\n"
            + "bulk delete: %s\nnative tls: true\n".formatted(newest),
        run(dir, CONFIG_PROPERTY, Map.of(), PlainClient.class, DIR));
  }

  /// Cluster tasks have only the job's credentials, with no configuration file or certificate.
  @Test
  void parquetJobsRunWithOnlyDelegationToken(@TempDir Path dir) throws Exception {
    Path tokens = dir.resolve("tokens");
    Configuration configuration = TestCluster.configuration(TestCluster.CLUSTER_URI);
    try (FileSystem files = FileSystem.newInstance(configuration)) {
      Credentials credentials = new Credentials();
      assertEquals(1, files.addDelegationTokens("yarn", credentials).length);
      try (DataOutputStream out = new DataOutputStream(Files.newOutputStream(tokens))) {
        credentials.writeTokenStorageToStream(out);
      }
    }
    assertEquals(
        "fizz\t6666633333\nplain\t13333266667\nvectored reads: true\nowner: alice\n",
        run(dir, "", tokens(tokens), ParquetClient.class, DIR));
  }

  private static Map<String, String> tokens(Path file) {
    return Map.of("HADOOP_TOKEN_FILE_LOCATION", file.toString());
  }

  /// The usual way to copy between clusters: `hadoop dtutil`, then `hadoop distcp`.
  @Test
  void distCpWorksWithTokenFromDtutil(@TempDir Path dir) throws Exception {
    Configuration configuration = TestCluster.configuration(TestCluster.CLUSTER_URI);
    String tokens = dir.resolve("tokens").toString();
    String[] get = {"get", "skerry://test", "-renewer", "yarn", tokens};
    assertEquals(0, ToolRunner.run(configuration, new DtUtilShell(), get));
    byte[] content = new byte[700_000];
    new Random(3).nextBytes(content);
    try (FileSystem files = FileSystem.newInstance(configuration)) {
      for (String name : List.of("from/a", "from/inner/b")) {
        try (FSDataOutputStream out = files.create(distCpPath(name), true)) {
          out.write(content);
        }
      }
      List<AclEntry> acl = AclEntry.parseAclSpec("user:bob:r--", true);
      files.modifyAclEntries(distCpPath("from/a"), acl);
      files.setXAttr(distCpPath("from/a"), "user.color", new byte[] {7});
      String[] arguments = {"-ppax", distCpPath("from").toString(), distCpPath("to").toString()};
      run(dir, "", tokens(Path.of(tokens)), DistCp.class, arguments);
      assertTrue(files.getAclStatus(distCpPath("to/a")).getEntries().containsAll(acl));
      assertArrayEquals(new byte[] {7}, files.getXAttr(distCpPath("to/a"), "user.color"));
      for (String name : List.of("to/a", "to/inner/b")) {
        try (FSDataInputStream in = files.open(distCpPath(name))) {
          assertArrayEquals(content, in.readAllBytes(), name);
        }
      }
      files.delete(distCpPath("").getParent(), true);
    }
  }

  private static org.apache.hadoop.fs.Path distCpPath(String name) {
    return new org.apache.hadoop.fs.Path("skerry://test/demo/distcp/tree/" + name);
  }

  /// Runs `hadoop fs` with an access token for bob while the configuration selects alice.
  @Test
  void accessTokenOverridesConfiguredIdentity(@TempDir Path dir) throws Exception {
    Configuration bobConfig = TestCluster.configuration(TestCluster.CLUSTER_URI);
    bobConfig.set("fs.skerry.identity", "bob");
    String token;
    try (Skerry bob = Skerry.connect(new Settings(CLUSTER, bobConfig).clientConfig())) {
      token = bob.cluster().createAccessToken("", "shell", Duration.ofHours(1)).text();
    }
    org.apache.hadoop.fs.Path file = new org.apache.hadoop.fs.Path("skerry://test/demo/shell/file");
    try (FileSystem files =
        FileSystem.newInstance(TestCluster.configuration(TestCluster.CLUSTER_URI))) {
      files.mkdirs(file.getParent());
      files.setPermission(file.getParent(), new FsPermission((short) 0777));
      Map<String, String> environment = Map.of("SKERRY_TOKEN", token);
      run(dir, CONFIG_PROPERTY, environment, FsShell.class, "-touchz", file.toString());
      assertEquals("bob", files.getFileStatus(file).getOwner());
      files.delete(file.getParent(), true);
    }
  }

  /// Runs a program in a separate JVM and returns its standard output.
  ///
  /// @param properties additional XML properties for core-site.xml
  private String run(
      Path dir,
      String properties,
      Map<String, String> environment,
      Class<?> program,
      String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // These JVMs spend their time loading classes.
    command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.add("-cp");
    command.add(String.join(File.pathSeparator, classPath(writeConfig(dir, properties))));
    command.add(program.getName());
    command.addAll(List.of(arguments));
    Path output = dir.resolve("output");
    Path errors = dir.resolve("errors");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(dir.toFile())
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("SKERRY_"));
    builder.environment().put("HOME", dir.toString());
    builder.environment().putAll(environment);
    Process process = builder.start();
    boolean exited = process.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS);
    process.destroyForcibly();
    String stdout = Files.readString(output);
    assertTrue(exited && process.exitValue() == 0, () -> stdout + read(errors));
    return stdout;
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return e.toString();
    }
  }

  /// Writes a Hadoop configuration directory and returns its path.
  private static Path writeConfig(Path dir, String properties) throws IOException {
    Path conf = Files.createDirectories(dir.resolve("conf"));
    Files.writeString(
        conf.resolve("core-site.xml"),
        """
        <configuration>
          <property><name>fs.defaultFS</name><value>skerry://test/</value></property>
          <property><name>fs.AbstractFileSystem.skerry.impl</name>
            <value>io.skerry.hadoop.SkerryFs</value></property>
          %s
          <property><name>hadoop.tmp.dir</name><value>%s</value></property>
          <property><name>yarn.app.mapreduce.am.staging-dir</name>
            <value>/demo/plain-staging</value></property>
        </configuration>
        """
            .formatted(properties, dir.resolve("tmp")));
    return conf;
  }

  private List<String> classPath(Path conf) {
    List<String> entries = new ArrayList<>(List.of(conf.toString(), SHADED.toString()));
    String all = System.getProperty("java.class.path");
    for (String entry : Pattern.compile(File.pathSeparator).splitAsStream(all).toList()) {
      String name = Path.of(entry).getFileName().toString();
      if (name.equals("test-classes") || CLIENT_JARS.stream().anyMatch(name::startsWith)) {
        entries.add(entry);
      }
    }
    if (otherHadoop.isPresent()) {
      entries.removeIf(jar -> jar.contains("hadoop-client-"));
      entries.add(otherHadoop.get() + File.separator + '*');
    }
    return entries;
  }

  /// Zstandard and the Corretto provider are exempt because their native code looks up classes by
  /// name. Any version of those classes works (ADR 0015).
  @Test
  void shadedJarRelocatesThirdPartyClasses() throws IOException {
    List<String> unshaded = new ArrayList<>();
    try (JarFile jar = new JarFile(SHADED.toFile())) {
      for (Enumeration<JarEntry> entries = jar.entries(); entries.hasMoreElements(); ) {
        String name = entries.nextElement().getName();
        String unversioned = name.replaceFirst("^META-INF/versions/[0-9]+/", "");
        if (name.endsWith(".class")
            && !unversioned.startsWith("io/skerry/")
            && !unversioned.startsWith("com/amazon/corretto/crypto/")
            && !unversioned.startsWith("com/github/luben/zstd/")) {
          unshaded.add(name);
        }
      }
      assertFalse(jar.getJarEntry("io/skerry/hadoop/SkerryFileSystem.class") == null);
    }
    assertEquals(List.of(), unshaded);
  }
}
