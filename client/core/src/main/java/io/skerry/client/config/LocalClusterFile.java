package io.skerry.client.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/// Reads the client settings of a local cluster from `.skerry/cluster.yaml`.
///
/// @param dir the directory that contains the file
public record LocalClusterFile(Path dir) {
  public static final String DIR = ".skerry";
  public static final String FILE = "cluster.yaml";
  private static final String OWNER = "unix:uid";

  /// Returns the cluster in `SKERRY_DIR` if set, otherwise the nearest trusted one in the working
  /// directory or its ancestors. See [#isTrusted].
  public static Optional<LocalClusterFile> of(ProcessEnvironment environment) {
    Optional<Path> named = environment.variable("SKERRY_DIR").map(environment::resolve);
    return named.isPresent()
        ? named.filter(dir -> Files.isRegularFile(dir.resolve(FILE))).map(LocalClusterFile::new)
        : findNearest(environment, /* trusted= */ true);
  }

  /// Returns the nearest cluster that [#of] ignores because another user owns it.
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
      if (Files.isRegularFile(dir.resolve(FILE)) && isTrusted(dir, environment) == trusted) {
        return Optional.of(new LocalClusterFile(dir));
      }
    }
    return Optional.empty();
  }

  /// Returns whether a discovered directory is owned by the current user, root or the user that ran
  /// `sudo`. Without this check, an attacker could plant one in `/tmp` and receive other users'
  /// data.
  public static boolean isTrusted(Path dir, ProcessEnvironment environment) {
    if (!dir.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return true;
    }
    Path process = Path.of("/proc/self");
    Path ownedByUser = Files.exists(process) ? process : Path.of(System.getProperty("user.home"));
    try {
      Object owner = Files.getAttribute(dir, OWNER, LinkOption.NOFOLLOW_LINKS);
      return owner.equals(0)
          || owner.equals(Files.getAttribute(ownedByUser, OWNER))
          || environment
              .variable("SUDO_UID")
              .equals(Optional.of(Integer.toUnsignedString((Integer) owner)));
    } catch (IOException e) {
      return false;
    }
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
