package io.skerry.hadoop;

import io.skerry.client.FileAttributes;
import io.skerry.client.FileAttributes.SetMode;
import java.io.IOException;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.fs.PathIOException;
import org.apache.hadoop.fs.XAttrSetFlag;

/// Implements Hadoop's extended attribute operations. Only `user.*` names are supported.
final class ExtendedAttributes {
  private final FileAttributes attributes;

  ExtendedAttributes(FileAttributes attributes) {
    this.attributes = attributes;
  }

  void set(String path, String name, byte[] value, EnumSet<XAttrSetFlag> flags) throws IOException {
    boolean create = flags.contains(XAttrSetFlag.CREATE);
    boolean replace = flags.contains(XAttrSetFlag.REPLACE);
    if (!create && !replace) {
      throw new PathIOException(path, "the CREATE or REPLACE flag is required");
    }
    SetMode existing =
        create && replace ? SetMode.ANY : create ? SetMode.MUST_NOT_EXIST : SetMode.MUST_EXIST;
    byte[] bytes = value == null ? new byte[0] : value; // like `setfattr` without a value
    HadoopExceptions.run(() -> attributes.set(path, name, bytes, existing));
  }

  byte[] get(String path, String name) throws IOException {
    return HadoopExceptions.call(() -> attributes.get(path, name));
  }

  /// The list of namespaces has no attributes, but DistCp reads them to test for support.
  List<String> list(String path) throws IOException {
    return path.equals("/") ? List.of() : HadoopExceptions.call(() -> attributes.list(path));
  }

  Map<String, byte[]> getAll(String path) throws IOException {
    return path.equals("/") ? Map.of() : HadoopExceptions.call(() -> attributes.getAll(path));
  }

  Map<String, byte[]> get(String path, List<String> names) throws IOException {
    Map<String, byte[]> values = new LinkedHashMap<>();
    for (String name : names) {
      values.put(name, get(path, name));
    }
    return values;
  }

  void remove(String path, String name) throws IOException {
    HadoopExceptions.run(() -> attributes.remove(path, name));
  }
}
