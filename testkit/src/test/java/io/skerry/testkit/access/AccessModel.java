package io.skerry.testkit.access;

import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Who may read what. Directories are flat, and a path is `DIRECTORY/NAME`.
final class AccessModel {
  /// The reader who holds a link to every directory.
  static final String VISITOR = "visitor";

  /// A model can leave one out, to show that the test would notice a product that did.
  enum Rule {
    PRIVATE_IS_NOT_SHARED,
    UMASK_IS_NOT_PRIVATE,
    COPY_OF_PRIVATE_IS_PRIVATE,
    SAVE_STAYS_SHARED,
    SHARES_APPLY_BY_LOCATION,
    REMOVAL_ENDS_ACCESS,
    REMOVAL_OUTLASTS_RECOVERY,
    LINK_OMITS_PRIVATE
  }

  enum Mode {
    ORDINARY,
    UMASK_077,
    PRIVATE
  }

  /// @param directory the one whose shares apply
  record File(String owner, boolean isPrivate, String directory, String content) {}

  record Share(String directory, String user) {}

  record State(SortedMap<String, File> files, Set<Share> shares) {
    State copy() {
      return new State(new TreeMap<>(files), new LinkedHashSet<>(shares));
    }
  }

  private final Optional<Rule> disabled;
  private State state = new State(new TreeMap<>(), new LinkedHashSet<>());
  private State saved = state.copy();

  AccessModel(Optional<Rule> disabled) {
    this.disabled = disabled;
  }

  private boolean has(Rule rule) {
    return !disabled.equals(Optional.of(rule));
  }

  static String directoryOf(String path) {
    return path.substring(0, path.indexOf('/'));
  }

  SortedMap<String, File> files() {
    return state.files();
  }

  File file(String path) {
    return Objects.requireNonNull(state.files().get(path), path);
  }

  boolean isMember(String user, String directory) {
    return state.shares().contains(new Share(directory, user));
  }

  /// Returns what a user reads at a path; empty if it is refused.
  Optional<String> read(String user, String path) {
    File file = file(path);
    boolean allowed =
        user.equals(VISITOR)
            ? !(file.isPrivate() && has(Rule.LINK_OMITS_PRIVATE))
            : isMember(user, file.directory())
                && (file.owner().equals(user)
                    || !(file.isPrivate() && has(Rule.PRIVATE_IS_NOT_SHARED)));
    return Optional.of(file.content()).filter(_ -> allowed);
  }

  void create(String user, String path, Mode mode, String content) {
    boolean isPrivate =
        mode == Mode.PRIVATE || (mode == Mode.UMASK_077 && !has(Rule.UMASK_IS_NOT_PRIVATE));
    files().put(path, new File(user, isPrivate, directoryOf(path), content));
  }

  void chmod(String path, boolean isPrivate) {
    File old = file(path);
    files().put(path, new File(old.owner(), isPrivate, old.directory(), old.content()));
  }

  void copy(String user, String from, String to) {
    boolean isPrivate = file(from).isPrivate() && has(Rule.COPY_OF_PRIVATE_IS_PRIVATE);
    files().put(to, new File(user, isPrivate, directoryOf(to), file(from).content()));
  }

  void move(String from, String to) {
    File old = file(from);
    files().remove(from);
    String directory = has(Rule.SHARES_APPLY_BY_LOCATION) ? directoryOf(to) : old.directory();
    files().put(to, new File(old.owner(), old.isPrivate(), directory, old.content()));
  }

  /// A program writes a temporary file with mode 0600, and renames it over the file.
  void save(String user, String path, String content) {
    File old = file(path);
    files()
        .put(
            path,
            new File(
                user, old.isPrivate() || !has(Rule.SAVE_STAYS_SHARED), old.directory(), content));
  }

  void share(String directory, String user) {
    state.shares().add(new Share(directory, user));
  }

  void unshare(String directory, String user) {
    if (has(Rule.REMOVAL_ENDS_ACCESS)) {
      state.shares().remove(new Share(directory, user));
    }
    if (has(Rule.REMOVAL_ENDS_ACCESS) && has(Rule.REMOVAL_OUTLASTS_RECOVERY)) {
      saved.shares().remove(new Share(directory, user));
    }
  }

  /// A backup is taken, or a mirror completes a round.
  void checkpoint() {
    saved = state.copy();
  }

  void recover() {
    state = saved.copy();
  }
}
