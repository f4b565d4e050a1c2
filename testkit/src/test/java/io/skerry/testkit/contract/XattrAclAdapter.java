package io.skerry.testkit.contract;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// Accesses ACLs through the Linux `system.posix_acl_*` extended attributes. Runs Python because
/// Java exposes only the `user` attribute namespace.
///
/// @param uids user IDs by user name
record XattrAclAdapter(Path root, Map<String, Integer> uids) implements AclAdapter {
  private static final String SET =
      """
      users = [(2, int(word.split(':')[1]), int(word.split(':')[0])) for word in sys.argv[3:]]
      mask = [(16, functools.reduce(int.__or__, [user[1] for user in users]), -1)] if users else []
      entries = [(1, 7, -1), *users, (4, 0, -1), *mask, (32, 0, -1)]
      packed = b''.join(struct.pack('<HHi', *entry) for entry in entries)
      os.setxattr(path, name, struct.pack('<I', 2) + packed)
      """;

  private static final String GET =
      """
      packed = os.getxattr(path, name)[4:] if name in os.listxattr(path) else b''
      for tag, bits, uid in struct.iter_unpack('<HHi', packed):
        if tag == 2: print(uid, bits, sep=':')
      """;

  @Override
  public void setUsers(String path, Scope scope, Map<String, Integer> permissions)
      throws AdapterException {
    List<String> command = command(SET, path, scope);
    permissions.forEach((user, bits) -> command.add(uids.get(user) + ":" + bits));
    PathAdapter.execute(() -> run(command));
  }

  @Override
  public Map<String, Integer> users(String path, Scope scope) throws AdapterException {
    return PathAdapter.call(() -> run(command(GET, path, scope)))
        .lines()
        .map(line -> line.split(":", 2))
        .collect(
            Collectors.toMap(fields -> userName(fields[0]), fields -> Integer.valueOf(fields[1])));
  }

  private String userName(String uid) {
    return uids.entrySet().stream()
        .filter(user -> user.getValue().toString().equals(uid))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(uid);
  }

  private List<String> command(String script, String path, Scope scope) {
    String preamble = "import functools, os, struct, sys; path, name = sys.argv[1:3]\n";
    String name = "system.posix_acl_" + scope.name().toLowerCase(Locale.ROOT);
    return new ArrayList<>(
        List.of("python3", "-c", preamble + script, root.resolve(path).toString(), name));
  }

  private static String run(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(output);
    }
    return output;
  }
}
