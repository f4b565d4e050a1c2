package io.skerry.client.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/// The description of a local cluster, `.skerry/cluster.yaml`, as far as clients need it.
public record LocalFile(Path folder) {
  public static final String FOLDER = ".skerry";
  public static final String FILE = "cluster.yaml";
  private static final String OWNER = "unix:uid";

  /// The one that `SKERRY_DIR` names, else the nearest from the current directory upwards that is
  /// {@link #trusted}.
  public static Optional<LocalFile> of(Surroundings surroundings) {
    Optional<Path> named = surroundings.variable("SKERRY_DIR").map(surroundings::local);
    return named.isPresent()
        ? named.filter(folder -> Files.isRegularFile(folder.resolve(FILE))).map(LocalFile::new)
        : near(surroundings, /* trusted= */ true);
  }

  /// The nearest that {@link #of} passes over because it is somebody else's.
  public static Optional<LocalFile> foreign(Surroundings surroundings) {
    return surroundings.variable("SKERRY_DIR").isPresent()
        ? Optional.empty()
        : near(surroundings, /* trusted= */ false);
  }

  private static Optional<LocalFile> near(Surroundings surroundings, boolean trusted) {
    for (Path at = surroundings.directory(); at != null; at = at.getParent()) {
      Path folder = at.resolve(FOLDER);
      if (Files.isRegularFile(folder.resolve(FILE)) && trusted(folder, surroundings) == trusted) {
        return Optional.of(new LocalFile(folder));
      }
    }
    return Optional.empty();
  }

  /// Whether a folder that nobody has named may be used: it is this user's, root's, or of whoever
  /// called `sudo`. Anybody can put one into `/tmp`, and would get what others mean to store.
  public static boolean trusted(Path folder, Surroundings surroundings) {
    if (!folder.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return true;
    }
    Path process = Path.of("/proc/self");
    Path own = Files.exists(process) ? process : Path.of(System.getProperty("user.home"));
    try {
      Object owner = Files.getAttribute(folder, OWNER, LinkOption.NOFOLLOW_LINKS);
      return owner.equals(0)
          || owner.equals(Files.getAttribute(own, OWNER))
          || surroundings.variable("SUDO_UID").equals(Optional.of(owner.toString()));
    } catch (IOException e) {
      return false;
    }
  }

  public Profile profile() {
    Yaml yaml = Yaml.read(folder.resolve(FILE));
    return new Profile(
        yaml.textOrFail("cluster"),
        yaml.texts("servers"),
        Optional.empty(),
        yaml.text("identity"),
        Profile.identities(yaml.section("identities"), folder),
        Profile.KeptMetadata.NOTHING,
        0,
        Optional.empty(),
        Optional.of(folder.resolve("hints")));
  }
}
