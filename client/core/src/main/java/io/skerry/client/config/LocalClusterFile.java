package io.skerry.client.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/// The description of a local cluster, `.skerry/cluster.yaml`, as far as clients need it.
public record LocalClusterFile(Path dir) {
  public static final String DIR = ".skerry";
  public static final String FILE = "cluster.yaml";
  private static final String OWNER = "unix:uid";

  /// The one that `SKERRY_DIR` names, else the nearest from the current directory upwards that is
  /// {@link #trusted}.
  public static Optional<LocalClusterFile> of(ProcessEnvironment environment) {
    Optional<Path> named = environment.variable("SKERRY_DIR").map(environment::local);
    return named.isPresent()
        ? named.filter(dir -> Files.isRegularFile(dir.resolve(FILE))).map(LocalClusterFile::new)
        : near(environment, /* trusted= */ true);
  }

  /// The nearest that {@link #of} passes over because it is somebody else's.
  public static Optional<LocalClusterFile> foreign(ProcessEnvironment environment) {
    return environment.variable("SKERRY_DIR").isPresent()
        ? Optional.empty()
        : near(environment, /* trusted= */ false);
  }

  private static Optional<LocalClusterFile> near(ProcessEnvironment environment, boolean trusted) {
    for (Path at = environment.directory(); at != null; at = at.getParent()) {
      Path dir = at.resolve(DIR);
      if (Files.isRegularFile(dir.resolve(FILE)) && trusted(dir, environment) == trusted) {
        return Optional.of(new LocalClusterFile(dir));
      }
    }
    return Optional.empty();
  }

  /// Whether a folder that nobody has named may be used: it is this user's, root's, or of whoever
  /// called `sudo`. Anybody can put one into `/tmp`, and would get what others mean to store.
  public static boolean trusted(Path dir, ProcessEnvironment environment) {
    if (!dir.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return true;
    }
    Path process = Path.of("/proc/self");
    Path own = Files.exists(process) ? process : Path.of(System.getProperty("user.home"));
    try {
      Object owner = Files.getAttribute(dir, OWNER, LinkOption.NOFOLLOW_LINKS);
      return owner.equals(0)
          || owner.equals(Files.getAttribute(own, OWNER))
          || environment.variable("SUDO_UID").equals(Optional.of(owner.toString()));
    } catch (IOException e) {
      return false;
    }
  }

  public Profile profile() {
    Yaml yaml = Yaml.read(dir.resolve(FILE));
    return new Profile(
        yaml.textOrFail("cluster"),
        yaml.texts("servers"),
        Optional.empty(),
        yaml.text("identity"),
        Profile.identities(yaml.section("identities"), dir),
        Profile.KeptMetadata.NOTHING,
        0,
        Optional.empty(),
        Optional.of(dir.resolve("hints")));
  }
}
