package io.skerry.client.nio;

import io.skerry.client.LinkPolicy;
import io.skerry.proto.types.PosixId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// Reads and sets attributes by name, such as "posix:owner" or "size".
final class AttributeNames {
  private static final String ALL = "*";
  private static final Map<String, Function<Attributes, Object>> BASIC = basic();
  private static final Map<String, Function<Attributes, Object>> POSIX = posix();
  private static final Map<String, Function<Attributes, Object>> UNIX = unix();
  private static final Map<String, Function<Attributes, Object>> OWNER =
      Map.of("owner", Attributes::owner);

  private AttributeNames() {}

  private static Map<String, Function<Attributes, Object>> basic() {
    Map<String, Function<Attributes, Object>> getters = new LinkedHashMap<>();
    getters.put("size", Attributes::size);
    getters.put("creationTime", Attributes::creationTime);
    getters.put("lastAccessTime", Attributes::lastAccessTime);
    getters.put("lastModifiedTime", Attributes::lastModifiedTime);
    getters.put("isDirectory", Attributes::isDirectory);
    getters.put("isRegularFile", Attributes::isRegularFile);
    getters.put("isSymbolicLink", Attributes::isSymbolicLink);
    getters.put("isOther", Attributes::isOther);
    getters.put("fileKey", Attributes::fileKey);
    return getters;
  }

  private static Map<String, Function<Attributes, Object>> posix() {
    Map<String, Function<Attributes, Object>> getters = new LinkedHashMap<>(BASIC);
    getters.put("permissions", Attributes::permissions);
    getters.put("owner", Attributes::owner);
    getters.put("group", Attributes::group);
    return getters;
  }

  private static Map<String, Function<Attributes, Object>> unix() {
    Map<String, Function<Attributes, Object>> getters = new LinkedHashMap<>(POSIX);
    getters.put("mode", Attributes::modeWithType);
    getters.put("ino", attributes -> attributes.status().inode());
    getters.put("dev", attributes -> attributes.fileKey().deviceId());
    getters.put("rdev", Attributes::device);
    getters.put("nlink", attributes -> attributes.status().links());
    getters.put("uid", attributes -> attributes.status().uid());
    getters.put("gid", attributes -> attributes.status().gid());
    getters.put("ctime", Attributes::changeTime);
    return getters;
  }

  /// A parsed `[view:]names` string. The view defaults to "basic".
  private record AttributeSpec(String view, String names) {
    static AttributeSpec of(String text) {
      int colon = text.indexOf(':');
      return colon < 0
          ? new AttributeSpec("basic", text)
          : new AttributeSpec(text.substring(0, colon), text.substring(colon + 1));
    }
  }

  static Map<String, Object> read(SkerryPath path, String text, LinkPolicy links)
      throws IOException {
    AttributeSpec spec = AttributeSpec.of(text);
    List<String> names = List.of(spec.names().split(",", -1));
    if (spec.view().equals("user")) {
      return readUserAttributes(new UserView(path, links), names);
    }
    if (spec.view().equals("acl")) {
      return readAclAttributes(new AclView(path, links), names);
    }
    Map<String, Function<Attributes, Object>> getters =
        switch (spec.view()) {
          case "basic" -> BASIC;
          case "posix" -> POSIX;
          case "unix" -> UNIX;
          case "owner" -> OWNER;
          default -> throw unsupportedView(spec.view());
        };
    Map<String, Function<Attributes, Object>> selected = new LinkedHashMap<>();
    for (String name : names) {
      if (name.equals(ALL)) {
        selected.putAll(getters);
      } else if (getters.containsKey(name)) {
        selected.put(name, getters.get(name));
      } else {
        throw new IllegalArgumentException("'" + name + "' not recognized");
      }
    }
    Attributes attributes = Attributes.read(path, links);
    Map<String, Object> values = new LinkedHashMap<>();
    selected.forEach((name, getter) -> values.put(name, getter.apply(attributes)));
    return values;
  }

