package io.skerry.client.config;

import io.skerry.proto.types.Sha256;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Reads the client settings of a local cluster from `.skerry/cluster.yaml`.
///
/// @param dir the directory that contains the file
public record LocalClusterFile(Path dir) {
  public static final String DIR = ".skerry";
  public static final String FILE = "cluster.yaml";
  private static final String RECORD = "cluster-";

  /// Returns the cluster in `SKERRY_DIR` if set, otherwise the nearest trusted one in the working
  /// directory or its ancestors. See [#isTrusted].
  public static Optional<LocalClusterFile> of(ProcessEnvironment environment) {
    Optional<Path> named = environment.variable("SKERRY_DIR").map(environment::resolve);
    return named.isPresent()
        ? named.filter(dir -> Files.isRegularFile(dir.resolve(FILE))).map(LocalClusterFile::new)
        : findNearest(environment, /* trusted= */ true);
  }

  /// Returns the nearest cluster that [#of] ignores because it is not trusted.
  public static Optional<LocalClusterFile> findUntrusted(ProcessEnvironment environment) {
    return environment.variable("SKERRY_DIR").isPresent()
        ? Optional.empty()
        : findNearest(environment, /* trusted= */ false);
  }

  private static Optional<LocalClusterFile> findNearest(
      ProcessEnvironment environment, boolean trusted) {
    for (Path ancestor = environment.directory();
        ancestor != null;
        ancestor = ancestor.getParent()) {
      Path dir = ancestor.resolve(DIR);
      LocalClusterFile found = new LocalClusterFile(dir);
      if (Files.isRegularFile(dir.resolve(FILE)) && found.isTrusted(environment) == trusted) {
        return Optional.of(found);
      }
    }
    return Optional.empty();
  }

  /// Returns whether [#trust] was called for this place, and the cluster file is unchanged since.
  /// Any other directory may have come with a download, to receive the user's data.
  public boolean isTrusted(ProcessEnvironment environment) {
    try {
      Optional<String> stored = TrustStore.of(environment).read(recordName());
      return stored.isPresent() && stored.get().equals(record());
    } catch (IOException e) {
      return false;
    }
  }

  /// Lets this user's commands discover the directory, which must exist, as it is now.
  public void trust(ProcessEnvironment environment) throws IOException {
    TrustStore.of(environment).write(recordName(), record());
  }

  /// Reverses [#trust].
  public void distrust(ProcessEnvironment environment) throws IOException {
    TrustStore.of(environment).delete(recordName());
  }

  /// Says why the directory is not used, and how to use it.
  public String untrustedReason() {
    return dir
        + " was not started here by this user, or has changed since, and may have come"
        + " with a download; if it is yours, run: "
        + ShellCommand.of("skerry dev start --dir %s", dir);
  }

  /// Returns the directories that [#trust] was called for and that still hold a cluster.
  static List<Path> trustedDirectories(ProcessEnvironment environment) throws IOException {
    return TrustStore.of(environment).readAll(RECORD).stream()
        .map(record -> Path.of(record.substring(record.indexOf(' ') + 1)))
        .filter(dir -> Files.exists(dir.resolve(FILE)))
        .toList();
  }

  /// A symbolic link to a trusted directory is another place.
  private Path place() {
    Path parent = dir.getParent();
    return parent == null ? dir : ProtectedPaths.realPath(parent).resolve(dir.getFileName());
  }

  private String recordName() {
    return RECORD + Sha256.hex(place().toString());
  }

  private String record() throws IOException {
    Path file = dir.resolve(FILE);
    String content = Files.isRegularFile(file) ? Files.readString(file) : "";
    return Sha256.hex(Files.getOwner(dir, LinkOption.NOFOLLOW_LINKS) + "\n" + content)
        + ' '
        + place();
  }

  /// Reads the cluster's profile. Throws [ConfigurationException] if the file is invalid.
  public Profile profile() {
    Yaml yaml = Yaml.read(dir.resolve(FILE));
    return new Profile(
        yaml.textOrFail("cluster"),
        yaml.texts("servers"),
        Optional.empty(),
        yaml.text("identity"),
        Profile.identities(yaml.section("identities"), dir),
        Profile.MetadataCacheSettings.DISABLED,
        0,
        Optional.empty(),
        Optional.of(dir.resolve("hints")));
  }
}