  private static Map<String, Object> readAclAttributes(AclView view, List<String> names)
      throws IOException {
    Map<String, Object> values = new LinkedHashMap<>();
    for (String name : names.contains(ALL) ? List.of("acl", "owner") : names) {
      switch (name) {
        case "acl" -> values.put(name, view.getAcl());
        case "owner" -> values.put(name, view.getOwner());
        default -> throw new IllegalArgumentException("'" + name + "' not recognized");
      }
    }
    return values;
  }

  private static Map<String, Object> readUserAttributes(UserView view, List<String> names)
      throws IOException {
    if (names.contains(ALL)) {
      return new LinkedHashMap<>(view.readAll());
    }
    List<String> selected = new ArrayList<>(names);
    selected.retainAll(view.list());
    Map<String, Object> values = new LinkedHashMap<>();
    for (String name : selected) {
      values.put(name, view.value(name));
    }
    return values;
  }

  static void set(SkerryPath path, String text, Object value, LinkPolicy links) throws IOException {
    AttributeSpec spec = AttributeSpec.of(text);
    String view = spec.view();
    if (view.equals("user")) {
      ByteBuffer bytes =
          value instanceof byte[] array ? ByteBuffer.wrap(array) : (ByteBuffer) value;
      int unused = new UserView(path, links).write(spec.names(), bytes);
      return;
    }
    if (text.equals("acl:acl")) {
      new AclView(path, links).setAcl(entries(value));
      return;
    }
    if (text.equals("acl:owner")) {
      view = "owner";
    }
    boolean unix = view.equals("unix");
    boolean posix = unix || view.equals("posix");
    if (!posix && !view.equals("basic") && !view.equals("owner")) {
      throw unsupportedView(view);
    }
    AttributeViews views = new AttributeViews(view, path, links);
    String name = spec.names();
    if (!view.equals("owner") && setTime(views, name, value)) {
      return;
    }
    if ((posix && setPosix(views, name, value)) || (unix && setUnix(views, name, value))) {
      return;
    }
    if (view.equals("owner") && name.equals("owner")) {
      views.setOwner((UserPrincipal) value);
      return;
    }
    throw new IllegalArgumentException("'" + text + "' not recognized, or cannot be set");
  }

  private static boolean setTime(AttributeViews views, String name, Object value)
      throws IOException {
    switch (name) {
      case "lastModifiedTime" -> views.setTimes((FileTime) value, null, null);
      case "lastAccessTime" -> views.setTimes(null, (FileTime) value, null);
      case "creationTime" -> views.setTimes(null, null, (FileTime) value);
      default -> {
        return false;
      }
    }
    return true;
  }

  private static boolean setPosix(AttributeViews views, String name, Object value)
      throws IOException {
    switch (name) {
      case "permissions" -> views.setPermissions(permissions(value));
      case "owner" -> views.setOwner((UserPrincipal) value);
      case "group" -> views.setGroup((GroupPrincipal) value);
      default -> {
        return false;
      }
    }
    return true;
  }

  private static List<AclEntry> entries(Object value) {
    return ((List<?>) value).stream().map(AclEntry.class::cast).toList();
  }

  private static Set<PosixFilePermission> permissions(Object value) {
    Set<PosixFilePermission> permissions = new LinkedHashSet<>();
    for (Object permission : (Set<?>) value) {
      permissions.add((PosixFilePermission) permission);
    }
    return permissions;
  }

  private static boolean setUnix(AttributeViews views, String name, Object value)
      throws IOException {
    switch (name) {
      case "mode" -> views.setMode((Integer) value & 07777);
      case "uid" -> views.chown(formatId((Integer) value), Optional.empty());
      case "gid" -> views.chown(Optional.empty(), formatId((Integer) value));
      default -> {
        return false;
      }
    }
    return true;
  }

  private static UnsupportedOperationException unsupportedView(String name) {
    return new UnsupportedOperationException("View '" + name + "' not available");
  }

  /// As in the JDK, an ID is unsigned and -1 leaves it unchanged.
  private static Optional<String> formatId(int id) {
    return id == PosixId.INVALID ? Optional.empty() : Optional.of(Integer.toUnsignedString(id));
  }
}
